import { formatDuration } from '../../base/duration.ts';
import { getMinorDistance, getMinorVersion, getNextMinor } from '../../talos/minor-versions.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import type { RunTimes } from '../overview/estimate.ts';
import type { RunPlan } from '../types.ts';
import type { PageStep, RunPageData } from './types.ts';

export interface RunHistoryEntry {
  readonly at: number;
  /** The node's name, or nothing for the run itself. */
  readonly subject: string;
  readonly text: string;
}

const resultsByStep: Readonly<Record<PageStep['name'], string>> = {
  'move pods': 'pods moved',
  install: 'installed',
  'leave etcd': 'left etcd',
  wipe: 'wiped',
  reboot: 'rebooted',
  'shut down': 'shut down',
  start: 'services started',
  verify: 'verified',
};

/** What a run has done so far, the oldest first. Only the node in progress has its single steps. */
export function listRunHistory(
  { state, turns, startedAt }: RunTimes & { readonly startedAt: number },
  { nodes, steps }: Pick<RunPageData, 'nodes' | 'steps'>,
): readonly RunHistoryEntry[] {
  const entries = [
    { at: startedAt, subject: '', text: state.snapshot ? 'started, and saved an etcd snapshot' : 'started' },
  ];
  for (const { node, at: index, mark, status, isCurrent, tookMs } of nodes) {
    const turn = turns[index ?? -1];
    const add = (at: number | null | undefined, text: string) => at && entries.push({ at, subject: node.name, text });
    add(turn?.startedAt, 'confirmed');
    for (const step of isCurrent ? steps : []) if (step.state === 'done') add(step.endedAt, resultsByStep[step.name]);
    add(
      turn?.endedAt,
      mark === 'done' && tookMs !== null ? `${status} and verified in ${formatDuration(tookMs)}` : status,
    );
  }
  return entries.sort((a, b) => a.at - b.at);
}

/** The versions on the way to an upgrade's goal, beginning with this run's. A later minor's patch is not chosen yet. */
export function listVersionsAhead({ step, choices: { target } }: RunPlan): readonly string[] {
  if (!step || target.version === null || isDowngrade(step)) return [];
  const versions = [step.to];
  const minor = getMinorVersion(step.to) ?? '';
  const distance = getMinorDistance(minor, getMinorVersion(target.version) ?? minor);
  for (let count = 1; count < distance; count += 1) versions.push(`v${getNextMinor(minor, count)}`);
  if (target.version !== step.to) versions.push(target.version);
  if (target.kubernetes) versions.push(`Kubernetes ${target.kubernetes}`);
  return versions;
}
