import { quoteLine } from '../domain/shell-quote.ts';
import { asSent } from '../talosctl/early-child.ts';

/**
 * All our commands on the jump host print this first, on both outputs (scripts.ts), because the login shell
 * may print something before it (an `echo` in .bashrc, a missing locale).
 */
export const mark = 'talos-tui-begins';

const line = Buffer.from(`${mark}\n`);
const nothing = Buffer.alloc(0);

/** For output that comes in pieces. @returns the part of each piece after the mark */
export function createMarkFilter(): (piece: Buffer) => Buffer {
  let before: Buffer | null = nothing;
  return (piece) => {
    if (before === null) return piece;
    const known = Buffer.concat([before, piece]);
    const at = known.indexOf(line);
    before = at < 0 ? known.subarray(-line.length) : null;
    return at < 0 ? nothing : known.subarray(at + line.length);
  };
}

/** Without a mark, our command did not run, and the whole output is the reason, from ssh or the shell. */
export function behindMark(output: string): string {
  const at = output.indexOf(`${mark}\n`);
  return at < 0 ? output : output.slice(at + mark.length + 1);
}

/** The scripts for the jump host: POSIX sh and its standard tools, never stored in a file there. */

/** For csh, which allows no line breaks in a word; sh restores them. */
const inOneLine = (script: string): string => script.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

/**
 * `sh -c SCRIPT` with arguments, as a line for any login shell, which is replaced by it. The script is an
 * argument, too: as `$0` it would stand before all that sh complains of.
 */
export function scriptLine(script: string, words: readonly string[]): string {
  const whole = inOneLine(`shift\necho ${mark}\necho ${mark} >&2\n${script}`);
  return `exec ${quoteLine(['sh', '-c', 'eval "$(printf %b "$1")"', 'sh', whole, ...words])}`;
}

/** As for a talosctl here. */
export const asSentThere = Object.entries(asSent)
  .map(([name, value]) => `export ${name}=${value}`)
  .join('\n');

/** Reads a file from standard input, as `fileLines` sends it. */
export const readLinesScript = `while IFS= read -r l && [ "$l" != . ]; do printf '%s\\n' "\${l#?}"; done`;

/**
 * A text in the format of `readLines`: each line after a space, then ".", so that a missing end is noticed.
 */
export const fileLines = (text: string): string =>
  [
    ...text
      .trimEnd()
      .split('\n')
      .map((one) => ` ${one}`),
    '.',
    '',
  ].join('\n');

/** The keeper's exit code if it cannot write the talosconfig: EX_CANTCREAT of sysexits.h. */
export const noSpaceCode = 73;

/**
 * Holds our private folder there for as long as the connection stands, and answers each line with the same line. A line
 * `talosconfig` begins the file, whose lines follow behind a blank each; "." ends it. Without a talosconfig it does not matter
 * whether there can be a folder. Two keepers may have it for a while, as the end of a lost connection is noticed late there:
 * only the last one takes it away.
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

/** @param folder - there, with a name that nobody can guess */
export const keeperLine = (folder: string): string => scriptLine(keeper, [folder]);

/**
 * Runs one program after another, so that the login shell there is waited for only once. A line has a mark of 32 letters and
 * digits, and the program with its arguments; both outputs have the mark before and behind what is the program's, at last with its
 * exit code. Any other line, and the end of standard input, ends the program with all that it has started: sshd leaves one without
 * a terminal to itself when we are gone. For that it leads a group, where there is a setsid.
 * "~/" is the home folder there. ssh says 255 where it has failed itself: a program that does so is told as 254.
 * What the shell says of its jobs is nobody's output. Whoever reads the next line has to have ended before that comes.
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

/** A line for it. @param words - the program and its arguments */
export const requestLine = (mark: string, words: readonly string[]): string =>
  `${mark} ${inOneLine(quoteLine(words))}\n`;

/** Writes a private file there, from lines as of `fileLines`. */
export const storeLine = (file: string): string =>
  scriptLine(`umask 077\n${readLinesScript} >"$1"\n[ "$l" = . ]`, [file]);

/** Takes a file away there. */
export const removeLine = (file: string): string => scriptLine('rm -f "$1"', [file]);

/** Prints a file there, and takes it away. */
export const fetchLine = (file: string): string => scriptLine('cat "$1" && rm -f "$1"', [file]);

const readFile = `
f=$1
case $f in "~/"*) f=$HOME/\${f#"~/"} ;; /*) ;; *) f=$HOME/$f ;; esac
[ -r "$f" ] || { cat "$f"; exit 1; }
printf '%s\\n' "$f"
cat "$f"`;

/** Prints the whole path of a file of the user's there, and then the file. */
export const readFileLine = (file: string): string => scriptLine(readFile, [file]);

const findProgram = `
t=$1
case $t in "~/"*) t=$HOME/\${t#"~/"} ;; esac
if [ -x "$(command -v "$t")" ]; then echo found; else echo missing; fi`;

/** Prints `found` if the worker could start this program, otherwise `missing`. */
export const findProgramLine = (program: string): string => scriptLine(findProgram, [program]);
