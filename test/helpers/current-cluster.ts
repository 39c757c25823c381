import { createHomelabScenario, type Scenario } from '../../source/simulator/cluster/scenario.ts';

/** Gives a cluster the configurations that it would have if it had been created with Talos 1.14. */
export function withDocuments(nodes: Scenario['nodes']): Pick<Scenario, 'nodes' | 'hasDocuments'> {
  const components = { apiServer: { image: null, extraArgs: {}, hasDocument: true } } as const;
  return { hasDocuments: true, nodes: nodes.map((node) => ({ ...node, components })) };
}

/** The homelab as Talos 1.14 creates it, with talosctl 1.14. m1mac responds late, so its rows are padded on their own. */
export function createCurrentCluster(): Partial<Scenario> {
  const { nodes } = createHomelabScenario(Date.now(), 'v1.14.8');
  return {
    ...withDocuments(nodes.map((node) => ({ ...node, isLate: node.hostname === 'm1mac' }))),
    talosctlVersion: '1.14.9',
  };
}
