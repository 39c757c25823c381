import { describe, expect, it, vi } from 'vitest';
import type { StaticPodGroups } from '../../../../../source/domain/apply/derived.ts';
import type { NodeObservation, RunState, StepAttempt } from '../../../../../source/domain/run/types.ts';
import type { KubernetesPart } from '../../../../../source/domain/upgrade-k8s/pods.ts';
import { createPodWatch } from '../../../../../source/state/run/handlers/pod-watch.ts';
import { before, exit, silent, unchanged } from '../../../../domain/run/run-lab.ts';
import {
  aborted,
  applyTask,
  failing,
  m1mac,
  runOf,
  signal,
  staticPod,
  stepOf,
  stubHandlers,
  worker,
} from './handler-stubs.ts';

const to = 'v1.35.1';
const ended = stepOf({ action: 'apply', end: exit(0) });
const upgrading = (part: KubernetesPart, step = ended) =>
  runOf([{ before }], { step }, { task: applyTask({ to, part, drain: false }) });
const changing = (pods: StaticPodGroups | undefined, step: StepAttempt | null = ended) =>
  runOf(
    [{ before: { ...before, configuration: { method: 'trial', from: 'a', to: 'b', pods } } }],
    { step },
    { task: applyTask() },
  );
const kept = stepOf({ action: 'keep' });
const crashed = (container: string, code = 1) =>
  staticPod('kube-apiserver', to, { isReady: false, lastExit: { container, code } });

function open() {
  const lab = stubHandlers();
  Object.assign(lab.responses, {
    staticPods: [staticPod('kube-apiserver'), staticPod('kube-scheduler')],
    kubernetesVersion: to,
  });
  const watch = createPodWatch(lab.options, lab.planes);
  /** Observes after this many seconds. */
  function see(run: RunState, seconds = 0, more: Partial<NodeObservation> = {}, node = m1mac, until = signal) {
    vi.advanceTimersByTime(seconds * 1000);
    return watch.complete(run, node, { ...unchanged, ...more }, until);
  }
  const breakServer = () => lab.requestReadyz.mockResolvedValue({ kind: 'failing', checks: [] });
  return { ...lab, watch, see, breakServer };
}
type Lab = ReturnType<typeof open>;

describe('a new image', () => {
  const run = upgrading('kube-apiserver');

  it('must serve for 30 s', async () => {
    const { see, readsOf } = open();
    await see(run);
    expect((await see(run, 29)).lacks).toHaveLength(1);
    expect(await see(run, 1)).toEqual({ ...unchanged, servesKubernetes: true, lacks: [] });
    expect(readsOf('pods')).toEqual([]);
  });

  it.each<[string, (lab: Lab) => unknown, boolean]>([
    ['a silence', ({ see }) => see(run, 0, silent), true],
    ['an unready moment', ({ see }) => see(run, 0, { kubernetesReady: false }), true],
    ['another attempt', ({ see }) => see(upgrading('kube-apiserver', { ...ended, ticket: 2 })), true],
    ['a talosctl that still runs', ({ see }) => see(upgrading('kube-apiserver', { ...ended, end: null })), true],
    ['a new check', ({ watch }) => watch.noteBefore(m1mac, undefined, signal), true],
    ['a restart', ({ responses }) => Object.assign((responses.staticPods as object[])[0] ?? {}, { restarts: 1 }), true],
    ['an aborted observation', ({ see }) => see(run, 0, silent, m1mac, aborted), false],
    ["a user's pod", ({ responses }) => (responses.staticPods as object[]).push(staticPod('vip')), false],
  ])('after %s, starts its wait again or not', async (_, disturb, startsAgain) => {
    const lab = open();
    await lab.see(run);
    await disturb(lab);
    expect((await lab.see(run, 30)).lacks).toHaveLength(Number(startsAgain));
  });

  it.each([
    [{}, []],
    [{ servicesDown: null }, ['its services cannot be read']],
    [{ servicesDown: ['kubelet'] }, ['its kubelet is not healthy']],
    [{ kubernetesReady: null }, ['not ready in Kubernetes']],
  ])('of a worker with %j lacks %j', async (seen, lacks) => {
    const { see, takeReads } = open();
    expect(await see(upgrading('kubelet', kept), 0, seen, worker)).toEqual({ ...unchanged, ...seen, lacks });
    expect(takeReads()).toEqual(['kubernetesVersion']);
  });

  it.each([
    ['kube-scheduler', 'down', 'v1.35.2', false],
    ['kube-scheduler', undefined, 'v1.35.2', false],
    ['kube-scheduler', 'serving', 'v1.35.2', true],
    ['kube-scheduler', 'down', to, true],
    ['kube-apiserver', 'down', 'v1.35.2', true],
  ] as const)(
    'of %s, beside an API server that was %s with %s, waits for it: %s',
    async (part, kind, version, isAwaited) => {
      const { see, watch, responses, breakServer } = open();
      responses.staticPods = [staticPod('kube-apiserver', version), staticPod('kube-scheduler')];
      await watch.noteBefore(m1mac, kind && { kind, reason: '' }, signal);
      breakServer();
      const { lacks, servesKubernetes } = await see(upgrading(part, kept));
      expect([lacks?.includes('its API server is not serving: /readyz fails'), servesKubernetes]).toEqual([
        isAwaited,
        undefined,
      ]);
    },
  );
});

describe('a new configuration', () => {
  it.each([changing(undefined), changing(['own'], kept), changing(['own'], null), runOf(), runOf([{ before }])])(
    'is only watched while a changed pod is on trial',
    async (run) => {
      expect(await open().see(run)).toEqual(unchanged);
    },
  );

  it.each([
    ['own', 'vip', undefined],
    ['control plane', 'kube-scheduler', true],
  ] as const)('waits only for the changed pods: %s', async (group, name, serves) => {
    const { see, responses } = open();
    responses.staticPods = ['vip', 'kube-scheduler'].map((one) => staticPod(one, to, { isReady: false }));
    expect(await see(changing([group]))).toEqual({
      ...unchanged,
      lacks: [`not ready: ${name}-m1mac`],
      servesKubernetes: serves,
    });
  });

  it.each([changing(['own']), upgrading('kube-scheduler')])('does not pass with unreadable pods', async (run) => {
    const { see, watch, responses } = open();
    Object.assign(responses, { staticPods: failing(), pods: failing() });
    await watch.noteBefore(m1mac, undefined, signal);
    expect((await see(run)).lacks).toEqual(['its static pods cannot be read']);
  });
});

describe('the cause of a failure', () => {
  const run = upgrading('kube-apiserver');
  const container = (name: string, status = 'CONTAINER_EXITED') => ({
    id: `kube-system/${name}-m1mac:${name}:1`,
    status,
  });

  it('is looked for every 15 s, and keeps its log line after the container is gone', async () => {
    const { see, responses, readsOf } = open();
    responses.staticPods = [crashed('new')];
    const plain = 'kube-apiserver-m1mac exited with code 1';
    expect((await see(run)).causes).toEqual([plain]);
    responses.pods = [container('kube-apiserver'), container('kube-scheduler', 'CONTAINER_RUNNING'), container('vip')];
    responses.containerLogEnd = ['one', 'two', 'unknown flag'];
    expect((await see(run, 14)).causes).toEqual([plain]);
    const logged = [`${plain}; last log line: unknown flag`];
    expect((await see(run, 1)).causes).toEqual(logged);
    expect(readsOf('containerLogEnd')).toMatchObject([{ args: [container('kube-apiserver').id], signal }]);
    responses.containerLogEnd = [];
    expect((await see(run, 15)).causes).toEqual(logged);
    responses.pods = [];
    expect((await see(run, 15)).causes).toEqual(logged);
  });

  it('is found while a crashing pod is ready', async () => {
    const { see, responses } = open();
    responses.staticPods = [{ ...crashed('new'), isReady: true }, staticPod('kube-scheduler')];
    responses.pods = [container('kube-scheduler')];
    expect((await see(run)).causes).toEqual(['kube-apiserver-m1mac exited with code 1', 'kube-scheduler-m1mac failed']);
  });

  it.each([crashed('exited'), crashed('running'), crashed('new', 0)])(
    'is neither an older container nor a clean exit',
    async (pod) => {
      const { see, watch, responses } = open();
      responses.staticPods = [{ ...crashed('exited'), running: { container: 'running', since: 0 } }];
      responses.pods = [container('kube-apiserver')];
      await watch.noteBefore(m1mac, undefined, signal);
      responses.staticPods = [pod];
      expect((await see(run)).causes).toBeUndefined();
    },
  );

  it("is the kubelet's last line for as long as that is unhealthy", async () => {
    const { see, responses } = open();
    expect((await see(run, 0, { servicesDown: ['kubelet'] })).causes).toBeUndefined();
    responses.kubeletLog = ['one', 'two', 'bad flag'];
    expect((await see(run, 15, { servicesDown: ['kubelet'] })).causes).toEqual([
      'kubelet failed; last log line: bad flag',
    ]);
    expect((await see(run, 15, { servicesDown: null })).causes).toBeUndefined();
  });
});
