import { describe, expect, it } from 'vitest';
import { buildNodesJsonOutput, buildNodesTableOutput } from '../../../source/commands/nodes/run.ts';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { createNodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { denied, failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';
import { readSnapshot, unknownEtcd, unknownFacts } from '../../helpers/snapshot.ts';

const silent = clusterOf(
  ['a', 'b'].map((address) => ({ ...createNodeRecord(address, ['talosconfig']), contact: failingContact(2) })),
  { clusterName: loadingState, etcdMembers: loadingState, answeredAt: {}, endpoint: null },
);
const degraded = clusterOf([
  homelabNode('ryzen'),
  homelabNode('intel', { kubernetes: { name: 'intel', ready: false, cordoned: true } }),
  homelabNode('m1mac', { services: denied }),
]);

describe('the nodes snapshot', () => {
  it('is a table independent of terminal width, with the health reasons below it', () => {
    expect(buildNodesTableOutput(degraded, readAt)).toMatchInlineSnapshot(`
      {
        "exitCode": 1,
        "text": "homelab · 3 nodes · Talos v1.13.1 · Kubernetes v1.34.1 · via 192.168.1.101 · etcd 3/3, can lose 1 · ▲ 1 degraded

      NODE   ADDRESS        ROLE           HEALTH                     STAGE    TALOS    KUBERNETES  IMAGE        SERVICES  ETCD    K8S                 CPU SINCE BOOT   MEM   UP
      ryzen  192.168.1.101  control plane  ● healthy                  running  v1.13.1  v1.34.1     b8e8fbbe          4/4  leader  Ready                         10 %  25 %  2 d
      intel  192.168.1.102  control plane  ▲ not ready in Kubernetes  running  v1.13.1  v1.34.1     b8e8fbbe          4/4  member  NotReady, cordoned            10 %  25 %  2 d
      m1mac  192.168.1.103  control plane  ● healthy                  running  v1.13.1  v1.34.1     b8e8fbbe  not allowed  member  Ready                         10 %  25 %  2 d

      intel: not ready in Kubernetes

      not checked: services, calls to pods and webhooks
      ",
      }
    `);
  });

  it.each([
    ['healthy', clusterOf(homelabNodes), 0],
    ['degraded', degraded, 1],
    ['without an answer', silent, 2],
  ])('has the matching exit code for a cluster that is %s', (_, state, exitCode) => {
    expect(buildNodesTableOutput(state, readAt).exitCode).toBe(exitCode);
    expect(buildNodesJsonOutput(state, readAt).exitCode).toBe(exitCode);
    expect(() => readSnapshot(buildNodesJsonOutput(state, readAt).text)).not.toThrow();
  });

  it('uses null for unknown values in JSON', () => {
    const { cluster, nodes, errors } = readSnapshot(buildNodesJsonOutput(silent, readAt).text);
    expect(cluster).toMatchObject({
      name: null,
      health: 'unhealthy',
      talosVersions: [],
      etcd: unknownEtcd,
    });
    expect(nodes[0]).toEqual({
      address: 'a',
      hostname: null,
      role: null,
      labels: null,
      pool: null,
      health: 'unhealthy',
      reasons: ['dial tcp 192.168.1.103:50000: connect: no route to host'],
      ...unknownFacts,
      etcd: null,
      sources: ['talosconfig'],
      error: failingContact(2).error,
    });
    expect(errors).toEqual([
      { ...failingContact(2).error, node: 'a' },
      { ...failingContact(2).error, node: 'b' },
    ]);
  });

  it("reports the age of each node's data and permission errors in JSON", () => {
    const { nodes, errors } = readSnapshot(buildNodesJsonOutput(degraded, readAt + 1500).text);
    expect(nodes[2]?.ageMs).toBe(1500);
    expect(errors).toEqual([{ kind: 'permission', message: 'not authorized', hint: null, node: '192.168.1.103' }]);
  });
});
