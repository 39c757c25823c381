import { pluralize } from '../../domain/base/count-text.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import {
  buildDiskViews,
  type DiskView,
  hasVolumeProblem,
  isContainerMetaVolume,
  type VolumeStatus,
} from '../../domain/cluster/nodes/disks.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { type FileSystem, getFullnessExemption, listFileSystems } from '../../domain/talos/file-systems.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import { explainMissingValue } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import {
  availableSpaceText,
  diskColumns,
  diskRows,
  diskSizeText,
  freeSpaceText,
  getMountPathProps,
  mountPointsText,
  styleByFullness,
  totalSpaceText,
  usedPercentCell,
  usedPercentText,
  volumeColumns,
  volumeProblemGlyph,
  volumeProblemTone,
  volumeRows,
} from './disk-rows.ts';
import { getReadingRequestKey, type ReadingRequest, readingRequest } from './reading-requests.ts';
import type { TabDefinition, TabInput } from './tab.ts';

const mountColumns: readonly SheetColumn[] = [
  { title: 'MOUNTED ON', grows: true, max: 44, isName: true },
  { title: 'USED', align: 'right', meter: 'percent' },
  { title: 'SIZE', align: 'right' },
  { title: 'AVAILABLE', align: 'right' },
  { title: 'FILESYSTEM', dropOrder: 1, max: 40 },
];

const unassessedReasonTexts = {
  image: 'Read-only images are always full.',
  overlay: 'An overlay shares the space of the file system below it.',
} as const;

function mountRow(fileSystem: FileSystem): SheetRow {
  const { device, places, fullness } = fileSystem;
  const reason = getFullnessExemption(fileSystem);
  const tone = fullness !== null ? styleByFullness[fullness].tone : reason === null ? null : 'dim';
  return {
    key: `mount ${device} ${places[0] ?? ''}`,
    cells: [
      mountPointsText(places),
      usedPercentCell(fileSystem),
      totalSpaceText(fileSystem),
      availableSpaceText(fileSystem),
      device,
    ],
    amounts: { USED: reason === null ? fileSystem.usedPercent : null },
    text: places.join(' '),
    ...getMountPathProps(fileSystem),
    ...(tone === null ? {} : { tone }),
    details: () => [
      { label: 'mounted on', text: places.join(' ') },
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
      (volume) => !(hasVolumeProblem(volume) && isContainerMetaVolume(node, volume)),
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

const diskResourceReadings = [
  readingRequest('disks'),
  readingRequest('systemDisk'),
  readingRequest('partitions'),
  readingRequest('volumes'),
];
const legacyDiskTableReadings = [readingRequest('diskTable')];

/** Talos before 1.8 only has a simple table of disks. If the version is unknown, request both. */
function selectDiskReadings(node: NodeRecord | null): readonly ReadingRequest[] {
  const version = node ? getTalosVersion(node) : null;
  const hasResources = hasFeature('diskResources', version);
  if (hasResources === null) return [...diskResourceReadings, ...legacyDiskTableReadings];
  if (hasFeature('diskHealth', version)) return [...diskResourceReadings, readingRequest('diskHealth')];
  return hasResources ? diskResourceReadings : legacyDiskTableReadings;
}

/** Returns e.g. "1 disk, 1 TB · /var 50 % used, 500 GB of 998 GB free". */
function summaryText({ disks, fileSystems }: StorageData): string {
  // Skip devices made of other devices, which have no space of their own, and drives without a medium.
  const physical = disks?.filter(({ madeOf, bytes }) => madeOf.length === 0 && bytes !== 0) ?? [];
  const total = physical.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0);
  const own = disks === null ? [] : [`${pluralize(physical.length, 'disk')}, ${diskSizeText(total)}`];
  const ephemeral = fileSystems?.find(({ places }) => places[0] === '/var');
  const spaceText = ephemeral ? [`/var ${usedPercentText(ephemeral)} used, ${freeSpaceText(ephemeral)}`] : [];
  return [...own, ...spaceText].join(' · ') || 'disks';
}

/** At most this many problems of each kind get a note. The rest appear only at the top of their tables. */
const maxNotesPerKind = 3;

function fullnessNotes(fileSystem: FileSystem): readonly DetailLine[] {
  const { fullness, places, usedPercent } = fileSystem;
  if (fullness === null) return [];
  const { glyph, text, tone } = styleByFullness[fullness];
  const spaceText = `${usedPercentText(fileSystem)} used, ${freeSpaceText(fileSystem)}`;
  const state = Math.round(usedPercent ?? 0) < 100 ? text : 'is full';
  return [{ label: null, text: `${glyph} ${places[0]} ${state}: ${spaceText}`, tone }];
}

function failingDiskNote({ id, health }: DiskView): DetailLine {
  const reason = health?.message ? `: ${health.message}` : '';
  return { label: null, text: `✖ disk ${id} reports that it is failing (SMART)${reason}`, tone: 'blocked' };
}

function volumeProblemNote(volume: VolumeStatus): DetailLine {
  const { name, phase, error } = volume;
  const reason = error === null ? '' : `, ${error}`;
  return {
    label: null,
    text: `${volumeProblemGlyph(volume)} volume ${name}: ${phase}${reason}`,
    tone: volumeProblemTone(volume),
  };
}

/** Warns about failing disks, file systems that are filling up, and volumes that are not ready. */
function storageProblemNotes({ disks, fileSystems, volumes }: StorageData): readonly DetailLine[] {
  const failing = (disks ?? []).filter(({ health }) => health?.isHealthy === false).map(failingDiskNote);
  const filling = (fileSystems ?? []).flatMap(fullnessNotes);
  const unhealthy = (volumes ?? []).filter(hasVolumeProblem).map(volumeProblemNote);
  return [
    ...failing.slice(0, maxNotesPerKind),
    ...filling.slice(0, maxNotesPerKind),
    ...unhealthy.slice(0, maxNotesPerKind),
  ];
}

const volumeSection = (volumes: readonly VolumeStatus[]): SheetSection => ({
  key: 'volumes',
  title: 'Talos volumes',
  columns: volumeColumns,
  rows: volumeRows(volumes),
  from: [getReadingRequestKey('volumes')],
  none: 'no volumes',
});

function buildSections(
  { disks, volumes, fileSystems }: StorageData,
  { node, read }: TabInput,
): readonly SheetSection[] {
  const parts = selectDiskReadings(node);
  const noVolumesReason =
    parts === legacyDiskTableReadings
      ? 'not reported before Talos 1.8; see the mounts below'
      : explainMissingValue(read('partitions').loaded, node).text;
  return [
    {
      key: 'disks',
      title: 'Disks',
      columns: diskColumns,
      rows: diskRows(disks ?? [], noVolumesReason),
      from: parts.map(({ reading }) => getReadingRequestKey(reading)),
      none: 'no disks',
    },
    {
      key: 'mounts',
      title: 'Mounts',
      columns: mountColumns,
      rows: mountRows(fileSystems ?? []),
      from: [getReadingRequestKey('mounts')],
      none: 'nothing is mounted',
    },
    ...(parts === legacyDiskTableReadings ? [] : [volumeSection(volumes ?? [])]),
  ];
}

/** This tab shows disks with their contents, mounted file systems with their usage, and Talos volumes. */
export const disksTab: TabDefinition = {
  everyMs: 30_000,
  facts: ['version'],
  readings: (_, node) => [readingRequest('mounts'), ...selectDiskReadings(node)],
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
