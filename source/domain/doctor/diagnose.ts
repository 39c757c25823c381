import type { EtcdMember, EtcdSummary } from '../etcd.ts';
import { type FindingName, isApart, isProblem } from '../finding-kinds.ts';
import type { PastChange } from '../history.ts';
import type { KubernetesMachine } from '../kubernetes-nodes.ts';
import { getLoadError, type Loaded, lastValue } from '../loaded.ts';
import { isSilent, type NodeRecord, nodeName } from '../node.ts';
import { storageProblem } from '../storage/obstacles.ts';
import type { StorageReading } from '../storage/types.ts';
import type { KnownBoot } from '../timeline/known-boots.ts';
import { type Access, examineAccess, examineCertificate, issuerIn } from './access.ts';
import { bootDefaultCheck } from './boot-default.ts';
import { type CauseWithEffects, includesProblem, mayExplain, traceCauses } from './causes.ts';
import { changesBefore, type Happening } from './changes-before.ts';
import { settingsChecks } from './compare.ts';
import { checkTalosLog, withTalosLogEvidence } from './complaints.ts';
import { dataChecks } from './data.ts';
import { etcdClusterChecks } from './etcd-cluster.ts';
import { otherData } from './etcd-data.ts';
import { bootstrapCheck, memberChecks } from './etcd-member.ts';
import { slowEtcdCheck } from './etcd-speed.ts';
import type { DoctorCheck, DoctorFinding } from './finding.ts';
import { collectFindings, isFailure } from './finding.ts';
import { removedCheck, shutDown, versionCheck } from './history.ts';
import { kernelChecks } from './kernel.ts';
import {
  diagnosticsCheck,
  examineKubernetes,
  type KubernetesRollback,
  nodeObjectsCheck,
  type PodWarning,
  podsCheck,
  withRollbackRemedy,
} from './kubernetes.ts';
import { linksCheck } from './links.ts';
import { logStorms } from './log-storm.ts';
import { clockChecks, contactCheck, examineStage, memoryCheck, outOfMemoryCheck } from './machine.ts';
import { getMuteId, isMuted } from './mute.ts';
import { kubeSpanCheck, nameServersCheck, virtualAddressCheck } from './network.ts';
import { conditionFindings, lostNodeFindings } from './node-objects.ts';
import type { DiagnosedNode } from './patient.ts';
import { joined, sameProblems } from './same-problem.ts';
import { examineServices } from './services.ts';
import { withoutStarts } from './starting.ts';
import { staticPodsCheck } from './static-pods.ts';
import { rebootFindings, stopsCheck } from './stops.ts';
import { diskHealthChecks, fileSystemsCheck, volumesCheck } from './storage.ts';
import { eventFindings, jobFindings, stuckPodFindings } from './stuck-pods.ts';
import { systemPodChecks } from './system-pods.ts';
import { unexplainedIn } from './unexplained.ts';
import { withLogEvidence } from './witness.ts';

/** Runs the checks of the diagnostics tab, in the order in which it shows them. */
export const checksOfNode = (diagnosed: DiagnosedNode): readonly DoctorCheck[] => [
  contactCheck(diagnosed),
  examineStage(diagnosed),
  examineServices(diagnosed),
  examineKubernetes(diagnosed),
  ...memberChecks(diagnosed),
  memoryCheck(diagnosed),
  diagnosticsCheck(diagnosed),
  fileSystemsCheck(diagnosed),
  volumesCheck(diagnosed),
  linksCheck(diagnosed),
  ...clockChecks(diagnosed),
];

export interface ExaminedCluster extends Access {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly etcd: EtcdSummary;
  readonly etcdMembers: readonly EtcdMember[];
  readonly machines: Loaded<readonly KubernetesMachine[]>;
  readonly warnings: Loaded<readonly PodWarning[]>;
  readonly storage: Loaded<readonly StorageReading[]>;
  /** The changes are oldest first, and matched to current addresses by `placeChanges`. */
  readonly changes: readonly PastChange[];
  /** This is null if there is no Kubernetes upgrade that can be undone. */
  readonly wayBack: KubernetesRollback | null;
  /** This maps each address to the boots that followed an unexpected stop. */
  readonly stops?: ReadonlyMap<string, readonly KnownBoot[]>;
}

/** Runs the checks of the diagnostics tab, and those that only the doctor runs. */
export const runAllNodeChecks = (
  diagnosed: DiagnosedNode,
  nodes: readonly NodeRecord[],
  ownChanges: readonly PastChange[],
): readonly DoctorCheck[] => [
  ...checksOfNode({ ...diagnosed, changes: ownChanges }),
  ...staticPodsCheck(diagnosed),
  nameServersCheck(diagnosed),
  kubeSpanCheck(diagnosed, nodes),
  ...kernelChecks(diagnosed),
  checkTalosLog(diagnosed),
  ...diskHealthChecks(diagnosed),
  outOfMemoryCheck(diagnosed),
  // The boot check takes precedence, because the version check advises an upgrade that would delete the working
  // installation.
  bootDefaultCheck(diagnosed, ownChanges) ?? versionCheck(diagnosed, ownChanges),
  ...(diagnosed.member ? [slowEtcdCheck(diagnosed)] : []),
];

/** Returns what Kubernetes and etcd know about an unresponsive machine. A Ready status may be stale. */
function getIndirectEvidence({ object, member, etcd }: DiagnosedNode): NonNullable<DoctorFinding['evidence']> {
  const isMember = etcd.list === 'read' && member !== undefined && member.id !== null;
  return [
    ...(object?.ready === false ? [{ label: 'Kubernetes', text: `${object.name} is not Ready` }] : []),
    ...(isMember ? [{ label: 'etcd', text: `${member.name} is still a member: ${member.id}` }] : []),
  ];
}

const withMore = (check: DoctorCheck, more: readonly DoctorFinding[]): DoctorCheck => ({
  ...check,
  findings: [...check.findings, ...more],
});

function checksOfObjects({
  diagnosedNodes,
  machines,
  warnings,
  changes,
  now,
  stops,
}: ExaminedCluster): readonly DoctorCheck[] {
  const [objects, events] = [lastValue(machines) ?? [], lastValue(warnings) ?? []];
  const away = new Set(objects.filter(({ ready }) => !ready).map(({ name }) => name));
  // A machine's own log says more about its reboots than Kubernetes does.
  const stopping = diagnosedNodes.flatMap((diagnosed) => stopsCheck(diagnosed, stops?.get(diagnosed.node.address)));
  const isStopping = new Set(collectFindings(stopping).map(({ node }) => node));
  const ofNodes = events.filter(({ object }) => object.startsWith('Node/'));
  return [
    withMore(nodeObjectsCheck(machines, diagnosedNodes), [
      ...diagnosedNodes.flatMap(conditionFindings),
      ...lostNodeFindings(objects, diagnosedNodes, now),
    ]),
    withMore(podsCheck(warnings, now), [
      ...stuckPodFindings(events, away, now),
      ...eventFindings(events, now),
      ...jobFindings(events),
      ...diagnosedNodes
        .filter(({ node }) => !isStopping.has(node.address))
        .flatMap((diagnosed) => rebootFindings(diagnosed, ofNodes, changes)),
    ]),
    ...stopping,
  ];
}

/** Runs every check on every machine and on the cluster as a whole. */
export function checksOfCluster(cluster: ExaminedCluster): readonly DoctorCheck[] {
  const { diagnosedNodes, etcd, warnings, changes, wayBack } = cluster;
  const nodes = diagnosedNodes.map(({ node }) => node);
  const changesByNode = Map.groupBy(changes, ({ node }) => node);
  return [
    examineAccess(cluster, diagnosedNodes),
    examineCertificate(cluster, issuerIn(nodes)),
    ...diagnosedNodes.flatMap((diagnosed) =>
      // Data that was read before the node stopped responding may be out of date.
      isSilent(diagnosed.node)
        ? [
            removedCheck(diagnosed, changes) ??
              contactCheck(diagnosed, { ...shutDown(diagnosed, changes), evidence: getIndirectEvidence(diagnosed) }),
          ]
        : runAllNodeChecks(diagnosed, nodes, changesByNode.get(diagnosed.node.address) ?? []).map((check) =>
            withRollbackRemedy(withTalosLogEvidence(check, diagnosed), diagnosed.node, wayBack),
          ),
    ),
    bootstrapCheck(diagnosedNodes),
    ...etcdClusterChecks(diagnosedNodes, etcd, cluster.etcdMembers),
    ...settingsChecks(diagnosedNodes),
    virtualAddressCheck(diagnosedNodes),
    ...checksOfObjects(cluster),
    ...systemPodChecks(warnings, diagnosedNodes),
    ...dataChecks(cluster.storage, diagnosedNodes, changes),
  ];
}

/** One problem that occurs on one or more nodes, with its effects on all of them. */
export interface FindingGroup {
  /** The key is unique, and stable from one reading to the next. */
  readonly key: string;
  readonly cause: DoctorFinding;
  /** This holds the individual finding of each node. */
  readonly each: readonly DoctorFinding[];
  /** These are the node names. The list is empty for a cluster-wide problem. */
  readonly nodes: readonly string[];
  readonly addresses: readonly string[];
  readonly follows: readonly {
    readonly finding: DoctorFinding;
    readonly nodes: readonly string[];
    readonly addresses: readonly string[];
  }[];
  /** These changes happened on the nodes just before the problem, newest first. */
  readonly before: readonly Happening[];
}

export interface Diagnosis {
  /** Root causes come first and application problems last (see `groupByRootCause`). */
  readonly groups: readonly FindingGroup[];
  readonly notices: readonly FindingGroup[];
  /** These are the problems and their effects, with a separate entry for each node. */
  readonly problems: readonly DoctorFinding[];
  /** This counts the muted findings by name. */
  readonly muted: Readonly<Partial<Record<FindingName, number>>>;
  /** These machines are starting or restarting, so what they still wait for is not a problem. */
  readonly starting: readonly string[];
  /** These texts describe missing data replicas that a rebuild or a planned restart explains. */
  readonly recovering: readonly string[];
  /** These storage systems are installed, but could not be read. */
  readonly unreadStorage: readonly string[];
  readonly checks: readonly DoctorCheck[];
}

/** Falls back to the Kubernetes name, which is still known for an unresponsive machine. */
function getDisplayName({ node, object }: DiagnosedNode): string {
  const own = nodeName(node);
  return own === node.address ? (object?.name ?? own) : own;
}

const maxNoticesQuoted = 2;

/** @param notices - the notices to quote under the problems that they may explain */
function buildFindingGroups(
  problemChains: readonly CauseWithEffects[],
  notices: readonly DoctorFinding[],
  cluster: ExaminedCluster,
): readonly FindingGroup[] {
  const names = new Map(cluster.diagnosedNodes.map((diagnosed) => [diagnosed.node.address, getDisplayName(diagnosed)]));
  const nameOf = (address: string): string => names.get(address) ?? address;
  const listNodeNames = (findings: readonly DoctorFinding[]): readonly string[] => [
    ...new Set(findings.flatMap(({ node }) => (node === null ? [] : nameOf(node)))),
  ];
  const effectsByCause = new Map(problemChains.map(({ cause, follows }) => [cause, follows]));
  const about = (same: readonly DoctorFinding[]) => ({
    nodes: listNodeNames(same),
    addresses: same.flatMap(({ node }) => node ?? []),
  });
  return sameProblems([...effectsByCause.keys()], nameOf).map((same): FindingGroup => {
    const [{ name, key, text }] = same;
    const cause = joined(same, nameOf);
    const { nodes, addresses } = about(same);
    const follows = same.flatMap((one) => effectsByCause.get(one) ?? []);
    const quotes = notices
      .filter((notice) => same.some((one) => mayExplain(notice, one)))
      .map((one) =>
        [one.text, one.evidence?.[0]?.text]
          .filter((part, at) => part && (at === 0 || !one.text.includes(part)))
          .join(': '),
      );
    const quoted = [...new Set(quotes)].slice(0, maxNoticesQuoted).map((text) => ({ label: 'notice', text }));
    const explains = !isProblem(cause) && follows.some(isProblem);
    const shown: DoctorFinding = explains ? { ...cause, gravity: 'warning' } : cause;
    return {
      key: JSON.stringify([name, key, text]),
      cause: quoted.length === 0 ? shown : { ...shown, evidence: [...(shown.evidence ?? []), ...quoted] },
      each: same,
      nodes,
      addresses,
      before: changesBefore({ cause, addresses }, cluster.changes, cluster.diagnosedNodes, cluster.now),
      follows: sameProblems(follows, nameOf).map((all) => ({ finding: joined(all, nameOf), ...about(all) })),
    };
  });
}

/** These missing data replicas are expected to come back. */
const isRecovering = (one: DoctorFinding): boolean => one.name === 'data-degraded' && !isProblem(one);

/** Returns every finding that a start or a restart does not explain. */
function currentFindings(cluster: ExaminedCluster, all: readonly DoctorFinding[]) {
  const explained = new Set(
    all.filter(({ name, key }) => name === 'etcd-join' || key === otherData).map(({ node }) => node),
  );
  // The etcd service is also down while a member joins, which should not be reported twice.
  const isTwice = ({ key, node }: DoctorFinding): boolean => key === 'service:etcd' && explained.has(node);
  const candidates = all.filter((one) => !isRecovering(one) && (!isTwice(one) || isFailure(one)));
  const problems = candidates.filter((one) => isProblem(one) && !isApart(one));
  const rest = unexplainedIn({ ...cluster, nodes: cluster.diagnosedNodes.map(({ node }) => node) }, problems);
  const storms = logStorms(cluster.diagnosedNodes, [...problems, ...rest]);
  return withoutStarts([...candidates, ...rest, ...storms], cluster.diagnosedNodes, cluster.changes);
}

/** Muting a name also hides the effects of its problems. Muting a single finding or a notice hides only that. */
function splitMuted(findings: readonly DoctorFinding[], muted: readonly string[]) {
  const isHidden = (one: DoctorFinding): boolean =>
    isMuted(one, muted) && (!isProblem(one) || muted.includes(getMuteId(one)));
  const problemChains = traceCauses(findings.filter((one) => !isHidden(one)));
  const accepted = problemChains.filter(({ cause }) => isMuted(cause, muted));
  const kept = accepted.flatMap(({ follows }) => follows.filter(({ cannotBeMuted }) => cannotBeMuted));
  const hidden = [...findings.filter(isHidden), ...accepted.map(({ cause }) => cause)];
  const counts = [...Map.groupBy(hidden, ({ name }) => name)].map(([name, same]) => [name, same.length]);
  return {
    open: [...traceCauses(kept), ...problemChains.filter((one) => !accepted.includes(one))],
    counts: Object.fromEntries(counts) as Diagnosis['muted'],
  };
}

/** Lists only the problems, without log evidence and without grouping them across nodes. */
export const listProblems = (cluster: ExaminedCluster, muted: readonly string[]): readonly CauseWithEffects[] =>
  splitMuted(currentFindings(cluster, collectFindings(checksOfCluster(cluster))).left, muted).open.filter(
    includesProblem,
  );

/** Returns the cluster's problems, causes first. See `isMuted` for the format of `muted`. */
export function diagnose(cluster: ExaminedCluster, muted: readonly string[]): Diagnosis {
  const checks = withLogEvidence(checksOfCluster(cluster), cluster.diagnosedNodes);
  const all = collectFindings(checks);
  const { starting, left } = currentFindings(cluster, all);
  const { open, counts } = splitMuted(left, muted);
  const notices = open.flatMap((one) => (includesProblem(one) ? [] : [one.cause, ...one.follows]));
  return {
    groups: buildFindingGroups(open.filter(includesProblem), notices, cluster),
    notices: buildFindingGroups(
      notices.map((cause) => ({ cause, follows: [] })),
      [],
      cluster,
    ),
    problems: open.flatMap(({ cause, follows }) => [cause, ...follows]).filter(isProblem),
    muted: counts,
    starting: starting.map(nodeName),
    recovering: all.filter(isRecovering).map(({ text }) => text),
    unreadStorage: (lastValue(cluster.storage) ?? [])
      .filter((system) => storageProblem(system) !== null || getLoadError(cluster.storage) !== null)
      .map(({ title }) => title),
    checks,
  };
}
