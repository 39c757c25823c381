import type { Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import type { KeyName } from '../input/keys.ts';
import { findBinding } from './keymap.ts';

/** A key that follows Escape within this time was chosen before the user saw the next page. */
const afterEscapeMs = 1000;

const escapedRunAt = new WeakMap<Screen['view'], number>();

/**
 * On a run, Escape closes a question's field, but without one it leaves the page. The run's capital letters start
 * other changes elsewhere, so one that follows at once must be ignored. Call this for every key.
 */
export function isMeantForRun(
  key: KeyName,
  focus: KeyboardFocus,
  { view, bindings, now }: Pick<Screen, 'view' | 'bindings' | 'now'>,
): boolean {
  const escapedAt = escapedRunAt.get(view);
  escapedRunAt.delete(view);
  if (key === 'escape' && focus === 'run') escapedRunAt.set(view, now());
  if (escapedAt === undefined || now() - escapedAt >= afterEscapeMs || !/^[A-Z]$/.test(key)) return false;
  const meant = findBinding(key, 'run', bindings);
  return meant ? meant.name !== findBinding(key, focus, bindings)?.name : false;
}
