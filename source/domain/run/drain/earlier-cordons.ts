import { getLastValue } from '../../base/loaded.ts';
import { getKubernetesName } from '../../cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../../cluster/nodes/node.ts';
import { getTalosVersion } from '../../cluster/nodes/node-facts.ts';
import { isPodWell } from '../../comparison/compare-workloads.ts';
import { toWorkloadSubject } from '../../comparison/findings.ts';
import type { WorkloadReading } from '../../comparison/types.ts';
import { isNetworkWorkload } from '../../doctor/pods/system-pods.ts';

// A node that was rolled back may stay unfit until the others are downgraded too, so its run ends without lifting the
// cordon. The downgrade has no step for that node, but takes its cordon over.

/** Whether the node is up on the downgrade's version, and still cordoned. */
export const isBackUnderCordon = (node: NodeRecord, version: string): boolean =>
  node.contact.state === 'answering' &&
  getTalosVersion(node) === version &&
  getLastValue(node.facts.kubernetes)?.cordoned === true;

/** An agent without a readiness probe is ready for a moment before each crash. */
const minReadyMs = 20_000;

/** Whether the agents of the pod network run steadily on this node. */
export function hasSteadyNetworkAgents(node: NodeRecord, reading: WorkloadReading, now: number): boolean {
  const clusterTime = now + (reading.clockLeadMs ?? 0);
  const agentPods = [...reading.workloads].flatMap(([key, { pods }]) => {
    const { kind, app } = toWorkloadSubject(key);
    return kind === 'DaemonSet pod' && isNetworkWorkload(app ?? '') ? pods : [];
  });
  return agentPods
    .filter((pod) => pod.node === getKubernetesName(node))
    .every((pod) => isPodWell(pod) && Math.abs(clusterTime - (pod.readySince ?? 0)) >= minReadyMs);
}
