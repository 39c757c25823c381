import { findNodeMemberId } from '../../cluster/nodes/node-facts.ts';
import type { CheckResult } from '../../preflight/finding.ts';
import { isCriDown } from '../../preflight/installer-namespace.ts';
import type { NodePlan, PlanInput, TalosUpgradeStep, UpgradePath } from '../../preflight/plan.ts';
import type { DownNode } from '../../preflight/policy.ts';
import type { TalosSwitch } from '../../preflight/validation.ts';

/** The checks receive the upgrade step and the plan for each node, besides the state of the cluster. */
export interface PlanDraft {
  readonly path: UpgradePath;
  readonly step: TalosUpgradeStep | null;
  /** The nodes to upgrade come first, in order, followed by the others. */
  readonly nodes: readonly NodePlan[];
}

/** A check must be a pure function. */
export type UpgradeRule = (input: PlanInput, draft: PlanDraft) => CheckResult;

/** Lists the nodes to upgrade with their etcd members. Each is back before the next one goes down. */
export function listTargetsGoingDown({ nodes, etcd }: PlanInput, draft: PlanDraft): readonly (NodePlan & DownNode)[] {
  return getUpgradeTargets(draft).map((node) => {
    const { name, role, address } = node;
    const record = role === 'worker' ? undefined : nodes.find((candidate) => candidate.address === address);
    const memberId = record ? findNodeMemberId(record, etcd) : null;
    return {
      ...node,
      isCriDown: record !== undefined && isCriDown(record),
      loss: { name, role, memberId, leaves: false, down: [], left: [] },
    };
  });
}

/** Returns the nodes to upgrade in this step, in order. */
export function getUpgradeTargets({ nodes }: Pick<PlanDraft, 'nodes'>): readonly NodePlan[] {
  return nodes.filter(({ part }) => part === 'upgrade');
}

export const listVersionChanges = (plan: Pick<PlanDraft, 'nodes'>): readonly TalosSwitch[] =>
  getUpgradeTargets(plan).flatMap(({ name, address, from, to, isRollback }) =>
    from && to && from !== to ? { name, address, from, to, isInstalled: !isRollback } : [],
  );
