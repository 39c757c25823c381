import { toCanonicalHost } from '../../base/address.ts';
import { formatNameList } from '../../base/count-text.ts';
import { getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { getEtcdActivity, isEtcdWaitingToJoin } from '../../cluster/etcd/activity.ts';
import { hasNoEtcdYet } from '../../cluster/etcd/bootstrap.ts';
import { type EtcdMember, type EtcdSummary, getFreshEtcdStatus } from '../../cluster/etcd/etcd.ts';
import { computeQuorum } from '../../cluster/etcd/quorum.ts';
import { getHostname, getNodeRole, isUnresponsive, nodeName, toStepNode } from '../../cluster/nodes/node.ts';
import type { CheckDeclaration } from '../declaration.ts';
import { type DiagnosedNode, hasJustBooted, listKnownHosts, seesLeader } from '../diagnosed-node.ts';
import {
  buildCheckIfFound,
  completeFindings,
  createCheck,
  type DoctorCheck,
  type DoctorFinding,
  type FindingDraft,
  type Findings,
} from '../finding.ts';
import { planProcessReads } from '../machine/largest-users.ts';
import {
  checkClusterAlarms,
  checkEtcdQuorum,
  describeNoQuorum,
  getLostQuorumRemedy,
  lostQuorumFields,
} from './etcd.ts';
import { findEtcdDataProblems } from './etcd-data.ts';
import { getEtcdLogEntries, getEtcdLogTime, padMemberId } from './etcd-log.ts';
import { isEtcdOverdueEverywhere } from './etcd-member.ts';
import { findEtcdPeerProblems } from './etcd-peers.ts';
import { findEtcdNearQuota, findEtcdQuota, isNearDefaultQuota } from './etcd-space.ts';

/** Vote requests older than this are ignored, because a member without a leader sends them every second or two. */
const maxVoteRequestAgeMs = 60_000;

/** Without a leader, etcd cannot list its members, but each member logs whose votes it requests. */
function findVoterIdsInLogs(running: readonly DiagnosedNode[]): ReadonlySet<string> {
  const ids = running.flatMap((diagnosed) =>
    getEtcdLogEntries(diagnosed).flatMap(({ message, at }) => {
      const isNew = at !== null && getEtcdLogTime(diagnosed) - at < maxVoteRequestAgeMs;
      const [, ...pair] = (isNew && /^(\w+) .* sent Msg(?:Pre)?Vote request to (\w+)/.exec(message)) || [];
      return pair.map(padMemberId);
    }),
  );
  return new Set(ids);
}

/** Control planes without data cannot join an etcd that has no quorum, so waiting for them does not help. */
function getWipedMembersRemedy(missing: readonly DiagnosedNode[]): Partial<Pick<DoctorFinding, 'next' | 'steps'>> {
  if (missing.length === 0 || !missing.every(({ node }) => !isUnresponsive(node) && isEtcdWaitingToJoin(node)))
    return {};
  const names = formatNameList(missing.map(({ node }) => nodeName(node)));
  const next = missing.every(({ node }) => getEtcdActivity(node).kind === 'empty')
    ? `etcd has no data on ${names}, and nothing can join without a quorum, so only a snapshot helps.`
    : `etcd has not started on ${names}. If the data there was wiped, only a snapshot helps, because nothing can join without a quorum. Otherwise check that etcd’s image can be pulled.`;
  return { next, steps: [{ action: 'restore' }] };
}

/** A cluster whose etcd was seen running must not be taken for a new one, which needs a bootstrap. */
function findEtcdLostEverywhere(
  controlPlanes: readonly DiagnosedNode[],
  members: readonly EtcdMember[],
): FindingDraft | null {
  const nodes = controlPlanes.map(({ node }) => node);
  // With -n, the members that are not shown may have a quorum.
  if (members.length === 0 || members.length > controlPlanes.length) return null;
  // After a boot, etcd may still be pulling its image.
  if (controlPlanes.every(hasJustBooted)) return null;
  if (!isEtcdOverdueEverywhere(controlPlanes) || nodes.every(hasNoEtcdYet)) return null;
  return {
    ...lostQuorumFields,
    ...describeNoQuorum('it runs on no control plane'),
    ...getLostQuorumRemedy(nodes.map(nodeName)),
    ...getWipedMembersRemedy(controlPlanes),
    concerns: nodes.map(({ address }) => address),
  };
}

/** Checks the quorum even if the members cannot be listed. */
function checkQuorumWithLogs(controlPlanes: readonly DiagnosedNode[], etcd: EtcdSummary): DoctorCheck {
  const check = checkEtcdQuorum(etcd);
  const running = controlPlanes.filter(({ node }) => getFreshEtcdStatus(node) !== null);
  const isLeaderless = running.length > 0 && running.every(({ node }) => getFreshEtcdStatus(node)?.leaderId === null);
  if (!isLeaderless || etcd.isPending) return check;
  const voters = findVoterIdsInLogs(running);
  const alive = running.filter(({ member }) => voters.has(member?.id ?? '')).length;
  const { needed, held } = computeQuorum(voters.size, alive);
  const missing = controlPlanes.filter((diagnosed) => !running.includes(diagnosed));
  const known: FindingDraft = check.findings[0] ?? {
    ...lostQuorumFields,
    ...describeNoQuorum('no member that responds sees a leader'),
    ...getLostQuorumRemedy(
      missing.filter(({ node }) => getNodeRole(node) === 'controlplane').map(({ node }) => nodeName(node)),
    ),
  };
  const counts = `${alive} of ${voters.size} running, ${held ? 'but no leader' : `${needed} needed`}`;
  const finding: FindingDraft = {
    ...known,
    ...getWipedMembersRemedy(missing),
    ...(alive > 0 && describeNoQuorum(counts)),
    // A machine that never responded has no known role, and may be the missing member.
    concerns: (missing.length > 0 ? missing : controlPlanes).map(({ node }) => node.address),
  };
  return { ...check, state: 'read', error: null, findings: completeFindings(finding) };
}

/** etcd is split if the nodes report different leaders and only some of those are in the member list. */
function findSplitClusters(controlPlanes: readonly DiagnosedNode[], members: readonly EtcdMember[]): Findings {
  const withLeader = controlPlanes.filter(({ node }) => seesLeader(node));
  const groups = Map.groupBy(withLeader, ({ node }) => getFreshEtcdStatus(node)?.leaderId);
  const isListed = (id: unknown): boolean => members.some((member) => member.id === id);
  const leaders = [...groups.keys()];
  if (!leaders.some(isListed) || leaders.every(isListed)) return [];
  const sides = [...groups.values()];
  return {
    name: 'etcd-split',
    key: 'etcd:split',
    severity: 'bad',
    text: withDetails(
      `the control planes run ${sides.length} separate etcd clusters`,
      'more than one was bootstrapped',
    ),
    next: 'Take a snapshot of each etcd cluster, and find out which one has your workloads. Then wipe the etcd data of the other control planes only, so that they join it.',
    steps: sides
      .flatMap(([first]) => first?.node ?? [])
      .map((node, at) => ({ action: 'snapshot', file: `cluster-${at + 1}.db`, node: toStepNode(node) })),
    evidence: sides.map((side, at) => ({
      label: `cluster ${at + 1}`,
      text: formatNameList(side.map(({ node }) => nodeName(node))),
    })),
  };
}

/** Finds members that no machine runs any more, but that still count towards the quorum. */
function findOrphanedMembers(controlPlanes: readonly DiagnosedNode[], members: readonly EtcdMember[]): Findings {
  if (!controlPlanes.some(({ node }) => seesLeader(node))) return [];
  const knowsKubernetes = controlPlanes.some(({ object }) => object !== undefined);
  return members.map(({ id, hostname: name, hosts: peerHosts }): Findings => {
    const own = controlPlanes.find(({ member }) => member?.id === id);
    if (own && !isUnresponsive(own.node)) return [];
    const successor = controlPlanes.find(
      (diagnosed) =>
        getFreshEtcdStatus(diagnosed.node) !== null &&
        diagnosed.member?.id !== id &&
        (peerHosts.some((host) => listKnownHosts(diagnosed).includes(toCanonicalHost(host))) ||
          getHostname(diagnosed.node) === name),
    );
    const isOnlyInEtcd = knowsKubernetes && !own?.object && own?.node.sources.every((source) => source === 'etcd');
    const hasResponded = own !== undefined && getLastValue(own.node.facts.machineStatus) !== null;
    if (hasResponded || (!successor && !isOnlyInEtcd)) return [];
    const reason = successor
      ? `${nodeName(successor.node)} has its name or address now, and is another member`
      : 'neither Talos discovery nor Kubernetes knows this machine';
    return {
      name: 'etcd-leftover',
      key: `etcd:leftover:${id}`,
      node: own?.node.address ?? null,
      severity: 'bad',
      text: `etcd member ${id} has no machine, but still counts for the quorum`,
      next: 'If the member’s machine is permanently gone, remove the member. Otherwise, switch the machine on.',
      steps: [{ action: 'remove member', memberId: id }],
      evidence: [{ label: `${name} (${peerHosts.join(', ')})`, text: reason }],
    };
  });
}

/** Finds the etcd problems that only appear when the control planes are compared. */
function runEtcdClusterChecks(
  diagnosedNodes: readonly DiagnosedNode[],
  etcd: EtcdSummary,
  members: readonly EtcdMember[],
): readonly DoctorCheck[] {
  const controlPlanes = diagnosedNodes.filter(({ node }) => getNodeRole(node) !== 'worker');
  const lost = findEtcdLostEverywhere(controlPlanes, members);
  return [
    lost ? createCheck('etcd quorum', 'etcd status', lost) : checkQuorumWithLogs(controlPlanes, etcd),
    ...checkClusterAlarms(etcd),
    ...buildCheckIfFound('size of etcd', 'etcd status', findEtcdNearQuota(controlPlanes, etcd)),
    ...buildCheckIfFound('etcd members', 'etcd members', [
      findSplitClusters(controlPlanes, members),
      findOrphanedMembers(controlPlanes, members),
    ]),
    ...buildCheckIfFound(
      'etcd logs',
      'logs etcd',
      [findEtcdDataProblems(controlPlanes), findEtcdPeerProblems(controlPlanes)],
      { reading: 'etcdLog' },
    ),
  ];
}

interface EtcdSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly etcd: EtcdSummary;
  readonly etcdMembers: readonly EtcdMember[];
}

export const etcdClusterCheck: CheckDeclaration<[EtcdSources]> = {
  reads: [],
  // Only etcd's command line has its quota.
  planSecondPass: ({ diagnosedNodes }) =>
    planProcessReads(diagnosedNodes.filter((own) => isNearDefaultQuota(own.node) && findEtcdQuota(own) === null)),
  run: ({ diagnosedNodes, etcd, etcdMembers }) => runEtcdClusterChecks(diagnosedNodes, etcd, etcdMembers),
};
