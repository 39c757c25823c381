import { listPressures } from '../apps/pressure.ts';
import type { Application, AppRecord } from '../apps/types.ts';
import { withoutAppWarnings } from '../apps/warnings.ts';
import { getLastList, getLastValue, type Loaded, mapLoaded } from '../base/loaded.ts';
import type { EtcdMember, EtcdSummary } from '../cluster/etcd/etcd.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import type { StorageReading } from '../storage/types.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { KnownBoot } from '../timeline/known-boots.ts';
import { bootCheck, checkRemovedNode, explainChosenStop } from './causes/history.ts';
import type { LastRun } from './causes/last-run.ts';
import type { UpgradeSources } from './causes/upgrades.ts';
import { checkOutsideUpgrade } from './causes/upgrades.ts';
import type { CheckDeclaration, NodeCheckDeclaration } from './declaration.ts';
import { type DiagnosedNode, getReadTime } from './diagnosed-node.ts';
import { etcdClusterCheck } from './etcd/etcd-cluster.ts';
import { etcdSpeedCheck } from './etcd/etcd-log.ts';
import { checkBootstrap, checkEtcdMember } from './etcd/etcd-member.ts';
import { collectFindings, type DoctorCheck, type DoctorFinding } from './finding.ts';
import { listJobLogs } from './jobs/job-table.ts';
import { checkJobTests, type JobTests, withoutTestedWarnings } from './jobs/job-tests.ts';
import { checkPodNetwork, type PodNetworkTest } from './jobs/pod-network.ts';
import { keepChecks } from './kept-checks.ts';
import { kernelLogCheck } from './kernel/kernel.ts';
import type { LeftPod } from './kubernetes/drain-leftovers.ts';
import { checkDrainLeftovers } from './kubernetes/drain-leftovers.ts';
import {
  checkNodeObjects,
  checkPodStartFailures,
  type KubernetesRollback,
  kubernetesNodeCheck,
  talosDiagnosticsCheck,
} from './kubernetes/kubernetes.ts';
import { checkMissingComponents } from './kubernetes/missing-components.ts';
import { findLostNodes, findNodeConditionProblems, findSilentKubelets } from './kubernetes/node-objects.ts';
import { adviseOutOfService, findReturnedNode } from './kubernetes/out-of-service.ts';
import { staticPodsCheck } from './kubernetes/static-pods.ts';
import { planCardReads } from './kubernetes/unoffered-devices.ts';
import type { SettingSources } from './leads/error-settings.ts';
import { findLogStorms } from './logs/log-storm.ts';
import { talosLogCheck } from './logs/talos-log-check.ts';
import {
  type ClusterAccessState,
  checkClientCertificate,
  checkClusterAccess,
  findIssuerAddress,
} from './machine/access.ts';
import { busyProcessesCheck } from './machine/busy-processes.ts';
import { conflictsCheck } from './machine/conflicts.ts';
import { diskHealthChecks } from './machine/disk-health.ts';
import { hostedChecks } from './machine/hosted.ts';
import { linksCheck } from './machine/links.ts';
import {
  adviseReplacement,
  checkMachineStage,
  checkTalosApiContact,
  clockCheck,
  memoryCheck,
  outOfMemoryCheck,
} from './machine/machine.ts';
import { networkChecks, virtualIpCheck } from './machine/network.ts';
import type { EventSources } from './machine/open-restart.ts';
import { servicesCheck } from './machine/services.ts';
import type { SilentMachineSources } from './machine/silent-machines.ts';
import { checkStorageData, fileSystemsCheck, volumesCheck } from './machine/storage.ts';
import { checkUnexpectedStops, findRebootsInEvents } from './machine/unexpected-stops.ts';
import type { AppFacts } from './pods/app-facts.ts';
import { findFailedJobs, findRepeatedWarnings, findStuckPodProblems } from './pods/stuck-pods.ts';
import { checkSystemPods } from './pods/system-pods.ts';

/** Declares a check that needs only what the feed or other checks read. */
const withoutReads = <Inputs extends readonly unknown[]>(
  run: CheckDeclaration<Inputs>['run'],
): CheckDeclaration<Inputs> => ({ reads: [], run });

/** The diagnostics tab shows these, in this order. */
const basicNodeChecks: readonly NodeCheckDeclaration[] = [
  withoutReads((diagnosed) => checkTalosApiContact(diagnosed)),
  withoutReads(checkMachineStage),
  servicesCheck,
  kubernetesNodeCheck,
  withoutReads(checkEtcdMember),
  memoryCheck,
  talosDiagnosticsCheck,
  fileSystemsCheck,
  volumesCheck,
  linksCheck,
  clockCheck,
];

const furtherNodeChecks: readonly NodeCheckDeclaration[] = [
  staticPodsCheck,
  ...networkChecks,
  kernelLogCheck,
  talosLogCheck,
  ...diskHealthChecks,
  outOfMemoryCheck,
  bootCheck,
  etcdSpeedCheck,
  ...hostedChecks,
];

const runChecks = <Inputs extends readonly unknown[]>(
  checks: readonly CheckDeclaration<Inputs>[],
  ...inputs: Inputs
): readonly DoctorCheck[] => checks.flatMap(({ run }) => run(...inputs) ?? []);

export const runBasicNodeChecks = (diagnosed: DiagnosedNode): readonly DoctorCheck[] =>
  runChecks(basicNodeChecks, diagnosed, { nodes: [], ownChanges: [] });

export interface DiagnosedCluster
  extends ClusterAccessState,
    SilentMachineSources,
    SettingSources,
    EventSources,
    UpgradeSources,
    Partial<Pick<AppFacts, 'claims' | 'crashErrors' | 'histories'>> {
  readonly etcd: EtcdSummary;
  /** Unset unless a live view follows the Kubernetes API. */
  readonly isKubernetesLost?: boolean | undefined;
  readonly isCheckingApi?: boolean | undefined;
  /** In a report, a mute hides only notices. */
  readonly isReport?: boolean | undefined;
  readonly apps?: AppRecord | null;
  readonly podNetwork?: PodNetworkTest | undefined;
  readonly jobTests?: JobTests | undefined;
  readonly lastRun?: LastRun | undefined;
  /** The live view has no `warnings`, but knows which pods of the pod network and of DNS fail. */
  readonly corePodWarnings?: readonly PodWarning[];
  readonly leftPods?: readonly LeftPod[];
  readonly problemApps?: readonly Application[];
  readonly appsWithSurplus?: readonly Application[];
  readonly etcdMembers: readonly EtcdMember[];
  readonly machines: Loaded<readonly KubernetesMachine[]>;
  readonly warnings: Loaded<readonly PodWarning[]>;
  readonly storage: Loaded<readonly StorageReading[]>;
  /** The changes are oldest first, and matched to current addresses by `mapChangesToNodes`. */
  readonly changes: readonly PastChange[];
  /** Null if there is no Kubernetes upgrade that can be undone. */
  readonly kubernetesRollback: KubernetesRollback | null;
  /** This maps each address to the boots that followed an unexpected stop. */
  readonly stops?: ReadonlyMap<string, readonly KnownBoot[]>;
}

/** Runs the checks of the diagnostics tab, and those that only the doctor runs. */
export const runAllNodeChecks = (
  diagnosed: DiagnosedNode,
  nodes: readonly NodeRecord[],
  ownChanges: readonly PastChange[],
): readonly DoctorCheck[] => [
  ...runBasicNodeChecks({ ...diagnosed, changes: ownChanges }),
  ...runChecks(furtherNodeChecks, diagnosed, { nodes, ownChanges }),
];

/** Returns what Kubernetes and etcd know about an unresponsive machine. A Ready status may be stale. */
function getIndirectEvidence({ object, member, etcd }: DiagnosedNode): NonNullable<DoctorFinding['evidence']> {
  const isMember = etcd.list === 'read' && member !== undefined && member.id !== null;
  return [
    ...(object?.ready === false ? [{ label: 'Kubernetes', text: `${object.name} is not Ready` }] : []),
    ...(isMember ? [{ label: 'etcd', text: `${member.name} is still a member: ${member.id}` }] : []),
  ];
}

export const listNotReadyNodes = ({ machines }: DiagnosedCluster): ReadonlySet<string> =>
  new Set(getLastList(machines).flatMap(({ name, ready }) => (ready ? [] : name)));

function runKubernetesChecks(cluster: DiagnosedCluster): readonly DoctorCheck[] {
  const { diagnosedNodes, machines, changes, now, stops } = cluster;
  const warnings = mapLoaded(cluster.warnings, (all) =>
    withoutAppWarnings(withoutTestedWarnings(all, cluster), cluster.apps ?? null),
  );
  const objects = getLastList(machines);
  const events = getLastList(warnings);
  const notReady = listNotReadyNodes(cluster);
  const cordoned = diagnosedNodes.flatMap(({ node }) => {
    const own = getLastValue(node.facts.kubernetes);
    return own?.cordoned ? own.name : [];
  });
  // A machine's own log says more about its reboots than Kubernetes does.
  const stopping = diagnosedNodes.flatMap((diagnosed) =>
    checkUnexpectedStops(diagnosed, stops?.get(diagnosed.node.address)),
  );
  const isStopping = new Set(collectFindings(stopping).map(({ node }) => node));
  const nodeEvents = events.filter(({ object }) => object.startsWith('Node/'));
  return [
    checkNodeObjects(
      machines,
      diagnosedNodes.map(({ node }) => node),
      [
        diagnosedNodes.map(findNodeConditionProblems),
        diagnosedNodes.map(findReturnedNode),
        findSilentKubelets(machines, diagnosedNodes),
        findLostNodes(objects, diagnosedNodes, now),
      ],
    ),
    checkPodStartFailures(warnings, [
      findStuckPodProblems(events, notReady, getReadTime(warnings, now), objects.flatMap(listPressures)),
      findRepeatedWarnings(events, getReadTime(warnings, now)),
      findFailedJobs(events),
      diagnosedNodes.map(
        (diagnosed) => !isStopping.has(diagnosed.node.address) && findRebootsInEvents(diagnosed, nodeEvents, changes),
      ),
    ]),
    ...stopping,
    ...checkJobTests(cluster, events),
    ...checkDrainLeftovers(cluster.leftPods ?? [], objects, cordoned, now),
  ];
}

function checkRespondingNode(
  diagnosed: DiagnosedNode,
  nodes: readonly NodeRecord[],
  ownChanges: readonly PastChange[],
): readonly DoctorCheck[] {
  // Only KubeSpan's check looks at other nodes.
  const hasPeers = getLastList(diagnosed.getReading('kubeSpanPeers')).length > 0;
  return keepChecks(diagnosed, [hasPeers && nodes, ...ownChanges], () =>
    runAllNodeChecks(diagnosed, nodes, ownChanges),
  );
}

/**
 * Returns one task for each node, which checks it and parses its logs. The results are kept, so a diagnosis that follows
 * has little left to do.
 */
export function listNodeTasks({ diagnosedNodes, changes }: DiagnosedCluster): readonly (() => void)[] {
  const nodes = diagnosedNodes.map(({ node }) => node);
  const changesByNode = Map.groupBy(changes, ({ node }) => node);
  return diagnosedNodes
    .filter(({ node }) => !isUnresponsive(node))
    .map((diagnosed) => () => {
      checkRespondingNode(diagnosed, nodes, changesByNode.get(diagnosed.node.address) ?? []);
      listJobLogs([diagnosed]);
      findLogStorms([diagnosed], []);
    });
}

function checkNodes(cluster: DiagnosedCluster): readonly DoctorCheck[] {
  const { diagnosedNodes, changes } = cluster;
  const nodes = diagnosedNodes.map(({ node }) => node);
  const changesByNode = Map.groupBy(changes, ({ node }) => node);
  return diagnosedNodes.flatMap((diagnosed) => {
    const { node } = diagnosed;
    if (!isUnresponsive(node)) return checkRespondingNode(diagnosed, nodes, changesByNode.get(node.address) ?? []);
    // What was read from an unresponsive node may be outdated, so it gets only a contact check.
    return (
      checkRemovedNode(diagnosed, changes) ??
      checkTalosApiContact(diagnosed, {
        ...(explainChosenStop(diagnosed, changes) ?? adviseReplacement(diagnosed)),
        ...adviseOutOfService(diagnosed, cluster),
        evidence: getIndirectEvidence(diagnosed),
      })
    );
  });
}

const clusterChecks: readonly CheckDeclaration<[DiagnosedCluster]>[] = [
  withoutReads((cluster) => checkClusterAccess(cluster, cluster.diagnosedNodes)),
  withoutReads((cluster) =>
    checkClientCertificate(cluster, findIssuerAddress(cluster.diagnosedNodes.map(({ node }) => node))),
  ),
  withoutReads(checkNodes),
  withoutReads(({ diagnosedNodes }) => checkBootstrap(diagnosedNodes)),
  etcdClusterCheck,
  conflictsCheck,
  virtualIpCheck,
  withoutReads(({ diagnosedNodes }) => checkMissingComponents(diagnosedNodes)),
  { reads: [], planSecondPass: planCardReads, run: runKubernetesChecks },
  withoutReads(checkOutsideUpgrade),
  withoutReads(checkPodNetwork),
  busyProcessesCheck,
  withoutReads(({ warnings, corePodWarnings = [], diagnosedNodes, now }) =>
    checkSystemPods(getLastValue(warnings) ?? corePodWarnings, diagnosedNodes, getReadTime(warnings, now)),
  ),
  withoutReads(({ storage, diagnosedNodes, changes }) => checkStorageData(storage, diagnosedNodes, changes)),
];

export const runClusterChecks = (cluster: DiagnosedCluster): readonly DoctorCheck[] =>
  runChecks(clusterChecks, cluster);

export const declaredChecks = [...basicNodeChecks, ...furtherNodeChecks, ...clusterChecks];
