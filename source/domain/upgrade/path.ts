import { compareMinors, getMinorVersion, isStable, isVersion, minorAfter, minorDistance } from '../minors.ts';
import { blocked, warning } from '../preflight/finding.ts';
import type { TalosStep, UpgradePath } from '../preflight/plan.ts';
import type { Finding } from '../preflight/survey.ts';
import { findRelease, latestStable, type ReleaseTable, withdrawal } from '../releases.ts';
import { withKubernetes } from '../upgrade-k8s/path.ts';
import { compareVersions } from '../versions.ts';
import { counted } from '../words.ts';

/** The steps stop short of the target if the rest of the path is unknown. */
interface Hops {
  readonly steps: readonly TalosStep[];
  readonly problems: readonly Finding[];
}

interface Stations {
  readonly versions: readonly string[];
  readonly problems: readonly Finding[];
  /** This is false if an intermediate version is unknown. */
  readonly reachesTarget: boolean;
}

const extendTable = (minor: string) => `add the latest patch of Talos ${minor} to the releases in config.json`;

/** Lists the latest patch of the running minor, then of each minor in between (Talos docs, Upgrading Talos). */
function stationsBetween(from: string, target: string, table: ReleaseTable): Stations {
  const [source, goal] = [getMinorVersion(from), getMinorVersion(target)];
  if (source === null || goal === null || source === goal) {
    return { versions: [], problems: [], reachesTarget: true };
  }
  const distance = minorDistance(source, goal);
  if (!Number.isFinite(distance)) {
    const unknown = blocked(`no known upgrade path from Talos ${source} to Talos ${goal}`, null);
    return { versions: [], problems: [unknown], reachesTarget: false };
  }
  const latest = latestStable(table, source);
  const versions = latest !== null && compareVersions(from, latest) < 0 ? [latest] : [];
  const unsure = warning(`the latest patch of Talos ${source} is unknown`, extendTable(source));
  const problems = latest === null ? [unsure] : [];
  for (let count = 1; count < distance; count++) {
    const minor = minorAfter(source, count) ?? source;
    const station = latestStable(table, minor);
    if (station === null) {
      const gap = blocked(`no release of Talos ${minor}, an intermediate step, is known`, extendTable(minor));
      return { versions, problems: [...problems, gap], reachesTarget: false };
    }
    versions.push(station);
  }
  return { versions, problems, reachesTarget: true };
}

/** Returns the etcd minor versions before and after, or null if they are equal or one is unknown. */
function etcdChange(from: string, to: string, table: ReleaseTable): TalosStep['etcd'] {
  const [before, after] = [findRelease(table, from)?.etcd ?? null, findRelease(table, to)?.etcd ?? null];
  if (before === null || after === null || before === after) return null;
  return { from: before, to: after };
}

/** Returns a blocker if the running Talos is too old for the step's installer. */
function sourceProblem({ from, to }: TalosStep, table: ReleaseTable): readonly Finding[] {
  const oldest = findRelease(table, to)?.oldestSource ?? null;
  const source = getMinorVersion(from);
  if (oldest === null || source === null || compareMinors(source, oldest) >= 0) return [];
  return [blocked(`${to} cannot be installed from ${from}: it needs Talos ${oldest} or newer`, null)];
}

/** Returns true for a step to an older patch. Talos cannot go back to an older minor. */
export function isDowngrade(step: Pick<TalosStep, 'from' | 'to'> | null): boolean {
  return step !== null && compareVersions(step.to, step.from) < 0;
}

/**
 * Returns the steps between two Talos versions. No step crosses more than one minor version.
 * @param controlPlane - the oldest control plane version (workers have no etcd); null if there is none
 */
export function hopsBetween(
  from: string,
  target: string,
  table: ReleaseTable,
  controlPlane: string | null = from,
): Hops {
  const { versions, problems, reachesTarget } = stationsBetween(from, target, table);
  const all = reachesTarget ? [...versions, target] : versions;
  const steps = all.map((to, index): TalosStep => {
    const before = all[index - 1] ?? from;
    const patch = getMinorVersion(before) === getMinorVersion(to) ? 'latest patch' : 'next minor';
    const reason = to === target ? 'target' : patch;
    const isAhead = controlPlane !== null && compareVersions(controlPlane, before) > 0;
    const etcd = controlPlane === null ? null : etcdChange(isAhead ? controlPlane : before, to, table);
    return { kind: 'talos', from: before, to, why: reason, etcd };
  });
  return { steps, problems: [...problems, ...steps.flatMap((step) => sourceProblem(step, table))] };
}

/** Each version list has one entry per node, which is null if that node's version is unknown. */
interface PathQuestion {
  readonly talosVersions: readonly (string | null)[];
  /** If this is omitted, any node may be a control plane. */
  readonly controlPlaneVersions?: readonly (string | null)[];
  readonly kubernetesVersions: readonly (string | null)[];
  /** The version includes the leading "v". It is null if the user gave none. */
  readonly target: string | null;
  readonly releases: ReleaseTable;
}

const isKnown = (version: string | null): version is string => version !== null && isVersion(version);

function refusal(target: string | null, oldest: string | undefined): Finding | null {
  if (target === null) {
    return blocked('the target version is unknown', 'set it with --to, e.g. --to v1.13.9');
  }
  const goal = getMinorVersion(target);
  if (goal === null) return blocked(`${target} is not a version`, 'give a full version, e.g. v1.13.9');
  const running = oldest === undefined ? null : getMinorVersion(oldest);
  if (running === null) return blocked('no node has reported its Talos version', null);
  if (compareMinors(goal, running) >= 0) return null;
  return blocked(
    `${target} is older than the running Talos ${running}; Talos cannot go back to an older minor`,
    `choose a version of Talos ${running} or a newer one`,
  );
}

function targetWarnings(target: string, oldest: string, table: ReleaseTable): readonly Finding[] {
  const latest = findRelease(table, target)?.latest;
  const isListed = latest !== undefined && compareVersions(target, latest) <= 0;
  const withdrawn = withdrawal(table, target);
  const warnings = [
    withdrawn && warning(withdrawn.reason, withdrawn.remedy),
    isListed
      ? null
      : warning(
          `${target} is not in the release table of ${table.date}`,
          'read its release notes and add it to the releases in config.json',
        ),
    isStable(target) ? null : warning(`${target} is a pre-release`, 'choose a stable release'),
    compareVersions(target, oldest) < 0
      ? warning(`${target} is an older patch than the running ${oldest}`, 'choose a newer patch')
      : null,
  ];
  return warnings.filter((one) => one !== null);
}

/** Warns if some running versions are unknown or newer than the target. */
function sourceWarnings(versions: readonly (string | null)[], target: string): readonly Finding[] {
  const known = versions.filter(isKnown);
  const unknown = versions.length - known.length;
  const newer = known.filter((version) => compareVersions(version, target) > 0);
  const isDowngrade = newer.length === known.length;
  const partly = `the Talos version of ${unknown} of ${counted(versions.length, 'node')} is unknown; the path may start at an older version`;
  const beyond = `${newer.length} of ${counted(versions.length, 'node')} run a newer version than ${target} and stay as they are`;
  return [
    ...(unknown > 0 ? [warning(partly, null)] : []),
    ...(newer.length > 0 && !isDowngrade ? [warning(beyond, 'choose the latest running version, or a newer one')] : []),
  ];
}

/**
 * Computes the path from the oldest running version to the target: the latest patch of its minor, then that of each
 * minor in between, along with the Kubernetes upgrades that they require.
 */
export function computePath(question: PathQuestion): UpgradePath {
  const { talosVersions, controlPlaneVersions = talosVersions, kubernetesVersions, target, releases } = question;
  const [oldest] = talosVersions.filter(isKnown).sort(compareVersions);
  const refused = refusal(target, oldest);
  if (refused || target === null || oldest === undefined) {
    return { steps: [], problems: refused ? [refused] : [] };
  }
  const problems = sourceWarnings(talosVersions, target);
  if (compareVersions(oldest, target) === 0) return { steps: [], problems };
  const isUnsure = controlPlaneVersions.some((version) => version === null || !isVersion(version));
  const [controlPlane = null] = controlPlaneVersions.filter(isKnown).sort(compareVersions);
  const hops = hopsBetween(oldest, target, releases, isUnsure ? oldest : controlPlane);
  const { steps, problems: ofKubernetes } = withKubernetes(hops.steps, kubernetesVersions, releases);
  const ofTarget = targetWarnings(target, oldest, releases);
  return { steps, problems: [...hops.problems, ...ofTarget, ...problems, ...ofKubernetes] };
}
