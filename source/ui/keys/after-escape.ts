import type { Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import type { KeyName } from '../input/keys.ts';
import { findBinding } from './keymap.ts';

/** A key that follows Escape within this time was chosen before the user saw the next page. */
const afterEscapeMs = 1000;

const lastEscapes = new WeakMap<Screen['view'], { readonly at: number; readonly focus: KeyboardFocus }>();

/**
 * Escape closes a page's field, but without one it leaves the page. Capital letters start changes, and often another
 * one on the next page, so such a letter must be ignored if it follows at once. Call this for every key.
 */
export function isMeantForClosedPage(key: KeyName, focus: KeyboardFocus, { view, bindings, now }: Screen): boolean {
  const last = lastEscapes.get(view);
  lastEscapes.delete(view);
  if (key === 'escape') lastEscapes.set(view, { at: now(), focus });
  if (!last || now() - last.at >= afterEscapeMs || !/^[A-Z]$/.test(key)) return false;
  const meant = findBinding(key, last.focus, bindings);
  // A letter that would only have closed the page, as Escape did, is meant for the next one.
  if (!meant || meant.keys.includes('escape')) return false;
  const found = findBinding(key, focus, bindings);
  return found !== undefined && found.name !== meant.name;
}
