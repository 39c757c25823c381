import { afterEach, expect, it, vi } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { createDoctor, type DoctorOptions } from '../../../source/state/doctor/doctor.ts';
import { startRounds } from '../../../source/state/doctor/rounds.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { selectClusterVerdict } from '../../../source/state/problems.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { getStoredReading } from '../../../source/state/tabs/tab-store.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { pastChange, succeeded } from '../../helpers/history.ts';
import { failingContact, homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { workers } from '../../helpers/plans.ts';

afterEach(() => vi.useRealTimers());

/** No machine says anything beyond the live view. */
const silentMachines: Omit<DoctorOptions, 'cluster'> = {
  client: { read: () => Promise.reject(new Error('not used')) },
  readFromNodes: async (nodes) => ({
    values: new Map(),
    errors: new Map(nodes.map((node) => [node, { ...timeout, connection: false, isFromNode: true }])),
    endpointFailure: null,
    endpointAnswered: true,
    durationMs: 1,
  }),
  probe: async () => 'silent',
  readWarnings: async () => [],
  readChanges: () => [],
  readRollback: async () => null,
  mutedKinds: [],
  now: () => readAt,
};

async function readOnce(cluster: ClusterState) {
  vi.useFakeTimers();
  const doctor = createDoctor({
    cluster: createClusterStore(cluster),
    ...silentMachines,
  });
  const read = doctor.read(new AbortController().signal);
  await vi.advanceTimersByTimeAsync(60_000);
  await read;
  return doctor.store.getState();
}

const timeout = { kind: 'timeout', message: 'timed out', hint: null } as const;

it('stays incomplete while a machine has neither responded nor been declared unresponsive', async () => {
  const members = { members: ok([]) };
  const undecided = homelabNode('m1mac', {}, { contact: failingContact(1) });
  expect((await readOnce(clusterOf([...homelabNodes.slice(0, 2), undecided], members))).readAt).toBeNull();
  const silent = homelabNode('m1mac', {}, { contact: failingContact(2) });
  expect((await readOnce(clusterOf([...homelabNodes.slice(0, 2), silent], members))).readAt).toBe(readAt);
});

it.each([
  ['the user rolled it back after the doctor’s last read', true, []],
  ['Talos went back by itself', false, ['old-version']],
])('judges a node that boots its old version when %s', async (_, isChosen, names) => {
  vi.useFakeTimers();
  const { address } = homelabNode('intel');
  const changes = [pastChange(readAt - 600_000, address, 'upgrade --image x:v1.13.9', succeeded)];
  const withIntel = (talosVersion: string, bootedAt: number) => {
    const machineStatus = {
      stage: 'running',
      ready: true,
      unmetConditions: [],
      bootMarker: new Date(bootedAt).toISOString(),
    };
    const intel = homelabNode('intel', {
      machineStatus,
      version: { talosVersion, architecture: 'amd64', platform: 'metal' },
    });
    return clusterOf(homelabNodes.with(1, intel), { members: ok([]) });
  };
  const cluster = createClusterStore(withIntel('v1.13.9', readAt - 500_000));
  const doctor = createDoctor({ cluster, ...silentMachines, readChanges: () => [...changes] });
  const rounds = startRounds(cluster, doctor);
  await vi.advanceTimersByTimeAsync(20_000);
  if (isChosen) changes.push(pastChange(readAt - 60_000, address, 'rollback', succeeded));
  cluster.setState({ nodes: withIntel('v1.13.1', readAt - 30_000).nodes });
  const { problems } = selectDiagnosis(cluster.getState(), doctor.store.getState());
  rounds.stop();
  expect(problems.map(({ name }) => name).filter((name) => name === 'old-version')).toEqual(names);
});

it.each([
  [5, 5],
  [40, 1],
])('with %i workers, one of them stuck, reads %i kernel logs', async (count, wanted) => {
  const machineStatus = ok({ stage: 'rebooting', ready: false, unmetConditions: [], bootMarker: null });
  const nodes = workers(count).map((node, index) =>
    index === 3 ? { ...node, facts: { ...node.facts, machineStatus } } : node,
  );
  const read = await readOnce(clusterOf(nodes, { members: ok([]) }));
  const asked = [...read.nodes.values()].filter(
    (one) => getStoredReading(one, 'kernelLog').loaded.status !== 'loading',
  );
  expect(asked).toHaveLength(wanted);
});

it('reads the machined log of a container node only while it boots', async () => {
  const version = { talosVersion: 'v1.13.1', architecture: 'amd64', platform: 'container' };
  const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker: null };
  const nodes = [
    homelabNode('ryzen', { version, machineStatus }),
    homelabNode('intel', { version }),
    homelabNode('m1mac', { machineStatus }),
  ];
  const read = await readOnce(clusterOf(nodes, { members: ok([]) }));
  const asked = [...read.nodes.values()].filter(
    (one) => getStoredReading(one, 'serviceLog', ['machined']).loaded.status !== 'loading',
  );
  expect(asked.map(({ address }) => address)).toEqual([nodes[0]?.address]);
});

it('counts what the doctor’s page finds at once, and keeps it after the page has closed, until it is gone', async () => {
  vi.useFakeTimers();
  const cluster = createClusterStore(clusterOf(homelabNodes, { members: ok([]) }));
  const warning = {
    namespace: 'kube-system',
    object: 'Pod/installer',
    reason: '',
    message: '0/3 nodes are available: 3 Insufficient cpu',
    at: 0,
    held: { state: 'Pending', node: '' },
  } as const;
  let warnings = [warning];
  const doctor = createDoctor({
    ...silentMachines,
    cluster,
    async readWarnings() {
      return warnings;
    },
  });
  const healthAfter = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return selectClusterVerdict(cluster.getState()).health;
  };
  const rounds = startRounds(cluster, doctor);
  rounds.hurry();
  expect(await healthAfter(1000)).toBe('degraded');
  rounds.relax();
  expect(await healthAfter(300_000)).toBe('degraded');
  warnings = [];
  expect(await healthAfter(70_000)).toBe('healthy');
  rounds.stop();
});

it('calls pods and webhooks only while the doctor’s page is open', async () => {
  vi.useFakeTimers();
  const cluster = createClusterStore(clusterOf(homelabNodes, { members: ok([]) }));
  const calls: string[] = [];
  const doctor = createDoctor({
    ...silentMachines,
    cluster,
    async testPodNetwork() {
      calls.push('pods');
      return { kind: 'untested', reason: 'no probes' };
    },
    async testJobs(_read, _signal, makesCalls) {
      calls.push(makesCalls ? 'webhooks' : 'objects');
      return { kind: 'untested', error: null };
    },
  });
  const rounds = startRounds(cluster, doctor);
  const listCallsWithin = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return [...new Set(calls.splice(0))];
  };
  expect(await listCallsWithin(600_000)).toEqual(['objects']);
  rounds.hurry();
  expect(await listCallsWithin(1000)).toEqual(['pods', 'webhooks']);
  rounds.relax();
  expect(await listCallsWithin(600_000)).toEqual(['objects']);
  rounds.stop();
});

it.each([
  ['spares a node whose health check has just timed out, and names it as not checked', 10_000, false],
  ['reads a node whose health check has been failing for minutes', 600_000, true],
])('%s', async (_, ageMs, isRead) => {
  vi.useFakeTimers({ now: readAt });
  const message = 'Health check failed: context deadline exceeded';
  const services = [{ id: 'kubelet', state: 'Running', health: 'Fail', message, changedAt: readAt - ageMs }] as const;
  const intel = homelabNode('intel', { services });
  const cluster = createClusterStore(clusterOf(homelabNodes.with(1, intel), { members: ok([]) }));
  const doctor = createDoctor({ ...silentMachines, cluster });
  const rounds = startRounds(cluster, doctor);
  await vi.advanceTimersByTimeAsync(30_000);
  rounds.stop();
  expect(doctor.store.getState().nodes.has(intel.address)).toBe(isRead);
  expect(cluster.getState().round?.fullCheck?.spared.includes('intel')).toBe(!isRead);
});
