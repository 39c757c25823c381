import { type Availability, listAvailabilityChanges } from '../../domain/run/report-downtime.ts';
import type { TimedEvent } from '../../domain/run/report-history.ts';
import { getCurrentStep } from '../../domain/run/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import { abortableDelay } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';

/** A pause is at least this many times as long as the sample before it, which spares a slow API server. */
const minPauseFactor = 4;

/** Jobs, and workloads that had no ready pod before, are not in the baseline. */
function listWorkloadsAtRisk(run: RunState): readonly string[] {
  if (run.phase !== 'working' && run.phase !== 'failed') return [];
  const forecast = getCurrentStep(run)?.nodeState.before?.forecast ?? [];
  return forecast.map(({ key }) => key).filter((key) => (run.workloadBaseline?.[key] ?? 0) > 0);
}

/**
 * Records when the workloads of the node in progress go down, and follows each until it is back. The run never waits
 * for it. The returned function must be called after every event.
 */
export function createAvailabilityWatch(
  { tools, tasks, state, dispatch }: Pick<EffectContext, 'tools' | 'tasks' | 'state' | 'dispatch'>,
  getEntries: () => readonly TimedEvent[],
): () => void {
  let statuses: Map<string, Availability> | undefined;
  let isWatching = false;

  const listWatched = (known: ReadonlyMap<string, Availability>): readonly string[] => [
    ...new Set([...listWorkloadsAtRisk(state()), ...[...known.keys()].filter((key) => known.get(key) !== 'up')]),
  ];

  async function watch(known: Map<string, Availability>, signal: AbortSignal): Promise<void> {
    for (let keys = listWatched(known); keys.length > 0 && !signal.aborted; keys = listWatched(known)) {
      const startedAt = tools.now();
      const sample = await tools.handlers.sampleAvailability(state(), keys, signal);
      if (signal.aborted) break;
      const getStatus = (key: string): Availability => sample.get(key) ?? 'unknown';
      const changed = keys.filter((key) => getStatus(key) !== known.get(key));
      for (const key of changed) known.set(key, getStatus(key));
      if (changed.length > 0)
        dispatch({ type: 'availability', down: [], up: [], ...Object.groupBy(changed, getStatus) });
      const tookMs = sample.size === 0 ? 0 : tools.now() - startedAt;
      await abortableDelay(Math.max(tools.limits.observe, tookMs * minPauseFactor), signal);
    }
    isWatching = false;
  }

  return () => {
    if (isWatching || state().phase === 'ended') return;
    statuses ??= new Map(listAvailabilityChanges(getEntries()).map(({ workload, status }) => [workload, status]));
    const known = statuses;
    isWatching = listWatched(known).length > 0;
    if (isWatching)
      tasks.begin(
        'availability',
        ({ phase }) => phase !== 'ended',
        (signal) => watch(known, signal),
      );
  };
}
