// An argument may be a password, whatever it looks like. So of a command that the kubelet or containerd quotes, only the
// program stays. A message may be cut off inside the command, or be quoted again in a log line.

const hiddenArgumentsText = '[hidden]';

/** The first group of each pattern is kept, and ends with the program. */
const quotedCommandPatterns: readonly RegExp[] = [
  // An exec probe (ExecSync in k8s.io/cri-client).
  /(command timed out:? \\{0,7}"[^\s"\\]{1,200}|\bcommand \\{0,7}"[^\s"\\]{1,200}(?= .{0,2000}?" timed out)) (?:.{0,2000}?(?=\\{0,7}" timed out)|.*)/g,
  // A hook (pkg/kubelet/lifecycle/handlers.go), and the error of any command that the kubelet runs in a container.
  /(lifecycle hook \(\[[^\s\]]{1,200}) (?:.{0,2000}?(?=\]\) for Container)|.*)/g,
  /((?:error: |err=\\{0,7}"|err\\{0,7}":\\{0,7}")command '[^\s']{1,200}|\bcommand '[^\s']{1,200}(?= .{0,2000}?' exited with)) (?:.{0,2000}?(?=' exited with)|.*)/g,
  // containerd's log (internal/cri/instrument).
  /(with command \[[^\s\]]{1,200}) (?:.{0,2000}?(?=\](?: and timeout|, tty))|.*)/g,
  // A field of the kubelet's log, as text or as JSON.
  /(\b(?:cmd|execCommand)\\{0,7}"?[=:]\[(\\{0,7})"[^\s"\\]{1,200}\2",\2")(?:.{0,2000}?(?<!\\)(?=\2"\])|.*)/g,
  /(\b(?:cmd|execCommand)=\[[^\s"\\\]]{1,200}) (?:.*(?=\])|.*)/g,
];

const cluePattern = /[Cc]ommand|cmd|lifecycle hook/;

/** Is idempotent. */
export function hideCommandArguments(line: string): string {
  if (!cluePattern.test(line)) return line;
  return quotedCommandPatterns.reduce(
    (text, pattern) =>
      text.replace(
        pattern,
        (_, program: string) => `${program}${program.endsWith('"') ? '' : ' '}${hiddenArgumentsText}`,
      ),
    line,
  );
}
