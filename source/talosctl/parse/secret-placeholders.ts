import * as YAML from 'yaml';
import { isSecretFieldName } from '../../domain/secrets/secret-names.ts';
import { isLikelySecret } from '../../domain/secrets/secret-values.ts';

/* For editing, the secrets of a configuration are replaced by placeholders, even in comments. */

export interface HiddenValue {
  readonly value: unknown;
  /** The value as it was written, or null if that takes more than one line. */
  readonly source: string | null;
}

/** Maps each placeholder's name to its secret. Never show, log or save it. */
export type PlaceholderSecrets = ReadonlyMap<string, HiddenValue>;

/** Names are limited to these characters, so that a placeholder is plain text anywhere in YAML. */
export const placeholderPattern = /<secret ([\w./-]+)>/g;

export const formatPlaceholder = (name: string): string => `<secret ${name}>`;

const partialPlaceholderPattern = /<\s*secret|\bsecret\s+[\w./-]+>/i;

export const isPlaceholderLike = (text: string): boolean => partialPlaceholderPattern.test(text);

const minPlaceholderFragmentLength = 4;

/** Returns true if an edited value contains an incomplete placeholder, such as `<secret machine.tok`. */
export function hasBrokenPlaceholder(value: string, secrets: PlaceholderSecrets): boolean {
  const rest = value.replace(placeholderPattern, '').trim();
  if (partialPlaceholderPattern.test(rest)) return true;
  if (rest.length < minPlaceholderFragmentLength || !/[<>]/.test(rest)) return false;
  return [...secrets.keys()].some((name) => {
    const whole = formatPlaceholder(name);
    return whole.startsWith(rest) || whole.endsWith(rest) || rest.includes(`${name}>`) || rest.includes(`<${name}`);
  });
}

interface TextRange {
  readonly start: number;
  readonly end: number;
}

/** The ranges exclude the line break. */
export function findYamlComments(text: string): readonly TextRange[] {
  const comments: TextRange[] = [];
  let at = 0;
  let isScalar = false;
  for (const token of new YAML.Lexer().lex(text)) {
    // The lexer emits these markers, but they are not in the text.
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

/** Secrets shorter than this are matched only as whole words, because they may occur inside unrelated words. */
const minSubstringMatchLength = 8;

/** The matcher returns true if a comment quotes one of these secrets, or a line of one. */
function createSecretMatcher(hidden: readonly HiddenValue[]): (comment: string) => boolean {
  const lines = new Set(hidden.flatMap(({ value }) => String(value).split('\n')).map((line) => line.trim()));
  lines.delete('');
  const long = hidden
    .map(({ value }) => String(value))
    .filter((secret) => secret.length >= minSubstringMatchLength && !secret.includes('\n'));
  return (comment) =>
    lines.has(comment.replace(/^[#\s]+/, '')) ||
    comment.split(/[\s"'`,;()]+/).some((word) => lines.has(word)) ||
    long.some((value) => comment.includes(value));
}

/** This matches a commented-out field up to its value. */
const commentedFieldPattern = /^#[#\s-]*["']?([\w.-]+)["']?:(?:\s+|$)/;

/** `authorizationConfig` and the like hold settings, not secrets. */
const isSecretField = (key: string): boolean => isSecretFieldName(key) && !key.endsWith('Config');

/**
 * Finds the parts of comments that hold one of the `hidden` secrets, or look like a secret. A commented-out field keeps
 * its name.
 */
export function findSecretsInComments(text: string, hidden: readonly HiddenValue[]): readonly TextRange[] {
  const containsSecret = createSecretMatcher(hidden);
  const isSecret = (part: string): boolean =>
    containsSecret(part) ||
    isPlaceholderLike(part) ||
    part.split(/["'\s]+/).some(isLikelySecret) ||
    isLikelySecret(part);
  /** The indent of the secret field above. Lines that are indented further belong to it. */
  let secretIndent = Number.POSITIVE_INFINITY;

  /** Returns null if the comment has no secret. */
  function findSecretStart(comment: string): number | null {
    const [name = '', key = ''] = commentedFieldPattern.exec(comment) ?? [];
    const indent = /^#\s*(?:- +)*/.exec(comment)?.[0].length ?? 0;
    if (indent > secretIndent) return indent;
    const isField = isSecretField(key);
    secretIndent = isField ? indent : Number.POSITIVE_INFINITY;
    if (!(isField || isSecret(comment))) return null;
    return isSecret(name) ? indent : Math.max(name.length, indent);
  }

  return findYamlComments(text).flatMap(({ start, end }) => {
    const at = findSecretStart(text.slice(start, end));
    return at === null || start + at >= end ? [] : [{ start: start + at, end }];
  });
}

export interface TextEdit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export interface EditedText {
  readonly text: string;
  /** Maps a line of the new text to the original line that it comes from. Both count from 1. */
  readonly lineBefore: (line: number) => number;
}

const countLineBreaks = (text: string): number => text.split('\n').length - 1;

/** The edits may be in any order. An edit that starts inside another is skipped. */
export function applyTextEdits(text: string, edits: readonly TextEdit[]): EditedText {
  const parts: string[] = [];
  /** This records the line at which each edit starts in the new text, and how many lines it adds. */
  const moves: { readonly line: number; readonly breaks: number; readonly more: number }[] = [];
  let at = 0;
  let line = 1;
  for (const edit of edits.toSorted((textEdit, other) => textEdit.start - other.start)) {
    if (edit.start < at) continue;
    const between = text.slice(at, edit.start);
    line += countLineBreaks(between);
    const breaks = countLineBreaks(edit.text);
    moves.push({ line, breaks, more: breaks - countLineBreaks(text.slice(edit.start, edit.end)) });
    line += breaks;
    parts.push(between, edit.text);
    at = edit.end;
  }
  return {
    text: `${parts.join('')}${text.slice(at)}`,
    lineBefore: (newLine) =>
      moves.reduce(
        (before, move) => before - Math.min(Math.max(newLine - move.line, 0), move.breaks, Math.max(move.more, 0)),
        newLine,
      ),
  };
}
