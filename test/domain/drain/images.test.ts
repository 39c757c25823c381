import { describe, expect, it } from 'vitest';
import {
  getDefaultCollectPercent,
  hasRoomForImages,
  planImagePulls,
  toFullImageName,
  withFailedPulls,
} from '../../../source/domain/drain/images.ts';
import { forecastDrain } from '../../../source/domain/forecast/forecast.ts';
import { listInterruptions } from '../../../source/domain/forecast/interruptions.ts';
import { describeInterruptions } from '../../../source/domain/forecast/text.ts';
import type { DrainForecast } from '../../../source/domain/forecast/types.ts';
import {
  type CoreObject,
  claiming,
  container,
  controlledBy,
  deployedPod,
  deploymentObject,
  hostKey,
  nodeObject,
  nodeTerm,
  podObject,
  readWithSurge,
  volumeObjects,
} from '../../helpers/scheduling.ts';

const image = 'docker.io/library/wiki:1';
const running = (more = {}) => ({
  containers: [container({}, { image: 'wiki:1', imagePullPolicy: 'IfNotPresent', ...more })],
});
const recreated = (spec: object = running()) => [
  deploymentObject('wiki', 1, { spec: { strategy: { type: 'Recreate' } } }),
  deployedPod('wiki-1', 'a', spec),
];
function withImage(name: string) {
  const node = nodeObject(name);
  return { ...node, status: { ...node.status, images: [{ names: [image], sizeBytes: 5000 }] } };
}
const three = [withImage('a'), nodeObject('b'), nodeObject('c')];
const list = async (
  objects: readonly CoreObject[],
  nodes: readonly CoreObject[] = three,
  preferred?: string[],
  avoided?: string[],
) => planImagePulls(await readWithSurge([...nodes, ...objects]), 'a', preferred, avoided).map(({ node }) => node);
const describeForecast = (forecast: DrainForecast) => describeInterruptions(listInterruptions(forecast, 'all'), 'a');

it.each([
  ['nginx', 'docker.io/library/nginx:latest'],
  ['grafana/grafana:12', 'docker.io/grafana/grafana:12'],
  ['index.docker.io/nginx:1', 'docker.io/library/nginx:1'],
  ['registry.lan:5000/app', 'registry.lan:5000/app:latest'],
  [`ghcr.io/a/b:1@sha256:${'0'.repeat(64)}`, `ghcr.io/a/b@sha256:${'0'.repeat(64)}`],
  ['--help', null],
])('completes the image name %s as containerd does', (text, full) => {
  expect(toFullImageName(text)).toBe(full);
});

describe('the pulls before a drain', () => {
  it('have each image once for a node, with its size and its workloads', async () => {
    const store = podObject(
      'store-0',
      'a',
      { ...running(), initContainers: running({ image: 'init' }).containers },
      controlledBy('StatefulSet', 'store'),
    );
    const placement = await readWithSurge([withImage('a'), nodeObject('b'), ...recreated(), store]);
    expect(planImagePulls(placement, 'a')).toEqual([
      { node: 'b', image, bytes: 5000, workloads: ['Deployment default/wiki', 'StatefulSet default/store'] },
      { node: 'b', image: 'docker.io/library/init:latest', bytes: null, workloads: ['StatefulSet default/store'] },
    ]);
  });

  it('go to the nodes that the drain prefers, if one of them can take the pod', async () => {
    expect([
      await list(recreated()),
      await list(recreated(), three, ['c'], ['b']),
      await list(recreated(), three, ['x'], ['b']),
    ]).toEqual([['b', 'c'], ['c'], ['b', 'c']]);
  });

  it('also go to a node that the run leaves out, because no taint keeps the pod away from it', async () => {
    expect(await list(recreated(), [...three, nodeObject('d')], ['c'], ['b'])).toEqual(['c', 'd']);
  });

  it('go to the three emptiest nodes of a large cluster', async () => {
    expect(
      await list([...recreated(), podObject('other-1', 'b')], [...three, nodeObject('d'), nodeObject('e')]),
    ).toEqual(['c', 'd', 'e']);
  });

  it.each<[string, CoreObject, CoreObject[]]>([
    ['lists the image', withImage('b'), []],
    ['runs it', nodeObject('b'), [podObject('other-1', 'b', running())]],
    ['is cordoned', nodeObject('b', { spec: { unschedulable: true } }), []],
    ['is not ready', nodeObject('b', { isReady: false }), []],
    ['has no room', nodeObject('b', { allocatable: { pods: '0' } }), []],
  ])('leave out a node that %s', async (_, node, pods) => {
    expect(await list([...recreated(), ...pods], [withImage('a'), node, nodeObject('c')])).toEqual(['c']);
  });

  it('include a node that only runs other images, or still pulls this one', async () => {
    const starting = { ...podObject('new-1', 'c', running()), status: { conditions: [] } };
    expect(await list([...recreated(), podObject('other-1', 'b'), starting])).toEqual(['b', 'c']);
  });

  it('include a pod whose operator decides where it goes', async () => {
    expect(await list([podObject('db-1', 'a', running(), controlledBy('Cluster', 'db'))])).toEqual(['b', 'c']);
  });

  it.each<[string, CoreObject[]]>([
    ['starts first', [deploymentObject('wiki'), deployedPod('wiki-1', 'a', running())]],
    ['has a replica elsewhere', [podObject('wiki-1', 'a', running()), podObject('wiki-2', 'b')]],
    [
      'cannot move',
      [...volumeObjects('data', nodeTerm(hostKey, 'In', 'a')), ...recreated({ ...running(), ...claiming('data') })],
    ],
    ['is a Job', [podObject('backup-1', 'a', running(), controlledBy('Job', 'backup'))]],
    ['must never pull', recreated(running({ imagePullPolicy: 'Never' }))],
  ])('leave out a pod that %s', async (_, objects) => {
    expect(await list(objects)).toEqual([]);
  });

  it('leave out a pod with a pull secret, and the forecast says so', async () => {
    const objects = recreated({ ...running(), imagePullSecrets: [{ name: 'registry' }] });
    expect(await list(objects)).toEqual([]);
    expect(describeForecast(forecastDrain(await readWithSurge([...three, ...objects]), 'a'))).toEqual([
      'restarts elsewhere: wiki (Recreate; its image needs a secret, so it is not pulled first)',
    ]);
  });

  it('are named in the forecast if they have failed', async () => {
    const placement = await readWithSurge([...three, ...recreated(), podObject('other-1', 'a')]);
    const failed = planImagePulls(placement, 'a').map((pull) => ({ ...pull, problem: 'not found' }));
    expect(describeForecast(withFailedPulls(forecastDrain(placement, 'a'), failed))).toEqual([
      'restarts elsewhere: wiki (Recreate; its image is not pulled first on b: not found), other (not a Deployment)',
    ]);
  });
});

it.each([
  [79, [1], 85, true],
  [80, [1], 85, false],
  [76, [1, 1], 85, false],
  [79, [null], 85, true],
  [80, [null], 85, false],
  [49, [1], 55, true],
  [50, [1], 55, false],
  [80, [1], 100, false],
])(
  'with %i of 100 GiB used, images of %j GiB, and collection at %s percent, there is room: %s',
  (used, sizes, percent, hasRoom) => {
    const gib = 2 ** 30;
    const pulls = sizes.map((size) => ({ bytes: size && size * gib }));
    expect(hasRoomForImages({ totalBytes: 100 * gib, availableBytes: (100 - used) * gib }, pulls, percent)).toBe(
      hasRoom,
    );
  },
);

it('expects images to be collected sooner from Talos 1.15 on, or if the version is unknown', () => {
  expect(['v1.14.9', 'v1.15.0', null].map(getDefaultCollectPercent)).toEqual([85, 75, 75]);
});
