import { type EtcdSummary, type MemberCondition, tooFewRead } from '../etcd.ts';
import { bootMarkerOf, type NodeRecord, nodeName, triesUntilUnhealthy } from '../node.ts';
import { isOnTheWay } from '../on-the-way.ts';
import { quorumOf } from '../quorum.ts';

/** A node at one moment; null for values it did not report. */
interface NodeLook {
  readonly name: string;
  readonly isSilent: boolean;
  /** It did not answer the last time. */
  readonly isFailing?: boolean;
  readonly stage: string | null;
  readonly bootMarker: string | null;
  readonly cordoned: boolean | null;
}

interface VoterLook {
  readonly address: string | null;
  /** `unclear`: it told nothing, or sees no leader; that may be the fault of another one. */
  readonly condition: 'healthy' | 'unsettled' | 'unclear' | 'lost';
}

/** The cluster at one moment, with everything that could disturb a run. */
export interface ClusterLook {
  /** By address. */
  readonly nodes: Readonly<Record<string, NodeLook>>;
  /** null: unknown. */
  readonly voters: readonly VoterLook[] | null;
  /** Set if etcd has its quorum, but too few members could be read from here. */
  readonly tooFewRead?: string | null;
}

export function lookOf(nodes: readonly NodeRecord[], etcd: EtcdSummary): ClusterLook {
  const voters = etcd.list === 'read' ? etcd.members?.filter(({ learner }) => !learner) : null;
  return {
    nodes: Object.fromEntries(nodes.map((node) => [node.address, nodeLookOf(node)])),
    voters: voters?.map((voter) => ({ address: voter.address, condition: conditionOf(voter) })) ?? null,
    tooFewRead: tooFewRead(etcd),
  };
}

function nodeLookOf(node: NodeRecord): NodeLook {
  const { contact, facts } = node;
  const isSilent = contact.failures >= triesUntilUnhealthy;
  const { machineStatus, kubernetes } = facts;
  return {
    name: nodeName(node),
    isSilent,
    isFailing: contact.failures > 0,
    // Values from before the node went silent, or before a read failed, are outdated.
    stage: !isSilent && machineStatus.status === 'ok' ? machineStatus.value.stage : null,
    bootMarker: bootMarkerOf(node),
    cordoned: !isSilent && kubernetes.status === 'ok' ? (kubernetes.value?.cordoned ?? null) : null,
  };
}

function conditionOf({ healthy, problem }: MemberCondition): VoterLook['condition'] {
  if (healthy) return 'healthy';
  // During an election, healthy members briefly report these. The node that went down may have been the leader.
  if (problem === 'electing' || problem === 'lagging') return 'unsettled';
  return problem === 'silent' || problem === 'leaderless' ? 'unclear' : 'lost';
}

/**
 * Why a run should not continue on its own: what changed since the baseline on nodes other than the one in progress,
 * one sentence each. Unknown values, then or now, do not count; the preflight before each node checks them.
 *
 * @param atAddress - the node in progress; null if there is none
 */
export function disturbancesOf(baseline: ClusterLook, now: ClusterLook, atAddress: string | null): readonly string[] {
  const nodes = Object.entries(now.nodes).flatMap(([address, node]) => {
    const before = baseline.nodes[address];
    const reason = before && address !== atAddress ? disturbanceOf(before, node) : null;
    return reason === null ? [] : [reason];
  });
  const hadLostQuorum = hasLostQuorum(baseline.voters, atAddress);
  const isQuorumNews = hasLostQuorum(now.voters, atAddress) && !hadLostQuorum;
  const ofEtcd = isQuorumNews
    ? [now.tooFewRead ?? quorumReason(now.voters ?? [])]
    : lostMembers(baseline, now, atAddress);
  return [...ofEtcd, ...nodes];
}

/** Only between nodes: with one member lost, starting the next node would break quorum. */
function lostMembers(baseline: ClusterLook, now: ClusterLook, atAddress: string | null): readonly string[] {
  if (atAddress !== null) return [];
  // A node that is cut off may keep the others' answers away, too: they are not to blame.
  const isAnyFailing = Object.values(now.nodes).some(({ isFailing }) => isFailing);
  const isLost = (voters: ClusterLook['voters'], address: string): boolean => {
    const condition = voters?.find((voter) => voter.address === address)?.condition;
    return condition === 'lost' || (condition === 'unclear' && !isAnyFailing);
  };
  const lost = (now.voters ?? []).flatMap(({ address }) =>
    address !== null && isLost(now.voters, address) ? [address] : [],
  );
  const known = (baseline.voters ?? []).map(({ address }) => address);
  return lost
    .filter((address) => known.includes(address) && !isLost(baseline.voters, address))
    .filter((address) => now.nodes[address]?.isSilent !== true)
    .map((address) => `the etcd member of ${now.nodes[address]?.name ?? address} is no longer healthy`);
}

/** Only the most severe change: a rebooting node was also cordoned before, and has a new boot marker afterwards. */
function disturbanceOf(before: NodeLook, { name, ...now }: NodeLook): string | null {
  if (now.isSilent) return before.isSilent ? null : `${name} stopped responding`;
  const wasOnTheWay = before.stage !== null && isOnTheWay(before.stage);
  if (now.stage !== null && isOnTheWay(now.stage) && !wasOnTheWay) {
    return `${name} is ${now.stage}: somebody else may be upgrading`;
  }
  const isOtherBoot = before.bootMarker !== null && now.bootMarker !== before.bootMarker;
  if (isOtherBoot && now.bootMarker !== null) {
    return `${name} has rebooted: somebody else may be upgrading`;
  }
  return before.cordoned === false && now.cordoned === true
    ? `${name} was cordoned: somebody else may be about to upgrade it`
    : null;
}

/** Ignores the node in progress, which is expected to be down. It may even be the only member. */
function hasLostQuorum(voters: ClusterLook['voters'], atAddress: string | null): boolean {
  if (voters === null) return false;
  const isAway = ({ condition }: VoterLook) =>
    atAddress === null ? condition !== 'healthy' : condition === 'lost' || condition === 'unclear';
  const isAtWork = ({ address }: VoterLook) => atAddress !== null && address === atAddress;
  const left = voters.filter((voter) => !isAway(voter)).length;
  return !quorumOf(voters.length, left).held && voters.some((voter) => isAway(voter) && !isAtWork(voter));
}

function quorumReason(voters: readonly VoterLook[]): string {
  const healthy = voters.filter(({ condition }) => condition === 'healthy').length;
  const { needed } = quorumOf(voters.length, healthy);
  return `etcd has lost its quorum: ${healthy} of ${voters.length} healthy, ${needed} needed`;
}
