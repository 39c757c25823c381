import type { Advise } from '../advice/steps.ts';
import { pluralize } from '../base/count-text.ts';
import { makeClusterBlocker, makeWarning } from '../preflight/finding.ts';
import type { KubernetesUpgradeStep, PathStep, TalosUpgradeStep, UpgradePath } from '../preflight/plan.ts';
import type { Finding } from '../preflight/survey.ts';
import { compareMinors, getMinorDistance, getMinorVersion, getNextMinor } from '../talos/minor-versions.ts';
import {
  findLatestKubernetesPatch,
  findLatestStablePatch,
  findRelease,
  type MinorRange,
  type ReleaseTable,
} from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';

interface RunningVersionRange {
  readonly oldest: string;
  readonly newest: string;
}

const toMinorVersion = (version: string) => getMinorVersion(version) ?? version;
const getSupportedKubernetes = (table: ReleaseTable, talos: string) =>
  findRelease(table, talos)?.kubernetesRange ?? null;
const isOlderThanMinor = (version: string, minor: string) => compareMinors(toMinorVersion(version), minor) < 0;
const isNewerThanMinor = (version: string, minor: string) => compareMinors(toMinorVersion(version), minor) > 0;

function describeSupportedRange(talos: string, { oldest, newest }: MinorRange): string {
  return `Talos ${talos} works with Kubernetes ${oldest} to ${newest}`;
}

function checkKubernetesTooNew(
  step: TalosUpgradeStep,
  { newest }: RunningVersionRange,
  range: MinorRange,
): readonly Finding[] {
  if (!isNewerThanMinor(newest, range.newest)) return [];
  const reason = `Kubernetes ${newest} is too new: ${describeSupportedRange(step.to, range)}`;
  // A Talos patch upgrade only gets a warning, because it makes nothing worse and may fix the problem.
  if (getMinorVersion(step.from) === getMinorVersion(step.to)) return [makeWarning('kubernetes-too-new', reason, null)];
  return [
    makeClusterBlocker(
      reason,
      'upgrade by hand, following the release notes; Kubernetes cannot go back to an older minor',
    ),
  ];
}

/** The result is never older than the newest running version, because an upgrade may have stopped halfway. */
function pickNextKubernetesVersion({ oldest, newest }: RunningVersionRange, table: ReleaseTable) {
  const minor = getNextMinor(toMinorVersion(oldest)) ?? toMinorVersion(oldest);
  const patch = findLatestKubernetesPatch(table, minor);
  const known = [patch, getMinorVersion(newest) === minor ? newest : null].filter((version) => version !== null);
  const to = known.sort(compareVersions).at(-1);
  if (to !== undefined) return { minor, to, problems: [] };
  const unsure = `no patch release of Kubernetes ${minor} is known, so the plan uses v${minor}.0`;
  return {
    minor,
    to: `v${minor}.0`,
    problems: [makeWarning(`kubernetes-patch-unknown/${minor}`, unsure, 'use its latest patch instead')],
  };
}

function checkTalosSupportsMinor(talos: string, minor: string, table: ReleaseTable): readonly Finding[] {
  const range = getSupportedKubernetes(table, talos);
  if (range === null) return [createUnknownRangeWarning(talos)];
  if (compareMinors(minor, range.newest) <= 0) return [];
  return [makeClusterBlocker(`Kubernetes ${minor} is needed first, but ${describeSupportedRange(talos, range)}`, null)];
}

const createUnknownRangeWarning = (talos: string) =>
  makeWarning(
    `range-unknown/${talos}`,
    `unknown which Kubernetes versions Talos ${talos} works with`,
    `add kubernetesRange of Talos ${toMinorVersion(talos)} to the releases in config.json`,
  );

interface PrerequisiteUpgrades extends UpgradePath {
  readonly steps: readonly KubernetesUpgradeStep[];
  readonly reached: RunningVersionRange;
}

/** Plans the Kubernetes upgrades that a Talos step requires. They run one minor at a time, on the old Talos. */
function planPrerequisiteUpgrades(
  step: TalosUpgradeStep,
  start: RunningVersionRange,
  range: MinorRange,
  table: ReleaseTable,
): PrerequisiteUpgrades {
  const steps: KubernetesUpgradeStep[] = [];
  const problems: Finding[] = [];
  let reached = start;
  while (isOlderThanMinor(reached.oldest, range.oldest)) {
    const next = pickNextKubernetesVersion(reached, table);
    problems.push(...next.problems, ...checkTalosSupportsMinor(step.from, next.minor, table));
    steps.push({ kind: 'kubernetes', from: reached.oldest, to: next.to, why: describeSupportedRange(step.to, range) });
    const newest = compareVersions(next.to, reached.newest) > 0 ? next.to : reached.newest;
    reached = { oldest: next.to, newest };
  }
  return { steps, problems, reached };
}

/** Warns if the running Kubernetes versions are unknown or differ. */
function checkRunningVersions(versions: readonly (string | null)[], known: readonly string[]): readonly Finding[] {
  const oldest = known[0];
  const newest = known.at(-1);
  if (oldest === undefined || newest === undefined) {
    const reason = 'the Kubernetes version is unknown, so its upgrade cannot be planned or checked';
    return [makeWarning('kubernetes-unknown', reason, 'check that each Talos version of the path supports it')];
  }
  const unknown = versions.length - known.length;
  const partly = `the Kubernetes version of ${unknown} of ${pluralize(versions.length, 'node')} is unknown`;
  const distance = getMinorDistance(toMinorVersion(oldest), toMinorVersion(newest));
  return [
    ...(unknown > 0 ? [makeWarning({ id: 'kubernetes-partly-unknown', extent: unknown }, partly, null)] : []),
    ...(distance === 0
      ? []
      : [
          makeWarning(
            'kubernetes-mixed',
            `Kubernetes runs in two versions, ${oldest} and ${newest}`,
            'finish the Kubernetes upgrade first',
          ),
        ]),
  ];
}

/**
 * Adds each Kubernetes upgrade as late as possible, right before the first Talos step that requires it.
 * @param versions - the Kubernetes version of each node, or null if unknown
 */
export function withKubernetesSteps(
  steps: readonly TalosUpgradeStep[],
  versions: readonly (string | null)[],
  table: ReleaseTable,
): UpgradePath {
  if (steps.length === 0) return { steps, problems: [] };
  const known = versions.filter((version) => version !== null && getMinorVersion(version) !== null) as string[];
  known.sort(compareVersions);
  const oldest = known[0];
  const newest = known.at(-1);
  const problems: Finding[] = [...checkRunningVersions(versions, known)];
  if (oldest === undefined || newest === undefined) return { steps, problems };
  let running: RunningVersionRange = { oldest, newest };
  const all: PathStep[] = [];
  for (const step of steps) {
    const range = getSupportedKubernetes(table, step.to);
    if (range === null) problems.push(createUnknownRangeWarning(step.to));
    else {
      problems.push(...checkKubernetesTooNew(step, running, range));
      const { reached, ...prerequisites } = planPrerequisiteUpgrades(step, running, range, table);
      problems.push(...prerequisites.problems);
      all.push(...prerequisites.steps);
      running = reached;
    }
    all.push(step);
  }
  return { steps: all, problems };
}

/** Adds the Kubernetes upgrades from the end of a path up to `goal`, as far as its last Talos supports them. */
export function withKubernetesGoal(
  steps: readonly PathStep[],
  goal: string | undefined,
  versions: readonly (string | null)[],
  table: ReleaseTable,
): readonly PathStep[] {
  const talos = steps.findLast(({ kind }) => kind === 'talos')?.to;
  const reached = steps.findLast(({ kind }) => kind === 'kubernetes')?.to;
  const kubernetes = reached === undefined ? sortKnownVersions(versions) : [reached];
  const [oldest] = kubernetes;
  if (goal === undefined || talos === undefined || oldest === undefined) return steps;
  const stages = planUpgradeStages(goal, { talos: [talos], kubernetes }, table);
  const unsupported = stages.findIndex(({ kind }) => kind === 'talos');
  const later = stages.slice(0, unsupported === -1 ? undefined : unsupported).map(
    ({ to }, index): PathStep => ({
      kind: 'kubernetes',
      from: stages[index - 1]?.to ?? oldest,
      to,
      why: to === goal ? 'the target' : 'next minor',
    }),
  );
  return [...steps, ...later];
}

/** A stage is one upgrade towards a Kubernetes version. Each stage is planned and run separately. */
export interface UpgradeStage {
  readonly kind: PathStep['kind'];
  readonly to: string;
}

/** Each list has one version per node, which is null if unknown. */
interface RunningVersions {
  readonly talos: readonly (string | null)[];
  readonly kubernetes: readonly (string | null)[];
}

const sortKnownVersions = (versions: readonly (string | null)[]): readonly string[] =>
  versions
    .filter((version) => version !== null && getMinorVersion(version) !== null)
    .toSorted(compareNullableVersions) as string[];

const compareNullableVersions = (a: string | null, b: string | null): number => compareVersions(a ?? '', b ?? '');

/** Lists the Talos releases up to one that supports this Kubernetes version, or returns null if none is known. */
function listRequiredTalosUpgrades(kubernetes: string, talos: string, table: ReleaseTable): readonly string[] | null {
  const range = getSupportedKubernetes(table, talos);
  if (range === null || !isNewerThanMinor(kubernetes, range.newest)) return [];
  const next = findLatestStablePatch(table, getNextMinor(toMinorVersion(talos)) ?? '');
  const rest = next === null ? null : listRequiredTalosUpgrades(kubernetes, next, table);
  return next === null || rest === null ? null : [next, ...rest];
}

/**
 * Plans one Kubernetes minor at a time, each after the Talos upgrades that it needs. The list is empty if the target is
 * already running, and ends early if no known Talos release supports the next minor.
 */
export function planUpgradeStages(
  target: string,
  running: RunningVersions,
  table: ReleaseTable,
): readonly UpgradeStage[] {
  const known = sortKnownVersions(running.kubernetes);
  const newest = known.at(-1) ?? '';
  let [oldest = target] = known;
  let [talos = ''] = sortKnownVersions(running.talos);
  const stages: UpgradeStage[] = [];
  while (compareVersions(oldest, target) < 0) {
    const distance = getMinorDistance(toMinorVersion(oldest), toMinorVersion(target));
    // The distance is infinite if the target has another major version, which minor upgrades cannot reach.
    if (!Number.isFinite(distance)) break;
    const to = distance <= 1 ? target : pickNextKubernetesVersion({ oldest, newest }, table).to;
    const first = listRequiredTalosUpgrades(to, talos, table);
    if (first === null) break;
    stages.push(...first.map((version) => ({ kind: 'talos', to: version }) as const), {
      kind: 'kubernetes',
      to,
    });
    talos = first.at(-1) ?? talos;
    oldest = to;
  }
  return stages;
}

/**
 * Lists the commands up to the first Kubernetes stage. Its command names the final target, so it covers the later
 * stages.
 */
export function listStageCommands(
  [first, ...rest]: readonly UpgradeStage[],
  target: string,
  advise: Advise,
): readonly string[] {
  if (!first) return [];
  if (first.kind === 'kubernetes') return [advise({ action: 'upgrade Kubernetes', to: target })];
  return [advise({ action: 'upgrade', to: first.to }), ...listStageCommands(rest, target, advise)];
}
