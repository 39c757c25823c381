import { formatNameList, pluralize } from '../../base/count-text.ts';
import type { ReadingValues } from '../../base/freshness.ts';
import { getLastList, getLoadError } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import type { DiskHealth } from '../../cluster/nodes/disks.ts';
import { declareNodeCheck, type NodeCheckDeclaration, type ReadingLookup } from '../declaration.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { FindingDraft, Findings } from '../finding.ts';
import { buildDiskEvidence, createDiskResolver, formatDiskLabel } from '../kernel/kernel-devices.ts';
import { declareFeatureCheck } from '../optional-features.ts';

/** A failing disk may still work, so it explains no other finding. */
function buildSmartFinding({ id, message }: DiskHealth, diagnosed: DiagnosedNode): FindingDraft {
  const disk = createDiskResolver(diagnosed, [])(id);
  return {
    name: 'disk',
    key: `smart:${id}`,
    subject: { kind: 'disk', name: id },
    severity: 'bad',
    isAlone: true,
    text: withDetails(`${formatDiskLabel(disk)} reports that it is failing (SMART)`, message),
    next: 'Back up the disk’s data now, then replace the disk.',
    evidence: buildDiskEvidence(disk),
  };
}

const replaceDiskAdvice = 'Back up the data now. Then check the missing disk and its cable, and replace the disk.';

/** Talos also calls an array "rebuilding" during a routine scrub, so only its members count. */
function findArrayProblem({
  name,
  wanted,
  inSync,
  isRecovering,
  error,
}: ReadingValues['raidArrays'][number]): Findings {
  const common = { name: 'raid', key: `raid:${name}` } as const;
  if (inSync.length >= wanted) {
    const next = `Check the RAIDArrayConfig ${name}, and that its disks are attached.`;
    return error !== null && { ...common, text: withDetails(`the RAID array ${name} does not work`, error), next };
  }
  return {
    ...common,
    text: withDetails(`the RAID array ${name} is degraded`, `${inSync.length} of ${wanted} disks have its data`),
    next: isRecovering ? 'The array is being rebuilt. Leave the node running until that is done.' : replaceDiskAdvice,
    evidence: inSync.length > 0 ? [{ label: 'in sync', text: formatNameList(inSync) }] : [],
  };
}

/** The values of `lv_health_status` that mean a lost disk (man lvmraid). A scrub's mismatches are often harmless. */
const faultsByHealth: Readonly<Record<string, string>> = {
  partial: 'one of its disks is missing',
  'refresh needed': 'a write to one of its disks has failed',
};

function findLogicalVolumeProblem({ name, health }: ReadingValues['logicalVolumes'][number]): Findings {
  const fault = faultsByHealth[health];
  if (fault === undefined) return null;
  const text = withDetails(`the LVM volume ${name} is degraded`, fault);
  return { name: 'raid', key: `lvm:${name}`, text, next: replaceDiskAdvice };
}

/** An array or a volume group that was made by another program has no document. */
const hasVolumeOn = (devicePrefix: string) => (getReading: ReadingLookup) =>
  getLastList(getReading('volumes')).some(({ path }) => path?.startsWith(devicePrefix));

export const diskHealthChecks: readonly NodeCheckDeclaration[] = [
  declareNodeCheck({
    name: 'disk health',
    command: 'get smartstatuses',
    reading: 'diskHealth',
    // Talos reports no SMART status before version 1.15.
    appliesTo: ({ getReading }) => getLoadError(getReading('diskHealth'))?.kind !== 'unimplemented',
    findings: (disks, diagnosed) => disks.map((disk) => !disk.isHealthy && buildSmartFinding(disk, diagnosed)),
    summary: (disks) => `${pluralize(disks.length, 'disk')} healthy`,
  }),
  declareFeatureCheck({
    name: 'RAID arrays',
    command: 'get mdarraystatuses',
    reading: 'raidArrays',
    documents: ['RAIDArrayConfig'],
    isInUse: hasVolumeOn('/dev/md'),
    findings: (arrays) => arrays.map(findArrayProblem),
    summary: (arrays) => `${pluralize(arrays.length, 'array')} complete`,
  }),
  declareFeatureCheck({
    name: 'LVM volumes',
    command: 'get lvmlogicalvolumestatuses',
    reading: 'logicalVolumes',
    documents: ['LVMVolumeGroupConfig', 'LVMLogicalVolumeConfig'],
    isInUse: hasVolumeOn('/dev/dm-'),
    findings: (volumes) => volumes.map(findLogicalVolumeProblem),
    summary: (volumes) => `${pluralize(volumes.length, 'volume')} without a reported fault`,
  }),
];
