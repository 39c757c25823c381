import { getLastList, getLastValue } from '../../base/loaded.ts';
import { type NodeRecord, nodeName } from '../../cluster/nodes/node.ts';
import { listNodesOutsideEtcd } from '../../cluster/nodes/node-facts.ts';
import { isServiceFlapping } from '../../cluster/status/flaps.ts';
import { describeServiceProblem, isServiceDown } from '../../cluster/status/health.ts';
import { isTransitionalStage } from '../../cluster/status/transitions.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState } from '../types.ts';

// A question may stay open for minutes. Its answer does not cover what has broken meanwhile.

/** A reboot or a repair may be the cure. Once a version is installed, a refusal no longer leaves the node untouched. */
export const needsUnchangedNodes = (run: RunState): boolean =>
  run.plan.step !== null && run.action === getCurrentStep(run)?.task.kind && !run.step?.install;

/**
 * The boot that the user has confirmed to end, or null if a later one does not matter. A repair must stay possible on a
 * node that keeps rebooting, and an installation has its own check.
 */
export function getBootIdToKeep(run: RunState): string | null {
  const { phase, step, action } = run;
  const turn = getCurrentStep(run);
  const isBeforeStart = phase === 'working' && step !== null && !step.isStarted && !step.install;
  const isPlanned = action === turn?.task.kind && (action === 'upgrade' || action === 'reboot');
  return isBeforeStart && isPlanned ? (turn.nodeState.before?.bootId ?? null) : null;
}

/** The judge covers the services of extensions. */
const listServicesAtFault = ({ facts }: NodeRecord) =>
  getLastList(facts.services).filter((one) => isServiceDown(one) && !one.id.startsWith('ext-'));

const isNotReady = ({ facts }: NodeRecord): boolean => getLastValue(facts.kubernetes)?.ready === false;

const getStage = ({ facts }: NodeRecord): string => getLastValue(facts.machineStatus)?.stage ?? '';

function describeNewFault(checked: NodeRecord, now: NodeRecord): string | null {
  const known = listServicesAtFault(checked).map(({ id }) => id);
  const service = listServicesAtFault(now).find((one) => !known.includes(one.id) && !isServiceFlapping(one));
  const stage = getStage(now);
  if (stage !== getStage(checked) && isTransitionalStage(stage)) return `stage ${stage}`;
  if (service) return describeServiceProblem(service);
  return isNotReady(now) && !isNotReady(checked) ? 'not ready in Kubernetes' : null;
}

/** @param checked - the nodes as the check before the question saw them */
export function findFaultSinceCheck(checked: readonly NodeRecord[], nodes: readonly NodeRecord[]): string | null {
  for (const node of nodes) {
    const before = checked.find(({ address }) => address === node.address);
    const fault = before && describeNewFault(before, node);
    if (fault) return `${nodeName(node)} changed after the check: ${fault}`;
  }
  return null;
}

type EtcdView = Pick<PlanInput, 'nodes' | 'etcd'>;

/** The etcd of a removed member keeps restarting, so its service may look no worse than a flap. */
export function findMemberLostSinceCheck(checked: EtcdView, now: EtcdView): string | null {
  const known = listNodesOutsideEtcd(checked.nodes, checked.etcd).map(({ address }) => address);
  const lost = listNodesOutsideEtcd(now.nodes, now.etcd).find(({ address }) => !known.includes(address));
  return lost ? `${nodeName(lost)} changed after the check: no longer an etcd member` : null;
}
