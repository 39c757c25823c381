import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import {
  type Availability,
  isServiceKey,
  listAvailabilityChanges,
  listForecastKeys,
  listOpenGaps,
} from '../../domain/run/report/report-downtime.ts';
import type { TimedEvent } from '../../domain/run/report/report-history.ts';
import type { RunState } from '../../domain/run/types.ts';
import { abortableDelay } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';

/** An outage is dated by its samples, which come from memory. */
const maxSampleIntervalMs = 1000;

/** Jobs, and workloads that had no ready pod before, are not in the baseline. */
function listWorkloadsAtRisk(run: RunState): readonly string[] {
  if (run.phase !== 'working' && run.phase !== 'failed') return [];
  const forecast = getCurrentStep(run)?.nodeState.before?.forecast ?? [];
  return forecast.filter(({ key }) => (run.workloadBaseline?.[key] ?? 0) > 0).flatMap(listForecastKeys);
}

/**
 * Copies every outage from the record of applications into the journal, from the first step on. The returned function
 * must be called after every event.
 */
export function createAvailabilityWatch(
  { tools, tasks, state, dispatch }: Pick<EffectContext, 'tools' | 'tasks' | 'state' | 'dispatch'>,
  getEntries: () => readonly TimedEvent[],
): () => void {
  let isWatching = false;

  const listWatched = (known: ReadonlyMap<string, Availability>): readonly string[] => [
    ...new Set([...listWorkloadsAtRisk(state()), ...[...known.keys()].filter((key) => known.get(key) !== 'up')]),
  ];

  async function watch(known: Map<string, Availability>, signal: AbortSignal): Promise<void> {
    // The event that has started this is still being handled.
    await Promise.resolve();
    // The baseline has no Services, so those that are empty from the start are left out until they recover.
    let emptyBefore: readonly string[] | undefined;
    let gaps = listOpenGaps(getEntries(), getCurrentStep(state())?.nodeState.before?.forecast ?? []);
    while (!signal.aborted) {
      const watched = listWatched(known);
      const sample = tools.handlers.sampleAvailability(state(), watched);
      emptyBefore = (emptyBefore ?? [...sample.keys()].filter(isServiceKey)).filter(
        (key) => (sample.size === 0 && watched.length > 0) || sample.get(key) === 'down',
      );
      const others = [...sample.keys()].filter((key) => !emptyBefore?.includes(key));
      const keys = [...new Set([...watched, ...others])];
      const troubled = keys.filter((key) => sample.get(key) !== 'up');
      const deleted = await tools.handlers.listDeletedWorkloads(troubled, signal);
      if (signal.aborted) return;
      const getStatus = (key: string): Availability => (deleted.includes(key) ? 'up' : (sample.get(key) ?? 'unknown'));
      const ended = gaps.filter(({ workload }) => getStatus(workload) !== 'unknown');
      gaps = gaps.filter((gap) => !ended.includes(gap));
      const missed = tools.handlers.listMissedOutages(ended.filter(({ workload }) => !deleted.includes(workload)));
      const changed = keys.filter((key) => getStatus(key) !== known.get(key));
      for (const key of changed) known.set(key, getStatus(key));
      if (changed.length > 0)
        dispatch({
          type: 'availability',
          down: [],
          up: [],
          ...Object.groupBy(changed, getStatus),
          ...(missed.length > 0 && { missed }),
        });
      await abortableDelay(Math.min(tools.limits.observe, maxSampleIntervalMs), signal);
    }
  }

  return () => {
    const { phase: now, workloadBaseline, nodes } = state();
    if (isWatching || now === 'ended' || !workloadBaseline || nodes.every(({ starts }) => starts === 0)) return;
    isWatching = true;
    const known = new Map(listAvailabilityChanges(getEntries()).map(({ workload, status }) => [workload, status]));

    tasks.begin(
      'availability',
      ({ phase }) => phase !== 'ended',
      (signal) => watch(known, signal),
    );
  };
}
