import { buildScriptCommand, readLinesScript, talosctlEnvExports } from './scripts.ts';

/**
 * A mutating step runs in its own session on the jump host, which may not have Node.js. Its output and exit code go to
 * this private folder. The folder is named after the step, so repeated requests start it only once.
 */

const getStepFolder = (step: string): string => `/tmp/talos-tui-step-${step}`;

/**
 * This script stays on the jump host, independent of the terminal and the connection. It records the exit code
 * atomically and removes the talosconfig. It is embedded in single quotes, so it must not contain any.
 */
const supervisorScript = `
d=$1
shift
echo $$ >"$d/supervisor"
g=
command -v setsid >/dev/null 2>&1 && command -v "$1" >/dev/null 2>&1 && g=- && set -- setsid "$@"
"$@" >"$d/out" 2>"$d/err" </dev/null &
echo $g$! >"$d/pid"
wait $!
echo $? >"$d/new"
rm -f "$d/talosconfig" "$d/input"
mv "$d/new" "$d/exit"`;

/**
 * This script reads the talosconfig and the program's input (each line after a space, then "."), and starts the step.
 * If the connection breaks during the transfer, nothing starts. If it breaks later, a retry finds the step started.
 */
const startStepScript = `
s='${supervisorScript}'
d=$1
t=$2
shift 2
umask 077
mkdir -m 700 "$d" 2>/dev/null || [ -O "$d" ] || exit 1
${readLinesScript} >"$d/talosconfig"
[ "$l" = . ] || exit 1
${readLinesScript} >"$d/input"
[ "$l" = . ] || exit 1
mkdir "$d/begun" 2>/dev/null || exit 0
: >"$d/out"
: >"$d/err"
case $t in "~/"*) t=$HOME/\${t#"~/"} ;; esac
${talosctlEnvExports}
trap '' HUP
if command -v setsid >/dev/null 2>&1; then
  setsid sh -c "$s" sh "$d" "$t" "$@" >/dev/null 2>&1 </dev/null &
else
  sh -c "$s" sh "$d" "$t" "$@" >/dev/null 2>&1 </dev/null &
fi`;

/** @param program - the remote talosctl; `args` must name the talosconfig as `getStepTalosconfigPath(step)` */
export const buildStartStepCommand = (step: string, program: string, args: readonly string[]): string =>
  buildScriptCommand(startStepScript, [getStepFolder(step), program, ...args]);

export const getStepTalosconfigPath = (step: string): string => `${getStepFolder(step)}/talosconfig`;

/** This file holds the secret input that the program reads. */
export const getStepInputPath = (step: string): string => `${getStepFolder(step)}/input`;

/**
 * This script prints the output after the given offsets as frames: "out N" or "err N" followed by N bytes, and finally
 * "exit CODE", or "gone" if no exit code was recorded. It prints "." periodically, so that it exits with the
 * connection.
 */
const followStepScript = `
d=$1
part() {
  n=$(($(wc -c <"$d/$1") - $2))
  [ "$n" -gt 0 ] || return 1
  [ "$n" -gt 65536 ] && n=65536
  echo "$1 $n"
  tail -c +$(($2 + 1)) "$d/$1" | head -c "$n"
}
o=$2
e=$3
i=0
[ -d "$d/begun" ] || { echo gone; exit 0; }
while :; do
  x=
  [ -e "$d/exit" ] && x="exit $(cat "$d/exit")"
  p=$(cat "$d/supervisor" 2>/dev/null)
  [ -n "$x" ] || kill -0 "\${p:-$$}" 2>/dev/null || x=gone
  [ "$x" = gone ] && [ -e "$d/exit" ] && continue
  some=
  part out "$o" && o=$((o + n)) && some=1
  part err "$e" && e=$((e + n)) && some=1
  [ -n "$some" ] && continue
  [ -n "$x" ] && { echo "$x"; exit 0; }
  [ -z "$4" ] || exit 0
  i=$((i + 1))
  [ $((i % 10)) = 0 ] && { echo . || exit 1; }
  sleep 1
done`;

/**
 * @param offsets - how many bytes of standard output and standard error have already been read
 * @param isBrief - exits instead of waiting for more output, which frees the session
 */
export const buildFollowStepCommand = (
  step: string,
  offsets: { readonly out: number; readonly err: number },
  isBrief = false,
): string =>
  buildScriptCommand(followStepScript, [
    getStepFolder(step),
    String(offsets.out),
    String(offsets.err),
    isBrief ? 'brief' : '',
  ]);

/** A stop may arrive before the PID is written, or so late that another process has it. */
const stopStepScript = `
[ -s "$1/pid" ] || sleep 1
[ -e "$1/exit" ] && exit 0
p=$(cat "$1/pid")
kill -KILL "$p" 2>/dev/null || kill -KILL "\${p#-}"`;

/**
 * The command kills the program but not its supervisor. If the program has its own process group, its children are
 * killed too. run-step/end-step.ts explains why SIGTERM would not do.
 */
export const buildStopStepCommand = (step: string): string => buildScriptCommand(stopStepScript, [getStepFolder(step)]);

export const buildCleanupStepCommand = (step: string): string =>
  buildScriptCommand('rm -rf "$1"', [getStepFolder(step)]);

export type StepFrame =
  | { readonly kind: 'out' | 'err'; readonly bytes: Buffer }
  | { readonly kind: 'exit'; readonly code: number }
  /** The step ran, but its result was not recorded. */
  | { readonly kind: 'gone' };

/** Parses frames from chunks of any length. Throws an Error for anything that is not a frame. */
export function createFrameReader(onFrame: (frame: StepFrame) => void): (chunk: Buffer) => void {
  let head = '';
  let open: { readonly kind: 'out' | 'err'; readonly left: number } | null = null;

  function begin(line: string): void {
    const [, kind, count] = /^(out|err|exit) (\d+)$/.exec(line) ?? [];
    if (kind === 'out' || kind === 'err') open = { kind, left: Number(count) };
    else if (kind === 'exit') onFrame({ kind, code: Number(count) });
    else if (line === 'gone') onFrame({ kind: 'gone' });
    else if (line !== '.') throw new Error('unexpected response from the jump host');
  }

  /** Returns how many bytes of the chunk belong to the frame. */
  function takeBytes({ kind, left }: NonNullable<typeof open>, chunk: Buffer): number {
    const bytes = chunk.subarray(0, left);
    open = bytes.length === left ? null : { kind, left: left - bytes.length };
    onFrame({ kind, bytes });
    return bytes.length;
  }

  /** Returns how many bytes of the chunk belong to the header, including its line ending. */
  function takeHead(chunk: Buffer): number {
    const end = chunk.indexOf(10);
    head += chunk.toString('latin1', 0, end === -1 ? chunk.length : end);
    if (end === -1) return chunk.length;
    const line = head;
    head = '';
    begin(line);
    return end + 1;
  }

  return (chunk) => {
    for (let rest = chunk; rest.length > 0;) {
      rest = rest.subarray(open === null ? takeHead(rest) : takeBytes(open, rest));
    }
  };
}
