import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { createUnreadWarnings, describePendingRead, groupSurvey } from '../../preflight/answers.ts';
import { makeFinding, warnAbout } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import {
  type BootVolume,
  type DedicatedVolumeName,
  type EphemeralSpace,
  type FileSystemSpace,
  type Finding,
  getNodeSurvey,
} from '../../preflight/survey.ts';
import { getFullness } from '../../talos/file-systems.ts';
import { applyExtensionEdits } from '../../talos/schematic-change.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { getUpgradeTargets, type UpgradeRule } from './check.ts';

const megabyte = 1_000_000;
const gigabyte = 1000 * megabyte;
/** Below this much free space, the installer image may not fit and the upgrade is blocked. */
const minFreeBytesForImage = gigabyte;
/** A boot volume holds the kernel and initramfs of two Talos versions (T#12551, "no space left on device"). */
const minBootVolumeBytes = 300 * megabyte;

/** Talos 1.11 doubled the boot volume to 2000 MiB, because two installations with large extensions did not fit into 1000. */
const minLargeBootVolumeBytes = 2 * gigabyte;
/** These extensions add hundreds of megabytes to each installation. */
const largeExtensionPattern = /nvidia|^kata-containers/;

const talosTooOldText = 'not reported by Talos before 1.8';

function formatDecimalSize(bytes: number): string {
  return bytes < gigabyte
    ? `${Math.round(bytes / megabyte)} MB`
    : `${(bytes / gigabyte).toFixed(bytes < 100 * gigabyte ? 1 : 0)} GB`;
}

/** This uses the same threshold as the doctor. */
const isNearlyFull = ({ availableBytes: free, totalBytes: total }: FileSystemSpace): boolean =>
  getFullness({ device: '', usedPercent: total === 0 ? 100 : 100 * (1 - free / total) }) !== null;

/** Says what happens when each volume fills up. Images, including the installer, are on the CRI volume if it exists. */
const fullVolumeEffects: Readonly<Record<DedicatedVolumeName | 'EPHEMERAL', string>> = {
  EPHEMERAL: 'the kubelet evicts pods and removes images',
  CRI: 'the kubelet removes images',
  KUBELET: 'the kubelet evicts pods',
  ETCD: 'etcd stops when it is full',
  LOG: 'logs are lost when it is full',
};

function checkVolumeSpace(
  { name, address }: NodePlan,
  volume: DedicatedVolumeName | 'EPHEMERAL',
  space: FileSystemSpace,
  hasImages: boolean,
): readonly Finding[] {
  const { availableBytes: free, totalBytes: total } = space;
  const isTooSmall = hasImages && free < minFreeBytesForImage;
  if (!isTooSmall && !isNearlyFull(space)) return [];
  const of = `${formatDecimalSize(free)} of ${formatDecimalSize(total)} free on ${volume} of ${name}`;
  const remedy =
    volume === 'EPHEMERAL'
      ? 'free space on /var: remove unneeded files, or let the kubelet remove unused images'
      : `free space on the volume ${volume}: remove unneeded files`;
  return isTooSmall
    ? [makeFinding('blocked', `${of}: the installer image may not fit`, remedy, { address })]
    : warnAbout(address, `nearly-full/${volume}`, `${of}: ${fullVolumeEffects[volume]}`, remedy);
}

function checkEphemeralSpace(node: NodePlan, space: EphemeralSpace | null): readonly Finding[] {
  const { name, address } = node;
  if (space === null) {
    const reason = `could not check the free space of ${name}: EPHEMERAL is not mounted`;
    return warnAbout(address, 'space-unknown', reason, null);
  }
  const { volumes = [] } = space;
  const hasCri = volumes.some((volume) => volume.name === 'CRI');
  return [
    ...checkVolumeSpace(node, 'EPHEMERAL', space, !hasCri),
    ...volumes.flatMap((volume) => checkVolumeSpace(node, volume.name, volume, volume.name === 'CRI')),
  ];
}

/** GRUB uses BOOT, and a UKI uses EFI. If the boot loader is unknown, a BOOT volume implies GRUB. */
function findBootVolume(volumes: readonly BootVolume[], isUki: boolean | null): BootVolume | null {
  const isEfi = isUki ?? !volumes.some(({ label }) => label === 'BOOT');
  return volumes.find(({ label }) => label === (isEfi ? 'EFI' : 'BOOT')) ?? null;
}

function checkBootVolumeSize(node: NodePlan, volumes: readonly BootVolume[], input: PlanInput): readonly Finding[] {
  const { name, address } = node;
  const isUki = getLastValue(getNodeSurvey(input.survey, address).security)?.bootedWithUki ?? null;
  const volume = findBootVolume(volumes, isUki);
  if (!volume) {
    const reason = `could not check the boot volume of ${name}: it reports none`;
    return warnAbout(address, 'boot-volume-unknown', reason, null);
  }
  const { extensions = [], edits = [] } = node.image ?? {};
  const large = applyExtensionEdits(extensions, edits).filter((extensionAfter) =>
    largeExtensionPattern.test(extensionAfter),
  );
  if (volume.bytes >= (large.length > 0 ? minLargeBootVolumeBytes : minBootVolumeBytes)) return [];
  const what =
    large.length > 0 ? `two installations with ${formatNameList(large)}` : 'kernel and initramfs of two versions';
  const reason = `${volume.label} of ${name} is only ${formatDecimalSize(volume.bytes)}: ${what} may not fit`;
  const remedy = 'if the upgrade fails with "no space left on device", reset and reinstall the node';
  return warnAbout(address, 'boot-volume-small', reason, remedy);
}

/** Checks that the image fits on EPHEMERAL. The boot volume is not mounted, so Talos reports only its size. */
export const spaceCheck: UpgradeRule = (input, draft) => {
  const targets = getUpgradeTargets(draft);
  const space = groupSurvey(targets, input, 'ephemeral');
  const boot = groupSurvey(targets, input, 'bootVolumes');
  const isUnreported = ({ node, value }: (typeof boot.responses)[number]) =>
    value.length === 0 && hasFeature('diskResources', node.from) === false;
  const unreported = boot.responses.filter(isUnreported).map(({ node }) => ({ node, reason: talosTooOldText }));
  const reported = boot.responses.filter((response) => !isUnreported(response));
  return {
    passed: 'enough on EPHEMERAL; not measured on the boot volume',
    isNeeded: targets.length > 0,
    findings: [
      ...space.responses.flatMap(({ node, value }) => checkEphemeralSpace(node, value)),
      ...reported.flatMap(({ node, value }) => checkBootVolumeSize(node, value, input)),
      ...createUnreadWarnings('the free space', space.unread),
      ...createUnreadWarnings('the boot volume', [...unreported, ...boot.unread]),
    ],
    reading:
      describePendingRead('the free space', space.reading) ?? describePendingRead('the boot volume', boot.reading),
  };
};
