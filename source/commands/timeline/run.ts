import type { ProgramOptions } from '../../program/program-options.ts';
import { readTimeline } from '../../program/timeline/timeline.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { isActiveSince } from '../../views/timeline/format.ts';
import { timelineReport } from '../../views/timeline/timeline.ts';
import { parseTimeOption } from '../logs/query.ts';
import { reportMissingNodes } from '../shared/missing-nodes.ts';
import { printWarning, runWithCluster } from '../shared/print.ts';
import { readNamedNodes } from '../shared/read-cluster.ts';
import { finishReport } from '../views/output.ts';
import type { TimelineRequest } from './command.ts';

const logReadTimeoutMs = 60_000;

/** @throws AppError `configuration` if there is no talosconfig, or for an invalid time or node */
export async function runTimeline(
  program: ProgramOptions,
  request: TimelineRequest,
  shutdown: Shutdown,
): Promise<void> {
  const since = parseTimeOption('--since', request.since, Date.now()) ?? 0;
  await runWithCluster(program, shutdown, async (setup) => {
    const { engine, nodes } = await readNamedNodes(setup, request.nodes, shutdown, { isWhole: true });
    const timeout = AbortSignal.timeout(logReadTimeoutMs);
    const all = await readTimeline(engine, setup, timeout);
    const input = {
      cluster: engine.store.getState(),
      viewState: { ...all, entries: all.entries.filter((entry) => isActiveSince(entry, since)) },
      nodes: nodes.map(({ address }) => address),
      now: Date.now(),
    };
    if (timeout.aborted) printWarning('some nodes did not send their logs in time, so events may be missing');
    const missing = await reportMissingNodes(setup, input.cluster, request.nodes);
    const output = finishReport(timelineReport, input, { isJson: program.json, missing });
    return timeout.aborted ? { ...output, exitCode: Math.max(output.exitCode, exitCodes.notHealthy) } : output;
  });
}
