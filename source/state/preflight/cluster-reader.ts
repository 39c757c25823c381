import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { awaitingBootstrapMessage, bootstrapHint } from '../../domain/cluster/etcd/bootstrap.ts';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import type { ApiServerStatus, ClusterSurvey } from '../../domain/preflight/survey.ts';
import type { ClusterState } from '../cluster.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { selectEtcd, selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import {
  type ClusterFactSourcesOptions,
  createClusterFactSources,
  describeUnresponsiveNodes,
  explainNoControlPlane,
  selectControlPlanesToTry,
} from './cluster-sources.ts';
import { runHealthWithFallback } from './health-attempts.ts';
import { buildHealthCommand } from './health-run.ts';
import type { KeptKubeconfig } from './kept-kubeconfig.ts';
import { type ClusterFactName, type ClusterFactValue, withClusterFact } from './survey-store.ts';

/** A task that never runs concurrently with itself. A request during a run causes one more run afterwards. */
interface CoalescingJob {
  /** Requests a run, and resolves when the job is idle again. */
  begin(): Promise<void>;
  isBusy(): boolean;
  whenIdle(): Promise<void>;
}

export function createCoalescingJob(run: () => Promise<void>, signal: AbortSignal, onIdle: () => void): CoalescingJob {
  let isBusy = false;
  let isRequested = false;
  let working = Promise.resolve();

  async function work(): Promise<void> {
    isBusy = true;
    while (isRequested && !signal.aborted) {
      isRequested = false;
      await run();
    }
    isBusy = false;
    onIdle();
  }

  return {
    begin() {
      isRequested = true;
      if (!isBusy) working = work();
      return working;
    },
    isBusy: () => isBusy,
    whenIdle: () => working,
  };
}

export type ApiServerReader = (signal: AbortSignal) => Promise<readonly ApiServerStatus[]>;

interface ClusterReaderOptions extends ClusterFactSourcesOptions {
  readonly cluster: ClusterStore;
  readonly channel: Pick<FailoverChannel, 'readFromNodes' | 'follow'>;
  readonly kubeconfig: KeptKubeconfig;
  readonly readApiServers: ApiServerReader;
  readonly onIdle: () => void;
}

const readLabels = [
  ['programs', 'the version of talosctl'],
  ['clusterId', 'the cluster ID'],
  ['health', 'talosctl health'],
  ['kubernetes', 'Kubernetes'],
  ['apiServers', 'the API servers'],
] as const;

/** A read is pending while its job runs, and until it has a first result. */
function listPendingReads(
  jobs: Readonly<Record<keyof ClusterSurvey, CoalescingJob>>,
  facts: ClusterSurvey,
): readonly string[] {
  return readLabels
    .filter(([name]) => jobs[name].isBusy() || (name !== 'programs' && facts[name].status === 'loading'))
    .map(([, label]) => label);
}

const servicesLoadingFailure: Failure = { kind: 'unavailable', message: 'still reading the services', hint: null };

/** Returns true while a responding control plane's services are unread. They show whether etcd awaits a bootstrap. */
function areServicesLoading(state: ClusterState): boolean {
  return selectNodes(state.nodes).some(
    (node) =>
      getNodeRole(node) === 'controlplane' &&
      node.contact.state === 'answering' &&
      node.facts.services.status === 'loading',
  );
}

/** Returns a reason to skip `talosctl health` if it would only wait until its timeout. */
export function findHealthCheckBlocker(state: ClusterState): Failure | null {
  if (selectEtcd(state).needsBootstrap) {
    return { kind: 'unavailable', message: awaitingBootstrapMessage, hint: bootstrapHint };
  }
  if (areServicesLoading(state)) return servicesLoadingFailure;
  const silent = describeUnresponsiveNodes(state);
  if (silent === null) return null;
  return { kind: 'unavailable', message: `it would wait for ${silent}`, hint: null };
}

/** A read that somebody else has cancelled has failed for the plan, which would otherwise wait for it forever. */
const asFinal = <T>(result: ReadResult<T>): ReadResult<T> =>
  'problem' in result && result.problem.kind === 'cancelled'
    ? { problem: { ...result.problem, kind: 'other' } }
    : result;

export function createClusterSurveyReader(options: ClusterReaderOptions) {
  const { survey, cluster, channel, signal, onIdle } = options;
  const sources = createClusterFactSources(options);
  /** These facts could not be read yet. */
  const waiting = new Set<ClusterFactName>();
  let healthBlocker: Failure | null = null;

  function set<K extends ClusterFactName>(fact: K, result: ReadResult<ClusterFactValue<K>>): void {
    if (!signal.aborted) updateStore(survey, (state) => withClusterFact(state, fact, asFinal(result), Date.now()));
  }

  async function readHealth(controlPlanes: readonly string[]): Promise<void> {
    healthBlocker = findHealthCheckBlocker(cluster.getState());
    if (healthBlocker === servicesLoadingFailure) return;
    if (healthBlocker !== null)
      return set('health', { problem: { ...healthBlocker, message: `not run: ${healthBlocker.message}` } });
    const { health } = survey.getState().cluster;
    const isKnown = health.status !== 'loading' && !(health.status === 'ok' && !health.value.isOver);
    // The command is aborted if a node stops responding, because it would wait for that node.
    const nodeLost = new AbortController();
    const unsubscribe = cluster.subscribe((state) => describeUnresponsiveNodes(state) !== null && nodeLost.abort());
    const result = await runHealthWithFallback({
      follow: channel.follow,
      controlPlanes,
      command: () => buildHealthCommand(cluster.getState()),
      signal: AbortSignal.any([signal, nodeLost.signal]),
      onProgress(report) {
        // An earlier result, even a failure, stays until the new one is complete, so that a ready plan stays ready.
        if (!isKnown) set('health', { value: report });
      },
    });
    unsubscribe();
    if (nodeLost.signal.aborted && !signal.aborted) return readHealth(controlPlanes);
    if (result) set('health', result);
  }

  /** The job runs with the responding control planes. If there are none, it waits for one. */
  function createFactJob(
    fact: ClusterFactName,
    read: (controlPlanes: readonly string[]) => Promise<void>,
  ): CoalescingJob {
    const run = async (): Promise<void> => {
      const controlPlanes = selectControlPlanesToTry(cluster.getState());
      if (controlPlanes && controlPlanes.length > 0) return read(controlPlanes);
      waiting.add(fact);
      if (controlPlanes) set(fact, { problem: explainNoControlPlane(cluster.getState()) });
    };
    return createCoalescingJob(run, signal, onIdle);
  }

  const jobs: Readonly<Record<ClusterFactName, CoalescingJob>> = {
    clusterId: createFactJob('clusterId', async (controlPlanes) =>
      set('clusterId', await sources.clusterId(controlPlanes)),
    ),
    health: createFactJob('health', readHealth),
    kubernetes: createFactJob('kubernetes', async (controlPlanes) =>
      set('kubernetes', await sources.kubernetes(controlPlanes, options.kubeconfig)),
    ),
    apiServers: createFactJob('apiServers', async () =>
      set('apiServers', { value: await options.readApiServers(signal) }),
    ),
  };
  const programs = createCoalescingJob(
    async () => {
      await sources.readPrograms();
      void jobs.kubernetes.begin();
      void jobs.apiServers.begin();
    },
    signal,
    onIdle,
  );

  return {
    /** Starts the reads that were waiting for a responding control plane. */
    scan(): void {
      if (healthBlocker !== null && findHealthCheckBlocker(cluster.getState())?.message !== healthBlocker.message)
        void jobs.health.begin();
      if (waiting.size === 0) return;
      const controlPlanes = selectControlPlanesToTry(cluster.getState());
      if (controlPlanes === null) return;
      const isKnown = (fact: ClusterFactName): boolean => survey.getState().cluster[fact].status !== 'loading';
      for (const fact of [...waiting]) {
        if (controlPlanes.length === 0 && isKnown(fact)) continue;
        waiting.delete(fact);
        void jobs[fact].begin();
      }
    },
    /** Reads everything again, after the current read. */
    again(isHealthKept: boolean): void {
      void jobs.clusterId.begin();
      if (!isHealthKept) void jobs.health.begin();
      // This reads talosctl's version first, because the kubeconfig command depends on it.
      void programs.begin();
    },
    /** Reads only these facts again, and resolves when that has finished. */
    async readAgain(facts: readonly ClusterFactName[]): Promise<void> {
      // How the kubeconfig is read depends on the version of talosctl.
      await programs.whenIdle();
      await Promise.all(facts.map((fact) => jobs[fact].begin()));
    },
    /** Returns the labels of the reads that have not finished. */
    listPending: (): readonly string[] => listPendingReads({ ...jobs, programs }, survey.getState().cluster),
    isComplete(): boolean {
      // The survey is incomplete until it is known whether a control plane responds.
      if (waiting.size > 0 && selectControlPlanesToTry(cluster.getState())?.length !== 0) return false;
      return listPendingReads({ ...jobs, programs }, survey.getState().cluster).length === 0;
    },
  };
}
