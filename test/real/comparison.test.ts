import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { AppRecorder } from '../../source/domain/apps/recorder.ts';
import { judge, listBaselineChanges } from '../../source/domain/comparison/judge.ts';
import type { WorkloadBaseline } from '../../source/domain/comparison/types.ts';
import { createAppSource } from '../../source/kubernetes/apps/app-source.ts';
import { readWorkloads } from '../../source/kubernetes/apps/workloads.ts';
import { toAccess } from '../helpers/api-access.ts';
import { toComparison } from '../helpers/findings.ts';
import { addNode, podSpec, podsOn, podsPath, reportPod, stopTerminatingPods } from './helpers/kubelet.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addBudget, addNamespace, unhurried } from './helpers/objects.ts';
import { lacksKubernetes } from './helpers/programs.ts';

describe.skipIf(lacksKubernetes)('the before/after workload comparison, with real controllers', () => {
  let cluster: RealKubernetes;
  beforeAll(async () => {
    cluster = await startKubernetes({
      controllers: ['deployment', 'replicaset', 'statefulset', 'daemonset', 'disruption', 'job'],
    });
  });
  afterAll(() => cluster?.stop());

  const read = (baseline: WorkloadBaseline = {}, daemonNodes = new Map<string, string[]>()) =>
    readWorkloads(toAccess(cluster.kubeconfig, unhurried), baseline, daemonNodes);

  /** Starts a workload called app. Its namespace and its node both get the given name. */
  async function startApp(name: string, kind: string, replicas: number, spec: object = {}) {
    await Promise.all([addNamespace(cluster, name), addNode(cluster, name)]);
    const path = `/apis/apps/v1/namespaces/${name}/${kind.toLowerCase()}s`;
    const labels = { app: 'app' };
    const template = { metadata: { labels }, spec: podSpec(name) };
    await cluster.must('POST', path, {
      metadata: { name: 'app' },
      spec: { replicas, selector: { matchLabels: labels }, template, ...spec },
    });
    const listPods = async () => (await podsOn(cluster, name)).map(({ metadata }) => metadata.name);
    async function runKubelet() {
      await stopTerminatingPods(cluster, name);
      for (const pod of await listPods()) await reportPod(cluster, { namespace: name, name: pod });
    }
    let baseline: WorkloadBaseline = {};
    async function record() {
      baseline = listBaselineChanges(undefined, await read(), false);
      return baseline;
    }
    async function compare() {
      const { differences } = toComparison(
        judge({
          baseline,
          kubernetes: await read(baseline),
          nodes: [],
          away: [],
          isDrained: false,
          accepted: [],
          muted: [],
        }),
      );
      return differences
        .filter(({ key }) => key.includes(` ${name}/`))
        .map(({ verdict, text }) => `${verdict}: ${text}`);
    }
    await expect.poll(() => runKubelet().then(record)).toMatchObject({ [`${kind} ${name}/app`]: replicas });
    return { path: `${path}/app`, listPods, runKubelet, record, compare };
  }

  it('waits during a rollout, and finds no difference once all pods are replaced', async () => {
    const app = await startApp('rollout', 'Deployment', 2, { strategy: { type: 'Recreate' } });
    const old = await app.listPods();
    await cluster.must('PATCH', app.path, { spec: { template: { metadata: { annotations: { version: '2' } } } } });
    await expect.poll(app.compare).toEqual(['settling: Deployment rollout/app has 0 of 2 ready: a pod is missing']);
    await expect.poll(() => app.runKubelet().then(app.compare)).toEqual([]);
    expect((await app.listPods()).filter((name) => old.includes(name))).toEqual([]);
  });

  it('reads the same workloads from the record as from a list', async () => {
    await startApp('record', 'StatefulSet', 2);
    const recorder = new AppRecorder();
    await createAppSource(recorder).list(toAccess(cluster.kubeconfig, unhurried));
    const { workloads, placement = expect.unreachable() } = await read();
    const recorded = await readWorkloads(
      toAccess(cluster.kubeconfig, unhurried),
      {},
      new Map(),
      {},
      { pods: recorder.listPods(), placement },
    );
    expect(recorded.workloads.get('StatefulSet record/app')).toEqual({
      pods: workloads.get('StatefulSet record/app')?.pods,
    });
  });

  it('accepts a Deployment that its owner scales down', async () => {
    const app = await startApp('scale', 'Deployment', 2);
    await cluster.must('PATCH', app.path, { spec: { replicas: 0 } });
    await expect.poll(app.compare).toEqual(['fine: Deployment scale/app was scaled to 0']);
    await cluster.must('DELETE', app.path);
    await expect.poll(app.compare).toEqual(['fine: Deployment scale/app was removed']);
  });

  it('waits for a budget until it allows an eviction again', async () => {
    const app = await startApp('budget', 'Deployment', 2);
    await addBudget(cluster, { namespace: 'budget', name: 'one', healthy: 2 }, { maxUnavailable: 1, selector: {} });
    await expect.poll(app.record).toMatchObject({ 'PodDisruptionBudget budget/one': 1 });
    await cluster.must('DELETE', `${podsPath('budget')}/${(await app.listPods())[0]}?gracePeriodSeconds=0`);
    await expect
      .poll(app.compare)
      .toContain('settling: PodDisruptionBudget budget/one allows no eviction: 1 of 2 pods are healthy');
    await expect.poll(() => app.runKubelet().then(app.compare)).toEqual([]);
  });

  it('quotes the event of a stuck StatefulSet pod, and not that of its predecessor', async () => {
    const app = await startApp('stuck', 'StatefulSet', 2);
    const pod = `${podsPath('stuck')}/app-1`;
    async function addEvent(message: string) {
      const { metadata } = await cluster.must<{ metadata: { uid: string } }>('GET', pod);
      const involvedObject = { kind: 'Pod', namespace: 'stuck', name: 'app-1', uid: metadata.uid };
      await cluster.must('POST', '/api/v1/namespaces/stuck/events', {
        metadata: { generateName: 'app-1-' },
        involvedObject,
        type: 'Warning',
        reason: 'FailedMount',
        message,
      });
    }
    await addEvent('an old problem');
    await cluster.must('DELETE', `${pod}?gracePeriodSeconds=0`);
    const waiting = 'settling: StatefulSet stuck/app has 1 of 2 ready: app-1 on stuck: starting';
    await expect.poll(app.compare).toEqual([waiting]);
    await addEvent('iscsiadm not found');
    expect(await app.compare()).toEqual([`${waiting}; FailedMount: iscsiadm not found`]);
  });

  it("finds an operator's resource by discovery, even when it has no pod left", async () => {
    await addNamespace(cluster, 'operated');
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const subresources = { scale: { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' } };
    await cluster.must('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: 'proxies.shop.test' },
      spec: {
        ...{ group: 'shop.test', scope: 'Namespaced', names: { kind: 'Proxy', plural: 'proxies' } },
        versions: [{ name: 'v2', served: true, storage: true, schema, subresources }],
      },
    });
    const path = '/apis/shop.test/v2/namespaces/operated/proxies';
    const key = 'Proxy operated/edge';
    await expect.poll(() => cluster.must('GET', path)).toBeTruthy();
    await cluster.must('POST', path, {
      apiVersion: 'shop.test/v2',
      kind: 'Proxy',
      metadata: { name: 'edge' },
      spec: { size: 3 },
    });
    const readOwner = async (owners: Record<string, string>) =>
      (await readWorkloads(toAccess(cluster.kubeconfig, unhurried), { [key]: 3 }, new Map(), owners)).workloads.get(
        key,
      );
    for (const owners of [{ [key]: 'shop.test/v2' }, { [key]: 'shop.test/v1' }, {}])
      await expect.poll(() => readOwner(owners)).toMatchObject({ wanted: 3 });
    await cluster.must('DELETE', `${path}/edge`);
    expect(await readOwner({ [key]: 'shop.test/v2' })).toMatchObject({ isRemoved: true });
  });

  it('reads where the Job of a CronJob has failed', async () => {
    await Promise.all([addNamespace(cluster, 'jobs'), addNode(cluster, 'jobs')]);
    const path = '/apis/batch/v1/namespaces/jobs';
    const spec = { backoffLimit: 0, template: { spec: { ...podSpec('jobs'), restartPolicy: 'Never' } } };
    const { metadata } = await cluster.must<{ metadata: { uid: string } }>('POST', `${path}/cronjobs`, {
      metadata: { name: 'backup' },
      spec: { schedule: '@daily', jobTemplate: { spec } },
    });
    await cluster.must('PATCH', `${path}/cronjobs/backup/status`, {
      status: { lastSuccessfulTime: '2026-01-01T00:00:00Z' },
    });
    expect(listBaselineChanges(undefined, await read(), false)).toMatchObject({ 'CronJob jobs/backup': 1 });
    const ownerReferences = [{ apiVersion: 'batch/v1', kind: 'CronJob', name: 'backup', uid: metadata.uid }];
    await cluster.must('POST', `${path}/jobs`, { metadata: { name: 'backup-1', ownerReferences }, spec });
    await expect.poll(() => podsOn(cluster, 'jobs')).toHaveLength(1);
    const pod = `${podsPath('jobs')}/${(await podsOn(cluster, 'jobs'))[0]?.metadata.name}`;
    await cluster.must('PATCH', `${pod}/status`, { status: { phase: 'Failed' } });
    const failed = { isReliable: false, isFailing: true, failure: expect.objectContaining({ nodes: ['jobs'] }) };
    await expect.poll(async () => (await read()).cronJobs).toEqual(new Map([['CronJob jobs/backup', failed]]));
  });

  it('reads the crash of a DaemonSet pod, and tells an existing DaemonSet from a deleted one', async () => {
    await Promise.all([addNamespace(cluster, 'agents'), addNode(cluster, 'gpu', { labels: { gpu: 'yes' } })]);
    const labels = { app: 'agent' };
    const nodeSelector = { gpu: 'yes' };
    await cluster.must('POST', '/apis/apps/v1/namespaces/agents/daemonsets', {
      metadata: { name: 'agent' },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { ...podSpec('gpu'), nodeSelector } },
      },
    });
    await expect.poll(() => podsOn(cluster, 'gpu')).toHaveLength(1);
    const crash = {
      restartCount: 6,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 3 } },
    };
    await cluster.must('PATCH', `${podsPath('agents')}/${(await podsOn(cluster, 'gpu'))[0]?.metadata.name}/status`, {
      status: { containerStatuses: [{ name: 'main', image: 'none', imageID: '', ready: false, ...crash }] },
    });
    const keys = ['DaemonSet agents/agent', 'DaemonSet agents/old'];
    const readBoth = () =>
      read({}, new Map(keys.map((key) => [key, ['gpu']]))).then(({ workloads }) =>
        keys.map((key) => workloads.get(key)),
      );
    await expect.poll(readBoth).toEqual([
      {
        wanted: 1,
        generation: 1,
        changedAt: expect.closeTo(Date.now(), -6),
        nodeSelector,
        pods: [expect.objectContaining({ problem: 'CrashLoopBackOff, exit code 3' })],
      },
      { pods: [], isRemoved: true },
    ]);
  });
});
