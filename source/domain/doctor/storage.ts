import { bytesText } from '../bytes.ts';
import { isTroubled, type VolumeStatus } from '../disks.ts';
import { type FileSystem, fileSystemsOf } from '../file-systems.ts';
import type { NodeRecord } from '../node.ts';
import { isContainer } from '../node-facts.ts';
import { counted } from '../words.ts';
import { checkOf, type DoctorCheck, type DoctorFinding, toOurClock } from './finding.ts';
import type { Patient } from './patient.ts';

type Found = Omit<DoctorFinding, 'node'>;

const sizeText = (bytes: number | null): string => (bytes === null ? '–' : bytesText(bytes));

/** Nothing of Talos is on the volumes of pods, which are often meant to be well filled, nor on those of the user. */
const ofPods = '/var/lib/kubelet/';
const ofUser = '/var/mnt/';

function fullFindings(fileSystem: FileSystem): readonly Found[] {
  const { fullness, places, usedPercent, availableBytes, totalBytes } = fileSystem;
  const [place = ''] = places;
  const isOfPod = place.startsWith(ofPods);
  if (fullness === null || (isOfPod && fullness !== 'full')) return [];
  const room = `${sizeText(availableBytes)} of ${sizeText(totalBytes)} free`;
  const used = Math.round(usedPercent ?? 0);
  const words = fullness !== 'full' ? 'is filling up' : used < 100 ? 'is nearly full' : 'is full';
  return [
    {
      name: 'disk-full',
      key: `full:${place}`,
      gravity: fullness === 'full' && !isOfPod ? 'bad' : 'warning',
      ...((isOfPod || place.startsWith(ofUser)) && { isAlone: true }),
      text: `${place} ${words}: ${used} % used, ${room}`,
      next: 'Press Enter on a mount in the disks tab to see what fills it.',
      opens: { tab: 'disks' },
    },
  ];
}

export const fileSystemsCheck = ({ node, exam }: Patient): DoctorCheck =>
  checkOf(node, {
    name: 'file systems',
    command: 'mounts',
    loaded: exam('mounts'),
    findings: (mounts) => fileSystemsOf(mounts).flatMap(fullFindings),
    fine: (mounts) => `${counted(fileSystemsOf(mounts).length, 'file system')} with free space`,
  });

/** Without these, Talos does not run its services; the others are the user's. */
const ofTalos = ['EPHEMERAL', 'STATE', 'ETCD'];

function volumeFinding({ name, phase, error, changedAt }: VolumeStatus, node: NodeRecord): Found {
  const hasFailed = phase === 'failed' || error !== null;
  return {
    name: 'volume',
    key: `volume:${name}`,
    gravity: hasFailed ? 'bad' : 'warning',
    text: `volume ${name} ${hasFailed ? 'has failed' : `is ${phase}`}`,
    next: 'Check that its disk is there, that the disk selector matches it, and that it has room.',
    ...(!ofTalos.includes(name) && { isAlone: true }),
    opens: { tab: 'disks' },
    since: toOurClock(node, changedAt),
    evidence: error === null ? [] : [{ label: 'error', text: error }],
  };
}

/** A container has no disk of its own. */
const isNeverThere = (node: NodeRecord, { name }: VolumeStatus): boolean =>
  name === 'META' && isContainer(node);

export const volumesCheck = ({ node, exam }: Patient): DoctorCheck =>
  checkOf(node, {
    name: 'volumes',
    command: 'get volumestatus',
    loaded: exam('volumes'),
    findings: (volumes) =>
      volumes
        .filter((one) => isTroubled(one) && !isNeverThere(node, one))
        .map((one) => volumeFinding(one, node)),
    fine: (volumes) => `${counted(volumes.length, 'volume')} ready`,
  });
