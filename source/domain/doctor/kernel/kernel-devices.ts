import { getLastList, getLastValue } from '../../base/loaded.ts';
import type { Disk } from '../../cluster/nodes/disks.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { type KernelMessage, memoizeByLog } from './kernel-log.ts';

/**
 * Talos or etcd needs a `system` disk. A `volume` is attached over the network for a pod. `media` is a CD-ROM, an image,
 * a boot flash or a BMC's virtual drive, whose errors are normal.
 */
export type DiskPurpose = 'system' | 'data' | 'volume' | 'media';

export interface IdentifiedDisk {
  /** The disk's name, e.g. "nvme0n1", or the port, e.g. "ata3", if the disk is unknown. */
  readonly id: string;
  readonly use: DiskPurpose;
  readonly isMounted: boolean;
  /** The names of Talos' volumes on it. They stay ready if the disk goes away, while `mounts` omits them. */
  readonly volumes: readonly string[];
  /** Missing if Talos does not currently list the disk. */
  readonly disk?: Disk;
}

/** Without these volumes, Talos does not run its services. */
export const systemVolumeNames: readonly string[] = ['EPHEMERAL', 'STATE', 'ETCD'];

/** Talos' services need the rest of /var. Any other file system below it holds only the data of applications. */
export const isDataMount = (place: string): boolean =>
  place.startsWith('/var/') && !/^\/var\/(?:lib|lib\/(?:etcd|containerd|kubelet)|log|run|system)$/.test(place);

/** Returns "nvme0n1" for "/dev/nvme0n1p4", and "sda" for "sda6". */
const getParentDiskId = (device: string): string =>
  device
    .replace('/dev/', '')
    .replace(/(?<=\d)p\d+$/, '')
    .replace(/(?<=^(?:[hsv]|xv)d[a-z]+)\d+$/, '');

/** Reads from the log how devices were attached, because they may be gone by now. */
const parseDeviceAttachments = memoizeByLog((messages: readonly KernelMessage[]) => {
  /** This maps a SCSI address such as "5:0:0:1" to a disk name. */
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

/** Finds the disks that Talos runs from, including encrypted or RAID devices that are built on them. */
function findSystemDiskIds(
  { getReading }: Pick<DiagnosedNode, 'getReading'>,
  disks: readonly Disk[],
): ReadonlySet<string> {
  const ids = [
    getLastValue(getReading('systemDisk')),
    ...getLastList(getReading('volumes')).flatMap(({ name, path, device }) =>
      systemVolumeNames.includes(name) ? [path, device] : [],
    ),
    ...getLastList(getReading('mounts')).flatMap(({ place, device }) =>
      place.startsWith('/var') && !isDataMount(place) ? device : [],
    ),
  ].flatMap((device) => (device ? getParentDiskId(device) : []));
  const above = disks.filter(({ madeOf }) => madeOf.some((disk) => ids.includes(getParentDiskId(disk))));
  return new Set([...ids, ...above.map(({ id }) => id)]);
}

/** Old Talos versions list no volumes, but log the task that cannot mount it. */
export function isEphemeralDevice(device: string, { getReading }: Pick<DiagnosedNode, 'getReading'>): boolean {
  const paths = [
    ...getLastList(getReading('volumes')).flatMap((volume) =>
      volume.name === 'EPHEMERAL' ? [volume.path, volume.device] : [],
    ),
    ...getLastList(getReading('mounts')).flatMap((mount) => (mount.place === '/var' ? mount.device : [])),
  ];
  return paths.length > 0
    ? paths.includes(`/dev/${device}`)
    : getLastList(getReading('kernelLog')).some((line) => /mountEphemeralPartition \S+ failed/.test(line));
}

const isNetworkDisk = ({ transport, model, busPath }: Disk): boolean =>
  transport === 'iscsi' || model === 'VIRTUAL-DISK' || /\/session\d|nvme-fabrics/.test(busPath ?? '');

/** The models of attachable volumes. A raw one has no mount that would show its pod. */
const cloudVolumePattern = /^(?:Amazon Elastic Block Store|PersistentDisk|nvme_card-pd|(?:Block)?Volume)$/;

/** A USB port that could not be resolved to a disk, such as "2-1", holds some other kind of device. */
const mediaPattern = /^(?:sr|fd|loop|z?ram|mtdblock)\d|^mmcblk\d+(?:boot|rpmb)|^\d+-/;

const isPodMount = (place: string): boolean => place.startsWith('/var/lib/kubelet/');

/** A file system is a little smaller than its disk. */
const isAboutSize = (size: number, diskBytes: number | null): boolean =>
  diskBytes !== null && Math.abs(size - diskBytes) <= diskBytes / 10;

/** The resolver accepts a partition, a controller ("nvme0", "mmc0"), a port ("ata3", "2-1") or a SCSI address. */
export function createDiskResolver(
  diagnosed: Pick<DiagnosedNode, 'getReading'>,
  messages: readonly KernelMessage[],
): (device: string) => IdentifiedDisk {
  const disks = getLastList(diagnosed.getReading('disks'));
  const mounts = getLastList(diagnosed.getReading('mounts'));
  const system = findSystemDiskIds(diagnosed, disks);
  const { names, remote, hasLostIscsi } = parseDeviceAttachments(messages);

  const listMountPoints = (id: string): readonly string[] =>
    mounts.filter(({ device }) => getParentDiskId(device) === id).map(({ place }) => place);

  // The lines about a disk's attachment may already have dropped out of the log.
  const wasRemote = (id: string): boolean =>
    remote.has(id) || (hasLostIscsi && id.startsWith('sd') && ![...names.values()].includes(id));

  const listVolumes = (id: string): readonly string[] =>
    getLastList(diagnosed.getReading('volumes'))
      .filter(({ path, device }) =>
        [path, device].some((devicePath) => devicePath && getParentDiskId(devicePath) === id),
      )
      .map(({ name }) => name);

  /** An encrypted volume is mounted under a mapper name that Talos does not list, so only the sizes connect the two. */
  const isMappedForPod = ({ id, bytes }: Disk): boolean =>
    disks.some((disk) => disk.id.startsWith('dm-') && disk.madeOf.includes(id)) &&
    mounts.some(
      (mount) =>
        /^\/dev\/(?:mapper\/|dm-)/.test(mount.device) &&
        isPodMount(mount.place) &&
        isAboutSize(mount.totalBytes ?? 0, bytes),
    );

  function isPodVolume(id: string, disk: Disk | undefined): boolean {
    if (disk ? isNetworkDisk(disk) : wasRemote(id)) return true;
    if (listVolumes(id).length > 0) return false;
    if (/^(?:rbd|nbd|drbd|ublkb|zd|dm-|connection)/.test(id)) return true;
    const mountPoints = listMountPoints(id);
    if (mountPoints.length > 0) return mountPoints.every(isPodMount);
    return disk !== undefined && isRawPodVolume(disk);
  }

  function isRawPodVolume(disk: Disk): boolean {
    // With multipath, the path no longer shows the transport, and some local disks have it too.
    const isFabric =
      disk.busPath?.includes('nvme-subsystem') &&
      !messages.some(({ text }) => text.startsWith(`nvme ${disk.id.replace(/n\d+$/, '')}: pci function`));
    return isFabric || cloudVolumePattern.test(disk.model ?? '') || isMappedForPod(disk);
  }

  function getPurpose(id: string, disk: Disk | undefined): DiskPurpose {
    if (system.has(id)) return 'system';
    // An empty card reader has no size, but neither has an NVMe disk whose controller has died.
    const isEmpty = disk?.bytes === 0 && !id.startsWith('nvme');
    if (mediaPattern.test(id) || disk?.isCdrom || disk?.readOnly || isEmpty) return 'media';
    return isPodVolume(id, disk) ? 'volume' : 'data';
  }

  return (device) => {
    const id =
      disks.find((candidate) => candidate.id === device)?.id ??
      disks.find(({ busPath }) => `${busPath}/`.includes(`/${device}/`))?.id ??
      names.get(device) ??
      getParentDiskId(device.replace(/^nvme\d+$/, '$&n1').replace(/^mmc(\d+)$/, 'mmcblk$1'));
    const disk = disks.find((candidate) => candidate.id === id);
    return {
      id,
      use: getPurpose(id, disk),
      isMounted: listMountPoints(id).length > 0,
      volumes: listVolumes(id),
      ...(disk && { disk }),
    };
  };
}

/** Returns a label such as "system disk nvme0n1". */
export const formatDiskLabel = ({ id, use }: IdentifiedDisk): string =>
  use === 'system' ? `system disk ${id}` : use === 'volume' ? `pod volume ${id}` : `disk ${id}`;

/** Returns the model and serial number, which help whoever has to replace the disk. */
export function buildDiskEvidence({ disk }: IdentifiedDisk): readonly { label: string; text: string }[] {
  const text = [disk?.model, disk?.serial && `serial ${disk.serial}`].filter(Boolean).join(', ');
  return text === '' ? [] : [{ label: 'disk', text }];
}
