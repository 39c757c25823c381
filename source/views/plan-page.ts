import { pluralize } from '../domain/base/count-text.ts';
import type { Answer, Fact } from '../domain/base/frame.ts';
import type { PowerPlan, PowerTask } from '../domain/power/types.ts';
import type { UpgradePlan } from '../domain/preflight/plan.ts';
import { describeOldTalosctl } from '../domain/preflight/split-upgrade.ts';
import { isDowngrade } from '../domain/upgrade/path.ts';
import { isOpenBlocker, listOverriddenFindings } from './check-text.ts';
import { describePlanFinding, findPlanProblems, type PlanProblem } from './plan-blockers.ts';
import { listPlanRows, type PlanPageInput, type PlanRow } from './plan-rows.ts';

/** What a run will cost, or what stops it. */
export interface PlanPage {
  readonly answer: Answer;
  readonly kind: 'talos' | 'kubernetes' | PowerTask['kind'];
  readonly hasReboot: boolean;
  readonly nodes: readonly PlanRow[];
  readonly blockers: readonly PlanProblem[];
  /** The most important first. */
  readonly facts: readonly Fact[];
}

type AnyPlan = PlanPageInput['plan'];

const verbsByTask: Readonly<Record<PowerTask['kind'], string>> = {
  reboot: 'reboot',
  shutdown: 'shut down',
  rollback: 'roll back',
  reset: 'reset',
  apply: 'apply the configuration to',
};

function describePowerGoal({ request }: PowerPlan, nodes: readonly PlanRow[]): string {
  const [first] = nodes;
  if (nodes.length === 1 && first?.diff) return `apply ${pluralize(first.diff.length, 'change')} to ${first.name}`;
  return `${verbsByTask[request.task.kind]} ${nodes.length === 1 ? first?.name : pluralize(nodes.length, 'node')}`;
}

function describeGoal(input: PlanPageInput, nodes: readonly PlanRow[]): string {
  if (input.kind === 'power') return describePowerGoal(input.plan, nodes);
  if (input.kind === 'kubernetes') return `upgrade Kubernetes to ${input.upgrade.to}`;
  const { step, path } = input.plan;
  if (step === null) return 'upgrade Talos';
  if (isDowngrade(step)) return `downgrade ${step.from} → ${step.to}`;
  if (step.from === step.to) return `install another image of ${step.to}`;
  return `upgrade ${step.from} → ${step.to}${path.steps.length > 1 ? `, step 1 of ${path.steps.length}` : ''}`;
}

const findHealthyStorage = ({ checks }: AnyPlan) =>
  checks.find(({ id, status }) => id === 'storage' && status === 'passed');

function describeAside(input: PlanPageInput): string {
  const overridden = listOverriddenFindings(input.plan.checks).length;
  if (overridden > 0) return `${overridden} overridden`;
  if (input.kind !== 'talos' || !input.duration) return '';
  return findHealthyStorage(input.plan) ? `${input.duration}, plus rebuilds` : input.duration;
}

function describeReboots(nodes: readonly PlanRow[]): string {
  const count = nodes.filter(({ isStaged }) => isStaged).length;
  if (count === 0) return '';
  return ` It needs ${count === 1 ? 'a reboot' : `${count} reboots`}.`;
}

function buildAnswer(input: PlanPageInput, nodes: readonly PlanRow[], blockerCount: number): Answer {
  const goal = describeGoal(input, nodes);
  switch (input.plan.verdict) {
    case 'nothing to do':
      if (input.kind === 'power') return { mood: 'plain', text: 'There is nothing to apply.' };
      return { mood: 'done', text: 'Nothing to do: everything is at the target.' };
    case 'reading':
      return { mood: 'unknown', text: 'Checking the cluster …', aside: goal };
    case 'ready':
      return { mood: 'done', text: `Ready to ${goal}.${describeReboots(nodes)}`, aside: describeAside(input) };
    case 'blocked':
      if (blockerCount === 0)
        return { mood: 'failure', text: 'Blocked: --nodes, --leave-out or --canary names an unknown node.' };
      return {
        mood: 'failure',
        text: `Blocked: fix ${pluralize(blockerCount, 'problem')} before you ${goal}.`,
      };
  }
}

const quorumAndDataChecks: ReadonlySet<string> = new Set(['quorum', 'storage', 'etcd-version', 'wipe']);

function describeNoWayBack(input: PlanPageInput): readonly string[] {
  if (input.kind === 'talos') return [];
  // Only an upgrade to a new minor version has the choice to drain.
  if (input.kind === 'kubernetes')
    return input.upgrade.drain === undefined ? [] : ['Kubernetes cannot return to an older minor'];
  const { task } = input.plan.request;
  if (task.kind === 'shutdown') return ['a node that is off cannot be started from here'];
  if (task.kind !== 'reset') return [];
  const isFatal = input.plan.nodes.some(({ confirmation }) => confirmation === 'cluster');
  return isFatal ? ['this destroys the cluster'] : [];
}

/** Overridden blockers and the risks to quorum or data come first, and are never cut. */
function buildRisks(input: PlanPageInput, quorumRisks: readonly string[], blocked: ReadonlySet<string>): Fact {
  const { plan } = input;
  const warnings = plan.checks.flatMap(({ id, findings }) =>
    findings
      .filter((finding) => !isOpenBlocker(finding))
      .map((finding) => ({ ...finding, id, text: describePlanFinding(plan, finding) })),
  );
  const grave = new Set([
    ...describeNoWayBack(input),
    ...quorumRisks,
    ...warnings.filter(({ id, isOverridden }) => isOverridden || quorumAndDataChecks.has(id)).map(({ text }) => text),
  ]);
  const isBlocked = plan.verdict === 'blocked';
  const others = warnings
    // Beside a blocker, most warnings are its consequences. But trouble on another node may be its cause.
    .filter(({ id, address }) => !isBlocked || (id === 'stages' && address !== null && !blocked.has(address)))
    // Every plan of this cluster has the same warning about its endpoint.
    .toSorted((a, b) => Number(a.id === 'cluster-endpoint') - Number(b.id === 'cluster-endpoint'));
  const items = [...new Set([...grave, ...others.map(({ text }) => text)])];
  if (input.kind === 'talos' && !isBlocked) items.push(...describeOldTalosctl(input.plan.nodes));
  return { label: 'risk', mood: 'warning', items, keep: grave.size };
}

function listKept({ nodes }: UpgradePlan): readonly string[] {
  const outcomes = nodes.flatMap(({ image }) => image?.extensionsAfter ?? []).filter((one) => one !== 'none');
  return outcomes.length > 0 && outcomes.every((one) => one === 'kept') ? ['every node’s extensions'] : [];
}

function listFacts(input: PlanPageInput, risks: Fact): readonly Fact[] {
  const { plan } = input;
  if (plan.verdict === 'nothing to do' && input.kind === 'power') return [];
  if (plan.verdict === 'blocked') return [risks];
  const facts = [risks];
  const storage = findHealthyStorage(plan);
  if (storage) facts.push({ label: 'storage', mood: 'done', items: [storage.summary] });
  if (input.kind === 'talos') facts.push({ label: 'kept', mood: 'done', items: listKept(input.plan) });
  if (input.kind === 'power' && input.plan.request.task.kind === 'apply')
    facts.push({ label: 'first', mood: 'plain', items: ['a dry run, in which the node may still refuse the change'] });
  if (input.kind === 'power')
    facts.push({ label: 'then', mood: 'plain', items: input.plan.afterwards.map(({ words }) => words) });
  return facts;
}

export function buildPlanPage(input: PlanPageInput): PlanPage {
  const { problems: blockers, quorumRisks } = findPlanProblems(input);
  const blocked = new Set(blockers.flatMap(({ concerns }) => concerns));
  const nodes = listPlanRows(input).map((row, index) => ({
    ...row,
    isBlocked: blocked.has(input.plan.nodes[index]?.address ?? ''),
  }));
  const kind = input.kind === 'power' ? input.plan.request.task.kind : input.kind;
  const hasReboot = ['talos', 'reboot', 'rollback'].includes(kind) || nodes.some(({ isStaged }) => isStaged);
  return {
    kind,
    hasReboot,
    nodes,
    blockers,
    answer: buildAnswer(input, nodes, blockers.length),
    facts: listFacts(input, buildRisks(input, quorumRisks, blocked)),
  };
}
