import { quoteLine } from '../domain/shell-quote.ts';
import { asSent } from '../talosctl/early-child.ts';

/**
 * Every command that we run on the jump host prints this first, on stdout and stderr, because the login shell may print
 * something before it (an `echo` in .bashrc, a warning about a missing locale).
 */
export const mark = 'talos-tui-begins';

const line = Buffer.from(`${mark}\n`);
const nothing = Buffer.alloc(0);

/** Returns a filter for chunked output that lets through only what follows the marker. */
export function createMarkFilter(): (chunk: Buffer) => Buffer {
  let before: Buffer | null = nothing;
  return (chunk) => {
    if (before === null) return chunk;
    const known = Buffer.concat([before, chunk]);
    const at = known.indexOf(line);
    before = at < 0 ? known.subarray(-line.length) : null;
    return at < 0 ? nothing : known.subarray(at + line.length);
  };
}

/** Without the marker, our command did not run, and the whole output is the error from ssh or the shell. */
export function behindMark(output: string): string {
  const at = output.indexOf(`${mark}\n`);
  return at < 0 ? output : output.slice(at + mark.length + 1);
}

/** The scripts for the jump host use only POSIX sh and its standard tools, and are never stored in a file there. */

/** csh allows no line breaks in a word, so they are escaped here and restored by sh. */
const inOneLine = (script: string): string => script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

/**
 * Builds a command that replaces any login shell with `sh -c` running the script. The script is passed as `$1`, because
 * as `$0` it would prefix every error message from sh.
 */
export function scriptLine(script: string, args: readonly string[]): string {
  const whole = inOneLine(`shift\necho ${mark}\necho ${mark} >&2\n${script}`);
  return `exec ${quoteLine(['sh', '-c', 'eval "$(printf %b "$1")"', 'sh', whole, ...args])}`;
}

/** These lines set the same environment variables that a local talosctl gets. */
export const asSentThere = Object.entries(asSent)
  .map(([name, value]) => `export ${name}=${value}`)
  .join('\n');

/** This script reads a file from standard input, in the format of `encodeFileLines`. */
export const readLinesScript = `while IFS= read -r l && [ "$l" != . ]; do printf '%s\\n' "\${l#?}"; done`;

/** Prefixes each line with a space and adds a final "." line, so that `readLinesScript` can detect truncation. */
export const fileLines = (text: string): string =>
  [
    ...text
      .trimEnd()
      .split('\n')
      .map((one) => ` ${one}`),
    '.',
    '',
  ].join('\n');

/** The keeper script exits with this code if it cannot write the talosconfig (EX_CANTCREAT in sysexits.h). */
export const noSpaceCode = 73;

/**
 * This script owns our private folder on the jump host while the connection is up, and echoes each input line. The line
 * `talosconfig` starts that file: its lines follow, each after a space, until ".". Failing to create the folder only
 * matters if a talosconfig is sent. The jump host notices a lost connection late, so two of these scripts may share the
 * folder for a while, and only the newer one removes it.
 */
const keeper = `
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
      exit ${noSpaceCode}
    }
  fi
  printf '%s\\n' "$l"
done
tidy`;

/** @param folder - a path on the jump host, with a name that cannot be guessed */
export const keeperLine = (folder: string): string => scriptLine(keeper, [folder]);

/**
 * This script runs programs one after another, so that the login shell only has to start once. A request line holds a
 * marker of 32 letters and digits, then the program and its arguments. Both outputs get the marker before and after the
 * program's output, the second time with its exit code. Any other line, or the end of stdin, kills the program and its
 * children, because sshd leaves a process without a terminal running when we disconnect. For that, the program gets its
 * own process group if setsid exists.
 * "~/" means the remote home folder. Exit code 255 is reported as 254, because ssh uses 255 for its own failures. The
 * shell's job messages are discarded. The subshell that waits for an interrupt must exit before the next request
 * arrives.
 */
const worker = `
${asSentThere}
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
  command -v setsid >/dev/null && command -v "$t" >/dev/null && g=- && set -- setsid "$@"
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

export const workerLine = scriptLine(worker, []);

/** Returns a request line for the worker script. `args` holds the program and its arguments. */
export const requestLine = (mark: string, args: readonly string[]): string => `${mark} ${inOneLine(quoteLine(args))}\n`;

/** The command writes a private remote file from input in the format of `encodeFileLines`. */
export const storeLine = (file: string): string =>
  scriptLine(`umask 077\n${readLinesScript} >"$1"\n[ "$l" = . ]`, [file]);

export const removeLine = (file: string): string => scriptLine('rm -f "$1"', [file]);

/** The command prints a remote file and then deletes it. */
export const fetchLine = (file: string): string => scriptLine('cat "$1" && rm -f "$1"', [file]);

const readFile = `
f=$1
case $f in "~/"*) f=$HOME/\${f#"~/"} ;; /*) ;; *) f=$HOME/$f ;; esac
[ -r "$f" ] || { cat "$f"; exit 1; }
printf '%s\\n' "$f"
cat "$f"`;

/** The command prints the full path of one of the user's remote files, followed by its content. */
export const readFileLine = (file: string): string => scriptLine(readFile, [file]);

const findProgram = `
t=$1
case $t in "~/"*) t=$HOME/\${t#"~/"} ;; esac
if [ -x "$(command -v "$t")" ]; then echo found; else echo missing; fi`;

/** The command prints `found` if the worker could start this program, and `missing` otherwise. */
export const findProgramLine = (program: string): string => scriptLine(findProgram, [program]);
