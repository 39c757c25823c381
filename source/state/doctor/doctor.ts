import { createStore } from 'zustand/vanilla';
import { loadingState, withError } from '../../domain/base/loaded.ts';
import type { PastChange } from '../../domain/cluster/history/history.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { collectFindings } from '../../domain/doctor/finding.ts';
import type { JobTests } from '../../domain/doctor/jobs/job-tests.ts';
import { listNetworksToCompare, type PodNetworkTest } from '../../domain/doctor/jobs/pod-network.ts';
import { isComponentFinding, type KubernetesRollback } from '../../domain/doctor/kubernetes/kubernetes.ts';
import { maxStopAgeMs } from '../../domain/doctor/machine/unexpected-stops.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import { getReadingTerms } from '../../talosctl/readings/table.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import { isClusterFullyRead, stretchInterval, waitUntilFullyRead } from '../fully-read.ts';
import { followPastChanges } from '../past-changes.ts';
import { abortableDelay, waitForState } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import { type ReadTabsOptions, readTabs } from '../tabs/read-tabs.ts';
import { emptyTabsState, getPartKey } from '../tabs/tab-store.ts';
import {
  type DoctorPartRequest,
  planFirstPass,
  planNetworkComparison,
  planPeerComparison,
  planSecondPass,
  readEvidenceLogs,
  toLogRequest,
  withoutStaleContainerLogs,
} from './part-requests.ts';
import {
  type DoctorState,
  type DoctorStore,
  publishDoctorProblems,
  selectDiagnosedNodes,
  selectDiagnosis,
  selectLacksDevice,
  selectLogsToRead,
} from './select-diagnosis.ts';
import type { CollectedReport, PodSpecReader, ShareSubject } from './share-reads.ts';
import { collectReport } from './share-reads.ts';
import { readSilentMachines, type SilentMachineReaders } from './silent-machines.ts';

export interface DoctorController {
  readonly store: DoctorStore;
  /** Reads now and then periodically, until it is stopped. */
  start(): void;
  /** Call this when the page closes. Reading continues less often while problems remain that only the doctor detects. */
  close(): void;
  stop(): void;
  read(signal: AbortSignal): Promise<void>;
  /** After `read`, reads what a report to share adds. */
  collect(subject: ShareSubject, readPodSpec: PodSpecReader, signal: AbortSignal): Promise<CollectedReport>;
}

export interface DoctorOptions extends Pick<ReadTabsOptions, 'client' | 'readFromNodes' | 'now'>, SilentMachineReaders {
  /** @throws AppError if Kubernetes cannot be reached. */
  readonly readWarnings: (signal: AbortSignal) => Promise<readonly PodWarning[]>;
  readonly readChanges: () => readonly PastChange[];
  /** Reads this program's journals to find out how to revert an upgrade. */
  readonly readRollback: (signal: AbortSignal) => Promise<KubernetesRollback | null>;
  /** Adds to the cluster's state who upgrades or has upgraded the nodes. */
  readonly readUpgrades?: () => Promise<void>;
  readonly readUnexpectedBoots?: (since: number, signal: AbortSignal) => Promise<DoctorState['stops']>;
  /** Updates the API servers' status from the first pass. Only `read` needs this, as a live view refreshes it itself. */
  readonly checkApiServers?: (firstPass: Promise<DoctorState['nodes']>) => Promise<void>;
  readonly testPodNetwork?: (read: DoctorState, signal: AbortSignal) => Promise<PodNetworkTest>;
  readonly testJobs?: (read: DoctorState, signal: AbortSignal) => Promise<JobTests>;
  /** Reads what this computer has recorded: the timeline's events, and the latest run into the cluster's state. */
  readonly readRecords?: () => Required<Pick<DoctorState, 'machineEvents'>>;
  /** Reads the user's folder, without running any of its programs. It does not throw. */
  readonly readFolderSettings?: (
    addresses: readonly string[],
    signal: AbortSignal,
  ) => Promise<NonNullable<DoctorState['folderSettings']>>;
  /** Also reads the configurations that give leads. A plan needs none. */
  readonly comparesPeers?: boolean;
  readonly muted: readonly string[];
}

/** The refresh intervals while the doctor's page is open and while it is closed. The live view refreshes itself. */
const refreshIntervalsMs = { open: 60_000, closed: 120_000 };

/** After this timeout, the doctor reads only the nodes that respond. */
const firstResponseTimeoutMs = 10_000;

export const initialDoctorState: DoctorState = {
  nodes: new Map(),
  warnings: loadingState,
  insecureResponses: {},
  bareMachines: {},
  plannedMachines: [],
  changes: [],
  kubernetesRollback: null,
  stops: new Map(),
  muted: [],
  reading: null,
  readAt: null,
};

/** Other parts are read at the same time, so only this one is taken from the results. */
function mergeReadings(before: DoctorState['nodes'], results: DoctorState['nodes'], key: string): DoctorState['nodes'] {
  const merged = [...results].map(([address, result]) => {
    const known = before.get(address);
    const reading = result.readings[key];
    const others = known?.boot === result.boot ? known?.readings : result.readings;
    return [
      address,
      { ...result, readings: { ...others, ...(reading && { [key]: { ...reading, previous: null } }) } },
    ] as const;
  });
  return new Map([...before, ...merged]);
}

async function loadUnexpectedStops(options: DoctorOptions, store: DoctorStore, signal: AbortSignal): Promise<void> {
  const stops = await options.readUnexpectedBoots?.(options.now() - maxStopAgeMs, signal);
  if (stops && !signal.aborted) store.setState({ stops });
}

/** Returns what has to be read to compare the nodes that are cut off with their peers. */
async function loadPodNetwork(
  { cluster, testPodNetwork }: DoctorOptions,
  store: DoctorStore,
  signal: AbortSignal,
): Promise<readonly DoctorPartRequest[]> {
  const podNetwork = await testPodNetwork?.(store.getState(), signal);
  if (!podNetwork || signal.aborted) return [];
  store.setState({ podNetwork });
  const diagnosedNodes = selectDiagnosedNodes(cluster.getState(), store.getState());
  return planNetworkComparison(listNetworksToCompare({ diagnosedNodes, podNetwork }));
}

async function loadJobTests({ testJobs }: DoctorOptions, store: DoctorStore, signal: AbortSignal): Promise<void> {
  const jobTests = await testJobs?.(store.getState(), signal);
  if (jobTests && !signal.aborted) store.setState({ jobTests });
}

function loadRecords({ cluster, readRecords }: DoctorOptions, store: DoctorStore): void {
  const { groups, starting } = selectDiagnosis(cluster.getState(), store.getState());
  if (readRecords && groups.length + starting.length > 0) store.setState(readRecords());
}

async function loadFolderSettings(
  { cluster, readFolderSettings }: DoctorOptions,
  store: DoctorStore,
  signal: AbortSignal,
): Promise<void> {
  const { toLocate } = selectDiagnosis(cluster.getState(), store.getState());
  const folderSettings = toLocate.length > 0 && !signal.aborted && (await readFolderSettings?.(toLocate, signal));
  if (folderSettings && !signal.aborted) store.setState({ folderSettings });
}

async function loadPodWarnings(
  { readWarnings, now }: DoctorOptions,
  store: DoctorStore,
  signal: AbortSignal,
): Promise<void> {
  const warnings = await readWarnings(signal).then(
    (value) => ({ status: 'ok', value, at: now() }) as const,
    (error) =>
      signal.aborted
        ? loadingState
        : withError(store.getState().warnings, asAppErrorOrRethrow(error).toFailure(), now()),
  );
  if (!signal.aborted) store.setState({ warnings });
}

export function createDoctor(options: DoctorOptions): DoctorController {
  const { cluster, client, readFromNodes, muted, now } = options;
  const store = createStore<DoctorState>()(() => ({
    ...initialDoctorState,
    muted,
    ...(options.testJobs && { jobTests: { kind: 'pending' } }),
    ...(options.testPodNetwork && { podNetwork: { kind: 'pending' } }),
  }));

  async function readPart(
    [part, shouldRead = () => true, word]: DoctorPartRequest,
    signal: AbortSignal,
  ): Promise<void> {
    const all = selectNodes(cluster.getState().nodes);
    const known = store.getState().nodes;
    const nodes = all.filter(
      (node) =>
        node.contact.state === 'answering' &&
        shouldRead(node, { all, read: known.get(node.address) ?? emptyTabsState }),
    );
    if (signal.aborted || nodes.length === 0) return;
    store.setState({ reading: part });
    const args = word === undefined ? [] : [word];
    const queue = getReadingTerms(part).maxAgeMs === 0 ? { maxAgeMs: cluster.getState().allowance.sharedAgeMs } : {};
    const results = await readTabs(nodes, [{ part, args }], { client, readFromNodes, signal, now, queue }, known);
    if (!signal.aborted)
      store.setState({ nodes: mergeReadings(store.getState().nodes, results, getPartKey({ part, args })) });
  }

  async function readParts(parts: readonly DoctorPartRequest[], signal: AbortSignal): Promise<void> {
    await Promise.all(parts.map((one) => readPart(one, signal)));
  }

  /** The second pass reads what changed before a problem began, and only from the nodes that have a problem. */
  async function readSecondPass(signal: AbortSignal): Promise<void> {
    const { groups, checks } = selectDiagnosis(cluster.getState(), store.getState());
    const unhealthy = new Set(
      groups.flatMap(({ addresses, follows }) => [addresses, ...follows.map((one) => one.addresses)]).flat(),
    );
    const diagnosedNodes = selectDiagnosedNodes(cluster.getState(), store.getState());
    const lacksDevice = selectLacksDevice(cluster.getState(), store.getState());
    await readParts(planSecondPass(diagnosedNodes, unhealthy, lacksDevice), signal);
    if (signal.aborted || !collectFindings(checks).some(isComponentFinding)) return;
    store.setState({ kubernetesRollback: await options.readRollback(signal) });
  }

  async function readLogs(signal: AbortSignal): Promise<void> {
    const keys = await readEvidenceLogs(
      (round) => selectLogsToRead(cluster.getState(), store.getState(), round),
      (logs) => readParts(logs.map(toLogRequest), signal),
    );
    if (!signal.aborted) store.setState({ nodes: withoutStaleContainerLogs(store.getState().nodes, keys) });
  }

  async function read(signal: AbortSignal, check?: DoctorOptions['checkApiServers']): Promise<void> {
    store.setState({ changes: options.readChanges() });
    // The page may open before every machine has responded.
    await waitUntilFullyRead(cluster, firstResponseTimeoutMs, ({ nodes }) =>
      selectNodes(nodes).every((node) => node.contact.state === 'answering' || isUnresponsive(node)),
    );
    const first = readParts(planFirstPass(selectNodes(cluster.getState().nodes), now()), signal).then(
      () => store.getState().nodes,
    );
    const known = Promise.all([
      first,
      check?.(first),
      readSilentMachines(options, store, signal),
      loadPodWarnings(options, store, signal),
    ]);
    // Finding unexpected stops needs the boot times, which the live view may still be loading.
    const booted = isClusterFullyRead(cluster.getState()) ? Promise.resolve() : known;
    await Promise.all([
      known.then(() => Promise.all([readSecondPass(signal), readLogs(signal)])),
      known.then(async () => readParts(await loadPodNetwork(options, store, signal), signal)),
      known.then(options.readUpgrades),
      known.then(() => loadJobTests(options, store, signal)),
      booted.then(() => loadUnexpectedStops(options, store, signal)),
    ]);
    if (!signal.aborted) loadRecords(options, store);
    if (options.comparesPeers && cluster.getState().allowance.background) {
      await readParts(planPeerComparison(selectDiagnosis(cluster.getState(), store.getState()).toCompare), signal);
      await loadFolderSettings(options, store, signal);
    }
    if (signal.aborted) return;
    // The read is incomplete while any machine has neither responded nor failed, as it could have any problem.
    const isComplete = isClusterFullyRead(cluster.getState());
    store.setState({ reading: null, ...(isComplete && { readAt: now() }) });
  }

  return {
    store,
    read: (signal) => read(signal, options.checkApiServers),
    collect: (subject, readPodSpec, signal) =>
      collectReport(cluster, store, subject, (parts) => readParts(parts, signal), readPodSpec),
    ...scheduleReadings(options, store, read),
  };
}

function scheduleReadings(
  { cluster, readChanges }: DoctorOptions,
  store: DoctorStore,
  read: DoctorController['read'],
): Pick<DoctorController, 'start' | 'close' | 'stop'> {
  let running: AbortController | null = null;
  let stopPublishing: (() => void) | null = null;
  let stopFollowing: (() => void) | null = null;
  let isOpen = false;

  function stop(): void {
    running?.abort();
    running = null;
    stopPublishing?.();
    stopPublishing = null;
    stopFollowing?.();
    stopFollowing = null;
    store.setState({ reading: null });
  }

  function stopIfUnneeded(): void {
    if (!isOpen && !cluster.getState().diagnosed?.length) stop();
  }

  async function keepReading(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await read(signal);
      if (!signal.aborted) stopIfUnneeded();
      await abortableDelay(stretchInterval(cluster, refreshIntervalsMs[isOpen ? 'open' : 'closed']), signal);
      if (!isOpen) await waitForState(cluster, ({ allowance }) => allowance.background, signal);
    }
  }

  return {
    stop,
    start() {
      isOpen = true;
      running?.abort();
      running = new AbortController();
      // This subscribes first, so that no new boot is judged by the changes from before it.
      stopFollowing ??= followPastChanges(cluster, readChanges, (changes) => store.setState({ changes }));
      stopPublishing ??= publishDoctorProblems(cluster, store);
      void keepReading(running.signal);
    },
    close() {
      isOpen = false;
      // This also publishes what a reading in progress has found so far.
      store.setState({ reading: null });
      stopIfUnneeded();
    },
  };
}
