import { type KernelMessage, memoizeByLog, parseKernelMessages } from './kernel-log.ts';

/**
 * A `dead` disk or a `stopped` file system stays so until the next `mounted` event. A `reset` or timeout is retried by
 * the kernel, but an `error` is final. A `detail` line only adds to another event.
 */
type DiskEventKind = 'dead' | 'stopped' | 'corrupt' | 'error' | 'reset' | 'mounted' | 'unmounted' | 'detail';

export const errorEventKinds: readonly DiskEventKind[] = ['dead', 'stopped', 'corrupt', 'error', 'reset'];

/** The first matching rule applies, and its capture group is the device. */
const diskEventRules: readonly (readonly [DiskEventKind, RegExp])[] = [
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
  // The controller works again.
  ['mounted', /^nvme (nvme\d+): [\d/]+ default\/read\/poll queues/],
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

export interface DiskMessage extends KernelMessage {
  readonly event: DiskEventKind;
  readonly device: string;
}

export const isDiskMessage = ({ text }: KernelMessage): boolean =>
  diskEventRules.some(([, pattern]) => pattern.test(text));

export function findDiskEvent(text: string): Pick<DiskMessage, 'event' | 'device'> | null {
  const [event, pattern] = diskEventRules.find(([, words]) => words.test(text)) ?? [];
  const device = pattern?.exec(text)?.[1];
  return event && device && event !== 'detail' ? { event, device } : null;
}

export const parseDiskMessages = memoizeByLog((messages: readonly KernelMessage[]): readonly DiskMessage[] =>
  messages.flatMap((message) => {
    const found = findDiskEvent(message.text);
    return found ? { ...message, ...found } : [];
  }),
);

/** The machine's disks only need to be read if the kernel log has disk errors. */
export const hasKernelDiskErrors = (lines: readonly string[]): boolean =>
  filterByEvent(parseDiskMessages(parseKernelMessages(lines)), ...errorEventKinds).length > 0;

export const filterByEvent = (messages: readonly DiskMessage[], ...kinds: DiskEventKind[]): readonly DiskMessage[] =>
  messages.filter(({ event }) => kinds.includes(event));

export const sliceAfterLastEvent = (
  messages: readonly DiskMessage[],
  ...ends: DiskEventKind[]
): readonly DiskMessage[] => messages.slice(messages.findLastIndex(({ event }) => ends.includes(event)) + 1);
