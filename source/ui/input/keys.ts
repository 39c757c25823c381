import type { Key as InkKey } from 'ink';
import { splitGraphemes } from '../../text/width.ts';

/**
 * A key press by its canonical name.
 *
 * - Typed text is the character itself: `j`, `G`, `?`, `é`, a space as ` `. Shift is part of the character.
 * - Other keys: enter, escape, tab, backtab, backspace, delete, up, down, left, right, pageup, pagedown, home, end.
 * - Modifiers come first, in this order: `ctrl+`, `alt+`, `shift+` (only before keys that are not typed text):
 * `ctrl+c`, `alt+b`, `shift+up`, `ctrl+alt+left`.
 *
 * Some keys are indistinguishable: Ctrl+H and Backspace on terminals that send ^H (both are `backspace`), Ctrl+I and
 * Tab, Ctrl+M and Ctrl+J and Enter. Ink has no names for function keys and Insert, so they are not supported.
 */
export type KeyName = string;

/**
 * Splits one call of Ink's `useInput` into separate keys, because Ink reports everything from one read as a single
 * event, e.g. `jj`, or `intel\r` with `key.return` false. Terminal responses yield no keys, since Ink drops the CSI
 * ones or reports them without text or name.
 */
export function splitInputIntoKeys(input: string, key: InkKey): KeyName[] {
  if (key.eventType === 'release' || key.super || key.hyper || terminalResponsePattern.test(input)) return [];
  // Ink reads two ESC bytes as Alt+Escape, but the user pressed Escape twice or held it.
  if (key.escape) return key.meta ? ['escape', 'escape'] : ['escape'];
  const name = getSpecialKeyName(key);
  if (name !== null) return [getModifierPrefix(key, true) + name];
  if (key.ctrl || key.meta) return textToKeys(input).map((typed) => getModifierPrefix(key, false) + typed);
  return textToKeys(input);
}

/**
 * Ink reports an OSC or DCS response (a colour, XTVERSION, DECRQSS or XTGETTCAP) as typed text after Alt+] or Alt+P. We
 * request none of these, but responses to an earlier program may arrive late, and their letters must not act as keys.
 */
const terminalResponsePattern = /^(?:\d+;(?:\d+;)?rgba?:[\da-f/]+|>\|.+|[01][$+]r.*)\x07?$/i;

/** A text key is a single character, which may have several code points. */
export function isTextKey(key: KeyName): boolean {
  return key.length === 1 || splitGraphemes(key).length === 1;
}

const keyNamesByInkFlag = [
  ['return', 'enter'],
  ['backspace', 'backspace'],
  ['delete', 'delete'],
  ['upArrow', 'up'],
  ['downArrow', 'down'],
  ['leftArrow', 'left'],
  ['rightArrow', 'right'],
  ['pageUp', 'pageup'],
  ['pageDown', 'pagedown'],
  ['home', 'home'],
  ['end', 'end'],
] as const;

function getSpecialKeyName(key: InkKey): KeyName | null {
  if (key.tab) return key.shift ? 'backtab' : 'tab';
  return keyNamesByInkFlag.find(([flag]) => key[flag])?.[1] ?? null;
}

function getModifierPrefix(key: InkKey, isSpecialKey: boolean): string {
  const shift = isSpecialKey && key.shift && !key.tab;
  return (key.ctrl ? 'ctrl+' : '') + (key.meta ? 'alt+' : '') + (shift ? 'shift+' : '');
}

/** Splits text into graphemes, and control characters into their keys. */
function textToKeys(input: string): KeyName[] {
  return input.split(/([\x00-\x1f\x7f-\x9f])/).flatMap((part, index) => {
    if (index % 2 === 0) return splitGraphemes(part);
    return controlCodeToKeys(part.charCodeAt(0));
  });
}

function controlCodeToKeys(code: number): KeyName[] {
  if (code === 0x0d || code === 0x0a) return ['enter'];
  if (code === 0x09) return ['tab'];
  if (code === 0x7f || code === 0x08) return ['backspace'];
  if (code === 0x1b) return ['escape'];
  // Users cannot type C1 controls. They start an 8-bit response from the terminal.
  if (code >= 0x80) return [];
  if (code === 0) return ['ctrl+ '];
  return [`ctrl+${String.fromCharCode(code + (code <= 26 ? 0x60 : 0x40))}`];
}
