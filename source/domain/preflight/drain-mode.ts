import { hasFeature } from '../talos/talos-features.ts';
import type { NodePlan } from './plan.ts';
import type { KubernetesReport } from './survey.ts';

/**
 * Who drains a node, at the latest. The run does, if it can start the reboot by itself. Otherwise talosctl 1.13 does,
 * or an older Talos drains itself, and the run only goes ahead of them.
 */
export type DrainMode = 'talosctl' | 'node' | 'run' | 'nobody';

/** `command` is that of an upgrade, without the program. */
export function getUpgradeDrainMode(command: readonly string[]): DrainMode {
  if (command.includes('--drain=false')) return 'nobody';
  return command.some((word) => word.startsWith('--drain')) ? 'talosctl' : 'node';
}

/** The mode follows from the command or, if there is none, from the node's version. */
export function getDrainMode({ command, from, isRollback, isDrainedByRun }: NodePlan): DrainMode {
  if (isRollback) return isDrainedByRun ? 'run' : 'nobody';
  if (command === null) return hasFeature('clientDrivenUpgrade', from) ? 'talosctl' : 'node';
  return command.drainByRun ? 'run' : getUpgradeDrainMode(command.command);
}

/**
 * Whether the run can drain a node that talosctl does not. An unready node is drained only for its volumes. If no node
 * stays up, nothing can move, and disruption budgets would only cause a delay.
 * @param name - the node's Kubernetes name
 */
export function canRunDrain({ nodes, storage }: KubernetesReport, name: string | null, downAtOnce = 1): boolean {
  const own = nodes.find((node) => node.name === name);
  return Boolean(own && (own.ready || own.hasVolumes || storage)) && nodes.length > downAtOnce;
}

/** Whether the node stays up until every pod has been evicted. */
export const isFullyDrained = (node: NodePlan): boolean =>
  getDrainMode(node) === 'talosctl' || node.command?.drainByRun === 'all';
