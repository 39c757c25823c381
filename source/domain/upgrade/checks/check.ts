import { findNodeMemberId } from '../../cluster/nodes/node-facts.ts';
import type { CheckResult } from '../../preflight/finding.ts';
import type { NodePlan, PlanInput, TalosUpgradeStep, UpgradePath } from '../../preflight/plan.ts';
import type { DownNode } from '../../preflight/policy.ts';
import { hasFeature } from '../../talos/talos-features.ts';

/** The checks receive the upgrade step and the plan for each node, besides the state of the cluster. */
export interface PlanDraft {
  readonly path: UpgradePath;
  readonly step: TalosUpgradeStep | null;
  /** The nodes to upgrade come first, in order, followed by the others. */
  readonly nodes: readonly NodePlan[];
}

/** A check must be a pure function. */
export type UpgradeRule = (input: PlanInput, draft: PlanDraft) => CheckResult;

/** talosctl drains a node from Talos 1.13 on. With an older Talos or talosctl, the node drains itself. A rollback has no drain but the run's. */
type DrainMode = 'talosctl' | 'node' | 'run' | 'nobody';

/** The mode follows from the command or, if there is none, from the node's version. */
export function getDrainMode({ command, from, isRollback, isDrainedByRun }: NodePlan): DrainMode {
  if (isRollback) return isDrainedByRun ? 'run' : 'nobody';
  if (command === null) return hasFeature('clientDrivenUpgrade', from) ? 'talosctl' : 'node';
  if (command.command.includes('--drain=false')) return 'nobody';
  return command.command.some((word) => word.startsWith('--drain')) ? 'talosctl' : 'node';
}

/** Lists the nodes to upgrade with their etcd members. Each is back before the next one goes down. */
export function listTargetsGoingDown({ nodes, etcd }: PlanInput, draft: PlanDraft): readonly (NodePlan & DownNode)[] {
  return getUpgradeTargets(draft).map((node) => {
    const { name, role, address } = node;
    const record = role === 'worker' ? undefined : nodes.find((one) => one.address === address);
    const memberId = record ? findNodeMemberId(record, etcd) : null;
    return { ...node, loss: { name, role, memberId, leaves: false, down: [], left: [] } };
  });
}

/** Returns the nodes to upgrade in this step, in order. */
export function getUpgradeTargets({ nodes }: PlanDraft): readonly NodePlan[] {
  return nodes.filter(({ part }) => part === 'upgrade');
}
