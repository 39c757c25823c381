import { minuteMs } from '../duration.ts';
import { formatLastEvent, formatServiceState, isServiceDown } from '../health.ts';
import { getLastValue } from '../loaded.ts';
import type { NodeRecord, TalosService } from '../node.ts';
import type { StaticPod } from '../tabs/containers.ts';
import type { ApiServerState } from '../upgrade-k8s/serving.ts';
import type { NodeObservation, WorkloadBaseline, WorkloadKind, WorkloadReport } from './types.ts';

/** A workload is a pod or service tied to one node, so it has to start there again after a reboot. */
export interface Workload {
  readonly kind: WorkloadKind;
  /** The id survives a reboot. It is NAMESPACE/NAME of a DaemonSet or static pod (without the node), or a service id. */
  readonly id: string;
  /** This is the name as kubectl or talosctl lists it. */
  readonly name: string;
  /** This says why the workload is not ready. It is "" if no reason is given, and null if it is ready. */
  readonly problem: string | null;
  readonly restarts: number;
  /** With `backing off`, Kubernetes restarts it after growing pauses. With `given up`, Talos does not restart it. */
  readonly failure?: 'backing off' | 'given up';
}

export interface WorkloadReading {
  readonly kubernetesName: string | null;
  readonly extensions: readonly string[] | null;
  readonly workloads: readonly Workload[];
  /** This holds the error message for each kind that could not be read. */
  readonly unread: Readonly<Partial<Record<WorkloadKind, string>>>;
  /** These expected DaemonSets, given as NAMESPACE/NAME, no longer exist. */
  readonly deletedDaemonSets: readonly string[];
}

/** The kubelet appends the node's name to a static pod's name, so that suffix is removed. */
export const getStaticPodId = (name: string, node: string | null): string =>
  node !== null && name.endsWith(`-${node}`) ? name.slice(0, -node.length - 1) : name;

function staticPodToWorkload(pod: StaticPod, node: string | null): Workload {
  const { id, isReady, phase, waiting, lastExit, restarts, running } = pod;
  const exit = lastExit?.code ? `exit code ${lastExit.code}` : null;
  return {
    kind: 'static pod',
    id: getStaticPodId(id, node),
    name: id,
    problem: isReady || phase === 'Succeeded' ? null : (waiting ?? exit ?? pod.unmet[0] ?? ''),
    restarts: restarts ?? 0,
    ...(!isReady && !running && exit !== null && { failure: 'backing off' }),
  };
}

/** Only extension services are tracked. Talos' own services must be healthy after every step in any case. */
function servicesToWorkloads(services: readonly TalosService[]): readonly Workload[] {
  return services
    .filter(({ id }) => id.startsWith('ext-'))
    .map((service) => ({
      kind: 'service',
      id: service.id,
      name: service.id,
      problem: isServiceDown(service) ? `${formatServiceState(service)}: ${formatLastEvent(service)}` : null,
      restarts: 0,
      ...(service.state === 'Failed' && { failure: 'given up' }),
    }));
}

/** The API server's pod counts as ready whenever its process exists, so the server itself is probed. */
const apiServerToWorkload = (server: ApiServerState): Workload => ({
  kind: 'API server',
  id: 'kube-apiserver',
  name: 'kube-apiserver',
  problem: server.kind === 'down' ? server.reason : null,
  restarts: 0,
});

/** This is what Kubernetes reports about the pods of one node. */
export type ListedWorkloads = Pick<WorkloadReading, 'workloads' | 'deletedDaemonSets'>;

interface WorkloadSources {
  readonly record: NodeRecord | undefined;
  readonly kubernetesName: string | null;
  readonly pods: ListedWorkloads | { readonly problem: string };
  /** This is undefined if the static pods cannot be read. */
  readonly staticPods: readonly StaticPod[] | undefined;
  /** This is null for a worker. */
  readonly server: ApiServerState | null;
}

export function buildWorkloadReading({
  record,
  kubernetesName,
  pods,
  staticPods,
  server,
}: WorkloadSources): WorkloadReading {
  const services = record?.facts.services.status === 'ok' ? record.facts.services.value : null;
  const listed = 'problem' in pods ? { workloads: [], deletedDaemonSets: [] } : pods;
  return {
    kubernetesName,
    extensions: (record && getLastValue(record.facts.extensions))?.list.map(({ name }) => name) ?? null,
    workloads: [
      ...listed.workloads,
      ...(staticPods ?? []).map((pod) => staticPodToWorkload(pod, kubernetesName)),
      ...(server ? [apiServerToWorkload(server)] : []),
      ...servicesToWorkloads(services ?? []),
    ],
    unread: {
      ...('problem' in pods && { 'DaemonSet pod': pods.problem }),
      ...(!staticPods && { 'static pod': 'no response' }),
      ...(!services && { service: 'no response' }),
    },
    deletedDaemonSets: listed.deletedDaemonSets,
  };
}

type WorkloadIdentity = Pick<Workload, 'kind' | 'id'>;

const getWorkloadKey = ({ kind, id }: WorkloadIdentity): string => `${kind} ${id}`;

/** Talos and Kubernetes both report a static pod. If they disagree, the worse report counts. */
function indexWorkloads(workloads: readonly Workload[]): ReadonlyMap<string, Workload> {
  const worstLast = workloads.toSorted((a, b) => Number(a.problem !== null) - Number(b.problem !== null));
  return new Map(worstLast.map((one) => [getWorkloadKey(one), one]));
}

/**
 * Records what must work again after the node's reboot.
 * @param earlier - the baseline from before a failed attempt, so that whatever the attempt broke is still expected
 */
export function buildWorkloadBaseline(reading: WorkloadReading, earlier?: WorkloadBaseline): WorkloadBaseline {
  const now = indexWorkloads(reading.workloads);
  const expected = new Map<string, WorkloadIdentity>(earlier?.ready.map((one) => [getWorkloadKey(one), one]));
  for (const [key, one] of now) if (one.problem === null) expected.set(key, one);
  return {
    kubernetesName: reading.kubernetesName,
    extensions: earlier ? earlier.extensions : reading.extensions,
    ready: [...expected].map(([key, { kind, id }]) => ({ kind, id, restarts: now.get(key)?.restarts ?? 0 })),
    broken: [...now].filter(([key]) => !expected.has(key)).map(([, { kind, id }]) => ({ kind, id })),
  };
}

/** This describes a workload that worked before the reboot and does not now. */
interface WorkloadRegression {
  readonly text: string;
  /** This is true if waiting will not help. */
  readonly isFinal: boolean;
  /** This is set if the workload could not be read. */
  readonly isUnknown?: true;
}

/** Fewer restarts than this are normal while the network comes up. The kubelet's back-off for five totals 150 s. */
const minCrashLoopRestarts = 5;

const workloadKindLabels: Readonly<Record<WorkloadKind, string>> = {
  'static pod': 'the static pod',
  'DaemonSet pod': 'the pod',
  service: 'the service',
  'API server': 'the API server',
};

function isRemovedOnPurpose(
  { kind, id }: WorkloadIdentity,
  baseline: WorkloadBaseline,
  reading: WorkloadReading,
  isReconfigured: boolean,
): boolean {
  if (kind === 'DaemonSet pod') return reading.deletedDaemonSets.includes(id);
  const hasLostExtension = baseline.extensions?.some((name) => reading.extensions?.includes(name) === false);
  return isReconfigured || (kind === 'service' && hasLostExtension === true);
}

function toNotReadyRegression(
  { kind, name, problem, failure, restarts }: Workload,
  restartsBefore: number,
): WorkloadRegression {
  const isLooping = failure === 'backing off' && restarts - restartsBefore >= minCrashLoopRestarts;
  const text = `${workloadKindLabels[kind]} ${name} is no longer ready${problem ? `: ${problem}` : ''}`;
  return { text, isFinal: isLooping || failure === 'given up' };
}

/** `isReconfigured` means that a new configuration may have renamed the node or removed static pods and services. */
export function findRegressions(
  baseline: WorkloadBaseline,
  reading: WorkloadReading,
  isReconfigured: boolean,
): readonly WorkloadRegression[] {
  const [oldName, name] = [baseline.kubernetesName, reading.kubernetesName];
  if (!isReconfigured && oldName !== null && name !== null && name !== oldName) {
    const text = `it came back as ${name}: the Node ${oldName} keeps its labels and local volumes, and stays NotReady; set its host name in the machine configuration`;
    return [{ text, isFinal: true }];
  }
  const now = indexWorkloads(reading.workloads);
  const all = baseline.ready.flatMap((before): readonly WorkloadRegression[] => {
    const { kind, id } = before;
    const [one, unread] = [now.get(getWorkloadKey(before)), reading.unread[kind]];
    if (!one && unread !== undefined) {
      return [{ text: `its ${kind}s cannot be read: ${unread}`, isFinal: false, isUnknown: true }];
    }
    if (!one) {
      const what = kind === 'DaemonSet pod' ? `the pod of the DaemonSet ${id}` : `${workloadKindLabels[kind]} ${id}`;
      const isRemoved = isRemovedOnPurpose(before, baseline, reading, isReconfigured);
      return isRemoved ? [] : [{ text: `${what} ran before, and is missing`, isFinal: false }];
    }
    return one.problem === null ? [] : [toNotReadyRegression(one, before.restarts)];
  });
  const distinct = [...new Map(all.map((one) => [one.text, one])).values()];
  return distinct.toSorted((a, b) => Number(b.isFinal) - Number(a.isFinal));
}

/** The timeout is generous because a GPU plugin or a new image can take minutes to become ready. */
export const workloadStartTimeoutMs = 5 * minuteMs;

/** This state is carried between observations of a rebooted node. Times are in ms since the epoch. */
export interface WorkloadTimer {
  /** This is when the node's stage first became `running`. */
  readonly runningSince: number | null;
  /** This records when everything became ready, and each workload's restart count at that time. */
  readonly steady: { readonly since: number; readonly restarts: ReadonlyMap<string, number> } | null;
}

export const initialWorkloadTimer: WorkloadTimer = { runningSince: null, steady: null };

interface WorkloadAssessmentInput {
  readonly baseline: WorkloadBaseline;
  readonly reading: WorkloadReading;
  readonly isReconfigured: boolean;
  readonly node: Pick<NodeObservation, 'stage' | 'kubernetesReady'>;
  readonly at: number;
  /** All workloads must stay ready for this long. */
  readonly steadyMs: number;
}

/** Workloads must stay ready for a while, because a pod without a probe looks ready between its crashes. */
export function assessWorkloads(
  { baseline, reading, isReconfigured, node, at, steadyMs }: WorkloadAssessmentInput,
  timer: WorkloadTimer,
): { readonly report: WorkloadReport; readonly timer: WorkloadTimer } {
  const isRunning = node.stage === 'running';
  const runningSince = isRunning ? (timer.runningSince ?? at) : null;
  const now = indexWorkloads(reading.workloads);
  const expected = baseline.ready.flatMap((one) => now.get(getWorkloadKey(one)) ?? []);
  const restarted = expected
    .filter((one) => one.problem === null)
    .filter((one) => one.restarts !== (timer.steady?.restarts.get(getWorkloadKey(one)) ?? one.restarts))
    .map(({ kind, name }) => ({ text: `${workloadKindLabels[kind]} ${name} has restarted again`, isFinal: false }));
  const regressions = [...findRegressions(baseline, reading, isReconfigured), ...restarted];
  // Until its kubelet reports, Kubernetes still lists the pods as they were before the reboot.
  if (regressions.length > 0 || runningSince === null || node.kubernetesReady === false) {
    const isLate = runningSince !== null && at - runningSince >= workloadStartTimeoutMs;
    const isBroken = isRunning && regressions.some(({ isFinal }) => isFinal || isLate);
    const problems = isRunning ? regressions.map(({ text }) => text) : [];
    return {
      report: { state: isBroken ? 'broken' : 'starting', problems },
      timer: { runningSince, steady: null },
    };
  }
  const steady = timer.steady ?? {
    since: at,
    restarts: new Map(expected.map((one) => [getWorkloadKey(one), one.restarts])),
  };
  const isSteady = baseline.ready.length === 0 || at - steady.since >= steadyMs;
  const problems = isSteady ? [] : [`its pods and services must stay ready for ${steadyMs / 1000} s`];
  return { report: { state: isSteady ? 'steady' : 'settling', problems }, timer: { runningSince, steady } };
}
