import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import type { HealthReport } from '../../domain/health/types.ts';
import type { ClusterState } from '../cluster.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { waitForState } from '../pause.ts';
import { selectControlPlanesToTry } from '../preflight/cluster-sources.ts';
import { runHealthWithFallback } from '../preflight/health-attempts.ts';
import { buildHealthCommand } from '../preflight/health-run.ts';
import type { ClusterStore } from '../store.ts';
import { createHealthStore, type HealthStore } from './health-store.ts';

export interface HealthRunnerOptions {
  readonly cluster: ClusterStore;
  readonly follow: FailoverChannel['follow'];
  /** Returns the time in ms since the epoch. */
  readonly now: () => number;
}

export interface HealthRunner {
  readonly store: HealthStore;
  start(): void;
  stop(): void;
}

/** The health check needs a responding control plane, because it never runs through a worker. */
function getNoControlPlaneFailure({ accessFailure }: ClusterState): Failure {
  if (accessFailure) return accessFailure;
  return {
    kind: 'unavailable',
    message: 'this needs a control plane, and none is responding',
    hint: 'check the control planes, then run this again',
  };
}

/** Resolves to the usable control planes once they are known, or to null if it is aborted first. */
async function waitForControlPlanes(cluster: ClusterStore, signal: AbortSignal): Promise<readonly string[] | null> {
  const known = await waitForState(cluster, (state) => selectControlPlanesToTry(state) !== null, signal);
  return signal.aborted ? null : selectControlPlanesToTry(known);
}

export function createHealthRunner({ cluster, follow, now }: HealthRunnerOptions): HealthRunner {
  const store = createHealthStore();
  let running: AbortController | null = null;

  function finish(result: ReadResult<HealthReport>): void {
    const ended = { isRunning: false, endedAt: now() };
    if ('problem' in result) {
      const { kind, message, hint } = result.problem;
      store.setState({ ...ended, error: { kind, message, hint } });
    } else store.setState({ ...ended, report: result.value });
  }

  async function run(signal: AbortSignal): Promise<void> {
    const controlPlanes = await waitForControlPlanes(cluster, signal);
    if (controlPlanes === null) return;
    if (controlPlanes.length === 0) return finish({ problem: getNoControlPlaneFailure(cluster.getState()) });
    const result = await runHealthWithFallback({
      follow,
      controlPlanes,
      command: () => buildHealthCommand(cluster.getState()),
      signal,
      onAttempt: (node) => store.setState({ node }),
      onProgress(report) {
        if (!signal.aborted) store.setState({ report });
      },
    });
    if (result) finish(result);
  }

  function stop(): void {
    running?.abort();
    running = null;
    if (store.getState().isRunning) store.setState({ isRunning: false, endedAt: now() });
  }

  return {
    store,
    start() {
      stop();
      running = new AbortController();
      const initial = { node: null, isRunning: true, report: null, error: null };
      store.setState({ ...initial, startedAt: now(), endedAt: null });
      void run(running.signal);
    },
    stop,
  };
}
