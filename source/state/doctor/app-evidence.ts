import { getCurrentApps, listProblemApps } from '../../domain/apps/summary.ts';
import type { AppPod, VolumeClaim } from '../../domain/apps/types.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { collectFindings, getPodVolume } from '../../domain/doctor/finding.ts';
import { toLogRead } from '../../domain/doctor/logs/evidence-logs.ts';
import { failedLookupPattern, listDnsHosts, listDnsLogs } from '../../domain/doctor/logs/host-dns.ts';
import { findKeyErrorLines } from '../../domain/doctor/logs/log-errors.ts';
import { onlyFrom } from '../../domain/doctor/node-filters.ts';
import { findFailingPod, splitPodId } from '../../domain/doctor/pods/app-facts.ts';
import { findVolumeUser } from '../../domain/doctor/pods/full-volumes.ts';
import { hasContainerHash, isSafeLogName } from '../../domain/logs/source.ts';
import type { ClusterState } from '../cluster.ts';
import { abortableDelay, waitForState } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { loadHistories, type WorkloadHistoryReader } from './app-histories.ts';
import { canReadInBackground } from './background-pace.ts';
import type { DoctorReader } from './doctor-reader.ts';
import { createReadingLookup, type DoctorStore, selectDiagnosedNodes, selectDiagnosis } from './select-diagnosis.ts';

/** Resolves to null if the claims cannot be read. */
export type ClaimReader = (
  namespaces: readonly string[],
  signal: AbortSignal,
) => Promise<readonly VolumeClaim[] | null>;

interface AppEvidenceSources {
  readonly cluster: ClusterStore;
  readonly store: DoctorStore;
  readonly reader: DoctorReader;
  readonly readClaims: ClaimReader;
  readonly readHistory?: WorkloadHistoryReader | undefined;
  readonly signal: AbortSignal;
}

/** If more applications fail at once, they usually share a cause, and the screen explains only one. */
const maxExplainedApps = 5;

const listPodsToExplain = (state: ClusterState): readonly AppPod[] =>
  listProblemApps(state)
    .flatMap((app) => findFailingPod(app) ?? [])
    .slice(0, maxExplainedApps);

const listCrashedJobPods = ({ crashedJobPods = [] }: ClusterState): readonly AppPod[] => crashedJobPods;

async function loadClaims({ cluster, store, readClaims, signal }: AppEvidenceSources): Promise<void> {
  const state = cluster.getState();
  const withFullVolume = collectFindings(selectDiagnosis(state, store.getState()).checks).flatMap((finding) => {
    const volume = getPodVolume(finding);
    return (volume && findVolumeUser(volume, getCurrentApps(state))?.pod) ?? [];
  });
  const pods = [...withFullVolume.slice(0, maxExplainedApps), ...listPodsToExplain(state)].filter(
    ({ claims }) => claims,
  );
  if (pods.length === 0) return;
  const claims = await readClaims([...new Set(pods.map((pod) => splitPodId(pod).namespace))], signal);
  if (claims && !signal.aborted) store.setState({ claims });
}

/** Reads the log once for each crash. Until it shows an error, those of the crash before stand in. */
async function loadPodErrors(pod: AppPod, { cluster, store, reader, signal }: AppEvidenceSources): Promise<void> {
  const container = pod.crash?.container;
  const id = `${pod.id}:${container}`;
  const host = selectNodes(cluster.getState().nodes).find((node) => getKubernetesName(node) === pod.node);
  if (pod.isLeaving || !container || !host || !hasContainerHash(id) || !isSafeLogName(id)) return;
  if (container === store.getState().crashErrors?.get(pod.id)?.container) return;
  await reader.read([{ reading: 'containerLog', argument: id, from: onlyFrom([host.address]) }]);
  // Another load may have stored errors during the read.
  const { nodes, crashErrors } = store.getState();
  const log = getLastValue(createReadingLookup(nodes.get(host.address))('containerLog', id));
  if (!log || signal.aborted) return;
  const found = findKeyErrorLines(log, { now: cluster.getState().clock, hasExited: true });
  const lines = found.length > 0 ? found : (crashErrors?.get(pod.id)?.lines ?? []);
  store.setState({ crashErrors: new Map(crashErrors).set(pod.id, { container, lines }) });
}

/** What was read stays while its application fails, even if another pod is examined now. */
function dropOldCrashErrors({ cluster, store }: AppEvidenceSources): void {
  const state = cluster.getState();
  const ofApps = listProblemApps(state).flatMap(({ pods, failedPod }) => (failedPod ? [...pods, failedPod] : pods));
  const failing = new Set([...ofApps, ...listCrashedJobPods(state)].map(({ id }) => id));
  const known = [...(store.getState().crashErrors ?? [])];
  const kept = known.filter(([id]) => failing.has(id));
  if (kept.length < known.length) store.setState({ crashErrors: new Map(kept) });
}

/** A pod that cannot look up a name has asked CoreDNS, whose log says why. The rounds skip that log soon after a boot. */
async function loadDnsLogs({ cluster, store, reader }: AppEvidenceSources): Promise<void> {
  const errors = [...(store.getState().crashErrors?.values() ?? [])].flatMap(({ lines }) => lines);
  if (!errors.some((error) => failedLookupPattern.test(error))) return;
  const hosts = listDnsHosts(getCurrentApps(cluster.getState()));
  const addresses = selectNodes(cluster.getState().nodes)
    .filter((node) => hosts.includes(getKubernetesName(node) ?? ''))
    .map(({ address }) => address);
  await reader.read([
    { reading: 'pods', from: onlyFrom(addresses) },
    { reading: 'kernelLog', from: onlyFrom(addresses) },
  ]);
  const diagnosedNodes = selectDiagnosedNodes(cluster.getState(), store.getState());
  await reader.read(listDnsLogs(diagnosedNodes.filter(({ node }) => addresses.includes(node.address))).map(toLogRead));
}

async function loadCrashErrors(sources: AppEvidenceSources): Promise<void> {
  const state = sources.cluster.getState();
  for (const pod of [...listCrashedJobPods(state), ...listPodsToExplain(state)]) await loadPodErrors(pod, sources);
  if (sources.signal.aborted) return;
  dropOldCrashErrors(sources);
  await loadDnsLogs(sources);
}

/** Reads the claims, crash logs and changes of failing applications. It reads nothing while they all work. */
export async function loadAppEvidence(sources: AppEvidenceSources): Promise<void> {
  const apps = listProblemApps(sources.cluster.getState()).slice(0, maxExplainedApps);
  await Promise.all([
    loadClaims(sources),
    loadCrashErrors(sources),
    loadHistories(
      apps.map(({ key }) => key),
      sources,
    ),
  ]);
}

/** Changes when another application fails, or a pod is replaced or crashes again. */
const listFailureKeys = (state: ClusterState): readonly string[] => [
  ...listCrashedJobPods(state).map(({ uid, crash }) => `${uid} ${crash?.container}`),
  ...listProblemApps(state)
    .slice(0, maxExplainedApps)
    .map((app) => {
      const pod = findFailingPod(app);
      return `${app.key} ${pod?.uid} ${pod?.crash?.container}`;
    }),
];

const minReadIntervalMs = 15_000;

/** Calls `read` for each new failure of an application, because the next round may be minutes away. */
export async function followAppFailures(
  cluster: ClusterStore,
  read: () => Promise<unknown>,
  signal: AbortSignal,
): Promise<void> {
  let known: readonly string[] = [];
  const hasNews = (state: ClusterState): boolean =>
    canReadInBackground(state) && listFailureKeys(state).some((key) => !known.includes(key));
  while (!signal.aborted) {
    await waitForState(cluster, hasNews, signal);
    if (signal.aborted) return;
    known = listFailureKeys(cluster.getState());
    await read();
    await abortableDelay(minReadIntervalMs, signal);
  }
}
