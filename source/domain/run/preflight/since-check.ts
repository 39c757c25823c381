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

/** The comparison covers the services of extensions. */
const listServicesAtFault = ({ facts }: NodeRecord) =>
  getLastList(facts.services).filter((service) => isServiceDown(service) && !service.id.startsWith('ext-'));

const isNotReady = ({ facts }: NodeRecord): boolean => getLastValue(facts.kubernetes)?.ready === false;

const getStage = ({ facts }: NodeRecord): string => getLastValue(facts.machineStatus)?.stage ?? '';

function describeNewFault(checked: NodeRecord, now: NodeRecord): string | null {
  const known = listServicesAtFault(checked).map(({ id }) => id);
  const service = listServicesAtFault(now).find(
    (talosService) => !known.includes(talosService.id) && !isServiceFlapping(talosService),
  );
  const stage = getStage(now);
  if (stage !== getStage(checked) && isTransitionalStage(stage)) return `stage ${stage}`;
  if (service) return describeServiceProblem(service);
  return isNotReady(now) && !isNotReady(checked) ? 'not ready in Kubernetes' : null;
}

type ClusterView = Pick<PlanInput, 'nodes' | 'etcd'>;

const listOutsiders = ({ nodes, etcd }: ClusterView): readonly string[] =>
  listNodesOutsideEtcd(nodes, etcd).map(({ address }) => address);

/** @param checked - the cluster as the check before the question saw it */
export function findFaultSinceCheck(checked: ClusterView, now: ClusterView): string | null {
  const known = listOutsiders(checked);
  const lost = listOutsiders(now).filter((address) => !known.includes(address));
  for (const node of now.nodes) {
    const before = checked.nodes.find(({ address }) => address === node.address);
    const fault = lost.includes(node.address) ? 'no longer an etcd member' : before && describeNewFault(before, node);
    if (fault) return `${nodeName(node)} changed after the check: ${fault}`;
  }
  return null;
}
