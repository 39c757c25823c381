import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { getLastList, withError } from '../../../../source/domain/base/loaded.ts';
import { type FactName, type FactValues, getBootMarker } from '../../../../source/domain/cluster/nodes/node.ts';
import type { RunAction } from '../../../../source/domain/run/types.ts';
import { updateStore } from '../../../../source/state/store.ts';
import { applyReading } from '../../../../source/state/updates.ts';
import { crashedService, timedOutService, timeoutFailure, unmetStatus } from '../../../helpers/flaps.ts';
import { type HandlerLab, nodeNamed, passUntil, startHandlerLab } from '../../../helpers/handler-lab.ts';
import { ok, readAt } from '../../../helpers/nodes.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';
const patienceMs = 70_000;
let lab: HandlerLab;

beforeEach(async () => {
  vi.useFakeTimers({ now: readAt });
  lab = await startHandlerLab({ patienceMs });
});
afterEach(() => vi.useRealTimers());

const set = <K extends FactName>(fact: K, value: FactValues[K], address = m1mac) =>
  updateStore(lab.store, (state) => applyReading(state, fact, new Map([[address, value]]), new Map(), Date.now()));
const setUnmet = (name: string, reason: string, address = m1mac) =>
  set('machineStatus', { ...unmetStatus(name, reason), bootMarker: getBootMarker(lab.node(address)) }, address);
const listServices = () => getLastList(lab.node(m1mac).facts.services);
const flapService = (id: string) => () =>
  set(
    'services',
    listServices().map((service) => (service.id === id ? timedOutService(id) : service)),
  );
const flapPod = (address = m1mac) => setUnmet('staticPods', 'kube-system/kube-apiserver-a not ready', address);
const stallEtcd =
  (...nodes: string[]) =>
  () =>
    updateStore(lab.store, (state) =>
      applyReading(state, 'etcdStatus', new Map(), new Map(nodes.map((one) => [one, timeoutFailure])), Date.now()),
    );

/** The trouble begins with the last read of the check. The nodes themselves are healthy. */
async function check(
  trouble: () => void,
  action: RunAction = 'upgrade',
  run = lab.begin(),
  signal = new AbortController().signal,
) {
  lab.intercept = ({ command }) => void (command.join().includes('boot_id') && trouble());
  const reports: { text: string; at: number; calls: number }[] = [];
  const report = (text: string) => void reports.push({ text, at: Date.now(), calls: lab.calls.length });
  const result = await passUntil(lab.handlers.check(run, nodeNamed(run, 'intel'), action, report, signal), 500);
  const first = reports.find(({ text }) => text.startsWith('waiting to settle'));
  const last = reports.at(-1);
  const wait = first &&
    last && {
      text: first.text,
      ms: last.at - first.at,
      calls: lab.calls.slice(first.calls, last.calls).map(({ text }) => text.replace(/ -e \S+/, '')),
    };
  return { ...result, wait };
}

/** Undoes every reading that shows the service to be healthy. */
const keepFlapping = (id: string) => () => {
  flapService(id)();
  lab.store.subscribe(() => listServices().some((one) => one.id === id && one.health === 'OK') && flapService(id)());
};

it.each([
  ['cri not healthy', flapService('cri'), 'service'],
  ['etcd not healthy', flapService('etcd'), 'service'],
  ['kube-apiserver-a not ready', () => flapPod(), 'get machinestatus -o json'],
])('waits for "%s", and reads only that again', async (text, trouble, command) => {
  // The polls of the live view would clear it first.
  expect(await check(() => [lab.feed.stop(), trouble()])).toMatchObject({
    blocked: [],
    wait: { text: `waiting to settle: m1mac: ${text}`, calls: [`${command} -n ${m1mac}`] },
  });
});

it.each(['upgrade', 'reboot'] as const)(
  'waits for etcd statuses and a member list that timed out: %s',
  async (action) => {
    const stallList = () =>
      updateStore(lab.store, (state) => ({ ...state, etcdMembers: withError(state.etcdMembers, timeoutFailure, 0) }));
    for (const trouble of [stallEtcd(m1mac), stallEtcd(ryzen, intel, m1mac), stallList]) {
      expect(await check(trouble, action)).toMatchObject({
        blocked: [],
        wait: { text: expect.stringContaining('etcd is slow') },
      });
    }
  },
);

it('reads the API servers again if their pods flapped', async () => {
  const { blocked, wait } = await check(() => {
    for (const address of [ryzen, m1mac]) flapPod(address);
    updateStore(lab.surveyStore, (survey) => {
      const servers = getLastList(survey.cluster.apiServers).map((one) =>
        one.address === intel ? one : { ...one, state: 'down' as const },
      );
      return { ...survey, cluster: { ...survey.cluster, apiServers: ok(servers) } };
    });
  });
  expect([blocked, wait]).toEqual([[], expect.anything()]);
});

it('goes on without a call when the live view learns that the flap is over', async () => {
  const healthy = listServices();
  const { blocked, wait } = await check(() => {
    flapService('cri')();
    setTimeout(() => set('services', healthy), 5000);
  });
  expect([blocked, wait?.calls]).toEqual([[], []]);
  expect(wait?.ms).toBeLessThan(6000);
});

it('blocks once a service has stayed unhealthy for the whole patience', async () => {
  const { blocked, wait } = await check(keepFlapping('cri'));
  expect(blocked).toEqual([expect.stringMatching(/^m1mac: cri not healthy: .*; continue once it is healthy$/)]);
  expect(wait?.ms).toBeGreaterThanOrEqual(patienceMs);
  expect(wait?.calls).toHaveLength(3);
});

it('ends the wait when the check is aborted', async () => {
  const abort = new AbortController();
  const trouble = () => [flapPod(), setTimeout(() => abort.abort(), 5000)];
  expect((await check(trouble, 'upgrade', lab.begin(), abort.signal)).wait?.ms).toBeLessThan(6000);
});

it.each([
  ['a crashed service', () => set('services', [crashedService('kubelet'), timedOutService('cri')])],
  ['a service that does not run', () => setUnmet('services', 'cri not healthy, apid not running')],
  ['a flap beside another blocker', () => [flapPod(), setUnmet('time', 'not synced', ryzen)]],
])('blocks at once for %s', async (_, trouble) => {
  const { blocked, wait } = await check(trouble);
  expect([blocked.length > 0, wait]).toEqual([true, undefined]);
});

it.each([
  ['cri', 0],
  ['etcd', 1],
])('accepts what the plan warned of, except for etcd: %s', async (id, blockers) => {
  keepFlapping(id)();
  expect((await check(() => {})).blocked).toHaveLength(blockers);
});

it('only warns of a failed check that the service list no longer has', async () => {
  const { blocked, wait, found } = await check(() => setUnmet('services', 'cri not healthy'));
  expect([blocked, wait]).toEqual([[], undefined]);
  expect(found?.warnings).toContain('m1mac: waiting for services: cri not healthy');
});

it('tells the guard whether the other control planes are only busy', () => {
  const node = nodeNamed(lab.begin(), 'intel');
  expect(lab.handlers.assessPeers(node, 'upgrade')).toEqual({ isOnlyBusy: false, blocker: null });
  flapService('etcd')();
  expect(lab.handlers.assessPeers(node, 'upgrade')).toEqual({
    isOnlyBusy: true,
    blocker: 'the health check of etcd on m1mac times out',
  });
  expect(lab.handlers.assessPeers(node, 'reboot').blocker).toBeNull();
  set('services', [crashedService('etcd')], ryzen);
  expect(lab.handlers.assessPeers(node, 'upgrade').isOnlyBusy).toBe(false);
});
