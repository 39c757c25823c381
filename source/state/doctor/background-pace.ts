import pLimit from 'p-limit';
import { tightAllowances } from '../../domain/base/allowance.ts';
import { minuteMs } from '../../domain/base/duration.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { hasHealthCheckTimedOut } from '../../domain/cluster/status/flaps.ts';
import type { ClusterState } from '../cluster.ts';
import { abortableDelay, waitForState } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { BackgroundPace } from './doctor-reader.ts';

/** A check that fails for longer than this is a fault, whose cause must be found. */
const maxSparedMs = 2 * minuteMs;

/** Our own reads can make the health checks of a weak machine time out. */
export const isStruggling = ({ facts }: NodeRecord, now: number): boolean =>
  getLastList(facts.services).some(
    (service) => hasHealthCheckTimedOut(service) && now - (service.changedAt ?? 0) < maxSparedMs,
  );

/** Somebody waits for the explanation of a problem. */
export const urgentSpacingMs = 200;

/** The few reads that decide a problem are made even while slow nodes fail health checks. */
export const canReadAtFirstSign = ({ allowance, isRunBusy, accessFailure, linkOutage }: ClusterState): boolean =>
  allowance !== tightAllowances.run && !isRunBusy && accessFailure === null && !linkOutage;

export const canReadInBackground = (state: ClusterState): boolean =>
  state.allowance.background && canReadAtFirstSign(state);

/** @param getSpacingMs - the minimum time between the starts of two calls */
export function createBackgroundPace(
  cluster: ClusterStore,
  getSpacingMs: () => number,
  canRead = canReadInBackground,
): BackgroundPace {
  const inTurn = pLimit(1);
  let lastStart = Number.NEGATIVE_INFINITY;

  async function awaitCalm(signal: AbortSignal): Promise<void> {
    await waitForState(cluster, canRead, signal);
  }

  return {
    priority: 'background',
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

/** In the budget, these reads come before those of rounds and examinations. */
export const createFirstSignPace = (cluster: ClusterStore): BackgroundPace => ({
  ...createBackgroundPace(cluster, () => urgentSpacingMs, canReadAtFirstSign),
  priority: 'health',
});
