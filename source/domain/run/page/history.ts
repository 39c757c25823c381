import { formatDuration } from '../../base/duration.ts';
import { getMinorDistance, getMinorVersion, getNextMinor } from '../../talos/minor-versions.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { getKubeUpgrade } from '../machine/transitions.ts';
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

/** A later minor's patch is not chosen yet, so only the goal has one. */
function listVersionsAfter(version: string, goal: string): readonly string[] {
  const minor = getMinorVersion(version) ?? '';
  const distance = getMinorDistance(minor, getMinorVersion(goal) ?? minor);
  const between = Array.from({ length: distance - 1 }, (_, index) => `v${getNextMinor(minor, index + 1)}`);
  return goal === version ? [] : [...between, goal];
}

export interface UpgradeWay {
  readonly from: string;
  /** What this run upgrades to. */
  readonly current: string;
  /** What further runs upgrade to. The last is the goal. */
  readonly later: readonly string[];
}

/** Returns the way to an upgrade's goal, or null if no further run is needed. */
export function findUpgradeWay({ task, step, choices: { target } }: RunPlan): UpgradeWay | null {
  const kubernetes = getKubeUpgrade(task);
  if (kubernetes?.way) {
    const from = `Kubernetes ${kubernetes.from ?? ''}`.trimEnd();
    return { from, current: kubernetes.to, later: listVersionsAfter(kubernetes.to, kubernetes.way.to) };
  }
  if (!step || target.version === null || isDowngrade(step)) return null;
  const later = [...listVersionsAfter(step.to, target.version)];
  if (target.kubernetes) later.push(`Kubernetes ${target.kubernetes}`);
  return later.length === 0 ? null : { from: step.from, current: step.to, later };
}
