import { awaitingBootstrapMessage, formatBootstrapHint, isAwaitingBootstrap } from '../../domain/bootstrap.ts';
import type { Failure } from '../../domain/failure.ts';
import { getNodeRole } from '../../domain/node.ts';
import type { ApiServerStatus } from '../../domain/preflight/survey.ts';
import type { Channel } from '../channel.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import {
  type ClusterSourcesOptions,
  createClusterSources,
  explainNoControlPlane,
  selectControlPlanesToTry,
  silentNodes,
} from './cluster-sources.ts';
import { attemptHealth } from './health-attempts.ts';
import { healthCommand } from './health-run.ts';
import { type ClusterFact, type ClusterValue, type Result, updateSurvey, withClusterFact } from './survey-store.ts';

/** A task that never runs concurrently with itself. A request during a run causes one more run afterwards. */
interface Job {
  /** Requests a run, and resolves when the job is idle again. */
  begin(): Promise<void>;
  isBusy(): boolean;
  whenIdle(): Promise<void>;
}

function createJob(run: () => Promise<void>, signal: AbortSignal, onIdle: () => void): Job {
  let isBusy = false;
  let isWanted = false;
  let working = Promise.resolve();

  async function work(): Promise<void> {
    isBusy = true;
    while (isWanted && !signal.aborted) {
      isWanted = false;
      await run();
    }
    isBusy = false;
    onIdle();
  }

  return {
    begin() {
      isWanted = true;
      if (!isBusy) working = work();
      return working;
    },
    isBusy: () => isBusy,
    whenIdle: () => working,
  };
}

export type ReadApiServers = (signal: AbortSignal) => Promise<readonly ApiServerStatus[]>;

interface ClusterReaderOptions extends ClusterSourcesOptions {
  readonly cluster: ClusterStore;
  readonly channel: Pick<Channel, 'readFromNodes' | 'follow'>;
  readonly readApiServers: ReadApiServers;
  readonly onIdle: () => void;
}

/** Reads the survey facts that concern the whole cluster. */
interface ClusterReader {
  /** Starts the reads that were waiting for a responding control plane. */
  scan(): void;
  /** Reads everything again, after the current read. */
  again(): void;
  /** Reads only these facts again, and resolves when that has finished. */
  readAgain(facts: readonly ClusterFact[]): Promise<void>;
  isComplete(): boolean;
}

const beingRead: Failure = { kind: 'unavailable', message: 'still reading the services', hint: null };

/** Returns true while a responding control plane has not reported its services, as etcd may await a bootstrap. */
function isOpen(state: ClusterState): boolean {
  return selectNodes(state.nodes).some(
    (node) =>
      getNodeRole(node) === 'controlplane' &&
      node.contact.state === 'answering' &&
      node.facts.services.status === 'loading',
  );
}

/** Returns a reason to skip `talosctl health` if it would only wait until its timeout. */
function findHealthCheckBlocker(state: ClusterState): Failure | null {
  if (isAwaitingBootstrap(selectNodes(state.nodes))) {
    return { kind: 'unavailable', message: `not run: ${awaitingBootstrapMessage}`, hint: formatBootstrapHint() };
  }
  if (isOpen(state)) return beingRead;
  const silent = silentNodes(state);
  if (silent === null) return null;
  return { kind: 'unavailable', message: `not run, because it would wait for ${silent}`, hint: null };
}

export function createClusterReader(options: ClusterReaderOptions): ClusterReader {
  const { survey, cluster, channel, signal, onIdle } = options;
  const sources = createClusterSources(options);
  /** These facts could not be read yet. */
  const waiting = new Set<ClusterFact>();
  let putOff: Failure | null = null;

  function set<K extends ClusterFact>(fact: K, result: Result<ClusterValue<K>>): void {
    if (!signal.aborted) updateSurvey(survey, (state) => withClusterFact(state, fact, result, Date.now()));
  }

  async function readHealth(controlPlanes: readonly string[]): Promise<void> {
    putOff = findHealthCheckBlocker(cluster.getState());
    if (putOff === beingRead) return;
    if (putOff !== null) return set('health', { problem: putOff });
    const { health } = survey.getState().cluster;
    const isKnown = health.status !== 'loading' && !(health.status === 'ok' && !health.value.isOver);
    // The command is aborted if a node stops responding, because it would wait for that node.
    const lostOne = new AbortController();
    const unsubscribe = cluster.subscribe((state) => silentNodes(state) !== null && lostOne.abort());
    const result = await attemptHealth({
      follow: channel.follow,
      controlPlanes,
      command: () => healthCommand(cluster.getState()),
      signal: AbortSignal.any([signal, lostOne.signal]),
      onProgress(report) {
        // An earlier result, even a failure, stays until the new one is complete, so that a ready plan stays ready.
        if (!isKnown) set('health', { value: report });
      },
    });
    unsubscribe();
    if (lostOne.signal.aborted && !signal.aborted) return readHealth(controlPlanes);
    if (result) set('health', result);
  }

  /** The job runs with the responding control planes. If there are none, it waits for one. */
  function clusterJob(fact: ClusterFact, read: (controlPlanes: readonly string[]) => Promise<void>): Job {
    const run = async (): Promise<void> => {
      const controlPlanes = selectControlPlanesToTry(cluster.getState());
      if (controlPlanes && controlPlanes.length > 0) return read(controlPlanes);
      waiting.add(fact);
      if (controlPlanes) set(fact, { problem: explainNoControlPlane(cluster.getState()) });
    };
    return createJob(run, signal, onIdle);
  }

  const jobs: Readonly<Record<ClusterFact, Job>> = {
    clusterId: clusterJob('clusterId', async (controlPlanes) =>
      set('clusterId', await sources.clusterId(controlPlanes)),
    ),
    health: clusterJob('health', readHealth),
    kubernetes: clusterJob('kubernetes', async (controlPlanes) =>
      set('kubernetes', await sources.kubernetes(controlPlanes)),
    ),
    apiServers: clusterJob('apiServers', async () =>
      set('apiServers', { value: await options.readApiServers(signal) }),
    ),
  };
  const programs = createJob(
    async () => {
      await sources.readPrograms();
      void jobs.kubernetes.begin();
      void jobs.apiServers.begin();
    },
    signal,
    onIdle,
  );

  return {
    scan() {
      if (putOff !== null && findHealthCheckBlocker(cluster.getState())?.message !== putOff.message)
        void jobs.health.begin();
      if (waiting.size === 0) return;
      const controlPlanes = selectControlPlanesToTry(cluster.getState());
      if (controlPlanes === null) return;
      const isKnown = (fact: ClusterFact): boolean => survey.getState().cluster[fact].status !== 'loading';
      for (const fact of [...waiting]) {
        if (controlPlanes.length === 0 && isKnown(fact)) continue;
        waiting.delete(fact);
        void jobs[fact].begin();
      }
    },
    again() {
      void jobs.clusterId.begin();
      void jobs.health.begin();
      // This reads talosctl's version first, because the kubeconfig command depends on it.
      void programs.begin();
    },
    async readAgain(facts) {
      // How the kubeconfig is read depends on the version of talosctl.
      await programs.whenIdle();
      await Promise.all(facts.map((fact) => jobs[fact].begin()));
    },
    isComplete() {
      // The survey is incomplete until it is known whether a control plane responds.
      if (waiting.size > 0 && selectControlPlanesToTry(cluster.getState())?.length !== 0) return false;
      const { clusterId, health, kubernetes, apiServers } = survey.getState().cluster;
      const isBusy = [programs, ...Object.values(jobs)].some((job) => job.isBusy());
      return !isBusy && [clusterId, health, kubernetes, apiServers].every(({ status }) => status !== 'loading');
    },
  };
}
