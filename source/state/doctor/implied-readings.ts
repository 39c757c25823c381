import type { ReadingName, ReadResult } from '../../domain/base/freshness.ts';
import { findDeclaredRead } from '../../domain/doctor/read-plan.ts';
import { getStoredReading, type TabsState } from '../tabs/tab-store.ts';
import { createReadingLookup } from './select-diagnosis.ts';

// Each reading starts talosctl, so one whose result follows from others is stored without a call.

/** These readings are read first, as they may make a call for this one needless. */
export const listImplyingReadings = (reading: ReadingName): readonly ReadingName[] =>
  findDeclaredRead(reading)?.emptyIf?.readings ?? [];

/**
 * Returns null if the reading must be read.
 * @param since - readings from before this time, in ms since the epoch, prove nothing
 */
export function findImpliedResult(reading: ReadingName, read: TabsState, since: number): ReadResult<unknown> | null {
  const { emptyIf } = findDeclaredRead(reading) ?? {};
  const isFresh = (other: ReadingName): boolean => {
    const { loaded, at } = getStoredReading(read, other);
    return loaded.status === 'ok' && at !== null && at >= since;
  };
  return emptyIf?.readings.every(isFresh) && emptyIf.test(createReadingLookup(read)) ? { value: [] } : null;
}
