import { joinFirst } from '../../base/count-text.ts';
import { formatDuration } from '../../base/duration.ts';
import { listAwaitedWorkloads } from '../../forecast/backups.ts';
import type { Placement } from '../../forecast/placement.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import { infoByAction } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';

export const listAwaitedJobs = (placement: Placement, node: string, now: number): readonly string[] => [
  ...new Set(listAwaitedWorkloads(placement, node, now).map(getAppName)),
];

/** A repair does not wait. @param starts - the node's attempts if this is its first: 0 before the confirmation, 1 after it */
export const mayAwaitJobs = (run: RunState, starts: number): boolean =>
  infoByAction[run.action].takesDown && getCurrentStep(run)?.nodeState.starts === starts;

export const describeJobWait = (jobs: readonly string[], limitMs: number): readonly string[] =>
  jobs.length === 0
    ? []
    : [`First it waits up to ${formatDuration(limitMs)} for backups and Jobs: ${joinFirst(jobs, 2)}.`];
