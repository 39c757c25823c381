import { formatBytes } from '../../domain/bytes.ts';
import {
  type DiskHealth,
  type DiskView,
  type DiskVolume,
  getUnpartitionedBytes,
  hasVolumeProblem,
  type VolumeStatus,
} from '../../domain/disks.ts';
import type { FileSystem, FullnessLevel } from '../../domain/file-systems.ts';
import { joinFirst } from '../../domain/words.ts';
import type { Detail, SheetColumn, SheetRow, SheetTone } from '../sheet.ts';
import { shortHashes, unknown } from '../words.ts';

export const sizeText = (bytes: number | null): string => (bytes === null ? unknown : formatBytes(bytes));

interface Mark {
  readonly glyph: string;
  readonly words: string;
  readonly tone: SheetTone;
}

export const marksOfFullness: Readonly<Record<NonNullable<FullnessLevel>, Mark>> = {
  filling: { glyph: '▲', words: 'is filling up', tone: 'warning' },
  full: { glyph: '✖', words: 'is nearly full', tone: 'bad' },
};

export const percentText = ({ usedPercent }: FileSystem): string =>
  usedPercent === null ? unknown : `${Math.round(usedPercent)} %`;

/** Returns e.g. "50 %", or "▲ 87 %" if the file system is filling up. */
export function usedText(fileSystem: FileSystem): string {
  const { fullness } = fileSystem;
  return `${fullness === null ? '' : `${marksOfFullness[fullness].glyph} `}${percentText(fileSystem)}`;
}

/** Returns e.g. "/var", or "/var +12" if there are twelve more mount points. */
export function placesText([first = unknown, ...more]: readonly string[]): string {
  return more.length === 0 ? shortHashes(first) : `${shortHashes(first)} +${more.length}`;
}

export const roomText = ({ totalBytes, availableBytes }: FileSystem): string =>
  `${sizeText(availableBytes)} of ${sizeText(totalBytes)} free`;

/** The result is meant to be spread into a `SheetRow`. */
export function mountPath(fileSystem: FileSystem | null): { readonly path?: string } {
  const path = fileSystem?.places[0];
  return path === undefined ? {} : { path };
}

export const diskColumns: readonly SheetColumn[] = [
  { title: 'DEVICE' },
  { title: 'SIZE', align: 'right' },
  { title: 'USED', align: 'right' },
  { title: 'TYPE', max: 24 },
  { title: 'MODEL, LABEL', grows: true },
  { title: 'MOUNTED ON', dropOrder: 1, max: 40 },
];

/** Returns e.g. "nvme, system", "sata hdd, read-only" or "of sda and 3 more". */
function typeText({ transport, rotational, isCdrom, isSystem, readOnly, madeOf }: DiskView): string {
  const medium = isCdrom ? 'cd-rom' : rotational === true ? 'hdd' : null;
  const own = [transport, medium].filter((word) => word !== null).join(' ');
  const kind = madeOf.length === 0 ? own : `of ${joinFirst(madeOf, 1)}`;
  const labels = [kind, isSystem ? 'system' : '', readOnly ? 'read-only' : ''].filter((word) => word !== '');
  return labels.join(', ') || unknown;
}

const optionalDetail = (label: string, text: string | null): readonly Detail[] =>
  text === null ? [] : [{ label, text }];

/** Less unpartitioned space is not reported, because aligning partitions leaves small gaps. */
const worthTelling = 1e9;

/** Returns e.g. "healthy, 38 °C, 12 % worn, on for 410 d". */
function healthText({ isHealthy, message, temperature, wornPercent, hoursOn }: DiskHealth): string {
  return [
    isHealthy ? 'healthy' : '✖ failing',
    ...(message === null ? [] : [message]),
    ...(temperature === null ? [] : [`${temperature} °C`]),
    ...(wornPercent === null ? [] : [`${wornPercent} % worn`]),
    ...(hoursOn === null ? [] : [`on for ${hoursOn < 48 ? `${hoursOn} h` : `${Math.round(hoursOn / 24)} d`}`]),
  ].join(', ');
}

function diskDetails(disk: DiskView, noVolumesReason: string): readonly Detail[] {
  const { path, bytes, model, serial, wwid, busPath, volumes } = disk;
  const free = getUnpartitionedBytes(disk);
  return [
    { label: 'disk', text: `${path}, ${sizeText(bytes)}, ${typeText(disk)}` },
    ...optionalDetail('health', disk.health ? healthText(disk.health) : null),
    ...optionalDetail('model', model),
    ...optionalDetail('serial', serial),
    ...optionalDetail('WWID', wwid),
    ...optionalDetail('bus', busPath),
    ...optionalDetail('made of', disk.madeOf.join(', ') || null),
    ...(free === null || free < worthTelling ? [] : [{ label: 'left', text: `${sizeText(free)} not partitioned` }]),
    ...optionalDetail('on it', volumes === null ? noVolumesReason : null),
  ];
}

function volumeDetails({ path, name, phase, content, bytes, fileSystem }: DiskVolume): readonly Detail[] {
  return [
    { label: 'partition', text: `${path}, ${sizeText(bytes)}` },
    ...optionalDetail('label', name),
    ...optionalDetail('holds', content),
    ...optionalDetail('volume', phase === null ? null : `${phase}, as reported by Talos`),
    ...(fileSystem === null
      ? [{ label: 'mounted', text: 'no' }]
      : [
          { label: 'mounted', text: fileSystem.places.join(' ') },
          { label: 'used', text: `${usedText(fileSystem)}, ${roomText(fileSystem)}` },
        ]),
  ];
}

function volumeRow(volume: DiskVolume, disk: DiskView, isLast: boolean): SheetRow {
  const { path, name, phase, content, bytes, fileSystem } = volume;
  const { fullness = null, places = [] } = fileSystem ?? {};
  const isReady = phase === null || phase === 'ready';
  const tone = fullness !== null ? marksOfFullness[fullness].tone : isReady ? null : 'warning';
  return {
    key: `partition ${path}`,
    cells: [
      `${isLast ? '└─' : '├─'} ${path === disk.path ? 'whole disk' : path.replace(/^\/dev\//, '')}`,
      sizeText(bytes),
      fileSystem === null ? '' : usedText(fileSystem),
      content ?? unknown,
      `${name ?? unknown}${isReady ? '' : ` ▲ ${phase}`}`,
      fileSystem === null ? '' : placesText(places),
    ],
    depth: 1,
    words: places.join(' '),
    ...mountPath(fileSystem),
    ...(tone === null ? {} : { tone }),
    details: () => volumeDetails(volume),
  };
}

/** A disk's row opens its fullest file system, because users want to look into that one. */
function findFullestFileSystem(volumes: readonly DiskVolume[]): FileSystem | null {
  const mounted = volumes.flatMap(({ fileSystem }) => fileSystem ?? []);
  return mounted.toSorted((a, b) => (b.usedPercent ?? 0) - (a.usedPercent ?? 0))[0] ?? null;
}

/** Lists each disk with its volumes below it. `noVolumesReason` is shown if they were not reported. */
export function diskRows(disks: readonly DiskView[], noVolumesReason: string): readonly SheetRow[] {
  return disks.flatMap((disk) => {
    const { path, id, bytes, model, volumes } = disk;
    const on = volumes ?? [];
    return [
      {
        key: `disk ${path}`,
        cells: [id, sizeText(bytes), '', typeText(disk), model ?? unknown, ''],
        tone: disk.health?.isHealthy === false ? 'bad' : 'bold',
        ...mountPath(findFullestFileSystem(on)),
        details: () => diskDetails(disk, noVolumesReason),
      },
      ...on.map((volume, at) => volumeRow(volume, disk, at === on.length - 1)),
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
const encryptable: readonly (string | null)[] = ['partition', 'disk', null];

/** Returns e.g. "luks2" or "no", or a placeholder if the volume does not exist or cannot be encrypted. */
function encryptionText({ encryption, phase, type }: VolumeStatus): string {
  if (encryption !== null) return encryption;
  return phase === 'ready' && encryptable.includes(type) ? 'no' : unknown;
}

export const volumeProblemGlyph = ({ phase, error }: VolumeStatus): '✖' | '▲' =>
  phase === 'failed' || error !== null ? '✖' : '▲';

export const volumeProblemTone = (volume: VolumeStatus): 'bad' | 'warning' =>
  volumeProblemGlyph(volume) === '✖' ? 'bad' : 'warning';

function volumeStatusDetails(volume: VolumeStatus): readonly Detail[] {
  const { name, phase, type, path, device, bytes, error } = volume;
  const size = bytes === null ? '' : `, ${sizeText(bytes)}`;
  return [
    { label: 'volume', text: `${name}${type === null ? '' : `, a ${type}`}${size}` },
    { label: 'phase', text: phase },
    ...(error === null ? [] : [{ label: 'why', text: error, tone: 'bad' as const }]),
    { label: 'location', text: path ?? 'none' },
    ...(device === null || device === path ? [] : [{ label: 'mounted', text: `as ${device}` }]),
    { label: 'encrypted', text: encryptionText(volume) },
  ];
}

function volumeStatusRow(volume: VolumeStatus): SheetRow {
  const { name, phase, type, path, bytes, error } = volume;
  const isWell = !hasVolumeProblem(volume);
  return {
    key: `volume ${name}`,
    cells: [
      name,
      isWell ? phase : `${volumeProblemGlyph(volume)} ${phase}`,
      sizeText(bytes),
      encryptionText(volume),
      type ?? unknown,
      error ?? path ?? unknown,
    ],
    ...(isWell ? {} : { tone: volumeProblemTone(volume) }),
    details: () => volumeStatusDetails(volume),
  };
}

/** Volumes with problems come first, then volumes on a disk, then directories. */
export function volumeRows(volumes: readonly VolumeStatus[]): readonly SheetRow[] {
  const rank = (volume: VolumeStatus): number => (hasVolumeProblem(volume) ? 0 : volume.path === null ? 2 : 1);
  return volumes.toSorted((a, b) => rank(a) - rank(b)).map(volumeStatusRow);
}
