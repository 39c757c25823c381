import { pluralize } from '../domain/base/count-text.ts';
import type { Answer, Fact } from '../domain/base/frame.ts';
import type { PowerPlan } from '../domain/power/types.ts';
import type { UpgradePlan } from '../domain/preflight/plan.ts';
import { getPreparation } from '../domain/preflight/preparation.ts';
import type { Finding } from '../domain/preflight/survey.ts';
import { isDowngrade } from '../domain/upgrade/path.ts';
import type { KubernetesUpgrade } from '../domain/upgrade-k8s/images.ts';
import { checkCountsText } from './check-text.ts';
import { listNodeCosts, type NodeCost } from './plan-costs.ts';

/** What an upgrade will cost. It stays above the wizard's nodes, checks and commands. */
export interface PlanPage {
  readonly answer: Answer;
  readonly kind: 'talos' | 'kubernetes';
  /** The nodes that change, in their order. */
  readonly nodes: readonly NodeCost[];
  /** The most important first. */
  readonly facts: readonly Fact[];
}

export type PlanPageInput =
  | { readonly kind: 'talos'; readonly plan: UpgradePlan; readonly duration: string | null }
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

function describeGoal(input: PlanPageInput): string {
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

const quorumAndDataChecks: ReadonlySet<string> = new Set(['quorum', 'storage', 'etcd-version']);

/** Overridden blockers and the risks to quorum or data come first, and are never cut. */
function buildRisks(input: PlanPageInput): Fact {
  const { plan } = input;
  const warnings = plan.checks.flatMap(({ id, findings }) =>
    findings
      .filter((one) => !isBlocker(one))
      .map((one) => ({ text: describeFinding(plan, one), isGrave: one.isOverridden || quorumAndDataChecks.has(id) })),
  );
  // Only an upgrade to a new minor version has the choice to drain.
  const isOneWay = input.kind === 'kubernetes' && input.upgrade.drain !== undefined;
  const grave = new Set([
    ...warnings.flatMap(({ text, isGrave }) => (isGrave ? text : [])),
    ...(isOneWay ? ['Kubernetes cannot return to an older minor'] : []),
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
  const isTalos = input.kind === 'talos';
  const preparation = isTalos ? getPreparation(input.plan.nodes) : 'snapshot';
  const later = isTalos ? input.plan.path.steps.length - 1 : 0;
  const next = later > 0 ? `, and later plan ${pluralize(later, 'more step')}` : '';
  return [
    { label: 'kept', mood: 'done', items: isTalos ? listKept(input.plan) : [] },
    { label: 'first', mood: 'plain', items: preparation ? [textsByPreparation[preparation]] : [] },
    { label: 'then', mood: 'plain', items: [`you confirm each ${isTalos ? 'node' : 'component and kubelet'}${next}`] },
  ];
}

function listNodes(input: PlanPageInput): readonly NodeCost[] {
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
  const nodes = listNodes(input);
  const facts: readonly Fact[] = [
    buildRisks(input),
    { label: 'checks', mood: verdict === 'ready' ? 'done' : 'plain', items: [checkCountsText(checks)] },
    ...(verdict === 'blocked' || nodes.length === 0 ? [] : listRunFacts(input)),
  ];
  return { kind: input.kind, answer: buildAnswer(input), nodes, facts: facts.filter(({ items }) => items.length > 0) };
}
