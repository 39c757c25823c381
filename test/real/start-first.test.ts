import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { listPodsToRelease } from '../../source/domain/drain/moves.ts';
import { findTemporaryChanges } from '../../source/domain/drain/temporary-changes.ts';
import { forecastDrain } from '../../source/domain/forecast/forecast.ts';
import { upcomingDrainTaint } from '../../source/domain/kubernetes/drain-marks.ts';
import { readKubernetesReport } from '../../source/kubernetes/forecast/read-report.ts';
import { createKubernetesCalls } from '../../source/program/kubernetes-calls.ts';
import type { Transport } from '../../source/program/transport.ts';
import { cordonAndDrainNode } from '../../source/state/actions/node-objects.ts';
import { type ActionDependencies, defaultActionTimings } from '../../source/state/actions/options.ts';
import { createSurveyStore } from '../../source/state/preflight/survey-store.ts';
import { toAccess } from '../helpers/api-access.ts';
import { permit } from '../helpers/gate.ts';
import { accessTo } from '../helpers/kubernetes-access.ts';
import { apartFrom, appTerm, nodeObject, requesting } from '../helpers/scheduling.ts';
import { podsPath } from './helpers/kubelet.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addObjects, unhurried } from './helpers/objects.ts';
import { lacksKubernetes } from './helpers/programs.ts';

interface Pod {
  readonly metadata: {
    name: string;
    uid: string;
    labels: Record<string, string>;
    annotations?: object;
    deletionTimestamp?: string;
    ownerReferences: { kind: string; controller?: boolean }[];
  };
  readonly spec: { nodeName?: string };
  readonly status: { phase: string };
}

let real: RealKubernetes;
const pods = podsPath('default');
const deployments = '/apis/apps/v1/namespaces/default/deployments';
/** The pods of these apps never start. */
const broken = new Set<string>();
/** By app, the fewest and the most pods that have run at once since it was complete. */
const counts = new Map<string, { min: number; max: number }>();
let kubelets = Promise.resolve();
let isOver = false;

const listAll = async () => (await real.must<{ items: Pod[] }>('GET', pods)).items;
const isRunning = ({ metadata, status }: Pod) => status.phase === 'Running' && !metadata.deletionTimestamp;
const listPods = async (app: string) =>
  (await listAll()).filter(({ metadata }) => metadata.labels.app === app && !metadata.deletionTimestamp);
const listNodes = async (app: string) => (await listPods(app)).map(({ spec }) => spec.nodeName).toSorted();
const readPlacement = async () =>
  (await readKubernetesReport(toAccess(real.kubeconfig, unhurried))).placement ?? expect.unreachable();

async function runKubelets(): Promise<void> {
  for (let address = 1; !isOver; await sleep(100)) {
    const all = await listAll();
    for (const [app, { min, max }] of counts) {
      const { length } = all.filter((pod) => pod.metadata.labels.app === app && isRunning(pod));
      counts.set(app, { min: Math.min(min, length), max: Math.max(max, length) });
    }
    for (const pod of all) {
      const { name, labels, deletionTimestamp } = pod.metadata;
      const status = {
        phase: 'Running',
        podIP: `10.244.0.${address}`,
        conditions: [{ type: 'Ready', status: 'True' }],
      };
      if (deletionTimestamp) await real.request('DELETE', `${pods}/${name}?gracePeriodSeconds=0`);
      else if (pod.spec.nodeName && !isRunning(pod) && !broken.has(labels.app ?? '')) {
        address += 1;
        await real.request('PATCH', `${pods}/${name}/status`, { status });
      }
    }
  }
}

/** Each test has three nodes of its own. Its apps begin on the first. */
async function openNodes(group: string) {
  const [first, ...others] = [1, 2, 3].map((number) => `${group}-${number}`) as [string, string, string];
  const addNodes = async (names: readonly string[]) => {
    await addObjects(
      real,
      names.map((name) => nodeObject(name, { labels: { group } })),
    );
    for (const name of names) await real.must('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: null } });
  };
  await addNodes([first]);
  async function addApp(
    name: string,
    { replicas = 1, spec = {}, deployment = {}, budget = undefined as object | undefined } = {},
  ) {
    const labels = { app: name };
    const selector = { matchLabels: labels };
    const template = {
      metadata: { labels },
      spec: { ...requesting({ cpu: '10m' }), nodeSelector: { group }, ...spec },
    };
    await real.must('POST', deployments, { metadata: { name }, spec: { replicas, selector, template, ...deployment } });
    await real.must('POST', '/api/v1/namespaces/default/services', {
      metadata: { name },
      spec: { clusterIP: 'None', selector: labels, ports: [{ port: 80 }] },
    });
    if (budget)
      await real.must('POST', '/apis/policy/v1/namespaces/default/poddisruptionbudgets', {
        metadata: { name },
        spec: { selector, ...budget },
      });
    await expect
      .poll(() => real.must('GET', `${deployments}/${name}`))
      .toMatchObject({ status: { readyReplicas: replicas } });
    if (budget)
      await expect
        .poll(() => real.must('GET', `/apis/policy/v1/namespaces/default/poddisruptionbudgets/${name}`))
        .toMatchObject({ status: { currentHealthy: replicas } });
    counts.set(name, { min: replicas, max: replicas });
  }
  return { first, others, addApp, addOthers: () => addNodes(others) };
}

// The pods have addresses outside loopback, so the API server must not call them.
const calls = createKubernetesCalls({} as Transport, {
  readOnly: false,
  upgrade: { startPodsFirst: true, testPodNetwork: false },
});

async function drain(name: string, drainMs = 30_000) {
  const said: string[] = [];
  const options = {
    ...calls,
    ...accessTo(real.kubeconfig),
    surveyStore: createSurveyStore([]),
    limits: { ...defaultActionTimings, evict: 250, command: { ...defaultActionTimings.command, drain: drainMs } },
    note() {},
    now: Date.now,
  } as unknown as ActionDependencies;
  const end = await cordonAndDrainNode(
    options,
    { name, address: null, permit },
    (text) => said.push(text),
    new AbortController().signal,
  );
  return { ...end, said };
}

async function release(node: string) {
  await real.must('PATCH', `/api/v1/nodes/${node}`, { spec: { unschedulable: true } });
  const [pod = expect.unreachable()] = listPodsToRelease(await readPlacement(), node);
  expect(await calls.moves.release(toAccess(real.kubeconfig, unhurried), pod)).toBeNull();
  return pod;
}

describe.skipIf(lacksKubernetes)('starting the new pod first, under the real controllers', () => {
  beforeAll(async () => {
    const controllers = [
      'deployment',
      'replicaset',
      'disruption',
      'endpointslice',
      'garbagecollector',
      'horizontalpodautoscaling',
    ];
    real = await startKubernetes({ controllers, hasScheduler: true });
    kubelets = runKubelets();
  });
  afterAll(async () => {
    isOver = true;
    await kubelets;
    await real.stop();
  });

  it('a drain passes every kind of budget without an outage, and edits no Deployment', async () => {
    const { first, addApp, addOthers } = await openNodes('budgets');
    await Promise.all([
      addApp('plain'),
      addApp('apart', { spec: apartFrom(appTerm('apart')) }),
      addApp('scaled'),
      addApp('at-least-one', { budget: { minAvailable: 1 } }),
      addApp('all', { budget: { minAvailable: '100%' } }),
      addApp('none-away', { replicas: 2, budget: { maxUnavailable: 0 } }),
      addApp('recreated', { deployment: { strategy: { type: 'Recreate' } } }),
    ]);
    await real.must('POST', '/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers', {
      metadata: { name: 'scaled' },
      spec: { maxReplicas: 1, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'scaled' } },
    });
    await addOthers();
    const report = await readKubernetesReport(toAccess(real.kubeconfig, unhurried));
    expect(report.blocked).toEqual([]);
    expect(forecastDrain(await readPlacement(), first).filter(({ startsFirst }) => !startsFirst)).toMatchObject([
      { blocker: 'Recreate' },
    ]);

    expect(await drain(first)).toMatchObject({ kind: 'taken' });
    const twice = { min: 1, max: 2 };
    expect(Object.fromEntries(counts)).toEqual({
      ...{ plain: twice, apart: twice, scaled: twice, 'at-least-one': twice, all: twice },
      ...{ 'none-away': { min: 2, max: 3 }, recreated: { min: expect.any(Number), max: 1 } },
    });
    const { items } = await real.must<{ items: { metadata: { generation: number } }[] }>('GET', deployments);
    expect(new Set(items.map(({ metadata }) => metadata.generation))).toEqual(new Set([1]));
    expect((await listAll()).filter(({ spec }) => spec.nodeName === first)).toEqual([]);
  });

  it('a drain gives the old pod back if the new one does not start, and that one is deleted', async () => {
    const { first, addApp, addOthers } = await openNodes('stuck');
    await addApp('stuck');
    const before = await listPods('stuck');
    await addOthers();
    broken.add('stuck');
    expect(await drain(first, 1000)).toMatchObject({
      kind: 'refused',
      text: expect.stringContaining('default/stuck (not '),
    });
    const getOwnership = ({ metadata: { uid, labels, annotations, ownerReferences } }: Pod) => ({
      uid,
      labels,
      annotations,
      ownerReferences,
    });
    await expect.poll(async () => (await listPods('stuck')).map(getOwnership)).toEqual(before.map(getOwnership));
  });

  it('a pod is evicted as usual if a policy forbids the change of its label', async () => {
    const { first, addApp, addOthers } = await openNodes('guarded');
    await addApp('guarded');
    await addOthers();
    const admission = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic';
    const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['pods'] }];
    const matchConstraints = { resourceRules, objectSelector: { matchLabels: { app: 'guarded' } } };
    const validations = [{ expression: 'object.metadata.labels == oldObject.metadata.labels' }];
    await real.must('POST', `${admission}ies`, {
      metadata: { name: 'labels' },
      spec: { matchConstraints, validations },
    });
    await real.must('POST', `${admission}ybindings`, {
      metadata: { name: 'labels' },
      spec: { policyName: 'labels', validationActions: ['Deny'] },
    });
    const [pod] = await listPods('guarded');
    const relabel = () =>
      real.request('PATCH', `${pods}/${pod?.metadata.name}?dryRun=All`, { metadata: { labels: { a: 'b' } } });
    await expect.poll(relabel).toMatchObject({ status: 422 });
    const { placement = expect.unreachable() } = await calls.readKubernetes(toAccess(real.kubeconfig, unhurried));
    expect(forecastDrain(placement, first)).toMatchObject([{ blocker: 'a policy refuses its relabeling' }]);
    expect(findTemporaryChanges(await readPlacement()).pods).toEqual([]);
    expect((await drain(first)).kind).toBe('taken');
  });

  it('a released pod is deleted with its Deployment', async () => {
    const { first, addApp, addOthers } = await openNodes('removed');
    await addApp('removed');
    await addOthers();
    await release(first);
    await expect.poll(() => listPods('removed')).toHaveLength(2);
    await real.must('DELETE', `${deployments}/removed`);
    await expect.poll(() => listPods('removed')).toEqual([]);
  });

  it('a released pod is deleted, not restored, once a rollout has removed its ReplicaSet', async () => {
    const { first, addApp, addOthers } = await openNodes('rolled');
    await addApp('rolled', { deployment: { revisionHistoryLimit: 0 } });
    await addOthers();
    const pod = await release(first);
    await real.must('PATCH', `${deployments}/rolled`, {
      spec: { template: { metadata: { annotations: { restarted: 'now' } } } },
    });
    await expect
      .poll(() => real.request('GET', `/apis/apps/v1/namespaces/default/replicasets/rolled-${pod.hash}`))
      .toMatchObject({ status: 404 });
    expect(findTemporaryChanges(await readPlacement()).pods).toMatchObject([
      { name: pod.name, workload: 'Deployment default/rolled' },
    ]);
    await calls.moves.restore(toAccess(real.kubeconfig, unhurried), pod);
    await expect.poll(() => listNodes('rolled')).toEqual([expect.not.stringMatching(first)]);
  });

  it('the taint sends a pod to the other node, and leaves the taints of others alone', async () => {
    const { first, others, addApp, addOthers } = await openNodes('steered');
    const [avoided, preferred] = others;
    await Promise.all(['one', 'two', 'three', 'four'].map((name) => addApp(`steered-${name}`)));
    await addOthers();
    const own = { key: 'example.com/slow', value: 'disk', effect: 'PreferNoSchedule' };
    for (const name of others) await real.must('PATCH', `/api/v1/nodes/${name}`, { spec: { taints: [own] } });
    const readTaints = async () =>
      (await real.must<{ spec: { taints: object[] } }>('GET', `/api/v1/nodes/${avoided}`)).spec.taints;
    await calls.moves.setTaints(toAccess(real.kubeconfig, unhurried), [avoided, 'no-such-node'], true);
    expect(await readTaints()).toEqual([own, { key: upcomingDrainTaint.key, effect: 'PreferNoSchedule' }]);

    await real.must('PATCH', `/api/v1/nodes/${first}`, { spec: { unschedulable: true } });
    for (const pod of listPodsToRelease(await readPlacement(), first))
      await calls.moves.release(toAccess(real.kubeconfig, unhurried), pod);
    const listPlaces = async () =>
      (await listAll()).flatMap(({ metadata, spec }) => (metadata.name.startsWith('steered-') ? spec.nodeName : []));
    await expect
      .poll(async () => (await listPlaces()).toSorted())
      .toEqual([...Array(4).fill(first), ...Array(4).fill(preferred)]);

    // A drain takes over what an earlier one has left.
    expect(await drain(first)).toMatchObject({ kind: 'taken' });
    expect(await listPlaces()).toEqual(Array(4).fill(preferred));
    expect(await readTaints()).toEqual([own]);
  });
});
