import { getLastValue } from '../base/loaded.ts';
import { checkSlowPods, checkUndrainedSlowPods } from '../preflight/evictions.ts';
import { makeWarning } from '../preflight/finding.ts';
import { getKubernetesNodeName } from '../preflight/kubernetes-state.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { checkPodLosses } from '../preflight/pod-losses.ts';
import { describeLostReplicas } from '../preflight/replicas.ts';
import { checkStorageForPlan, type NodeOutage } from '../preflight/storage.ts';
import type { Finding } from '../preflight/survey.ts';
import { checkUpgradeControllers } from '../preflight/upgraders.ts';
import { checkVirtualMachines, warnUnreadVirtualMachines } from '../preflight/virtual-machines.ts';
import { findChangedParts, shouldDrainForStep } from '../upgrade-k8s/images.ts';
import { getChangeStatus, isRebootFree, stagedRebootTask } from './apply.ts';
import { decideDrain, isSelfDraining, type NodeGoingDown } from './going-down.ts';
import { describeLocalVolumes } from './preflight/local-volumes.ts';
import { isEphemeralWiped, isRejoiningAfterReset, type PowerTask } from './types.ts';

/** A plan considers all parts of the upgrade, but the check before a step considers only that step's part. */
export function isDrainedForKubelet(input: PlanInput, task: PowerTask, { record }: NodeGoingDown): boolean {
  const state = getChangeStatus(input, record.address);
  if (task.kind !== 'apply' || !task.upgrade || state.kind !== 'ready') return false;
  const { upgrade } = task;
  const parts = upgrade.part ? [upgrade.part] : findChangedParts(state.change.differences);
  return parts.some((part) => shouldDrainForStep({ ...upgrade, part }));
}

/** Lists the nodes that go down or are drained, in execution order. */
export function listNodeOutages(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly NodeOutage[] {
  return targets.flatMap((leaving) => {
    const { address } = leaving.record;
    const node = { address, kubernetes: getKubernetesNodeName(input, { address, name: leaving.name }) };
    if (isDrainedForKubelet(input, task, leaving)) return [{ ...node, isDrained: true }];
    if (isRebootFree(input, task, address)) return [];
    const { isDrained } = decideDrain(input, task.kind === 'apply' ? stagedRebootTask : task, leaving);
    return [{ ...node, isDrained }];
  });
}

export const isPermanentOutage = (task: PowerTask): boolean =>
  task.kind === 'shutdown' || (task.kind === 'reset' && !isRejoiningAfterReset(task));

export function checkStorageOutages(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly Finding[] {
  return checkStorageForPlan(input, listNodeOutages(input, task, targets), isPermanentOutage(task));
}

/** Warns about pods that may take longer to stop than the drain timeout. */
export function checkDrainDuration(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly Finding[] {
  const report = getLastValue(input.survey.cluster.kubernetes);
  const drained = listNodeOutages(input, task, targets)
    .filter(({ isDrained }) => isDrained)
    .map(({ kubernetes }) => ({ kubernetes, drainsItself: isSelfDraining(task) }));
  const downAtOnce = isPermanentOutage(task) ? targets.length : 1;
  return report ? checkSlowPods(report, drained, input.choices.drainTimeout, downAtOnce) : [];
}

/** A forced reboot terminates no pod, so those that no drain has evicted start again with their volumes. */
export function checkOutageLosses(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly Finding[] {
  const isForced = task.kind === 'reboot' && task.mode === 'force';
  const names = listNodeOutages(input, task, targets)
    .filter(({ isDrained }) => isDrained || !isForced)
    .map(({ kubernetes }) => kubernetes);
  return checkPodLosses(getLastValue(input.survey.cluster.kubernetes), names);
}

/** Warns about the slow pods of a cluster's only node, which stop with it. */
export function checkSingleNodePods(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly Finding[] {
  const report = getLastValue(input.survey.cluster.kubernetes);
  if (!report || input.nodes.length > 1) return [];
  // A forced reboot waits for no pod, and a reset has warnings of its own.
  if (task.kind === 'reset' || (task.kind === 'reboot' && task.mode === 'force')) return [];
  return listNodeOutages(input, task, targets)
    .filter(({ isDrained }) => !isDrained)
    .flatMap(({ kubernetes }) => checkUndrainedSlowPods(report, kubernetes));
}

/** Reports virtual machines that will not migrate and controllers that may undo the task. */
export function checkAddOnConflicts(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly Finding[] {
  const report = getLastValue(input.survey.cluster.kubernetes);
  const drained = listNodeOutages(input, task, targets).filter(({ isDrained }) => isDrained);
  return [
    ...(report && drained.length > 0
      ? [
          ...drained.flatMap((node) => checkVirtualMachines(report, node, false, input.advise)),
          ...warnUnreadVirtualMachines(report, input.advise),
        ]
      : []),
    ...(task.kind === 'rollback' ? checkUpgradeControllers(input, 'Talos', null) : []),
    ...(task.kind === 'apply' && task.upgrade ? checkUpgradeControllers(input, 'Kubernetes', task.upgrade.to) : []),
  ];
}

/** Warns about local volumes and replicas that a reset destroys. Copies on nodes that are reset earlier count as already lost. */
export function checkWipedReplicas(
  input: PlanInput,
  task: PowerTask,
  targets: readonly NodeGoingDown[],
): readonly Finding[] {
  const { kubernetes } = input.survey.cluster;
  if (task.kind !== 'reset') return [];
  const outages = listNodeOutages(input, task, targets);
  const names = outages.map((outage) => outage.kubernetes);
  const placement = getLastValue(kubernetes)?.placement;
  const wipesData = isEphemeralWiped(task) || task.userDisks.length > 0;
  return outages.flatMap(({ address, kubernetes: name }, index) => {
    const warnings = describeLostReplicas(kubernetes, name, names.slice(0, index)).map((reason) =>
      makeWarning(`lost-replicas/${reason}`, reason, null, { address }),
    );
    const local = placement && wipesData ? describeLocalVolumes(placement, name) : null;
    if (local === null) return warnings;
    const remedy = 'back them up first, unless they are on a disk that stays';
    return [makeWarning(`local-volumes/${address}`, local, remedy, { address }), ...warnings];
  });
}
