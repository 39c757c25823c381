import { formatNameList } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { toStepNode } from '../../cluster/nodes/node.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { type DiagnosedNode, getReadTime } from '../diagnosed-node.ts';
import type { FindingDraft, Remedy } from '../finding.ts';
import { toSources } from '../finding.ts';
import {
  type DiskMessage,
  errorEventKinds,
  filterByEvent,
  parseDiskMessages,
  sliceAfterLastEvent,
} from './disk-events.ts';
import {
  buildDiskEvidence,
  createDiskResolver,
  formatDiskLabel,
  type IdentifiedDisk,
  isEphemeralDevice,
} from './kernel-devices.ts';
import {
  countOccurrences,
  filterLastMinutes,
  type KernelMessage,
  kernelEvidence,
  maxErrorAgeMinutes,
} from './kernel-log.ts';

const minutesPerDay = 24 * 60;

/** Pod volumes log errors on attach and detach, so report only lasting errors or a broken, attached file system. */
function findPodVolumeProblem(
  volume: IdentifiedDisk,
  all: readonly DiskMessage[],
  diagnosed: DiagnosedNode,
): FindingDraft | null {
  const open = sliceAfterLastEvent(all, 'mounted', 'unmounted');
  const isAttached = volume.disk !== undefined || volume.isMounted;
  const broken = isAttached ? filterByEvent(open, 'stopped', 'corrupt') : [];
  const recent = filterLastMinutes(open, 10, diagnosed);
  const lastsMs = (recent.at(-1)?.at ?? 0) - (recent[0]?.at ?? 0);
  if (broken.length === 0 && (countOccurrences(recent) < 5 || lastsMs < 180_000)) return null;
  const what = broken.length > 0 ? 'has a file system that stopped working' : 'keeps failing';
  return {
    name: broken.length > 0 ? 'file-system' : 'disk',
    key: `disk:${volume.id}`,
    subject: { kind: 'disk', name: volume.id },
    isAlone: true,
    text: volume.id === 'connection' ? 'iSCSI connections keep failing' : `${formatDiskLabel(volume)} ${what}`,
    next: 'Check the storage system that serves the volume, and the network to it. Then restart the pod that uses it, so that it is mounted again.',
    ...kernelEvidence(open, diagnosed, broken),
  };
}

const diskRemedies = {
  lost: 'Check the disk’s cable and power supply, or the storage of the hypervisor. Then power-cycle the machine to mount the file system again.',
  dead: 'Power-cycle the machine: a reboot may not reset the disk. Then check the disk’s cable, cooling and firmware, and replace it if it fails again.',
  errors:
    'Back up the disk’s data. Then check its cable, power supply and controller, or the storage of the hypervisor. Replace the disk only if a test in the BIOS or in another machine confirms the errors.',
  corrupt:
    'Back up what is still readable, and check the disk and the memory. Talos tries a repair whenever a mount fails. If the damage stays, recreate the volume and restore it from a backup.',
};

/** Without /var, pods cannot be stopped, so an orderly reboot hangs. */
function getRemountRemedy({ use }: IdentifiedDisk, { node }: DiagnosedNode): Remedy {
  const rest = 'to mount the file system again. If it stops again, check the disk and the memory.';
  if (use !== 'system')
    return { next: `Reboot the node ${rest}`, steps: [{ action: 'reboot', node: toStepNode(node) }] };
  return hasFeature('forcedReboot', getLastValue(node.facts.version)?.talosVersion ?? null) === true
    ? {
        next: `A normal reboot may hang. Force one ${rest}`,
        steps: [{ action: 'force reboot', node: toStepNode(node) }],
      }
    : { next: `A normal reboot may hang. Power-cycle the machine ${rest}` };
}

interface DiskVerdict extends Remedy, Pick<FindingDraft, 'name' | 'text' | 'damaged' | 'restsOn'> {
  /** These messages support the verdict. */
  readonly proof: readonly DiskMessage[];
  readonly isOver?: boolean;
}

/** Errors this close to a file system shutdown are part of the same fault. */
const sameFaultWindowMs = 10 * minuteMs;

/** A file system that has shut down stays mounted, although `mounts` omits it. One whose mount failed never was. */
function hasDeadMount(all: readonly DiskMessage[]): boolean {
  const lastByDevice = new Map(
    filterByEvent(all, 'stopped', 'mounted', 'unmounted').map((message) => [message.device, message]),
  );
  return [...lastByDevice.values()].some(({ event, text }) => event === 'stopped' && !text.includes('log mount'));
}

const isInUse = ({ use, isMounted, volumes }: IdentifiedDisk, all: readonly DiskMessage[]): boolean =>
  use === 'system' || isMounted || volumes.length > 0 || hasDeadMount(all);

/** Only a list of disks that is newer than the shutdown shows whether the disk is there. */
function isGone({ id, disk }: IdentifiedDisk, stop: DiskMessage, { node, now, getReading }: DiagnosedNode): boolean {
  const disks = getReading('disks');
  const isListNewer = getLastList(disks).length > 0 && getReadTime(disks, now) + node.clockDifferenceMs >= stop.at;
  if (isListNewer && /^(?:[hsv]d|xvd|nvme|mmcblk)/.test(id)) return disk === undefined;
  return stop.text.includes('Block device removal');
}

function describeMissingDisk(disk: IdentifiedDisk): Omit<DiskVerdict, 'proof'> {
  const { use, volumes } = disk;
  const restart = use === 'system' ? 'power-cycle the machine' : 'reboot the node';
  return {
    name: 'disk',
    text: withDetails(
      `${formatDiskLabel(disk)} is gone`,
      volumes.length > 0 ? `it held ${formatNameList(volumes)}` : null,
    ),
    next: `Check the disk’s cable and power supply, or attach it again in the hypervisor. Only once it is back, ${restart} to mount it again.`,
    restsOn: toSources('kernelLog', 'disks'),
  };
}

/** Detects failures that last until the disk is mounted again. */
function assessLastingFailure(
  disk: IdentifiedDisk,
  all: readonly DiskMessage[],
  diagnosed: DiagnosedNode,
): DiskVerdict | null {
  const title = formatDiskLabel(disk);
  const mounts = new Map(filterByEvent(all, 'mounted').map(({ device, at }) => [device, at]));
  // Talos mounts STATE now and then, which says nothing about EPHEMERAL on the same disk.
  const sinceLastMount = all.filter(({ device, at }) => at >= (mounts.get(device) ?? 0));
  // A disk that nothing uses may have been pulled on purpose, but an NVMe controller is only disabled if it has failed.
  const isLasting = isInUse(disk, all) || filterByEvent(all, 'dead').some(({ device }) => device.startsWith('nvme'));
  const open = filterLastMinutes(sinceLastMount, isLasting ? Infinity : minutesPerDay, diagnosed);
  // A port that never had a working disk is disabled at every boot.
  const dead = filterByEvent(sliceAfterLastEvent(open, 'mounted'), 'dead').filter(
    ({ isDuringBoot, device }) => !isDuringBoot || device.startsWith('nvme'),
  );
  const stopped = filterByEvent(open, 'stopped').slice(0, 1);
  const [stop] = stopped;
  const shutDown = stop ? ', and its file system has shut down' : '';
  if (dead.length > 0) {
    const text = withDetails(`${title} has failed`, `it stopped responding${shutDown}`);
    return { name: 'disk', text, next: diskRemedies.dead, proof: [...dead.slice(0, 1), ...stopped] };
  }
  if (stop && isGone(disk, stop, diagnosed)) return { ...describeMissingDisk(disk), proof: stopped };
  const error = stop && filterByEvent(open, 'error').find(({ at }) => Math.abs(stop.at - at) < sameFaultWindowMs);
  if (error) {
    const text = `${title} has I/O errors${shutDown}`;
    return { name: 'disk', text, next: diskRemedies.lost, proof: [error, ...stopped] };
  }
  return assessFileSystem(disk, all, open, diagnosed);
}

/** @param open - the messages since the last mount */
function assessFileSystem(
  disk: IdentifiedDisk,
  all: readonly DiskMessage[],
  open: readonly DiskMessage[],
  diagnosed: DiagnosedNode,
): DiskVerdict | null {
  const title = formatDiskLabel(disk);
  const stopped = filterByEvent(open, 'stopped').slice(0, 1);
  const [stop] = stopped;
  const [corrupt] = filterLastMinutes(filterByEvent(open, 'corrupt'), stop ? Infinity : minutesPerDay, diagnosed);
  if (corrupt) {
    const text = `the file system on ${title} is corrupt${stop ? ' and has shut down' : ''}`;
    const verdict = { name: 'file-system', text, next: diskRemedies.corrupt, proof: [corrupt, ...stopped] } as const;
    // XFS also reports a block that it has read, but found corrupt, as an I/O error.
    const belowFileSystem = all.filter((message) => !message.text.startsWith('XFS'));
    if (assessTransientErrors(disk, belowFileSystem, diagnosed)) return { ...verdict, next: diskRemedies.errors };
    return isEphemeralDevice(corrupt.device, diagnosed) ? { ...verdict, damaged: 'EPHEMERAL' } : verdict;
  }
  const text = `the file system on ${title} has shut down`;
  return stop ? { name: 'file-system', text, ...getRemountRemedy(disk, diagnosed), proof: stopped } : null;
}

/** Detects errors and resets of a disk that still works. */
function assessTransientErrors(
  disk: IdentifiedDisk,
  all: readonly DiskMessage[],
  diagnosed: DiagnosedNode,
): DiskVerdict | null {
  // The kernel resets ports, and reads from empty card readers, while it probes them.
  const faults = all.filter(({ isDuringBoot, event }) => !isDuringBoot || (disk.use === 'system' && event === 'error'));
  const errors = filterLastMinutes(filterByEvent(faults, 'error'), minutesPerDay, diagnosed);
  const resets = filterLastMinutes(filterByEvent(faults, 'reset'), 30, diagnosed);
  const verdict = (what: string, proof: readonly DiskMessage[]): DiskVerdict => ({
    name: 'disk',
    text: `${formatDiskLabel(disk)} ${what}`,
    next: diskRemedies.errors,
    proof: proof.slice(0, 1),
  });
  if (filterLastMinutes(errors, 30, diagnosed).length > 0) return verdict('has I/O errors', errors);
  if (countOccurrences(resets) >= 3) return verdict('keeps timing out or resetting', resets);
  return countOccurrences(errors) >= 3 ? { ...verdict('had I/O errors in the last 24 h', errors), isOver: true } : null;
}

/** A disk that nothing uses, and that was unmounted or has long been quiet, may have been pulled or replaced. */
const isOutOfUse = (disk: IdentifiedDisk, all: readonly DiskMessage[], diagnosed: DiagnosedNode): boolean =>
  !isInUse(disk, all) &&
  (all.at(-1)?.event === 'unmounted' || filterLastMinutes(all, maxErrorAgeMinutes, diagnosed).length === 0) &&
  getLastList(diagnosed.getReading('mounts')).some(({ place }) => place === '/var');

function findLocalDiskProblem(
  disk: IdentifiedDisk,
  all: readonly DiskMessage[],
  diagnosed: DiagnosedNode,
): FindingDraft | null {
  const verdict = assessLastingFailure(disk, all, diagnosed) ?? assessTransientErrors(disk, all, diagnosed);
  if (verdict === null) return null;
  const { proof, isOver = isOutOfUse(disk, all, diagnosed), ...words } = verdict;
  const from = (proof[0]?.at ?? 0) - sameFaultWindowMs;
  const diskMessages = filterByEvent(all, ...errorEventKinds).filter(({ at }) => at >= from);
  const quoted = kernelEvidence(diskMessages, diagnosed, proof);
  return {
    ...words,
    key: `disk:${disk.id}`,
    subject: { kind: 'disk', name: disk.id },
    severity: isOver ? 'notice' : 'bad',
    ...((isOver || disk.use !== 'system') && { isAlone: true }),
    ...quoted,
    evidence: [...quoted.evidence, ...buildDiskEvidence(disk)],
  };
}

/** Returns one finding for each disk with kernel errors, with the system disk first. */
export function findKernelDiskProblems(
  messages: readonly KernelMessage[],
  diagnosed: DiagnosedNode,
): readonly FindingDraft[] {
  const diskMessages = parseDiskMessages(messages);
  if (diskMessages.length === 0) return [];
  const resolveDisk = createDiskResolver(diagnosed, messages);
  const disks = new Map(
    [...new Set(diskMessages.map(({ device }) => device))].map((deviceName) => [deviceName, resolveDisk(deviceName)]),
  );
  return [...Map.groupBy(diskMessages, ({ device }) => disks.get(device)?.id).values()]
    .flatMap((all) => {
      const disk = disks.get(all[0]?.device ?? '');
      if (!disk || disk.use === 'media') return [];
      return (disk.use === 'volume' ? findPodVolumeProblem : findLocalDiskProblem)(disk, all, diagnosed) ?? [];
    })
    .toSorted((a, b) => Number(a.isAlone === true) - Number(b.isAlone === true));
}
