import { bytesText } from '../bytes.ts';
import { type DiskHealth, isNeverThere, isTroubled, type VolumeStatus } from '../disks.ts';
import { type FileSystem, listFileSystems } from '../file-systems.ts';
import { getLoadError, lastValue } from '../loaded.ts';
import type { NodeRecord } from '../node.ts';
import { counted } from '../words.ts';
import { buildNodeCheck, type DoctorCheck, type NodeFinding, toOurClock } from './finding.ts';
import { diskEvidence, diskFinder, diskTitle, systemVolumes } from './kernel-devices.ts';
import { isEnding } from './machine.ts';
import type { DiagnosedNode } from './patient.ts';

const sizeText = (bytes: number | null): string => (bytes === null ? '–' : bytesText(bytes));

/** Pod and user volumes hold no Talos data, and pod volumes are often meant to be nearly full. */
const ofPods = '/var/lib/kubelet/';
const ofUser = '/var/mnt/';

function fullFindings(fileSystem: FileSystem): readonly NodeFinding[] {
  const { fullness, places, usedPercent, availableBytes, totalBytes } = fileSystem;
  const [place = ''] = places;
  const isOfPod = place.startsWith(ofPods);
  if (fullness === null || (isOfPod && fullness !== 'full')) return [];
  const room = `${sizeText(availableBytes)} of ${sizeText(totalBytes)} free`;
  // This is a warning because the kubelet evicts pods before its own disk is full.
  const filling = place.startsWith(ofUser) ? 'notice' : 'warning';
  const used = Math.round(usedPercent ?? 0);
  const words = fullness !== 'full' ? 'is filling up' : used < 100 ? 'is nearly full' : 'is full';
  return [
    {
      name: 'disk-full',
      key: `full:${place}`,
      gravity: fullness !== 'full' ? filling : isOfPod ? 'warning' : 'bad',
      ...((isOfPod || place.startsWith(ofUser)) && { isAlone: true }),
      text: `${place} ${words}: ${used} % used, ${room}`,
      next: 'Free some space. The usage command shows what fills it.',
      opens: { tab: 'disks' },
    },
  ];
}

export const fileSystemsCheck = ({ node, getDetail }: DiagnosedNode): DoctorCheck =>
  buildNodeCheck(node, {
    name: 'file systems',
    command: 'mounts',
    loaded: getDetail('mounts'),
    findings: (mounts) => listFileSystems(mounts).flatMap(fullFindings),
    fine: (mounts) => `${counted(listFileSystems(mounts).length, 'file system')} with free space`,
  });

/** The patterns match errors from Talos' volume manager. The first match wins. */
const volumeAdvice: readonly (readonly [RegExp, string])[] = [
  [/input\/output error/, 'Check its disk: the kernel log shows why it cannot be read or written.'],
  [/still in use|resource busy/, 'Something still uses it, usually a pod or a network volume. Its data is intact.'],
  [
    /type mismatch: \w+ != luks/,
    'Talos can only encrypt an empty partition, and this one has data. Undo the change to its encryption settings.',
  ],
  [
    /encrypt|\b(?:KMS|TPM|kms|tpm|luks2?)\b|unseal/,
    'Check its key source (KMS or TPM), and undo any change to its encryption settings, the firmware or Secure Boot. Do not wipe it: its data is probably intact.',
  ],
  [
    /[1-9]\d* have not enough space|not enough space on/,
    'Lower its minSize, or select a disk with unpartitioned space. EPHEMERAL fills the system disk unless it has a maxSize.',
  ],
  [
    /type mismatch/,
    'Check that the disk selector matches the right disk: this one holds another file system, which may have data.',
  ],
];

function volumeFinding({ name, phase, error, changedAt }: VolumeStatus, node: NodeRecord): NodeFinding {
  const hasFailed = phase === 'failed' || error !== null;
  // The boot waits for the partitions in `machine.disks`, which are named after their device.
  const holdsBoot = name.startsWith('/dev/') && lastValue(node.facts.machineStatus)?.stage === 'booting';
  return {
    name: 'volume',
    key: `volume:${name}`,
    gravity: hasFailed ? 'bad' : 'warning',
    text: `volume ${name} ${hasFailed ? 'has failed' : `is ${phase}`}${error === null ? '' : `: ${error}`}`,
    next:
      volumeAdvice.find(([words]) => words.test(error ?? ''))?.[1] ??
      'Check that its disk is there, that the disk selector matches it, and that it has free space.',
    ...(!systemVolumes.includes(name) && !holdsBoot && { isAlone: true }),
    opens: { tab: 'disks' },
    since: toOurClock(node, changedAt),
    evidence: error === null ? [] : [{ label: 'error', text: error }],
  };
}

/** Talos closes every volume before a reboot. */
const isClosedOnPurpose = (node: NodeRecord, { phase, error }: VolumeStatus): boolean =>
  phase === 'closed' && error === null && isEnding(node);

export const volumesCheck = ({ node, getDetail }: DiagnosedNode): DoctorCheck =>
  buildNodeCheck(node, {
    name: 'volumes',
    command: 'get volumestatus',
    loaded: getDetail('volumes'),
    findings: (volumes) =>
      volumes
        .filter((one) => isTroubled(one) && !isNeverThere(node, one) && !isClosedOnPurpose(node, one))
        .map((one) => volumeFinding(one, node)),
    fine: (volumes) => `${counted(volumes.length, 'volume')} ready`,
  });

/** Checks the SMART status. A failing disk may still work, so it is not used to explain other findings. */
export function diskHealthChecks(diagnosed: DiagnosedNode): readonly DoctorCheck[] {
  const loaded = diagnosed.getDetail('diskHealth');
  // Talos reports no SMART status before version 1.15.
  if (getLoadError(loaded)?.kind === 'unimplemented') return [];
  const failing = ({ id, message }: DiskHealth): NodeFinding => {
    const disk = diskFinder(diagnosed, [])(id);
    return {
      name: 'disk',
      key: `smart:${id}`,
      gravity: 'bad',
      isAlone: true,
      text: `${diskTitle(disk)} reports that it is failing (SMART)${message === null ? '' : `: ${message}`}`,
      next: 'Back up its data now, then replace the disk.',
      opens: { tab: 'disks' },
      evidence: diskEvidence(disk),
    };
  };
  return [
    buildNodeCheck(diagnosed.node, {
      name: 'disk health',
      command: 'get smartstatuses',
      loaded,
      findings: (disks) => disks.filter(({ isHealthy }) => !isHealthy).map(failing),
      fine: (disks) => `${counted(disks.length, 'disk')} healthy`,
    }),
  ];
}
