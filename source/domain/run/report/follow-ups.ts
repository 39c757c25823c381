import type { Advise } from '../../advice/steps.ts';
import {
  describeMemberRemoval,
  formatMemberRemoval,
  isMemberLeftBehind,
  listStepsAfterReset,
} from '../../power/after-reset.ts';
import { isEphemeralWiped, type ResetTask } from '../../power/types.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getCurrentStep, getKubeUpgrade, isRunComplete } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';
import { hasRebooted } from '../verify/health.ts';

// What the user must do by hand after a run. On a node that the run has not changed, these steps could do harm, such
// as removing a live member.

const isTouched = ({ nodeState }: CurrentStep): boolean => nodeState.starts > 0 && nodeState.condition !== 'untouched';

/** A node that is away or has rebooted counts as degraded only once talosctl has reported the wipe. */
function isSurelyWiped({ nodeState: { condition, before, observation } }: CurrentStep): boolean {
  if (condition === 'reset') return true;
  if (condition !== 'not well' || !before || !observation) return false;
  return !observation.answers || hasRebooted(before, observation) === true;
}

const isSurelyUnwiped = ({ nodeState: { before, observation } }: CurrentStep): boolean =>
  observation?.unwiped !== undefined && observation.unwiped.length === before?.wipeMarks?.length;

/** Says how to remove a member that the others still list after its graceful reset. It is null for any other node. */
export function describeMemberInTheWay(turn: CurrentStep, advise: Advise): string | null {
  const { task, node, nodeState } = turn;
  const { before, observation } = nodeState;
  if (task.kind !== 'reset' || !task.graceful || !before?.memberId || !isSurelyWiped(turn)) return null;
  const isListed = observation?.answers === false && observation.member === 'behind';
  return isListed ? describeMemberRemoval(node.name, before.memberId, advise) : null;
}

/** Leaving etcd or joining it again should remove the member, but only a node that is done has proved that. */
function listMemberSteps(task: ResetTask, turn: CurrentStep, advise: Advise): readonly string[] {
  const { before, condition, observation } = turn.nodeState;
  const inTheWay = describeMemberInTheWay(turn, advise);
  if (inTheWay !== null) return [inTheWay];
  if (isMemberLeftBehind(task, true) || !isEphemeralWiped(task) || !before?.memberId || condition === 'reset')
    return [];
  if (isSurelyWiped(turn) && observation?.member === 'healthy') return [];
  return [
    `If etcd still lists the old member of ${turn.node.name}, remove it: ${formatMemberRemoval(before.memberId, advise)}.`,
  ];
}

function listAfterReset(
  { advise: adviseNow, plan }: RunState,
  task: ResetTask,
  turns: readonly CurrentStep[],
): readonly string[] {
  const advise: Advise = (step) => adviseNow(step, 'later');
  const last = plan.nodes.find(({ confirmation }) => confirmation === 'cluster');
  const ending = turns.find(({ node }) => node === last);
  function listSteps({ node: { name, address }, nodeState }: CurrentStep): readonly string[] {
    // A plan that ends the cluster has no steps for the nodes before the last.
    if (last && !ending)
      return listStepsAfterReset(
        task,
        {
          name,
          memberId: nodeState.before?.memberId ?? null,
          kubernetesName: name,
          wipesEtcd: isEphemeralWiped(task),
        },
        advise,
      );
    return plan.afterwards.flatMap((step) => ((step.address ?? address) === address ? step.words : []));
  }
  return (ending ? [ending] : turns).flatMap((turn) => {
    if (isSurelyUnwiped(turn)) return [];
    const steps = [...listMemberSteps(task, turn, advise), ...listSteps(turn)];
    if (isSurelyWiped(turn)) return steps;
    return steps.map((step) => `This applies only if ${turn.node.name} was wiped, so check that first. ${step}`);
  });
}

export function listFollowUpSteps(state: RunState): readonly string[] {
  const { plan } = state;
  // The manifests need updating only once all nodes have the new Kubernetes version.
  if (getKubeUpgrade(plan.task) && !isRunComplete(state)) return [];
  const touched = plan.nodes.flatMap((_, at) => getCurrentStep({ ...state, at }) ?? []).filter(isTouched);
  if (plan.task.kind === 'reset') return listAfterReset(state, plan.task, touched);
  const isLeft = (address: string | null): boolean =>
    touched.some(({ node }) => (address ?? node.address) === node.address);
  return plan.afterwards.flatMap(({ address, words }) => (isLeft(address) ? [words] : []));
}
