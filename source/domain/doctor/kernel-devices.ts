import type { Disk } from '../disks.ts';
import { lastValue } from '../loaded.ts';
import { type KernelMessage, oncePerLog } from './kernel-log.ts';
import type { Patient } from './patient.ts';

/* Which disk a kernel message is about, and what the machine uses that disk for. */

/**
 * `system`: Talos or etcd needs it. `volume`: attached over the network for a pod. `media`: a CD-ROM, an image or the
 * virtual drive of a BMC, whose errors are normal.
 */
export type DiskUse = 'system' | 'data' | 'volume' | 'media';

export interface NamedDisk {
  /** E.g. "nvme0n1"; the port, e.g. "ata3", if its disk is unknown. */
  readonly id: string;
  readonly use: DiskUse;
  readonly isMounted: boolean;
  /** Missing if Talos does not list it (any more). */
  readonly disk?: Disk;
}

/** Without these volumes, Talos does not run its services. */
export const systemVolumes: readonly string[] = ['EPHEMERAL', 'STATE', 'ETCD'];

/** "/dev/nvme0n1p4" is on "nvme0n1", "sda6" on "sda". */
const wholeDisk = (device: string): string =>
  device
    .replace('/dev/', '')
    .replace(/(?<=\d)p\d+$/, '')
    .replace(/(?<=^(?:[hsv]|xv)d[a-z]+)\d+$/, '');

/** What the log says about devices that may be gone by now. */
const attachmentsOf = oncePerLog((messages: readonly KernelMessage[]) => {
  /** By SCSI address, e.g. "5:0:0:1". */
  const names = new Map<string, string>();
  const remote = new Set<string>();
  const iscsiHosts = new Set<string>();
  for (const { text } of messages) {
    const [, host] = /^scsi host(\d+): iSCSI/.exec(text) ?? [];
    if (host) iscsiHosts.add(host);
    const [, controller] = /^nvme (nvme\d+): (?:new ctrl|Reconnecting in)/.exec(text) ?? [];
    if (controller) remote.add(`${controller}n1`);
    const [, address, on = '', unit, name] = /^sd ((\d+):\d+:\d+:(\d+)): \[(\w+)\]/.exec(text) ?? [];
    if (!address || !name) continue;
    names.set(address, name);
    // A local disk is unit 0 of its target; Longhorn's volumes are unit 1.
    if (iscsiHosts.has(on) || unit !== '0') remote.add(name);
    else remote.delete(name);
  }
  const hasLostIscsi = messages.some(({ text }) => /^ ?(?:connection\d+:\d+|session\d+): /.test(text));
  return { names, remote, hasLostIscsi };
});

/** The disks that Talos runs from, with those below an encrypted volume or a RAID. */
function systemDisksOf({ exam }: Pick<Patient, 'exam'>, disks: readonly Disk[]): ReadonlySet<string> {
  const ids = [
    lastValue(exam('systemDisk')),
    ...(lastValue(exam('volumes')) ?? []).flatMap(({ name, path, device }) =>
      systemVolumes.includes(name) ? [path, device] : [],
    ),
    ...(lastValue(exam('mounts')) ?? []).flatMap(({ place, device }) => (place === '/var' ? device : [])),
  ].flatMap((device) => (device ? wholeDisk(device) : []));
  const above = disks.filter(({ madeOf }) => madeOf.some((one) => ids.includes(wholeDisk(one))));
  return new Set([...ids, ...above.map(({ id }) => id)]);
}

const isOverNetwork = ({ transport, model, busPath }: Disk): boolean =>
  transport === 'iscsi' || model === 'VIRTUAL-DISK' || /\/session\d|nvme-fabrics/.test(busPath ?? '');

/** @returns the disk of a partition, a controller ("nvme0", "mmc0"), a port ("ata3", "2-1") or a SCSI address */
export function diskFinder(
  patient: Pick<Patient, 'exam'>,
  messages: readonly KernelMessage[],
): (device: string) => NamedDisk {
  const disks = lastValue(patient.exam('disks')) ?? [];
  const mounts = lastValue(patient.exam('mounts')) ?? [];
  const system = systemDisksOf(patient, disks);
  const { names, remote, hasLostIscsi } = attachmentsOf(messages);

  const placesOf = (id: string): readonly string[] =>
    mounts.filter(({ device }) => wholeDisk(device) === id).map(({ place }) => place);

  // The lines about its attachment may have left the log.
  const wasRemote = (id: string): boolean =>
    remote.has(id) || (hasLostIscsi && id.startsWith('sd') && ![...names.values()].includes(id));

  function purposeOf(id: string, disk: Disk | undefined): DiskUse {
    if (system.has(id)) return 'system';
    // A USB port without a disk has some other device.
    if (/^(?:sr|fd|loop|zram)\d|^\d+-/.test(id) || disk?.readOnly || disk?.bytes === 0) return 'media';
    if (/^(?:rbd|nbd|drbd|ublkb|dm-|connection)\d*/.test(id) || (disk ? isOverNetwork(disk) : wasRemote(id)))
      return 'volume';
    const places = placesOf(id);
    return places.length > 0 && places.every((place) => place.startsWith('/var/lib/kubelet/')) ? 'volume' : 'data';
  }

  return (device) => {
    const id =
      disks.find(({ busPath }) => `${busPath}/`.includes(`/${device}/`))?.id ??
      names.get(device) ??
      wholeDisk(device.replace(/^nvme\d+$/, '$&n1').replace(/^mmc(\d+)$/, 'mmcblk$1'));
    const disk = disks.find((one) => one.id === id);
    return { id, use: purposeOf(id, disk), isMounted: placesOf(id).length > 0, ...(disk && { disk }) };
  };
}

/** "system disk nvme0n1". */
export const diskTitle = ({ id, use }: NamedDisk): string =>
  use === 'system' ? `system disk ${id}` : use === 'volume' ? `pod volume ${id}` : `disk ${id}`;

/** What identifies the disk for somebody who has to replace it. */
export function diskEvidence({ disk }: NamedDisk): readonly { label: string; text: string }[] {
  const text = [disk?.model, disk?.serial && `serial ${disk.serial}`].filter(Boolean).join(', ');
  return text === '' ? [] : [{ label: 'disk', text }];
}
