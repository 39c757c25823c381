import { expect, it, vi } from 'vitest';
import type { NetworkBaseline } from '../../../../../source/domain/pod-network/types.ts';
import { listReturnedNodes } from '../../../../../source/domain/run/verify/comparison.ts';
import type { HandlerOptions } from '../../../../../source/state/run/effect-handlers.ts';
import { PodNetworkTester } from '../../../../../source/state/run/handlers/pod-network-tester.ts';
import { comparedNode } from '../../../../domain/comparison/compare-lab.ts';
import { probe, reached } from '../../../../domain/pod-network/network-lab.ts';
import { before } from '../../../../domain/run/run-lab.ts';
import { podOn, workloadReading } from '../../../../helpers/workloads.ts';
import { m1mac, runOf, signal, stubHandlers } from './handler-stubs.ts';

const names = ['m1mac', 'old'];
const reading = workloadReading(
  { web: { pods: names.map((node) => podOn(node, null, { name: `shop/${node}`, probe })) } },
  { nodes: new Map(names.map((name) => [name, { kernel: null, labels: {}, devices: {}, readySince: 1 }])) },
);
const workloads = { broken: [], baseline: comparedNode({ kubernetesName: 'm1mac' }).baseline };
const afterFirst = runOf([{ state: 'done', starts: 1, before: { ...before, workloads } }, {}]);

function open(lostOn: string | null) {
  const lab = stubHandlers();
  const reachPods = vi.fn<NonNullable<HandlerOptions['reachPods']>>(async (_, pods) =>
    pods.map(({ node }) => (node === lostOn ? 'lost' : 'reached')),
  );
  const tester = new PodNetworkTester({ ...lab.options, reachPods });
  const changed = listReturnedNodes(afterFirst, false);
  const test = (networkBaseline: NetworkBaseline = { web: reached }, isLatestBack = true) =>
    tester.test({ ...afterFirst, networkBaseline }, reading, { changed, isLatestBack }, signal);
  return { ...lab, reachPods, tester, test };
}

it('tests a healthy node once, without talosctl', async () => {
  const { test, reachPods, takeReads } = open(null);
  const counts = { new: { reachable: 1, tested: 1 }, old: { reachable: 1, tested: 1 } };
  expect([await test(), await test()]).toEqual([1, 2].map(() => ({ findings: [], counts })));
  expect([reachPods.mock.calls.length, takeReads()]).toEqual([2, []]);
});

it('stops for a node if its pods stay silent for two minutes', async () => {
  const { test } = open('m1mac');
  expect((await test())?.findings).toMatchObject([{ waitUntil: 'patience', failsOn: ['m1mac'] }]);
  vi.advanceTimersByTime(120_000);
  expect(await test()).toMatchObject({
    findings: [{ verdict: 'stop', waitUntil: undefined }],
    counts: { new: { reachable: 0, tested: 1 } },
  });
});

it.each([
  ['still tests a node if a loss was accepted only on another node', 'intel', 1, ['stop']],
  ['does not test a node whose own loss was accepted', 'm1mac', 1, []],
  ['does not test a node if a loss on another node was accepted for all nodes', 'intel', null, []],
])('%s', async (_, node, extent, verdicts) => {
  const { tester } = open('m1mac');
  const acceptedDifferences = [{ key: '', subject: { kind: 'pod network' }, node, text: '', extent }] as const;
  const run = { ...afterFirst, networkBaseline: { web: reached }, acceptedDifferences };
  const changed = listReturnedNodes(run, false);
  const report = await tester.test(run, reading, { changed, isLatestBack: true }, signal);
  expect(report?.findings.map(({ verdict }) => verdict)).toEqual(verdicts);
});

it('sends nothing if nothing was ever reached, or before the kubelet has reported', async () => {
  const { test, reachPods } = open('m1mac');
  await test({ web: { isReached: false } });
  await test({ web: reached }, false);
  expect(reachPods).not.toHaveBeenCalled();
});

it('uses the cluster endpoint if no API server responds at its own address', async () => {
  const { tester, reachPods, requestReadyz } = open(null);
  requestReadyz.mockResolvedValue({ kind: 'silent', problem: 'timed out' });
  expect(await tester.record(runOf(), reading, m1mac, signal)).toEqual({ network: { web: reached } });
  expect(reachPods.mock.calls.map(([{ server }]) => server)).toEqual([undefined, undefined]);
});

it('records that the next node is cut off already', async () => {
  const { network } = await open('m1mac').tester.record(
    { ...runOf(), networkBaseline: { web: reached } },
    reading,
    m1mac,
    signal,
  );
  expect(network).toMatchObject({ 'in m1mac': { isReached: false } });
});

it('records nothing if the test is turned off', async () => {
  expect(await new PodNetworkTester(stubHandlers().options).record(runOf(), reading, m1mac, signal)).toEqual({});
});
