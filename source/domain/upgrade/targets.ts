import { pluralize } from '../base/count-text.ts';
import { getNodeRole, type NodeRecord } from '../cluster/nodes/node.ts';
import { getKubernetesVersion, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import type { PathStep, PlanInput, TalosUpgradeStep, UpgradePath } from '../preflight/plan.ts';
import { getNodeSurvey } from '../preflight/survey.ts';
import { parseImage, type UpgradeTarget } from '../talos/image-reference.ts';
import { getMinorVersion, getNextMinor, isFullVersion } from '../talos/minor-versions.ts';
import { findLatestStablePatch, isWithdrawn, parseVersionInput, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';
import { isAtTarget } from './image.ts';
import { computeTalosPath, computeUpgradePath } from './path.ts';

/** Returns the version that the user gave, or else the image's tag if that is a version. */
export function getTargetVersion({ version, image }: UpgradeTarget): string | null {
  if (version !== null || image === null) return version;
  const tag = parseImage(image)?.tag ?? null;
  return tag !== null && isFullVersion(tag) ? tag : null;
}

/** If the user has excluded every node, this returns all of them, so that there is still a path to show. */
function listIncludedNodes({ nodes, choices }: PlanInput): readonly NodeRecord[] {
  const included = nodes.filter(({ address }) => !choices.leftOut.includes(address));
  return included.length > 0 ? included : nodes;
}

/** @param all - every node of the cluster, because the Kubernetes version of excluded nodes also affects the path */
export function computePathForNodes(
  nodes: readonly NodeRecord[],
  all: readonly NodeRecord[],
  target: string | null,
  releases: ReleaseTable,
  { kubernetes, skipsPatchRound }: Partial<UpgradeTarget> = {},
): UpgradePath {
  return computeUpgradePath({
    kubernetes,
    skipsPatchRound,
    talosVersions: nodes.map(getTalosVersion),
    controlPlaneVersions: nodes.filter((node) => getNodeRole(node) !== 'worker').map(getTalosVersion),
    kubernetesVersions: all.map(getKubernetesVersion),
    target,
    releases,
  });
}

/** If only the image changes, the path has no version step, so a reinstallation step is added. */
export function computePlanPath(input: PlanInput): UpgradePath {
  const target = getTargetVersion(input.choices.target);
  const nodes = listIncludedNodes(input);
  const path = computePathForNodes(nodes, input.nodes, target, input.releases, input.choices.target);
  if (path.steps.length > 0 || target === null) return path;
  return { ...path, steps: planReinstallSteps(input, nodes, target) };
}

/** Returns a step that installs another image of the running version, if any node needs that. */
function planReinstallSteps(input: PlanInput, nodes: readonly NodeRecord[], version: string): readonly PathStep[] {
  const { target } = input.choices;
  const isNeeded = nodes.some((node) => {
    if ((target.image === null && !target.schematics) || getTalosVersion(node) !== version) return false;
    return (
      isAtTarget({ node, survey: getNodeSurvey(input.survey, node.address), target, stepVersion: version }) === false
    );
  });
  return isNeeded ? [{ kind: 'talos', from: version, to: version, why: 'target', etcd: null }] : [];
}

/** Returns the path's first step, or null if Kubernetes comes first or there is nothing to do. */
export function getCurrentTalosStep(path: UpgradePath): TalosUpgradeStep | null {
  const [first] = path.steps;
  return first?.kind === 'talos' ? first : null;
}

/** Returns the path's first Talos step, even if a Kubernetes upgrade comes before it. */
export function findNextTalosStep(path: UpgradePath): TalosUpgradeStep | null {
  return path.steps.find((step) => step.kind === 'talos') ?? null;
}

export interface TargetSuggestion {
  readonly version: string;
  readonly minor: string;
  /** The number of Talos upgrades needed to reach the version. */
  readonly steps: number;
  /** The note describes the version, e.g. "latest patch of 1.12". */
  readonly note: string;
}

/** Returns null if the release table has no path to the target. */
function countTalosSteps(from: string, target: string, releases: ReleaseTable): number | null {
  const { steps, problems } = computeTalosPath(from, target, releases);
  return problems.some(({ status }) => status === 'blocked') ? null : steps.length;
}

/**
 * Suggests the version that some nodes already run, the latest patch of the oldest running minor, that of the next
 * minor, and the newest stable release. Pre-releases, duplicates and versions that are not newer than the oldest running one are omitted.
 * @param talosVersions - one per node; null if unknown
 */
export function suggestTargets(
  talosVersions: readonly (string | null)[],
  releases: ReleaseTable,
  inFolder: string | null = null,
): readonly TargetSuggestion[] {
  const known = talosVersions.filter((version) => version !== null && isFullVersion(version)) as string[];
  const [oldest] = known.sort(compareVersions);
  const current = oldest === undefined ? null : getMinorVersion(oldest);
  if (oldest === undefined || current === null) return [];
  const stable = releases.releases.map(({ minor }) => findLatestStablePatch(releases, minor));
  const newest = stable.findLast((version) => version !== null) ?? null;
  const ahead = known.findLast((version) => !isWithdrawn(releases, version) && !version.includes('-')) ?? oldest;
  const behind = known.filter((version) => compareVersions(version, ahead) < 0);
  const offers = [
    { version: ahead, note: `finish it: ${pluralize(behind.length, 'node')} left` },
    { version: inFolder, note: 'in your folder' },
    { version: findLatestStablePatch(releases, current), note: `latest patch of ${current}` },
    { version: findLatestStablePatch(releases, getNextMinor(current) ?? current), note: 'next minor' },
    { version: newest, note: 'latest stable release' },
  ];
  return offers.flatMap(({ version, note }, index): readonly TargetSuggestion[] => {
    const isRepeated = offers.findIndex((offer) => offer.version === version) < index;
    if (version === null || isRepeated || compareVersions(version, oldest) <= 0) return [];
    const steps = countTalosSteps(oldest, version, releases);
    if (steps === null) return [];
    const minor = getMinorVersion(version) ?? version;
    return [{ version, minor, steps, note }];
  });
}

interface DefaultTarget {
  readonly version: string;
  /** False if the cluster already runs the version and there is nothing newer to upgrade to. */
  readonly isNewer: boolean;
}

/** Returns the newest reachable release, or else the newest running version that was not withdrawn. Nodes with a newer one then go back. */
export function chooseDefaultTarget(
  talosVersions: readonly (string | null)[],
  releases: ReleaseTable,
): DefaultTarget | null {
  const reached = suggestTargets(talosVersions, releases)
    .toSorted((a, b) => compareVersions(a.version, b.version))
    .at(-1);
  if (reached) return { version: reached.version, isNewer: true };
  const running = talosVersions.filter((version) => version !== null && isFullVersion(version)) as string[];
  running.sort(compareVersions);
  // If all running versions were withdrawn, the oldest one is used, because no node is upgraded to it.
  const newest = running.findLast((version) => !isWithdrawn(releases, version)) ?? running[0];
  return newest === undefined ? null : { version: newest, isNewer: false };
}

/** A minor version without a patch number means its latest known patch. */
export function parseTypedTarget(text: string, releases: ReleaseTable): UpgradeTarget | { readonly problem: string } {
  const typed = text.trim();
  const resolved = parseVersionInput(typed, releases);
  if (resolved === 'no release') return { problem: `no known release of ${typed}` };
  if (resolved !== 'no version') return { version: resolved.version, image: null };
  const image = typed.includes('/') ? parseImage(typed) : null;
  if (!image) return { problem: 'type a version, e.g. v1.13.9, or an image, e.g. ghcr.io/…/installer:v1.13.9' };
  return { version: image.tag !== null && isFullVersion(image.tag) ? image.tag : null, image: typed };
}
