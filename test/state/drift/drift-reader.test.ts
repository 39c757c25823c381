import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { createDriftReader } from '../../../source/state/drift/drift-reader.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode, ok } from '../../helpers/nodes.ts';

it('the folder is compared again when a node runs another version', async () => {
  const cluster = createStore(() => clusterOf(homelabNodes, { members: ok([]) }));
  const never = () => Promise.reject(new Error('nobody is to be asked'));
  let readings = 0;
  const reader = createDriftReader({
    cluster,
    client: { readConfigurations: never },
    channel: { readFromNodes: never },
    publicKeyOf: () => null,
    folder: {
      async read() {
        readings += 1;
        return { kind: 'none' };
      },
      watch: () => () => {},
    },
  });
  reader.keepUpdated();
  await expect.poll(() => readings).toBe(1);
  const [first, ...others] = homelabNodes;
  const upgraded = homelabNode('ryzen', {
    version: { talosVersion: 'v1.13.9', architecture: 'amd64', platform: 'metal' },
  });
  expect(first?.address).toBe(upgraded.address);
  cluster.setState(clusterOf([upgraded, ...others], { members: ok([]) }));
  await expect.poll(() => readings, { timeout: 60_000 }).toBe(2);
  reader.stop();
});
