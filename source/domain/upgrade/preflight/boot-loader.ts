import { getLastValue } from '../../base/loaded.ts';
import { hasNameOrAddress } from '../../cluster/nodes/node-facts.ts';
import { createUnreadWarnings, describePendingRead, groupSurvey } from '../../preflight/answers.ts';
import { getDrainMode } from '../../preflight/drain-mode.ts';
import { makeFinding, makeWarning, warnAbout } from '../../preflight/finding.ts';
import { checkNextBoot } from '../../preflight/next-boot.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { type Finding, getNodeSurvey, type NodeSurvey } from '../../preflight/survey.ts';
import { isJudgedByTarget } from '../../preflight/validation.ts';
import { isBootedWithUki, isImageOverwritten } from '../../talos/boot-entries.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { getUpgradeTargets, listVersionChanges, type UpgradeRule } from './check.ts';

const bootLoaderSubjectText = 'the boot loader';
const boardArgumentPrefix = 'talos.board=';

/** Only the upgrade API of Talos 1.13 and newer drops the extra kernel arguments (T#13967). */
function describeKernelArgsOutcome(node: NodePlan): string {
  if (node.command?.command.includes('--legacy') ?? true) return 'upgraded with --legacy, which keeps them';
  if (getDrainMode(node) === 'node') return 'this talosctl uses the older upgrade API, which keeps them';
  return 'the upgrade removes them';
}

/** Talos installs itself on these platforms. On others it ignores the install settings. */
const selfInstallPlatforms: readonly string[] = ['metal', 'equinixMetal'];

/**
 * Installers of Talos 1.12 and newer reject a configuration with both extraKernelArgs and grubUseUKICmdline, whichever
 * boot loader the node has (Config.Validate in Talos' v1alpha1_validation.go).
 */
function checkKernelArgsConflict(node: NodePlan, survey: NodeSurvey, input: PlanInput): readonly Finding[] {
  const { name, address, to } = node;
  const { extraKernelArguments = [], grubUsesImageArguments = false } = getLastValue(survey.configuration) ?? {};
  const record = input.nodes.find((candidate) => candidate.address === address);
  const platform = (record && getLastValue(record.facts.version)?.platform) ?? null;
  const isInstalling = platform === null || selfInstallPlatforms.includes(platform);
  if (!grubUsesImageArguments || extraKernelArguments.length === 0 || !isInstalling) return [];
  if (hasFeature('kernelArgsValidation', to) === false) return [];
  if (listVersionChanges({ nodes: [node] }).some((change) => isJudgedByTarget(input, change))) return [];
  return [
    makeFinding(
      'blocked',
      `${name} has both extraKernelArgs and grubUseUKICmdline: true, which the installer rejects`,
      "move the arguments to the image's schematic and remove extraKernelArgs, or set grubUseUKICmdline to false",
      { address },
    ),
  ];
}

/** A UKI contains its kernel arguments, whereas GRUB gets them from the configuration. */
function checkGrubKernelArgs(node: NodePlan, survey: NodeSurvey): readonly Finding[] {
  const { name, address, from } = node;
  const configuration = getLastValue(survey.configuration);
  const extra = configuration?.grubUsesImageArguments ? [] : (configuration?.extraKernelArguments ?? []);
  const isUki = isBootedWithUki(getLastValue(survey.security), from);
  if (extra.length === 0 || isUki === true || hasFeature('clientDrivenUpgrade', from) !== true) return [];
  const boots = isUki === null ? 'may boot with GRUB' : 'boots with GRUB';
  const reason = `${name} ${boots} and has extraKernelArgs (${extra.join(' ')}): ${describeKernelArgsOutcome(node)}`;
  return warnAbout(
    address,
    extra.map((argument) => `kernel-argument/${argument}`),
    reason,
    "move them to the image's schematic when you can",
  );
}

/** Since 1.7, a board's firmware and boot loader come from an overlay in its image (Talos 1.7 release notes). */
function checkBoardOverlay({ name, address, from, to, image }: NodePlan, survey: NodeSurvey): readonly Finding[] {
  const board = getLastValue(survey.kernelArguments)
    ?.find((word) => word.startsWith(boardArgumentPrefix))
    ?.slice(boardArgumentPrefix.length);
  const isAffected = hasFeature('boardOverlays', from) === false && hasFeature('boardOverlays', to) !== false;
  // Only an image given by the user needs this warning, because the `images` check rejects derived images for a board.
  if (!board || board === 'none' || !isAffected || image?.how !== 'given') return [];
  return warnAbout(
    address,
    `board/${board}`,
    `${name} is a board (${board}): since Talos 1.7 it boots only if its image has the board's overlay`,
    'make sure the image includes that overlay',
  );
}

/** From 1.15 on, Talos loads the IPVS modules only if they are configured (Talos 1.15 release notes). */
function checkIpvsModules({ name, address, from, to }: NodePlan, { survey }: PlanInput): readonly Finding[] {
  const configurations = Object.values(survey.nodes).map(({ configuration }) => getLastValue(configuration));
  const isLoaded = getLastValue(getNodeSurvey(survey, address).configuration)?.kernelModules?.includes('ip_vs');
  const isAffected =
    hasFeature('optionalIpvsModules', from) === false && hasFeature('optionalIpvsModules', to) === true;
  if (!isAffected || isLoaded || !configurations.some((summary) => summary?.usesIpvs)) return [];
  const reason = `kube-proxy uses IPVS, but Talos ${to} does not load its kernel modules on ${name}: Services would fail`;
  const remedy = 'first add ip_vs and its schedulers to the kernel modules in the machine configuration';
  return warnAbout(address, 'ipvs', reason, remedy);
}

/**
 * Talos 1.15 uses version 4 of containerd's configuration, which silently ignores settings in their old location, and
 * it has no `nvidia` runtime (Talos 1.15 release notes).
 */
function checkContainerdSettings({ name, address, from, to }: NodePlan, input: PlanInput): readonly Finding[] {
  if (hasFeature('containerdConfigV4', from) !== false || hasFeature('containerdConfigV4', to) !== true) return [];
  const { oldContainerd = [] } = getLastValue(getNodeSurvey(input.survey, address).configuration) ?? {};
  const record = input.nodes.find((node) => node.address === address);
  const extensions = (record && getLastValue(record.facts.extensions)?.list) ?? [];
  const toolkit = extensions.find((extension) => extension.name.startsWith('nvidia-container-toolkit'));
  const old = `${name} has settings for containerd that Talos ${to} no longer supports: ${oldContainerd.join(', ')}`;
  const gone = `${name} has ${toolkit?.name}, but Talos ${to} has no runtime "nvidia": pods with that RuntimeClass would fail`;
  return [
    ...(oldContainerd.length === 0
      ? []
      : warnAbout(
          address,
          oldContainerd.map((setting) => `containerd/${setting}`),
          old,
          'write them for version 4 of its configuration',
        )),
    ...(toolkit === undefined
      ? []
      : warnAbout(address, 'nvidia-runtime', gone, 'remove runtimeClassName: nvidia from the pods first')),
  ];
}

function checkFallbackImage({ name, address, from, to }: NodePlan, { security }: NodeSurvey): readonly Finding[] {
  if (!isImageOverwritten(getLastValue(security), from, to)) return [];
  const reason = `${name} will have no image to fall back to: Talos ${to} overwrites the running one and deletes the other`;
  const remedy = 'choose another Talos version for this change, or have boot media ready';
  return warnAbout(address, 'no-fallback', reason, remedy);
}

function checkNodeBootSettings(node: NodePlan, input: PlanInput): readonly Finding[] {
  const read = getNodeSurvey(input.survey, node.address);
  return [
    ...checkKernelArgsConflict(node, read, input),
    ...checkFallbackImage(node, read),
    ...checkGrubKernelArgs(node, read),
    ...checkBoardOverlay(node, read),
    ...checkIpvsModules(node, input),
    ...checkContainerdSettings(node, input),
  ];
}

function checkDefaultBootEntry({ address, name, to }: NodePlan, input: PlanInput): readonly Finding[] {
  const record = input.nodes.find((node) => node.address === address);
  return record ? checkNextBoot(input, record, name, to) : [];
}

/** A mistyped name would let a machine hang in kexec. It does not block, because it may be a node of another cluster. */
const checkPowercycleNames = ({ nodes, choices: { powercycle = [] } }: PlanInput): readonly Finding[] =>
  (powercycle === 'all' ? [] : powercycle)
    .filter((name) => !nodes.some((node) => hasNameOrAddress(node, name)))
    .map((name) =>
      makeWarning(
        `powercycle/${name}`,
        `upgrade.powercycleNodes names ${name}, which is not a node of this cluster`,
        'if that is a typo, correct it in config.json',
      ),
    );

const hasNewUpgradeApi = ({ from }: NodePlan) => hasFeature('clientDrivenUpgrade', from) !== false;
const hasValidatingInstaller = ({ to }: NodePlan) => hasFeature('kernelArgsValidation', to) !== false;

/** Each fact is read only from the nodes for which it makes a difference. */
const requiredFacts = [
  { fact: 'security', isNeeded: (node: NodePlan) => hasNewUpgradeApi(node) || node.from === node.to },
  { fact: 'configuration', isNeeded: hasValidatingInstaller },
  { fact: 'kernelArguments', isNeeded: ({ from }: NodePlan) => hasFeature('boardOverlays', from) !== true },
] as const;

/** Checks that the boot loader keeps its kernel arguments, and that a board gets its firmware. */
export const bootLoaderCheck: UpgradeRule = (input, draft) => {
  const targets = getUpgradeTargets(draft);
  const results = requiredFacts.map(({ fact, isNeeded }) => groupSurvey(targets.filter(isNeeded), input, fact));
  // A default entry that cannot be read does not produce a finding.
  const defaults = groupSurvey(targets, input, 'defaultVersion');
  const reading = targets.filter((node) => [...results, defaults].some((result) => result.reading.includes(node)));
  return {
    passed: 'kernel arguments are kept',
    isNeeded: targets.length > 0,
    findings: [
      ...targets.flatMap((node) => [...checkDefaultBootEntry(node, input), ...checkNodeBootSettings(node, input)]),
      ...checkPowercycleNames(input),
      ...createUnreadWarnings(
        bootLoaderSubjectText,
        results.flatMap(({ unread }) => unread),
      ),
    ],
    reading: describePendingRead(bootLoaderSubjectText, reading),
  };
};
