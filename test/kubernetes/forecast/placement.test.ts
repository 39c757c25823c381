import { expect, it } from 'vitest';
import {
  apartFrom,
  appTerm,
  claiming,
  container,
  controlledBy,
  hostKey,
  nodeTerm,
  podObject as pod,
  readPlacementOf,
  requesting,
  volumeObjects,
} from '../../helpers/scheduling.ts';

const readPod = async (spec: object, metadata = {}) =>
  (await readPlacementOf([pod('web', 'a', spec, metadata)])).pods[0];
const one = container({ cpu: '1' });
const three = container({ cpu: '3' });
const sidecar = container({ cpu: '500m' }, { restartPolicy: 'Always' });
const selecting = apartFrom(appTerm('db', hostKey, { namespaceSelector: nodeTerm('team', 'Exists') }));

it.each<[string, object, object]>([
  ['containers', { containers: [one, three] }, { cpu: 4000 }],
  ['the largest init container', { containers: [one], initContainers: [one, three] }, { cpu: 3000 }],
  ['a sidecar', { containers: [one], initContainers: [sidecar] }, { cpu: 1500 }],
  ['an earlier sidecar', { initContainers: [sidecar, three] }, { cpu: 3500 }],
  ['a later sidecar', { initContainers: [three, sidecar] }, { cpu: 3000 }],
  ['overhead', { containers: [one], overhead: { cpu: '100m', memory: '1Ki' } }, { cpu: 1100, memory: 1024 }],
  [
    'the pod itself',
    { containers: [one], resources: { requests: { cpu: '2', memory: '1k' } } },
    { cpu: 2000, memory: 1000 },
  ],
  ['fractions', requesting({ cpu: '2007m', memory: '1100m' }), { cpu: 2007, memory: 2 }],
  ['rare units', requesting({ cpu: '1500u', memory: '1Pi' }), { cpu: 2, memory: 2 ** 50 }],
])('counts the requests of %s', async (_, spec, requests) => {
  expect((await readPod(spec))?.requests).toEqual({ ...requests, pods: 1 });
});

it.each([
  ['Deployment default/web', controlledBy('ReplicaSet', 'web-abc')],
  ['ReplicaSet default/web-xyz', controlledBy('ReplicaSet', 'web-xyz')],
  ['StatefulSet default/web-abc', controlledBy('StatefulSet', 'web-abc')],
  ['Pod default/web', { ownerReferences: [{ kind: 'ConfigMap', name: 'web' }] }],
])('names the workload %s', async (key, owner) => {
  expect((await readPod({}, { labels: { 'pod-template-hash': 'abc' }, ...owner }))?.workload.key).toBe(key);
});

it.each<[object, boolean, string[]]>([
  [apartFrom(appTerm('db', hostKey, { namespaceSelector: {} })), false, []],
  [{ volumes: [{ ephemeral: {} }] }, true, []],
  [claiming('data'), true, ['persistentvolumeclaims', 'persistentvolumes']],
  [selecting, false, ['namespaces']],
])('lists only what the pods depend on (%#)', async (spec, hasClaims, more) => {
  const listed: string[] = [];
  const { pods } = await readPlacementOf([pod('web', 'a', spec)], (resource) => listed.push(resource));
  expect(listed).toEqual(['nodes', 'pods', ...more]);
  expect(pods).toMatchObject([{ hasClaims }]);
});

it.each([
  ['persistentvolumeclaims', 'unknown volume'],
  ['persistentvolumes', 'unknown volume'],
  ['namespaces', 'unknown namespaces'],
  ['secrets', null],
])('if %s cannot be listed, the doubt is %s', async (refused, doubt) => {
  const objects = [pod('web', 'a', { ...selecting, ...claiming('data') }), ...volumeObjects('data')];
  const { pods } = await readPlacementOf(objects, (resource) => {
    if (resource === refused) throw new Error('forbidden');
  });
  expect(pods).toMatchObject([{ doubt }]);
});

it('leaves out finished pods', async () => {
  const objects = ['Succeeded', 'Failed', 'Running'].map((phase) => ({ ...pod(phase, 'a'), status: { phase } }));
  expect((await readPlacementOf(objects)).pods).toMatchObject([{ name: 'default/Running' }]);
});

it('reads a Node that has reported nothing yet', async () => {
  expect((await readPlacementOf([{ kind: 'Node', metadata: { name: 'a' } }])).nodes).toEqual([
    { name: 'a', labels: {}, taints: [], allocatable: { pods: 110 }, isReady: false, isCordoned: false },
  ]);
});
