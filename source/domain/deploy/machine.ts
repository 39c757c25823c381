import type { LinkAddress } from '../address.ts';
import { bytesText } from '../bytes.ts';
import type { DiskView } from '../disks.ts';
import type { Link } from '../tabs/network.ts';
import type { Processor, SystemInformation } from '../tabs/overview.ts';

/** A PCI device, in the words of its database. */
export interface Card {
  /** As in "Display controller". */
  readonly kind: string;
  readonly vendor: string;
  readonly product: string;
}

/** The image that a machine was booted from. null means unknown. */
export interface BootedImage {
  /** The ID of its schematic; null also if no Image Factory made it. */
  readonly schematic: string | null;
  /** The contents of that schematic. */
  readonly contents: string | null;
  /** The host of the Image Factory that made it. */
  readonly factory: string | null;
  readonly extensions: readonly string[];
  /** As in "metal". */
  readonly platform: string | null;
  /** Whether it is signed for Secure Boot. */
  readonly isSigned: boolean | null;
}

/** A part of a machine that could not be read. Its value in `BareMachine` is empty, which then means unknown. */
export interface UnreadPart {
  readonly part:
    | 'Talos version'
    | 'disks'
    | 'partitions'
    | 'processors'
    | 'memory'
    | 'extensions'
    | 'model'
    | 'host name'
    | 'links'
    | 'addresses'
    | 'routes'
    | 'name servers'
    | 'cards'
    | 'platform'
    | 'Secure Boot state';
  readonly problem: string;
}

/** A machine in maintenance mode: booted, without a configuration. null means unknown. */
export interface BareMachine {
  readonly address: string;
  /** The version of the image that it was booted from, as in "v1.13.3". */
  readonly talos: string | null;
  /** "amd64" or "arm64". */
  readonly architecture: string | null;
  /** The name that the network gave it. */
  readonly hostname: string | null;
  readonly system: SystemInformation | null;
  readonly processors: readonly Processor[];
  readonly memoryBytes: number | null;
  readonly disks: readonly DiskView[];
  readonly links: readonly Link[];
  readonly addresses: readonly LinkAddress[];
  readonly cards: readonly Card[];
  readonly image: BootedImage;
  readonly gateway: string | null;
  readonly nameservers: readonly string[];
  readonly unread: readonly UnreadPart[];
}

/** The first of these parts that could not be read, in words; null if all were read. */
export function whyUnread({ unread }: BareMachine, ...parts: readonly UnreadPart['part'][]): string | null {
  const found = unread.find(({ part }) => parts.includes(part));
  return found ? unreadText(found) : null;
}

export const unreadText = ({ part, problem }: UnreadPart): string => `cannot read its ${part}: ${problem}`;

/** The address by which the machine was found, with its prefix and its link. */
export const ownAddress = ({ addresses, address }: BareMachine): LinkAddress | null =>
  addresses.find((one) => one.address.split('/')[0] === address) ?? null;

/** Whether it is reached there, or the address is one of its others. */
export const hasAddress = ({ addresses, address }: BareMachine, wanted: string): boolean =>
  address === wanted || addresses.some((one) => one.address.split('/')[0] === wanted);

/** The architecture by the makers of its parts; null if they do not tell. */
export function guessArchitecture(
  processors: readonly Processor[],
  system: SystemInformation | null,
  schematic: string | null,
): string | null {
  const names = [...processors.map(({ product }) => product), system?.manufacturer, system?.product].join(' ');
  if (/\bIntel\b|\bAMD\b|\bRyzen\b|\bEPYC\b|\bXeon\b|\bQ35\b|i440FX/i.test(names)) return 'amd64';
  // Overlays exist for boards with ARM processors only.
  const isArm = /\bApple\b|\bARM\b|Ampere|Cortex|Neoverse|Raspberry|\bvirt-\d/i.test(names);
  return isArm || /^overlay:/m.test(schematic ?? '') ? 'arm64' : null;
}

/** Talos needs 10 GB (its documentation, "System Requirements"). */
const leastBytes = 10_000_000_000;

/** What Talos calls its own partitions. */
const ofTalos = ['META', 'STATE', 'EPHEMERAL'];

/** The best for a system disk first. */
const transports = ['nvme', 'sata', 'ata', 'sas', 'scsi', 'virtio', 'mmc'];

export const hasTalos = ({ volumes }: DiskView): boolean =>
  volumes?.some(({ name }) => name !== null && ofTalos.includes(name)) === true;

/** What is on the disk and would be erased, in words; null if it is empty. */
export function dataOn(disk: DiskView): string | null {
  if (hasTalos(disk)) return 'Talos is installed on it';
  const { volumes } = disk;
  if (volumes === null) return 'contents unknown';
  if (volumes.length === 0) return null;
  const contents = [...new Set(volumes.flatMap(({ name, content }) => content ?? name ?? []))];
  const count = volumes.length === 1 ? '1 partition' : `${volumes.length} partitions`;
  return contents.length === 0 ? count : `${count}: ${contents.join(', ')}`;
}

/** Why Talos cannot be installed on the disk, in words; null if it can. */
export function whyNoSystem({ readOnly, transport, madeOf, bytes, id }: DiskView): string | null {
  // The stick or ISO that the machine was booted from, among others.
  const isOther = readOnly || madeOf.length > 0 || /^(sr|fd)\d/.test(id);
  if (isOther || transport === null || transport === 'usb') return 'not for Talos';
  return bytes !== null && bytes < leastBytes ? 'too small for Talos, which needs 10 GB' : null;
}

const rank = (disk: DiskView): number => {
  const at = transports.indexOf(disk.transport ?? '');
  return (dataOn(disk) === null ? 0 : transports.length + 1) + (at === -1 ? transports.length : at);
};

/** The disks that Talos can be installed on, the best first: empty before used, fast before slow. */
export const installDisks = ({ disks }: BareMachine): readonly DiskView[] =>
  disks.filter((disk) => whyNoSystem(disk) === null).toSorted((one, other) => rank(one) - rank(other));

/** What identifies a disk. Its path may belong to another disk after the next boot. */
export type DiskMark =
  | { readonly by: 'serial' | 'wwid'; readonly value: string }
  | { readonly by: 'path'; readonly value: string };

/** Talos before 1.14 reads a serial number as a pattern. */
const isPattern = /[*?[\]{}\\!]/;

/** @param all - the disks of the machine; cheap ones can share a serial number */
export function markOf(disk: DiskView, all: readonly DiskView[]): DiskMark {
  const { serial, wwid, path } = disk;
  const isOwn = (key: 'serial' | 'wwid'): boolean =>
    !isPattern.test(disk[key] ?? '') && all.filter((one) => one[key] === disk[key]).length === 1;
  if (serial && isOwn('serial')) return { by: 'serial', value: serial };
  if (wwid && isOwn('wwid')) return { by: 'wwid', value: wwid };
  return { by: 'path', value: path };
}

/** Whether the machine has the disk with this serial number, WWID or path. */
export const hasDisk = ({ disks }: BareMachine, mark: string): boolean =>
  disks.some(({ serial, wwid, path }) => [serial, wwid, path].includes(mark));

/** "nvme0n1, 1.0 TB, Samsung SSD 980, S5GXNF0R". @param data - what would be lost; before the parts that a narrow screen cuts off */
export const diskText = ({ id, bytes, model, serial }: DiskView, data: string | null = null): string =>
  [id, bytes === null ? null : bytesText(bytes), data, model, serial].filter(Boolean).join(', ');

export const hostnamePattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

/** The patch of one machine in the folder. */
export interface NamedPatch {
  readonly name: string;
  readonly text: string;
}

/** Names that are in use. */
export interface KnownNames {
  /** Nodes of the running cluster. */
  readonly nodes: readonly string[];
  readonly patches: readonly NamedPatch[];
}

/** A name that the network gave, unless Talos made it up. */
function givenName({ hostname }: BareMachine): string | null {
  const [label = ''] = (hostname ?? '').toLowerCase().split('.');
  return hostnamePattern.test(label) && !/^(talos-|localhost$|ip-\d)/.test(label) ? label : null;
}

/** Whether the patch installs Talos on a disk of this machine. */
const isFor = ({ text }: NamedPatch, { disks }: BareMachine): boolean =>
  disks.some(({ serial, wwid }) => [serial, wwid].some((mark) => mark && text.includes(mark)));

/** The first one that is not taken, as in "worker-2" for ["worker", 1]. */
export function freeName([prefix, first]: readonly [string, number], taken: ReadonlySet<string | null>): string {
  let number = first;
  while (taken.has(`${prefix}-${number}`)) number++;
  return `${prefix}-${number}`;
}

/**
 * Names for machines: what the folder calls them, else what the network does, else a free number such as "worker-2".
 *
 * @param placeOf - as in ["worker", 2] for the second worker, by index
 */
export function proposeHostnames(
  machines: readonly BareMachine[],
  placeOf: (index: number) => readonly [string, number],
  { nodes, patches }: KnownNames,
): readonly string[] {
  const free = patches.filter(({ name }) => !nodes.includes(name));
  const found = machines.map((one) => free.find((patch) => isFor(patch, one))?.name ?? givenName(one));
  const own = found.map((name, index) =>
    name === null || nodes.includes(name) || found.indexOf(name) < index ? null : name,
  );
  const taken = new Set<string | null>([...nodes, ...patches.map(({ name }) => name), ...own]);
  const numbered = (place: readonly [string, number]): string => {
    const name = freeName(place, taken);
    taken.add(name);
    return name;
  };
  return own.map((name, index) => name ?? numbered(placeOf(index)));
}
