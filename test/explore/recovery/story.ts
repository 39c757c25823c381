import type { SleepingSystem } from '../../helpers/simulation/system.ts';
import type { MixedMinors } from '../mixed-minors.ts';
import type { StoryCluster } from '../story-cluster.ts';
import type { DamageName, MishapName } from './faults.ts';

export const repairs = ['defragment', 'defragment all', 'disarm', 'remove member', 'hand over'] as const;

export type Repair = (typeof repairs)[number];

export type RecoveryJob = 'replace' | 'restore' | Repair;

/** The changes that talos-tui asks about. */
export type ChangeKind =
  'wipe' | 'restore' | 'restart kubelet' | 'remove member' | 'delete Node' | 'defragment' | 'disarm' | 'hand over';

export type QuestionKind = ChangeKind | 'give up' | 'accept' | 'choose data' | 'add a machine';

/** A `question` is still open at that time, and a `step` follows its answer. Null is before the command. */
export type RecoveryTime = {
  readonly stage: 'question' | 'step';
  readonly of: QuestionKind;
  /** 0 is the first question of that kind. */
  readonly index: number;
  readonly afterMs: number;
} | null;

/** Without `seconds`, it lasts until the user mends the faults. */
type Happening =
  | { readonly does: 'goes wrong'; readonly mishap: MishapName; readonly node: string; readonly seconds?: number }
  /** The damage ends, as if it had only been the network. With `seconds`, it then comes back. */
  | { readonly does: 'heals'; readonly seconds?: number; readonly onlyNode?: string }
  | { readonly does: 'sleeps'; readonly seconds: number; readonly on: SleepingSystem }
  | { readonly does: 'is killed' | 'is interrupted'; readonly awayS: number }
  /** A second talos-tui gets the same command. If it `lingers`, it is answered only when the first has ended. */
  | { readonly does: 'is started twice'; readonly lingers: boolean };

export type RecoveryEvent = Happening & { readonly time: RecoveryTime };

/** A replacement, a restore or a repair of etcd. */
export interface RecoveryStory extends Pick<StoryCluster, 'controlPlanes' | 'workers'>, MixedMinors {
  readonly recovery: RecoveryJob;
  readonly place: 'shell' | 'screen';
  /** Unless the story has drawn others, Talos and talosctl are 1.14 instead of 1.13. */
  readonly isCurrent: boolean;
  /** etcd gets new data all the time while it has a leader. */
  readonly isBusy: boolean;
  /** The node that the user names. In a restore, it is the first control plane. */
  readonly node: string;
  readonly damage: DamageName;
  readonly events: readonly RecoveryEvent[];
  /** How long the user reads each question. */
  readonly readsS: number;
  readonly mistypes: boolean;
  /** Which data the user restores if there is a choice. */
  readonly takes: 'mine' | 'newest';
}

function describeHappening(event: RecoveryEvent): string {
  const length = 'seconds' in event ? ` for ${event.seconds} s` : '';
  if (event.does === 'goes wrong') return `${event.node} ${event.mishap}${length}`;
  if (event.does === 'heals') return `${event.onlyNode ?? 'the damage'} heals${length}`;
  if (event.does === 'sleeps') return `${event.on} sleeps${length}`;
  if (event.does === 'is started twice' && event.lingers) return 'a second talos-tui lingers';
  return `talos-tui ${event.does}`;
}

export function describeEvent(event: RecoveryEvent): string {
  const { time } = event;
  if (time === null) return `${describeHappening(event)} from the start`;
  return `${describeHappening(event)}, ${time.afterMs} ms into ${time.stage} ${time.index + 1} to ${time.of}`;
}

export const describeRecoveryStory = (story: RecoveryStory): string =>
  [
    `${story.recovery} (${story.node}) in the ${story.place}, with ${story.controlPlanes}+${story.workers} nodes`,
    ...(story.talosVersions ? [story.talosVersions.join(', ')] : []),
    story.damage,
    ...story.events.map(describeEvent),
    ...(story.mistypes ? ['the user mistypes'] : []),
  ].join('; ');

export function listShorterRecoveries(story: RecoveryStory): readonly RecoveryStory[] {
  const shorter: RecoveryStory[] = story.events.map((_, index) => ({
    ...story,
    events: story.events.toSpliced(index, 1),
  }));
  if (story.mistypes) shorter.push({ ...story, mistypes: false });
  if (story.workers > 0 && !story.node.startsWith('worker')) shorter.push({ ...story, workers: 0 });
  return shorter;
}
