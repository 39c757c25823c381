import { withDocuments } from '../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../source/simulator/cluster/scenario.ts';

/** The homelab as Talos 1.14 creates it, with talosctl 1.14. m1mac responds late, so its rows are padded on their own. */
export function createCurrentCluster(): Partial<Scenario> {
  const { nodes } = createHomelabScenario(Date.now(), 'v1.14.8');
  return {
    ...withDocuments(nodes.map((node) => ({ ...node, isLate: node.hostname === 'm1mac' }))),
    talosctlVersion: '1.14.9',
  };
}
