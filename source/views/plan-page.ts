import { formatNameList, joinFirst, pluralize } from '../domain/base/count-text.ts';
import type { Answer, Fact } from '../domain/base/frame.ts';
import type { PowerPlan, PowerTask } from '../domain/power/types.ts';
import type { UpgradePlan } from '../domain/preflight/plan.ts';
import { describeOldTalosctl } from '../domain/preflight/split-upgrade.ts';
import type { Finding } from '../domain/preflight/survey.ts';
import { isGrave, listFindingKeys, lossTopicPrefix } from '../domain/preflight/warning-keys.ts';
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
  /** Every warning, the worst first. A printed plan has them all, and the screen leaves most to its checks. */
  readonly warnings: readonly string[];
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

const formatPlaceOnWay = (stepCount: number): string => (stepCount > 1 ? `, step 1 of ${stepCount}` : '');

function describeGoal(input: PlanPageInput, nodes: readonly PlanRow[]): string {
  if (input.kind === 'power') return describePowerGoal(input.plan, nodes);
  if (input.kind === 'kubernetes')
    return `upgrade Kubernetes to ${input.upgrade.to}${formatPlaceOnWay(input.stepCount)}`;
  const { step, path } = input.plan;
  if (step === null) return 'upgrade Talos';
  if (isDowngrade(step)) return `downgrade ${step.from} → ${step.to}`;
  if (step.from === step.to) return `install another image of ${step.to}`;
  return `upgrade ${step.from} → ${step.to}${formatPlaceOnWay(path.steps.length)}`;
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

function explainBlock({ checks }: AnyPlan, blockerCount: number, goal: string): string {
  if (blockerCount === 0) return '--nodes, --leave-out or --canary names an unknown node';
  const other = checks.flatMap(({ findings }) => findings).find(({ isOtherChange }) => isOtherChange);
  return other
    ? `${other.brief}. Wait until that is done`
    : `fix ${pluralize(blockerCount, 'problem')} before you ${goal}`;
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
      return { mood: 'failure', text: `Blocked: ${explainBlock(input.plan, blockerCount, goal)}.` };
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

type PlanWarning = Finding & { readonly check: string };

/** Overridden blockers and the risks to quorum or data come first, and are never cut. */
const isUrgent = ({ check, isOverridden }: PlanWarning): boolean => isOverridden || quorumAndDataChecks.has(check);

const isLoss = ({ topics = [] }: PlanWarning): boolean => topics.some(({ id }) => id.startsWith(lossTopicPrefix));

function listWarnings({ checks, verdict }: AnyPlan, blocked: ReadonlySet<string>): readonly PlanWarning[] {
  const all = checks.flatMap(({ id, findings }) =>
    findings.filter((finding) => !isOpenBlocker(finding)).map((finding) => ({ ...finding, check: id })),
  );
  const others = all
    .filter((warning) => !isUrgent(warning))
    // Beside a blocker, most warnings are its consequences. But trouble on another node may be its cause.
    .filter(
      ({ check, address }) =>
        verdict !== 'blocked' || (check === 'stages' && address !== null && !blocked.has(address)),
    )
    .toSorted((a, b) => Number(isLoss(b)) - Number(isLoss(a)))
    // Every plan of this cluster has the same warning about its endpoint.
    .toSorted((a, b) => Number(a.check === 'cluster-endpoint') - Number(b.check === 'cluster-endpoint'));
  // What a wipe destroys cannot be undone, so it is the last to be cut.
  const urgent = all.filter(isUrgent).toSorted((a, b) => Number(b.check === 'wipe') - Number(a.check === 'wipe'));
  return [...urgent, ...others];
}

/** Nodes with the same warning share one item. */
function joinEqualWarnings(plan: AnyPlan, warnings: readonly PlanWarning[]): readonly string[] {
  const groups = Map.groupBy(warnings, ({ brief, reason }) => brief ?? reason);
  return [...groups].flatMap(([text, same]) => {
    const names = plan.nodes
      .filter((node) => same.some(({ address }) => address === node.address))
      .map(({ name }) => name);
    if (names.length > 1) return `${formatNameList(names)}: ${text}`;
    return [...new Set(same.map((warning) => describePlanFinding(plan, warning)))];
  });
}

/** A release on the path, a cordon, a changed configuration, or a node that goes down undrained can each cause an outage. */
function isRisk(warning: PlanWarning, { kind, plan }: PlanPageInput): boolean {
  const { check } = warning;
  const hasGraveTopic = listFindingKeys(check, warning).some(({ id }) => isGrave(id));
  if (isGrave(check) || hasGraveTopic || ['path', 'cordons'].includes(check) || plan.verdict === 'blocked') return true;
  return kind !== 'talos' && (check === 'configuration' || check === 'kubernetes');
}

function buildRisks(input: PlanPageInput, ownRisks: readonly string[], warnings: readonly PlanWarning[]): Fact {
  const urgent = new Set([...ownRisks, ...joinEqualWarnings(input.plan, warnings.filter(isUrgent))]);
  const others = warnings.filter((warning) => !isUrgent(warning) && isRisk(warning, input));
  const items = [...new Set([...urgent, ...joinEqualWarnings(input.plan, others)])];
  return { label: 'risk', mood: 'warning', items, keep: urgent.size };
}

function describeWarnings(input: PlanPageInput, warnings: readonly PlanWarning[]): readonly string[] {
  const texts = warnings.map((warning) => describePlanFinding(input.plan, warning));
  if (input.kind !== 'talos' || input.plan.verdict === 'blocked') return texts;
  return [...texts, ...describeOldTalosctl(input.plan.nodes)];
}

function listKept({ nodes }: UpgradePlan): readonly string[] {
  const outcomes = nodes.flatMap(({ image }) => image?.extensionsAfter ?? []).filter((outcome) => outcome !== 'none');
  return outcomes.length > 0 && outcomes.every((outcome) => outcome === 'kept') ? ['every node’s extensions'] : [];
}

/** A node that the header does not count as OK. */
export interface UnhealthyNode {
  readonly address: string;
  readonly name: string;
  readonly problem: string;
}

/** "Ready" would otherwise seem to contradict the count of nodes above it. */
function explainUnhealthyNodes({ plan }: PlanPageInput, unhealthy: readonly UnhealthyNode[]): string | null {
  const [first] = unhealthy;
  if (!first || plan.verdict !== 'ready') return null;
  const names = unhealthy.map(({ name }) => name);
  const who =
    unhealthy.length === 1 ? `${first.name} is not OK (${first.problem})` : `${joinFirst(names, 2)} are not OK`;
  const isOverridden = listOverriddenFindings(plan.checks).some(({ address }) =>
    unhealthy.some((node) => node.address === address),
  );
  return `${who}, but ${isOverridden ? 'you have overridden that' : 'that does not block this plan'}`;
}

function listFacts(input: PlanPageInput, risks: Fact, unhealthy: readonly UnhealthyNode[]): readonly Fact[] {
  const { plan } = input;
  if (plan.verdict === 'nothing to do' && input.kind === 'power') return [];
  if (plan.verdict === 'blocked') return [risks];
  const facts = [risks];
  const explanation = explainUnhealthyNodes(input, unhealthy);
  if (explanation !== null) facts.push({ label: 'now', mood: 'plain', items: [explanation], keep: 1 });
  const storage = findHealthyStorage(plan);
  if (storage) facts.push({ label: 'storage', mood: 'done', items: [storage.summary] });
  if (input.kind === 'talos') facts.push({ label: 'kept', mood: 'done', items: listKept(input.plan) });
  if (input.kind === 'power' && input.plan.request.task.kind === 'apply')
    facts.push({ label: 'first', mood: 'plain', items: ['a dry run, in which the node may still refuse the change'] });
  // A shutdown's risk already says that the node stays off.
  if (input.kind === 'power' && input.plan.request.task.kind !== 'shutdown')
    facts.push({ label: 'then', mood: 'plain', items: input.plan.afterwards.map(({ words }) => words) });
  return facts;
}

export function buildPlanPage(input: PlanPageInput, unhealthy: readonly UnhealthyNode[] = []): PlanPage {
  const { problems: blockers, quorumRisks } = findPlanProblems(input);
  const blocked = new Set(blockers.flatMap(({ concerns }) => concerns));
  const nodes = listPlanRows(input).map((row, index) => ({
    ...row,
    isBlocked: blocked.has(input.plan.nodes[index]?.address ?? ''),
  }));
  const kind = input.kind === 'power' ? input.plan.request.task.kind : input.kind;
  const hasReboot = ['talos', 'reboot', 'rollback'].includes(kind) || nodes.some(({ isStaged }) => isStaged);
  const ownRisks = [...describeNoWayBack(input), ...quorumRisks];
  const warnings = listWarnings(input.plan, blocked);
  return {
    kind,
    hasReboot,
    nodes,
    blockers,
    answer: buildAnswer(input, nodes, blockers.length),
    facts: listFacts(input, buildRisks(input, ownRisks, warnings), unhealthy),
    warnings: [...new Set([...ownRisks, ...describeWarnings(input, warnings)])],
  };
}
