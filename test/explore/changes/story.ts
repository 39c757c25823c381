import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import type { changeTasks } from '../fault-kind.ts';
import { describeStory, type Story } from '../story.ts';
import { listNodeNames } from '../story-cluster.ts';

/**
 * What the user has changed in the files of the nodes. The `address` is a wrong one, so it cuts its node off.
 * No node boots with an `overwritten file`, which it lacks.
 */
export type FolderEdit =
  'sysctl' | 'boot setting' | 'installation' | 'password' | 'address' | 'new file' | 'overwritten file';

export interface ResetChoices {
  readonly isGraceful: boolean;
  readonly reboots: boolean;
  readonly system: 'everything' | 'STATE and EPHEMERAL' | 'EPHEMERAL' | 'nothing';
  readonly wipesUserDisk: boolean;
  readonly savesSnapshot: boolean;
  /** Every node has EPHEMERAL on `userDisk`, beside a user volume. */
  readonly hasSecondDisk?: boolean;
}

/** A run that applies the folder to some nodes, resets them or shuts them down. `leftOut` has the other nodes. */
export interface ChangeStory extends Story {
  readonly task: (typeof changeTasks)[number];
  readonly change: {
    readonly edits?: readonly FolderEdit[];
    readonly trialS?: 60 | 120;
    /** The user changes the sysctl in the files again while each question is open. */
    readonly keepsEditing?: boolean;
    readonly reset?: ResetChoices;
    readonly isForced?: boolean;
    /** The user overrides whatever blocks the plan on the screen. */
    readonly overrides?: boolean;
    /** It is there before the plan, and never ends. */
    readonly flaw?: { readonly name: FaultName; readonly node: string };
  };
}

export const userDisk = '/dev/sdb';
export const nodeWithoutUserDisk = 'm1mac';

export const listTargets = (story: Story): readonly string[] =>
  listNodeNames(story).filter((name) => !story.leftOut.includes(name));

export const countControlPlaneTargets = (story: Story): number =>
  listTargets(story).filter((name) => !name.startsWith('worker')).length;

function isResetDoomed(story: ChangeStory, { reboots, system, wipesUserDisk, hasSecondDisk }: ResetChoices): boolean {
  if (wipesUserDisk && !hasSecondDisk && listTargets(story).includes(nodeWithoutUserDisk)) return true;
  // No etcd is left to join.
  return system === 'EPHEMERAL' && reboots && story.controlPlanes === 1 && countControlPlaneTargets(story) > 0;
}

/** Whether the run cannot go smoothly, even without a fault. */
export function isDoomed(story: ChangeStory): boolean {
  const { edits = [], reset, flaw } = story.change;
  const isWrong = edits.includes('address') || edits.includes('overwritten file');
  return flaw !== undefined || isWrong || (reset !== undefined && isResetDoomed(story, reset));
}

function describeReset({
  isGraceful,
  reboots,
  system,
  wipesUserDisk,
  savesSnapshot,
  hasSecondDisk,
}: ResetChoices): string {
  const words = [isGraceful ? 'graceful' : 'not graceful', `wipes ${system} on the system disk`];
  if (wipesUserDisk) words.push(`wipes ${userDisk}`);
  if (hasSecondDisk) words.push(`EPHEMERAL is on ${userDisk}`);
  if (!savesSnapshot) words.push('no snapshot');
  return [...words, reboots ? 'reboots' : 'powers off'].join(', ');
}

export function describeChangeStory(story: ChangeStory): string {
  const { edits, trialS, keepsEditing, reset, isForced, overrides, flaw } = story.change;
  const parts = [describeStory(story)];
  if (edits) parts.push(`the files have a new ${edits.join(' and ')}, tried for ${trialS} s`);
  if (keepsEditing) parts.push('the user keeps editing them');
  if (reset) parts.push(describeReset(reset));
  if (isForced) parts.push('forced');
  if (overrides) parts.push('the user overrides blockers');
  if (flaw) parts.push(`${flaw.name}:${flaw.node} from the start`);
  return parts.join('; ');
}

export function listShorterChanges(story: ChangeStory): readonly ChangeStory[] {
  const { faults, whims, change } = story;
  const changes: Partial<ChangeStory>[] = [
    ...faults.map((fault) => ({ faults: faults.filter((other) => other !== fault) })),
    ...whims.map((whim) => ({ whims: whims.filter((other) => other !== whim) })),
  ];
  if (story.user !== 'follows the advice') changes.push({ user: 'follows the advice' });
  if (story.applications.length > 0) changes.push({ applications: [] });
  if (change.keepsEditing) changes.push({ change: { ...change, keepsEditing: false } });
  return changes.map((fields) => ({ ...story, ...fields }));
}
