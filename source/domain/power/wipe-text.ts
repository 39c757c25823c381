import type { DiskPart } from '../cluster/nodes/disk-layout.ts';
import { getPartName, isSystemVolume, type NodeWipe, type StackLoss } from './node-wipe.ts';
import { isEphemeralWiped, isSystemDiskWiped, type ResetTask } from './types.ts';

/** Returns null if the system disk is not touched. */
function describeSystemDiskWipe(task: ResetTask): string | null {
  if (task.wipeMode === 'user-disks') return null;
  if (isSystemDiskWiped(task)) return 'the whole system disk';
  return task.labels.join(' and ');
}

/** Lists everything that a reset wipes, e.g. "the whole system disk, /dev/sdb". */
export function describeWipeTargets(task: ResetTask): string {
  const disks = task.wipeMode === 'system-disk' ? [] : task.userDisks;
  return [describeSystemDiskWipe(task), ...disks].filter((part) => part !== null).join(', ') || 'nothing yet';
}

const installationLabels: readonly (string | null)[] = ['EFI', 'BIOS', 'BOOT', 'META'];

const isTalosPart = (part: DiskPart): boolean =>
  isSystemVolume(part) || installationLabels.includes(part.volume ?? part.label);

function describeSystemWipe(task: ResetTask, { systemDisk, wiped }: NodeWipe): string {
  if (task.wipeMode === 'user-disks') return 'The system disk is kept.';
  if (isSystemDiskWiped(task)) {
    const others = wiped.filter((part) => part.disk === systemDisk && !isTalosPart(part)).map(getPartName);
    return `The whole system disk is wiped, including ${['Talos', ...others].join(', ')}.`;
  }
  const findDisk = (label: string) => wiped.find(({ volume, disk }) => volume === label && disk !== systemDisk)?.disk;
  const places = [...Map.groupBy(task.labels, (label) => findDisk(label) ?? 'the system disk')].map(
    ([disk, labels]) => `${labels.join(' and ')} on ${disk}`,
  );
  return `${places.join(' and ')} ${task.labels.length === 1 ? 'is' : 'are'} wiped; Talos stays.`;
}

function describeWipedDisk(disk: string, { wiped }: NodeWipe): string {
  const names = wiped.filter((part) => part.disk === disk).map(getPartName);
  return `All of ${disk} is wiped${names.length > 0 ? `, with ${names.join(', ')}` : ''}.`;
}

/** Returns e.g. "the LVM volume vg0-data (u-data)", or null for a device that only passes on the disk below it. */
export function nameStackLoss({ device: { kind, name }, volumes }: StackLoss): string | null {
  const names = volumes.map(getPartName).join(', ');
  if (kind === 'other') return names || null;
  return `the ${kind} ${name}${names && ` (${names})`}`;
}

function describeStackLosses({ stacks }: NodeWipe): readonly string[] {
  const list = (isDestroyed: boolean): string =>
    stacks.flatMap((loss) => (loss.isDestroyed === isDestroyed && nameStackLoss(loss)) || []).join(', ');
  const sentences: string[] = [];
  if (list(true)) sentences.push(`Destroyed with its disk: ${list(true)}.`);
  if (list(false)) sentences.push(`Loses a disk, and survives only as a mirror: ${list(false)}.`);
  return sentences;
}

/** Names every disk and volume that the node loses, and the system volumes that it keeps although /var is wiped. */
export function describeNodeWipe(task: ResetTask, wipe: NodeWipe): readonly string[] {
  const disks = [...new Set([...wipe.extraDisks, ...task.userDisks])];
  const system = describeSystemWipe(task, wipe);
  const isKnown = wipe.systemDisk !== null;
  const sentences =
    disks.length === 0 && isSystemDiskWiped(task) && isKnown ? [`${system} Other disks are kept.`] : [system];
  for (const disk of disks) sentences.push(describeWipedDisk(disk, wipe));
  sentences.push(...describeStackLosses(wipe));
  if (wipe.directories.length > 0) sentences.push(`Wiped with EPHEMERAL: ${wipe.directories.join(', ')}.`);
  const apart = wipe.kept.filter((part) => isSystemVolume(part) && part.volume !== 'STATE');
  if (isEphemeralWiped(task) && apart.length > 0)
    sentences.push(`Not wiped, because of a separate partition: ${apart.map(getPartName).join(', ')}.`);
  return sentences;
}
