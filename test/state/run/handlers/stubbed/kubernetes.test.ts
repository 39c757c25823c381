import { describe, expect, it, vi } from 'vitest';
import { loadingState } from '../../../../../source/domain/base/loaded.ts';
import { volumeWaitMinutes } from '../../../../../source/domain/preflight/drain-waits.ts';
import type { KubernetesReport } from '../../../../../source/domain/preflight/survey.ts';
import type { StateBeforeStep } from '../../../../../source/domain/run/types.ts';
import type { StorageReading } from '../../../../../source/domain/storage/types.ts';
import { createMemoryRecord } from '../../../../../source/state/drain/change-keeper.ts';
import { findKubernetesNodeName } from '../../../../../source/state/run/handlers/cordon.ts';
import { abortedMessage } from '../../../../../source/state/run/handlers/read.ts';
import { AppError } from '../../../../../source/text/errors.ts';
import { before, runPlan } from '../../../../domain/run/run-lab.ts';
import { homelabNodes } from '../../../../helpers/cluster.ts';
import { withoutInstall } from '../../../../helpers/drain-callbacks.ts';
import { permit } from '../../../../helpers/gate.ts';
import { denied, failingContact, homelabNode, ok, readAt } from '../../../../helpers/nodes.ts';
import { type InputOptions, quietKubernetes, talosctl } from '../../../../helpers/plans.ts';
import { postgresCluster, storageOf } from '../../../../helpers/storage-objects.ts';
import { placementWithPending, workloadReading } from '../../../../helpers/workloads.ts';
import {
  aborted,
  finish,
  type HandlerStubs,
  intel,
  kubeconfigRefusal,
  m1mac,
  runOf,
  ryzen,
  shutdownTask,
  signal,
  stubHandlers,
  worker,
} from './handler-stubs.ts';

const withReport = (more: object, hasVolumes = false): InputOptions => {
  const nodes = quietKubernetes(homelabNodes).nodes.map((node) => ({ ...node, hasVolumes }));
  return { cluster: { kubernetes: ok({ ...quietKubernetes([]), nodes, ...more } as KubernetesReport) } };
};
const storageWith = (busy: readonly object[]) =>
  [
    { title: 'Longhorn', state: { busy, liftedBudgets: [], hazards: [], copies: [], primaries: [] } },
    { problem: 'forbidden' },
  ] as unknown as StorageReading[];
const refused = new AppError('other', 'refused');

describe('a read of Kubernetes', () => {
  it('waits 20 s, or as long as a slow cluster needs', async () => {
    const { handlers, readStorage, client } = stubHandlers();
    expect(await handlers.readStorage({ ...m1mac, name: 'mac' }, signal)).toEqual({ readings: [], node: 'm1mac' });
    client.pace.patienceMs.mockReturnValue(45_000);
    await handlers.readStorage(m1mac, signal);
    expect(readStorage.mock.calls.map(([access]) => access.timeoutMs)).toEqual([20_000, 45_000]);
  });

  it('doubts the kubeconfig after a failure, unless it was aborted, and hides no bug', async () => {
    const { handlers, readStorage, survey } = stubHandlers();
    readStorage.mockRejectedValue(refused);
    expect(await handlers.readStorage(m1mac, aborted)).toEqual({ problem: 'refused' });
    expect(survey.doubtKubeconfig).not.toHaveBeenCalled();
    readStorage.mockRejectedValue(new TypeError('a bug'));
    await expect(handlers.readStorage(m1mac, signal)).rejects.toThrow('a bug');
    expect(survey.doubtKubeconfig).toHaveBeenCalledOnce();
    survey.readKubeconfig.mockResolvedValue(kubeconfigRefusal);
    expect(await handlers.readStorage(m1mac, signal)).toEqual({ problem: 'no kubeconfig: not allowed' });
  });

  it('knows whether there is a storage system', () => {
    expect(
      [{}, withReport({ storage: storageWith([]) })].map((one) => stubHandlers(one).handlers.hasStorage()),
    ).toEqual([false, true]);
  });
});

describe('a drain', () => {
  function open(input: InputOptions = {}) {
    const lab = stubHandlers(input);
    const callbacks = {
      permit,
      record: createMemoryRecord(),
      notify: vi.fn(),
      warn: vi.fn(),
      blocker: vi.fn().mockResolvedValue(null),
      ...withoutInstall,
      awaitMoved: vi.fn().mockResolvedValue(null),
    };
    const drain = (own: StateBeforeStep | null = { ...before, isDrainedFirst: true }, until = signal) =>
      finish(lab.handlers.drain(runOf([{ before: own }]), { ...m1mac, name: 'mac' }, callbacks, until));
    return { ...lab, ...callbacks, drain };
  }

  it.each([before, null])('is left to talosctl unless the check asked for it', async (own) => {
    const { drain, setCordon } = open();
    expect([await drain(own), setCordon.mock.calls]).toEqual([null, []]);
  });

  it('makes one wave and waits for nothing else without a forecast or storage', async () => {
    const { drain, evictPods, awaitMoved, listDetaching, readStorage } = open();
    expect(await drain()).toBeNull();
    expect(evictPods.mock.calls.map(([, name]) => name)).toEqual(['m1mac']);
    expect([awaitMoved, listDetaching, readStorage].map(({ mock }) => mock.calls)).toEqual([
      [[true, undefined]],
      [],
      [],
    ]);
  });

  it("waits for the node's backups, and checks again before the cordon", async () => {
    const { drain, readStorage, notify, blocker, setCordon } = open(withReport({ storage: storageWith([]) }));
    const backups = ['intel', 'm1mac', null].map((node) => ({ node, subject: `on ${node ?? 'any'}` }));
    readStorage.mockResolvedValue(storageWith(backups.slice(0, 1))).mockResolvedValueOnce(storageWith(backups));
    blocker.mockResolvedValueOnce('intel is down');
    expect([await drain(), setCordon.mock.calls]).toEqual(['intel is down', []]);
    expect(notify.mock.calls).toEqual([
      [expect.stringMatching(/finish: on m1mac.* on any$/), readAt + volumeWaitMinutes * 60_000],
    ]);
    expect([await drain(), setCordon.mock.calls.length]).toEqual([null, 1]);
  });

  it.each([refused, new Error('refused')])(
    'gives up on volumes that cannot be read, with a warning and a note',
    async (error) => {
      const { drain, listDetaching, warn, note, readStorage } = open(withReport({}, true));
      listDetaching.mockRejectedValue(error);
      expect(await drain()).toBeNull();
      expect(Date.now() - readAt).toBe(volumeWaitMinutes * 60_000);
      expect(warn.mock.calls).toEqual([[expect.stringMatching(/volumes to detach.*refused$/)]]);
      expect(note.mock.lastCall).toMatchObject([{ node: m1mac.address, what: ['drain', 'm1mac'] }]);
      expect(readStorage).not.toHaveBeenCalled();
    },
  );

  it('does not pass if it is aborted while volumes detach', async () => {
    const { drain, listDetaching, notify } = open(withReport({}, true));
    const abort = new AbortController();
    listDetaching.mockImplementation(async () => [String(abort.abort())]);
    expect([await drain(undefined, abort.signal), notify.mock.calls]).toEqual([abortedMessage, []]);
  });

  const database = (currentPrimary: string, targetPrimary: string) =>
    storageOf(postgresCluster({ nodes: ['m1mac', 'intel'], status: { currentPrimary, targetPrimary } }));

  it('evicts nothing until the primary has moved to another node', async () => {
    const storage = database('shop-1', 'shop-1');
    const { drain, readStorage, setCordon, evictPods, warn } = open(withReport({ storage }));
    const stages = [storage, database('shop-1', 'shop-2')];
    const evictionsByStage: number[] = [];
    readStorage.mockImplementation(async () => {
      if (setCordon.mock.calls.length === 0) return storage;
      evictionsByStage.push(evictPods.mock.calls.length);
      return stages.shift() ?? database('shop-2', 'shop-2');
    });
    expect([await drain(), evictionsByStage, warn.mock.calls]).toEqual([null, [0, 0, 0, 1], []]);
  });

  it('does not count a sleep towards the wait for a new primary', async () => {
    const storage = database('shop-1', 'shop-2');
    const { drain, readStorage, evictPods } = open(withReport({ storage }));
    let hasSlept = false;
    readStorage.mockImplementation(async () => {
      if (hasSlept) return database('shop-2', 'shop-2');
      hasSlept = evictPods.mock.calls.length > 0;
      if (hasSlept) vi.setSystemTime(Date.now() + 3_600_000);
      return storage;
    });
    expect([await drain(), hasSlept]).toEqual([null, true]);
  });

  it('keeps the node up if its database gets no new primary', async () => {
    const storage = database('shop-1', 'shop-2');
    const { drain, readStorage } = open(withReport({ storage }));
    readStorage.mockResolvedValue(storage);
    expect(await drain()).toBe('gave up waiting for a new primary after 2 min: data/shop');
  });

  it('evicts nothing if the cordon fails', async () => {
    const { drain, setCordon, evictPods } = open();
    setCordon.mockRejectedValue(refused);
    expect([await drain(), evictPods.mock.calls]).toEqual([
      expect.stringContaining('could not be cordoned: refused'),
      [],
    ]);
  });
});

describe('a cordon', () => {
  it("waits for talosctl's version", async () => {
    const { handlers, setCordon } = stubHandlers({
      cluster: { programs: [{ ...talosctl(''), version: loadingState }] },
    });
    expect([await finish(handlers.setCordon(ryzen, true, signal)), Date.now() - readAt]).toEqual([null, 30_000]);
    expect(setCordon).toHaveBeenCalledWith(
      { kubeconfig: expect.any(Function), signal, timeoutMs: 20_000 },
      'ryzen',
      true,
    );
  });

  it('is not set after an abort', async () => {
    expect(await stubHandlers().handlers.setCordon(ryzen, true, aborted)).toContain(abortedMessage);
  });

  it.each([
    [withReport({}), 'm1mac'],
    [withReport({ nodes: [] }), null],
    [{ cluster: { kubernetes: denied } }, null],
  ])("takes the name from Kubernetes' list if the node does not know it", (input, name) => {
    const { options } = stubHandlers({ ...input, nodes: [homelabNode('m1mac', { kubernetes: null })] });
    expect(findKubernetesNodeName(options, m1mac)).toBe(name);
  });

  it('of a silent node is listed as it was last seen', async () => {
    const away = homelabNode(
      'intel',
      { kubernetes: { name: 'intel', ready: true, cordoned: true } },
      { contact: failingContact(3) },
    );
    const { handlers, reads } = stubHandlers({ nodes: [homelabNode('ryzen', { kubernetes: null }), away] });
    expect(await handlers.listCordons(signal)).toEqual([{ address: intel.address, name: 'intel' }]);
    expect(reads).toMatchObject([{ nodes: [ryzen.address], signal }]);
  });
});

describe('moving pods back', () => {
  const move = { from: [{ ...m1mac, name: 'mac' }], others: [] } as never;

  it.each([
    [undefined, false],
    ['m1mac', true],
  ])('is blocked only if no pod can move: pinned to %s', async (onlyOn, isBlocked) => {
    const { handlers, readWorkloads } = stubHandlers();
    expect(await handlers.findMoveBlocker(move, signal)).toBeNull();
    const { nodes, pods } = placementWithPending('Deployment shop/web', ['m1mac', 'intel'], onlyOn);
    const placement = { nodes, pods: pods.map((pod) => ({ ...pod, node: 'm1mac', isReady: true })) };
    readWorkloads.mockResolvedValue(workloadReading({}, { placement }));
    expect((await handlers.findMoveBlocker(move, signal)) !== null).toBe(isBlocked);
  });

  it('assumes nothing if Kubernetes cannot be read', async () => {
    const { handlers, survey } = stubHandlers();
    survey.readKubeconfig.mockResolvedValue(kubeconfigRefusal);
    expect(await handlers.findMoveBlocker(move, signal)).toBe('no kubeconfig: not allowed');
    expect(await handlers.readCordons([m1mac, intel], signal)).toEqual([null, null]);
  });

  it('evicts until the drain timeout', async () => {
    const { handlers, evictPods, report } = stubHandlers();
    const evict = () =>
      finish(handlers.evict(runPlan(), m1mac, { permit, record: createMemoryRecord(), notify: report }, signal));
    expect(await evict()).toBeNull();
    evictPods.mockResolvedValue([{ pod: 'shop/db-0', uid: '1', refusal: 'its budget' }]);
    expect(await evict()).toMatch(/^m1mac: not drained after 5 min/);
  });

  it('does not count a sleep towards the drain timeout', async () => {
    const { handlers, evictPods, report } = stubHandlers();
    evictPods.mockImplementationOnce(async () => {
      vi.setSystemTime(Date.now() + 3_600_000);
      return [{ pod: 'shop/db-0', uid: '1', refusal: null }];
    });
    const job = { permit, record: createMemoryRecord(), notify: report };
    expect(await finish(handlers.evict(runPlan(), m1mac, job, signal))).toBeNull();
  });
});

describe('the watch of the other control planes', () => {
  it('reports a new cordon, but not one that was there before', async () => {
    const { handlers, readCordons, setNode } = stubHandlers();
    setNode(homelabNode('ryzen', { kubernetes: { name: 'ryzen.lan', ready: true, cordoned: true } }));
    setNode(homelabNode('intel', { kubernetes: null }));
    const watch = handlers.watchPeers(runOf());
    readCordons.mockResolvedValue([true, false]);
    expect(await watch(signal)).toBeNull();
    expect(readCordons).toHaveBeenCalledWith({ kubeconfig: expect.any(Function), signal, timeoutMs: 3000 }, [
      'ryzen.lan',
      'intel',
    ]);
    readCordons.mockResolvedValue([true, true]);
    expect(await watch(signal)).toContain('intel was cordoned');
  });

  it.each<(lab: HandlerStubs) => unknown>([
    ({ readCordons }) => readCordons.mockRejectedValue(refused),
    ({ survey }) => survey.readKubeconfig.mockResolvedValue(kubeconfigRefusal),
  ])('relies on Talos if Kubernetes fails', async (breakApi) => {
    const lab = stubHandlers();
    const watch = lab.handlers.watchPeers(runOf());
    lab.readCordons.mockResolvedValue([true, true]);
    breakApi(lab);
    lab.setNode(
      homelabNode('intel', {
        machineStatus: { stage: 'rebooting', ready: true, unmetConditions: [], bootMarker: 'a' },
      }),
    );
    expect(await watch(signal)).toBe('the control plane intel is rebooting');
  });

  it.each([
    ['after an upgraded node', {}, runOf([{}, {}]), ['ryzen', 'm1mac']],
    ['after a node that stays down', {}, runOf([{}, {}], {}, { task: shutdownTask }), ['ryzen']],
    ['for a worker', {}, runOf([{}], {}, { nodes: [worker] }), undefined],
    ['while Kubernetes is down', { cluster: { kubernetes: denied } }, runOf(), undefined],
  ])('asks only about those that matter %s', async (_, input, run, names) => {
    const { handlers, readCordons } = stubHandlers(input);
    expect([await handlers.watchPeers(run)(signal), readCordons.mock.lastCall?.[1]]).toEqual([null, names]);
  });
});
