import { quoteRemoteCommand } from '../domain/base/shell-quote.ts';
import { rawOutputEnvironment } from '../talosctl/early-child.ts';

/**
 * Every command that we run on the jump host prints this first, on stdout and stderr, because the login shell may print
 * something before it (an `echo` in .bashrc, a warning about a missing locale).
 */
export const outputStartMarker = 'talos-tui-begins';

const markerLineBytes = Buffer.from(`${outputStartMarker}\n`);
const emptyBuffer = Buffer.alloc(0);

/** Returns a filter for chunked output that lets through only what follows the marker. */
export function createMarkerFilter(): (chunk: Buffer) => Buffer {
  let before: Buffer | null = emptyBuffer;
  return (chunk) => {
    if (before === null) return chunk;
    const buffered = Buffer.concat([before, chunk]);
    const at = buffered.indexOf(markerLineBytes);
    before = at < 0 ? buffered.subarray(-markerLineBytes.length) : null;
    return at < 0 ? emptyBuffer : buffered.subarray(at + markerLineBytes.length);
  };
}

/** Without the marker, our command did not run, and the whole output is the error from ssh or the shell. */
export function getOutputAfterMarker(output: string): string {
  const at = output.indexOf(`${outputStartMarker}\n`);
  return at < 0 ? output : output.slice(at + outputStartMarker.length + 1);
}

/** The scripts for the jump host use only POSIX sh and its standard tools, and are never stored in a file there. */

/** csh allows no line breaks in a word, so they are escaped here and restored by sh. */
const escapeLineBreaks = (script: string): string => script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

/**
 * Builds a command that replaces any login shell with `sh -c` running the script. The script is passed as `$1`, because
 * as `$0` it would prefix every error message from sh.
 */
export function buildScriptCommand(script: string, args: readonly string[]): string {
  const whole = escapeLineBreaks(`shift\necho ${outputStartMarker}\necho ${outputStartMarker} >&2\n${script}`);
  return `exec ${quoteRemoteCommand(['sh', '-c', 'eval "$(printf %b "$1")"', 'sh', whole, ...args])}`;
}

/** These lines set the same environment variables that a local talosctl gets. */
export const talosctlEnvExports = Object.entries(rawOutputEnvironment)
  .map(([name, value]) => `export ${name}=${value}`)
  .join('\n');

/** This script reads a file from standard input, in the format of `encodeFileLines`. */
export const readLinesScript = `while IFS= read -r l && [ "$l" != . ]; do printf '%s\\n' "\${l#?}"; done`;

/** Prefixes each line with a space and adds a final "." line, so that `readLinesScript` can detect truncation. */
export const encodeFileLines = (text: string): string =>
  [
    ...text
      .trimEnd()
      .split('\n')
      .map((text) => ` ${text}`),
    '.',
    '',
  ].join('\n');

/** The keeper script exits with this code if it cannot write the talosconfig (EX_CANTCREAT in sysexits.h). */
export const noSpaceExitCode = 73;

/**
 * This script owns our private folder on the jump host while the connection is up, and echoes each input line. The line
 * `talosconfig` starts that file: its lines follow, each after a space, until ".". Failing to create the folder only
 * matters if a talosconfig is sent. The jump host notices a lost connection late, so two of these scripts may share the
 * folder for a while, and only the newer one removes it.
 */
const folderKeeperScript = `
d=$1
mkdir -m 700 "$d" 2>/dev/null || [ -O "$d" ] || d=/dev/null
umask 077
{ echo $$ >"$d/keeper"; } 2>/dev/null
tidy() { [ "$(cat "$d/keeper" 2>/dev/null)" = $$ ] && rm -rf "$d"; exit 0; }
trap tidy HUP INT TERM PIPE
while IFS= read -r l; do
  if [ "$l" = talosconfig ]; then
    { ${readLinesScript} >"$d/new" && mv "$d/new" "$d/talosconfig"; } 2>/dev/null || {
      [ -O "$1" ] && rm -rf "$1"
      exit ${noSpaceExitCode}
    }
  fi
  printf '%s\\n' "$l"
done
tidy`;

/** @param folder - a path on the jump host, with a name that cannot be guessed */
export const buildFolderKeeperCommand = (folder: string): string => buildScriptCommand(folderKeeperScript, [folder]);

/**
 * This script runs programs one after another, so that the login shell only has to start once. A request line holds a
 * marker of 32 letters and digits, then the program and its arguments. Both outputs get the marker before and after the
 * program's output, the second time with its exit code. Any other line, or the end of stdin, kills the program and its
 * children, because sshd leaves a process without a terminal running when we disconnect. For that, the program gets its
 * own process group: from setsid, or else from Perl, which macOS has instead.
 * "~/" means the remote home folder. Exit code 255 is reported as 254, because ssh uses 255 for its own failures. The
 * shell's job messages are discarded. The subshell that waits for an interrupt must exit before the next request
 * arrives.
 */
const workerScript = `
${talosctlEnvExports}
exec 3<&0 4>&2 2>/dev/null
while IFS= read -r l; do
  m=\${l%% *}
  [ \${#m} = 32 ] || continue
  eval "set -- $(printf %b "\${l#* }")"
  t=$1
  shift
  case $t in "~/"*) t=$HOME/\${t#"~/"} ;; esac
  set -- "$t" "$@"
  g=
  if command -v "$t" >/dev/null; then
    if command -v setsid >/dev/null; then set -- setsid "$@"; g=-
    elif command -v perl >/dev/null; then set -- env PERL_BADLANG=0 perl -e 'setpgrp; exec {$ARGV[0]} @ARGV; exit 126' -- "$@"; g=-
    fi
  fi
  printf '\\036%s ' $m
  printf '\\036%s ' $m >&4
  "$@" </dev/null 2>&4 3<&- 4>&- &
  p=$!
  { read -r _ <&3; kill -TERM $g$p || kill -TERM $p; sleep 1; kill -KILL $g$p; } >/dev/null 4>&- &
  w=$!
  wait $p
  r=$?
  kill $w
  wait $w
  [ -z "$g" ] || kill -KILL $g$p
  [ $r = 255 ] && r=254
  printf '\\036%s %s\\n' $m $r
  printf '\\036%s %s\\n' $m $r >&4
done`;

export const workerCommand = buildScriptCommand(workerScript, []);

/** Returns a request line for the worker script. `args` holds the program and its arguments. */
export const formatWorkerRequest = (mark: string, args: readonly string[]): string =>
  `${mark} ${escapeLineBreaks(quoteRemoteCommand(args))}\n`;

/** The command writes a private remote file from input in the format of `encodeFileLines`. */
export const buildStoreFileCommand = (file: string): string =>
  buildScriptCommand(`umask 077\n${readLinesScript} >"$1"\n[ "$l" = . ]`, [file]);

export const buildRemoveFileCommand = (file: string): string => buildScriptCommand('rm -f "$1"', [file]);

/** The command prints a remote file and then deletes it. */
export const buildFetchFileCommand = (file: string): string => buildScriptCommand('cat "$1" && rm -f "$1"', [file]);

const readFileScript = `
f=$1
case $f in "~/"*) f=$HOME/\${f#"~/"} ;; /*) ;; *) f=$HOME/$f ;; esac
[ -r "$f" ] || { cat "$f"; exit 1; }
printf '%s\\n' "$f"
cat "$f"`;

/** The command prints the full path of one of the user's remote files, followed by its content. */
export const buildReadFileCommand = (file: string): string => buildScriptCommand(readFileScript, [file]);

const findProgramScript = `
t=$1
case $t in "~/"*) t=$HOME/\${t#"~/"} ;; esac
if [ -x "$(command -v "$t")" ]; then echo found; else echo missing; fi`;

/** The command prints `found` if the worker could start this program, and `missing` otherwise. */
export const buildFindProgramCommand = (program: string): string => buildScriptCommand(findProgramScript, [program]);
