import type { ProgramOptions } from '../../program/program-options.ts';
import { readTimeline } from '../../program/timeline/timeline.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { timelineReport } from '../../views/timeline/timeline.ts';
import { isActiveSince } from '../../views/timeline/words.ts';
import { timeFrom } from '../logs/wanted.ts';
import { warn, withCluster } from '../shared/print.ts';
import { readNodes } from '../shared/read-cluster.ts';
import { reportJson, reportText } from '../views/run.ts';
import type { TimelineRequest } from './command.ts';

const limitMs = 60_000;

/** @throws AppError `configuration` if there is no talosconfig, or for an invalid time or node */
export async function runTimeline(
  program: ProgramOptions,
  request: TimelineRequest,
  shutdown: Shutdown,
): Promise<void> {
  const since = timeFrom('--since', request.since, Date.now()) ?? 0;
  await withCluster(program, shutdown, async (setup) => {
    const { engine, nodes } = await readNodes(setup, request.nodes, shutdown, true);
    const limit = AbortSignal.timeout(limitMs);
    const all = await readTimeline(engine, setup, limit);
    const input = {
      cluster: engine.store.getState(),
      own: { ...all, entries: all.entries.filter((entry) => isActiveSince(entry, since)) },
      nodes: nodes.map(({ address }) => address),
      now: Date.now(),
    };
    if (limit.aborted) warn('some nodes did not send their logs in time, so events may be missing');
    for (const warning of timelineReport.warnings?.(input) ?? []) warn(warning);
    return (program.json ? reportJson : reportText)(timelineReport, input);
  });
}
