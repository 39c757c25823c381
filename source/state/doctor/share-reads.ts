import { getCurrentApps, listProblemApps } from '../../domain/apps/summary.ts';
import type { AppPod } from '../../domain/apps/types.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { getNodeRole, isUnresponsive, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import { isServiceDown } from '../../domain/cluster/status/health.ts';
import type { FindingGroup } from '../../domain/doctor/causes/finding-groups.ts';
import type { DoctorRead } from '../../domain/doctor/declaration.ts';
import type { DoctorFinding, EvidenceLog } from '../../domain/doctor/finding.ts';
import { getLoggingContainer } from '../../domain/doctor/finding.ts';
import { isFindingAbout } from '../../domain/doctor/pods/system-pods.ts';
import { isSafeLogName } from '../../domain/logs/source.ts';
import { findNamedAgent, type PodSpecFacts } from '../../domain/share/pods.ts';
import { mayBeNamedAfterSerial } from '../../domain/share/serial-names.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodeVerdict } from '../problems.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import type { DoctorStore } from './select-diagnosis.ts';
import { type DoctorState, selectDiagnosis } from './select-diagnosis.ts';

/** What the user wants to ask about. With neither, it is the whole cluster. */
export interface ShareSubject {
  /** The key of one of the doctor's problems. */
  readonly group?: string | undefined;
  readonly addresses?: readonly string[];
}

export interface SharedLog extends Pick<EvidenceLog, 'kind' | 'name'> {
  readonly address: string;
  /** It is read for every node, whatever fails. */
  readonly isRoutine?: boolean;
}

/** What a report covers. */
export interface ShareScope {
  readonly groups: readonly FindingGroup[];
  /** The problems that the user has not asked about. The report only names their kind. */
  readonly others: readonly FindingGroup[];
  readonly nodes: readonly NodeRecord[];
  readonly peers: readonly NodeRecord[];
  readonly logs: readonly SharedLog[];
  /** Failing pods as NAMESPACE/NAME, each of another application. */
  readonly pods: readonly string[];
}

const limits = { nodes: 2, peers: 2, logs: 8, podsPerFinding: 2, podSpecs: 3, agentContainers: 3 };

export const listGroupFindings = ({ each, follows }: FindingGroup): readonly DoctorFinding[] => [
  ...each,
  ...follows.map(({ finding }) => finding),
];

const listAllPods = (cluster: ClusterState): readonly AppPod[] =>
  [...(getCurrentApps(cluster)?.values() ?? [])].flatMap(({ pods }) => pods);

/** A finding about a system pod or an image names no pods, only their application. */
function listFindingPods(finding: DoctorFinding, cluster: ClusterState): readonly AppPod[] {
  const { pods: ids } = finding;
  if (ids) return listAllPods(cluster).filter(({ id }) => ids.includes(id));
  return listProblemApps(cluster)
    .filter((app) => isFindingAbout(finding, app))
    .flatMap(({ pods }) => pods.filter(({ problem }) => problem !== null));
}

function toContainerLogs({ id, node }: AppPod, names: readonly string[], cluster: ClusterState): readonly SharedLog[] {
  const address = selectNodes(cluster.nodes).find((record) => getKubernetesName(record) === node)?.address;
  return address ? names.map((name) => ({ kind: 'container', name: `${id}:${name}`, address })) : [];
}

const listContainerNames = ({ containers, started }: AppPod, max: number): readonly string[] =>
  started > 0 ? containers.slice(0, max).map(({ name }) => name) : [];

/** The doctor itself leaves the logs of applications alone. A report is read by the user before anybody else sees it. */
const listPodLogs = (finding: DoctorFinding, cluster: ClusterState): readonly SharedLog[] =>
  (finding.pods ? listFindingPods(finding, cluster) : [])
    .slice(0, limits.podsPerFinding)
    .flatMap((pod) => toContainerLogs(pod, pod.crash ? [pod.crash.container] : listContainerNames(pod, 2), cluster));

/** If a pod gets no network or no volume, the reason is in the log of the agent that should provide it. */
function listAgentLogs(pod: AppPod, cluster: ClusterState, { warnings }: DoctorState): readonly SharedLog[] {
  const events = getLastList(warnings).filter(({ namespace, object }) => object.replace('Pod', namespace) === pod.id);
  const agent = findNamedAgent(pod, [pod.problem ?? '', ...events.map(({ message }) => message)], listAllPods(cluster));
  return agent ? toContainerLogs(agent, listContainerNames(agent, limits.agentContainers), cluster) : [];
}

function listFindingLogs(finding: DoctorFinding, cluster: ClusterState): readonly SharedLog[] {
  const { node: address, evidenceLogs = [], opens } = finding;
  const container = getLoggingContainer(finding);
  const opened =
    opens && 'log' in opens && opens.log !== 'kernel' ? [{ kind: 'service', name: opens.log } as const] : [];
  const read = container ? [{ kind: 'container', name: container } as const] : [];
  const own = [...evidenceLogs.slice(0, 2), ...read, ...opened].flatMap(({ kind, name }) =>
    address ? { kind, name, address } : [],
  );
  return [...listPodLogs(finding, cluster), ...own];
}

/** Talos' controllers and the kubelet see most faults of a node, whatever shows them. */
function listUsualLogs({ address, facts }: NodeRecord): readonly SharedLog[] {
  const down = getLastList(facts.services)
    .filter(isServiceDown)
    .map(({ id }) => id);
  return [...down.slice(0, 2), 'controller-runtime', 'kubelet'].map((name) => ({
    kind: 'service',
    name,
    address,
    isRoutine: !down.includes(name),
  }));
}

/** A container is named as `namespace/pod:container`, with or without its id after another colon. */
const getLogKey = ({ address, name }: SharedLog): string => `${address} ${name.split(':', 2)}`;

/** If the subject has no problem, the report is about the whole cluster. */
function splitGroups(
  cluster: ClusterState,
  read: DoctorState,
  { group: key, addresses = [] }: ShareSubject,
): Pick<ShareScope, 'groups' | 'others'> {
  const { groups, notices } = selectDiagnosis(cluster, read);
  const all = [...groups, ...notices];
  const chosen = all.filter((group) => group.key === key);
  const asked = [...addresses, ...chosen.flatMap((group) => group.addresses)];
  const hosts = selectNodes(cluster.nodes).flatMap((node) =>
    asked.includes(node.address) ? getKubernetesName(node) : [],
  );
  const isOnAskedNode = (finding: DoctorFinding): boolean =>
    finding.node === null
      ? listFindingPods(finding, cluster).some(({ node }) => hosts.includes(node))
      : asked.includes(finding.node);
  const own = all.filter((group) => listGroupFindings(group).some(isOnAskedNode));
  if (chosen.length === 0 && !own.some((group) => groups.includes(group))) return { groups: all, others: [] };
  const ofCluster = groups.filter(({ cause }) => cause.node === null && !cause.pods && !isApplicationFinding(cause));
  const covered = [...new Set([...chosen, ...own, ...ofCluster])];
  return { groups: covered, others: groups.filter((group) => !covered.includes(group)) };
}

function selectShareScope(cluster: ClusterState, read: DoctorState, subject: ShareSubject): ShareScope {
  const { addresses = [] } = subject;
  const { groups, others } = splitGroups(cluster, read, subject);
  const findings = groups.flatMap(listGroupFindings);
  const failing = findings.flatMap((finding) => listFindingPods(finding, cluster));
  const pods = [...Map.groupBy(failing, ({ workload }) => workload).values()]
    .flatMap((same) => same.slice(0, 1))
    .slice(0, limits.podSpecs);
  const logs = findings.flatMap((finding) => [
    ...listFindingLogs(finding, cluster),
    ...listFindingPods(finding, cluster).flatMap((pod) =>
      pods.includes(pod) ? listAgentLogs(pod, cluster, read) : [],
    ),
  ]);
  const everyNode = selectNodes(cluster.nodes);
  const troubled = findings.flatMap(({ node, concerns = [] }) => node ?? concerns);
  // Each problem gets a node before any gets two, as a later one may be the cause.
  const firsts = groups.flatMap(({ cause }) => (cause.severity === 'notice' ? [] : (cause.node ?? [])));
  const named = [...new Set([...addresses, ...firsts, ...troubled, ...logs.map(({ address }) => address)])];
  const usual = [everyNode.find(isControlPlane), everyNode.find((node) => !isControlPlane(node))];
  const candidates = named.length > 0 ? named.map((address) => cluster.nodes.byId[address]) : usual;
  const nodes = candidates.filter((node) => node !== undefined).slice(0, limits.nodes);
  const isPeer = (node: NodeRecord): boolean =>
    !named.includes(node.address) &&
    !nodes.includes(node) &&
    selectNodeVerdict(cluster, node.address).health === 'healthy';
  const isAlike = (node: NodeRecord): number => Number(nodes[0] && getNodeRole(node) === getNodeRole(nodes[0]));
  const wanted = [...logs, ...nodes.filter((node) => !isUnresponsive(node)).flatMap(listUsualLogs)].filter(({ name }) =>
    isSafeLogName(name),
  );
  return {
    groups,
    others,
    nodes,
    peers: everyNode
      .filter(isPeer)
      .sort((a, b) => isAlike(b) - isAlike(a))
      .slice(0, limits.peers),
    logs: [...Map.groupBy(wanted, getLogKey).values()].flatMap((same) => same.slice(0, 1)).slice(0, limits.logs),
    pods: pods.map(({ id }) => id),
  };
}

export const sharedLogParts = { service: 'serviceLog', container: 'containerLog' } as const;

const nodeParts = [
  ...(['kernelLog', 'links', 'addresses', 'routes', 'resolvers'] as const),
  ...(['disks', 'systemDisk', 'partitions', 'volumes', 'mounts'] as const),
];

function planShareReads({ nodes, peers, logs }: ShareScope): readonly DoctorRead[] {
  const isOneOf = (some: readonly { readonly address: string }[]) => (node: NodeRecord) =>
    some.some(({ address }) => address === node.address);
  return [
    ...nodeParts.map((reading) => ({ reading, from: isOneOf(nodes) })),
    // Any node may be named in the report, and only its serial number shows whether the name must be hidden.
    { reading: 'systemInformation', from: (node) => isOneOf(nodes)(node) || mayBeNamedAfterSerial(nodeName(node)) },
    { reading: 'settings', from: isOneOf([...nodes, ...peers]) },
    ...logs.map((log) => ({ reading: sharedLogParts[log.kind], argument: log.name, from: isOneOf([log]) })),
  ];
}

export interface SharedPodSpec {
  readonly id: string;
  readonly spec: PodSpecFacts | { readonly problem: string };
}

export type PodSpecReader = (id: string) => Promise<SharedPodSpec['spec']>;

export interface CollectedReport {
  readonly scope: ShareScope;
  readonly read: DoctorState;
  readonly podSpecs: readonly SharedPodSpec[];
}

export async function collectReport(
  cluster: ClusterStore,
  doctor: DoctorStore,
  subject: ShareSubject,
  readRequested: (requests: readonly DoctorRead[]) => Promise<void>,
  readPodSpec: PodSpecReader,
): Promise<CollectedReport> {
  const scope = selectShareScope(cluster.getState(), doctor.getState(), subject);
  const [podSpecs] = await Promise.all([
    Promise.all(scope.pods.map(async (id) => ({ id, spec: await readPodSpec(id) }))),
    readRequested(planShareReads(scope)),
  ]);
  return { scope, read: doctor.getState(), podSpecs };
}
