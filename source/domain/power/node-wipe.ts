import { getLastValue, type Loaded, loadingState } from '../base/loaded.ts';
import type { DiskLayout, DiskPart, StackedDevice } from '../cluster/nodes/disk-layout.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import type { PlanSurvey } from '../preflight/survey.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { isEphemeralWiped, isSystemDiskWiped, type ResetTask } from './types.ts';

// What a reset wipes on one node. See docs/dev/talos.md.

/** A wipe has failed if this UUID is still on a disk afterwards. */
export interface WipeMark {
  readonly name: string;
  readonly uuid: string;
}

/** A device that is built on a wiped disk. */
export interface StackLoss {
  readonly device: StackedDevice;
  /** False for a RAID array that keeps a disk, and for what is on it. Talos does not say here whether it is a mirror. */
  readonly isDestroyed: boolean;
  /** The wiped disks below it. */
  readonly disks: readonly string[];
  /** The Talos volumes on it. */
  readonly volumes: readonly DiskPart[];
}

export interface NodeWipe {
  /** Null if Talos does not report it. The lists of parts are then empty. */
  readonly systemDisk: string | null;
  /** Talos wipes these along with the system disk, because they hold a system volume. */
  readonly extraDisks: readonly string[];
  readonly wiped: readonly DiskPart[];
  readonly kept: readonly DiskPart[];
  readonly stacks: readonly StackLoss[];
  /** The user volumes that go with EPHEMERAL. */
  readonly directories: readonly string[];
  /** Leaving etcd deletes its data too, which this does not count. */
  readonly wipesEtcd: boolean;
  readonly marks: readonly WipeMark[];
}

const systemVolumes: readonly (string | null)[] = ['STATE', 'EPHEMERAL', 'ETCD', 'CRI', 'KUBELET', 'LOG'];

export const isSystemVolume = ({ volume }: DiskPart): boolean => systemVolumes.includes(volume);

export const getPartName = ({ volume, label, path }: DiskPart): string =>
  volume ?? (label ? `${label} (${path})` : path);

export const getDiskLayout = ({ disks }: PlanSurvey, address: string): Loaded<DiskLayout | null> =>
  disks?.[address] ?? loadingState;

const findVolume = (parts: readonly DiskPart[], name: string): DiskPart | undefined =>
  parts.find(({ volume }) => volume === name);

/** From Talos 1.14 on, etcd can have a partition of its own. */
export const isEtcdApart = (survey: PlanSurvey, address: string): boolean =>
  findVolume(getLastValue(getDiskLayout(survey, address))?.parts ?? [], 'ETCD') !== undefined;

/** A UUID that a kept part shares, as in a mirror, proves nothing. */
function listMarks(wiped: readonly DiskPart[], kept: readonly DiskPart[], isRemoved: (part: DiskPart) => boolean) {
  return wiped.flatMap((part): readonly WipeMark[] => {
    const uuid = part.uuid ?? (isRemoved(part) ? part.partitionUuid : null);
    return uuid === null || hasUuid(kept, uuid) ? [] : [{ name: getPartName(part), uuid }];
  });
}

const hasUuid = (parts: readonly DiskPart[], uuid: string): boolean =>
  parts.some((part) => part.uuid === uuid || part.partitionUuid === uuid);

/** Follows the wiped disks upwards, as in LVM on an encrypted RAID array. */
function listStackLosses(
  { parts, stacked = [] }: DiskLayout,
  wipedDisks: readonly (string | null)[],
): readonly StackLoss[] {
  function findLoss(device: StackedDevice): StackLoss | null {
    const members = device.disks.map((disk) => {
      if (wipedDisks.includes(disk)) return { isDestroyed: true, disks: [disk] };
      const below = stacked.find(({ paths }) => paths.includes(disk));
      return below && findLoss(below);
    });
    const disks = [...new Set(members.flatMap((member) => member?.disks ?? []))];
    if (disks.length === 0) return null;
    const lostCount = members.filter((member) => member?.isDestroyed).length;
    const isDestroyed = device.kind === 'RAID array' ? lostCount === members.length : lostCount > 0;
    const volumes = parts.filter(({ volume, disk }) => volume !== null && device.paths.includes(disk));
    return { device, isDestroyed, disks, volumes };
  }
  return stacked.flatMap((device) => findLoss(device) ?? []);
}

export function getNodeWipe(survey: PlanSurvey, task: ResetTask, node: NodeRecord): NodeWipe {
  const layout = getLastValue(getDiskLayout(survey, node.address)) ?? { parts: [], directories: [] };
  const { parts, directories } = layout;
  const version = getTalosVersion(node);
  const systemDisk = (findVolume(parts, 'META') ?? findVolume(parts, 'STATE'))?.disk ?? null;
  const takesOthers = isSystemDiskWiped(task) && hasFeature('resetOfAllSystemDisks', version) !== false;
  const withSystemVolume = new Set(parts.filter(isSystemVolume).map(({ disk }) => disk));
  const extraDisks = takesOthers ? [...withSystemVolume].filter((disk) => disk !== systemDisk) : [];
  const disks = [...(isSystemDiskWiped(task) ? [systemDisk] : []), ...extraDisks, ...task.userDisks];
  const wiped = parts.filter(({ disk, volume }) => disks.includes(disk) || task.labels.includes(volume ?? ''));
  const stacks = listStackLosses(layout, disks);
  const lost = [...wiped, ...stacks.flatMap(({ isDestroyed, volumes }) => (isDestroyed ? volumes : []))];
  const kept = parts.filter((part) => !lost.includes(part));
  const etcd = findVolume(parts, 'ETCD') ?? findVolume(parts, 'EPHEMERAL');
  const isRemoved = ({ disk }: DiskPart): boolean =>
    disks.includes(disk) || hasFeature('resetRemovesPartitions', version) === true;
  return {
    systemDisk,
    extraDisks,
    wiped,
    kept,
    stacks,
    directories: findVolume(lost, 'EPHEMERAL') ? directories : [],
    wipesEtcd: etcd ? lost.includes(etcd) : isEphemeralWiped(task),
    marks: listMarks(wiped, kept, isRemoved),
  };
}

/** Names what has survived its wipe. It returns null until the booting node has found its volumes. */
export function listUnwipedParts(marks: readonly WipeMark[], { parts }: DiskLayout): readonly string[] | null {
  const names = marks.filter(({ uuid }) => hasUuid(parts, uuid)).map(({ name }) => name);
  return names.length > 0 || findVolume(parts, 'EPHEMERAL') ? names : null;
}
