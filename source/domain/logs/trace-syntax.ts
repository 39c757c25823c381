// What the stack traces of Java, Go, Python and Node look like.

/** How far an entry has come: `logged` has no trace yet, `thrown` awaits frames, and `raised` ends a Python trace. */
export type TracePhase = 'logged' | 'thrown' | 'frames' | 'goroutine' | 'traceback' | 'raised' | 'chained';

export const goPanicPattern = /^(?:panic|fatal error): /;
export const uncaughtPattern = /^Exception in thread /;
export const goroutinePattern = /^(?:goroutine \d+ .{0,200}\]|runtime stack):$/;
export const tracebackPattern = /^(?: {2}\+ Exception Group )?Traceback \(most recent call last\):$/;
export const exceptionPattern =
  /^(?:[\w$]{1,60}\.){0,20}(?:[A-Z][\w$]{0,80})?(?:Error|Exception|Throwable)(?:\$\w+| \[\w+\])?(?::|$)/;

/** Go writes a frame as two lines: the function, and then this. */
export const goFilePattern = /^\s+\S+\.(?:go|s):\d+(?: |$)/;
export const framePattern = /^\s+at (?:[^\s(]+\(|.{1,400}(?:[^\d\s:]:\d+(?::\d+)?|<anonymous>|native)\)?(?: \{)?$)/;
export const pythonFramePattern = /^\s[\s|]*File ".{1,400}", line \d/;

export const isFrame = (text: string): boolean =>
  framePattern.test(text) || goFilePattern.test(text) || pythonFramePattern.test(text);

/** Above an uncaught error, Node prints its place, the source line and a caret. */
export const nodePlacePattern = /^\S+:\d+$/;
export const caretPattern = /^\s*\^+$/;

/** PostgreSQL dates each part of an error, and puts two spaces after its label (`send_message_to_server_log`). */
export const supplementPattern = /^.{0,200}?\b(?:DETAIL|HINT|QUERY|CONTEXT|LOCATION|STATEMENT|BACKTRACE): {2}/;

/** Whatever starts a trace, or is a frame, has this. Most plain lines do not, which saves the other tests. */
export const traceCluePattern = /^(?:\s|panic|fatal|goroutine|runtime|Traceback|[\w$.]*(?:Error|Exception|Throwable))/;

/** Some loggers pad their level or time on the left. */
const indentedPattern = /^\s+(?!\[?(?:INFO|WARN|WARNING|ERROR|DEBUG|TRACE)\b|\d{4}-\d\d-\d\d|\+ Exception Group)\S/;
const causePattern = /^(?:Caused by|\s+Suppressed): /;
const chainPattern = /^(?:During handling of the above exception|The above exception was the direct cause)/;

type Transition = readonly [line: RegExp, next: TracePhase];

const stackTransitions: readonly Transition[] = [
  [framePattern, 'frames'],
  [causePattern, 'thrown'],
  [goroutinePattern, 'goroutine'],
];

const transitions: Readonly<Record<TracePhase, readonly Transition[]>> = {
  logged: [...stackTransitions, [pythonFramePattern, 'traceback'], [indentedPattern, 'logged']],
  thrown: [...stackTransitions, [/^\[signal /, 'thrown'], [indentedPattern, 'thrown']],
  frames: [...stackTransitions, [indentedPattern, 'frames'], [/^(?:\}$|Node\.js v\d|\.\.\. \d+ )/, 'frames']],
  goroutine: [
    [goroutinePattern, 'goroutine'],
    [goFilePattern, 'goroutine'],
    [/^(?:created by |exit status \d+$|\.\.\..{1,30} elided|(?:panic|[\w/-]+\.\S{1,300})\(.{0,400}\)$)/, 'goroutine'],
  ],
  traceback: [
    [/^\s+\+-{20,}$/, 'raised'],
    [/^\s/, 'traceback'],
    [/^[A-Za-z_][\w.<>]*(?::|$)/, 'raised'],
  ],
  raised: [
    [chainPattern, 'chained'],
    [indentedPattern, 'raised'],
  ],
  chained: [[tracebackPattern, 'traceback']],
};

/** Returns the phase after a line that directly follows an entry, or null if the line does not continue it. */
export const continueTrace = (phase: TracePhase, text: string): TracePhase | null =>
  transitions[phase].find(([pattern]) => pattern.test(text))?.[1] ?? null;

/** Like `continueTrace`, for a line which proves that the plain lines above it were the rest of an error's message. */
export function resumeTrace(phase: TracePhase, text: string): TracePhase | null {
  if (phase !== 'thrown' && phase !== 'raised') return null;
  const next = continueTrace(phase, text);
  return next === phase ? null : next;
}

/** Returns the last exception that the lines below an entry's first name, or null. In Java, that is the root cause. */
export function findTraceCause(lines: readonly string[]): string | null {
  let isInTraceback = false;
  let cause: string | null = null;
  for (const line of lines.slice(1)) {
    const text = line.replace(/^(?:Caused by:|\s+\[cause\]:|\s+\|) /, '');
    // Python's exceptions can have any name.
    const isRaised: boolean = isInTraceback && /^\w/.test(line);
    if (isRaised || exceptionPattern.test(text)) cause = text;
    isInTraceback = pythonFramePattern.test(line) || (isInTraceback && !isRaised);
  }
  return cause;
}
