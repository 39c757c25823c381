import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { selectProblems } from '../../../source/state/problems.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { makeNode, ok } from '../../helpers/nodes.ts';
import { distribution, type Figure } from '../report.ts';

const readings = 200;

function createWorker(index: number): NodeRecord {
  const name = `worker-${index}`;
  return makeNode(`10.64.${index >> 8}.${index & 255}`, {
    machineType: 'worker',
    hostname: name,
    identity: name,
    etcdMemberId: null,
    kubernetes: { name, ready: true, cordoned: false },
  });
}

function withReading(state: ClusterState, node: NodeRecord, index: number): ClusterState {
  const read = { ...node, facts: { ...node.facts, kubernetesVersion: ok(`v1.34.${index}`) } };
  return { ...state, nodes: { ...state.nodes, byId: { ...state.nodes.byId, [node.address]: read } } };
}

function measure(count: number): Figure {
  const last = createWorker(count);
  const others = Array.from({ length: count - homelabNodes.length - 1 }, (_, index) => createWorker(index + 1));
  const state = clusterOf([...homelabNodes, ...others, last]);
  const times = Array.from({ length: readings }, (_, index) => {
    const next = withReading(state, last, index);
    const startedAt = performance.now();
    selectProblems(next);
    return performance.now() - startedAt;
  });
  return distribution(`${count} nodes`, times, 'ms');
}

/** From one node's new value to the list of problems. */
export const reading = async (): Promise<readonly Figure[]> => [measure(50), measure(500)];
