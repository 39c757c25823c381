/** Stands for a variable part in a pattern. */
export const placeholder = '<*>';

/** These names contain a digit, but never vary. */
export const fixedWords: readonly string[] = ['x509', 'ipv4', 'ipv6', 'http2', 'ext4', 'k8s'];

/** A short number or a quoted word after one of these names a cause, as in "exit status 137" or "error -110". */
export const causeWords: readonly string[] = [
  ...['status', 'code', 'statuscode', 'exitcode', 'errorcode', 'errno', 'error', 'err'],
  ...['signal', 'reason', 'http', 'returned'],
];

const maxCodeLength = 3;

const causePrefixPattern = new RegExp(`(?:^|[^a-z\\d])(?:${causeWords.join('|')})[ :=("\\\\]{1,5}$`, 'i');
const maxCausePrefixLength = 16;
const codePattern = new RegExp(`^(?:-?\\d{1,${maxCodeLength}}$|\\\\?"\\D*$)`);

export const tokenPattern = new RegExp(
  [
    // A quoted name. A capital starts a state such as "OOMKilled", and a colon mostly introduces a cause.
    /(?<!(?<![Nn]ame|namespace|\bu?id): ?\\?|\w\\?)\\?"[a-z\d/][\w./:@%?&=+-]{0,400}\\?"(?!\w|:\S)/,
    /\b[a-z]{2,10}:\/\/[^\s"\\]*[\w/]/,
    /\b(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? (?:\w+ )?)?(?:Jan|Feb|Ma[ry]|Apr|Ju[nl]|Aug|Sep|Oct|Nov|Dec) +\d\w*/,
    // A MAC or IPv6 address, some of whose groups may have no digit.
    /\[?\b(?:(?:[\da-f]{1,4}::?){2,7}|[\da-f]{4}::)[\da-f]{1,4}\b\]?/,
    /[-/]?\w[\wµ]*(?:[-./@+]+\w[\wµ]*)*/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

/** Matches numbers, quotes, addresses, paths, host names, and the suffix without vowels that Kubernetes gives a pod. */
const variablePattern =
  /[\d":]|^\/|\.[a-z-]+\.[a-z-]+(?:\/|$)|\.(?:com|org|net|io|local|lan)$|-[b-df-hj-np-tv-xz]{5}$|^[a-f]{8,}$/;

/** Variables that only these characters separate count as one, so lists of any length are alike. */
const separatorPattern = /^[ ,:.+/-]{0,2}$/;

export function isVariableToken(token: string, message: string, at: number): boolean {
  if (!variablePattern.test(token) || fixedWords.includes(token.toLowerCase())) return false;
  return !(
    codePattern.test(token) && causePrefixPattern.test(message.slice(Math.max(0, at - maxCausePrefixLength), at))
  );
}

export interface MaskRules {
  readonly tokenPattern: RegExp;
  readonly separatorPattern: RegExp;
  isVariable(token: string, message: string, at: number, previousToken: string): boolean;
}

const keyRules: MaskRules = { tokenPattern, separatorPattern, isVariable: isVariableToken };

/** Splits a message into fixed and variable parts. The variable ones have the odd indexes. */
export function splitVariableParts(message: string, rules = keyRules): readonly string[] {
  const parts: string[] = [];
  let end = 0;
  let token = '';
  for (let match = rules.tokenPattern.exec(message); match !== null; match = rules.tokenPattern.exec(message)) {
    const previous = token;
    token = match[0];
    if (!rules.isVariable(token, message, match.index, previous)) continue;
    const fixed = message.slice(end, match.index);
    if (end > 0 && rules.separatorPattern.test(fixed)) parts[parts.length - 1] += fixed + token;
    else parts.push(fixed, token);
    end = match.index + token.length;
  }
  parts.push(message.slice(end));
  return parts;
}

export function maskVariableParts(parts: readonly string[]): string {
  return parts
    .map((part, index) => (index % 2 === 0 ? part : placeholder))
    .join('')
    .replace(/ {2,}/g, ' ')
    .trim();
}

/**
 * Masks a message's numbers, addresses, IDs, times, paths and quoted names. Words and error codes stay.
 * Stored inventories hold digests of these keys, so new rules belong in `pattern-parts.ts`.
 */
export const getPatternKey = (message: string): string => maskVariableParts(splitVariableParts(message));

/** A coarser key, for counting a message together with all its endings. */
export const getPatternPrefix = (message: string, length = 40): string =>
  getPatternKey(message).replaceAll(placeholder, '0').slice(0, length);

/** Names a message in the ID of a muted finding. Users have these on disk, so the result must never change. */
export const getMessageSignature = (text: string): string => text.replace(/[\da-f]*\d[\da-f]*/g, '0').slice(0, 40);
