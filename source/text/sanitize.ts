import { hideSecrets } from '../domain/secrets/secrets.ts';
import { displayWidth } from './width.ts';

/**
 * All external text (host names, errors, log lines, pasted text) is sanitized here. The result is safe to draw: it
 * cannot move the cursor, change colours, send terminal commands, reverse the reading direction or hide text.
 * Every pattern runs in linear time. Adjacent repetitions share no character and nothing after a repetition can fail,
 * so there is no backtracking.
 */

/** This matches ESC [ … or its 8-bit form, even if it is incomplete (ECMA-48, 5.4). */
const csiRegexSource = String.raw`(?:\x1b\[|\x9b)[\x30-\x3f]*[\x20-\x2f]*[\x40-\x7e]?`;

/**
 * This matches OSC, DCS, SOS, PM and APC up to the terminator. Terminals also abort such a string at CAN, SUB or ESC.
 * An unterminated string ends with its line, so that it cannot swallow the next line.
 */
const controlStringRegexSource = String.raw`(?:\x1b[\]PX^_]|[\x90\x98\x9d\x9e\x9f])[^\x07\x18\x1a\x1b\x9c\r\n]*(?:\x1b\\|[\x07\x9c])?`;

/** This matches any other escape sequence, such as ESC ( B, and also a bare ESC. */
const otherEscapeRegexSource = String.raw`\x1b[\x20-\x2f]*[\x30-\x7e]?`;

const escapeSequencePattern = new RegExp(
  `${csiRegexSource}|${controlStringRegexSource}|${otherEscapeRegexSource}`,
  'g',
);

/**
 * This matches controls and zero-width characters: bidi controls, zero-width spaces and joiners, the BOM, soft hyphens,
 * tags, variation selectors and Hangul fillers. Removing them splits joined emoji and makes text-or-emoji symbols
 * narrow. That is better than misaligned rows, as terminals disagree on the joined widths.
 */
const invisibleCharPattern = /[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;

const invisibleExceptLfTabPattern = /(?![\n\t])[\p{Cc}\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;

/** This matches JavaScript's white space (including U+2028 and U+2029) and NEL. */
const whiteSpaceRunPattern = /[\s\x85]+/g;

const beyondPrintableAsciiPattern = /[^\x20-\x7e]/;

/**
 * Returns one line without escape sequences, controls, bidi or invisible characters. Each run of white space, including
 * line ends, becomes one space, and both ends are trimmed. Lone surrogates become U+FFFD. The text is not normalised.
 * The function is idempotent.
 */
export function sanitizeLine(text: string): string {
  // Nearly all lines are printable ASCII, in which only the spaces can be wrong.
  if (!beyondPrintableAsciiPattern.test(text)) return (text.includes('  ') ? text.replace(/ +/g, ' ') : text).trim();
  return (
    text
      .toWellFormed()
      .replace(escapeSequencePattern, '')
      // White space is collapsed before the controls are removed, so that line ends become spaces, and again
      // afterwards, because the removal can leave two spaces together.
      .replace(whiteSpaceRunPattern, ' ')
      .replace(invisibleCharPattern, '')
      .replace(whiteSpaceRunPattern, ' ')
      .trim()
  );
}

/**
 * Like `sanitizeLine`, but also hides secrets. Every message from a node, Kubernetes or talosctl passes through this
 * before being truncated, so later code need not hide anything. Do not use it for names and IDs, which must stay exact.
 */
export const sanitizeMessage = (text: string): string => hideSecrets(sanitizeLine(text));

/**
 * Like `sanitizeLine`, for multi-line text. It preserves spaces and line feeds (CR LF and CR become LF) and expands
 * tabs to eight columns. Other vertical separators become spaces so that they cannot start a line. It is idempotent.
 */
export function sanitizeText(text: string): string {
  if (!/[^\x20-\x7e\n]/.test(text)) return text;
  const cleaned = text
    .toWellFormed()
    .replace(escapeSequencePattern, '')
    .replace(/\r\n?/g, '\n')
    .replace(/[\v\f\x85\u2028\u2029]/g, ' ')
    .replace(invisibleExceptLfTabPattern, '');
  return cleaned.includes('\t') ? cleaned.split('\n').map(expandTabs).join('\n') : cleaned;
}

const tabWidth = 8;

function expandTabs(line: string): string {
  let column = 0;
  return line
    .split('\t')
    .map((part, index, parts) => {
      column += displayWidth(part);
      if (index === parts.length - 1) return part;
      const spaces = tabWidth - (column % tabWidth);
      column += spaces;
      return part + ' '.repeat(spaces);
    })
    .join('');
}
