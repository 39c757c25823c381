import { isFrom } from '../../minors.ts';
import { memberOn } from '../../node-facts.ts';
import { type CheckFindings, checkFrom } from '../../preflight/finding.ts';
import type { Check, CheckId, NodePlan, PlanInput, TalosStep, UpgradePath } from '../../preflight/plan.ts';
import type { DownNode } from '../../preflight/policy.ts';

/** Input for the checks besides the cluster: the step, and the plan for each node. */
export interface Draft {
  readonly path: UpgradePath;
  readonly step: TalosStep | null;
  /** Nodes to upgrade, in order; then the others. */
  readonly nodes: readonly NodePlan[];
}

/** A check is a pure function. */
export type CheckRule = (input: PlanInput, draft: Draft) => Check;

export const conclude = (found: CheckFindings<CheckId>, input: PlanInput): Check =>
  checkFrom(found, input.choices.overrides);

/**
 * Who drains a node: talosctl (Talos 1.13 and newer), the node itself (older Talos, or an older talosctl), or nobody.
 */
type DrainMode = 'talosctl' | 'node' | 'nobody';

/** From the command; without one, from the node's version. */
export function drainModeOf({ command, from }: NodePlan): DrainMode {
  if (command === null) return isFrom('1.13', from) ? 'talosctl' : 'node';
  if (command.command.includes('--drain=false')) return 'nobody';
  return command.command.some((word) => word.startsWith('--drain')) ? 'talosctl' : 'node';
}

/** Lists the nodes to upgrade with their etcd members. Each is back before the next one goes down. */
export function listDownNodes({ nodes, etcd }: PlanInput, draft: Draft): readonly (NodePlan & DownNode)[] {
  return targetsOf(draft).map((node) => {
    const { name, role, address } = node;
    const record = role === 'worker' ? undefined : nodes.find((one) => one.address === address);
    const memberId = record ? memberOn(record, etcd) : null;
    return { ...node, loss: { name, role, memberId, leaves: false, down: [], left: [] } };
  });
}

/** Nodes to upgrade in this step, in order. */
export function targetsOf({ nodes }: Draft): readonly NodePlan[] {
  return nodes.filter(({ part }) => part === 'upgrade');
}
