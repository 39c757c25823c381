import { sanitizeLine } from '../../text/sanitize.ts';
import { splitGraphemes } from '../../text/width.ts';
import { isTextKey, type KeyName } from './keys.ts';

export interface TextFieldState {
  readonly text: string;
  /** The number of graphemes before the cursor. */
  readonly cursor: number;
}

/** This counts graphemes. It is longer than any name, path or filter, but short enough to keep editing fast. */
const maxFieldLength = 512;

/** Returns `submit` for Enter, `cancel` for Escape, and the same state object for a key that has no effect. */
export function applyKeyToField(state: TextFieldState, key: KeyName): TextFieldState | 'submit' | 'cancel' {
  if (key === 'enter') return 'submit';
  if (key === 'escape') return 'cancel';
  if (isTextKey(key)) return insertText(state, sanitizeTypedKey(key));
  const edit = editOperationByKey[key];
  if (edit === undefined) return state;
  const result = edit(splitGraphemes(state.text), state.cursor);
  return isSameState(state, result) ? state : result;
}

export function isFieldKey(key: KeyName): boolean {
  return key === 'enter' || key === 'escape' || isTextKey(key) || Object.hasOwn(editOperationByKey, key);
}

/** Inserts pasted text at the cursor as a single line. It never submits, and removes invisible characters. */
export function pasteIntoField(state: TextFieldState, pasted: string): TextFieldState {
  return insertText(state, sanitizeLine(pasted));
}

export function createTextField(text: string): TextFieldState {
  return { text, cursor: splitGraphemes(text).length };
}

type EditOperation = (characters: readonly string[], cursor: number) => TextFieldState;

const moveCursorTo = (characters: readonly string[], cursor: number): TextFieldState => ({
  text: characters.join(''),
  cursor: Math.max(0, Math.min(cursor, characters.length)),
});

const removeRange = (characters: readonly string[], from: number, to: number): TextFieldState => {
  const start = Math.max(0, from);
  return joinAtCursor(characters.slice(0, start).join(''), characters.slice(to).join(''));
};

const moveLeft: EditOperation = (characters, cursor) => moveCursorTo(characters, cursor - 1);
const moveRight: EditOperation = (characters, cursor) => moveCursorTo(characters, cursor + 1);
const moveToStart: EditOperation = (characters) => moveCursorTo(characters, 0);
const moveToEnd: EditOperation = (characters) => moveCursorTo(characters, characters.length);
const moveWordLeft: EditOperation = (characters, cursor) => moveCursorTo(characters, findWordStart(characters, cursor));
const moveWordRight: EditOperation = (characters, cursor) => moveCursorTo(characters, findWordEnd(characters, cursor));
const removeLeft: EditOperation = (characters, cursor) => removeRange(characters, cursor - 1, cursor);
const removeRight: EditOperation = (characters, cursor) => removeRange(characters, cursor, cursor + 1);
const removeWordLeft: EditOperation = (characters, cursor) =>
  removeRange(characters, findWordStart(characters, cursor), cursor);
const removeWordRight: EditOperation = (characters, cursor) =>
  removeRange(characters, cursor, findWordEnd(characters, cursor));
const removeToStart: EditOperation = (characters, cursor) => removeRange(characters, 0, cursor);
const removeToEnd: EditOperation = (characters, cursor) => removeRange(characters, cursor, characters.length);

const editOperationByKey: Readonly<Record<KeyName, EditOperation>> = {
  left: moveLeft,
  'ctrl+b': moveLeft,
  right: moveRight,
  'ctrl+f': moveRight,
  home: moveToStart,
  'ctrl+a': moveToStart,
  end: moveToEnd,
  'ctrl+e': moveToEnd,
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
function sanitizeTypedKey(key: KeyName): string {
  return /^\s+$/.test(key) ? ' ' : sanitizeLine(key);
}

function insertText(state: TextFieldState, inserted: string): TextFieldState {
  if (inserted === '') return state;
  const characters = splitGraphemes(state.text);
  const capacity = maxFieldLength - characters.length;
  const accepted = splitGraphemes(inserted).slice(0, Math.max(0, capacity)).join('');
  if (accepted === '') return state;
  const before = characters.slice(0, state.cursor).join('') + accepted;
  return joinAtCursor(before, characters.slice(state.cursor).join(''));
}

/** A combining mark or a flag may merge across the join, so the cursor position is counted again. */
function joinAtCursor(before: string, after: string): TextFieldState {
  const text = before + after;
  return { text, cursor: Math.min(splitGraphemes(before).length, splitGraphemes(text).length) };
}

function isSameState(a: TextFieldState, b: TextFieldState): boolean {
  return a.cursor === b.cursor && a.text === b.text;
}
