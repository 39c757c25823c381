import { isDeepStrictEqual } from 'node:util';
import type { StoreApi } from 'zustand/vanilla';
import { getCurrentApps, listAppsWithSurplus, listTroubledApps } from '../../domain/apps/summary.ts';
import { getLastList, type Loaded } from '../../domain/base/loaded.ts';
import { mapChangesToNodes, type PastChange } from '../../domain/cluster/history/history.ts';
import type { InsecureProbeResult } from '../../domain/cluster/nodes/machine.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import type { BareMachine } from '../../domain/deploy/machine.ts';
import { type Diagnosis, diagnoseCluster } from '../../domain/doctor/diagnose.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { collectFindings, type DoctorFinding } from '../../domain/doctor/finding.ts';
import type { JobTests } from '../../domain/doctor/jobs/job-tests.ts';
import { listReplicaLogsToRead } from '../../domain/doctor/jobs/jobs.ts';
import type { PodNetworkTest } from '../../domain/doctor/jobs/pod-network.ts';
import type { KubernetesRollback } from '../../domain/doctor/kubernetes/kubernetes.ts';
import { listUnofferedDevices } from '../../domain/doctor/kubernetes/unoffered-devices.ts';
import type { NamedSetting } from '../../domain/doctor/leads/setting-names.ts';
import { type LogToRead, planLogReads } from '../../domain/doctor/logs/evidence-logs.ts';
import { listStormLogsToRead } from '../../domain/doctor/logs/log-storm.ts';
import type { PlannedMachine } from '../../domain/doctor/machine/planned-machines.ts';
import { assessEtcd } from '../../domain/health/cluster.ts';
import type { PodWarning } from '../../domain/tabs/pods.ts';
import type { KnownBoot } from '../../domain/timeline/known-boots.ts';
import type { NotedEvent } from '../../domain/timeline/machine-events.ts';
import type { ClusterState } from '../cluster.ts';
import { filterDoctorOnlyProblems, toDoctorInput } from '../findings.ts';
import { memoize, selectEtcd, selectNodes, selectOwnVerdict } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { emptyTabsState, forCurrentBoot, getPartReading, type TabsState } from '../tabs/tab-store.ts';

/** Looks up what was read from one machine. The cast is safe, because a part's name determines its value type. */
export const createDetailsLookup =
  (read: TabsState = emptyTabsState): DiagnosedNode['getDetail'] =>
  (part, argument) =>
    getPartReading(read, part, argument === undefined ? [] : [argument]).loaded as Loaded<never>;

/** The data that the doctor reads in addition to the live view's. */
export interface DoctorState {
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
  /** The findings that the user has accepted. See `isFindingMuted`. */
  readonly muted: readonly string[];
  /** When a command began its burst of reads. */
  readonly ownLoadSince?: number;
  /** The part that is being read now, or null if none is. */
  readonly reading: string | null;
  /** The time of the last complete read, in ms since the epoch, or null before the first one. */
  readonly readAt: number | null;
}

export type DoctorStore = StoreApi<DoctorState>;

/** Returns every machine, with the data that the live view and the doctor have about it. */
export function selectDiagnosedNodes(
  cluster: ClusterState,
  { nodes, insecureResponses, ownLoadSince }: DoctorState,
): readonly DiagnosedNode[] {
  return toDoctorInput(cluster).diagnosedNodes.map((diagnosed) => {
    const insecureResponse = insecureResponses[diagnosed.node.address];
    return {
      ...diagnosed,
      getDetail: createDetailsLookup(forCurrentBoot(diagnosed.node, nodes.get(diagnosed.node.address))),
      ownLoadSince,
      ...(insecureResponse && { withoutCredentials: insecureResponse }),
    };
  });
}

function computeDiagnosis(cluster: ClusterState, read: DoctorState): Diagnosis {
  const { warnings, kubernetesRollback, stops, muted } = read;
  const changes = mapChangesToNodes(read.changes, selectNodes(cluster.nodes));
  const diagnosedNodes = selectDiagnosedNodes(cluster, read);
  return diagnoseCluster(
    {
      ...toDoctorInput(cluster),
      diagnosedNodes,
      warnings,
      changes,
      kubernetesRollback,
      stops,
      bareMachines: read.bareMachines,
      plannedMachines: read.plannedMachines,
      apps: getCurrentApps(cluster),
      podNetwork: read.podNetwork,
      jobTests: read.jobTests,
      machineEvents: read.machineEvents,
      folderSettings: read.folderSettings,
      troubledApps: listTroubledApps(cluster),
      appsWithSurplus: listAppsWithSurplus(cluster),
    },
    muted,
  );
}

const memoizedDiagnosis = memoize((cluster: ClusterState) =>
  memoize((read: DoctorState) => computeDiagnosis(cluster, read)),
);

export const selectDiagnosis = (cluster: ClusterState, read: DoctorState): Diagnosis =>
  memoizedDiagnosis(cluster)(read);

/** Returns the logs that may explain the findings, causes first, and logs that may reveal hidden problems. */
export function selectLogsToRead(cluster: ClusterState, read: DoctorState, round: number): readonly LogToRead[] {
  const { groups, checks } = selectDiagnosis(cluster, read);
  const findingByKeyAndNode = new Map(collectFindings(checks).map((one) => [`${one.key} ${one.node}`, one]));
  const shown = [
    ...groups.map(({ cause, addresses }) => ({ finding: cause, addresses })),
    ...groups.flatMap(({ follows }) => follows),
  ].flatMap(({ finding, addresses }) =>
    addresses.flatMap((one) => findingByKeyAndNode.get(`${finding.key} ${one}`) ?? []),
  );
  const diagnosedNodes = selectDiagnosedNodes(cluster, read);
  // Logs of running services are read only if nothing serious is wrong, because in an outage they all have errors.
  const seemsHealthy = !shown.some(({ severity }) => severity === 'bad');
  const running = seemsHealthy && round === 0 ? listStormLogsToRead(diagnosedNodes, shown) : [];
  const replicas = seemsHealthy && round === 1 ? listReplicaLogsToRead(diagnosedNodes, toDoctorInput(cluster).now) : [];
  return [...planLogReads(shown, diagnosedNodes, round), ...running, ...replicas];
}

/** Whether a pod waits for a device that no node offers. */
export function selectLacksDevice(cluster: ClusterState, { warnings }: DoctorState): boolean {
  const waiting = getLastList(warnings).flatMap(({ held, message }) => (held ? message : []));
  return listUnofferedDevices(waiting, getLastList(cluster.kubernetesNodes)).length > 0;
}

export const selectDoctorOnlyProblems = (cluster: ClusterState, read: DoctorState): readonly DoctorFinding[] =>
  filterDoctorOnlyProblems(
    cluster,
    selectDiagnosis(cluster, read).problems.filter((one) => !isApplicationFinding(one)),
  );

const listOwnReports = (state: ClusterState) => [
  assessEtcd(selectEtcd(state)),
  ...selectNodes(state.nodes).map(selectOwnVerdict),
];

/**
 * Copies the problems that only the doctor detects into the cluster state, so that the header agrees with the
 * doctor's page. The returned function stops copying and removes the problems, which would otherwise go stale.
 */
export function publishDoctorProblems(cluster: ClusterStore, doctor: DoctorStore): () => void {
  function publish(): void {
    const state = cluster.getState();
    const diagnosed = selectDoctorOnlyProblems(state, doctor.getState());
    if (!isDeepStrictEqual(diagnosed, state.diagnosed ?? [])) updateStore(cluster, (now) => ({ ...now, diagnosed }));
  }
  const stops = [
    doctor.subscribe((now, before) => {
      if (now.reading === null || now.muted !== before.muted) publish();
    }),
    // Most problems also depend on the live view, and one that has cleared there must not stay in the header.
    cluster.subscribe((now, before) => {
      if (!now.diagnosed?.length || now.diagnosed !== before.diagnosed) return;
      const isSame = isDeepStrictEqual(listOwnReports(now), listOwnReports(before));
      if (!isSame || now.clock !== before.clock) publish();
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    if (cluster.getState().diagnosed?.length) updateStore(cluster, (now) => ({ ...now, diagnosed: [] }));
  };
}
