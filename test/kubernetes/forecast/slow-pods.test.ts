import { expect, it } from 'vitest';
import { buildDisruptionReport } from '../../../source/domain/preflight/disruptions.ts';
import { podSchema } from '../../../source/kubernetes/client/schemas.ts';

const pod = (name: string, kind: string, terminationGracePeriodSeconds?: number) =>
  podSchema.parse({
    metadata: { namespace: 'data', name, ownerReferences: [{ kind, controller: true }] },
    spec: { nodeName: 'intel', terminationGracePeriodSeconds },
    status: { phase: 'Running' },
  });

it('reports the evicted pods whose grace period is longer than the default', () => {
  const pods = [
    pod('shop-1', 'Cluster', 1800),
    pod('web', 'ReplicaSet', 30),
    pod('old', 'ReplicaSet'),
    pod('agent', 'DaemonSet', 600),
  ];
  expect(buildDisruptionReport({ nodes: [], pods, budgets: [] }).slow).toEqual([
    { node: 'intel', pod: 'data/shop-1', seconds: 1800 },
  ]);
});
