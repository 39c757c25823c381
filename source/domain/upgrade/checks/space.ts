import { getFullness } from '../../file-systems.ts';
import { lastValue } from '../../loaded.ts';
import { isFrom } from '../../minors.ts';
import { groupNodeReadResults, readingText, unreadFindings } from '../../preflight/answers.ts';
import { finding } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import {
  type BootVolume,
  type EphemeralRoom,
  type Finding,
  getNodeSurvey,
  type OwnVolume,
  type Room,
} from '../../preflight/survey.ts';
import { extensionsAfterEdits } from '../../schematic-change.ts';
import { listed } from '../../words.ts';
import { type CheckRule, conclude, getUpgradeTargets } from './check.ts';

const megabyte = 1_000_000;
const gigabyte = 1000 * megabyte;
/** With less free space, an image may not fit. This check has no other free-space limit of its own. */
const tooLittle = gigabyte;
/** A boot volume holds the kernel and initramfs of two Talos versions (T#12551, "no space left on device"). */
const smallBootVolume = 300 * megabyte;

/** Talos 1.11 doubled the boot volume to 2000 MiB, because two installations with large extensions did not fit into 1000. */
const roomyBootVolume = 2 * gigabyte;
/** These extensions add hundreds of megabytes to each installation. */
const largeExtension = /nvidia|^kata-containers/;

const talosTooOldText = 'not reported by Talos before 1.8';

function sizeText(bytes: number): string {
  return bytes < gigabyte
    ? `${Math.round(bytes / megabyte)} MB`
    : `${(bytes / gigabyte).toFixed(bytes < 100 * gigabyte ? 1 : 0)} GB`;
}

/** This uses the same threshold as the doctor. */
const isFilling = ({ availableBytes: free, totalBytes: total }: Room): boolean =>
  getFullness({ device: '', usedPercent: total === 0 ? 100 : 100 * (1 - free / total) }) !== null;

/** Images, including the installer, are stored on the CRI volume if it exists. */
const whenFull: Readonly<Record<OwnVolume | 'EPHEMERAL', string>> = {
  EPHEMERAL: 'the kubelet evicts pods and removes images',
  CRI: 'the kubelet removes images',
  KUBELET: 'the kubelet evicts pods',
  ETCD: 'etcd stops when it is full',
  LOG: 'logs are lost when it is full',
};

function volumeFinding(
  { name, address }: NodePlan,
  volume: OwnVolume | 'EPHEMERAL',
  room: Room,
  hasImages: boolean,
): readonly Finding[] {
  const { availableBytes: free, totalBytes: total } = room;
  const isTooSmall = hasImages && free < tooLittle;
  if (!isTooSmall && !isFilling(room)) return [];
  const of = `${sizeText(free)} of ${sizeText(total)} free on ${volume} of ${name}`;
  const remedy =
    volume === 'EPHEMERAL'
      ? 'free space on /var: remove unneeded files, or let the kubelet remove unused images'
      : `free space on the volume ${volume}: remove unneeded files`;
  return isTooSmall
    ? [finding('blocked', `${of}: the installer image may not fit`, remedy, { address })]
    : [finding('warning', `${of}: ${whenFull[volume]}`, remedy, { address })];
}

function ephemeralFinding(node: NodePlan, room: EphemeralRoom | null): readonly Finding[] {
  const { name, address } = node;
  if (room === null) {
    const reason = `could not check the free space of ${name}: EPHEMERAL is not mounted`;
    return [finding('warning', reason, null, { address })];
  }
  const { volumes = [] } = room;
  const hasCri = volumes.some((volume) => volume.name === 'CRI');
  return [
    ...volumeFinding(node, 'EPHEMERAL', room, !hasCri),
    ...volumes.flatMap((volume) => volumeFinding(node, volume.name, volume, volume.name === 'CRI')),
  ];
}

/** GRUB uses BOOT, and a UKI uses EFI. If the boot loader is unknown, a BOOT volume implies GRUB. */
function findBootVolume(volumes: readonly BootVolume[], isUki: boolean | null): BootVolume | null {
  const isEfi = isUki ?? !volumes.some(({ label }) => label === 'BOOT');
  return volumes.find(({ label }) => label === (isEfi ? 'EFI' : 'BOOT')) ?? null;
}

function bootFinding(node: NodePlan, volumes: readonly BootVolume[], input: PlanInput): readonly Finding[] {
  const { name, address } = node;
  const isUki = lastValue(getNodeSurvey(input.survey, address).security)?.bootedWithUki ?? null;
  const volume = findBootVolume(volumes, isUki);
  if (!volume) {
    const reason = `could not check the boot volume of ${name}: it reports none`;
    return [finding('warning', reason, null, { address })];
  }
  const { extensions = [], edits = [] } = node.image ?? {};
  const large = extensionsAfterEdits(extensions, edits).filter((one) => largeExtension.test(one));
  if (volume.bytes >= (large.length > 0 ? roomyBootVolume : smallBootVolume)) return [];
  const what = large.length > 0 ? `two installations with ${listed(large)}` : 'kernel and initramfs of two versions';
  const reason = `${volume.label} of ${name} is only ${sizeText(volume.bytes)}: ${what} may not fit`;
  const remedy = 'if the upgrade fails with "no space left on device", reset and reinstall the node';
  return [finding('warning', reason, remedy, { address })];
}

/** Checks that the image fits on EPHEMERAL. The boot volume is not mounted, so Talos reports only its size. */
export const spaceCheck: CheckRule = (input, draft) => {
  const targets = getUpgradeTargets(draft);
  const room = groupNodeReadResults(targets, input, (address) => getNodeSurvey(input.survey, address).ephemeral);
  const boot = groupNodeReadResults(targets, input, (address) => getNodeSurvey(input.survey, address).bootVolumes);
  const isUntold = ({ node, value }: (typeof boot.told)[number]) =>
    value.length === 0 && isFrom('1.8', node.from) === false;
  const untold = boot.told.filter(isUntold).map(({ node }) => ({ node, reason: talosTooOldText }));
  const reported = boot.told.filter((one) => !isUntold(one));
  return conclude(
    {
      id: 'space',
      title: 'Space',
      passed: 'enough on EPHEMERAL; not measured on the boot volume',
      isNeeded: targets.length > 0,
      findings: [
        ...room.told.flatMap(({ node, value }) => ephemeralFinding(node, value)),
        ...reported.flatMap(({ node, value }) => bootFinding(node, value, input)),
        ...unreadFindings('the free space', room.unread),
        ...unreadFindings('the boot volume', [...untold, ...boot.unread]),
      ],
      reading: readingText('the free space', room.reading) ?? readingText('the boot volume', boot.reading),
    },
    input,
  );
};
