import { hourMs, minuteMs } from '../../domain/base/duration.ts';
import { type ClusterMeters, emptyGauges } from '../../domain/meters/meters.ts';
import { emptySeries, maxSeriesMinutes, type PercentSeries, toEpochMinute } from '../../domain/meters/series.ts';
import type { TimelineNote } from '../../domain/timeline/notes.ts';
import { getWorldAt } from '../../simulator/cluster/world.ts';
import { getProcessorTime, getSimulatedMemoryUsage } from '../../simulator/machine/kernel.ts';
import type { Scenario } from '../../simulator/practice/practice.ts';
import { writeNotes } from '../../state/timeline/note-files.ts';

/**
 * Seeds the practice timeline: a user watched the homelab last evening, and its first node was configured later. That
 * night's reboot and out-of-memory kill are in the nodes' own logs.
 */
export function seedPracticeTimeline(folder: string, { startedAt, nodes }: Scenario): void {
  const until = startedAt - 9 * hourMs - 20 * minuteMs;
  const configured = nodes.slice(0, 1).map(
    ({ hostname: name, address }): TimelineNote => ({
      kind: 'configured',
      machine: { id: null, name, address },
      at: until + 47 * minuteMs,
    }),
  );
  writeNotes(folder, 'night', [{ kind: 'watch', at: until - hourMs, until }, ...configured]);
}

/** A little more than an hour fills the graphs at the usual sizes. */
const seededMinutes = 80;

/** The load that the simulated machines had in the last hour, as if it had been recorded. */
export function recallPracticeLoad(scenario: Scenario): ClusterMeters {
  const { startedAt } = scenario;
  const toSeries = (read: (at: number) => number, from = 0): PercentSeries =>
    emptySeries.map((none, index) => {
      const ago = maxSeriesMinutes - 1 - index;
      return ago < seededMinutes && startedAt - (ago + 1) * minuteMs > from
        ? Math.round(100 * read(startedAt - ago * minuteMs))
        : none;
    });
  const entries = getWorldAt(scenario, [], startedAt).nodes.map((state) => {
    const getIdleSeconds = (at: number): number => getProcessorTime(state, at).idle / state.node.cores;
    const cpu = toSeries((at) => 1 - (getIdleSeconds(at) - getIdleSeconds(at - minuteMs)) / 60, state.bootedAt);
    const memory = toSeries((at) => {
      const { available, total } = getSimulatedMemoryUsage(state, at);
      return 1 - available / total;
    }, state.bootedAt);
    return [state.node.address, { ...emptyGauges, cpu, memory }];
  });
  return { minute: toEpochMinute(startedAt), watched: toSeries(() => 0), byAddress: Object.fromEntries(entries) };
}
