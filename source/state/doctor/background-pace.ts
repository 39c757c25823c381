import pLimit from 'p-limit';
import { minuteMs } from '../../domain/base/duration.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { hasHealthCheckTimedOut } from '../../domain/cluster/status/flaps.ts';
import type { ClusterState } from '../cluster.ts';
import { abortableDelay, waitForState } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { BackgroundPace } from './part-reader.ts';

/** A check that fails for longer than this is a fault, whose cause must be found. */
const maxSparedMs = 2 * minuteMs;

/** Our own reads can make the health checks of a weak machine time out. */
export const isStruggling = ({ facts }: NodeRecord, now: number): boolean =>
  getLastList(facts.services).some(
    (service) => hasHealthCheckTimedOut(service) && now - (service.changedAt ?? 0) < maxSparedMs,
  );

export const canReadInBackground = ({ allowance, isRunBusy, accessFailure, linkOutage }: ClusterState): boolean =>
  allowance.background && !isRunBusy && accessFailure === null && !linkOutage;

/** @param getSpacingMs - the minimum time between the starts of two calls */
export function createBackgroundPace(cluster: ClusterStore, getSpacingMs: () => number): BackgroundPace {
  const inTurn = pLimit(1);
  let lastStart = Number.NEGATIVE_INFINITY;

  async function awaitCalm(signal: AbortSignal): Promise<void> {
    await waitForState(cluster, canReadInBackground, signal);
  }

  return {
    awaitCalm,
    awaitTurn: (signal) =>
      inTurn(async () => {
        const waitMs = lastStart + getSpacingMs() - performance.now();
        if (waitMs > 0) await abortableDelay(waitMs, signal);
        await awaitCalm(signal);
        if (!signal.aborted) lastStart = performance.now();
      }),
    isSpared: (node) => isStruggling(node, Date.now()),
  };
}
