import { lookWithTalosctl } from '../../advice/steps.ts';
import { getLastValue, getLoadError } from '../../base/loaded.ts';
import { formatNodePlanNames } from '../../preflight/answers.ts';
import { makeFinding, makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { chooseTalosctl, getVersionSkew } from '../../preflight/planned-commands.ts';
import { describeOldTalosctl } from '../../preflight/split-upgrade.ts';
import type { Finding, TalosctlProgram } from '../../preflight/survey.ts';
import { getMinorVersion, isFullVersion } from '../../talos/minor-versions.ts';
import { findLatestStablePatch, type ReleaseTable } from '../../talos/releases.ts';
import { getUpgradeTargets, type PlanDraft, type UpgradeRule } from './check.ts';

/** Upgrading, pulling an image and getting the kubeconfig all need this role (docs/dev/talos.md, "Reading"). */
const requiredRole = 'os:admin';

function findAccessProblems({ advise, readOnly, roles }: PlanInput): readonly Finding[] {
  const findings: Finding[] = [];
  if (readOnly) {
    findings.push(
      makeWarning(
        'read-only',
        'this session is read-only: it can plan but not change anything',
        'to upgrade, start talos-tui without --read-only, or set readOnly to false',
      ),
    );
  }
  if (roles === null) {
    findings.push(
      makeWarning(
        'roles-unknown',
        `could not check whether the talosconfig has the role ${requiredRole}`,
        `check its roles: ${advise(lookWithTalosctl(null, 'config', 'info'))}`,
      ),
    );
  } else if (!roles.includes(requiredRole)) {
    const has = roles.length === 0 ? 'no role' : roles.join(', ');
    findings.push(
      makeFinding(
        'blocked',
        `the talosconfig has ${has}, but an upgrade needs ${requiredRole}`,
        `use a talosconfig with ${requiredRole}`,
      ),
    );
  }
  return findings;
}

export const accessCheck: UpgradeRule = (input) => ({
  passed: `the talosconfig has ${requiredRole}`,
  findings: findAccessProblems(input),
});

interface TalosctlAssignment {
  readonly program: TalosctlProgram;
  readonly nodes: readonly NodePlan[];
}

function groupNodesByTalosctl({ survey }: PlanInput, draft: PlanDraft): readonly TalosctlAssignment[] {
  const assignments = new Map<TalosctlProgram, NodePlan[]>();
  for (const node of getUpgradeTargets(draft)) {
    const program = chooseTalosctl(node.from, survey.cluster.programs);
    assignments.getOrInsert(program, []).push(node);
  }
  return [...assignments].map(([program, nodes]) => ({ program, nodes }));
}

function describeSkewRemedy(program: TalosctlProgram, talosVersion: string, releases: ReleaseTable): string {
  const version = findLatestStablePatch(releases, talosVersion) ?? talosVersion;
  const download = `download talosctl ${version} from GitHub`;
  const configure = `set talosctl.perMinor to {"${getMinorVersion(talosVersion)}": "PATH"} in config.json`;
  // An entry for the minor takes precedence over the flag.
  return `${download}; then ${program.minor === null ? 'pass --talosctl PATH, or ' : ''}${configure}`;
}

/** An unknown talosctl version blocks the upgrade, because the available flags depend on the version. */
function checkTalosctlVersionKnown({ program, nodes }: TalosctlAssignment): readonly Finding[] {
  const version = getLastValue(program.version);
  if (program.version.status === 'loading' || (version !== null && isFullVersion(version))) return [];
  const error = getLoadError(program.version);
  const cause = version === null ? error?.message : `it reports ${version}`;
  const reason = `the version of ${program.path}, for ${formatNodePlanNames(nodes)}, is unknown: ${cause}`;
  return [makeFinding('blocked', reason, error?.hint ?? 'check that it can be started')];
}

function checkSkewBeforeStep({ program, nodes }: TalosctlAssignment, releases: ReleaseTable): readonly Finding[] {
  const version = getLastValue(program.version);
  return nodes
    .filter(({ from }) => version !== null && getVersionSkew(program, from) === 'too far')
    .map(({ name, from, address }) =>
      makeFinding(
        'blocked',
        `talosctl ${version} and Talos ${from} on ${name} are more than one minor apart`,
        describeSkewRemedy(program, from ?? '', releases),
        {
          address,
          key: 'talosctl-skew',
        },
      ),
    );
}

/** Warns if talosctl suits the current Talos but is too old for the new one, which it must still watch and verify. */
function checkSkewAfterStep(
  { program }: TalosctlAssignment,
  { step }: PlanDraft,
  before: readonly Finding[],
): readonly Finding[] {
  if (!step || before.length > 0 || getVersionSkew(program, step.to) !== 'too far') return [];
  const reason = `talosctl ${getLastValue(program.version)} is more than one minor away from ${step.to}, which the nodes run after the step`;
  return [makeWarning('skew-after-step', reason, 'use a newer talosctl for the next step')];
}

function talosctlPassedText(assignments: readonly TalosctlAssignment[]): string {
  const summaries = assignments.map(({ program, nodes }) => {
    const skews = nodes.map(({ from }) => getVersionSkew(program, from));
    const skew = skews.every((one) => one === 'same') ? 'the same minor' : 'at most one minor apart';
    return `talosctl ${getLastValue(program.version)}: ${skew}`;
  });
  return summaries.join(', ');
}

export const talosctlCheck: UpgradeRule = (input, draft) => {
  const assignments = groupNodesByTalosctl(input, draft);
  const findings = assignments.flatMap((assignment) => {
    const before = [...checkTalosctlVersionKnown(assignment), ...checkSkewBeforeStep(assignment, input.releases)];
    return [...before, ...checkSkewAfterStep(assignment, draft, before)];
  });
  const reading = assignments.filter(({ program }) => program.version.status === 'loading');
  const paths = reading.map(({ program }) => program.path).join(', ');
  return {
    passed: [talosctlPassedText(assignments), ...describeOldTalosctl(draft.nodes)].join('; '),
    isNeeded: assignments.length > 0,
    findings,
    reading: reading.length === 0 ? null : `the version of ${paths}`,
  };
};
