import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { KubernetesMachine } from '../../../source/domain/cluster/inventory/kubernetes-nodes.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import {
  createKubernetesNodePoller,
  type KubernetesNodePoller,
} from '../../../source/state/preflight/kubernetes-nodes.ts';
import { selectNodes, selectUncertainListReason } from '../../../source/state/selectors.ts';
import { AppError } from '../../../source/text/errors.ts';
import { type Addresses, createAddresses } from '../../helpers/addresses.ts';
import { type FeedLab, startLab } from '../../helpers/feed-lab.ts';

beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => vi.useRealTimers());

const scenario = createFleetScenario(5, Date.parse('2026-11-23T05:00:00Z'));
const workers = scenario.nodes.slice(3);
const machines = scenario.nodes.map(
  ({ hostname, address, role }): KubernetesMachine => ({
    name: hostname,
    role,
    ready: true,
    addresses: [address],
  }),
);

let lab: FeedLab;
let kubernetesNodes: KubernetesNodePoller;
let asked: number;
let odd: Addresses;
afterEach(() => {
  kubernetesNodes.stop();
  lab.feed.stop();
});

/** A cluster whose discovery lists control planes only. */
function start(list: () => readonly KubernetesMachine[], roles = ['os:admin']): void {
  odd = createAddresses();
  for (const { address } of workers) odd.listed.set(address, null);
  const { endpoints } = scenario;
  lab = startLab({ scenario, endpoints, nodes: endpoints, source: 'endpoint', addresses: odd });
  lab.store.setState({ roles });
  asked = 0;
  kubernetesNodes = createKubernetesNodePoller({
    cluster: lab.store,
    feed: lab.feed,
    withKubeconfig: async (work) => ({ value: await work(() => 'kubeconfig') }),
    async listMachines({ kubeconfig }) {
      expect(kubeconfig()).toBe('kubeconfig');
      asked += 1;
      return list();
    },
    fixedNodes: false,
  });
  kubernetesNodes.keepUpdated();
}

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const answering = () =>
  selectNodes(lab.state().nodes)
    .filter(({ contact }) => contact.state === 'answering')
    .map(({ address }) => address);

it('adds workers that discovery does not list, and rarely rereads the Kubernetes node list', async () => {
  start(() => machines);
  await pass(30);
  expect(answering()).toEqual(scenario.nodes.map(({ address }) => address));
  expect(selectUncertainListReason(lab.state())).toBeNull();
  const first = asked;
  expect(first).toBeLessThanOrEqual(2);
  await pass(540);
  expect(asked).toBe(first);
  await pass(120);
  expect(asked).toBe(first + 1);
});

it('retries if the API did not respond, and warns meanwhile that nodes may be missing', async () => {
  let isThere = false;
  start(() => {
    if (isThere) return machines;
    throw new AppError('refused', 'the Kubernetes API refused the connection');
  });
  await pass(30);
  expect(answering()).toEqual(scenario.endpoints);
  expect(selectUncertainListReason(lab.state())).toMatch(/lists no workers/);
  isThere = true;
  lab.feed.refresh();
  await pass(30);
  expect(answering()).toHaveLength(5);
  expect(selectUncertainListReason(lab.state())).toBeNull();
});

it('makes no request if the role cannot get a kubeconfig', async () => {
  start(() => machines, ['os:reader']);
  await pass(700);
  expect(asked).toBe(0);
  expect(selectUncertainListReason(lab.state())).toMatch(/lists no workers/);
});

it("finds a worker's new address in the Kubernetes node list", async () => {
  const before = workers[0]?.address ?? '';
  const now = '10.64.9.9';
  let listed = machines;
  start(() => listed);
  await pass(30);
  odd.holders.set(before, null).set(now, before);
  listed = machines.map((one) => (one.addresses[0] === before ? { ...one, addresses: [now] } : one));
  await pass(120);
  expect(answering()).toContain(now);
  expect(lab.state().nodes.ids).toHaveLength(5);
  expect(lab.state().moved).toEqual({ [before]: now });
});

it.each([
  ['refused', 3],
  ['timeout', 3],
  ['other', 3],
  ['permission', 2],
] as const)(
  'if the second request fails with "%s", has made %i requests in total a minute later',
  async (kind, count) => {
    start(() => {
      if (asked === 2) throw new AppError(kind, 'no list');
      return machines;
    });
    await pass(11 * 60 + 10);
    expect(asked).toBe(count);
  },
);
