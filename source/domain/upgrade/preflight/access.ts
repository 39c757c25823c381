import { lookWithTalosctl } from '../../advice/steps.ts';
import { getLastValue, getLoadError } from '../../base/loaded.ts';
import { keepLastByKey } from '../../base/order.ts';
import { formatNodePlanNames } from '../../preflight/answers.ts';
import { makeFinding, makeWarning } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput } from '../../preflight/plan.ts';
import { chooseTalosctl } from '../../preflight/planned-commands.ts';
import { describeOldTalosctl } from '../../preflight/split-upgrade.ts';
import type { Finding, TalosctlProgram } from '../../preflight/survey.ts';
import { isFullVersion } from '../../talos/minor-versions.ts';
import { findTalosctlProblem } from '../other-talosctl.ts';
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

/** An unknown talosctl version blocks the upgrade, because the available flags depend on the version. */
function checkTalosctlVersionKnown({ program, nodes }: TalosctlAssignment): readonly Finding[] {
  const version = getLastValue(program.version);
  if (program.version.status === 'loading' || (version !== null && isFullVersion(version))) return [];
  const error = getLoadError(program.version);
  const cause = version === null ? error?.message : `it reports ${version}`;
  const reason = `the version of ${program.path}, for ${formatNodePlanNames(nodes)}, is unknown: ${cause}`;
  return [makeFinding('blocked', reason, error?.hint ?? 'check that it can be started')];
}

/** Nodes of one minor share a finding. */
function listTalosctlProblems(input: PlanInput, draft: PlanDraft): readonly Finding[] {
  const problems = getUpgradeTargets(draft).flatMap(({ from, to, isRollback }) =>
    from === null || to === null ? [] : (findTalosctlProblem(input, { from, to, isRollback }) ?? []),
  );
  return keepLastByKey(problems, ({ reason }) => reason);
}

export const talosctlCheck: UpgradeRule = (input, draft) => {
  const assignments = groupNodesByTalosctl(input, draft);
  const findings = [...assignments.flatMap(checkTalosctlVersionKnown), ...listTalosctlProblems(input, draft)];
  const versions = assignments.map(({ program }) => getLastValue(program.version));
  const reading = assignments.filter(({ program }) => program.version.status === 'loading');
  const paths = reading.map(({ program }) => program.path).join(', ');
  return {
    passed: [`talosctl ${versions.join(', ')} can make every call`, ...describeOldTalosctl(draft.nodes)].join('; '),
    isNeeded: assignments.length > 0,
    findings,
    reading: reading.length === 0 ? null : `the version of ${paths}`,
  };
};
