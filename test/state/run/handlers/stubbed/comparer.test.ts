import { describe, expect, it, vi } from 'vitest';
import { getLastValue } from '../../../../../source/domain/base/loaded.ts';
import { nodeName } from '../../../../../source/domain/cluster/nodes/node.ts';
import { getNodeTraits } from '../../../../../source/domain/comparison/compare-workloads.ts';
import { getOverallVerdict } from '../../../../../source/domain/comparison/findings.ts';
import type { ItemKind, RecordedItem } from '../../../../../source/domain/comparison/types.ts';
import type { MachineConfigSummary } from '../../../../../source/domain/preflight/survey.ts';
import type { NodeObservation, RunState, StateBeforeStep } from '../../../../../source/domain/run/types.ts';
import type { ComparisonMoment } from '../../../../../source/domain/run/verify/comparison.ts';
import { Comparer } from '../../../../../source/state/run/handlers/comparer.ts';
import { AppError } from '../../../../../source/text/errors.ts';
import { comparedNode } from '../../../../domain/comparison/compare-lab.ts';
import { before, foundAt, runNode, silent, unchanged, upgraded } from '../../../../domain/run/run-lab.ts';
import { toComparison } from '../../../../helpers/findings.ts';
import { denied, failingContact, homelabNode, ok } from '../../../../helpers/nodes.ts';
import { readSurvey, workers } from '../../../../helpers/plans.ts';
import { placementWithPending, podOn, workloadReading } from '../../../../helpers/workloads.ts';
import {
  aborted,
  failing,
  finish,
  m1mac,
  runOf,
  shutdownTask,
  signal,
  staticPod,
  stepOf,
  struggling,
  stubHandlers,
  worker,
} from './handler-stubs.ts';

const hardware = ['kernelLog', 'disks', 'volumes', 'links', 'wantedLinks'];
const recorded = (items: readonly RecordedItem[] = [], kubernetesName = 'm1mac') => ({
  ...before,
  workloads: { broken: [], baseline: comparedNode({ items, kubernetesName }).baseline },
});
const done = (...args: Parameters<typeof recorded>) =>
  ({ state: 'done', starts: 1, before: recorded(...args) }) as const;
const afterFirst = (items: readonly RecordedItem[] = []) => runOf([done(items), {}]);
const lostVolume = { kind: 'volume', id: 'u-data' } as const;
const apiServer = { kind: 'API server', id: '' } as const;

function open(...args: Parameters<typeof stubHandlers>) {
  const lab = stubHandlers(...args);
  const comparer = new Comparer(lab.options, lab.planes);
  async function readsAt(run: RunState, isFresh: boolean, moment: ComparisonMoment = 'check', until = signal) {
    await comparer.compare(run, moment, isFresh, until);
    return lab.takeReads();
  }
  const record = (run = runOf(), node = m1mac) => comparer.record(run, node, foundAt(node.address), signal);
  return { ...lab, comparer, readsAt, record };
}

describe('a comparison', () => {
  it('reads the hardware again right before a node goes down, and otherwise every 30 s', async () => {
    const { readsAt } = open();
    expect(await readsAt(afterFirst(), false)).toEqual(hardware);
    expect(await readsAt(afterFirst(), true)).toEqual(hardware);
    vi.advanceTimersByTime(29_999);
    expect(await readsAt(afterFirst(), false)).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(await readsAt(afterFirst(), false)).toEqual(hardware);
  });

  it('remembers a loss between two readings of the hardware', async () => {
    const { comparer } = open();
    for (const isFresh of [true, false]) {
      const { differences } = toComparison(await comparer.compare(afterFirst([lostVolume]), 'check', isFresh, signal));
      expect(differences).toMatchObject([{ node: 'm1mac', text: expect.stringContaining('u-data') }]);
    }
  });

  it('keeps nothing of an aborted reading', async () => {
    const { readsAt } = open();
    await readsAt(afterFirst(), true, 'check', aborted);
    expect(await readsAt(afterFirst(), false)).toEqual(hardware);
  });

  it.each<[ItemKind, string, boolean]>([
    ['service', 'services', false],
    ['module', 'kernelModules', false],
    ['static pod', 'staticPods', true],
    ['API server', 'staticPods', true],
  ])('of a node that had a %s also reads %s', async (kind, name, isAlways) => {
    const { readsAt, feed } = open();
    const run = runOf([done([lostVolume, { kind, id: 'one' }]), done([lostVolume], 'intel'), {}]);
    expect((await readsAt(run, true)).filter((one) => !hardware.includes(one))).toEqual([name]);
    expect(await readsAt(run, false)).toEqual(isAlways ? [name] : []);
    expect(feed.note).toHaveBeenCalledTimes(kind === 'service' ? 1 : 0);
  });

  it('reads the mounts and the system disk of a node with disk errors', async () => {
    const { readsAt, responses } = open();
    responses.kernelLog = [
      'kern:     err: [2026-11-23T04:59:00.000Z]: I/O error, dev sda, sector 8 op 0x0:(READ) flags 0x0 phys_seg 1 prio class 2',
    ];
    expect(await readsAt(afterFirst(), true)).toEqual([...hardware, 'mounts', 'systemDisk']);
  });

  it('spares the machines of a struggling cluster only during a drain', async () => {
    expect(await open({}, struggling).readsAt(afterFirst(), true, 'drained')).toEqual([]);
    expect(await open({}, struggling).readsAt(afterFirst(), true, 'start')).toEqual(hardware);
    expect(await open().readsAt(afterFirst(), true, 'drained')).toEqual(hardware);
  });

  it.each([
    ['a quick', {}, [0, 0, 0]],
    ['a struggling', struggling, [60_000, 0, 15_000]],
  ])('on %s cluster never decides on static pods that somebody else has read', async (_, state, ages) => {
    const { comparer, record, readsOf } = open({}, state);
    await record();
    for (const isFresh of [true, false]) await comparer.compare(afterFirst([apiServer]), 'check', isFresh, signal);
    expect(readsOf('staticPods').map(({ maxAgeMs }) => maxAgeMs)).toEqual(ages);
  });

  it('leaves out the current node, and those that are silent or gone', async () => {
    const nodes = [homelabNode('ryzen'), homelabNode('m1mac', {}, { contact: failingContact(3) })];
    const run = runOf([done(), done(), { before: recorded() }]);
    expect(await open({ nodes }).readsAt(run, true)).toEqual([]);
  });

  it('reads the six latest of 40 nodes each time, and the others in turns', async () => {
    const nodes = workers(40);
    const { comparer, readsOf } = open({ nodes });
    const run = runOf(
      nodes.map(() => done()),
      {},
      { nodes: nodes.map((one) => runNode(nodeName(one), one.address, 'worker')) },
    );
    for (const isFresh of [true, false, true]) await comparer.compare(run, 'end', isFresh, signal);
    const [first = [], second = []] = Object.values(Object.groupBy(readsOf('volumes'), (_, at) => at)).map(
      (one) => one?.[0]?.nodes,
    );
    expect([first.length, second.length, new Set([...first, ...second]).size]).toEqual([23, 23, 40]);
    expect(first.filter((one) => second.includes(one))).toEqual(nodes.slice(-6).map(({ address }) => address));
  });

  it('asks Kubernetes about the baseline, and about the DaemonSets that ran on each node', async () => {
    const { readsAt, readWorkloads } = open();
    const daemon = { kind: 'DaemonSet pod', id: 'net/cni' } as const;
    const nodes = [
      done([daemon, lostVolume, { ...daemon, id: 'net/old', problem: 'exited' }]),
      done([daemon], 'intel'),
      {},
    ];
    const workloadBaseline = { 'Deployment shop/web': 1 };
    await readsAt(runOf(nodes, { workloadBaseline }), true);
    expect(readWorkloads.mock.lastCall?.slice(1, 3)).toEqual([
      workloadBaseline,
      new Map([['DaemonSet net/cni', ['m1mac', 'intel']]]),
    ]);
  });

  it('counts the pods on new nodes as watched since the drain of this step at most', async () => {
    const { comparer, readWorkloads } = open();
    const pods = [podOn('m1mac', null, { readySince: 1 })];
    readWorkloads.mockResolvedValue(workloadReading({ 'Deployment shop/web': { pods } }));
    const inStep = (ticket: number) => ({ ...afterFirst(), step: stepOf({ ticket }) });
    const getAgeMs = async (ticket: number) =>
      Date.now() - Number((await comparer.compare(inStep(ticket), 'drained', true, signal)).watchedSince);
    comparer.restartPodWatch(inStep(1));
    vi.advanceTimersByTime(40_000);
    expect([await getAgeMs(1), await getAgeMs(2)]).toEqual([40_000, 0]);
  });

  it('passes a difference that the user has accepted', async () => {
    const { comparer } = open();
    const run = afterFirst([lostVolume]);
    const { differences } = toComparison(await comparer.compare(run, 'check', true, signal));
    const accepted = await comparer.compare({ ...run, acceptedDifferences: differences }, 'check', true, signal);
    expect(getOverallVerdict(toComparison(accepted))).toBe('fine');
  });
});

describe('a baseline', () => {
  it('stays the first one after a failed attempt', async () => {
    const { record, takeReads } = open();
    const first = recorded([lostVolume]);
    expect((await record(runOf([{ starts: 1, before: first }]))).found?.before).toEqual(first);
    expect(takeReads()).toEqual([]);
  });

  it.each([{ starts: 0, before: recorded([lostVolume]) }, { starts: 1, before }, { starts: 1 }])(
    'is read if no attempt has left one',
    async (own) => {
      const { record, takeReads } = open();
      await record(runOf([own]));
      expect(takeReads()).toEqual(['staticPods', ...hardware, 'mounts']);
    },
  );

  it("has the node's own pods, modules, API server and traits, and excuses what is broken", async () => {
    const configuration = ok({
      ...getLastValue(readSurvey().configuration),
      kernelModules: ['drbd'],
    } as MachineConfigSummary);
    const { record, readWorkloads, responses } = open({ survey: { configuration } });
    const workloads = {
      'DaemonSet net/cni': { pods: [podOn('m1mac')] },
      'DaemonSet net/other': { pods: [podOn('intel')] },
      'Deployment shop/web': { pods: [podOn('m1mac')] },
    };
    const placement = placementWithPending('Deployment shop/web', ['intel', 'm1mac']);
    readWorkloads.mockResolvedValue(workloadReading(workloads, { placement }));
    responses.staticPods = [staticPod('vip', 'v1', { isReady: false }), staticPod('dns')];
    responses.kernelModules = ['drbd', 'xfs'];
    const { found, baseline } = await record();
    const own = found?.before.workloads;
    expect(own?.baseline?.items.map(({ kind }) => kind).sort()).toEqual([
      'API server',
      'DaemonSet pod',
      'module',
      'static pod',
      'static pod',
    ]);
    expect(own?.baseline?.traits).toEqual(getNodeTraits(placement.nodes[1] as never));
    expect(own?.broken).toEqual([{ kind: 'static pod', id: 'kube-system/vip' }]);
    expect(baseline).toMatchObject({ 'Deployment shop/web': 1 });
    expect(found?.warnings).toEqual([]);
  });

  it('asks no worker for an API server', async () => {
    const { record, requestReadyz } = open();
    await record(runOf(), worker);
    expect(requestReadyz).not.toHaveBeenCalled();
  });

  it('warns of what could not be read', async () => {
    const { record, responses, readWorkloads } = open();
    Object.assign(responses, { kernelLog: failing(), disks: failing() });
    readWorkloads.mockRejectedValue(new AppError('other', 'refused'));
    expect((await record()).found?.warnings.toSorted()).toEqual([
      'the disks of m1mac will not be compared: timed out',
      'the kernel log of m1mac will not be compared: timed out',
      'the pods of m1mac will not be compared: refused',
    ]);
  });

  it('waits neither for a failed Kubernetes nor for a node that stays down', async () => {
    const { record, readWorkloads, takeReads } = open({ cluster: { kubernetes: denied } });
    expect(await record(runOf([{}], {}, { task: shutdownTask }))).toEqual({ found: foundAt(m1mac.address) });
    expect([readWorkloads.mock.calls, takeReads()]).toEqual([[], []]);
  });
});

describe('the verification of a node', () => {
  const working = (own: StateBeforeStep | null = recorded()) => runOf([{ starts: 1, before: own }], { step: stepOf() });

  /** Observes every 15 s. A star marks an observation that read the hardware. */
  async function verify(observations: readonly NodeObservation[], run = working(), lab = open()) {
    const states: string[] = [];
    for (const observation of observations) {
      const { workloads } = await lab.comparer.verify(run, observation, signal);
      states.push(`${workloads?.state ?? 'none'}${lab.takeReads().includes('disks') ? '*' : ''}`);
      vi.advanceTimersByTime(15_000);
    }
    return states.join(' ');
  }
  const booting = { ...upgraded, stage: 'booting' };
  const cordoned = { ...upgraded, cordoned: true };
  const unready = { ...upgraded, kubernetesReady: false };

  it.each([
    [
      'ends after 30 steady seconds, with the hardware',
      [unchanged, silent, booting, upgraded, upgraded, upgraded],
      'none none starting settling settling steady*',
    ],
    [
      'starts over if the node leaves the running stage',
      [upgraded, booting, upgraded, upgraded, upgraded],
      'settling starting settling settling steady*',
    ],
    [
      'starts over after another boot',
      [upgraded, upgraded, { ...upgraded, bootMarker: 'marker-3' }],
      'settling settling settling',
    ],
    [
      'waits for the uncordon',
      [cordoned, cordoned, cordoned, upgraded, upgraded, upgraded],
      'settling settling settling* settling settling steady*',
    ],
    [
      'does not end while the node is not ready',
      [upgraded, upgraded, unready, upgraded],
      'settling settling settling* settling',
    ],
  ])('%s', async (_, observations, states) => {
    expect(await verify(observations)).toBe(states);
  });

  it('says when the steady time ends, and waits for that if it comes just before', async () => {
    const { comparer } = open();
    const endsAt = Date.now() + 30_000;
    await comparer.verify(working(), upgraded, signal);
    expect(comparer.steadyEndsAt).toBe(endsAt);
    vi.advanceTimersByTime(28_000);
    const { workloads } = await finish(comparer.verify(working(), upgraded, signal));
    expect([workloads?.state, Date.now(), comparer.steadyEndsAt]).toEqual(['steady', endsAt, null]);
  });

  it('never ends with an observation that may have old facts', async () => {
    const { comparer } = open();
    await comparer.verify(working(), upgraded, signal);
    vi.advanceTimersByTime(30_000);
    expect((await comparer.verify(working(), upgraded, signal, true)).workloads?.state).toBe('settling');
    expect((await comparer.verify(working(), upgraded, signal)).workloads?.state).toBe('steady');
  });

  it.each([silent, booting, cordoned])('has no end once the node is no longer back', async (observation) => {
    const { comparer } = open();
    for (const one of [upgraded, observation]) await comparer.verify(working(), one, signal);
    expect(comparer.steadyEndsAt).toBeNull();
  });

  it('counts from when a missing pod became ready', async () => {
    const { comparer, readWorkloads } = open();
    const run = { ...working(), workloadBaseline: { 'Deployment shop/web': 1 } };
    const readySince = Date.now() + 3000;
    for (const pod of [podOn('m1mac', 'starting'), podOn('m1mac', null, { readySince })]) {
      readWorkloads.mockResolvedValue(workloadReading({ 'Deployment shop/web': { pods: [pod] } }));
      await comparer.verify(run, upgraded, signal);
      vi.advanceTimersByTime(10_000);
    }
    expect(comparer.steadyEndsAt).toBe(readySince + 31_000);
  });

  it('ends with a cordon that was there before', async () => {
    expect(await verify([cordoned, cordoned, cordoned], working({ ...recorded(), cordoned: true }))).toBe(
      'settling settling steady*',
    );
  });

  it('leaves the hardware of a struggling node until all else is fine', async () => {
    const lab = open({}, struggling);
    await lab.readsAt(afterFirst(), true);
    expect(await verify([...Array(10).fill(unready), upgraded, upgraded, upgraded], working(), lab)).toBe(
      `${'settling '.repeat(12)}steady*`,
    );
  });

  it('finds a loss although the live view has not seen the node return', async () => {
    const lab = open({ nodes: [homelabNode('m1mac', {}, { contact: failingContact(3) })] });
    expect(await verify([upgraded, upgraded, upgraded], working(recorded([lostVolume])), lab)).toBe(
      'settling settling starting*',
    );
  });

  it('says that the hardware is still to come', async () => {
    const { workloads } = await open().comparer.verify(working(), upgraded, signal);
    expect(workloads?.comparison?.differences).toMatchObject([{ key: 'unread hardware' }]);
  });

  it.each([
    ['nothing was recorded', null, upgraded, signal, undefined],
    [
      'an old journal has no baseline',
      { ...before, workloads: { broken: [] } },
      upgraded,
      signal,
      { state: 'steady', problems: [] },
    ],
    ['the node boots', recorded(), booting, signal, { state: 'starting', problems: [] }],
    ['it is aborted', recorded(), upgraded, aborted, { state: 'starting', problems: [] }],
  ])('compares nothing if %s', async (_, own, observation, until, workloads) => {
    expect(await open().comparer.verify(working(own), observation, until)).toEqual({ ...observation, workloads });
  });
});
