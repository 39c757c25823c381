import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { withDrainFirst } from '../../source/domain/run/drain/drain-first.ts';
import { advanceRun, initRunState } from '../../source/domain/run/machine/state-machine.ts';
import type { RunState } from '../../source/domain/run/types.ts';
import { listDetachingVolumes } from '../../source/kubernetes/cluster/attached-volumes.ts';
import { readStorageSystems } from '../../source/kubernetes/cluster/read-kubernetes.ts';
import { cordonNode, evictPods } from '../../source/kubernetes/drain/change-nodes.ts';
import { readKubernetesReport } from '../../source/kubernetes/forecast/read-report.ts';
import { createMemoryRecord } from '../../source/state/drain/change-keeper.ts';
import { createSurveyStore } from '../../source/state/preflight/survey-store.ts';
import type { HandlerOptions } from '../../source/state/run/effect-handlers.ts';
import { drainRunNode } from '../../source/state/run/handlers/drain.ts';
import { createClusterStore } from '../../source/state/store.ts';
import { createReadPace } from '../../source/talosctl/read-pace.ts';
import { foundAt, runNode, runPlan } from '../domain/run/run-lab.ts';
import { toAccess } from '../helpers/api-access.ts';
import { clusterOf, homelabNodes } from '../helpers/cluster.ts';
import { withoutInstall } from '../helpers/drain-callbacks.ts';
import { permit } from '../helpers/gate.ts';
import { noMoves } from '../helpers/moves.ts';
import { homelabNode } from '../helpers/nodes.ts';
import { addNode, addPod, podsOn, podsPath, stopTerminatingPods } from './helpers/kubelet.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addBudget, addNamespace, budgetsPath, unhurried } from './helpers/objects.ts';
import { lacksKubernetes } from './helpers/programs.ts';
import { addResources, attachVolume, detachVolume } from './helpers/storage.ts';

let cluster: RealKubernetes;
const name = 'intel';
const longhorn = '/apis/longhorn.io/v1beta2/namespaces/longhorn-system';
const byTalosctl = ['upgrade', '--drain-timeout', '300s'];
const byTalos = ['upgrade', '--legacy'];

const ownedBy = (kind: string) => ({
  ownerReferences: [{ apiVersion: 'apps/v1', kind, name: 'owner', uid: '1', controller: true }],
});
const podNames = async () => (await podsOn(cluster, name)).map(({ metadata }) => metadata.name);
const isCordoned = async () =>
  (await cluster.must<{ spec: { unschedulable?: boolean } }>('GET', `/api/v1/nodes/${name}`)).spec.unschedulable ===
  true;

/** Checks and confirms an upgrade of the node, and starts the drain of the run. A kubelet stops the evicted pods. */
async function startDrain(command = byTalosctl) {
  const { kubeconfig } = cluster;
  const report = await readKubernetesReport(toAccess(kubeconfig, unhurried));
  const node = runNode(name, homelabNode(name).address);
  const { address } = node;
  const found = foundAt(address);
  let state: RunState = { ...initRunState(runPlan({ nodes: [node] })).state, phase: 'checking' };
  const asked = withDrainFirst(state, 'upgrade', { ...found, command: { ...found.command, command } }, report, name);
  ({ state } = advanceRun(state, { type: 'checked', address, ticket: state.ticket, blocked: [], found: asked }));
  ({ state } = advanceRun(state, { type: 'confirmed', address, ticket: state.ticket, typed: name }));

  const surveyStore = createSurveyStore([]);
  surveyStore.setState((survey) => ({
    cluster: { ...survey.cluster, kubernetes: { status: 'ok', value: report, at: 0 } },
  }));
  const said: string[] = [];
  const warnings: string[] = [];
  const audit: string[] = [];
  let skipped = 0;
  const survey = {
    start() {},
    doubtKubeconfig() {},
    programVersion: async () => null,
    readKubeconfig: async () => ({ value: kubeconfig }),
  };
  const parts: Partial<HandlerOptions> = {
    ...{
      surveyStore,
      evictPods,
      listDetaching: listDetachingVolumes,
      readStorage: readStorageSystems,
      setCordon: cordonNode,
      moves: noMoves,
    },
    client: { pace: createReadPace(5000) } as HandlerOptions['client'],
    survey: survey as unknown as HandlerOptions['survey'],
    cluster: createClusterStore(clusterOf(homelabNodes)),
    note: ({ what, outcome }) => audit.push(`${what[0]} ${what[1]}: ${outcome}`),
    now: () => Date.now() + skipped,
  };
  const stop = new AbortController();
  const kubelet = setInterval(() => stopTerminatingPods(cluster, name).catch(() => {}), 300);
  onTestFinished(() => {
    stop.abort();
    clearInterval(kubelet);
  });
  const progress = {
    permit,
    record: createMemoryRecord(),
    notify: (words: string) => said.push(words),
    warn: (words: string) => warnings.push(words),
    blocker: async () => null,
    ...withoutInstall,
    awaitMoved: async () => null,
    awaitImages: async () => {},
  };
  return {
    ...{ does: asked.does, warnings, audit },
    ended: drainRunNode(parts as HandlerOptions, state, node, progress, stop.signal),
    wording: (words: string) => expect.poll(() => said.at(-1)).toContain(words),
    skipMinutes(minutes: number) {
      skipped += minutes * 60_000;
    },
  };
}

/** A pod on the node, with a budget that allows no eviction. */
async function addGuardedPod(namespace: string, pod: string, labels: object, budget = pod): Promise<void> {
  await addPod(cluster, { namespace, name: pod, node: name, metadata: { labels, ...ownedBy('Operator') } });
  const spec = { selector: { matchLabels: labels }, minAvailable: 1 };
  await addBudget(cluster, { namespace, name: budget, healthy: 1 }, spec);
}

describe.skipIf(lacksKubernetes)('the drain of a node with storage', () => {
  beforeAll(async () => {
    cluster = await startKubernetes({ controllers: ['disruption'] });
    await Promise.all([
      ...[name, 'ryzen'].map((one) => addNode(cluster, one)),
      ...['longhorn-system', 'db', 'media', 'shop'].map((one) => addNamespace(cluster, one)),
    ]);
  });
  afterAll(() => cluster?.stop());
  afterEach(async () => {
    await cordonNode(toAccess(cluster.kubeconfig, unhurried), name, false);
    for (const { metadata } of await podsOn(cluster, name)) {
      await cluster.request('DELETE', `${podsPath(metadata.namespace)}/${metadata.name}?gracePeriodSeconds=0`);
    }
  });

  it('does nothing in a cluster without storage', async () => {
    const { does, ended, audit } = await startDrain();
    expect([does, await ended, audit, await isCordoned()]).toEqual([[], null, [], false]);
  });

  it('waits for a volume that detaches late, but not for that of a DaemonSet or of another node', async () => {
    await attachVolume(cluster, 'media', 'photos', name);
    await attachVolume(cluster, 'media', 'logs', name);
    await attachVolume(cluster, 'media', 'films', 'ryzen');
    const pod = { namespace: 'media', node: name };
    await addPod(cluster, { ...pod, name: 'gallery', claim: 'photos', metadata: ownedBy('StatefulSet') });
    await addPod(cluster, { ...pod, name: 'agent', claim: 'logs', metadata: ownedBy('DaemonSet') });
    const { wording, ended, warnings, audit } = await startDrain();
    await wording('waiting for volumes to detach: media/photos');
    expect(await podNames()).toEqual(['agent']);
    await detachVolume(cluster, 'photos');
    expect([await ended, warnings, await isCordoned()]).toEqual([null, [], true]);
    expect(audit).toEqual([
      'PATCH /api/v1/nodes/intel: begun',
      'PATCH /api/v1/nodes/intel: done',
      'POST /api/v1/namespaces/media/pods/gallery/eviction: begun',
    ]);
    await detachVolume(cluster, 'logs');
  });

  it('continues after two minutes if a volume never detaches, and says so', async () => {
    await attachVolume(cluster, 'media', 'stuck', name);
    const { wording, skipMinutes, ended, warnings, audit } = await startDrain();
    await wording('media/stuck');
    skipMinutes(2);
    const warning = 'gave up waiting for volumes to detach after 2 min: media/stuck';
    expect([await ended, warnings, audit.at(-1)]).toEqual([null, [warning], `drain intel: continued: ${warning}`]);
    await detachVolume(cluster, 'stuck');
  });

  it('waits for a Longhorn backup, and then until Longhorn deletes the budget of its instance manager', async () => {
    const kinds = ['Volume', 'Replica', 'Setting', 'Node', 'Engine', 'VolumeAttachment', 'Backup'];
    await addResources(cluster, 'longhorn.io', 'v1beta2', kinds);
    const add = (kind: string, own: string, rest: object) =>
      cluster.must('POST', `${longhorn}/${kind.toLowerCase()}s`, {
        ...{ apiVersion: 'longhorn.io/v1beta2', kind, metadata: { name: own } },
        ...rest,
      });
    await add('Volume', 'pvc-1', {
      spec: { numberOfReplicas: 2 },
      status: {
        state: 'attached',
        robustness: 'healthy',
        currentNodeID: name,
        kubernetesStatus: { namespace: 'media', pvcName: 'photos' },
      },
    });
    for (const nodeID of [name, 'ryzen']) {
      await add('Node', nodeID, {
        spec: { allowScheduling: true },
        status: { conditions: [{ type: 'Ready', status: 'True' }] },
      });
      await add('Replica', `pvc-1-${nodeID}`, {
        spec: { volumeName: 'pvc-1', nodeID, healthyAt: '2026-01-01T00:00:00Z' },
        status: { currentState: 'running' },
      });
    }
    await add('Backup', 'nightly', { status: { state: 'InProgress', progress: 40, volumeName: 'pvc-1' } });
    const manager = 'instance-manager-1';
    await addGuardedPod('longhorn-system', manager, {
      'longhorn.io/component': 'instance-manager',
      'longhorn.io/node': name,
    });

    const { does, wording, ended, warnings } = await startDrain();
    expect(does.at(-1)).toContain(`longhorn-system/${manager}`);
    await wording('waiting for backups to finish: media/photos');
    expect(await isCordoned()).toBe(false);
    await cluster.must('DELETE', `${longhorn}/backups/nightly`);
    await wording(`waiting for Longhorn to allow the eviction of longhorn-system/${manager}`);
    expect([await isCordoned(), await podNames()]).toEqual([true, [manager]]);
    await cluster.must('DELETE', `${budgetsPath('longhorn-system')}/${manager}`);
    expect([await ended, warnings, await podNames()]).toEqual([null, [], []]);
  });

  it('waits until CloudNativePG has moved the primary, whose budget stays', async () => {
    await addResources(cluster, 'postgresql.cnpg.io', 'v1', ['Cluster', 'Backup']);
    await cluster.must('POST', '/apis/postgresql.cnpg.io/v1/namespaces/db/clusters', {
      ...{ apiVersion: 'postgresql.cnpg.io/v1', kind: 'Cluster', metadata: { name: 'pg' } },
      spec: { instances: 2 },
      status: {
        readyInstances: 2,
        currentPrimary: 'pg-1',
        targetPrimary: 'pg-1',
        phase: 'Cluster in healthy state',
        instanceNames: ['pg-1', 'pg-2'],
      },
    });
    const as = (role: string) => ({ 'cnpg.io/cluster': 'pg', 'cnpg.io/instanceRole': role });
    await addPod(cluster, {
      namespace: 'db',
      name: 'pg-2',
      node: 'ryzen',
      metadata: { labels: as('replica') },
    });
    await addGuardedPod('db', 'pg-1', as('primary'), 'pg-primary');

    const { wording, ended } = await startDrain();
    await wording('waiting for a new primary: db/pg');
    await cluster.must('PATCH', '/apis/postgresql.cnpg.io/v1/namespaces/db/clusters/pg', {
      status: { currentPrimary: 'pg-2', targetPrimary: 'pg-2' },
    });
    await cluster.must('PATCH', `${podsPath('db')}/pg-2`, { metadata: { labels: as('primary') } });
    await cluster.must('PATCH', `${podsPath('db')}/pg-1`, { metadata: { labels: as('replica') } });
    expect([await ended, await podNames()]).toEqual([null, []]);
    expect(await cluster.must('GET', `${budgetsPath('db')}/pg-primary`)).toMatchObject({
      metadata: { generation: 1 },
    });
  });

  it("fails if a disruption budget blocks eviction, as talosctl's drain would", async () => {
    await addGuardedPod('shop', 'web', { app: 'web' });
    const { wording, skipMinutes, ended } = await startDrain();
    await wording('shop/web cannot be evicted');
    skipMinutes(5);
    expect(await ended).toMatch(/not drained after 5 min: .*The disruption budget web needs 1 healthy pods/);
    expect(await podNames()).toEqual(['web']);
  });

  it('when Talos does the drain, also fails on a budget but keeps pods without a controller', async () => {
    await addGuardedPod('shop', 'cart', { app: 'cart' });
    await addPod(cluster, { namespace: 'shop', name: 'debug', node: name });
    const { wording, skipMinutes, ended } = await startDrain(byTalos);
    await wording('shop/cart cannot be evicted');
    skipMinutes(5);
    expect(await ended).toMatch(/not drained after 5 min: 1 pod has yet to stop: shop\/cart/);
    expect(await podNames()).toEqual(['cart', 'debug']);
  });
});
