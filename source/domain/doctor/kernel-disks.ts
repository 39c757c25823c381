import type { NodeFinding } from './finding.ts';
import { diskEvidence, diskFinder, diskTitle, type NamedDisk } from './kernel-devices.ts';
import {
  countOccurrences,
  type KernelMessage,
  ofLastMinutes,
  oncePerLog,
  parseKernelMessages,
  quoteKernel,
} from './kernel-log.ts';
import type { DiagnosedNode } from './patient.ts';

/**
 * `dead` and `stopped` (of a file system) last until the next `mounted`. The kernel retries after a `reset` or a
 * timeout, but has given up on a request after an `error`. `detail` only accompanies other events.
 */
type DiskEvent = 'dead' | 'stopped' | 'corrupt' | 'error' | 'reset' | 'mounted' | 'unmounted' | 'detail';

const errorEventKinds: readonly DiskEvent[] = ['dead', 'stopped', 'corrupt', 'error', 'reset'];

/** The first matching rule applies, and its capture group is the device. */
const events: readonly (readonly [DiskEvent, RegExp])[] = [
  // A disk that cannot discard or zero a range is not broken.
  ['detail', /error, dev ([\w-]+), sector .*\((?:DISCARD|WRITE_ZEROES)\)/],
  ['dead', /^nvme (nvme\d+): (?:Disabling device after|Removing after probe|Device not ready; aborting init)/],
  ['dead', /^(ata\d+)[.\d]*: (?:disable device|reset failed, giving up)/],
  ['dead', /^sd ([\d:]+): .*(?:rejecting I\/O to offline device|Device offlined)/],
  // Error -117 is EUCLEAN, so another mount would fail the same way.
  ['corrupt', /^XFS \(([\w-]+)\): log mount.* failed: error -117/],
  ['stopped', /^XFS \(([\w-]+)\): .*(?:has been shut down|Shutting down filesystem|log mount.* failed)/],
  ['stopped', /^EXT4-fs \(([\w-]+)\): Remounting filesystem read-only/],
  ['stopped', /^Aborting journal on device ([\w-]+)-\d+/],
  ['stopped', /^BTRFS \w+ \(device ([\w-]+).*forced readonly/],
  ['corrupt', /^XFS \(([\w-]+)\): .*(?:[Cc]orruption|CRC error|Internal error|xfs_repair)/],
  ['corrupt', /^(?:EXT4-fs|BTRFS) (?:error|critical) \(device ([\w-]+)/],
  ['mounted', /^(?:XFS|EXT4-fs) \(([\w-]+)\): (?:Ending clean mount|Ending recovery|mounted filesystem)/],
  ['unmounted', /^(?:XFS|EXT4-fs) \(([\w-]+)\): (?:Unmounting Filesystem|unmounting filesystem)/],
  ['error', /error, dev ([\w-]+), sector/],
  ['error', /^Buffer I\/O error on dev\w* ([\w-]+)/],
  ['error', /^XFS \(([\w-]+)\): .*I\/O error/],
  ['reset', /^nvme (nvme\d+): .*(?:controller is down|Device not ready|timeout, (?:reset|abort|disable))/],
  ['reset', /^(ata\d+)[.\d]*: (?:exception Emask|failed command|hard resetting link)/],
  ['reset', /^sd [\d:]+ \[(\w+)\] .*(?:uas_eh_|timing out command|FAILED Result)/],
  ['reset', /^usb ([\d.-]+): reset .*USB device/],
  ['reset', /^(mmc\d+): (?:Timeout waiting for hardware|Card stuck)/],
  ['reset', /^ ?(connection)\d+:\d+: (?:detected conn error|ping timeout)/],
  ['detail', /^(?:sd [\d:]+ \[|(?:XFS|EXT4-fs) \(|EXT4-fs warning \(device )([\w-]+)/],
  ['detail', /^(ata\d+|nvme\d+n\d+)[.\d]*: /],
];

interface DiskMessage extends KernelMessage {
  readonly event: DiskEvent;
  readonly device: string;
}

export const isAboutDisk = ({ text }: KernelMessage): boolean => events.some(([, words]) => words.test(text));

const parseDiskMessages = oncePerLog((messages: readonly KernelMessage[]): readonly DiskMessage[] =>
  messages.flatMap((message) => {
    const [event, words] = events.find(([, words]) => words.test(message.text)) ?? [];
    const device = words?.exec(message.text)?.[1];
    return event && device && event !== 'detail' ? { ...message, event, device } : [];
  }),
);

/** The machine's disks only need to be read if the kernel log has disk errors. */
export const namesDisks = (lines: readonly string[]): boolean =>
  only(parseDiskMessages(parseKernelMessages(lines)), ...errorEventKinds).length > 0;

const only = (messages: readonly DiskMessage[], ...wanted: DiskEvent[]): readonly DiskMessage[] =>
  messages.filter(({ event }) => wanted.includes(event));

const after = (messages: readonly DiskMessage[], ...ends: DiskEvent[]): readonly DiskMessage[] =>
  messages.slice(messages.findLastIndex(({ event }) => ends.includes(event)) + 1);

const day = 24 * 60;

/** Volumes log errors when they are attached or detached, so only one that keeps failing or is still mounted counts. */
function volumeFinding(volume: NamedDisk, all: readonly DiskMessage[], diagnosed: DiagnosedNode): NodeFinding | null {
  const open = after(all, 'mounted', 'unmounted');
  const isAttached = volume.disk !== undefined || volume.isMounted;
  const broken = isAttached ? only(open, 'stopped', 'corrupt') : [];
  const lately = ofLastMinutes(open, 10, diagnosed);
  const lastsMs = (lately.at(-1)?.at ?? 0) - (lately[0]?.at ?? 0);
  if (broken.length === 0 && (countOccurrences(lately) < 5 || lastsMs < 180_000)) return null;
  const what = broken.length > 0 ? 'has a file system that stopped working' : 'keeps failing';
  return {
    name: broken.length > 0 ? 'file-system' : 'disk',
    key: `disk:${volume.id}`,
    gravity: 'warning',
    isAlone: true,
    text: volume.id === 'connection' ? 'iSCSI connections keep failing' : `${diskTitle(volume)} ${what}`,
    next: 'Check the storage system that serves the volume, and the network to it. Then restart the pod that uses it, so that it is mounted again.',
    ...quoteKernel(open, diagnosed, broken),
  };
}

const advice = {
  lost: 'Check its cable, power supply and SMART data, or the storage of the hypervisor. Then reboot the node to mount the file system again.',
  dead: 'Power-cycle the machine: a reboot may not reset the disk. Then check its cable, cooling and firmware, and replace it if it fails again.',
  errors:
    'Back up its data. Then check its cable, power supply and controller, or the storage of the hypervisor. Replace the disk only if its SMART data or another machine confirms the errors.',
  stopped: 'Reboot the node to mount the file system again. If it stops again, check the disk and the memory.',
  corrupt:
    'Back up what is still readable, and check the disk and the memory. Then repair the file system while it is unmounted (xfs_repair, e2fsck).',
};

interface DiskVerdict extends Pick<NodeFinding, 'name' | 'text' | 'next'> {
  /** These messages support the verdict. */
  readonly proof: readonly DiskMessage[];
  readonly isOver?: true;
}

/** Errors this close to a file system shutdown are part of the same fault. */
const sameFaultMs = 10 * 60_000;

/** Detects failures that last until the disk is mounted again. */
function lastingVerdict(disk: NamedDisk, all: readonly DiskMessage[], diagnosed: DiagnosedNode): DiskVerdict | null {
  const title = diskTitle(disk);
  const mounts = new Map(only(all, 'mounted').map(({ device, at }) => [device, at]));
  // Talos mounts STATE now and then, which says nothing about EPHEMERAL on the same disk.
  const unmended = all.filter(({ device, at }) => at >= (mounts.get(device) ?? 0));
  // A disk that nothing uses may have been pulled on purpose.
  const open = ofLastMinutes(unmended, disk.use === 'system' || disk.isMounted ? Infinity : day, diagnosed);
  // A port that never had a working disk is disabled at every boot.
  const dead = only(after(open, 'mounted'), 'dead').filter(
    ({ isDuringBoot: isOfBoot, device }) => !isOfBoot || device.startsWith('nvme'),
  );
  const stopped = only(open, 'stopped').slice(0, 1);
  const [stop] = stopped;
  const shutDown = stop ? ', and its file system has shut down' : '';
  if (dead.length > 0) {
    const text = `${title} has failed: it stopped responding${shutDown}`;
    return { name: 'disk', text, next: advice.dead, proof: [...dead.slice(0, 1), ...stopped] };
  }
  const error = stop && only(open, 'error').find(({ at }) => Math.abs(stop.at - at) < sameFaultMs);
  if (error) {
    const text = `${title} has I/O errors${shutDown}`;
    return { name: 'disk', text, next: advice.lost, proof: [error, ...stopped] };
  }
  const [corrupt] = ofLastMinutes(only(open, 'corrupt'), stop ? Infinity : day, diagnosed);
  if (corrupt) {
    const text = `the file system on ${title} is corrupt${stop ? ' and has shut down' : ''}`;
    return { name: 'file-system', text, next: advice.corrupt, proof: [corrupt, ...stopped] };
  }
  const text = `the file system on ${title} has shut down`;
  return stop ? { name: 'file-system', text, next: advice.stopped, proof: stopped } : null;
}

/** Detects errors and resets of a disk that still works. */
function faultVerdict(disk: NamedDisk, all: readonly DiskMessage[], diagnosed: DiagnosedNode): DiskVerdict | null {
  // The kernel resets ports, and reads from empty card readers, while it probes them.
  const faults = all.filter(
    ({ isDuringBoot: isOfBoot, event }) => !isOfBoot || (disk.use === 'system' && event === 'error'),
  );
  const errors = ofLastMinutes(only(faults, 'error'), day, diagnosed);
  const resets = ofLastMinutes(only(faults, 'reset'), 30, diagnosed);
  const verdict = (what: string, proof: readonly DiskMessage[]): DiskVerdict => ({
    name: 'disk',
    text: `${diskTitle(disk)} ${what}`,
    next: advice.errors,
    proof: proof.slice(0, 1),
  });
  if (ofLastMinutes(errors, 30, diagnosed).length > 0) return verdict('has I/O errors', errors);
  if (countOccurrences(resets) >= 3) return verdict('keeps timing out or resetting', resets);
  return countOccurrences(errors) >= 3 ? { ...verdict('had I/O errors in the last 24 h', errors), isOver: true } : null;
}

function diskFinding(disk: NamedDisk, all: readonly DiskMessage[], diagnosed: DiagnosedNode): NodeFinding | null {
  const verdict = lastingVerdict(disk, all, diagnosed) ?? faultVerdict(disk, all, diagnosed);
  if (verdict === null) return null;
  const { proof, isOver, ...words } = verdict;
  const from = (proof[0]?.at ?? 0) - sameFaultMs;
  const diskMessages = only(all, ...errorEventKinds).filter(({ at }) => at >= from);
  const quoted = quoteKernel(diskMessages, diagnosed, proof);
  return {
    ...words,
    key: `disk:${disk.id}`,
    gravity: isOver ? 'notice' : 'bad',
    ...((isOver || disk.use !== 'system') && { isAlone: true }),
    ...quoted,
    evidence: [...quoted.evidence, ...diskEvidence(disk)],
  };
}

/** Returns one finding for each disk with kernel errors, with the system disk first. */
export function kernelDiskFindings(
  messages: readonly KernelMessage[],
  diagnosed: DiagnosedNode,
): readonly NodeFinding[] {
  const diskMessages = parseDiskMessages(messages);
  if (diskMessages.length === 0) return [];
  const resolveDisk = diskFinder(diagnosed, messages);
  const disks = new Map([...new Set(diskMessages.map(({ device }) => device))].map((one) => [one, resolveDisk(one)]));
  return [...Map.groupBy(diskMessages, ({ device }) => disks.get(device)?.id).values()]
    .flatMap((all) => {
      const disk = disks.get(all[0]?.device ?? '');
      if (!disk || disk.use === 'media') return [];
      return (disk.use === 'volume' ? volumeFinding : diskFinding)(disk, all, diagnosed) ?? [];
    })
    .toSorted((a, b) => Number(a.isAlone === true) - Number(b.isAlone === true));
}
