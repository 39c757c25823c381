import type { FaultName } from '../../../source/simulator/cluster/fault-catalogue.ts';
import type { changeTasks } from '../fault-kind.ts';
import { describeStory, type Story } from '../story.ts';
import { listNodeNames } from '../story-cluster.ts';

/** What the user has changed in the files of the nodes. The `address` is a wrong one, so it cuts its node off. */
export type FolderEdit = 'sysctl' | 'boot setting' | 'installation' | 'password' | 'address';

export interface ResetChoices {
  readonly isGraceful: boolean;
  readonly reboots: boolean;
  readonly system: 'everything' | 'STATE and EPHEMERAL' | 'EPHEMERAL' | 'nothing';
  readonly wipesUserDisk: boolean;
  readonly savesSnapshot: boolean;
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

function isResetDoomed(story: ChangeStory, { isGraceful, reboots, system, wipesUserDisk }: ResetChoices): boolean {
  if (wipesUserDisk && listTargets(story).includes(nodeWithoutUserDisk)) return true;
  // Its own dead member keeps such a control plane out of etcd, or no etcd is left to join.
  const cannotJoin = !isGraceful || story.controlPlanes === 1;
  return system === 'EPHEMERAL' && reboots && cannotJoin && countControlPlaneTargets(story) > 0;
}

/** Whether the run cannot go smoothly, even without a fault. */
export function isDoomed(story: ChangeStory): boolean {
  const { edits = [], reset, flaw } = story.change;
  return flaw !== undefined || edits.includes('address') || (reset !== undefined && isResetDoomed(story, reset));
}

function describeReset({ isGraceful, reboots, system, wipesUserDisk, savesSnapshot }: ResetChoices): string {
  const words = [isGraceful ? 'graceful' : 'not graceful', `wipes ${system} on the system disk`];
  if (wipesUserDisk) words.push(`wipes ${userDisk}`);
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
