import type { StoreApi } from 'zustand/vanilla';
import type { Loaded } from '../../domain/base/loaded.ts';
import type { PastChange } from '../../domain/cluster/history/history.ts';
import type { InsecureProbeResult } from '../../domain/cluster/nodes/machine.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import { listNodeTasks } from '../../domain/doctor/checks.ts';
import { type Diagnosis, diagnoseCluster } from '../../domain/doctor/diagnose.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { collectFindings, getLoggingContainer } from '../../domain/doctor/finding.ts';
import type { JobTests } from '../../domain/doctor/jobs/job-tests.ts';
import { listReplicaLogsToRead } from '../../domain/doctor/jobs/jobs.ts';
import type { PodNetworkTest } from '../../domain/doctor/jobs/pod-network.ts';
import type { KubernetesRollback } from '../../domain/doctor/kubernetes/kubernetes.ts';
import type { NamedSetting } from '../../domain/doctor/leads/setting-names.ts';
import { type LogToRead, planLogReads } from '../../domain/doctor/logs/evidence-logs.ts';
import { listStormLogsToRead } from '../../domain/doctor/logs/log-storm.ts';
import type { PlannedMachine } from '../../domain/doctor/machine/planned-machines.ts';
import type { NodeChecks } from '../../domain/doctor/node-checks.ts';
import type { AppFacts } from '../../domain/doctor/pods/app-facts.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import type { KnownBoot } from '../../domain/timeline/known-boots.ts';
import type { NotedEvent } from '../../domain/timeline/machine-events.ts';
import { createTurnLimit } from '../../event-loop/turns.ts';
import type { ClusterState, DoctorReadings } from '../cluster.ts';
import { toFullDoctorInput } from '../findings.ts';
import { selectMutesInForce } from '../problems.ts';
import { memoize } from '../selectors.ts';
import { emptyTabsState, forCurrentBoot, getStoredReading, type TabsState } from '../tabs/tab-store.ts';

/** The cast is safe, because a reading's name determines its value type. */
const memoizedReadingLookup = memoize(
  (read: TabsState): DiagnosedNode['getReading'] =>
    (reading, argument) =>
      getStoredReading(read, reading, argument === undefined ? [] : [argument]).loaded as Loaded<never>,
);

/** Looks up what was read from one machine. The same readings give the same function. */
export const createReadingLookup = (read: TabsState = emptyTabsState): DiagnosedNode['getReading'] =>
  memoizedReadingLookup(read);

/** The data that the doctor reads in addition to the live view's. */
export interface DoctorState extends Partial<Pick<AppFacts, 'claims' | 'crashErrors' | 'histories'>> {
  /** The key is the node's address. */
  readonly nodes: ReadonlyMap<string, TabsState>;
  readonly warnings: Loaded<readonly PodWarning[]>;
  /** How each unresponsive machine responds to a request without credentials, by address. */
  readonly insecureResponses: Readonly<Record<string, InsecureProbeResult>>;
  /** What the machines in maintenance mode have listed, by address. */
  readonly bareMachines: Readonly<Record<string, BareMachine>>;
  /** The user's folder is read only while a machine does not respond. */
  readonly plannedMachines: readonly PlannedMachine[];
  /** The changes that were made with this program, oldest first. */
  readonly changes: readonly PastChange[];
  /** How to revert a Kubernetes upgrade. It is read only if there is a problem that such an upgrade could have caused. */
  readonly kubernetesRollback: KubernetesRollback | null;
  /** This maps each address to the boots that followed an unexpected stop. */
  readonly stops: ReadonlyMap<string, readonly KnownBoot[]>;
  /** These two are undefined if this doctor runs no tests, as in a plan. */
  readonly podNetwork?: PodNetworkTest;
  readonly jobTests?: JobTests;
  /** These two are by address, and are read only for a problem. */
  readonly machineEvents?: ReadonlyMap<string, readonly NotedEvent[]>;
  readonly folderSettings?: ReadonlyMap<string, readonly NamedSetting[]>;
  /** The kinds of findings that config.json mutes. */
  readonly mutedKinds: readonly string[];
  /** When a command began its burst of reads. */
  readonly ownLoadSince?: number;
  readonly nodeChecks: NodeChecks;
  /** When the last round ended, in ms since the epoch, or null before the first one. It may have missed nodes. */
  readonly readAt: number | null;
}

export type DoctorStore = StoreApi<DoctorState>;

export const toDoctorReadings = memoize((state: DoctorState): DoctorReadings => {
  const {
    nodes,
    insecureResponses,
    ownLoadSince,
    mutedKinds: _mutedKinds,
    nodeChecks: _nodeChecks,
    readAt: _readAt,
    ...read
  } = state;
  return {
    ...read,
    getNodeReadings(node) {
      const insecureResponse = insecureResponses[node.address];
      const own = nodes.get(node.address);
      return {
        getReading: createReadingLookup(own && forCurrentBoot(node, own)),
        ownLoadSince,
        ...(insecureResponse && { withoutCredentials: insecureResponse }),
      };
    },
  };
});

/** Returns every machine, with the data that the live view and the doctor have about it. */
export const selectDiagnosedNodes = (cluster: ClusterState, read: DoctorState): readonly DiagnosedNode[] =>
  toFullDoctorInput(cluster, toDoctorReadings(read)).diagnosedNodes;

const memoizedDiagnosis = memoize((cluster: ClusterState) =>
  memoize((read: DoctorState) =>
    diagnoseCluster(toFullDoctorInput(cluster, toDoctorReadings(read)), read.mutedKinds, selectMutesInForce(cluster)),
  ),
);

export const selectDiagnosis = (cluster: ClusterState, read: DoctorState): Diagnosis =>
  memoizedDiagnosis(cluster)(read);

const maxBusyMs = 10;

/** Does most of a diagnosis ahead, node by node, so that keys need not wait for all of it. */
export async function prepareDiagnosis(cluster: ClusterState, read: DoctorState): Promise<void> {
  const waitForTurn = createTurnLimit(maxBusyMs);
  for (const task of listNodeTasks(toFullDoctorInput(cluster, toDoctorReadings(read)))) {
    await waitForTurn();
    task();
  }
}

/** Returns the logs that may explain the findings, causes first, and logs that may reveal hidden problems. */
export function selectLogsToRead(cluster: ClusterState, read: DoctorState, round: number): readonly LogToRead[] {
  const { groups, checks } = selectDiagnosis(cluster, read);
  const findingByKeyAndNode = new Map(
    collectFindings(checks).map((finding) => [`${finding.key} ${finding.node}`, finding]),
  );
  const shown = [
    ...groups.map(({ cause, addresses }) => ({ finding: cause, addresses })),
    ...groups.flatMap(({ follows }) => follows),
  ].flatMap(({ finding, addresses }) =>
    addresses.flatMap((address) => findingByKeyAndNode.get(`${finding.key} ${address}`) ?? []),
  );
  const diagnosedNodes = selectDiagnosedNodes(cluster, read);
  // Logs of running services are read only if nothing serious is wrong, because in an outage they all have errors.
  const seemsHealthy = !shown.some(({ severity }) => severity === 'bad');
  const running = seemsHealthy && round === 0 ? listStormLogsToRead(diagnosedNodes, shown) : [];
  const replicas = seemsHealthy && round === 1 ? listReplicaLogsToRead(diagnosedNodes) : [];
  // Without its log, a finding would end although it still holds.
  const sources = shown.flatMap((finding): readonly LogToRead[] => {
    const name = getLoggingContainer(finding);
    return name && finding.node ? [{ reading: 'containerLog', name, addresses: [finding.node] }] : [];
  });
  return [...planLogReads(shown, diagnosedNodes, round), ...running, ...replicas, ...sources];
}
