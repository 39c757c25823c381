import { sanitizeLine } from '../../text/sanitize.ts';
import { splitGraphemes } from '../../text/width.ts';
import type { Key } from './keys.ts';
import { isText } from './keys.ts';

export interface TextFieldState {
  readonly text: string;
  /** The number of graphemes before the cursor. */
  readonly cursor: number;
}

/** This counts graphemes. It is longer than any name, path or filter, but short enough to keep editing fast. */
const maximumLength = 512;

/** Returns `submit` for Enter, `cancel` for Escape, and the same state object for a key that has no effect. */
export function editText(state: TextFieldState, key: Key): TextFieldState | 'submit' | 'cancel' {
  if (key === 'enter') return 'submit';
  if (key === 'escape') return 'cancel';
  if (isText(key)) return insert(state, typedText(key));
  const edit = edits[key];
  if (edit === undefined) return state;
  const result = edit(splitGraphemes(state.text), state.cursor);
  return same(state, result) ? state : result;
}

/** Returns whether the key has a meaning in a text field. */
export function isFieldKey(key: Key): boolean {
  return key === 'enter' || key === 'escape' || isText(key) || Object.hasOwn(edits, key);
}

/** Inserts pasted text at the cursor as a single line. It never submits, and removes invisible characters. */
export function pasteText(state: TextFieldState, pasted: string): TextFieldState {
  return insert(state, sanitizeLine(pasted));
}

/** The cursor is placed at the end of the text. */
export function textField(text: string): TextFieldState {
  return { text, cursor: splitGraphemes(text).length };
}

type Edit = (characters: readonly string[], cursor: number) => TextFieldState;

const moveTo = (characters: readonly string[], cursor: number): TextFieldState => ({
  text: characters.join(''),
  cursor: Math.max(0, Math.min(cursor, characters.length)),
});

const remove = (characters: readonly string[], from: number, to: number): TextFieldState => {
  const start = Math.max(0, from);
  return settle(characters.slice(0, start).join(''), characters.slice(to).join(''));
};

const left: Edit = (characters, cursor) => moveTo(characters, cursor - 1);
const right: Edit = (characters, cursor) => moveTo(characters, cursor + 1);
const toStart: Edit = (characters) => moveTo(characters, 0);
const toEnd: Edit = (characters) => moveTo(characters, characters.length);
const moveWordLeft: Edit = (characters, cursor) => moveTo(characters, findWordStart(characters, cursor));
const moveWordRight: Edit = (characters, cursor) => moveTo(characters, findWordEnd(characters, cursor));
const removeLeft: Edit = (characters, cursor) => remove(characters, cursor - 1, cursor);
const removeRight: Edit = (characters, cursor) => remove(characters, cursor, cursor + 1);
const removeWordLeft: Edit = (characters, cursor) => remove(characters, findWordStart(characters, cursor), cursor);
const removeWordRight: Edit = (characters, cursor) => remove(characters, cursor, findWordEnd(characters, cursor));
const removeToStart: Edit = (characters, cursor) => remove(characters, 0, cursor);
const removeToEnd: Edit = (characters, cursor) => remove(characters, cursor, characters.length);

const edits: Readonly<Record<Key, Edit>> = {
  left,
  'ctrl+b': left,
  right,
  'ctrl+f': right,
  home: toStart,
  'ctrl+a': toStart,
  end: toEnd,
  'ctrl+e': toEnd,
  'ctrl+left': moveWordLeft,
  'alt+left': moveWordLeft,
  'alt+b': moveWordLeft,
  'ctrl+right': moveWordRight,
  'alt+right': moveWordRight,
  'alt+f': moveWordRight,
  backspace: removeLeft,
  'ctrl+h': removeLeft,
  delete: removeRight,
  'ctrl+d': removeRight,
  'ctrl+w': removeWordLeft,
  'alt+backspace': removeWordLeft,
  'alt+d': removeWordRight,
  'ctrl+delete': removeWordRight,
  'ctrl+u': removeToStart,
  'ctrl+k': removeToEnd,
};

const isWordCharacter = (character: string | undefined): boolean =>
  character !== undefined && /^[\p{L}\p{N}\p{M}_]/u.test(character);

function findWordStart(characters: readonly string[], cursor: number): number {
  let index = cursor;
  while (index > 0 && !isWordCharacter(characters[index - 1])) index--;
  while (index > 0 && isWordCharacter(characters[index - 1])) index--;
  return index;
}

function findWordEnd(characters: readonly string[], cursor: number): number {
  let index = cursor;
  while (index < characters.length && !isWordCharacter(characters[index])) index++;
  while (index < characters.length && isWordCharacter(characters[index])) index++;
  return index;
}

/** Any white space becomes a space; invisible and control characters are dropped. */
function typedText(key: Key): string {
  return /^\s+$/.test(key) ? ' ' : sanitizeLine(key);
}

function insert(state: TextFieldState, inserted: string): TextFieldState {
  if (inserted === '') return state;
  const characters = splitGraphemes(state.text);
  const room = maximumLength - characters.length;
  const accepted = splitGraphemes(inserted).slice(0, Math.max(0, room)).join('');
  if (accepted === '') return state;
  const before = characters.slice(0, state.cursor).join('') + accepted;
  return settle(before, characters.slice(state.cursor).join(''));
}

/** A combining mark or a flag may merge across the join, so the cursor position is counted again. */
function settle(before: string, after: string): TextFieldState {
  const text = before + after;
  return { text, cursor: Math.min(splitGraphemes(before).length, splitGraphemes(text).length) };
}

function same(a: TextFieldState, b: TextFieldState): boolean {
  return a.cursor === b.cursor && a.text === b.text;
}
