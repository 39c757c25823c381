import { drainWaits } from '../preflight/drain-waits.ts';
import type { KubernetesReport } from '../preflight/survey.ts';
import { isDrainedFor } from '../upgrade-k8s/images.ts';
import { staysAway } from './kinds.ts';
import { followedCommandOf } from './progress.ts';
import { taskAt, upgradeIn } from './turn.ts';
import type { Action, Asked, RunState, Step } from './types.ts';

type Command = Pick<Step, 'action' | 'command'>;

/**
 * True if the node drains itself for this command. Talos leaves pods without a controller in place, and goes down even
 * if a pod cannot be evicted (pkg/kubernetes/kubernetes.go). Our drain before it leaves the same pods in place.
 */
export function isDrainedByTalos({ action, command }: Command): boolean {
  const { generation, isDrained } = followedCommandOf(action, command.command);
  return generation === 'legacy' && (isDrained || action === 'upgrade');
}

/** Talos removes only a cordon that it has set. Ours would still be there when somebody starts the machine again. */
export const leavesCordonToTalos = ({ action }: Command): boolean => action === 'shutdown' || action === 'reset';

function isWorthDraining({ plan, at }: RunState, step: Command, { nodes }: KubernetesReport): boolean {
  const task = taskAt(plan, at);
  if (step.action === 'apply') return isDrainedFor(upgradeIn(task));
  if (!isDrainedByTalos(step)) return followedCommandOf(step.action, step.command.command).isDrained;
  // If no node remains, no volume moves, and a budget would only delay the end.
  return nodes.length > (staysAway(task) ? plan.nodes.length : 1);
}

/** Only a drain of our own can stop at a disruption budget. Without a kubelet, no pod would ever leave. */
function budgetWaits(step: Command, report: KubernetesReport, node: string | null): readonly string[] {
  const own = report.nodes.find(({ name }) => name === node);
  const isGuarded = own?.ready === true && (report.evictable[own.name] ?? 0) > 0 && isDrainedByTalos(step);
  return isGuarded ? ['Before talosctl starts, talos-tui drains the node, and asks if a pod cannot leave.'] : [];
}

/** What the user accepts by going on after a failed drain. */
function failedDrainWarning({ action }: Command, reason: string): string {
  const wipe = action === 'reset' ? ', and the data that they keep on this node is wiped' : '';
  return `${reason}; the pods that are left stop with the node${wipe}`;
}

/**
 * Adds our own drain to a step. talosctl and Talos reboot as soon as the pods are gone, and a volume that is still attached
 * then keeps its pod from starting elsewhere (siderolabs/talos#13643). Talos also ignores a refused eviction.
 *
 * @param report - null if the Kubernetes API cannot be read
 * @param node - its name in Kubernetes
 */
export function withDrainFirst(
  run: RunState,
  action: Action,
  found: Asked,
  report: KubernetesReport | null,
  node: string | null,
): Asked {
  const step = { action, command: found.command };
  if (run.failedDrain?.isOverridden && isDrainedByTalos(step)) {
    return { ...found, warnings: [failedDrainWarning(step, run.failedDrain.reason), ...found.warnings] };
  }
  if (!report) return found;
  const ofStorage = drainWaits(report, node);
  const waits = ofStorage.length > 0 ? ofStorage : budgetWaits(step, report, node);
  if (waits.length === 0) return found;
  // An earlier try may have left the cordon; one of an administrator stays as it is.
  const { starts = 0, before } = run.nodes[run.at] ?? {};
  const { cordoned } = starts > 0 && before ? before : found.before;
  // Talos drains a cordoned node too, so its budgets need the same protection.
  const isDrained = cordoned === false || (cordoned === true && isDrainedByTalos(step));
  if (!isDrained || !isWorthDraining(run, step, report)) return found;
  // The plan of a reboot has them already.
  const does = [...new Set([...waits, ...found.does])];
  return { ...found, before: { ...found.before, isDrainedFirst: true }, does };
}
