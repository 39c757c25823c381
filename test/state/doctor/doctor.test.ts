import { afterEach, expect, it, vi } from 'vitest';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { createDoctor } from '../../../source/state/doctor/doctor.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { readingOf } from '../../../source/state/tabs/tab-store.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, ok, readAt } from '../../helpers/nodes.ts';
import { workers } from '../../helpers/plans.ts';

afterEach(() => vi.useRealTimers());

/** Reads once; no machine says anything beyond the live view. */
async function readOnce(cluster: ClusterState) {
  vi.useFakeTimers();
  const doctor = createDoctor({
    cluster: createClusterStore(cluster),
    client: { readPart: () => Promise.reject(new Error('not used')) },
    askAll: async (nodes) => ({
      values: new Map(),
      errors: new Map(nodes.map((node) => [node, { ...timeout, connection: false, answered: true }])),
      endpointFailure: null,
      endpointAnswered: true,
      durationMs: 1,
    }),
    look: async () => 'silent',
    readWarnings: async () => [],
    readChanges: () => [],
    readWayBack: async () => null,
    toFailure: () => timeout,
    muted: [],
    now: () => readAt,
  });
  const read = doctor.read(new AbortController().signal);
  await vi.advanceTimersByTimeAsync(60_000);
  await read;
  return doctor.store.getState();
}

const timeout = { kind: 'timeout', message: 'timed out', hint: null } as const;

it('has not read everything while a machine has neither answered nor failed', async () => {
  const members = { members: ok([]) };
  const undecided = homelabNode('m1mac', {}, { contact: failingContact(1) });
  expect((await readOnce(clusterOf([...homelabNodes.slice(0, 2), undecided], members))).readAt).toBeNull();
  const silent = homelabNode('m1mac', {}, { contact: failingContact(2) });
  expect((await readOnce(clusterOf([...homelabNodes.slice(0, 2), silent], members))).readAt).toBe(readAt);
});

it.each([
  [5, 5],
  [40, 1],
])('of %i workers, one of them stuck, reads the kernel log of %i', async (count, wanted) => {
  const machineStatus = ok({ stage: 'rebooting', ready: false, unmetConditions: [], bootMarker: null });
  const nodes = workers(count).map((node, index) =>
    index === 3 ? { ...node, facts: { ...node.facts, machineStatus } } : node,
  );
  const read = await readOnce(clusterOf(nodes, { members: ok([]) }));
  const asked = [...read.nodes.values()].filter(
    (one) => readingOf(one, 'kernelLog').loaded.status !== 'loading',
  );
  expect(asked).toHaveLength(wanted);
});

it("reads machined's log of a container only while it boots", async () => {
  const version = { talosVersion: 'v1.13.1', architecture: 'amd64', platform: 'container' };
  const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker: null };
  const nodes = [
    homelabNode('ryzen', { version, machineStatus }),
    homelabNode('intel', { version }),
    homelabNode('m1mac', { machineStatus }),
  ];
  const read = await readOnce(clusterOf(nodes, { members: ok([]) }));
  const asked = [...read.nodes.values()].filter(
    (one) => readingOf(one, 'serviceLog', ['machined']).loaded.status !== 'loading',
  );
  expect(asked.map(({ address }) => address)).toEqual([nodes[0]?.address]);
});
