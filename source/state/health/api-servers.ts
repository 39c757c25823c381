import { isDeepStrictEqual } from 'node:util';
import type { Failure, FailureKind } from '../../domain/base/failure.ts';
import { getLastValue, getLoadError } from '../../domain/base/loaded.ts';
import {
  type ApiServerProblem,
  getNodeRole,
  hasNewBootMarker,
  type NodeRecord,
} from '../../domain/cluster/nodes/node.ts';
import { detectApiServerProblem } from '../../domain/health/assess-api-server.ts';
import { listIdleComponents } from '../../domain/health/idle-components.ts';
import type { ReadyzResult } from '../../domain/upgrade-k8s/serving.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { QueueOptions } from '../../talosctl/runner.ts';
import type { ClusterState } from '../cluster.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { waitUntilFullyRead } from '../fully-read.ts';
import { createPoller } from '../poller.ts';
import { isRebootingInRun, selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { readTabs } from '../tabs/read-tabs.ts';
import { emptyTabsState, getStoredReading, type TabsState } from '../tabs/tab-store.ts';
import type { ApiServerProber } from './probe-api-servers.ts';

/** The control planes' `pods` and `staticPods` readings, by address. */
type PendingPodReadings = Promise<ReadonlyMap<string, TabsState>>;

/** Records any problem of its static pods on each control plane's node record. */
export interface ApiServerWatch {
  /** Pass `pods` if the caller is already reading the pods, to avoid a second read. */
  read(pods?: PendingPodReadings): Promise<void>;
  /**
   * Reads after the first complete refresh, then occasionally, and whenever something suggests a change.
   * @param isShown - whether the cluster's health is displayed. It is not "healthy" until the first read ends.
   */
  keepUpdated(isShown: boolean): void;
  stop(): void;
}

export interface ApiServerWatchOptions {
  readonly cluster: ClusterStore;
  readonly client: Pick<TalosClient, 'read'>;
  readonly readFromNodes: FailoverChannel['readFromNodes'];
  readonly probeApiServers: ApiServerProber;
  /** True if the Node objects are never listed, because a command is only about the nodes that the user named. */
  readonly fixedNodes: boolean;
}

/** Polling can be rare, because a crash loop changes the machine's status, which triggers events. */
const healthyPollIntervalMs = 600_000;
const unhealthyPollIntervalMs = 30_000;
/** A restart changes the status several times. */
const changeDebounceMs = 5000;
const firstReadTimeoutMs = 60_000;
/** The first read waits this long for the Node objects before it probes the API servers instead. */
const nodeListTimeoutMs = 2000;

const podRequests = [
  { reading: 'pods', args: [] },
  { reading: 'staticPods', args: [] },
] as const;

/** If listing the Node objects fails in one of these ways, the API servers may be the cause. */
const apiOutageFailureKinds: readonly FailureKind[] = ['refused', 'timeout', 'unavailable'];

const isApiOutageSuspected = ({ kubernetesNodes }: ClusterState): boolean =>
  apiOutageFailureKinds.some((kind) => kind === getLoadError(kubernetesNodes)?.kind);

const isNodeListSettled = ({ kubernetesNodes }: ClusterState): boolean => kubernetesNodes.status !== 'loading';

const listLiveControlPlanes = ({ nodes }: ClusterState): readonly NodeRecord[] =>
  selectNodes(nodes).filter((node) => getNodeRole(node) === 'controlplane' && node.contact.state === 'answering');

function shouldRecheckApiServers(now: ClusterState, before: ClusterState): boolean {
  if (now.refreshed !== before.refreshed || isApiOutageSuspected(now) !== isApiOutageSuspected(before)) return true;
  const getStatus = ({ nodes }: ClusterState, address: string) => {
    const node = nodes.byId[address];
    const status = node?.contact.state === 'answering' ? getLastValue(node.facts.machineStatus) : null;
    // Listing containers is costly, and must not follow every health check that times out.
    if (now.allowance.early) return status;
    return status?.stage === 'running' && status.unmetConditions.some(({ name }) => name === 'staticPods');
  };
  return (
    now.nodes !== before.nodes &&
    listLiveControlPlanes(now).some(
      ({ address }) => !isRebootingInRun(now, address) && getStatus(now, address) !== getStatus(before, address),
    )
  );
}

/** As elsewhere, a permission error does not count as a problem. */
const toUnreadProblem = (error: Failure | null): ApiServerProblem | null =>
  error === null || error.kind === 'permission' ? null : { kind: 'unread', message: error.message };

/** A failed read keeps a known problem. */
function judgeApiServer(node: NodeRecord, own = emptyTabsState, response?: ReadyzResult): ApiServerProblem | null {
  const listed = getStoredReading(own, 'pods').loaded;
  const containers = getLastValue(listed);
  const pods = getLastValue(getStoredReading(own, 'staticPods').loaded);
  const failing = response?.kind === 'failing' ? response.checks : null;
  const unread = containers || pods?.length ? null : toUnreadProblem(getLoadError(listed));
  const known = node.apiServer?.kind === 'unread' ? null : node.apiServer;
  return detectApiServerProblem(node, { containers, pods, failing }, Date.now()) ?? (unread && (known ?? unread));
}

function judgeComponents(node: NodeRecord, own = emptyTabsState, configuration = emptyTabsState) {
  const containers = getLastValue(getStoredReading(own, 'pods').loaded);
  const pods = getLastValue(getStoredReading(own, 'staticPods').loaded);
  const settings = getLastValue(getStoredReading(configuration, 'settings').loaded);
  return containers
    ? listIdleComponents(node, { containers, pods }, settings, Date.now())
    : (node.idleComponents ?? []);
}

type ControlPlaneStatus = Required<Pick<NodeRecord, 'apiServer' | 'idleComponents'>>;

const hasControlPlaneProblem = ({ apiServer, idleComponents = [] }: NodeRecord): boolean =>
  apiServer != null || idleComponents.some(({ state }) => state !== 'disabled');

function withControlPlaneStatus(state: ClusterState, address: string, status: ControlPlaneStatus): ClusterState {
  const node = state.nodes.byId[address];
  if (!node || isDeepStrictEqual(node, { ...node, ...status })) return state;
  const byId = { ...state.nodes.byId, [address]: { ...node, ...status } };
  return { ...state, nodes: { ...state.nodes, byId } };
}

export function watchApiServers({
  cluster,
  client,
  readFromNodes,
  probeApiServers,
  fixedNodes,
}: ApiServerWatchOptions): ApiServerWatch {
  const stopped = new AbortController();
  const { signal } = stopped;
  let unsubscribe = (): void => {};

  /** A successful Node list shows that Kubernetes is serving, so probes run only without one or on a sign of trouble. */
  async function probeServers(nodes: readonly NodeRecord[], isShown: boolean): Promise<readonly ReadyzResult[]> {
    if (isShown && !fixedNodes) await waitUntilFullyRead(cluster, nodeListTimeoutMs, isNodeListSettled);
    const state = cluster.getState();
    const hasReason = isApiOutageSuspected(state) || nodes.some(({ apiServer }) => apiServer?.kind === 'not serving');
    const isRoutine = !hasReason && isShown && !isNodeListSettled(state) && (state.roles?.includes('os:admin') ?? true);
    if (signal.aborted || !(hasReason || isRoutine)) return [];
    const addresses = nodes.map(({ address }) => address);
    return probeApiServers(addresses, isRoutine, signal);
  }

  async function read(isShown: boolean, given?: PendingPodReadings): Promise<void> {
    const nodes = listLiveControlPlanes(cluster.getState());
    if (nodes.length === 0) return;
    const { allowance, isCheckingApi } = cluster.getState();
    const queue: QueueOptions =
      !allowance.early && !isCheckingApi ? { priority: 'health', maxAgeMs: unhealthyPollIntervalMs } : {};
    const options = { client, readFromNodes, signal, now: Date.now, queue };
    const [readings, responses] = await Promise.all([
      given ?? readTabs(nodes, podRequests, options),
      probeServers(nodes, isShown),
    ]);
    // Only the machine config tells whether a static pod is missing on purpose.
    const lacking = nodes.filter((node) =>
      judgeComponents(node, readings.get(node.address)).some(({ state }) => state === 'missing'),
    );
    const settings = lacking.length > 0 ? await readTabs(lacking, [{ reading: 'settings', args: [] }], options) : null;
    if (signal.aborted) return;
    const problems = nodes.flatMap((node, at) => {
      const current = cluster.getState().nodes.byId[node.address];
      // The read may have waited for its turn while the node went down.
      if (current?.contact.state !== 'answering' || hasNewBootMarker(node, current)) return [];
      const own = readings.get(node.address);
      const apiServer = judgeApiServer(current, own, responses[at]);
      const idleComponents = judgeComponents(current, own, settings?.get(node.address));
      return [[node.address, { apiServer, idleComponents }] as const];
    });
    updateStore(cluster, (now) =>
      problems.reduce((next, [address, read]) => withControlPlaneStatus(next, address, read), now),
    );
  }

  async function poll(isShown: boolean): Promise<void> {
    await read(isShown);
    updateStore(cluster, (now) => (now.isCheckingApi ? { ...now, isCheckingApi: false } : now));
  }

  function getIntervalMs(): number {
    const hasProblem = listLiveControlPlanes(cluster.getState()).some(hasControlPlaneProblem);
    return hasProblem ? unhealthyPollIntervalMs : healthyPollIntervalMs;
  }

  return {
    read: (pods) => read(true, pods),
    keepUpdated(isShown) {
      if (isShown) updateStore(cluster, (now) => ({ ...now, isCheckingApi: true }));
      void waitUntilFullyRead(cluster, firstReadTimeoutMs).then(() => {
        if (signal.aborted) return;
        const poller = createPoller({ signal, read: () => poll(isShown), getIntervalMs });
        poller.refreshWithin(0);
        unsubscribe = cluster.subscribe((now, before) => {
          if (shouldRecheckApiServers(now, before)) poller.refreshWithin(changeDebounceMs);
        });
      });
    },
    stop() {
      stopped.abort();
      unsubscribe();
    },
  };
}
