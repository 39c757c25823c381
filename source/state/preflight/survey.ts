import pLimit from 'p-limit';
import { minuteMs } from '../../domain/base/duration.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { getLastValue, loadingState } from '../../domain/base/loaded.ts';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import { dateFinding } from '../../domain/preflight/dated-findings.ts';
import { chooseInstallerNamespace } from '../../domain/preflight/installer-namespace.ts';
import type { RecordedHistory } from '../../domain/preflight/survey.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { isSafeImageName } from '../../talosctl/run-client.ts';
import type { ChangeGate } from '../change-gate.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { runWithTimeout } from '../pause.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { type ApiServerReader, createClusterSurveyReader, createCoalescingJob } from './cluster-reader.ts';
import {
  createClusterFactSources,
  type KubernetesReportReader,
  type TalosctlVersionReader,
} from './cluster-sources.ts';
import { type KeptKubeconfig, keepKubeconfig } from './kept-kubeconfig.ts';
import { createLeaseReader } from './lease-reader.ts';
import { createNodeSurveyReader, type NodeReaderOptions } from './node-reader.ts';
import { type ClusterFactName, type SurveyStore, withImagePull } from './survey-store.ts';

/** The number is limited because the nodes share the connection to the registry. */
const maxConcurrentPulls = 8;
const pullTimeoutMs = 15 * minuteMs;

/** `images` maps each node's address to the image that it should pull. */
type ImagePuller = (
  images: Readonly<Record<string, string>>,
  pullOptions?: {
    /** If true, images that were pulled before are pulled again, because Talos removes unused ones. */
    readonly isAgain?: boolean;
    /** Stops these pulls, which then count as failed. */
    readonly signal?: AbortSignal;
  },
) => void;

interface ImagePullerOptions extends Pick<NodeReaderOptions, 'survey' | 'cluster' | 'client' | 'channel' | 'signal'> {
  readonly isReadOnly: () => boolean;
}

/**
 * Pulls images ahead of time, to reveal wrong names or registry problems before any node goes down. Images that are
 * already pulled or being pulled are skipped.
 */
function createImagePuller(options: ImagePullerOptions): ImagePuller {
  const { survey, cluster, client, channel, isReadOnly, signal } = options;
  const limit = pLimit(maxConcurrentPulls);

  function fail(address: string, image: string, message: string): void {
    updateStore(survey, (state) => withImagePull(state, address, image, { state: 'failed', message }));
  }

  function isDone(address: string, image: string, isAgain: boolean): boolean {
    const before = survey.getState().pulls[address];
    if (before?.image !== image || before.pull.state === 'failed') return false;
    return before.pull.state === 'pulling' || !isAgain;
  }

  /** If another image has been requested in the meantime, this result is ignored. */
  const isRequested = (address: string, image: string): boolean => survey.getState().pulls[address]?.image === image;

  /** The default talosctl makes every pull. */
  function chooseNamespace(address: string) {
    const record = cluster.getState().nodes.byId[address];
    const [program] = survey.getState().cluster.programs;
    return record && program && chooseInstallerNamespace(survey.getState(), record, getLastValue(program.version));
  }

  async function pull(address: string, image: string, pullSignal: AbortSignal): Promise<void> {
    if (!isRequested(address, image)) return;
    const { values, errors } = await channel.readFromNodes(
      [address],
      (_, via) => client.pullImage(address, image, via, chooseNamespace(address)),
      {
        signal: pullSignal,
        timeoutMs: pullTimeoutMs,
      },
    );
    if (!isRequested(address, image)) return;
    if (values.has(address)) {
      updateStore(survey, (state) => withImagePull(state, address, image, { state: 'pulled', at: Date.now() }));
    } else fail(address, image, errors.get(address)?.message ?? 'talosctl reported nothing');
  }

  return (images, { isAgain = false, signal: until } = {}) => {
    const pullSignal = until ? AbortSignal.any([signal, until]) : signal;
    for (const [address, image] of Object.entries(images)) {
      if (isDone(address, image, isAgain)) continue;
      if (isReadOnly()) fail(address, image, 'refused: read only');
      else if (!isSafeImageName(image)) fail(address, image, 'refused: not a valid image name');
      else {
        updateStore(survey, (state) => withImagePull(state, address, image, { state: 'pulling' }));
        void limit(() => pull(address, image, pullSignal));
      }
    }
  };
}

/** Nodes that appear within this time are read together. */
const scanDebounceMs = 100;

/** Reads the extra data that an upgrade plan needs beyond the live view's, between `start` and `stop`. */
export interface SurveyReader {
  /** Reads everything, then any node that appears, returns or reboots. It does nothing if it is already running. */
  start(): void;
  /** Reads everything again. The known values stay until the new ones arrive. */
  refresh(): void;
  /**
   * Starts or refreshes the survey, and resolves when all data is fresh. It never resolves if it is stopped first.
   * @param isHealthKept - starts no `talosctl health`, but still waits for one that runs
   */
  readFresh(isHealthKept?: boolean): Promise<void>;
  /** Reads only these facts again, and resolves when that has finished. */
  readAgain(facts: readonly ClusterFactName[]): Promise<void>;
  /** Forgets what Kubernetes reported, because old pods would mislead a new plan. A running survey reads again. */
  forgetPods(reread?: 'pods' | 'everything'): void;
  /** Reads what talos-tui has recorded about the cluster again. It asks no node, and also works while stopped. */
  refreshPast(): void;
  /** Pulls the images on their nodes. This is refused if the cluster is read-only. */
  readonly pull: ImagePuller;
  /** Returns the admin kubeconfig, which must never be shown, logged or saved. `isFresh` fetches a new one. */
  readKubeconfig(controlPlanes: readonly string[], signal: AbortSignal, isFresh?: boolean): Promise<ReadResult<string>>;
  readonly doubtKubeconfig: KeptKubeconfig['doubt'];
  /** Returns the configured talosctl's version, reading it if necessary, or null if talosctl does not report it. */
  programVersion(signal: AbortSignal): Promise<string | null>;
  /** Ends all child processes. The data is retained, and `start` resumes reading. */
  stop(): void;
  /** Returns whether everything has been read from the responding nodes. */
  isComplete(): boolean;
  /** Resolves when the survey is complete. It never resolves if the survey is stopped first. */
  whenComplete(): Promise<void>;
  /** Names the nodes and the cluster-wide reads that the survey is still waiting for. */
  listPending(): readonly string[];
}

export interface SurveyReaderOptions {
  readonly survey: SurveyStore;
  readonly cluster: ClusterStore;
  readonly client: TalosClient;
  readonly channel: Pick<FailoverChannel, 'readFromNodes' | 'follow'>;
  readonly readProgramVersion: TalosctlVersionReader;
  readonly readKubernetes: KubernetesReportReader;
  readonly readApiServers: ApiServerReader;
  readonly findLeaseHolder?: ChangeGate['findHolder'];
  readonly readPast?: () => RecordedHistory;
  readonly readDiagnosis?: (signal: AbortSignal) => Promise<readonly DoctorFinding[]>;
}

/** The doctor makes some 30 calls, which a quick run need not repeat for every node. */
const maxDiagnosisAgeMs = 5 * minuteMs;

/** A session lasts from one `start` to the next `stop`. */
interface SurveySession {
  /** Unless `isForced`, it keeps what lasts for a boot, and a diagnosis that is recent or would burden the cluster. */
  readonly again: (isForced?: boolean, isHealthKept?: boolean) => void;
  readonly readAgain: SurveyReader['readAgain'];
  readonly pull: SurveyReader['pull'];
  readonly stop: () => void;
  readonly isComplete: () => boolean;
  readonly listPending: SurveyReader['listPending'];
}

function startSurveySession(
  options: SurveyReaderOptions,
  kubeconfig: KeptKubeconfig,
  onChange: () => void,
): SurveySession {
  const { survey, cluster } = options;
  const abort = new AbortController();
  const parts = { ...options, signal: abort.signal, onIdle: onChange };
  const nodes = createNodeSurveyReader(parts);
  const clusterReader = createClusterSurveyReader({ ...parts, kubeconfig });
  const lease = createLeaseReader(parts);
  let diagnosedAt = Number.NEGATIVE_INFINITY;
  async function diagnose(): Promise<void> {
    if (!options.readDiagnosis) return;
    updateStore(survey, (state) => ({ diagnosed: null, ...state }));
    const findings = await options.readDiagnosis(abort.signal);
    diagnosedAt = Date.now();
    const diagnosed = findings.map((finding) => dateFinding(finding, cluster.getState().nodes.byId, diagnosedAt));
    if (!abort.signal.aborted) updateStore(survey, (state) => ({ ...state, diagnosed }));
  }
  const doctor = createCoalescingJob(diagnose, abort.signal, onChange);
  let timer: NodeJS.Timeout | null = null;
  const scan = (): void => {
    timer = null;
    nodes.scan();
    clusterReader.scan();
    lease.scan();
    onChange();
  };
  const unsubscribe = cluster.subscribe(() => {
    timer ??= setTimeout(scan, scanDebounceMs);
  });
  return {
    again(isForced = false, isHealthKept = false) {
      nodes.again(!isForced);
      clusterReader.again(isHealthKept);
      lease.again();
      const isDue = survey.getState().diagnosed?.length || Date.now() - diagnosedAt > maxDiagnosisAgeMs;
      if (isForced || (isDue && cluster.getState().allowance.background)) void doctor.begin();
    },
    readAgain: clusterReader.readAgain,
    pull: createImagePuller({ ...parts, survey, isReadOnly: () => cluster.getState().readOnly }),
    stop() {
      clearTimeout(timer ?? undefined);
      unsubscribe();
      abort.abort();
    },
    isComplete: () => nodes.isComplete() && clusterReader.isComplete() && !doctor.isBusy() && !lease.isBusy(),
    listPending: () => [
      ...nodes.listPending(),
      ...clusterReader.listPending(),
      ...(doctor.isBusy() ? ['the doctor'] : []),
      ...(lease.isBusy() ? ['the lease'] : []),
    ],
  };
}

export function createSurveyReader(options: SurveyReaderOptions): SurveyReader {
  let session: SurveySession | null = null;
  const kubeconfig = keepKubeconfig((controlPlanes, signal) =>
    createClusterFactSources({ ...options, signal }).kubeconfig(controlPlanes),
  );
  const listeners = new Set<() => void>();

  const isComplete = (): boolean => session?.isComplete() ?? false;
  function notifyIfComplete(): void {
    if (listeners.size === 0 || !isComplete()) return;
    const waiting = [...listeners];
    listeners.clear();
    for (const resolve of waiting) resolve();
  }

  function start(): void {
    if (session) return;
    session = startSurveySession(options, kubeconfig, notifyIfComplete);
    session.again(true);
  }

  function whenComplete(): Promise<void> {
    return new Promise((resolve) => {
      listeners.add(resolve);
      notifyIfComplete();
    });
  }

  return {
    start,
    refresh: () => session?.again(true),
    readFresh(isHealthKept) {
      if (session) session.again(false, isHealthKept);
      else start();
      return whenComplete();
    },
    async readAgain(facts) {
      start();
      await session?.readAgain(facts);
    },
    forgetPods(reread = 'pods') {
      const hasPods = options.survey.getState().cluster.kubernetes.status !== 'loading';
      if (hasPods)
        updateStore(options.survey, (state) => ({ ...state, cluster: { ...state.cluster, kubernetes: loadingState } }));
      if (reread === 'everything') session?.again(true);
      else if (hasPods) void session?.readAgain(['kubernetes']);
    },
    refreshPast() {
      const past = options.readPast?.();
      if (past) updateStore(options.survey, (state) => ({ ...state, past }));
    },
    pull: (images, pullOptions) => session?.pull(images, pullOptions),
    readKubeconfig(controlPlanes, signal, isFresh) {
      if (isFresh) kubeconfig.forget();
      return kubeconfig.read(controlPlanes, signal);
    },
    doubtKubeconfig: kubeconfig.doubt,
    async programVersion(signal) {
      const known = (): string | null => {
        const [program] = options.survey.getState().cluster.programs;
        return program ? getLastValue(program.version) : null;
      };
      if (known() === null) await createClusterFactSources({ ...options, signal }).readPrograms();
      return known();
    },
    stop() {
      session?.stop();
      session = null;
    },
    isComplete,
    whenComplete,
    listPending: () => session?.listPending() ?? [],
  };
}

/** Returns false if the survey is not complete within `deadlineMs`. The store then holds partial data. */
export async function waitForCompleteSurvey(
  reader: SurveyReader,
  deadlineMs: number | (() => number),
): Promise<boolean> {
  return (
    (await runWithTimeout(deadlineMs, new AbortController().signal, () => reader.whenComplete().then(() => reader))) !==
    null
  );
}
