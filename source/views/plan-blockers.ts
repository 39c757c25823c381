import { formatNameList } from '../domain/base/count-text.ts';
import type { Finding } from '../domain/preflight/survey.ts';
import { findMissingName, isOpenBlocker } from './check-text.ts';
import type { PlanPageInput } from './plan-rows.ts';

type AnyPlan = PlanPageInput['plan'];
type CheckId = AnyPlan['checks'][number]['id'];
type Blocker = Finding & { readonly check: CheckId };

/** One thing to fix, however many checks and nodes it blocks. */
export type PlanProblem = Pick<Finding, 'reason' | 'remedy' | 'concerns'>;

const findNodeName = ({ nodes }: AnyPlan, { address }: Finding): string | undefined =>
  nodes.find((node) => node.address === address)?.name;

export function describePlanFinding(plan: AnyPlan, finding: Finding): string {
  const reason = finding.brief ?? finding.reason;
  const name = plan.nodes.length > 1 && findMissingName(finding, reason, findNodeName(plan, finding));
  return name ? `${name}: ${reason}` : reason;
}

/** A node that fails the first check of an upgrade usually fails the others for the same reason. */
const effectsByCheck: Partial<Record<CheckId, readonly CheckId[]>> = {
  nodes: ['stages', 'other-upgrade', 'etcd', 'kubernetes'],
  stages: ['other-upgrade', 'kubernetes'],
  'other-upgrade': ['etcd'],
};

/** These also fail if no node can be read. */
const effectsOfNoAccess: readonly CheckId[] = ['path', 'certificate', 'etcd', 'quorum', 'api-servers'];

function isEffectOf(effect: Blocker, cause: Blocker): boolean {
  if (cause.check === 'nodes' && cause.concerns.length === 0) return effectsOfNoAccess.includes(effect.check);
  // Without the role, no machine configuration can be read, so the source of an image is unknown.
  if (cause.check === 'access') return effect.check === 'images';
  if (effect.address === null) return false;
  if (effect.check === 'quorum') return cause.check === 'etcd';
  return effect.address === cause.address && (effectsByCheck[cause.check] ?? []).includes(effect.check);
}

/** Groups the blockers that share a cause, or that need the same remedy on different nodes. */
function groupSimilar(blockers: readonly Blocker[]): readonly (readonly Blocker[])[] {
  const distinct = new Map(
    blockers.map((blocker) => [`${blocker.address} ${blocker.brief ?? blocker.reason}`, blocker]),
  );
  const groups = Map.groupBy(distinct.values(), ({ cause, check, key, fix, remedy, reason }) =>
    JSON.stringify(cause ?? [check, key, fix ?? remedy ?? reason]),
  );
  return [...groups.values()].flatMap((group) => {
    const nodeCount = new Set(group.flatMap(({ address }) => address ?? [])).size;
    return group[0]?.cause || nodeCount === group.length ? [group] : group.map((blocker) => [blocker]);
  });
}

function describeGroup(plan: AnyPlan, first: Blocker, others: readonly Blocker[]): string {
  const reason = describePlanFinding(plan, first);
  if (others.every((blocker) => describePlanFinding(plan, blocker) === reason)) return reason;
  const names = others.flatMap((blocker) => findNodeName(plan, blocker) ?? blocker.concerns);
  return first.cause ?? `${reason} (likewise ${formatNameList(names)})`;
}

function toProblems(plan: AnyPlan, blockers: readonly Blocker[]): readonly PlanProblem[] {
  const problems = new Map<string, PlanProblem>();
  for (const [first, ...others] of groupSimilar(blockers)) {
    if (!first) continue;
    const reason = describeGroup(plan, first, others);
    const remedy = first.fix ?? first.remedy ?? (first.canOverride ? 'wait until it recovers' : null);
    problems.set(reason, { reason, remedy, concerns: [first, ...others].flatMap(({ concerns }) => concerns) });
  }
  return [...problems.values()];
}

/** Leaves the effects of a problem to the list of checks, except for a risk to quorum. */
export function findPlanProblems({ kind, plan }: PlanPageInput) {
  const all = plan.checks.flatMap(({ id, findings }) =>
    findings.filter(isOpenBlocker).map((finding): Blocker => ({ ...finding, check: id })),
  );
  const candidates = kind === 'talos' ? all : all.filter(({ check }) => check === 'quorum');
  const effects = new Set(candidates.filter((effect) => all.some((cause) => isEffectOf(effect, cause))));
  const causes = all.filter((blocker) => !effects.has(blocker));
  // The first blocker of each check comes first, so that a long list cannot hide another kind of problem.
  const leading = causes.filter(({ check }, index) => check !== causes[index - 1]?.check);
  const quorumEffects = [...effects].filter(({ check, address }) => check === 'quorum' && address !== null);
  return {
    problems: toProblems(plan, [...new Set([...leading, ...causes])]),
    quorumRisks: toProblems(plan, quorumEffects).map(({ reason }) => reason),
  };
}
