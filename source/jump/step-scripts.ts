import { asSentThere, readLinesScript, scriptLine } from './scripts.ts';

/**
 * A step that changes something, on a jump host that need not have a Node: in a session of its own, output and exit code
 * in a private folder, for whoever asks. The folder's name is that of the step, so that it is begun once however often it is
 * asked for.
 */

const folderOf = (step: string): string => `/tmp/talos-tui-step-${step}`;

/**
 * What stays there: it writes down how the program ends, by a rename, and takes the talosconfig away. It knows nothing of the
 * terminal or of the connection. Stands between apostrophes.
 */
const supervisor = `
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
 * Reads the talosconfig and the input of the program (lines behind a blank each, then "."), and begins. A connection that breaks in the middle has begun
 * nothing; one that breaks later finds the step begun.
 */
const begin = `
s='${supervisor}'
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
${asSentThere}
trap '' HUP
if command -v setsid >/dev/null 2>&1; then
  setsid sh -c "$s" sh "$d" "$t" "$@" >/dev/null 2>&1 </dev/null &
else
  sh -c "$s" sh "$d" "$t" "$@" >/dev/null 2>&1 </dev/null &
fi`;

/** @param program - talosctl there; in its arguments the talosconfig is called `talosconfigOf(step)` */
export const beginLine = (step: string, program: string, args: readonly string[]): string =>
  scriptLine(begin, [folderOf(step), program, ...args]);

export const talosconfigOf = (step: string): string => `${folderOf(step)}/talosconfig`;

/** A secret file that the program reads. */
export const inputFileOf = (step: string): string => `${folderOf(step)}/input`;

/**
 * Prints what comes in frames: "out N" or "err N", and N bytes; at last "exit CODE", or "gone" where nobody could write that
 * down; "." now and then, so that it ends with the connection. Begins behind the bytes that are known already.
 */
const follow = `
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
  i=$((i + 1))
  [ $((i % 10)) = 0 ] && { echo . || exit 1; }
  sleep 1
done`;

/** @param known - bytes of standard output and standard error that were read before */
export const followLine = (step: string, known: { readonly out: number; readonly err: number }): string =>
  scriptLine(follow, [folderOf(step), String(known.out), String(known.err)]);

const end = `
p=$(cat "$1/pid")
kill -TERM "$p" 2>/dev/null || kill -TERM "\${p#-}" || exit 1
for i in 1 2 3 4 5; do
  sleep 1
  kill -0 "$p" 2>/dev/null || exit 0
done
kill -KILL "$p"`;

/** Ends the program with all that it has started, where it can lead a group; not its supervisor. */
export const endLine = (step: string): string => scriptLine(end, [folderOf(step)]);

/** Removes its files. */
export const forgetLine = (step: string): string => scriptLine('rm -rf "$1"', [folderOf(step)]);

/** What a step on the jump host reports (step-scripts.ts). */
export type StepReply =
  | { readonly kind: 'out' | 'err'; readonly bytes: Buffer }
  | { readonly kind: 'exit'; readonly code: number }
  /** It ran, but its result was not recorded. */
  | { readonly kind: 'gone' };

/** Parses frames from pieces of any length. @throws Error for anything else */
export function createFrameReader(tell: (told: StepReply) => void): (piece: Buffer) => void {
  let head = '';
  let open: { readonly kind: 'out' | 'err'; readonly left: number } | null = null;

  function begin(line: string): void {
    const [, kind, count] = /^(out|err|exit) (\d+)$/.exec(line) ?? [];
    if (kind === 'out' || kind === 'err') open = { kind, left: Number(count) };
    else if (kind === 'exit') tell({ kind, code: Number(count) });
    else if (line === 'gone') tell({ kind: 'gone' });
    else if (line !== '.') throw new Error('unexpected response from the jump host');
  }

  /** @returns how many bytes of it are the frame's */
  function takeBytes({ kind, left }: NonNullable<typeof open>, piece: Buffer): number {
    const bytes = piece.subarray(0, left);
    open = bytes.length === left ? null : { kind, left: left - bytes.length };
    tell({ kind, bytes });
    return bytes.length;
  }

  /** @returns how many bytes of it are the head's, its line end included */
  function takeHead(piece: Buffer): number {
    const end = piece.indexOf(10);
    head += piece.toString('latin1', 0, end === -1 ? piece.length : end);
    if (end === -1) return piece.length;
    const line = head;
    head = '';
    begin(line);
    return end + 1;
  }

  return (piece) => {
    for (let rest = piece; rest.length > 0; ) {
      rest = rest.subarray(open === null ? takeHead(rest) : takeBytes(open, rest));
    }
  };
}
