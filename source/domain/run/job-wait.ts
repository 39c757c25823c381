import { getAppName } from '../apps/summary.ts';
import { joinFirst } from '../count-text.ts';
import { formatDuration, hourMs } from '../duration.ts';
import type { Placement } from '../forecast/placement.ts';
import { infoByAction } from './kinds.ts';
import { getCurrentStep } from './transitions.ts';
import type { RunState } from './types.ts';

/** A Job that has run for longer is no backup that is about to end. */
const maxJobAgeMs = 6 * hourMs;

/** Names the Jobs that use a volume on the node, as backups do. */
export function listAwaitedJobs({ nodes, pods }: Placement, node: string, now: number): readonly string[] {
  if (!nodes.some(({ name, isReady }) => name === node && isReady)) return [];
  const own = pods.filter(
    (pod) => pod.node === node && pod.workload.startsWith('Job ') && pod.hasClaims && !pod.isTerminating,
  );
  return [
    ...new Set(
      own.filter(({ createdAt }) => now - (createdAt ?? now) < maxJobAgeMs).map(({ workload }) => getAppName(workload)),
    ),
  ];
}

/** A repair does not wait. @param starts - the node's attempts if this is its first: 0 before the confirmation, 1 after it */
export const mayAwaitJobs = (run: RunState, starts: number): boolean =>
  infoByAction[run.action].takesDown && getCurrentStep(run)?.nodeState.starts === starts;

export const describeJobWait = (jobs: readonly string[], limitMs: number): readonly string[] =>
  jobs.length === 0
    ? []
    : [`First it waits up to ${formatDuration(limitMs)} for Jobs with a volume: ${joinFirst(jobs, 2)}.`];
