import {
  buildDiskViews,
  type DiskView,
  hasVolumeProblem,
  isContainerMetaVolume,
  type VolumeStatus,
} from '../../domain/disks.ts';
import { type FileSystem, getFullnessExemption, listFileSystems } from '../../domain/file-systems.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { isAtLeastMinor } from '../../domain/minors.ts';
import type { NodeRecord } from '../../domain/node.ts';
import { pluralize } from '../../domain/words.ts';
import type { Detail, Section, SheetColumn, SheetRow } from '../sheet.ts';
import { explainMissingValue } from '../words.ts';
import {
  diskColumns,
  diskRows,
  marksOfFullness,
  mountPath,
  percentText,
  placesText,
  roomText,
  sizeText,
  usedText,
  volumeColumns,
  volumeProblemGlyph,
  volumeProblemTone,
  volumeRows,
} from './disk-rows.ts';
import type { TabDefinition, TabInput } from './tab.ts';
import { type PartRequest, want, wantedKey } from './wanted.ts';

const mountColumns: readonly SheetColumn[] = [
  { title: 'MOUNTED ON', grows: true, max: 44, isName: true },
  { title: 'USED', align: 'right' },
  { title: 'SIZE', align: 'right' },
  { title: 'AVAILABLE', align: 'right' },
  { title: 'FILESYSTEM', dropOrder: 1, max: 40 },
];

const unassessedReasonTexts = {
  image: 'Read-only images are always full.',
  overlay: 'An overlay shares the space of the file system below it.',
} as const;

function mountRow(fileSystem: FileSystem): SheetRow {
  const { device, places, totalBytes, availableBytes, fullness } = fileSystem;
  const reason = getFullnessExemption(fileSystem);
  const tone = fullness !== null ? marksOfFullness[fullness].tone : reason === null ? null : 'dim';
  return {
    key: `mount ${device} ${places[0] ?? ''}`,
    cells: [placesText(places), usedText(fileSystem), sizeText(totalBytes), sizeText(availableBytes), device],
    words: places.join(' '),
    ...mountPath(fileSystem),
    ...(tone === null ? {} : { tone }),
    details: () => [
      { label: 'mounted', text: places.join(' ') },
      { label: 'device', text: device },
      { label: 'used', text: `${usedText(fileSystem)}, ${roomText(fileSystem)}` },
      ...(reason === null ? [] : [{ label: null, text: unassessedReasonTexts[reason] }]),
    ],
  };
}

const mountRows = (fileSystems: readonly FileSystem[]): readonly SheetRow[] => fileSystems.map(mountRow);

interface StorageData {
  /** Each list is null if the node has not reported it. */
  readonly disks: readonly DiskView[] | null;
  readonly volumes: readonly VolumeStatus[] | null;
  readonly fileSystems: readonly FileSystem[] | null;
}

function getStorageData({ read, node }: TabInput): StorageData {
  const mounts = getLastValue(read('mounts').loaded);
  const table = getLastValue(read('diskTable').loaded);
  const disks = getLastValue(read('disks').loaded) ?? table?.disks ?? null;
  const volumes =
    getLastValue(read('volumes').loaded)?.filter(
      (one) => !(hasVolumeProblem(one) && isContainerMetaVolume(node, one)),
    ) ?? null;
  const fileSystems = mounts && listFileSystems(mounts);
  const systemDisk = getLastValue(read('systemDisk').loaded) ?? table?.systemDisk ?? null;
  const partitions = getLastValue(read('partitions').loaded);
  const health = getLastValue(read('diskHealth').loaded);
  return {
    disks: disks && buildDiskViews({ disks, systemDisk, partitions, volumes, fileSystems, health }),
    volumes,
    fileSystems,
  };
}

const asResources = [want('disks'), want('systemDisk'), want('partitions'), want('volumes')];
const asTable = [want('diskTable')];

/** Talos before 1.8 only has a simple table of disks. If the version is unknown, request both. */
function diskParts(node: NodeRecord | null): readonly PartRequest[] {
  const version = (node && getLastValue(node.facts.version)?.talosVersion) ?? null;
  const hasResources = isAtLeastMinor('1.8', version);
  if (hasResources === null) return [...asResources, ...asTable];
  if (isAtLeastMinor('1.15', version)) return [...asResources, want('diskHealth')];
  return hasResources ? asResources : asTable;
}

/** Returns e.g. "1 disk, 1 TB · /var 50 % used, 500 GB of 998 GB free". */
function summaryText({ disks, fileSystems }: StorageData): string {
  // Skip composed devices, which have no space of their own, and drives without a medium.
  const real = disks?.filter(({ madeOf, bytes }) => madeOf.length === 0 && bytes !== 0) ?? [];
  const total = real.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
  const own = disks === null ? [] : [`${pluralize(real.length, 'disk')}, ${sizeText(total)}`];
  const ephemeral = fileSystems?.find(({ places }) => places[0] === '/var');
  const room = ephemeral ? [`/var ${percentText(ephemeral)} used, ${roomText(ephemeral)}`] : [];
  return [...own, ...room].join(' · ') || 'disks';
}

/** Further problems appear only at the top of their tables. */
const maxNotesPerKind = 3;

function fillingNote(fileSystem: FileSystem): readonly Detail[] {
  const { fullness, places, usedPercent } = fileSystem;
  if (fullness === null) return [];
  const { glyph, words, tone } = marksOfFullness[fullness];
  const room = `${percentText(fileSystem)} used, ${roomText(fileSystem)}`;
  const state = Math.round(usedPercent ?? 0) < 100 ? words : 'is full';
  return [{ label: null, text: `${glyph} ${places[0]} ${state}: ${room}`, tone }];
}

function failingNote({ id, health }: DiskView): Detail {
  const reason = health?.message ? `: ${health.message}` : '';
  return { label: null, text: `✖ disk ${id} reports that it is failing (SMART)${reason}`, tone: 'bad' };
}

function volumeProblemNote(volume: VolumeStatus): Detail {
  const { name, phase, error } = volume;
  const reason = error === null ? '' : `, ${error}`;
  return {
    label: null,
    text: `${volumeProblemGlyph(volume)} volume ${name}: ${phase}${reason}`,
    tone: volumeProblemTone(volume),
  };
}

/** Warns about failing disks, file systems that are filling up, and volumes that are not ready. */
function storageProblemNotes({ disks, fileSystems, volumes }: StorageData): readonly Detail[] {
  const failing = (disks ?? []).filter(({ health }) => health?.isHealthy === false).map(failingNote);
  const filling = (fileSystems ?? []).flatMap(fillingNote);
  const troubled = (volumes ?? []).filter(hasVolumeProblem).map(volumeProblemNote);
  return [
    ...failing.slice(0, maxNotesPerKind),
    ...filling.slice(0, maxNotesPerKind),
    ...troubled.slice(0, maxNotesPerKind),
  ];
}

const volumeSection = (volumes: readonly VolumeStatus[]): Section => ({
  key: 'volumes',
  title: 'Talos volumes',
  columns: volumeColumns,
  rows: volumeRows(volumes),
  from: [wantedKey('volumes')],
  none: 'no volumes',
});

function buildSections({ disks, volumes, fileSystems }: StorageData, { node, read }: TabInput): readonly Section[] {
  const parts = diskParts(node);
  const noVolumesReason =
    parts === asTable
      ? 'not reported before Talos 1.8; see the mounts below'
      : explainMissingValue(read('partitions').loaded, node).text;
  return [
    {
      key: 'disks',
      title: 'Disks',
      columns: diskColumns,
      rows: diskRows(disks ?? [], noVolumesReason),
      from: parts.map(({ part }) => wantedKey(part)),
      none: 'no disks',
    },
    {
      key: 'mounts',
      title: 'Mounts',
      columns: mountColumns,
      rows: mountRows(fileSystems ?? []),
      from: [wantedKey('mounts')],
      none: 'nothing is mounted',
    },
    ...(parts === asTable ? [] : [volumeSection(volumes ?? [])]),
  ];
}

/** This tab shows disks with their contents, mounted file systems with their usage, and Talos volumes. */
export const disksTab: TabDefinition = {
  everyMs: 30_000,
  parts: (_, node) => [want('mounts'), ...diskParts(node)],
  sheet(input) {
    const storage = getStorageData(input);
    return {
      summary: summaryText(storage),
      sections: buildSections(storage, input),
      notes: storageProblemNotes(storage),
    };
  },
  json(input) {
    const { disks, volumes, fileSystems } = getStorageData(input);
    return { disks, troubledVolumes: volumes?.filter(hasVolumeProblem) ?? null, volumes, mounts: fileSystems };
  },
};
