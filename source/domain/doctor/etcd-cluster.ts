import { toCanonicalHost } from '../address.ts';
import { hasNoEtcdYet } from '../bootstrap.ts';
import { talosctlLine, talosTuiLine } from '../command-line.ts';
import { type EtcdMember, type EtcdSummary, freshStatus } from '../etcd.ts';
import { lastValue } from '../loaded.ts';
import { getHostname, isSilent, nodeName, roleOfNode } from '../node.ts';
import { computeQuorum } from '../quorum.ts';
import { listed } from '../words.ts';
import { listKnownHosts } from './compare.ts';
import { clusterAlarmChecks, clusterEtcdCheck, quorumAdvice } from './etcd.ts';
import { etcdDataFindings } from './etcd-data.ts';
import { etcdEntries, fullMemberId } from './etcd-log.ts';
import { peerFindings } from './etcd-peers.ts';
import { buildCheckIfFound, type DoctorCheck, type DoctorFinding } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';

const opens = { tab: 'etcd' } as const;

/** A member without a leader requests votes every second or two. */
const campaignMs = 60_000;

/** Without a leader, etcd cannot list its members, but each member logs whose votes it requests. */
function votersInLogs(running: readonly DiagnosedNode[]): ReadonlySet<string> {
  const ids = running.flatMap((diagnosed) =>
    etcdEntries(diagnosed).flatMap(({ message, at }) => {
      const isNew = at !== null && diagnosed.now - at < campaignMs;
      const [, ...pair] = (isNew && /^(\w+) .* sent Msg(?:Pre)?Vote request to (\w+)/.exec(message)) || [];
      return pair.map(fullMemberId);
    }),
  );
  return new Set(ids);
}

/** Control planes without data cannot join an etcd that has no quorum, so waiting for them does not help. */
function wipedAdvice(missing: readonly DiagnosedNode[]): Partial<Pick<DoctorFinding, 'next' | 'run'>> {
  if (missing.length === 0 || !missing.every(({ node }) => hasNoEtcdYet(node))) return {};
  return {
    next: `etcd has not started on ${listed(missing.map(({ node }) => nodeName(node)))}. If it is only waiting for its image, fix that. After a reset it cannot join without a quorum: restore a snapshot. The command only shows the steps.`,
    run: talosTuiLine('etcd', 'restore', 'SNAPSHOT', '--dry-run'),
  };
}

/** Checks the quorum even if the members cannot be listed. */
function quorumCheck(planes: readonly DiagnosedNode[], etcd: EtcdSummary): DoctorCheck {
  const check = clusterEtcdCheck(etcd);
  const running = planes.filter(({ node }) => freshStatus(node) !== null);
  const isLeaderless = running.length > 0 && running.every(({ node }) => freshStatus(node)?.leaderId === null);
  if (!isLeaderless || etcd.isPending) return check;
  const voters = votersInLogs(running);
  const alive = running.filter(({ member }) => voters.has(member?.id ?? '')).length;
  const { needed, held } = computeQuorum(voters.size, alive);
  const missing = planes.filter((one) => !running.includes(one));
  const known: DoctorFinding = check.findings[0] ?? {
    name: 'etcd-quorum',
    key: 'etcd:quorum',
    node: null,
    gravity: 'bad',
    text: 'etcd has no quorum: no member that responds sees a leader',
    next: quorumAdvice(
      missing.filter(({ node }) => roleOfNode(node) === 'controlplane').map(({ node }) => nodeName(node)),
    ),
    opens,
  };
  const counts = `${alive} of ${voters.size} running, ${held ? 'but no leader' : `${needed} needed`}`;
  const finding: DoctorFinding = {
    ...known,
    ...wipedAdvice(missing),
    ...(alive > 0 && { text: `etcd has no quorum: ${counts}` }),
    // A machine that never responded has no known role, and may be the missing member.
    concerns: (missing.length > 0 ? missing : planes).map(({ node }) => node.address),
  };
  return { ...check, state: 'read', error: null, findings: [finding] };
}

/** etcd is split if the nodes report different leaders and only some of those are in the member list. */
function twoClusters(planes: readonly DiagnosedNode[], members: readonly EtcdMember[]): readonly DoctorFinding[] {
  const led = planes.filter(({ node }) => (freshStatus(node)?.leaderId ?? null) !== null);
  const groups = Map.groupBy(led, ({ node }) => freshStatus(node)?.leaderId);
  const isListed = (id: unknown): boolean => members.some((one) => one.id === id);
  const leaders = [...groups.keys()];
  if (!leaders.some(isListed) || leaders.every(isListed)) return [];
  const sides = [...groups.values()];
  return [
    {
      name: 'etcd-split',
      key: 'etcd:split',
      node: null,
      gravity: 'bad',
      text: `the control planes run ${sides.length} separate etcd clusters: more than one was bootstrapped`,
      next: 'Take a snapshot of each, and find out which one has your workloads. Then wipe the etcd data of the other control planes only, so that they join it.',
      run: sides
        .flatMap(([first]) => first?.node.address ?? [])
        .map((address, at) => talosctlLine('-n', address, 'etcd', 'snapshot', `cluster-${at + 1}.db`))
        .join('\n'),
      opens,
      evidence: sides.map((side, at) => ({
        label: `cluster ${at + 1}`,
        text: listed(side.map(({ node }) => nodeName(node))),
      })),
    },
  ];
}

/** Finds members that no machine runs any more, but that still count towards the quorum. */
function leftovers(planes: readonly DiagnosedNode[], members: readonly EtcdMember[]): readonly DoctorFinding[] {
  const healthyNode = planes.find(({ node }) => (freshStatus(node)?.leaderId ?? null) !== null);
  if (healthyNode === undefined) return [];
  const knowsKubernetes = planes.some(({ object }) => object !== undefined);
  return members.flatMap(({ id, hostname: name, hosts: peerHosts }): readonly DoctorFinding[] => {
    const own = planes.find(({ member }) => member?.id === id);
    if (own && !isSilent(own.node)) return [];
    const successor = planes.find(
      (one) =>
        freshStatus(one.node) !== null &&
        one.member?.id !== id &&
        (peerHosts.some((host) => listKnownHosts(one).includes(toCanonicalHost(host))) ||
          getHostname(one.node) === name),
    );
    const isOnlyInEtcd = knowsKubernetes && !own?.object && own?.node.sources.every((one) => one === 'etcd');
    const hasResponded = own !== undefined && lastValue(own.node.facts.machineStatus) !== null;
    if (hasResponded || (!successor && !isOnlyInEtcd)) return [];
    const reason = successor
      ? `${nodeName(successor.node)} has its name or address now, and is another member`
      : 'neither Talos discovery nor Kubernetes knows this machine';
    return [
      {
        name: 'etcd-leftover',
        key: `etcd:leftover:${id}`,
        node: own?.node.address ?? null,
        gravity: 'bad',
        text: `etcd member ${id} has no machine, but still counts for the quorum`,
        next: 'If its machine is permanently gone, remove the member. Otherwise, switch the machine on.',
        run: talosctlLine('-n', healthyNode.node.address, 'etcd', 'remove-member', id),
        opens,
        evidence: [{ label: `${name} (${peerHosts.join(', ')})`, text: reason }],
      },
    ];
  });
}

/** Finds the etcd problems that only appear when the control planes are compared. */
export function etcdClusterChecks(
  diagnosedNodes: readonly DiagnosedNode[],
  etcd: EtcdSummary,
  members: readonly EtcdMember[],
): readonly DoctorCheck[] {
  const planes = diagnosedNodes.filter(({ node }) => roleOfNode(node) !== 'worker');
  return [
    quorumCheck(planes, etcd),
    ...clusterAlarmChecks(etcd),
    ...buildCheckIfFound('etcd members', 'etcd members', [
      ...twoClusters(planes, members),
      ...leftovers(planes, members),
    ]),
    ...buildCheckIfFound('etcd logs', 'logs etcd', [...etcdDataFindings(planes), ...peerFindings(planes)]),
  ];
}
