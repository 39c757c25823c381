import { isDeepStrictEqual } from 'node:util';
import type { RunUserChoice } from '../../source/domain/run/types.ts';
import type { SleepingSystem } from '../helpers/simulation/system.ts';
import type { Task } from './fault-kind.ts';
import { type FaultKindName, getFaultKind } from './faults.ts';
import { listNodeNames, type StoryCluster } from './story-cluster.ts';
import { describeTime, type StoryTime } from './times.ts';

export interface StoryFault {
  readonly kind: FaultKindName;
  /** Null for the whole cluster. */
  readonly node: string | null;
  readonly time: StoryTime;
  readonly course: 'lasts' | 'passes' | 'comes and goes';
  /** How long it stays each time, unless it lasts. */
  readonly seconds: number;
}

/** Something that the user does unasked, at the first chance from this time on. */
export interface UserWhim {
  readonly does: 'quits' | 'is killed' | 'pauses' | 'mistypes' | RunUserChoice;
  readonly time: StoryTime;
}

/** talos-tui and all its children stand still, while the cluster and the faults go on. */
interface Sleep {
  readonly does: 'sleeps';
  readonly time: StoryTime;
  readonly seconds: number;
  readonly on: SleepingSystem;
}

type Whim = UserWhim | Sleep;

/** Everything that one try of the search consists of. It is plain JSON, and always plays the same way. */
export interface Story extends StoryCluster {
  readonly task: Task;
  readonly output: 'screen' | 'plain';
  /** The terminal has 80×24 cells instead of 120×40. */
  readonly isSmall?: boolean;
  /** What the user does at a stop. */
  readonly user: 'follows the advice' | 'repairs' | 'aborts' | 'chooses freely' | 'presses any key';
  readonly whims: readonly Whim[];
  readonly faults: readonly StoryFault[];
  /** How long the user stays away after quitting or a kill. By default, it is 5 to 35 s. */
  readonly awayS?: number;
  /** The user quits by closing the terminal. */
  readonly hangsUp?: boolean;
  /** How long the user lets talos-tui stay for an uncordon. Then they press Ctrl+C, or reconnect after a hangup. */
  readonly patienceS?: number;
  /** The task itself goes wrong, even without a fault. */
  readonly isDoomed?: boolean;
  /** For what the user does by chance. */
  readonly seed: number;
}

function describeFault({ kind, node, time, course, seconds }: StoryFault): string {
  const lengths = { lasts: '', passes: `, for ${seconds} s`, 'comes and goes': `, on and off every ${seconds} s` };
  return `${node ?? 'the cluster'} ${kind}${describeTime(time)}${lengths[course]}`;
}

const describeWhim = (whim: Whim): string =>
  (whim.does === 'sleeps' ? `${whim.on} sleeps for ${whim.seconds} s` : `"${whim.does}"`) + describeTime(whim.time);

export function describeStory(story: Story): string {
  const { task, step, output, user, faults, whims, applications, hasStorage, hasGate, slowPart, leftOut } = story;
  const parts = [
    ...listNodeNames(story).map((name) => (leftOut.includes(name) ? `(${name})` : name)),
    ...applications,
    ...(hasStorage ? ['storage'] : []),
    ...(story.databaseNodes ?? []).map((node) => `a database on ${node} whose budget is overridden`),
    ...(hasGate ? ['a gate'] : []),
    ...(story.talosctl ? [`talosctl ${story.talosctl}`] : []),
    ...(story.hasDocuments ? ["1.14's documents"] : []),
    ...(story.lateNode ? [`late responses from ${story.lateNode}`] : []),
    ...(story.powercycleNode ? [`no kexec on ${story.powercycleNode}`] : []),
    ...(slowPart ? [`slow ${slowPart}`] : []),
  ];
  return [
    `${task} ${step} (${output}${story.isSmall ? ' at 80×24' : ''}) of ${parts.join(', ')}`,
    ...faults.map(describeFault),
    `the user ${user}`,
    ...whims.map(describeWhim),
    ...(story.hangsUp ? ['to quit, the user closes the terminal'] : []),
    ...(story.patienceS ? [`the user waits only ${story.patienceS} s for an uncordon`] : []),
    ...(story.awayS ? [`the user stays away for ${story.awayS} s`] : []),
  ].join('; ');
}

/** Whether its faults can happen in its cluster and its task. */
export const isPossible = (story: Story): boolean =>
  [...story.leftOut, ...(story.databaseNodes ?? []), ...story.faults.flatMap(({ node }) => node ?? [])].every((one) =>
    listNodeNames(story).includes(one),
  ) &&
  story.leftOut.length < listNodeNames(story).length &&
  // A simulated node reads its Node only through its own API server, which is true only of a single control plane.
  (story.slowPart !== 'API server' || story.controlPlanes === 1) &&
  story.faults
    .map(getFaultKind)
    .every(({ tasks, needs }) => tasks.includes(story.task) && isDeepStrictEqual({ ...story, ...needs }, story));

/** Stories that are one step shorter than this one, the biggest steps first. */
export function listShorterStories(story: Story): readonly Story[] {
  const { faults, whims, applications, workers } = story;
  const changes: readonly Partial<Story>[] = [
    ...faults.map((fault) => ({ faults: faults.filter((one) => one !== fault) })),
    ...whims.map((whim) => ({ whims: whims.filter((one) => one !== whim) })),
    { user: 'follows the advice' },
    { hasStorage: false },
    { hasGate: false },
    ...(story.databaseNodes ? [{ databaseNodes: story.databaseNodes.slice(1) }] : []),
    { slowPart: null },
    ...(story.lateNode ? [{ lateNode: null }] : []),
    ...(story.talosctl === '1.13.3' ? [{ talosctl: '1.13.9' } as const] : []),
    story.hasDocuments
      ? { hasDocuments: false }
      : { step: 'within 1.13', ...(story.talosctl === '1.14.9' && { talosctl: '1.13.9' }) },
    { applications: applications.filter((name) => name === 'web') },
    { workers: Math.max(Number(story.controlPlanes === 1 && workers > 0), workers - 1) },
    ...faults.map((fault) => ({
      faults: faults.map((one): StoryFault => (one === fault ? { ...one, course: 'lasts', seconds: 0 } : one)),
    })),
  ];
  return changes
    .map((change) => ({ ...story, ...change }))
    .filter((one) => JSON.stringify(one) !== JSON.stringify(story) && isPossible(one));
}
