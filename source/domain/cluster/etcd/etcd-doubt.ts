import { formatStaleAge } from '../../base/age.ts';
import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import type { NodeRecord } from '../nodes/node.ts';
import { hasHealthCheckTimedOut } from '../status/flaps.ts';
import { isServiceDown } from '../status/health.ts';
import { getEtcdService } from './activity.ts';
import type { EtcdSummary } from './etcd.ts';

/** Why members that count as healthy may no longer be. It is only shown: plans and guards read etcd again. */
export interface EtcdDoubt {
  /** The age of the oldest overdue status, e.g. "2 min". */
  readonly age: string | null;
  readonly names: readonly string[];
}

interface EtcdReadTimes {
  /** When each node last reported its status, by address. */
  readonly readAt: Readonly<Record<string, number>>;
  readonly pollMs: number;
  readonly now: number;
  /** While the link is lost, every status is at least this old. */
  readonly lostAge?: string | null;
}

/** A member reports its status even while etcd stalls, so a later status does not refute a timeout. */
function hasFailedSince(node: NodeRecord, readAt: number): boolean {
  const service = getEtcdService(node);
  if (!service || !isServiceDown(service)) return false;
  return hasHealthCheckTimedOut(service) || (service.changedAt ?? 0) > readAt;
}

export function findEtcdDoubt(
  { members }: EtcdSummary,
  nodes: Readonly<Record<string, NodeRecord>>,
  { readAt, pollMs, now, lostAge = null }: EtcdReadTimes,
): EtcdDoubt | null {
  // A slow cluster may be polled only once a minute.
  const maxAgeMs = 2 * Math.max(pollMs, minuteMs);
  const doubted = (members ?? []).flatMap(({ healthy, learner, address, name }) => {
    const node = healthy && !learner ? nodes[address ?? ''] : undefined;
    if (!node) return [];
    const at = readAt[node.address] ?? now;
    const age = lostAge ?? (now - at > maxAgeMs ? formatStaleAge(at, now) : null);
    return age !== null || hasFailedSince(node, at) ? [{ name, at, age }] : [];
  });
  const [oldest] = doubted.toSorted((a, b) => a.at - b.at);
  return oldest ? { age: oldest.age, names: doubted.map(({ name }) => name) } : null;
}

/** This text takes the place of "can lose 1". */
export const describeEtcdDoubt = ({ age, names }: EtcdDoubt): string =>
  age === null ? `but the health check fails on ${formatNameList(names)}` : `as of ${age} ago`;
