import { talosTuiLine } from '../command-line.ts';
import { compareMinors, getMinorVersion, minorAfter, minorDistance } from '../minors.ts';
import { blocked, warning } from '../preflight/finding.ts';
import type { KubernetesStep, PathStep, TalosStep, UpgradePath } from '../preflight/plan.ts';
import type { Finding } from '../preflight/survey.ts';
import {
  findLatestKubernetesPatch,
  findRelease,
  latestStable,
  type MinorRange,
  type ReleaseTable,
} from '../releases.ts';
import { compareVersions } from '../versions.ts';
import { counted } from '../words.ts';

interface Kubernetes {
  readonly oldest: string;
  readonly newest: string;
}

const minorOfKnown = (version: string) => getMinorVersion(version) ?? version;
const getSupportedKubernetes = (table: ReleaseTable, talos: string) =>
  findRelease(table, talos)?.kubernetesRange ?? null;
const isOlder = (version: string, minor: string) => compareMinors(minorOfKnown(version), minor) < 0;
const isNewer = (version: string, minor: string) => compareMinors(minorOfKnown(version), minor) > 0;

function worksWith(talos: string, { oldest, newest }: MinorRange): string {
  return `Talos ${talos} works with Kubernetes ${oldest} to ${newest}`;
}

function tooNew(step: TalosStep, { newest }: Kubernetes, range: MinorRange): readonly Finding[] {
  if (!isNewer(newest, range.newest)) return [];
  const reason = `Kubernetes ${newest} is too new: ${worksWith(step.to, range)}`;
  // A patch upgrade within the running minor makes nothing worse, and may fix the problem.
  if (getMinorVersion(step.from) === getMinorVersion(step.to)) return [warning(reason, null)];
  return [blocked(reason, 'upgrade by hand, following the release notes; Kubernetes cannot go back to an older minor')];
}

/** The result is never older than the newest running version, because an upgrade may have stopped halfway. */
function nextKubernetes({ oldest, newest }: Kubernetes, table: ReleaseTable) {
  const minor = minorAfter(minorOfKnown(oldest)) ?? minorOfKnown(oldest);
  const patch = findLatestKubernetesPatch(table, minor);
  const known = [patch, getMinorVersion(newest) === minor ? newest : null].filter((version) => version !== null);
  const to = known.sort(compareVersions).at(-1);
  if (to !== undefined) return { minor, to, problems: [] };
  const unsure = `no patch release of Kubernetes ${minor} is known, so the plan uses v${minor}.0`;
  return { minor, to: `v${minor}.0`, problems: [warning(unsure, 'use its latest patch instead')] };
}

function unsupported(talos: string, minor: string, table: ReleaseTable): readonly Finding[] {
  const range = getSupportedKubernetes(table, talos);
  if (range === null) return [unknownRange(talos)];
  if (compareMinors(minor, range.newest) <= 0) return [];
  return [blocked(`Kubernetes ${minor} is needed first, but ${worksWith(talos, range)}`, null)];
}

const unknownRange = (talos: string) =>
  warning(
    `unknown which Kubernetes versions Talos ${talos} works with`,
    `add kubernetesRange of Talos ${minorOfKnown(talos)} to the releases in config.json`,
  );

interface Lift extends UpgradePath {
  readonly steps: readonly KubernetesStep[];
  readonly reached: Kubernetes;
}

/** Plans the Kubernetes upgrades that a Talos step requires. They run one minor at a time, on the old Talos. */
function lift(step: TalosStep, start: Kubernetes, range: MinorRange, table: ReleaseTable): Lift {
  const steps: KubernetesStep[] = [];
  const problems: Finding[] = [];
  let reached = start;
  while (isOlder(reached.oldest, range.oldest)) {
    const next = nextKubernetes(reached, table);
    problems.push(...next.problems, ...unsupported(step.from, next.minor, table));
    steps.push({ kind: 'kubernetes', from: reached.oldest, to: next.to, why: worksWith(step.to, range) });
    const newest = compareVersions(next.to, reached.newest) > 0 ? next.to : reached.newest;
    reached = { oldest: next.to, newest };
  }
  return { steps, problems, reached };
}

/** Warns if the running Kubernetes versions are unknown or differ. */
function startProblems(versions: readonly (string | null)[], known: readonly string[]): readonly Finding[] {
  const [oldest, newest] = [known[0], known.at(-1)];
  if (oldest === undefined || newest === undefined) {
    const reason = 'the Kubernetes version is unknown, so its upgrade cannot be planned or checked';
    return [warning(reason, 'check that each Talos version of the path supports it')];
  }
  const unknown = versions.length - known.length;
  const partly = `the Kubernetes version of ${unknown} of ${counted(versions.length, 'node')} is unknown`;
  const distance = minorDistance(minorOfKnown(oldest), minorOfKnown(newest));
  return [
    ...(unknown > 0 ? [warning(partly, null)] : []),
    ...(distance === 0
      ? []
      : [warning(`Kubernetes runs in two versions, ${oldest} and ${newest}`, 'finish the Kubernetes upgrade first')]),
  ];
}

/**
 * Adds each Kubernetes upgrade as late as possible, right before the first Talos step that requires it.
 * @param versions - the Kubernetes version of each node, or null if unknown
 */
export function withKubernetes(
  steps: readonly TalosStep[],
  versions: readonly (string | null)[],
  table: ReleaseTable,
): UpgradePath {
  if (steps.length === 0) return { steps, problems: [] };
  const known = versions.filter((version) => version !== null && getMinorVersion(version) !== null) as string[];
  known.sort(compareVersions);
  const [oldest, newest] = [known[0], known.at(-1)];
  const problems: Finding[] = [...startProblems(versions, known)];
  if (oldest === undefined || newest === undefined) return { steps, problems };
  let running: Kubernetes = { oldest, newest };
  const all: PathStep[] = [];
  for (const step of steps) {
    const range = getSupportedKubernetes(table, step.to);
    if (range === null) problems.push(unknownRange(step.to));
    else {
      problems.push(...tooNew(step, running, range));
      const { reached, ...lifted } = lift(step, running, range, table);
      problems.push(...lifted.problems);
      all.push(...lifted.steps);
      running = reached;
    }
    all.push(step);
  }
  return { steps: all, problems };
}

/** A stage is one upgrade towards a Kubernetes version. Each stage is planned and run separately. */
export interface Stage {
  readonly kind: PathStep['kind'];
  readonly to: string;
}

/** Each list has one version per node, which is null if unknown. */
interface Running {
  readonly talos: readonly (string | null)[];
  readonly kubernetes: readonly (string | null)[];
}

const sortedVersions = (versions: readonly (string | null)[]): readonly string[] =>
  versions.filter((one) => one !== null && getMinorVersion(one) !== null).toSorted(compareKnown) as string[];

const compareKnown = (a: string | null, b: string | null): number => compareVersions(a ?? '', b ?? '');

/** Lists the Talos releases up to one that supports this Kubernetes version, or returns null if none is known. */
function talosFor(kubernetes: string, talos: string, table: ReleaseTable): readonly string[] | null {
  const range = getSupportedKubernetes(table, talos);
  if (range === null || !isNewer(kubernetes, range.newest)) return [];
  const next = latestStable(table, minorAfter(minorOfKnown(talos)) ?? '');
  const rest = next === null ? null : talosFor(kubernetes, next, table);
  return next === null || rest === null ? null : [next, ...rest];
}

/**
 * Plans one Kubernetes minor at a time, each after the Talos upgrades that it needs. The list is empty if the target is
 * already running, and ends early if no known Talos release supports the next minor.
 */
export function stagesTo(target: string, running: Running, table: ReleaseTable): readonly Stage[] {
  const known = sortedVersions(running.kubernetes);
  const newest = known.at(-1) ?? '';
  let [oldest = target] = known;
  let [talos = ''] = sortedVersions(running.talos);
  const stages: Stage[] = [];
  while (compareVersions(oldest, target) < 0) {
    const distance = minorDistance(minorOfKnown(oldest), minorOfKnown(target));
    // Minor upgrades never lead to another major version.
    if (!Number.isFinite(distance)) break;
    const to = distance <= 1 ? target : nextKubernetes({ oldest, newest }, table).to;
    const first = talosFor(to, talos, table);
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

/** Lists commands up to the first Kubernetes stage, whose command names the final target and plans the next step. */
export function commandsFor([first, ...rest]: readonly Stage[], target: string): readonly string[] {
  if (!first) return [];
  if (first.kind === 'kubernetes') return [talosTuiLine('upgrade-k8s', '--to', target)];
  return [talosTuiLine('upgrade', '--to', first.to), ...commandsFor(rest, target)];
}
