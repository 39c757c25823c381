import { pluralize } from '../domain/base/count-text.ts';
import type { Answer, Fact } from '../domain/base/frame.ts';
import type { PowerPlan, PowerTask } from '../domain/power/types.ts';
import { describeWipeTargets } from '../domain/power/wipe-text.ts';
import type { UpgradePlan } from '../domain/preflight/plan.ts';
import { getPreparation } from '../domain/preflight/preparation.ts';
import type { Finding } from '../domain/preflight/survey.ts';
import { isDowngrade } from '../domain/upgrade/path.ts';
import type { KubernetesUpgrade } from '../domain/upgrade-k8s/images.ts';
import { checkCountsText } from './check-text.ts';
import { listNodeCosts, type NodeCost } from './plan-costs.ts';

/** What a run will cost. It stays above the plan's nodes, checks and commands. */
export interface PlanPage {
  readonly answer: Answer;
  readonly kind: 'talos' | 'kubernetes' | PowerTask['kind'];
  /** The nodes that change, in their order. */
  readonly nodes: readonly NodeCost[];
  /** The most important first. */
  readonly facts: readonly Fact[];
}

export type PlanPageInput =
  | { readonly kind: 'talos'; readonly plan: UpgradePlan; readonly duration: string | null }
  | { readonly kind: 'power'; readonly plan: PowerPlan }
  | {
      readonly kind: 'kubernetes';
      readonly plan: PowerPlan;
      readonly upgrade: KubernetesUpgrade;
      /** The components that get a new image, in the order of the plan's nodes. */
      readonly components: readonly (readonly string[])[];
    };

type AnyPlan = PlanPageInput['plan'];

const isBlocker = ({ status, isOverridden }: Finding): boolean => status === 'blocked' && !isOverridden;

function describeFinding({ nodes }: AnyPlan, { address, concerns, reason }: Finding): string {
  const name = nodes.find((node) => node.address === address)?.name;
  return name === undefined || concerns.length === 0 || reason.includes(name) ? reason : `${name}: ${reason}`;
}

const verbsByTask: Readonly<Record<PowerTask['kind'], string>> = {
  reboot: 'reboot',
  shutdown: 'shut down',
  rollback: 'roll back',
  reset: 'reset',
  apply: 'apply the configuration to',
};

function describePowerGoal({ request, nodes }: PowerPlan): string {
  return `${verbsByTask[request.task.kind]} ${nodes.length === 1 ? nodes[0]?.name : pluralize(nodes.length, 'node')}`;
}

function describeGoal(input: PlanPageInput): string {
  if (input.kind === 'power') return describePowerGoal(input.plan);
  if (input.kind === 'kubernetes') return `upgrade Kubernetes to ${input.upgrade.to}`;
  const { step, path } = input.plan;
  if (step === null) return 'upgrade Kubernetes first';
  if (isDowngrade(step)) return `go back from ${step.from} to ${step.to}`;
  if (step.from === step.to) return `install another image of ${step.to}`;
  return `upgrade ${step.from} → ${step.to}${path.steps.length > 1 ? `, step 1 of ${path.steps.length}` : ''}`;
}

function buildAnswer(input: PlanPageInput): Answer {
  const { plan } = input;
  if (plan.verdict === 'nothing to do') return { mood: 'done', text: 'Nothing to do: everything is at the target.' };
  if (plan.verdict === 'reading') return { mood: 'unknown', text: 'Checking the cluster …' };
  if (plan.verdict === 'ready') {
    const aside = input.kind === 'talos' ? input.duration : null;
    return { mood: 'done', text: `Ready to ${describeGoal(input)}.`, ...(aside && { aside }) };
  }
  const first = plan.checks.flatMap(({ findings }) => findings).find(isBlocker);
  const reason = first ? describeFinding(plan, first) : '--nodes, --leave-out or --canary names an unknown node';
  return { mood: 'failure', text: `Blocked: ${reason}.` };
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
  return [...(isFatal ? ['this destroys the cluster'] : []), `wipes ${describeWipeTargets(task)} for good`];
}

/** Overridden blockers and the risks to quorum or data come first, and are never cut. */
function buildRisks(input: PlanPageInput): Fact {
  const { plan } = input;
  const warnings = plan.checks.flatMap(({ id, findings }) =>
    findings
      .filter((one) => !isBlocker(one))
      .map((one) => ({ text: describeFinding(plan, one), isGrave: one.isOverridden || quorumAndDataChecks.has(id) })),
  );
  const grave = new Set([
    ...warnings.flatMap(({ text, isGrave }) => (isGrave ? text : [])),
    ...describeNoWayBack(input),
  ]);
  const items = [...new Set([...grave, ...warnings.map(({ text }) => text)])];
  return { label: 'risk', mood: 'warning', items, keep: grave.size };
}

const textsByPreparation = {
  snapshot: 'etcd is backed up',
  'snapshot and images': 'etcd is backed up, and the images are pulled',
} as const;

function listKept({ nodes }: UpgradePlan): readonly string[] {
  const outcomes = nodes.flatMap(({ image }) => image?.extensionsAfter ?? []).filter((one) => one !== 'none');
  return outcomes.length > 0 && outcomes.every((one) => one === 'kept') ? ['every node’s extensions'] : [];
}

function listRunFacts(input: PlanPageInput): readonly Fact[] {
  if (input.kind === 'power')
    return [
      { label: 'then', mood: 'plain', items: [`you confirm ${input.plan.nodes.length === 1 ? 'the' : 'each'} node`] },
    ];
  const isTalos = input.kind === 'talos';
  const preparation = isTalos ? getPreparation(input.plan.nodes) : 'snapshot and images';
  const later = isTalos ? input.plan.path.steps.length - 1 : 0;
  const next = later > 0 ? `, and later plan ${pluralize(later, 'more step')}` : '';
  return [
    { label: 'kept', mood: 'done', items: isTalos ? listKept(input.plan) : [] },
    { label: 'first', mood: 'plain', items: preparation ? [textsByPreparation[preparation]] : [] },
    { label: 'then', mood: 'plain', items: [`you confirm each ${isTalos ? 'node' : 'component and kubelet'}${next}`] },
  ];
}

function listNodes(input: PlanPageInput): readonly NodeCost[] {
  // An apply has no forecast. Its own list of nodes says what changes.
  if (input.kind === 'power') return input.plan.request.task.kind === 'apply' ? [] : listNodeCosts(input.plan.nodes);
  if (input.kind === 'talos') return listNodeCosts(input.plan.nodes.filter(({ part }) => part === 'upgrade'));
  return listNodeCosts(input.plan.nodes).map(({ name, down, restarts }, at) => {
    const components = input.components[at] ?? [];
    return input.upgrade.drain
      ? { name, down, restarts: [...restarts, ...components] }
      : { name, down: [], restarts: components };
  });
}

export function buildPlanPage(input: PlanPageInput): PlanPage {
  const { verdict, checks } = input.plan;
  if (input.kind === 'power' && verdict === 'nothing to do')
    return { kind: 'apply', answer: { mood: 'plain', text: 'There is nothing to apply.' }, nodes: [], facts: [] };
  const nodes = listNodes(input);
  const facts: readonly Fact[] = [
    buildRisks(input),
    { label: 'checks', mood: verdict === 'ready' ? 'done' : 'plain', items: [checkCountsText(checks)] },
    ...(verdict === 'blocked' || (input.kind !== 'power' && nodes.length === 0) ? [] : listRunFacts(input)),
  ];
  const kind = input.kind === 'power' ? input.plan.request.task.kind : input.kind;
  return { kind, answer: buildAnswer(input), nodes, facts: facts.filter(({ items }) => items.length > 0) };
}
