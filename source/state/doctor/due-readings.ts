import { hourMs, minuteMs } from '../../domain/base/duration.ts';
import { isReadWithin, type ReadingName } from '../../domain/base/freshness.ts';
import { isNotAllowed } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ChangeSource } from '../../domain/doctor/declaration.ts';
import { toLocalClock } from '../../domain/doctor/finding.ts';
import { findDeclaredRead } from '../../domain/doctor/read-plan.ts';
import { getStoredReading, type TabsState } from '../tabs/tab-store.ts';
import { createReadingLookup } from './select-diagnosis.ts';

// Each `get` starts a process and downloads all resource definitions, so a routine round skips what cannot have
// changed. A boot ends every reading.

/** Talos' controllers need a moment to act on a change, and its date is only as exact as our idea of its clock. */
const settleMs = minuteMs;

/** Returns null if that is unknown, e.g. because the role may not read the configuration. */
function findLastChange(source: ChangeSource, node: NodeRecord, read: TabsState): number | null {
  if (source === 'anything') return null;
  if (source === 'nothing') return 0;
  if (source === 'status event') return node.facts.machineStatus.status === 'ok' ? node.facts.machineStatus.at : null;
  const { loaded } = getStoredReading(read, 'configurationAt');
  return loaded.status === 'ok' ? toLocalClock(node, loaded.value) : null;
}

/** Whether a routine round must read this reading, which takes no argument. What the role allows is read at least once an hour. */
export function isDueInRound(
  reading: ReadingName,
  node: NodeRecord,
  read: TabsState,
  now: number,
  isAdmin: boolean,
): boolean {
  const { loaded, at } = getStoredReading(read, reading);
  // Only another talosconfig changes what the role forbids.
  if (isNotAllowed(loaded)) return isAdmin;
  if (loaded.status !== 'ok' || at === null || !isReadWithin(hourMs, at, now)) return true;
  const source = findDeclaredRead(reading)?.changesWith?.(createReadingLookup(read)) ?? 'anything';
  const changedAt = findLastChange(source, node, read);
  return changedAt === null || changedAt > at - settleMs;
}
