import { expect, it } from 'vitest';
import { homelabApplications } from '../../source/simulator/applications/homelab.ts';
import { listApplicationOwners, listApplicationPodObjects } from '../../source/simulator/applications/objects.ts';
import { isCurrentPod } from '../../source/simulator/applications/schedule.ts';
import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import { createHomelabScenario } from '../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../source/simulator/cluster/world.ts';
import type { NodeState } from '../../source/simulator/cluster/world-state.ts';
import { buildNodeObject, listEvictablePods } from '../../source/simulator/kubernetes/kubernetes-objects.ts';
import { getAverageBusyCores, getSimulatedMemoryUsage } from '../../source/simulator/machine/kernel.ts';
import { simulate, start } from '../helpers/simulate.ts';

const scenario = { ...createHomelabScenario(start), applications: homelabApplications, hasVaryingLoad: true };
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const at = start + 1000;
const now = start + 90_000;

const getWorld = (actions: readonly RecordedAction[] = []) => getWorldAt(scenario, actions, now);
const getNode = (node: string, actions?: readonly RecordedAction[]) => getWorld(actions).byName.get(node) as NodeState;
const print = async (command: string) => (await simulate(command, { scenario, now })).stdout;

const drain = (node: string): readonly RecordedAction[] => [
  { at, node, fault: 'cordoned' },
  ...listEvictablePods(getWorld(), getNode(node)).map(({ name }) => ({ at, node, evictedPod: name })),
];

const listOn = (hostname: string | null, actions: readonly RecordedAction[]) =>
  getWorld(actions)
    .applicationPods.filter((pod) => isCurrentPod(pod) && pod.hostname === hostname)
    .map(({ application }) => application.id);

it.each([
  ['ryzen', ryzen, 'data/postgres', []],
  ['intel', intel, 'media/jellyfin', ['kube-system/intel-gpu-plugin']],
])('a drain of %s moves all pods but one, and only that one returns', (name, node, bound, daemons) => {
  expect(listOn(name, drain(node))).toEqual(daemons);
  expect(listOn(null, drain(node))).toEqual([bound]);
  expect(listOn(name, [...drain(node), { at: at + 1000, node, clear: 'cordoned' }])).toEqual([...daemons, bound]);
});

it('pods leave a lost node, but not one that is only cordoned', () => {
  expect(listOn('m1mac', [{ at, node: m1mac, fault: 'node-down' }])).toEqual([]);
  expect(listOn('m1mac', [{ at, node: m1mac, fault: 'cordoned' }])).toEqual(listOn('m1mac', []));
});

it('the load follows the pods', () => {
  const before = getNode(intel);
  const after = getNode(intel, drain(ryzen));
  expect(getAverageBusyCores(after, now, 60)).toBeGreaterThan(getAverageBusyCores(before, now, 60));
  expect(getSimulatedMemoryUsage(after, now).available).toBeLessThan(getSimulatedMemoryUsage(before, now).available);
});

it('Kubernetes knows the GPU and the owners', () => {
  expect(getWorld().nodes.map((one) => JSON.stringify(buildNodeObject(one)).includes('i915'))).toEqual([
    false,
    true,
    false,
  ]);
  const owner = listApplicationOwners(getWorld(), 'deployments').find(({ metadata }) => metadata.name === 'traefik');
  expect(owner).toMatchObject({ spec: { replicas: 2 } });
});

it.each([
  ['upgrade-crashes-apps', 'v1.13.9', 5],
  ['upgrade-crashes-apps', 'v1.13.1', 0],
  ['upgrade-hangs', 'v1.13.9', 0],
] as const)('with %s and intel on %s, %i pods crash', (fault, talosVersion, count) => {
  const world = getWorld([{ at, fault, node: null }]);
  const nodes = world.nodes.map((one) =>
    one.hostname === 'intel' ? { ...one, node: { ...one.node, talosVersion } } : one,
  );
  const pods = listApplicationPodObjects({ ...world, nodes }, () => true);
  expect(pods.filter((pod) => JSON.stringify(pod).includes('CrashLoopBackOff'))).toHaveLength(count);
});

it.each([
  ['logs kubelet --tail 200', /(?<=pod=")[^"]+/g, 'containers -k'],
  ['dmesg', /\b(?:enp|eth|veth)\w+/g, 'get links -o json'],
  ['dmesg', /\b(?:nvme\d|[sv]d[a-z]\b)/g, 'get disks -o json'],
])('%s names %s only as %s does', async (log, namePattern, list) => {
  for (const node of [ryzen, intel, m1mac]) {
    const listed = await print(`${list} -n ${node}`);
    expect((await print(`${log} -n ${node}`)).match(namePattern)?.filter((name) => !listed.includes(name))).toEqual([]);
  }
});

it('a taint steers the pods of a drain, even if it is removed in the same millisecond', () => {
  const taint = (isTainted: boolean, time: number): RecordedAction => ({ at: time, node: m1mac, isTainted });
  const listAfterDrain = (removedAt: number) =>
    listOn('m1mac', [taint(true, start), taint(false, removedAt), ...drain(ryzen)]);
  expect(listAfterDrain(at)).toEqual(listOn('m1mac', []));
  expect(listAfterDrain(at - 1)).not.toEqual(listOn('m1mac', []));
});
