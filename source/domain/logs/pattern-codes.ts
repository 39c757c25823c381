import { causeWords } from './pattern-key.ts';

/** A number after one of these is an outcome, as in "exited 1" or "rc=2". */
export const codeWords: readonly string[] = [...causeWords, 'exit', 'exited', 'rc', 'ret', 'retval', 'result'];

/** The same holds for any word with such an ending, as in "grpcCode". */
export const codeEndings: readonly string[] = ['code', 'status'];

/** These may stand before the number, as in "exited with 1". */
export const linkWords: readonly string[] = ['with', 'is', 'was', 'of', 'value'];

const listRange = (from: number, to: number): string[] =>
  Array.from({ length: to - from + 1 }, (_, at) => String(from + at));

/** Includes those of common proxies. */
export const httpStatuses: ReadonlySet<string> = new Set([
  ...[...listRange(100, 103), ...listRange(200, 208), ...listRange(300, 308), ...listRange(400, 431)],
  ...['444', '451', ...listRange(494, 511), ...listRange(520, 530)],
]);

const gap = `(?: (?:${linkWords.join('|')}))?[ :=(["'\\\\]{1,5}$`;
const shortCodePrefixPattern = new RegExp(`(?:^|[^a-z\\d])(?:${codeWords.join('|')})${gap}`, 'i');
const codePrefixPattern = new RegExp(
  `(?<!\\b(?:de|en|uni|zip|hash))(?:${codeEndings.join('|')}|\\berror|\\berrno)${gap}`,
  'i',
);
/** systemd writes "status=203/EXEC". */
const codePattern = /^(?:\\?")?-?(\d{1,5}|0x[\da-fA-F]{1,8})(?:\/[A-Z]+)?(?:\\?")?$/;

const method = '(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS|CONNECT)';
const statusPrefixPattern = new RegExp(
  [
    `(?:\\bHTTP/[\\d.]+|\\b${method} +\\S+)[ "\\\\,:|=>(-]{1,5}$`,
    `\\b(?:[Rr]esp|[Rr]esponse|responded|replied|failed with)${gap}`,
    // HAProxy writes the status after its five timers.
    '(?:/[-+]?\\d+){4} $',
  ].join('|'),
);
const reasonPhrases = 'OK|Created|No Content|Moved|Found|Not|Bad|Unauthorized|Forbidden|Too|Internal|Service|Gateway';
const statusSuffixPattern = new RegExp(
  `^[\\]:]? +(?:\\(?(?:${reasonPhrases})|(?:\\|[^|]*\\|[^|]*\\| *|[|-] )?${method})\\b`,
);
const maxCodePrefixLength = 24;
const maxRequestLength = 1000;

/** Whether the token at this offset is an exit code, an error code or an HTTP status. */
export function isOutcomeCode(token: string, message: string, at: number): boolean {
  const code = codePattern.exec(token)?.[1];
  if (code === undefined) return false;
  const before = message.slice(Math.max(0, at - maxCodePrefixLength), at);
  if (codePrefixPattern.test(before)) return true;
  if ((code.length <= 3 || code.startsWith('0x')) && shortCodePrefixPattern.test(before)) return true;
  if (!httpStatuses.has(code)) return false;
  return (
    statusPrefixPattern.test(message.slice(Math.max(0, at - maxRequestLength), at)) ||
    statusSuffixPattern.test(message.slice(at + token.length, at + maxRequestLength))
  );
}
