import { pullFirstText } from '../../drain/images.ts';
import { hasPodsToReplace } from '../../drain/moves.ts';
import type { InstallMoment } from '../../drain/stages.ts';
import { canRunDrain, getUpgradeDrainMode } from '../../preflight/drain-mode.ts';
import { describeDrainWaits } from '../../preflight/drain-waits.ts';
import { describeStoppedPod, listAllStoppablePods } from '../../preflight/stop-pods.ts';
import type { KubernetesReport } from '../../preflight/survey.ts';
import { makeKeyedWarning } from '../../preflight/warning-keys.ts';
import { toHazardBlockerKey } from '../../storage/blockers.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { shouldDrainForStep } from '../../upgrade-k8s/images.ts';
import { isDownAfterTask } from '../kinds.ts';
import { getCommandTraits } from '../machine/progress.ts';
import { getKubeUpgrade, getTaskAt } from '../machine/transitions.ts';
import { getActiveOverrides } from '../preflight/overrides.ts';
import { listKeyedWarnings, toQuestionWarnings } from '../preflight/question-warnings.ts';
import type { PendingConfirmation, RunAction, RunPlan, RunState, RunTask, StepAttempt } from '../types.ts';
import { hasNodeToTry } from '../verify/comparison.ts';

// - The run drains, checks, and starts a bare reboot. Only an upgrade that cannot install apart ends with a drain by
//   talosctl.
// - Talos ignores a refused eviction in a shutdown, a reset, and an upgrade that the node performs itself. So
//   talos-tui also drains first for those, on any Ready node with pods.
// - A drain that fails stops the step. Unless talosctl drains too, the user can override that with the node's name; a
//   new confirmation then names the pods and the data.
// - If the step is aborted or fails before the reboot, the node is uncordoned. See also own-cordon.ts.
// - A downgrade's rollback is drained if its plan says so.
// - A node that the user has cordoned is drained like any other, because a cordon moves no pod. It keeps its cordon.

type StepCommand = Pick<StepAttempt, 'action' | 'command'>;

/**
 * Whether the node drains itself for this command. Talos skips pods without a controller, and goes down even if a pod
 * cannot be evicted (pkg/kubernetes/kubernetes.go). If talos-tui drains first, it skips the same pods.
 */
export function isDrainedByTalos({ action, command }: StepCommand): boolean {
  if (action === 'upgrade') return getUpgradeDrainMode(command.command) === 'node';
  const { generation, isDrained } = getCommandTraits(action, command.command);
  return generation === 'legacy' && isDrained;
}

/** Whether the command takes the node down whatever becomes of its pods, so that only our own drain protects them. */
export const ignoresFailedDrain = (step: StepCommand): boolean =>
  step.command.drainByRun !== undefined || step.action === 'rollback' || isDrainedByTalos(step);

/** A full drain also deletes the pods that have no controller, as talosctl's does. */
export const keepsUnmanagedPods = (step: StepCommand): boolean =>
  ignoresFailedDrain(step) && step.command.drainByRun !== 'all';

/** A single call installs before it drains, so the pods with nowhere to go are left to it and serve meanwhile. */
export function getLastDrainer({ step }: RunState): 'run' | 'talosctl' {
  if (step?.command.drainByRun) return 'run';
  return step?.action === 'upgrade' && getUpgradeDrainMode(step.command.command) === 'talosctl' ? 'talosctl' : 'run';
}

/** Only the first node installs beside its drain. On any other, that drain's pods must first pass on the new version. */
export function getInstallMoment(run: RunState): InstallMoment | undefined {
  if (!run.step?.command.parts) return undefined;
  const isFirst =
    !run.plan.upgradedBefore?.length && run.nodes.every(({ starts }, at) => starts === 0 || at === run.at);
  return isFirst ? 'at once' : 'once judged';
}

/** Only a downgrade drains before a rollback. An older journal does not say so, and drains unless pods have failed. */
export const isRollbackDrained = (plan: RunPlan, task: RunTask): boolean =>
  (task.kind === 'rollback' ? task.drain : undefined) ?? (isDowngrade(plan.step) && !plan.failing?.length);

/** Whether anybody drains the node for this step. */
function isStepDrained({ plan, at }: RunState, step: StepCommand): boolean {
  if (step.command.drainByRun) return true;
  const task = getTaskAt(plan, at);
  if (step.action === 'apply') return shouldDrainForStep(getKubeUpgrade(task));
  if (step.action === 'rollback') return isRollbackDrained(plan, task);
  return isDrainedByTalos(step) || getCommandTraits(step.action, step.command.command).isDrained;
}

const countDownAtOnce = ({ plan, at }: RunState): number =>
  isDownAfterTask(getTaskAt(plan, at)) ? plan.nodes.length : 1;

const isWorthDraining = (run: RunState, step: StepCommand, report: KubernetesReport, node: string | null): boolean =>
  isStepDrained(run, step) && (!ignoresFailedDrain(step) || canRunDrain(report, node, countDownAtOnce(run)));

/** A repair does not wait for images, and neither does a cluster that is shut down. */
export function shouldPullAppImages(run: RunState): boolean {
  const { plan, at, action } = run;
  const command = plan.nodes[at]?.command;
  const isRepair = action !== getTaskAt(plan, at).kind || Boolean(plan.failing?.length);
  return !!command && !isRepair && countDownAtOnce(run) === 1 && isStepDrained(run, { action, command });
}

/** Only a drain by talos-tui honours disruption budgets. It needs a ready kubelet, or no pod could be evicted. */
function describeBudgetWait(step: StepCommand, report: KubernetesReport, node: string | null): readonly string[] {
  const own = report.nodes.find(({ name }) => name === node);
  const isGuarded =
    own?.ready === true &&
    (report.evictable[own.name] ?? 0) > 0 &&
    ignoresFailedDrain(step) &&
    !step.command.drainByRun;
  return isGuarded ? ['If a pod cannot be evicted, the run stops before the node goes down.'] : [];
}

/** A node comes back empty. Only the next drain shows whether it can run pods, and talosctl would not wait for that. */
function describeMoveWait(
  run: RunState,
  { nodes, evictable }: KubernetesReport,
  node: string | null,
): readonly string[] {
  const hasPods = nodes.some(({ name, ready }) => name === node && ready && (evictable[name] ?? 0) > 0);
  return hasPods && hasNodeToTry(run) ? [`${node} stays up until the pods that can move have started elsewhere.`] : [];
}

/** The first reason why the run should drain the node itself. */
function describeMainWait(
  run: RunState,
  step: StepCommand,
  report: KubernetesReport,
  node: string | null,
): readonly string[] {
  const startWaits = hasPodsToReplace(report.placement, node)
    ? [`${node} stays up until its new pods run elsewhere.`]
    : [];
  const all = [
    describeDrainWaits(report, node),
    describeBudgetWait(step, report, node),
    describeMoveWait(run, report, node),
    startWaits,
  ];
  return all.find((waits) => waits.length > 0) ?? [];
}

/** The pods that the user has confirmed, as long as they may still be stopped. */
function listStoppedPods(run: RunState, report: KubernetesReport, node: string): readonly string[] {
  const keys = [...getActiveOverrides(run.plan), ...(run.storage?.overridden ?? [])].map(({ key }) => key);
  const isConfirmed = (key: string): boolean => keys.includes(key) || keys.includes(toHazardBlockerKey(key, node));
  return listAllStoppablePods(report, node).flatMap(({ key, pod }) => (isConfirmed(key) ? pod : []));
}

/** On a retry, the first attempt's reading counts, because a node that has failed may not see its Node. */
function isRegistered(run: RunState, pending: PendingConfirmation): boolean {
  const { starts = 0, before } = run.nodes[run.at] ?? {};
  return (starts > 0 && before ? before : pending.before).cordoned !== null;
}

/** Describes what the user accepts by continuing after a failed drain. */
function formatFailedDrainWarning({ action }: StepCommand, reason: string): string {
  const wipe = action === 'reset' ? ', and the data that they keep on this node is wiped' : '';
  return `${reason}; the pods that are left stop with the node${wipe}`;
}

/**
 * Adds a drain by talos-tui before a step. talosctl and Talos reboot as soon as the pods are gone, and a volume that is
 * still attached then keeps its pod from starting elsewhere (siderolabs/talos#13643). Talos also ignores refused
 * evictions. `report` is null if Kubernetes cannot be read, and `node` is the Kubernetes name.
 */
export function withDrainFirst(
  run: RunState,
  action: RunAction,
  pending: PendingConfirmation,
  report: KubernetesReport | null,
  node: string | null,
  hasPulls = false,
): PendingConfirmation {
  const step = { action, command: pending.command };
  if (run.failedDrain?.isOverridden && ignoresFailedDrain(step)) {
    const text = formatFailedDrainWarning(step, run.failedDrain.reason);
    const warning = makeKeyedWarning('drain-overridden', pending.command.node, text);
    return { ...pending, ...toQuestionWarnings([warning, ...listKeyedWarnings(pending)]) };
  }
  // Nobody else would drain, so a failed read must not skip it. An unregistered node has no pods.
  const isRequired = pending.command.drainByRun !== undefined && pending.before.cordoned !== null;
  if (!report) return isRequired ? { ...pending, before: { ...pending.before, isDrainedFirst: true } } : pending;
  const stoppedPods = node === null ? [] : listStoppedPods(run, report, node);
  const waits = [
    ...describeMainWait(run, step, report, node),
    ...(hasPulls ? [pullFirstText] : []),
    ...stoppedPods.map(describeStoppedPod),
  ];
  const isUseful = waits.length > 0 && isRegistered(run, pending) && isWorthDraining(run, step, report, node);
  if (!isRequired && !isUseful) return pending;
  // The plan of a reboot already includes these sentences, so duplicates are removed.
  const does = [...new Set([...pending.does, ...waits])];
  return {
    ...pending,
    before: { ...pending.before, isDrainedFirst: true, ...(stoppedPods.length > 0 && { stoppedPods }) },
    does,
  };
}
