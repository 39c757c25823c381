import { pluralize } from '../base/count-text.ts';
import { makeClusterBlocker, makeWarning } from '../preflight/finding.ts';
import type { TalosUpgradeStep, UpgradePath } from '../preflight/plan.ts';
import type { Finding } from '../preflight/survey.ts';
import type { UpgradeTarget } from '../talos/image-reference.ts';
import {
  compareMinors,
  getMinorDistance,
  getMinorVersion,
  getNextMinor,
  isFullVersion,
  isStableVersion,
} from '../talos/minor-versions.ts';
import { describeWithdrawal, findLatestStablePatch, findRelease, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';
import { withKubernetesGoal, withKubernetesSteps } from '../upgrade-k8s/path.ts';

/** The steps stop short of the target if the rest of the path is unknown. */
interface TalosPath {
  readonly steps: readonly TalosUpgradeStep[];
  readonly problems: readonly Finding[];
}

interface IntermediateVersions {
  readonly versions: readonly string[];
  readonly problems: readonly Finding[];
  /** False if an intermediate version is unknown. */
  readonly reachesTarget: boolean;
}

const formatAddReleaseRemedy = (minor: string) =>
  `add the latest patch of Talos ${minor} to the releases in config.json`;

/** Lists the latest patch of the running minor, then of each minor in between (Talos docs, Upgrading Talos). */
function findIntermediateVersions(
  from: string,
  target: string,
  table: ReleaseTable,
  skipsPatchRound: boolean,
): IntermediateVersions {
  const source = getMinorVersion(from);
  const goal = getMinorVersion(target);
  if (source === null || goal === null || source === goal) {
    return { versions: [], problems: [], reachesTarget: true };
  }
  const distance = getMinorDistance(source, goal);
  if (!Number.isFinite(distance)) {
    const unknown = makeClusterBlocker(`no known upgrade path from Talos ${source} to Talos ${goal}`, null);
    return { versions: [], problems: [unknown], reachesTarget: false };
  }
  const latest = findLatestStablePatch(table, source);
  const versions = !skipsPatchRound && latest !== null && compareVersions(from, latest) < 0 ? [latest] : [];
  const unknownPatch = makeWarning(
    `patch-unknown/${source}`,
    `the latest patch of Talos ${source} is unknown`,
    formatAddReleaseRemedy(source),
  );
  const problems = latest === null ? [unknownPatch] : [];
  for (let count = 1; count < distance; count++) {
    const minor = getNextMinor(source, count) ?? source;
    const intermediate = findLatestStablePatch(table, minor);
    if (intermediate === null) {
      const gap = makeClusterBlocker(
        `no release of Talos ${minor}, an intermediate step, is known`,
        formatAddReleaseRemedy(minor),
      );
      return { versions, problems: [...problems, gap], reachesTarget: false };
    }
    versions.push(intermediate);
  }
  return { versions, problems, reachesTarget: true };
}

/** Returns the etcd minor versions before and after, or null if they are equal or one is unknown. */
function getEtcdVersionChange(from: string, to: string, table: ReleaseTable): TalosUpgradeStep['etcd'] {
  const before = findRelease(table, from)?.etcd ?? null;
  const after = findRelease(table, to)?.etcd ?? null;
  if (before === null || after === null || before === after) return null;
  return { from: before, to: after };
}

/** Returns a blocker if the running Talos is too old for the step's installer. */
function checkSourceVersion({ from, to }: TalosUpgradeStep, table: ReleaseTable): readonly Finding[] {
  const oldest = findRelease(table, to)?.oldestSource ?? null;
  const source = getMinorVersion(from);
  if (oldest === null || source === null || compareMinors(source, oldest) >= 0) return [];
  return [makeClusterBlocker(`${to} cannot be installed from ${from}: it needs Talos ${oldest} or newer`, null)];
}

/** Returns true for a step to an older patch or minor. */
export function isDowngrade(step: Pick<TalosUpgradeStep, 'from' | 'to'> | null): boolean {
  return step !== null && compareVersions(step.to, step.from) < 0;
}

/**
 * Returns the steps between two Talos versions. No step crosses more than one minor version.
 * @param controlPlane - the oldest control plane version (workers have no etcd); null if there is none
 */
export function computeTalosPath(
  from: string,
  target: string,
  table: ReleaseTable,
  controlPlane: string | null = from,
  skipsPatchRound = false,
): TalosPath {
  const { versions, problems, reachesTarget } = findIntermediateVersions(from, target, table, skipsPatchRound);
  const all = reachesTarget ? [...versions, target] : versions;
  const steps = all.map((to, index): TalosUpgradeStep => {
    const before = all[index - 1] ?? from;
    const patch = getMinorVersion(before) === getMinorVersion(to) ? 'latest patch' : 'next minor';
    const reason = to === target ? 'target' : patch;
    const isAhead = controlPlane !== null && compareVersions(controlPlane, before) > 0;
    const etcd = controlPlane === null ? null : getEtcdVersionChange(isAhead ? controlPlane : before, to, table);
    return { kind: 'talos', from: before, to, why: reason, etcd };
  });
  return { steps, problems: [...problems, ...steps.flatMap((step) => checkSourceVersion(step, table))] };
}

/** Going back takes one step, on every node that runs a newer version. */
function computePathBack(from: string, to: string, table: ReleaseTable): TalosPath {
  const kept = `a downgrade to ${to} does not undo what ${from} has changed in /var, in the firmware or in Kubernetes`;
  return {
    steps: [{ kind: 'talos', from, to, why: 'target', etcd: getEtcdVersionChange(from, to, table) }],
    problems: [makeWarning('going-back', kept, null)],
  };
}

/** Each version list has one entry per node, which is null if that node's version is unknown. */
interface PathInput extends Pick<UpgradeTarget, 'kubernetes' | 'skipsPatchRound'> {
  readonly talosVersions: readonly (string | null)[];
  /** If this is omitted, any node may be a control plane. */
  readonly controlPlaneVersions?: readonly (string | null)[];
  readonly kubernetesVersions: readonly (string | null)[];
  /** The version includes the leading "v". It is null if the user gave none. */
  readonly target: string | null;
  readonly releases: ReleaseTable;
}

const isKnownVersion = (version: string | null): version is string => version !== null && isFullVersion(version);

/** @param running - the known versions, oldest first */
function findPathBlocker(target: string | null, running: readonly string[]): Finding | null {
  if (target === null) {
    return makeClusterBlocker('the target version is unknown', 'set it with --to, e.g. --to v1.13.9');
  }
  const goal = getMinorVersion(target);
  if (goal === null) return makeClusterBlocker(`${target} is not a version`, 'give a full version, e.g. v1.13.9');
  const [oldest] = running;
  const minor = getMinorVersion(running.at(-1) ?? '');
  if (oldest === undefined || minor === null) return makeClusterBlocker('no node has reported its Talos version', null);
  const previous = getNextMinor(minor, -1);
  const isTooFar = compareMinors(goal, previous ?? minor) < 0;
  if (compareVersions(target, oldest) > 0 || !isTooFar) return null;
  // A target this far back is more likely a mistake than a series of downgrades.
  const isUnlikely = compareMinors(goal, getNextMinor(minor, -2) ?? minor) < 0;
  return makeClusterBlocker(
    `${target} is too far back from the running Talos ${minor}: an installer accepts only one newer minor`,
    isUnlikely
      ? `choose a version or an image of Talos ${minor} or newer`
      : `downgrade to Talos ${previous ?? minor} first`,
  );
}

function listTargetVersionWarnings(target: string, table: ReleaseTable): readonly Finding[] {
  const latest = findRelease(table, target)?.latest;
  const isListed = latest !== undefined && compareVersions(target, latest) <= 0;
  const withdrawn = describeWithdrawal(table, target);
  const warnings = [
    withdrawn && makeWarning('withdrawn', withdrawn.reason, withdrawn.remedy),
    isListed
      ? null
      : makeWarning(
          'unlisted',
          `${target} is not in the release table of ${table.date}`,
          'read its release notes and add it to the releases in config.json',
        ),
    isStableVersion(target)
      ? null
      : makeWarning('pre-release', `${target} is a pre-release`, 'choose a stable release'),
  ];
  return warnings.filter((finding) => finding !== null);
}

/** Warns if some running versions are unknown or newer than the target. */
function listRunningVersionWarnings(versions: readonly (string | null)[], target: string): readonly Finding[] {
  const known = versions.filter(isKnownVersion);
  const unknown = versions.length - known.length;
  const newer = known.filter((version) => compareVersions(version, target) > 0);
  const isDowngrade = known.every((version) => compareVersions(version, target) >= 0);
  const unknownText = `the Talos version of ${unknown} of ${pluralize(versions.length, 'node')} is unknown; the path may start at an older version`;
  const newerText = `${newer.length} of ${pluralize(versions.length, 'node')} run a newer version than ${target} and stay as they are`;
  return [
    ...(unknown > 0 ? [makeWarning({ id: 'versions-unknown', extent: unknown }, unknownText, null)] : []),
    ...(newer.length > 0 && !isDowngrade
      ? [makeWarning('newer-nodes', newerText, 'choose the latest running version, or a newer one')]
      : []),
  ];
}

/**
 * Computes the path from the oldest running version to the target: the latest patch of its minor, then that of each
 * minor in between, along with the Kubernetes upgrades that they require. If no node is older than the target, the
 * newer ones go back to it.
 */
export function computeUpgradePath(input: PathInput): UpgradePath {
  const { talosVersions, controlPlaneVersions = talosVersions, kubernetesVersions, target, releases } = input;
  const running = talosVersions.filter(isKnownVersion).sort(compareVersions);
  const [oldest] = running;
  const newest = running.at(-1);
  const blocker = findPathBlocker(target, running);
  if (blocker || target === null || oldest === undefined || newest === undefined) {
    return { steps: [], problems: blocker ? [blocker] : [] };
  }
  const problems = listRunningVersionWarnings(talosVersions, target);
  if (compareVersions(oldest, target) === 0 && oldest === newest) return { steps: [], problems };
  const hasUnknown = controlPlaneVersions.some((version) => version === null || !isFullVersion(version));
  const [controlPlane = null] = controlPlaneVersions.filter(isKnownVersion).sort(compareVersions);
  const talosPath =
    compareVersions(target, oldest) <= 0
      ? computePathBack(newest, target, releases)
      : computeTalosPath(oldest, target, releases, hasUnknown ? oldest : controlPlane, input.skipsPatchRound);
  const { steps, problems: kubernetesProblems } = withKubernetesSteps(talosPath.steps, kubernetesVersions, releases);
  const targetProblems = listTargetVersionWarnings(target, releases);
  return {
    steps: withKubernetesGoal(steps, input.kubernetes, kubernetesVersions, releases),
    problems: [...talosPath.problems, ...targetProblems, ...problems, ...kubernetesProblems],
  };
}
