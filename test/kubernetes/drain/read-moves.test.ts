import { expect, it } from 'vitest';
import type { MoveQuery } from '../../../source/domain/drain/moves.ts';
import { parseWorkloadKey } from '../../../source/domain/kubernetes/workload.ts';
import type { KubernetesClient } from '../../../source/kubernetes/client/api.ts';
import { readMoves } from '../../../source/kubernetes/drain/read-moves.ts';
import { deploymentObject } from '../../helpers/scheduling.ts';

const deployments = Object.entries({
  web: { app: 'web', tier: 'front', 'pod-template-hash': '5d8f' },
  wiki: { app: 'wiki' },
  blog: { name: 'blog' },
}).map(([name, matchLabels]) => deploymentObject(name, 1, { spec: { selector: { matchLabels } } }));

/** Returns what was asked for, by resource. */
async function listSelectors(query: MoveQuery) {
  const asked: Record<string, (string | null)[]> = {};
  async function get(path: string, resource: string) {
    const params = new URLSearchParams(path.split('?')[1]);
    const isDeployments = resource === 'deployments';
    asked[resource] = [...(asked[resource] ?? []), params.get(isDeployments ? 'fieldSelector' : 'labelSelector')];
    return { items: isDeployments ? deployments : [] };
  }
  await readMoves({ get } as unknown as KubernetesClient, query);
  return asked;
}

const key = (name: string) => `Deployment default/${name}`;

it('asks only for the Deployment, its pods and its Services', async () => {
  const services = ['default/web', 'default/web-lb', 'other/wiki'];
  expect(await listSelectors({ workloads: [key('web'), key('web')].map(parseWorkloadKey), services })).toEqual({
    deployments: ['metadata.name=web'],
    pods: ['app in (web),tier in (front)'],
    endpointslices: ['kubernetes.io/service-name in (web,web-lb)'],
  });
});

it.each([
  ['the labels that two Deployments share', key('wiki'), 'app in (web,wiki)'],
  ['no label if they share none', key('blog'), null],
  ['no label if a Deployment is gone', key('gone'), null],
  ['no label for another kind of owner', 'StatefulSet default/wiki', null],
])("lists a namespace's pods once, by %s", async (_, other, selector) => {
  expect((await listSelectors({ workloads: [key('web'), other].map(parseWorkloadKey), services: [] })).pods).toEqual([
    selector,
  ]);
});

it.each([
  ['no EndpointSlices for pods without a Service', [], undefined],
  ['all EndpointSlices of the namespace if the Services are unknown', null, [null]],
])('lists %s', async (_, services, selectors) => {
  expect((await listSelectors({ workloads: [key('web')].map(parseWorkloadKey), services })).endpointslices).toEqual(
    selectors,
  );
});
