import type { ReadingName, ReadResult } from '../../domain/base/freshness.ts';
import { findDeclaredRead } from '../../domain/doctor/checks.ts';
import { getPartReading, type TabsState } from '../tabs/tab-store.ts';
import { createDetailsLookup } from './select-diagnosis.ts';

// Each reading starts talosctl, so one whose result follows from others is stored without a call.

/** These parts are read first, as they may make a call for this one needless. */
export const listImplyingParts = (part: ReadingName): readonly ReadingName[] =>
  findDeclaredRead(part)?.emptyIf?.readings ?? [];

/**
 * Returns null if the part must be read.
 * @param since - readings from before this time, in ms since the epoch, prove nothing
 */
export function findImpliedResult(part: ReadingName, read: TabsState, since: number): ReadResult<unknown> | null {
  const { emptyIf } = findDeclaredRead(part) ?? {};
  const isFresh = (other: ReadingName): boolean => {
    const { loaded, at } = getPartReading(read, other);
    return loaded.status === 'ok' && at !== null && at >= since;
  };
  return emptyIf?.readings.every(isFresh) && emptyIf.test(createDetailsLookup(read)) ? { value: [] } : null;
}
