import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { onTestFinished } from 'vitest';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import type { NodeState } from '../../../source/simulator/cluster/world-state.ts';
import { buildKubeconfig } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { buildNodeObject } from '../../../source/simulator/kubernetes/kubernetes-objects.ts';
import {
  appendAction,
  createActionReader,
  getPracticePaths,
  readScenario,
} from '../../../source/simulator/practice/practice-folder.ts';
import { nodeObject } from '../../helpers/scheduling.ts';
import { podsPath } from './kubelet.ts';
import type { RealKubernetes } from './kubernetes.ts';
import { addObjects } from './objects.ts';

interface ApiObject {
  readonly metadata: { name: string; labels: object; uid: string; deletionTimestamp?: string };
  readonly spec: { nodeName?: string; unschedulable?: boolean; taints?: { key: string }[] };
  readonly status: { conditions?: { type: string; status: string }[] };
}

const pods = podsPath('default');
const heartbeatMs = 10_000;

const isReady = ({ status }: ApiObject): boolean =>
  status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') ?? false;

const list = async ({ must }: RealKubernetes, path: string) => (await must<{ items: ApiObject[] }>('GET', path)).items;

export const listRunningPods = async (real: RealKubernetes) =>
  (await list(real, pods))
    .filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp)
    .map(({ metadata: { name, uid }, spec }) => ({ name, uid, node: spec.nodeName }));

/** Serves the real API without TLS. With TLS, the program would dial the made-up addresses of the control planes. */
async function startRelay({ access }: RealKubernetes, beforeNodes: () => Promise<void>): Promise<string> {
  const tls = { ca: access.authority, cert: access.user.certificate, key: access.user.key };
  const server = createServer(async (incoming, outgoing) => {
    if (incoming.url?.startsWith('/api/v1/nodes')) await beforeNodes();
    const { host: _, authorization: __, ...headers } = incoming.headers;
    const sent = request(access.url, { ...tls, path: incoming.url, method: incoming.method, headers }, (response) => {
      // The program may have cancelled its request, and `pipeline` would throw.
      if (outgoing.destroyed) response.resume();
      else pipeline(response, outgoing.writeHead(response.statusCode ?? 502, response.headers), () => {});
    });
    incoming.pipe(sent).on('error', () => outgoing.destroy());
  });
  server.keepAliveTimeout = 0;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Plays the kubelets: pods start and stop at once, and are ready while their node is. */
async function runPods(real: RealKubernetes, readyNodes: readonly string[]): Promise<void> {
  for (const pod of await list(real, pods)) {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const ready = readyNodes.includes(pod.spec.nodeName ?? '');
    const status = {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: new Date() }],
      containerStatuses: [{ name: 'main', ready, state: { running: {} } }],
    };
    if (deletionTimestamp) await real.request('DELETE', `${pods}/${name}?gracePeriodSeconds=0`);
    else if (isReady(pod) !== ready)
      await real.request('PATCH', `${pods}/${name}/status`, { metadata: { uid }, status });
  }
}

/**
 * Makes a real Kubernetes that of a practice cluster, until the test ends. Cordons go both ways, and the drain of the
 * simulated talosctl evicts the real pods.
 * @param taintKey - each node gets this taint once it runs another version of Talos
 */
export async function bridgePractice(real: RealKubernetes, directory: string, taintKey?: string) {
  const scenario = readScenario(directory);
  const readActions = createActionReader(directory);
  const readStates = () => getWorldAt(scenario, readActions(), Date.now()).nodes;
  const cordons = new Map<string, boolean>();
  const reports = new Map<string, string>();
  /** By node, the pods that still ran when talosctl had installed. */
  const leftToTalosctl = new Map<string, Awaited<ReturnType<typeof listRunningPods>>>();

  async function syncSpec({ hostname, cordoned, node }: NodeState, { spec }: ApiObject): Promise<void> {
    const patch = (change: object) => real.must('PATCH', `/api/v1/nodes/${hostname}`, { spec: change });
    const { unschedulable = false, taints = [] } = spec;
    if (cordoned !== (cordons.get(hostname) ?? false)) {
      cordons.set(hostname, cordoned);
      await patch({ unschedulable: cordoned });
    } else if (unschedulable !== cordoned) {
      cordons.set(hostname, unschedulable);
      const action = { at: Date.now(), node: node.address };
      appendAction(directory, unschedulable ? { ...action, fault: 'cordoned' } : { ...action, clear: 'cordoned' });
    }
    const isUpgraded = node.talosVersion !== scenario.nodes[0]?.talosVersion;
    if (taintKey && isUpgraded && !taints.some(({ key }) => key === taintKey))
      await patch({ taints: [...taints, { key: taintKey, effect: 'NoSchedule' }] });
  }

  async function reportNode(state: NodeState): Promise<void> {
    const { status } = buildNodeObject(state) as ApiObject;
    const lastHeartbeatTime = new Date(Math.floor(Date.now() / heartbeatMs) * heartbeatMs);
    const report = {
      status: { ...status, conditions: status.conditions?.map((one) => ({ ...one, lastHeartbeatTime })) },
    };
    if (reports.get(state.hostname) === JSON.stringify(report)) return;
    reports.set(state.hostname, JSON.stringify(report));
    await real.must('PATCH', `/api/v1/nodes/${state.hostname}/status`, report);
  }

  async function followDrain({ hostname, drained }: NodeState): Promise<void> {
    if (!drained || leftToTalosctl.has(hostname)) return;
    const left = (await listRunningPods(real)).filter(({ node }) => node === hostname);
    leftToTalosctl.set(hostname, left);
    for (const { name } of left)
      await real.must('POST', `${pods}/${name}/eviction`, {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name },
      });
  }

  let synced = Promise.resolve();
  function sync(): Promise<void> {
    synced = synced.then(async () => {
      const nodes = await list(real, '/api/v1/nodes');
      for (const state of readStates()) {
        const object = nodes.find(({ metadata }) => metadata.name === state.hostname);
        if (object) await syncSpec(state, object);
        await followDrain(state);
        await reportNode(state);
      }
      await runPods(
        real,
        nodes.filter(isReady).map(({ metadata }) => metadata.name),
      );
    });
    return synced;
  }

  await addObjects(
    real,
    readStates().map((state) => nodeObject(state.hostname, (buildNodeObject(state) as ApiObject).metadata)),
  );
  let isOver = false;
  const loop = (async () => {
    for (; !isOver; await sleep(250)) await sync();
  })();
  onTestFinished(async () => {
    isOver = true;
    await Promise.all([loop, synced]);
  });
  const kubeconfig = buildKubeconfig(scenario.clusterName, await startRelay(real, sync), 'unused');
  writeFileSync(getPracticePaths(directory).kubeconfig, kubeconfig);
  return {
    leftToTalosctl,
    listReboots: () => readActions().flatMap((action) => ('reboot' in action ? action.node : [])),
  };
}
