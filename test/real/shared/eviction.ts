import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { selectEachPodOnce } from '../../../source/domain/drain/stages.ts';
import { withKubernetesClient } from '../../../source/kubernetes/client/api.ts';
import { cordonNode, evictPods } from '../../../source/kubernetes/drain/change-nodes.ts';
import { deletePod } from '../../../source/kubernetes/drain/move-pods.ts';
import { readKubernetesReport } from '../../../source/kubernetes/forecast/read-report.ts';
import { defaultActionTimings } from '../../../source/state/actions/options.ts';
import { evictUntilEmpty } from '../../../source/state/drain/evict.ts';
import type { DrainOptions } from '../../../source/state/drain/options.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { permit } from '../../helpers/gate.ts';
import { accessTo } from '../../helpers/kubernetes-access.ts';
import { realKubeconfig } from '../helpers/client.ts';
import {
  addNode,
  addPod,
  type PodParts,
  podSpec,
  podsOn,
  podsPath,
  reportPod,
  stopTerminatingPods,
} from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { addBudget, addNamespace, unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { takeSharedKubernetes } from './server.ts';

let cluster: RealKubernetes;
let count = 0;

/** A node and a namespace for one test, both with the returned name. */
async function newPlace(): Promise<string> {
  count += 1;
  const name = `case-${count}`;
  await Promise.all([addNode(cluster, name), addNamespace(cluster, name)]);
  return name;
}

const labels = { app: 'web' };
const selector = { matchLabels: labels };

const addWeb = (place: string, name: string, parts: Partial<PodParts> = {}) =>
  addPod(cluster, { namespace: place, node: place, name, metadata: { labels }, ...parts });

const namesOn = async (node: string) => (await podsOn(cluster, node)).map(({ metadata }) => metadata.name);

/** Starts the drain that the `drain` action and runs use. `said` collects what it shows after each round. */
function startDrain(name: string, kubeconfig = cluster.kubeconfig) {
  const said: string[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const options = {
    ...accessTo(kubeconfig),
    evictPods,
    note: () => {},
    limits: { ...defaultActionTimings, evict: 100 },
    now: Date.now,
  } as unknown as DrainOptions;
  const job = { name, address: null, permit, notify: (words: string) => said.push(words), signal: stop.signal };
  const ended = evictUntilEmpty(options, job, selectEachPodOnce()).then((text) =>
    text === null ? { kind: 'taken' } : { kind: 'refused', text },
  );
  return { said, ended };
}

const admission = '/apis/admissionregistration.k8s.io/v1';
const evictions = {
  apiGroups: [''],
  apiVersions: ['v1'],
  operations: ['CREATE'],
  resources: ['pods/eviction'],
};
const only = (place: string) => ({ matchLabels: { 'kubernetes.io/metadata.name': place } });
const denial = 'the operator moves this pod';

/** Denies every eviction in a namespace. */
async function addWebhook(place: string, code: number | undefined): Promise<void> {
  const { certificate: cert, key } = cluster.authority.server(['webhook']);
  const server = createServer({ cert, key }, async (incoming, outgoing) => {
    const { request, ...review } = (await json(incoming)) as { request: { uid: string } };
    const response = { uid: request.uid, allowed: false, status: { code, message: denial } };
    outgoing.setHeader('content-type', 'application/json').end(JSON.stringify({ ...review, response }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => server.close().closeAllConnections());
  const webhook = {
    name: 'mover.example.com',
    clientConfig: {
      url: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
      caBundle: btoa(cluster.authority.certificate),
    },
    rules: [evictions],
    namespaceSelector: only(place),
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  await cluster.must('POST', `${admission}/validatingwebhookconfigurations`, {
    metadata: { name: place },
    webhooks: [webhook],
  });
}

/** The same with a ValidatingAdmissionPolicy. */
async function addPolicy(place: string): Promise<void> {
  const metadata = { name: place };
  const matchConstraints = { resourceRules: [evictions], namespaceSelector: only(place) };
  const validations = [{ expression: 'false', message: denial, reason: 'Forbidden' }];
  await cluster.must('POST', `${admission}/validatingadmissionpolicies`, {
    metadata,
    spec: { matchConstraints, validations },
  });
  await cluster.must('POST', `${admission}/validatingadmissionpolicybindings`, {
    metadata,
    spec: { policyName: place, validationActions: ['Deny'] },
  });
}

interface Case {
  /** The pod that is evicted. */
  readonly pod?: Partial<PodParts>;
  /** Ready pods with the same labels on another node. */
  readonly others?: number;
  readonly budgets: readonly object[];
  /** What each budget counts. */
  readonly healthy: number;
}

const one = { selector, minAvailable: 1 };
const notReady = { isReady: false };
const without = (key: string) => ({ matchExpressions: [{ key, operator: 'DoesNotExist' }] });

const cases: readonly (readonly [string, 'held' | 'evicted', Case])[] = [
  ['the budget is used up', 'held', { budgets: [one], healthy: 1 }],
  ['the budget allows one', 'evicted', { budgets: [one], others: 1, healthy: 2 }],
  ['two budgets that both allow it', 'held', { budgets: [one, one], others: 1, healthy: 2 }],
  ['a budget without a selector', 'evicted', { budgets: [{ minAvailable: 1 }], healthy: 0 }],
  ['a budget for other pods', 'evicted', { budgets: [{ ...one, selector: without('app') }], healthy: 0 }],
  ['an empty selector', 'held', { budgets: [{ ...one, selector: {} }], healthy: 1 }],
  ['no labels, an empty selector', 'held', { pod: { metadata: {} }, budgets: [{ ...one, selector: {} }], healthy: 1 }],
  [
    'no labels, DoesNotExist',
    'held',
    { pod: { metadata: {} }, budgets: [{ ...one, selector: without('app') }], healthy: 1 },
  ],
  ['a pending pod', 'evicted', { pod: { phase: 'Pending' }, budgets: [one], healthy: 0 }],
  ['not ready, too few healthy', 'held', { pod: notReady, budgets: [one], healthy: 0 }],
  ['not ready, enough healthy', 'evicted', { pod: notReady, budgets: [one], others: 1, healthy: 1 }],
  [
    'not ready, AlwaysAllow',
    'evicted',
    { pod: notReady, budgets: [{ ...one, unhealthyPodEvictionPolicy: 'AlwaysAllow' }], healthy: 0 },
  ],
  [
    'not ready, none needed, none healthy',
    'held',
    { pod: notReady, budgets: [{ selector, minAvailable: 0 }], healthy: 0 },
  ],
  ['maxUnavailable for a pod without a controller', 'held', { budgets: [{ selector, maxUnavailable: 1 }], healthy: 1 }],
];

describe.skipIf(lacksKubernetes)('with a real API server and real disruption budgets', () => {
  beforeAll(async () => {
    // Without the namespace controller, a namespace that is being deleted keeps its pods until the test removes them.
    cluster = await takeSharedKubernetes();
    await addNode(cluster, 'spare');
  });

  it.each(cases)('the plan predicts the eviction: %s → %s', async (_, expected, given) => {
    const { pod, others = 0, budgets, healthy } = given;
    const place = await newPlace();
    await addWeb(place, 'web', pod);
    for (let index = 0; index < others; index += 1) await addWeb(place, `other-${index}`, { node: 'spare' });
    for (const [index, spec] of budgets.entries())
      await addBudget(cluster, { namespace: place, name: `budget-${index}`, healthy }, spec);
    const { blocked } = await readKubernetesReport(toAccess(cluster.kubeconfig, unhurried));
    const [left] = await evictPods(toAccess(cluster.kubeconfig, unhurried), place, () => {});
    const [after] = await podsOn(cluster, place);
    expect({
      predicted: blocked.some(({ node }) => node === place) ? 'held' : 'evicted',
      answered: left?.refusal === null ? 'evicted' : 'held',
      happened: after && !after.metadata.deletionTimestamp ? 'held' : 'evicted',
    }).toEqual({ predicted: expected, answered: expected, happened: expected });
  });

  it('a drain evicts one replica at a time, and waits until its replacement is Ready', async () => {
    const place = await newPlace();
    for (const name of ['web-1', 'web-2']) await addWeb(place, name);
    await addBudget(cluster, { namespace: place, name: 'web', healthy: 2 }, one);
    // The controllers know both pods now. The replica set adopts them, and puts their replacements on the other node.
    const template = { metadata: { labels }, spec: podSpec('spare') };
    const replicas = { metadata: { name: 'web' }, spec: { replicas: 2, selector, template } };
    await cluster.must('POST', `/apis/apps/v1/namespaces/${place}/replicasets`, replicas);
    await cordonNode(toAccess(cluster.kubeconfig, unhurried), place, true);
    const { said, ended } = startDrain(place);

    await expect
      .poll(() => said.at(-1))
      .toMatch(/^2 pods have yet to stop: .* The disruption budget web needs 1 healthy/);
    await stopTerminatingPods(cluster, place);
    await expect
      .poll(() => said.at(-1))
      .toMatch(/^1 pod has yet to stop: .* The disruption budget web needs 1 healthy/);

    const replacements = async () =>
      (await podsOn(cluster, 'spare')).filter(({ metadata }) => metadata.namespace === place);
    await expect.poll(replacements).toHaveLength(1);
    for (const { metadata } of await replacements()) await reportPod(cluster, metadata);
    // Evicted is not gone: the drain waits for the kubelet.
    await expect.poll(() => said.at(-1)).toMatch(/^1 pod has yet to stop: \S+$/);
    await stopTerminatingPods(cluster, place);
    expect(await ended).toEqual({ kind: 'taken' });
    expect(await namesOn(place)).toEqual([]);
  });

  it('deletes a pod despite its budget, but not a successor of the same name', async () => {
    const place = await newPlace();
    await addWeb(place, 'db-0');
    await addBudget(cluster, { namespace: place, name: 'db', healthy: 1 }, one);
    const readUid = async () =>
      String((await evictPods(toAccess(cluster.kubeconfig, unhurried), place, () => {}))[0]?.uid);
    async function isStoppedBy(uid: string): Promise<boolean> {
      await withKubernetesClient(toAccess(cluster.kubeconfig, unhurried), (api) =>
        deletePod(api, `${place}/db-0`, uid),
      );
      return Boolean((await podsOn(cluster, place))[0]?.metadata.deletionTimestamp);
    }
    const first = await readUid();
    expect(await isStoppedBy(first)).toBe(true);
    await stopTerminatingPods(cluster, place);
    await addWeb(place, 'db-0');
    expect(await isStoppedBy(first)).toBe(false);
  });

  it('a drain skips static, DaemonSet and completed pods', async () => {
    const place = await newPlace();
    const daemonSet = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'cni', uid: '1', controller: true };
    await addWeb(place, 'cni', { metadata: { ownerReferences: [daemonSet] } });
    await addWeb(place, 'job', { phase: 'Succeeded' });
    await addWeb(place, 'static', { metadata: { annotations: { 'kubernetes.io/config.mirror': 'hash' } } });
    expect(await startDrain(place).ended).toEqual({ kind: 'taken' });
    expect((await podsOn(cluster, place)).map(({ metadata }) => metadata.deletionTimestamp)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('a namespace that is being deleted does not end a drain', async () => {
    const place = await newPlace();
    await addWeb(place, 'web');
    await cluster.must('DELETE', `/api/v1/namespaces/${place}`);
    // The admission check reads namespaces from a cache.
    const tried = () =>
      cluster.request('POST', `${podsPath(place)}?dryRun=All`, {
        metadata: { name: 'new' },
        spec: podSpec(place),
      });
    await expect.poll(tried).toMatchObject({ status: 403 });
    const { said, ended } = startDrain(place);
    await expect.poll(() => said.at(1)).toContain(`namespace ${place} is being terminated`);
    await cluster.must('DELETE', `${podsPath(place)}/web?gracePeriodSeconds=0`);
    expect(await ended).toEqual({ kind: 'taken' });
  });

  it.each([
    ['a webhook with 403', 403, (place: string) => addWebhook(place, 403)],
    ['a webhook without a code', 400, (place: string) => addWebhook(place, undefined)],
    ['a policy', 403, addPolicy],
  ])('a drain that %s denies shows why, and waits until the pod is moved', async (_, status, deny) => {
    const place = await newPlace();
    await addWeb(place, 'web');
    await deny(place);
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'web' } };
    const tried = () => cluster.request('POST', `${podsPath(place)}/web/eviction?dryRun=All`, eviction);
    await expect.poll(tried).toMatchObject({ status });
    const { said, ended } = startDrain(place);
    await expect.poll(() => said.at(1)).toMatch(new RegExp(`^1 pod has yet to stop: .*${denial}$`));
    await cluster.must('DELETE', `${podsPath(place)}/web?gracePeriodSeconds=0`);
    expect(await ended).toEqual({ kind: 'taken' });
  });

  it('a drain fails immediately without permission to evict', async () => {
    const place = await newPlace();
    await addWeb(place, 'web');
    const rbac = '/apis/rbac.authorization.k8s.io/v1';
    const metadata = { name: 'pod-reader' };
    await cluster.must('POST', `${rbac}/clusterroles`, {
      metadata,
      rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }],
    });
    const subjects = [{ kind: 'Group', name: 'readers' }];
    await cluster.must('POST', `${rbac}/clusterrolebindings`, {
      metadata,
      subjects,
      roleRef: { kind: 'ClusterRole', ...metadata },
    });
    const reader = realKubeconfig({ ...cluster.access, user: cluster.authority.client('reader', 'readers') });
    await expect.poll(() => evictPods(toAccess(reader, unhurried), 'no-such-node', () => {})).toEqual([]);
    const { said, ended } = startDrain(place, reader);
    expect(await ended).toEqual({
      kind: 'refused',
      text: expect.stringContaining('cannot create resource "pods/eviction"'),
    });
    expect(said).toEqual([]);
  });
});
