import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { findCluster } from '../../source/folder/find-cluster.ts';
import type { TalosClient } from '../../source/talosctl/client.ts';
import { documentsOf } from '../helpers/configurations.ts';
import { expectedOf } from '../helpers/folders.ts';
import { openSandbox } from '../helpers/sandbox.ts';

const endpoint = '10.0.0.1';

/** A cluster whose discovery lists four machines; `etcd` and `up` say which of them are members, and respond. */
function clusterWith(etcd: readonly string[], up: readonly string[], folder = tmpdir()) {
  const names = ['a', 'b', 'c', 'w'];
  const addressOf = (name: string): string => `10.0.0.${names.indexOf(name) + 1}`;
  const answers = (value: unknown) => async () => ({ values: new Map([[endpoint, value]]) });
  const client = {
    readConfigurations: answers({
      disk: { documents: documentsOf(expectedOf('plain-patches', 'ryzen')) },
    }),
    members: answers(
      names.map((hostname) => ({
        hostname,
        role: hostname === 'w' ? 'worker' : 'controlplane',
        addresses: [addressOf(hostname)],
      })),
    ),
    etcdMembers: answers(etcd.map((hostname) => ({ hostname }))),
    version: async (addresses: readonly string[]) => ({
      values: new Map(
        addresses
          .filter((address) => address === endpoint || up.map(addressOf).includes(address))
          .map((address) => [address, { talosVersion: 'v1.13.3' }]),
      ),
    }),
  };
  return findCluster(
    { ...client, read: (name: 'version', nodes: string[]) => client[name](nodes) } as unknown as TalosClient,
    { endpoints: ['balancer.lan:50001'], nodes: ['10.0.0.4', endpoint] },
    folder,
  );
}

it('a new machine may reuse the name of a removed control plane, but not of an existing one', async () => {
  expect(await clusterWith(['a', 'b', 'c'], ['a', 'b'])).toMatchObject({ nodes: ['a', 'b', 'c', 'w'] });
  expect(await clusterWith(['a', 'b'], ['a', 'b'])).toMatchObject({ nodes: ['a', 'b', 'w'] });
  expect(await clusterWith(['a', 'b'], ['a', 'b', 'c'])).toMatchObject({ nodes: ['a', 'b', 'c', 'w'] });
});

it('uses the config format of the version in cluster.yaml, not that of the control plane', async () => {
  const folder = openSandbox().workingDirectory;
  const found = () => clusterWith(['a'], ['a'], folder);
  const { contract, shared } = (await found()) ?? {};
  expect(contract).toMatch(/^v1\.13/);
  expect(shared?.controlPlanes).toEqual([{ cluster: { allowSchedulingOnControlPlanes: true } }]);
  writeFileSync(path.join(folder, 'cluster.yaml'), 'clusterName: lab\ntalosVersion: v1.14.2\n');
  expect(await found()).toMatchObject({
    contract: 'v1.14.2',
    shared: { controlPlanes: [{ kind: 'KubeNodeConfig' }] },
  });
});
