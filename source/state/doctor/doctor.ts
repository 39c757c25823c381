import { createStore } from 'zustand/vanilla';
import { loadingState, withError } from '../../domain/base/loaded.ts';
import type { PastChange } from '../../domain/cluster/history/history.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { isClusterProblem } from '../../domain/doctor/confirmation.ts';
import type { DoctorRead } from '../../domain/doctor/declaration.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { planNetworkComparison, planPeerComparison } from '../../domain/doctor/differences/of-peers.ts';
import { collectFindings } from '../../domain/doctor/finding.ts';
import type { JobTests } from '../../domain/doctor/jobs/job-tests.ts';
import type { PodNetworkTest } from '../../domain/doctor/jobs/pod-network.ts';
import { isComponentFinding, type KubernetesRollback } from '../../domain/doctor/kubernetes/kubernetes.ts';
import { maxEvidenceLogs, toLogRead } from '../../domain/doctor/logs/evidence-logs.ts';
import { maxStopAgeMs } from '../../domain/doctor/machine/unexpected-stops.ts';
import { maxSmallClusterSize } from '../../domain/doctor/node-filters.ts';
import { listUnscannedWorkers, planFirstPass, planSecondPass, planWorkerScan } from '../../domain/doctor/read-plan.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import { splitIntoChunks } from '../batches.ts';
import { isClusterFullyRead, waitUntilFullyRead } from '../fully-read.ts';
import { followPastChanges } from '../past-changes.ts';
import { selectNodes } from '../selectors.ts';
import { type ClaimReader, loadAppEvidence } from './app-evidence.ts';
import type { WorkloadHistoryReader } from './app-histories.ts';
import { loadHistories } from './app-histories.ts';
import { DoctorReader, type DoctorReadSources, type ReadScope, withoutWorkerReadings } from './doctor-reader.ts';
import {
  type DoctorState,
  type DoctorStore,
  prepareDiagnosis,
  selectDiagnosedNodes,
  selectDiagnosis,
  selectLogsToRead,
} from './select-diagnosis.ts';
import type { CollectedReport, PodSpecReader, ShareSubject } from './share-reads.ts';
import { collectReport } from './share-reads.ts';
import { readSilentMachines, type SilentMachineReaders } from './silent-machines.ts';

export interface DoctorReadScope extends ReadScope {
  /** Also reads the logs of a large cluster's workers that show no problem. */
  readonly scansWorkers?: boolean;
  /** Calls no pod and no webhook, like a read in the background. */
  readonly isPassive?: boolean;
}

export interface DoctorController {
  readonly store: DoctorStore;
  /** Reads all that the rules need, once. */
  read(signal: AbortSignal, scope?: DoctorReadScope): Promise<void>;
  readRequested(requests: readonly DoctorRead[], signal: AbortSignal, scope?: ReadScope): Promise<void>;
  /** Reads Kubernetes' events and pods again, which takes no talosctl. */
  readWarnings(signal: AbortSignal): Promise<void>;
  /** Reads what explains the failing applications. */
  readAppEvidence(signal: AbortSignal, scope: ReadScope): Promise<void>;
  /** Keeps the user's changes current, until the returned function is called. */
  followChanges(): () => void;
  /** After `read`, reads what a report to share adds. */
  collect(subject: ShareSubject, readPodSpec: PodSpecReader, signal: AbortSignal): Promise<CollectedReport>;
}

export interface DoctorOptions extends DoctorReadSources, SilentMachineReaders {
  /** @throws AppError if Kubernetes cannot be reached. */
  readonly readWarnings: (signal: AbortSignal) => Promise<readonly PodWarning[]>;
  /** Updates these machines' status in the feed, in case that has missed an event. */
  readonly readStatus?: (addresses: readonly string[], signal: AbortSignal) => Promise<void>;
  readonly readChanges: () => readonly PastChange[];
  /** Reads this program's journals to find out how to revert an upgrade. */
  readonly readRollback: (signal: AbortSignal) => Promise<KubernetesRollback | null>;
  /** Adds to the cluster's state who upgrades or has upgraded the nodes. */
  readonly readUpgrades?: () => Promise<void>;
  readonly readUnexpectedBoots?: (since: number, signal: AbortSignal) => Promise<DoctorState['stops']>;
  /** Updates the API servers' status from the first pass. A live view refreshes it itself. */
  readonly checkApiServers?: ((firstPass: Promise<DoctorState['nodes']>) => Promise<void>) | undefined;
  readonly testPodNetwork?: (read: DoctorState, signal: AbortSignal) => Promise<PodNetworkTest>;
  /** Without `makesCalls`, it only reads the objects. */
  readonly testJobs?: (read: DoctorState, signal: AbortSignal, makesCalls: boolean) => Promise<JobTests>;
  /** Reads what this computer has recorded: the timeline's events, and the latest run into the cluster's state. */
  readonly readRecords?: () => Required<Pick<DoctorState, 'machineEvents'>>;
  readonly noteFacts?: (read: readonly DiagnosedNode[]) => void;
  /** Reads the user's folder, without running any of its programs. It does not throw. */
  readonly readFolderSettings?: (
    addresses: readonly string[],
    signal: AbortSignal,
  ) => Promise<NonNullable<DoctorState['folderSettings']>>;
  /** Without this, failing applications are not examined. A plan does not need that. */
  readonly readClaims?: ClaimReader;
  readonly readHistory?: WorkloadHistoryReader;
  /** Also reads the configurations that give leads. A plan needs none. */
  readonly comparesPeers?: boolean;
  /** Each default boot entry takes a call, and a plan reads them for a check of its own. */
  readonly skipsDefaultEntries?: boolean;
  readonly mutedKinds: readonly string[];
}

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
  mutedKinds: [],
  nodeChecks: new Map(),
  readAt: null,
};

/** One read of all that the rules need. */
interface Examination {
  readonly options: DoctorOptions;
  readonly store: DoctorStore;
  readonly signal: AbortSignal;
  readonly scope: DoctorReadScope;
  readonly reader: DoctorReader;
  /** Counts the reads of the whole cluster. */
  readonly turn: number;
}

const isRoutine = ({ pace, addresses }: ReadScope): boolean => pace !== undefined && addresses === undefined;

const isPassive = (scope: DoctorReadScope): boolean => scope.isPassive ?? scope.pace !== undefined;

const diagnose = ({ options, store }: Examination) => selectDiagnosis(options.cluster.getState(), store.getState());

const listUnhealthyNodes = (examination: Examination): ReadonlySet<string> =>
  new Set(
    diagnose(examination).groups.flatMap(({ addresses, follows }) => [
      ...addresses,
      ...follows.flatMap((effect) => effect.addresses),
    ]),
  );

async function loadUnexpectedStops({ options, store, signal }: Examination): Promise<void> {
  const stops = await options.readUnexpectedBoots?.(options.now() - maxStopAgeMs, signal);
  if (stops && !signal.aborted) store.setState({ stops });
}

/** The background calls no pod, except to learn when a failure that the user's test has found is over. */
async function loadPodNetwork(examination: Examination): Promise<void> {
  const { options, store, signal, scope, reader } = examination;
  if (isPassive(scope) && !diagnose(examination).problems.some(({ name }) => name === 'pods-unreachable')) return;
  const podNetwork = await options.testPodNetwork?.(store.getState(), signal);
  if (!podNetwork || signal.aborted) return;
  store.setState({ podNetwork });
  const cutOff = diagnose(examination).groups.filter(({ cause }) => cause.name === 'pods-unreachable');
  await reader.read(planNetworkComparison(cutOff.flatMap(({ compared }) => compared)));
}

const hasFailedCall = (tests: JobTests | undefined): boolean =>
  tests?.kind === 'tested' && tests.targets.some(({ calls }) => calls.some(({ result }) => result.kind === 'failed'));

async function loadJobTests({ options, store, signal, scope }: Examination): Promise<void> {
  const makesCalls = !isPassive(scope) || hasFailedCall(store.getState().jobTests);
  const jobTests = await options.testJobs?.(store.getState(), signal, makesCalls);
  if (jobTests && !signal.aborted) store.setState({ jobTests });
}

async function loadApps({
  options,
  ...rest
}: Pick<Examination, 'options' | 'store' | 'signal' | 'reader'>): Promise<void> {
  const { cluster, readClaims, readHistory } = options;
  if (readClaims) await loadAppEvidence({ ...rest, cluster, readClaims, readHistory });
}

/** The way back from a DaemonSet's rollout is among its revisions. */
async function loadRollouts({
  options,
  store,
  signal,
}: Pick<Examination, 'options' | 'store' | 'signal'>): Promise<void> {
  const { cluster, readHistory } = options;
  const differences = selectDiagnosis(cluster.getState(), store.getState()).groups.flatMap(
    (group) => group.differences,
  );
  const keys = new Set(differences.flatMap(({ kind, key, isSuspect }) => (kind === 'rollout' && isSuspect ? key : [])));
  if (keys.size > 0) await loadHistories([...keys], { cluster, store, readHistory, signal });
}

function noteFacts({ options, store, scope }: Examination): void {
  const all = selectDiagnosedNodes(options.cluster.getState(), store.getState());
  options.noteFacts?.(all.filter(({ node }) => scope.addresses?.includes(node.address) ?? true));
}

/** Leads come from this computer's records, the peers' configurations and the user's folder. */
async function loadLeads(examination: Examination): Promise<void> {
  const { options, store, signal, scope, reader } = examination;
  noteFacts(examination);
  const { groups, starting } = diagnose(examination);
  if (options.readRecords && groups.length + starting.length > 0) store.setState(options.readRecords());
  if (!options.comparesPeers || !options.cluster.getState().allowance.background) return;
  await loadRollouts(examination);
  if (scope.pace && !groups.some(({ cause }) => isClusterProblem(cause))) return;
  await reader.read(planPeerComparison(diagnose(examination).toCompare));
  const { toLocate } = diagnose(examination);
  if (isRoutine(scope) || signal.aborted || toLocate.length === 0) return;
  const folderSettings = await options.readFolderSettings?.(toLocate, signal);
  if (folderSettings && !signal.aborted) store.setState({ folderSettings });
}

async function loadPodWarnings({
  options: { readWarnings, now },
  store,
  signal,
}: Pick<Examination, 'options' | 'store' | 'signal'>): Promise<void> {
  const warnings = await readWarnings(signal).then(
    (value) => ({ status: 'ok', value, at: now() }) as const,
    (error) =>
      signal.aborted
        ? loadingState
        : withError(store.getState().warnings, asAppErrorOrRethrow(error).toFailure(), now()),
  );
  if (!signal.aborted) store.setState({ warnings });
}

/** Logs are large, so a large cluster's workers are read in groups, and only some with a problem keep theirs. */
async function scanWorkers(examination: Examination): Promise<void> {
  const { options, store, signal, scope, reader } = examination;
  const { addresses, scansWorkers } = scope;
  if (!scansWorkers) return reader.read(addresses ? planWorkerScan(addresses.slice(0, maxSmallClusterSize)) : []);
  const workers = listUnscannedWorkers(selectNodes(options.cluster.getState().nodes)).filter(
    (address) => addresses?.includes(address) ?? true,
  );
  for (const group of splitIntoChunks(workers, maxSmallClusterSize)) {
    await reader.read(planWorkerScan(group));
    await prepareDiagnosis(options.cluster.getState(), store.getState());
    if (signal.aborted) return;
    const kept = [...listUnhealthyNodes(examination)].slice(0, 2 * maxSmallClusterSize);
    const nodes = new Map(store.getState().nodes);
    for (const [address, read] of nodes)
      if (group.includes(address) && !kept.includes(address)) nodes.set(address, withoutWorkerReadings(read));
    store.setState({ nodes });
  }
}

/** The second pass reads what changed before a problem began, and only from the nodes that have a problem. */
async function readSecondPass(examination: Examination): Promise<void> {
  const { options, store, signal, scope, reader, turn } = examination;
  const { checks } = diagnose(examination);
  const reads = planSecondPass({
    diagnosedNodes: selectDiagnosedNodes(options.cluster.getState(), store.getState()),
    unhealthy: listUnhealthyNodes(examination),
    machines: options.cluster.getState().kubernetesNodes,
    warnings: store.getState().warnings,
    routineTurn: isRoutine(scope) ? turn : null,
  });
  await reader.read(reads.filter(({ reading }) => !(options.skipsDefaultEntries && reading === 'defaultEntry')));
  if (signal.aborted || !collectFindings(checks).some(isComponentFinding)) return;
  store.setState({ kubernetesRollback: await options.readRollback(signal) });
}

/** A finding's next log is read only if the earlier ones had no error. */
async function readLogs({ options, store, reader }: Examination): Promise<void> {
  for (let attempt = 0; attempt < maxEvidenceLogs; attempt += 1)
    await reader.read(selectLogsToRead(options.cluster.getState(), store.getState(), attempt).map(toLogRead));
}

async function examine(examination: Examination): Promise<void> {
  const { options, store, signal, scope, reader } = examination;
  const { cluster, now } = options;
  store.setState({ changes: options.readChanges() });
  // The page may open before every machine has responded.
  await waitUntilFullyRead(cluster, firstResponseTimeoutMs, ({ nodes }) =>
    selectNodes(nodes).every((node) => node.contact.state === 'answering' || isUnresponsive(node)),
  );
  if (scope.addresses) await options.readStatus?.(scope.addresses, signal);
  if (signal.aborted) return;
  const first = reader
    .read(planFirstPass(selectNodes(cluster.getState().nodes), now()))
    .then(() => store.getState().nodes);
  const known = Promise.all([
    first.then(() => scanWorkers(examination)),
    options.checkApiServers?.(first),
    !isRoutine(scope) && readSilentMachines(options, store, signal),
    loadPodWarnings(examination),
  ]);
  const runAfter = (earlier: Promise<unknown>, step: (examination: Examination) => unknown) =>
    earlier.then(() => signal.aborted || step(examination));
  // Finding unexpected stops needs the boot times, which the live view may still be loading.
  const booted = isClusterFullyRead(cluster.getState()) ? Promise.resolve() : known;
  await Promise.all([
    ...[readSecondPass, readLogs, loadApps, loadPodNetwork, loadJobTests].map((step) => runAfter(known, step)),
    !scope.pace && known.then(options.readUpgrades),
    runAfter(booted, loadUnexpectedStops),
  ]);
  if (!signal.aborted) await loadLeads(examination);
  if (signal.aborted) return;
  const scanned = scope.scansWorkers ? scope.addresses : scope.addresses?.slice(0, maxSmallClusterSize);
  reader.saveNodeChecks(scanned ?? cluster.getState().nodes.ids);
  if (scope.addresses) return;
  reader.dropUnrequested();
  // The read is incomplete while any machine has neither responded nor failed, as it could have any problem.
  if (isClusterFullyRead(cluster.getState())) store.setState({ readAt: now() });
}

export function createDoctor(options: DoctorOptions): DoctorController {
  const store = createStore<DoctorState>()(() => ({
    ...initialDoctorState,
    mutedKinds: options.mutedKinds,
    ...(options.testJobs && { jobTests: { kind: 'pending' } }),
    ...(options.testPodNetwork && { podNetwork: { kind: 'pending' } }),
  }));
  let turn = 0;
  const readRequested: DoctorController['readRequested'] = (requests, signal, scope) =>
    new DoctorReader(options, store, signal, scope).read(requests);
  return {
    store,
    read(signal, scope = {}) {
      if (!scope.addresses) turn += 1;
      return examine({ options, store, signal, scope, turn, reader: new DoctorReader(options, store, signal, scope) });
    },
    readRequested,
    readWarnings: (signal) => loadPodWarnings({ options, store, signal }),
    async readAppEvidence(signal, scope) {
      const reader = new DoctorReader(options, store, signal, scope);
      await Promise.all([loadPodWarnings({ options, store, signal }), loadApps({ options, store, signal, reader })]);
      await loadRollouts({ options, store, signal });
    },
    followChanges: () =>
      followPastChanges(options.cluster, options.readChanges, (changes) => store.setState({ changes })),
    collect: (subject, readPodSpec, signal) =>
      collectReport(options.cluster, store, subject, (requests) => readRequested(requests, signal), readPodSpec),
  };
}
