import { lastValue } from '../loaded.ts';
import { slowPodFindings } from '../preflight/evictions.ts';
import { finding } from '../preflight/finding.ts';
import { kubernetesName } from '../preflight/kubernetes-state.ts';
import type { PlanInput } from '../preflight/plan.ts';
import { lostReplicas } from '../preflight/replicas.ts';
import { type Outage, outageFindings } from '../preflight/storage.ts';
import type { Finding } from '../preflight/survey.ts';
import { upgraderFindings } from '../preflight/upgraders.ts';
import { unreadMachineFindings, virtualMachineFindings } from '../preflight/virtual-machines.ts';
import { isDrainedFor, partsIn } from '../upgrade-k8s/images.ts';
import { changeOn, rebootOfStaged, staysUp } from './apply.ts';
import { decideDrain, drainsItself, type Going } from './going-down.ts';
import { comesBack, type PowerTask } from './types.ts';

/** A plan considers all parts of the upgrade, but the check before a step considers only that step's part. */
export function drainsForKubelet(input: PlanInput, task: PowerTask, { record }: Going): boolean {
  const state = changeOn(input, record.address);
  if (task.kind !== 'apply' || !task.upgrade || state.kind !== 'ready') return false;
  const { upgrade } = task;
  const parts = upgrade.part ? [upgrade.part] : partsIn(state.change.differences);
  return parts.some((part) => isDrainedFor({ ...upgrade, part }));
}

/** Lists the nodes that go down or are drained, in execution order. */
function listNodeOutages(input: PlanInput, task: PowerTask, going: readonly Going[]): readonly Outage[] {
  return going.flatMap((one) => {
    const { address } = one.record;
    const node = { address, kubernetes: kubernetesName(input, { address, name: one.name }) };
    if (drainsForKubelet(input, task, one)) return [{ ...node, isDrained: true }];
    if (staysUp(input, task, address)) return [];
    const { isDrained } = decideDrain(input, task.kind === 'apply' ? rebootOfStaged : task, one);
    return [{ ...node, isDrained }];
  });
}

const staysDown = (task: PowerTask): boolean => task.kind === 'shutdown' || (task.kind === 'reset' && !comesBack(task));

export function powerStorageFindings(input: PlanInput, task: PowerTask, going: readonly Going[]): readonly Finding[] {
  return outageFindings(input, listNodeOutages(input, task, going), staysDown(task));
}

/** Warns about pods that may take longer to stop than the drain timeout. */
export function slowDrainFindings(input: PlanInput, task: PowerTask, going: readonly Going[]): readonly Finding[] {
  const report = lastValue(input.survey.cluster.kubernetes);
  const drained = listNodeOutages(input, task, going)
    .filter(({ isDrained }) => isDrained)
    .map(({ kubernetes }) => ({ kubernetes, drainsItself: drainsItself(task) }));
  const downAtOnce = staysDown(task) ? going.length : 1;
  return report ? slowPodFindings(report, drained, input.choices.drainTimeout, downAtOnce) : [];
}

/** Reports virtual machines that will not migrate and controllers that may undo the task. */
export function addOnFindings(input: PlanInput, task: PowerTask, going: readonly Going[]): readonly Finding[] {
  const report = lastValue(input.survey.cluster.kubernetes);
  const drained = listNodeOutages(input, task, going).filter(({ isDrained }) => isDrained);
  return [
    ...(report && drained.length > 0
      ? [...drained.flatMap((node) => virtualMachineFindings(report, node, false)), ...unreadMachineFindings(report)]
      : []),
    ...(task.kind === 'rollback' ? upgraderFindings(input, 'Talos', null) : []),
    ...(task.kind === 'apply' && task.upgrade ? upgraderFindings(input, 'Kubernetes', task.upgrade.to) : []),
  ];
}

/** Warns about replicas lost in a reset. A copy on a node that is reset earlier does not count. */
export function wipedReplicaFindings(input: PlanInput, task: PowerTask, going: readonly Going[]): readonly Finding[] {
  const { kubernetes } = input.survey.cluster;
  if (task.kind !== 'reset') return [];
  const outages = listNodeOutages(input, task, going);
  const names = outages.map((one) => one.kubernetes);
  return outages.flatMap(({ address, kubernetes: name }, index) =>
    lostReplicas(kubernetes, name, names.slice(0, index)).map((reason) =>
      finding('warning', reason, null, { address }),
    ),
  );
}
