import * as YAML from 'yaml';
import { isSecretKey } from '../../domain/tabs/resources.ts';
import { looksSecret } from '../../domain/tabs/secrets.ts';

/* How an editor shows a configuration without its secrets: placeholders, also in comments. */

/** A value that is not shown in an editor. */
export interface HiddenValue {
  readonly value: unknown;
  /** How it was written, if that fits on one line. */
  readonly source: string | null;
}

/** What stands behind each placeholder, by its name. Never show, log or write it. */
export type PlaceholderSecrets = ReadonlyMap<string, HiddenValue>;

/** Plain text for YAML at any place: names have no other characters than these. */
export const placeholders = /<secret ([\w./-]+)>/g;

export const placeholderOf = (name: string): string => `<secret ${name}>`;

const partOfOne = /<\s*secret|\bsecret\s+[\w./-]+>/i;

/** Whether a text could be taken for a placeholder, or for a part of one. */
export const resemblesPlaceholder = (text: string): boolean => partOfOne.test(text);

/** Fewer characters than these are no trace of a placeholder. */
const fewest = 4;

/** Whether an edited value has a placeholder that is not whole, e.g. `<secret machine.tok`. */
export function hasBrokenPlaceholder(value: string, secrets: PlaceholderSecrets): boolean {
  const rest = value.replace(placeholders, '').trim();
  if (partOfOne.test(rest)) return true;
  if (rest.length < fewest || !/[<>]/.test(rest)) return false;
  return [...secrets.keys()].some((name) => {
    const whole = placeholderOf(name);
    return whole.startsWith(rest) || whole.endsWith(rest) || rest.includes(`${name}>`) || rest.includes(`<${name}`);
  });
}

/** A part of a text. */
interface Part {
  readonly start: number;
  readonly end: number;
}

/** The comments of a text in YAML, each without its line's end. */
export function commentsOf(text: string): readonly Part[] {
  const comments: Part[] = [];
  let at = 0;
  let isScalar = false;
  for (const token of new YAML.Lexer().lex(text)) {
    // Marks of the lexer: they are not in the text.
    if (/^[\x02\x18\x1f]$/.test(token)) {
      isScalar = token === '\x1f';
      continue;
    }
    if (!isScalar && token.startsWith('#')) comments.push({ start: at, end: at + token.length });
    isScalar = false;
    at += token.length;
  }
  return comments;
}

/** Shorter values are only found as whole words, because they are in many others. */
const shortest = 8;

/** Whether a comment quotes one of these values, or a line of one. */
function createQuoteFinder(hidden: readonly HiddenValue[]): (comment: string) => boolean {
  const lines = new Set(hidden.flatMap(({ value }) => String(value).split('\n')).map((line) => line.trim()));
  lines.delete('');
  const long = hidden.map(({ value }) => String(value)).filter((one) => one.length >= shortest && !one.includes('\n'));
  return (comment) =>
    lines.has(comment.replace(/^[#\s]+/, '')) ||
    comment.split(/[\s"'`,;()]+/).some((word) => lines.has(word)) ||
    long.some((value) => comment.includes(value));
}

/** A field that is commented out, up to its value. */
const field = /^#[#\s-]*["']?([\w.-]+)["']?:(?:\s+|$)/;

/** `authorizationConfig` and the like hold settings, not secrets. */
const isSecretField = (key: string): boolean => isSecretKey(key) && !key.endsWith('Config');

/**
 * The parts of comments that hold a secret or look like one. A field that is commented out keeps its name.
 *
 * @param hidden - the secrets of the text
 */
export function secretComments(text: string, hidden: readonly HiddenValue[]): readonly Part[] {
  const quotes = createQuoteFinder(hidden);
  const isSecret = (part: string): boolean =>
    quotes(part) || resemblesPlaceholder(part) || part.split(/["'\s]+/).some(looksSecret) || looksSecret(part);
  /** How far in the secret field above is: lines that are further in belong to it. */
  let above = Number.POSITIVE_INFINITY;

  /** Where the secret in a comment begins; null if it has none. */
  function secretIn(comment: string): number | null {
    const [name = '', key = ''] = field.exec(comment) ?? [];
    const indent = /^#\s*(?:- +)*/.exec(comment)?.[0].length ?? 0;
    if (indent > above) return indent;
    const isField = isSecretField(key);
    above = isField ? indent : Number.POSITIVE_INFINITY;
    if (!(isField || isSecret(comment))) return null;
    return isSecret(name) ? indent : Math.max(name.length, indent);
  }

  return commentsOf(text).flatMap(({ start, end }) => {
    const at = secretIn(text.slice(start, end));
    return at === null || start + at >= end ? [] : [{ start: start + at, end }];
  });
}

/** A part of a text that is replaced. */
export interface TextEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export interface EditedText {
  readonly text: string;
  /** The line before the edits that a line of the new text comes from; both count from 1. */
  readonly lineBefore: (line: number) => number;
}

const countBreaks = (text: string): number => text.split('\n').length - 1;

/** Replaces the parts, in any order. One that begins within another is left out. */
export function applyEdits(text: string, edits: readonly TextEdit[]): EditedText {
  const parts: string[] = [];
  /** Where each replaced part begins in the new text, and how many lines it has more than before. */
  const moves: { readonly line: number; readonly breaks: number; readonly more: number }[] = [];
  let [at, line] = [0, 1];
  for (const edit of edits.toSorted((one, other) => one.start - other.start)) {
    if (edit.start < at) continue;
    const between = text.slice(at, edit.start);
    line += countBreaks(between);
    const breaks = countBreaks(edit.text);
    moves.push({ line, breaks, more: breaks - countBreaks(text.slice(edit.start, edit.end)) });
    line += breaks;
    parts.push(between, edit.text);
    at = edit.end;
  }
  return {
    text: `${parts.join('')}${text.slice(at)}`,
    lineBefore: (wanted) =>
      moves.reduce(
        (before, move) => before - Math.min(Math.max(wanted - move.line, 0), move.breaks, Math.max(move.more, 0)),
        wanted,
      ),
  };
}
