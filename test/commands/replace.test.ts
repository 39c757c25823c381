import { expect, it } from 'vitest';
import { remainsOf } from '../../source/commands/recovery/replace.ts';
import type { NodeRecord } from '../../source/domain/node.ts';
import { nextReplacement } from '../../source/domain/recovery/replacement.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { ok } from '../helpers/nodes.ts';

it('a machine that was listed by etcd only still has a Node object once its member is removed', async () => {
  const [ryzen, intel, m1mac] = homelabNodes;
  const dead: NodeRecord = { ...m1mac, contact: { ...m1mac.contact, state: 'failing' } };
  const object = { name: 'm1mac', role: 'controlplane', ready: false, addresses: [] } as const;
  const store = createClusterStore(clusterOf([ryzen, intel], { kubernetesNodes: ok([object]) }));
  const kubernetesNodes = { read: async () => {}, keepUp() {}, stop() {} };
  const remains = await remainsOf({ store, kubernetesNodes }, dead, ['00000000000000a3']);
  expect(nextReplacement(remains)).toMatchObject({ request: { kind: 'delete node', name: 'm1mac' } });
  const rest = await remainsOf({ store, kubernetesNodes }, dead, ['00000000000000a3', 'm1mac']);
  expect(nextReplacement(rest)).toEqual({ kind: 'join' });
});
