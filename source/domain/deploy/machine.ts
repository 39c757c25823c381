import type { LinkAddress } from '../base/address.ts';
import { formatBytes } from '../base/bytes.ts';
import type { DiskView } from '../cluster/nodes/disks.ts';
import type { NetworkLink } from '../tabs/network.ts';
import type { Processor, SystemInformation } from '../tabs/overview.ts';

/** A PCI device as the PCI ID database describes it. */
export interface PciCard {
  /** An example is "Display controller". */
  readonly kind: string;
  readonly vendor: string;
  readonly product: string;
  /** E.g. "0000:03:00.0". */
  readonly address?: string;
  /** Missing if no driver has taken the device, and always before Talos 1.11. */
  readonly driver?: string;
}

/** The image that a machine was booted from. A null field is unknown. */
export interface BootedImage {
  /** The schematic ID, which is also null if the image did not come from an Image Factory. */
  readonly schematic: string | null;
  /** The schematic's YAML. */
  readonly contents: string | null;
  /** The host of the Image Factory that built the image. */
  readonly factory: string | null;
  readonly extensions: readonly string[];
  /** An example is "metal". */
  readonly platform: string | null;
  /** True if the image is signed for Secure Boot. */
  readonly isSigned: boolean | null;
}

/** A part of a machine that could not be read. Its field in `BareMachine` is left empty. */
export interface MachineReadFailure {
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

/** A machine in maintenance mode, which has booted without a configuration. A null field is unknown. */
export interface BareMachine {
  readonly address: string;
  /** The Talos version of the booted image, e.g. "v1.13.3". */
  readonly talos: string | null;
  /** This is "amd64" or "arm64". */
  readonly architecture: string | null;
  /** The host name that the network assigned. */
  readonly hostname: string | null;
  readonly system: SystemInformation | null;
  readonly processors: readonly Processor[];
  readonly memoryBytes: number | null;
  readonly disks: readonly DiskView[];
  readonly links: readonly NetworkLink[];
  readonly addresses: readonly LinkAddress[];
  readonly cards: readonly PciCard[];
  readonly image: BootedImage;
  readonly gateway: string | null;
  readonly nameservers: readonly string[];
  readonly unread: readonly MachineReadFailure[];
}

/** Describes the first of these parts that could not be read, or returns null if all were read. */
export function findReadFailureText(
  { unread }: BareMachine,
  ...parts: readonly MachineReadFailure['part'][]
): string | null {
  const found = unread.find(({ part }) => parts.includes(part));
  return found ? describeReadFailure(found) : null;
}

export const describeReadFailure = ({ part, problem }: MachineReadFailure): string =>
  `cannot read its ${part}: ${problem}`;

/** Returns the address that the machine was found at, with its prefix length and link. */
export const findContactAddress = ({ addresses, address }: BareMachine): LinkAddress | null =>
  addresses.find((linkAddress) => linkAddress.address.split('/')[0] === address) ?? null;

export const hasAddress = ({ addresses, address }: BareMachine, candidate: string): boolean =>
  address === candidate || addresses.some((linkAddress) => linkAddress.address.split('/')[0] === candidate);

/** Guesses from the processor and system names. Returns null if they are inconclusive. */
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

/** Talos needs 10 GB, according to "System Requirements" in its documentation. */
export const minInstallDiskBytes = 10_000_000_000;

const talosPartitionNames = ['META', 'STATE', 'EPHEMERAL'];

/** The best transport for a system disk comes first. */
const preferredDiskTransports = ['nvme', 'sata', 'ata', 'sas', 'scsi', 'virtio', 'mmc'];

export const hasTalosPartitions = ({ volumes }: DiskView): boolean =>
  volumes?.some(({ name }) => name !== null && talosPartitionNames.includes(name)) === true;

/** Describes what an installation would erase, or returns null if the disk is empty. */
export function describeDiskContents(disk: DiskView): string | null {
  if (hasTalosPartitions(disk)) return 'Talos is installed on it';
  const { volumes } = disk;
  if (volumes === null) return 'contents unknown';
  if (volumes.length === 0) return null;
  const contents = [...new Set(volumes.flatMap(({ name, content }) => content ?? name ?? []))];
  const count = volumes.length === 1 ? '1 partition' : `${volumes.length} partitions`;
  return contents.length === 0 ? count : `${count}: ${contents.join(', ')}`;
}

export function findInstallDiskBlocker({ readOnly, transport, madeOf, bytes, id }: DiskView): string | null {
  // This includes the USB stick or ISO that the machine was booted from.
  const isUnsuitable = readOnly || madeOf.length > 0 || /^(sr|fd)\d/.test(id);
  if (isUnsuitable || transport === null || transport === 'usb') return 'not for Talos';
  return bytes !== null && bytes < minInstallDiskBytes ? 'too small for Talos, which needs 10 GB' : null;
}

const rankInstallDisk = (disk: DiskView): number => {
  const at = preferredDiskTransports.indexOf(disk.transport ?? '');
  return (
    (describeDiskContents(disk) === null ? 0 : preferredDiskTransports.length + 1) +
    (at === -1 ? preferredDiskTransports.length : at)
  );
};

/** Lists the suitable disks, with empty ones before used ones and fast ones before slow ones. */
export const listInstallDisks = ({ disks }: BareMachine): readonly DiskView[] =>
  disks
    .filter((disk) => findInstallDiskBlocker(disk) === null)
    .toSorted((disk, other) => rankInstallDisk(disk) - rankInstallDisk(other));

/** Identifies a disk. A device path is the last resort, because it may refer to another disk after the next boot. */
export type DiskIdentifier =
  { readonly by: 'serial' | 'wwid'; readonly value: string } | { readonly by: 'path'; readonly value: string };

/** Talos before 1.14 treats a serial number as a glob. */
const globCharacterPattern = /[*?[\]{}\\!]/;

/** @param all - all disks of the machine, because cheap disks can share a serial number */
export function getDiskId(disk: DiskView, all: readonly DiskView[]): DiskIdentifier {
  const { serial, wwid, path } = disk;
  const isUnique = (key: 'serial' | 'wwid'): boolean =>
    !globCharacterPattern.test(disk[key] ?? '') && all.filter((otherDisk) => otherDisk[key] === disk[key]).length === 1;
  if (serial && isUnique('serial')) return { by: 'serial', value: serial };
  if (wwid && isUnique('wwid')) return { by: 'wwid', value: wwid };
  return { by: 'path', value: path };
}

/** Checks whether the machine has a disk with this serial number, WWID or path. */
export const hasDisk = ({ disks }: BareMachine, identifier: string): boolean =>
  disks.some(({ serial, wwid, path }) => [serial, wwid, path].includes(identifier));

/** Returns e.g. "nvme0n1, 1.0 TB, Samsung SSD 980, S5GXNF0R". `data` comes early so that it is not truncated. */
export const summarizeDisk = ({ id, bytes, model, serial }: DiskView, data: string | null = null): string =>
  [id, bytes === null ? null : formatBytes(bytes), data, model, serial].filter(Boolean).join(', ');

export const hostnamePattern = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

export interface MachinePatchFile {
  readonly name: string;
  readonly text: string;
}

export interface UsedHostnames {
  /** The names of the running cluster's nodes. */
  readonly nodes: readonly string[];
  readonly patches: readonly MachinePatchFile[];
}

/** Returns the host name that the network assigned, or null if it was generated automatically. */
function getNetworkHostname({ hostname }: BareMachine): string | null {
  const [label = ''] = (hostname ?? '').toLowerCase().split('.');
  return hostnamePattern.test(label) && !/^(talos-|localhost$|ip-\d)/.test(label) ? label : null;
}

/** A patch belongs to a machine if it mentions the serial number or WWID of one of its disks. */
const isPatchForMachine = ({ text }: MachinePatchFile, { disks }: BareMachine): boolean =>
  disks.some(({ serial, wwid }) => [serial, wwid].some((identifier) => identifier && text.includes(identifier)));

/** Counts up from the given number, so ["worker", 1] gives "worker-2" if "worker-1" is taken. */
export function findFreeHostname(
  [prefix, first]: readonly [string, number],
  taken: ReadonlySet<string | null>,
): string {
  let number = first;
  while (taken.has(`${prefix}-${number}`)) number++;
  return `${prefix}-${number}`;
}

/**
 * Prefers a machine's name in the folder, then its network name, then a numbered one such as "worker-2".
 * @param getNameParts - maps a machine's index to a prefix and number, e.g. ["worker", 2]
 */
export function proposeHostnames(
  machines: readonly BareMachine[],
  getNameParts: (index: number) => readonly [string, number],
  { nodes, patches }: UsedHostnames,
): readonly string[] {
  const free = patches.filter(({ name }) => !nodes.includes(name));
  const found = machines.map(
    (machine) => free.find((patch) => isPatchForMachine(patch, machine))?.name ?? getNetworkHostname(machine),
  );
  const own = found.map((name, index) =>
    name === null || nodes.includes(name) || found.indexOf(name) < index ? null : name,
  );
  const taken = new Set<string | null>([...nodes, ...patches.map(({ name }) => name), ...own]);
  const claimNumberedName = (nameParts: readonly [string, number]): string => {
    const name = findFreeHostname(nameParts, taken);
    taken.add(name);
    return name;
  };
  return own.map((name, index) => name ?? claimNumberedName(getNameParts(index)));
}
