import { isOutcomeCode } from './pattern-codes.ts';
import { isVariableToken, type MaskRules, splitVariableParts, tokenPattern } from './pattern-key.ts';
import { isNameToken, isStateWord } from './pattern-names.ts';

// - A pattern is a level, a message, its cause fields (`err`, `reason`, …) and its status fields, masked by
//   `domain/logs/pattern-parts.ts`. The doctor and inventories use only the base rules in `pattern-key.ts`. A line's
//   pattern never depends on other lines. See docs/dev/benches.md for the accuracy.
// - HTTP statuses, exit codes, quoted states and Talos' `service[etcd]` are not masked. A number counts as a code
//   only beside a request, a reason phrase or a word such as "status".
// - An unquoted word is masked only if its form or context makes it a name: `kube-system/coredns`, `user alice`,
//   `node intel is …`. Word lists exclude states and operations.

const unitPattern = /^(?:[kKMGT]i?B|B|bytes?|[nm]?s|secs?|seconds?|minutes?)$/;
const nine = 0x39;
const pathWithQueryPattern = /\/[\w./%~-]{0,200}\?\w[^\s"\\]*[\w=]/;
const relativePathPattern = /(?<![\w.])\.\.?\/[\w./-]*\w/;

function isVariable(token: string, message: string, at: number, previous: string): boolean {
  if (isVariableToken(token, message, at)) {
    if (token.endsWith('"') && isStateWord(token.replace(/["\\]/g, ''))) return false;
    return !isOutcomeCode(token, message, at);
  }
  const isUnit = previous.charCodeAt(0) <= nine && unitPattern.test(token) && /\d $/.test(message.slice(at - 2, at));
  return isUnit || token.startsWith('.') || isNameToken(token, message, at, previous);
}

const rules: MaskRules = {
  tokenPattern: new RegExp(
    [pathWithQueryPattern, relativePathPattern, tokenPattern].map(({ source }) => source).join('|'),
    'g',
  ),
  separatorPattern: /^[ ,:.+/~%-]{0,2}$/,
  isVariable,
};

/** Brackets that follow a variable and hold no fixed text are part of it, as in "2048 bytes (2 KiB)". */
function joinAsides(parts: readonly string[]): readonly string[] {
  const joined = parts.slice(0, 1);
  for (let at = 1; at < parts.length; at += 2) {
    const [variable = '', fixed = '', aside = '', rest = ''] = parts.slice(at, at + 4);
    if (fixed === ' (' && rest.startsWith(')')) {
      joined.push(`${variable} (${aside})`, rest.slice(1));
      at += 2;
    } else if (fixed.startsWith(' ()')) joined.push(`${variable} ()`, fixed.slice(3));
    else joined.push(variable, fixed);
  }
  return joined;
}

/** Splits a message for the table of patterns: codes and states are fixed, while names, units and queries vary. */
export const splitPatternParts = (message: string): readonly string[] => joinAsides(splitVariableParts(message, rules));
