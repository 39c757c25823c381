import { listPressures } from '../apps/pressure.ts';
import { toAppFault } from '../apps/summary.ts';
import type { Application, AppRecord } from '../apps/types.ts';
import { withoutAppWarnings } from '../apps/warnings.ts';
import { getLastList, getLastValue, type Loaded, mapLoaded } from '../base/loaded.ts';
import { includesFault, isFaultMuted, listMutesOf, type Mute } from '../base/mutes.ts';
import type { EtcdMember, EtcdSummary } from '../cluster/etcd/etcd.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { type FindingName, isApplicationFinding, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import type { StorageReading } from '../storage/types.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { KnownBoot } from '../timeline/known-boots.ts';
import { markBystanders } from './causes/bystanders.ts';
import { type CauseWithEffects, groupByRootCause, includesProblem, markUnseenStarts } from './causes/causes.ts';
import { buildFindingGroups, type FindingGroup } from './causes/finding-groups.ts';
import { checkBootDefault, checkRemovedNode, checkUpgradeApplied, explainChosenStop } from './causes/history.ts';
import { type LastRun, withAnnouncedOutages } from './causes/last-run.ts';
import { withFreshTimeoutsAsNotices, withoutTransientFindings } from './causes/starting.ts';
import { findUnexplainedProblems } from './causes/unexplained.ts';
import { listUnreadParts, type UnreadParts } from './causes/unread.ts';
import type { UpgradeSources } from './causes/upgrades.ts';
import { checkOutsideUpgrade, withUpgradeBlame } from './causes/upgrades.ts';
import { type DiagnosedNode, getReadTime } from './diagnosed-node.ts';
import { runEtcdClusterChecks } from './etcd/etcd-cluster.ts';
import { foreignEtcdDataKey } from './etcd/etcd-data.ts';
import { checkEtcdSpeed } from './etcd/etcd-log.ts';
import { checkBootstrap, checkEtcdMember, withoutUntimelyBootstrap } from './etcd/etcd-member.ts';
import {
  collectFindings,
  completeFindings,
  type DoctorCheck,
  type DoctorFinding,
  getMainNode,
  isFindingMuted,
  isPermanentFailure,
  mapFindings,
  toFindingFault,
} from './finding.ts';
import { listJobLogs } from './jobs/job-table.ts';
import { checkJobTests, type JobTests, linkJobTests, withoutTestedWarnings } from './jobs/job-tests.ts';
import { withFailingJobs } from './jobs/jobs.ts';
import { checkPodNetwork, mapPodReach, type PodNetworkTest, type PodReach } from './jobs/pod-network.ts';
import { keepChecks } from './kept-checks.ts';
import { checkKernelLog } from './kernel/kernel.ts';
import type { LeftPod } from './kubernetes/drain-leftovers.ts';
import { checkDrainLeftovers } from './kubernetes/drain-leftovers.ts';
import {
  checkKubernetesNode,
  checkNodeObjects,
  checkPodStartFailures,
  checkTalosDiagnostics,
  type KubernetesRollback,
  withRollbackRemedy,
} from './kubernetes/kubernetes.ts';
import { checkMissingComponents } from './kubernetes/missing-components.ts';
import { findLostNodes, findNodeConditionProblems, findSilentKubelets } from './kubernetes/node-objects.ts';
import { checkStaticPods } from './kubernetes/static-pods.ts';
import { findConfiguredNode, listNodesToLocate, type SettingSources } from './leads/error-settings.ts';
import type { EventSources } from './leads/just-before.ts';
import { findSuspects, listNodesToCompare, withTellingNotices } from './leads/peer-leads.ts';
import { withLogEvidence } from './logs/evidence-logs.ts';
import { findLogStorms } from './logs/log-storm.ts';
import { checkTalosLog, withTalosLogEvidence } from './logs/talos-log-check.ts';
import {
  type ClusterAccessState,
  checkClientCertificate,
  checkClusterAccess,
  findIssuerAddress,
} from './machine/access.ts';
import { checkBusyProcesses } from './machine/busy-processes.ts';
import { checkSettingsAcrossNodes } from './machine/compare-nodes.ts';
import {
  checkClock,
  checkMachineStage,
  checkMemoryUsage,
  checkOutOfMemory,
  checkTalosApiContact,
} from './machine/machine.ts';
import { checkKubeSpan, checkLinks, checkNameServers, checkRoutes, checkVirtualIp } from './machine/network.ts';
import { checkServices } from './machine/services.ts';
import { type SilentMachineSources, withSilentMachinesExplained } from './machine/silent-machines.ts';
import { checkDiskHealth, checkFileSystems, checkStorageData, checkVolumes } from './machine/storage.ts';
import { checkUnexpectedStops, findRebootsInEvents } from './machine/unexpected-stops.ts';
import { type AppFacts, toAppFacts } from './pods/app-facts.ts';
import { isFindingAbout, withApplications, withBlockedApps, withKilledPods } from './pods/applications.ts';
import { withVolumeOwners } from './pods/full-volumes.ts';
import { findFailedJobs, findRepeatedWarnings, findStuckPodProblems } from './pods/stuck-pods.ts';
import { listSurplusNotices } from './pods/surplus-pods.ts';
import { checkSystemPods } from './pods/system-pods.ts';
import { withPodObstacles } from './pods/waiting-pods.ts';
import { withFittingRemedies, withServiceCure, withSpecificRemedies } from './remedies/remedies.ts';
import { listAdvisedNodes, withUsedPlaces } from './remedies/used-places.ts';

/** Runs the checks of the diagnostics tab, in the order in which it shows them. */
export const runBasicNodeChecks = (diagnosed: DiagnosedNode): readonly DoctorCheck[] => [
  checkTalosApiContact(diagnosed),
  checkMachineStage(diagnosed),
  checkServices(diagnosed),
  checkKubernetesNode(diagnosed),
  ...checkEtcdMember(diagnosed),
  checkMemoryUsage(diagnosed),
  checkTalosDiagnostics(diagnosed),
  checkFileSystems(diagnosed),
  checkVolumes(diagnosed),
  checkLinks(diagnosed),
  ...checkClock(diagnosed),
];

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
  /** In a report, a mute hides only notices. */
  readonly isReport?: boolean | undefined;
  readonly apps?: AppRecord | null;
  readonly podNetwork?: PodNetworkTest | undefined;
  readonly jobTests?: JobTests | undefined;
  readonly lastRun?: LastRun | undefined;
  /** The live view has no `warnings`, but knows which pods of the pod network and of DNS fail. */
  readonly corePodWarnings?: readonly PodWarning[];
  readonly leftPods?: readonly LeftPod[];
  readonly troubledApps?: readonly Application[];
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
): readonly DoctorCheck[] =>
  [
    ...runBasicNodeChecks({ ...diagnosed, changes: ownChanges }),
    ...checkStaticPods(diagnosed),
    ...checkRoutes(diagnosed),
    checkNameServers(diagnosed),
    checkKubeSpan(diagnosed, nodes),
    checkKernelLog(diagnosed),
    checkTalosLog(diagnosed),
    checkDiskHealth(diagnosed),
    checkOutOfMemory(diagnosed),
    // A boot loader problem replaces the version check, whose advice to upgrade again would delete the working
    // installation.
    checkBootDefault(diagnosed, ownChanges) ?? checkUpgradeApplied(diagnosed, ownChanges),
    diagnosed.member && checkEtcdSpeed(diagnosed),
  ].filter((check) => check != null);

/** Returns what Kubernetes and etcd know about an unresponsive machine. A Ready status may be stale. */
function getIndirectEvidence({ object, member, etcd }: DiagnosedNode): NonNullable<DoctorFinding['evidence']> {
  const isMember = etcd.list === 'read' && member !== undefined && member.id !== null;
  return [
    ...(object?.ready === false ? [{ label: 'Kubernetes', text: `${object.name} is not Ready` }] : []),
    ...(isMember ? [{ label: 'etcd', text: `${member.name} is still a member: ${member.id}` }] : []),
  ];
}

const listNotReadyNodes = ({ machines }: DiagnosedCluster): ReadonlySet<string> =>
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
        findSilentKubelets(machines, diagnosedNodes),
        findLostNodes(objects, diagnosedNodes, now),
      ],
    ),
    checkPodStartFailures(warnings, [
      findStuckPodProblems(events, notReady, getReadTime(warnings, now), objects.flatMap(listPressures)),
      findRepeatedWarnings(events, getReadTime(warnings, now)),
      findFailedJobs(events),
      diagnosedNodes.map((one) => !isStopping.has(one.node.address) && findRebootsInEvents(one, nodeEvents, changes)),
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
  rollback: KubernetesRollback | null,
): readonly DoctorCheck[] {
  // Only KubeSpan's check looks at other nodes.
  const hasPeers = getLastList(diagnosed.getDetail('kubeSpanPeers')).length > 0;
  return keepChecks(diagnosed, [rollback, hasPeers && nodes, ...ownChanges], () =>
    runAllNodeChecks(diagnosed, nodes, ownChanges).map((check) =>
      mapFindings(check, (one) => withRollbackRemedy(withTalosLogEvidence(one, diagnosed), diagnosed.node, rollback)),
    ),
  );
}

/**
 * Returns one task for each node, which checks it and parses its logs. The results are kept, so a diagnosis that follows
 * has little left to do.
 */
export function listNodeTasks({
  diagnosedNodes,
  changes,
  kubernetesRollback,
}: DiagnosedCluster): readonly (() => void)[] {
  const nodes = diagnosedNodes.map(({ node }) => node);
  const changesByNode = Map.groupBy(changes, ({ node }) => node);
  return diagnosedNodes
    .filter(({ node }) => !isUnresponsive(node))
    .map((diagnosed) => () => {
      checkRespondingNode(diagnosed, nodes, changesByNode.get(diagnosed.node.address) ?? [], kubernetesRollback);
      listJobLogs([diagnosed]);
      findLogStorms([diagnosed], []);
    });
}

export function runClusterChecks(cluster: DiagnosedCluster): readonly DoctorCheck[] {
  const { diagnosedNodes, etcd, warnings, changes, kubernetesRollback } = cluster;
  const nodes = diagnosedNodes.map(({ node }) => node);
  const changesByNode = Map.groupBy(changes, ({ node }) => node);
  return [
    checkClusterAccess(cluster, diagnosedNodes),
    checkClientCertificate(cluster, findIssuerAddress(nodes)),
    ...diagnosedNodes.flatMap((diagnosed) =>
      // An unresponsive node gets only a contact check, because the data that was read from it earlier may be outdated.
      isUnresponsive(diagnosed.node)
        ? [
            checkRemovedNode(diagnosed, changes) ??
              checkTalosApiContact(diagnosed, {
                ...explainChosenStop(diagnosed, changes),
                evidence: getIndirectEvidence(diagnosed),
              }),
          ]
        : checkRespondingNode(diagnosed, nodes, changesByNode.get(diagnosed.node.address) ?? [], kubernetesRollback),
    ),
    checkBootstrap(diagnosedNodes),
    ...runEtcdClusterChecks(diagnosedNodes, etcd, cluster.etcdMembers),
    ...checkSettingsAcrossNodes(diagnosedNodes),
    checkVirtualIp(diagnosedNodes),
    ...checkMissingComponents(diagnosedNodes),
    ...runKubernetesChecks(cluster),
    ...checkOutsideUpgrade(cluster),
    ...checkPodNetwork(cluster),
    ...checkBusyProcesses(diagnosedNodes),
    ...checkSystemPods(
      getLastValue(warnings) ?? cluster.corePodWarnings ?? [],
      diagnosedNodes,
      getReadTime(warnings, cluster.now),
    ),
    ...checkStorageData(cluster.storage, diagnosedNodes, changes),
  ];
}

export interface Diagnosis {
  /** Root causes come first and application problems last (see `groupByRootCause`). */
  readonly groups: readonly FindingGroup[];
  readonly notices: readonly FindingGroup[];
  /** The problems and their effects, with a separate entry for each node. */
  readonly problems: readonly DoctorFinding[];
  readonly chains: readonly CauseWithEffects[];
  readonly muted: Readonly<Partial<Record<FindingName, number>>>;
  /** These machines are starting or restarting, so what they still wait for is not a problem. */
  readonly starting: readonly string[];
  /** Those of them that still wait for something. Most machines need less time than they are given. */
  readonly unsettled: readonly string[];
  /** These texts describe missing data replicas that a rebuild or a planned restart explains. */
  readonly recovering: readonly string[];
  readonly unread: UnreadParts;
  /** By address: whether other nodes reach the node's pods. */
  readonly podReach: ReadonlyMap<string, PodReach>;
  /** The addresses of the nodes whose configurations may give a lead. */
  readonly toCompare: readonly string[];
  /** The addresses of the nodes whose settings should be looked up in the user's folder. */
  readonly toLocate: readonly string[];
  readonly checks: readonly DoctorCheck[];
}

/** Returns true for a finding about missing data replicas that are expected to come back. */
const isRecoveringData = (one: DoctorFinding): boolean => one.name === 'data-degraded' && !isProblemFinding(one);

/** Returns every finding that a start or a restart does not explain. */
function collectCurrentFindings(cluster: DiagnosedCluster, found: readonly DoctorFinding[]) {
  const apps = cluster.apps ?? null;
  const appFacts = toAppFacts(cluster);
  const named = withVolumeOwners(withKilledPods(found, apps, cluster.now), apps, appFacts);
  const all = markBystanders(named, cluster.diagnosedNodes);
  const explained = new Set(
    all.filter(({ name, key }) => name === 'etcd-join' || key === foreignEtcdDataKey).map(({ node }) => node),
  );
  // The etcd service is also down while a member joins, which should not be reported twice.
  const isDuplicate = ({ key, node }: DoctorFinding): boolean => key === 'service:etcd' && explained.has(node);
  const candidates = all.filter((one) => !isRecoveringData(one) && (!isDuplicate(one) || isPermanentFailure(one)));
  const problems = candidates.filter((one) => isProblemFinding(one) && !isApplicationFinding(one));
  const rest = findUnexplainedProblems({ ...cluster, nodes: cluster.diagnosedNodes.map(({ node }) => node) }, problems);
  const storms = completeFindings(findLogStorms(cluster.diagnosedNodes, [...problems, ...rest]));
  const { diagnosedNodes: nodes, warnings, changes, now, troubledApps = [] } = cluster;
  const notices = listSurplusNotices(cluster.appsWithSurplus ?? [], getLastList(cluster.machines));
  const withApps = withApplications(
    [...withoutUntimelyBootstrap(candidates), ...rest, ...storms, ...notices],
    troubledApps,
    nodes,
    appFacts,
    listNotReadyNodes(cluster),
  );
  const linked = linkJobTests(withAnnouncedOutages(withPodObstacles(withApps, cluster), cluster), cluster);
  const upgradeSources = { ...cluster, nodes: nodes.map(({ node }) => node) };
  const blamed = linked.map((one) =>
    withUpgradeBlame(
      one,
      troubledApps.filter((app) => isProblemFinding(one) && isFindingAbout(one, app)),
      upgradeSources,
    ),
  );
  const { starting, unsettled, left } = withoutTransientFindings(
    withBlockedApps(withFailingJobs(blamed, nodes, getLastList(warnings), getReadTime(warnings, now))),
    nodes,
    changes,
  );
  return {
    starting,
    unsettled,
    left: markUnseenStarts(withFreshTimeoutsAsNotices(left, cluster.diagnosedNodes), cluster.diagnosedNodes),
  };
}

/** A finding about applications is muted with the last of them. */
function areItsAppsMuted(
  finding: DoctorFinding,
  { troubledApps = [] }: DiagnosedCluster,
  mutes: readonly Mute[],
): boolean {
  const apps = isApplicationFinding(finding) ? troubledApps.filter((app) => isFindingAbout(finding, app)) : [];
  return apps.length > 0 && apps.every((app) => isFaultMuted(toAppFault(app), mutes));
}

/** A kind that config.json mutes hides all its effects. A mute on the screen hides no bad one that has come since. */
function splitMutedFindings(
  findings: readonly DoctorFinding[],
  cluster: DiagnosedCluster,
  names: readonly string[],
  mutes: readonly Mute[] = [],
) {
  const isMuted = (one: DoctorFinding): boolean =>
    isFindingMuted(one, names, mutes) || areItsAppsMuted(one, cluster, mutes);
  const isHidden = (one: DoctorFinding): boolean => !isProblemFinding(one) && isMuted(one);
  function isKept(effect: DoctorFinding, cause: DoctorFinding): boolean {
    if (effect.cannotBeMuted) return true;
    if (names.includes(cause.name) || effect.severity !== 'bad' || isMuted(effect)) return false;
    return !listMutesOf(toFindingFault(cause), mutes).some(({ faults }) =>
      includesFault(faults, toFindingFault(effect)),
    );
  }
  const problemChains = groupByRootCause(findings.filter((one) => !isHidden(one)));
  const accepted = problemChains.filter(({ cause }) => isMuted(cause));
  const hidden = [...findings.filter(isHidden), ...accepted.map(({ cause }) => cause)];
  if (cluster.isReport) {
    const open = problemChains.filter((one) => includesProblem(one) || !accepted.includes(one));
    return { open, hidden, hiddenChains: [] };
  }
  const kept = accepted.flatMap(({ cause, follows }) => follows.filter((effect) => isKept(effect, cause)));
  return {
    open: [...groupByRootCause(kept), ...problemChains.filter((one) => !accepted.includes(one))],
    hidden,
    hiddenChains: accepted.map(({ cause, follows }) => ({
      cause,
      follows: follows.filter((one) => !kept.includes(one)),
    })),
  };
}

/** Finds the problems, without log evidence and without grouping them across nodes. */
export function findProblems(cluster: DiagnosedCluster, mutedKinds: readonly string[]) {
  const { starting, left } = collectCurrentFindings(
    cluster,
    collectFindings(runClusterChecks(cluster)).map(withServiceCure),
  );
  const { open, hiddenChains } = splitMutedFindings(
    left.map((one) => withUsedPlaces(one, cluster.diagnosedNodes)),
    cluster,
    mutedKinds,
  );
  return { problems: open.filter(includesProblem), starting, mutedChains: hiddenChains.filter(includesProblem) };
}

/** Each needs the configuration of a node. */
const maxCausesToFollow = 5;

/** Returns the cluster's problems, causes first. */
export function diagnoseCluster(
  cluster: DiagnosedCluster,
  mutedKinds: readonly string[],
  mutes?: readonly Mute[],
): Diagnosis {
  const checks = withLogEvidence(runClusterChecks(cluster), cluster.diagnosedNodes);
  const all = withSpecificRemedies(
    withSilentMachinesExplained(collectFindings(checks), cluster),
    cluster.diagnosedNodes,
  );
  const { starting, unsettled, left: current } = collectCurrentFindings(cluster, all);
  const advised = withFittingRemedies(withTellingNotices(current, cluster.diagnosedNodes), cluster.diagnosedNodes);
  const left = advised.map((one) => withUsedPlaces(one, cluster.diagnosedNodes));
  const { open, hidden } = splitMutedFindings(left, cluster, mutedKinds, mutes);
  const notices = open.flatMap((one) => (includesProblem(one) ? [] : [one.cause, ...one.follows]));
  const chains = open.filter(includesProblem);
  const suspects = findSuspects([...chains.map(({ cause }) => cause), ...notices], left, cluster.diagnosedNodes);
  const causes = [...new Map(chains.map(({ cause }) => [cause.key, cause])).values()].slice(0, maxCausesToFollow);
  const context = { ...cluster, suspects, checks, podReach: mapPodReach(cluster) };
  return {
    toCompare: [
      ...listNodesToCompare(suspects),
      ...left.flatMap((one) => (one.advises && getMainNode(one)) || []),
      ...causes.flatMap((one) => findConfiguredNode(one, cluster.diagnosedNodes)?.node.address ?? []),
      ...listAdvisedNodes(advised, cluster.diagnosedNodes),
    ],
    toLocate: listNodesToLocate(causes, cluster.diagnosedNodes),
    groups: buildFindingGroups(chains, notices, context),
    notices: buildFindingGroups(
      notices.map((cause) => ({ cause, follows: [] })),
      [],
      context,
    ),
    problems: open.flatMap(({ cause, follows }) => [cause, ...follows]).filter(isProblemFinding),
    chains,
    muted: Object.fromEntries([...Map.groupBy(hidden, ({ name }) => name)].map(([name, all]) => [name, all.length])),
    starting: starting.map(nodeName),
    unsettled: unsettled.map(nodeName),
    recovering: all.filter(isRecoveringData).map(({ text }) => text),
    podReach: context.podReach,
    unread: listUnreadParts(checks, cluster),
    checks,
  };
}
