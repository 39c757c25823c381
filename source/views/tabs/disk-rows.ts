import { formatBytes } from '../../domain/base/bytes.ts';
import { joinFirst } from '../../domain/base/count-text.ts';
import {
  type DiskHealth,
  type DiskView,
  type DiskVolume,
  getUnpartitionedBytes,
  hasVolumeProblem,
  type VolumeStatus,
} from '../../domain/cluster/nodes/disks.ts';
import type { FileSystem, FullnessLevel } from '../../domain/talos/file-systems.ts';
import { shortenHashes, unknownText } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow } from '../sheet.ts';
import type { Tone } from '../tone.ts';

export const diskSizeText = (bytes: number | null): string => (bytes === null ? unknownText : formatBytes(bytes));

/** talosctl rounds the sizes of a mount to 10 MB, so it gives a tiny one, such as efivarfs, as 0. */
const roundedAwayText = '<5 MB';

export const totalSpaceText = ({ totalBytes }: FileSystem): string =>
  totalBytes === 0 ? roundedAwayText : diskSizeText(totalBytes);

export const availableSpaceText = ({ availableBytes, usedPercent }: FileSystem): string =>
  availableBytes === 0 && usedPercent !== 100 ? roundedAwayText : diskSizeText(availableBytes);

interface FullnessStyle {
  readonly glyph: string;
  readonly text: string;
  readonly tone: Tone;
}

export const styleByFullness: Readonly<Record<NonNullable<FullnessLevel>, FullnessStyle>> = {
  filling: { glyph: '▲', text: 'is filling up', tone: 'warning' },
  full: { glyph: '✖', text: 'is nearly full', tone: 'blocked' },
};

export const usedPercentText = ({ usedPercent }: FileSystem): string =>
  usedPercent === null ? unknownText : `${Math.round(usedPercent)} %`;

/** Returns e.g. "50 %", or "▲ 87 %" if the file system is filling up. */
export function usedPercentCell(fileSystem: FileSystem): string {
  const { fullness } = fileSystem;
  return `${fullness === null ? '' : `${styleByFullness[fullness].glyph} `}${usedPercentText(fileSystem)}`;
}

/** Returns e.g. "/var", or "/var and 12 more". */
export function mountPointsText([first = unknownText, ...more]: readonly string[]): string {
  return joinFirst([shortenHashes(first), ...more], 1);
}

export const freeSpaceText = (fileSystem: FileSystem): string =>
  `${availableSpaceText(fileSystem)} of ${totalSpaceText(fileSystem)} free`;

/** The result is meant to be spread into a `SheetRow`. */
export function getMountPathProps(fileSystem: FileSystem | null): { readonly path?: string } {
  const path = fileSystem?.places[0];
  return path === undefined ? {} : { path };
}

export const diskColumns: readonly SheetColumn[] = [
  { title: 'DEVICE' },
  { title: 'SIZE', align: 'right' },
  { title: 'USED', align: 'right', meter: 'percent' },
  { title: 'TYPE', max: 24 },
  { title: 'MODEL, LABEL', grows: true },
  { title: 'MOUNTED ON', dropOrder: 1, max: 40 },
];

/** Returns e.g. "nvme, system", "sata hdd, read-only" or "of sda and 3 more". */
function diskTypeText({ transport, rotational, isCdrom, isSystem, readOnly, madeOf }: DiskView): string {
  const medium = isCdrom ? 'cd-rom' : rotational === true ? 'hdd' : null;
  const own = [transport, medium].filter((word) => word !== null).join(' ');
  const kind = madeOf.length === 0 ? own : `of ${joinFirst(madeOf, 1)}`;
  const labels = [kind, isSystem ? 'system' : '', readOnly ? 'read-only' : ''].filter((word) => word !== '');
  return labels.join(', ') || unknownText;
}

const optionalDetail = (label: string, text: string | null): readonly DetailLine[] =>
  text === null ? [] : [{ label, text }];

/** Unpartitioned space below this size is not reported, because aligning partitions leaves small gaps. */
const minUnpartitionedBytes = 1e9;

/** Returns e.g. "healthy, 38 °C, 12 % worn, on for 410 d". */
function diskHealthText({ isHealthy, message, temperature, wornPercent, hoursOn }: DiskHealth): string {
  return [
    isHealthy ? 'healthy' : '✖ failing',
    ...(message === null ? [] : [message]),
    ...(temperature === null ? [] : [`${temperature} °C`]),
    ...(wornPercent === null ? [] : [`${wornPercent} % worn`]),
    ...(hoursOn === null ? [] : [`on for ${hoursOn < 48 ? `${hoursOn} h` : `${Math.round(hoursOn / 24)} d`}`]),
  ].join(', ');
}

function diskDetails(disk: DiskView, noVolumesReason: string): readonly DetailLine[] {
  const { path, serial, wwid, busPath, volumes } = disk;
  const free = getUnpartitionedBytes(disk);
  return [
    { label: 'path', text: path, isMinor: true },
    ...optionalDetail('health', disk.health ? diskHealthText(disk.health) : null),
    ...optionalDetail('serial', serial),
    ...optionalDetail('WWID', wwid),
    ...optionalDetail('bus', busPath),
    ...optionalDetail('made of', disk.madeOf.join(', ') || null),
    ...(free === null || free < minUnpartitionedBytes
      ? []
      : [{ label: 'left', text: `${diskSizeText(free)} not partitioned` }]),
    ...optionalDetail('on it', volumes === null ? noVolumesReason : null),
  ];
}

function partitionDetails({ fileSystem }: DiskVolume): readonly DetailLine[] {
  if (fileSystem === null) return [];
  return [
    { label: 'mounted on', text: fileSystem.places.join(' ') },
    { label: 'space', text: freeSpaceText(fileSystem) },
  ];
}

function partitionRow(volume: DiskVolume, disk: DiskView, isLast: boolean): SheetRow {
  const { path, name, phase, content, bytes, fileSystem } = volume;
  const { fullness = null, places = [] } = fileSystem ?? {};
  const isReady = phase === null || phase === 'ready';
  const tone = fullness !== null ? styleByFullness[fullness].tone : isReady ? null : 'warning';
  return {
    key: `partition ${path}`,
    cells: [
      `${isLast ? '└─' : '├─'} ${path === disk.path ? 'whole disk' : path.replace(/^\/dev\//, '')}`,
      diskSizeText(bytes),
      fileSystem === null ? '' : usedPercentCell(fileSystem),
      content ?? unknownText,
      `${name ?? unknownText}${isReady ? '' : ` ▲ ${phase}`}`,
      fileSystem === null ? '' : mountPointsText(places),
    ],
    amounts: { USED: fileSystem?.usedPercent ?? null },
    depth: 1,
    text: places.join(' '),
    ...getMountPathProps(fileSystem),
    ...(tone === null ? {} : { tone }),
    details: () => partitionDetails(volume),
  };
}

/** A disk's row opens its fullest file system, because users want to look into that one. */
function findFullestFileSystem(volumes: readonly DiskVolume[]): FileSystem | null {
  const mounted = volumes.flatMap(({ fileSystem }) => fileSystem ?? []);
  return mounted.toSorted((a, b) => (b.usedPercent ?? 0) - (a.usedPercent ?? 0))[0] ?? null;
}

/** Lists each disk with its volumes below it. `noVolumesReason` is shown if the volumes were not reported. */
export function diskRows(disks: readonly DiskView[], noVolumesReason: string): readonly SheetRow[] {
  return disks.flatMap((disk) => {
    const { path, id, bytes, model, volumes } = disk;
    const on = volumes ?? [];
    return [
      {
        key: `disk ${path}`,
        cells: [id, diskSizeText(bytes), '', diskTypeText(disk), model ?? unknownText, ''],
        tone: disk.health?.isHealthy === false ? 'blocked' : 'bold',
        ...getMountPathProps(findFullestFileSystem(on)),
        details: () => diskDetails(disk, noVolumesReason),
      },
      ...on.map((volume, at) => partitionRow(volume, disk, at === on.length - 1)),
    ];
  });
}

export const volumeColumns: readonly SheetColumn[] = [
  { title: 'VOLUME' },
  { title: 'PHASE' },
  { title: 'SIZE', align: 'right' },
  { title: 'ENCRYPTED' },
  { title: 'TYPE', dropOrder: 1 },
  { title: 'LOCATION', grows: true },
];

/** Directories and volumes in memory cannot be encrypted by Talos. */
const encryptableVolumeTypes: readonly (string | null)[] = ['partition', 'disk', null];

/** Returns e.g. "luks2" or "no", or a placeholder if the volume does not exist or cannot be encrypted. */
function encryptionText({ encryption, phase, type }: VolumeStatus): string {
  if (encryption !== null) return encryption;
  return phase === 'ready' && encryptableVolumeTypes.includes(type) ? 'no' : unknownText;
}

export const volumeProblemGlyph = ({ phase, error }: VolumeStatus): '✖' | '▲' =>
  phase === 'failed' || error !== null ? '✖' : '▲';

export const volumeProblemTone = (volume: VolumeStatus): 'blocked' | 'warning' =>
  volumeProblemGlyph(volume) === '✖' ? 'blocked' : 'warning';

/** An error takes the place of the location in the row. */
function volumeStatusDetails({ path, device, error }: VolumeStatus): readonly DetailLine[] {
  return [
    ...optionalDetail('why', error).map((detail) => ({ ...detail, tone: 'blocked' as const })),
    ...optionalDetail('location', path),
    ...(device === null || device === path ? [] : [{ label: 'mounted', text: `as ${device}` }]),
  ];
}

function volumeStatusRow(volume: VolumeStatus): SheetRow {
  const { name, phase, type, path, bytes, error } = volume;
  const isHealthy = !hasVolumeProblem(volume);
  return {
    key: `volume ${name}`,
    cells: [
      name,
      isHealthy ? phase : `${volumeProblemGlyph(volume)} ${phase}`,
      diskSizeText(bytes),
      encryptionText(volume),
      type ?? unknownText,
      error ?? path ?? unknownText,
    ],
    ...(isHealthy ? {} : { tone: volumeProblemTone(volume) }),
    details: () => volumeStatusDetails(volume),
  };
}

/** Volumes with problems come first, then volumes on a disk, then directories. */
export function volumeRows(volumes: readonly VolumeStatus[]): readonly SheetRow[] {
  const rank = (volume: VolumeStatus): number => (hasVolumeProblem(volume) ? 0 : volume.path === null ? 2 : 1);
  return volumes.toSorted((a, b) => rank(a) - rank(b)).map(volumeStatusRow);
}
