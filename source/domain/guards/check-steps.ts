import { planAction } from '../actions/plan-action.ts';
import { getAction } from '../advice/actions.ts';
import type { AdviceStep } from '../advice/steps.ts';
import { isEtcdFull } from '../cluster/etcd/etcd.ts';
import { buildPowerPlan } from '../power/make-power-plan.ts';
import type { PowerPlan } from '../power/types.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { toActionRequest, toPowerTask } from './requests.ts';

/** No advice may end a cluster, although a user can choose to. */
export function findClusterEndBlocker({ nodes }: PowerPlan): string | null {
  const last = nodes.find(({ confirmation }) => confirmation === 'cluster');
  return last ? `${last.name} has the only copy of etcd; take a snapshot, and restore that` : null;
}

function findPowerBlocker(plan: PowerPlan): string | null {
  const blocker = plan.checks.flatMap(({ findings }) => findings).find(({ status }) => status === 'blocked');
  if (!blocker) return findClusterEndBlocker(plan);
  const first = blocker.fix ?? blocker.remedy;
  return first === null ? blocker.reason : `${blocker.reason}; ${first}`;
}

function findWriteBlocker({ etcd }: PlanInput): string | null {
  if (etcd.quorum?.held === false) return 'etcd has no quorum, so Kubernetes takes no changes; bring it back first';
  if (etcd.error) return 'etcd cannot be read, so Kubernetes may take no changes; make its status readable first';
  return isEtcdFull(etcd) ? 'etcd is full, so Kubernetes takes no changes; free space first' : null;
}

const needsGuard = (step: AdviceStep): boolean => ['write', 'action', 'run'].includes(getAction(step).guard);

/** Returns why the step's own plan would refuse it now, and what must come first. */
export function findStepBlocker(step: AdviceStep, getInput: () => PlanInput): string | null {
  if (!needsGuard(step)) return null;
  if (getAction(step).guard === 'write') return findWriteBlocker(getInput());
  const request = toActionRequest(step);
  if (request) return planAction(request, getInput()).steps[0]?.blocked[0] ?? null;
  const task = toPowerTask(step);
  if (!task || !('node' in step) || !step.node) throw new Error(`${step.action} has no plan`);
  return findPowerBlocker(buildPowerPlan(getInput(), { task, addresses: [step.node.address], overrides: [] }));
}

export interface CheckedSteps {
  /** Those that may be shown. */
  readonly steps: readonly AdviceStep[];
  /** Why others are held back. */
  readonly blocker: string | null;
}

/**
 * Checks the first guarded step, and its like on other nodes. Changes of other kinds depend on these, so they are held
 * back with them, and otherwise checked when their turn comes.
 */
export function checkSteps(steps: readonly AdviceStep[], getInput: () => PlanInput): CheckedSteps {
  const firstAction = steps.find(needsGuard)?.action;
  const blockers = steps.map((step) => (step.action === firstAction ? findStepBlocker(step, getInput) : null));
  const blocker = blockers.find((reason) => reason !== null) ?? null;
  if (blocker === null) return { steps, blocker };
  const isShown = (step: AdviceStep, index: number): boolean =>
    step.action === firstAction ? blockers[index] === null : getAction(step).harm === 'none';
  return { steps: steps.filter(isShown), blocker };
}
