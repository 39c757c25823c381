import type { UpgradeTarget } from '../image-reference.ts';
import { parseImage } from '../image-reference.ts';
import { isVersion, minorAfter, minorOf } from '../minors.ts';
import { type NodeRecord, roleOfNode } from '../node.ts';
import { kubernetesVersionOf, talosVersionOf } from '../node-facts.ts';
import type { PathStep, PlanInput, TalosStep, UpgradePath } from '../preflight/plan.ts';
import { surveyOf } from '../preflight/survey.ts';
import { isWithdrawn, latestStable, type ReleaseTable } from '../releases.ts';
import { compareVersions } from '../versions.ts';
import { isAtTarget } from './image.ts';
import { computePath, hopsBetween } from './path.ts';

/** The target version: the given one, otherwise the image's tag; null if neither has one. */
export function targetVersionOf({ version, image }: UpgradeTarget): string | null {
  if (version !== null || image === null) return version;
  const tag = parseImage(image)?.tag ?? null;
  return tag !== null && isVersion(tag) ? tag : null;
}

/** Nodes the user has not excluded. If all are excluded, all count, so that there is still a path to show. */
function travelling({ nodes, choices }: PlanInput): readonly NodeRecord[] {
  const going = nodes.filter(({ address }) => !choices.leftOut.includes(address));
  return going.length > 0 ? going : nodes;
}

/**
 * The path of some nodes to a version.
 *
 * @param all - Kubernetes is upgraded for the whole cluster, so nodes that stay also hold it back
 */
export function upgradePath(
  nodes: readonly NodeRecord[],
  all: readonly NodeRecord[],
  target: string | null,
  releases: ReleaseTable,
): UpgradePath {
  return computePath({
    talosVersions: nodes.map(talosVersionOf),
    controlPlaneVersions: nodes.filter((node) => roleOfNode(node) !== 'worker').map(talosVersionOf),
    kubernetesVersions: all.map(kubernetesVersionOf),
    target,
    releases,
  });
}

/**
 * The path to the target. If only the image changes, there is no version step, but the reinstallation still needs one.
 */
export function pathFor(input: PlanInput): UpgradePath {
  const target = targetVersionOf(input.choices.target);
  const nodes = travelling(input);
  const path = upgradePath(nodes, input.nodes, target, input.releases);
  if (path.steps.length > 0 || target === null) return path;
  return { ...path, steps: reinstallation(input, nodes, target) };
}

/** The step to another image of the running version; none if no node needs it. */
function reinstallation(input: PlanInput, nodes: readonly NodeRecord[], version: string): readonly PathStep[] {
  const { target } = input.choices;
  const isNeeded = nodes.some((node) => {
    if ((target.image === null && !target.schematics) || talosVersionOf(node) !== version) return false;
    return isAtTarget({ node, survey: surveyOf(input.survey, node.address), target, stepVersion: version }) === false;
  });
  return isNeeded ? [{ kind: 'talos', from: version, to: version, why: 'target', etcd: null }] : [];
}

/** The step to plan now: the first of the path. null if Kubernetes comes first or there is nothing to do. */
export function currentStep(path: UpgradePath): TalosStep | null {
  const [first] = path.steps;
  return first?.kind === 'talos' ? first : null;
}

/** The step that nodes are compared with: the next one for Talos, even if Kubernetes comes first. */
export function nextTalosStep(path: UpgradePath): TalosStep | null {
  return path.steps.find((step) => step.kind === 'talos') ?? null;
}

/** A version offered by the wizard. */
export interface TargetSuggestion {
  readonly version: string;
  readonly minor: string;
  /** Number of Talos upgrades to get there. */
  readonly steps: number;
  readonly isNewestStable: boolean;
  /** What it is, e.g. "latest patch of 1.12". */
  readonly note: string;
}

/** Number of Talos upgrades to get to a version; null if the table has no path. */
function stepsTo(from: string, target: string, releases: ReleaseTable): number | null {
  const { steps, problems } = hopsBetween(from, target, releases);
  return problems.some(({ status }) => status === 'blocked') ? null : steps.length;
}

/**
 * Versions to choose from: the latest patch of the oldest running minor, that of the next minor, and the newest stable
 * release. Only versions newer than the oldest running one; no pre-releases, no duplicates, nearest first.
 *
 * @param talosVersions - one per node; null if unknown
 */
export function targetsFor(
  talosVersions: readonly (string | null)[],
  releases: ReleaseTable,
): readonly TargetSuggestion[] {
  const known = talosVersions.filter((version) => version !== null && isVersion(version)) as string[];
  const [oldest] = known.sort(compareVersions);
  const current = oldest === undefined ? null : minorOf(oldest);
  if (oldest === undefined || current === null) return [];
  const stable = releases.releases.map(({ minor }) => latestStable(releases, minor));
  const newest = stable.findLast((version) => version !== null) ?? null;
  const offers = [
    { version: latestStable(releases, current), note: `latest patch of ${current}` },
    { version: latestStable(releases, minorAfter(current) ?? current), note: 'next minor' },
    { version: newest, note: 'latest stable release' },
  ];
  return offers.flatMap(({ version, note }, index): readonly TargetSuggestion[] => {
    const isRepeated = offers.findIndex((offer) => offer.version === version) < index;
    if (version === null || isRepeated || compareVersions(version, oldest) <= 0) return [];
    const steps = stepsTo(oldest, version, releases);
    if (steps === null) return [];
    const minor = minorOf(version) ?? version;
    return [{ version, minor, steps, isNewestStable: version === newest, note }];
  });
}

/** The target if the user gives none. */
interface DefaultTarget {
  readonly version: string;
  /** False: the cluster already runs it, and there is nothing newer to upgrade to. */
  readonly isNewer: boolean;
}

/**
 * The newest release the cluster can reach, otherwise the newest running version that was not withdrawn; null if no
 * version is known.
 */
export function defaultTarget(talosVersions: readonly (string | null)[], releases: ReleaseTable): DefaultTarget | null {
  const reached = targetsFor(talosVersions, releases).at(-1);
  if (reached) return { version: reached.version, isNewer: true };
  const running = talosVersions.filter((version) => version !== null && isVersion(version)) as string[];
  running.sort(compareVersions);
  // With the oldest version as the target, no node changes.
  const newest = running.findLast((version) => !isWithdrawn(releases, version)) ?? running[0];
  return newest === undefined ? null : { version: newest, isNewer: false };
}
