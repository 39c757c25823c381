import {
  describeTooFewRead,
  type EtcdMemberCondition,
  type EtcdSummary,
  isStatusUnreadable,
} from '../../cluster/etcd/etcd.ts';
import { computeQuorum } from '../../cluster/etcd/quorum.ts';
import { failureThreshold, getBootMarker, type NodeRecord, nodeName } from '../../cluster/nodes/node.ts';
import { isEtcdStalling } from '../../cluster/status/flaps.ts';
import { isTransitionalStage } from '../../cluster/status/transitions.ts';
import type { KeyedReason } from '../stop/reasons.ts';

/** A field is null if the node did not report it. */
interface NodeObservation {
  readonly name: string;
  readonly isSilent: boolean;
  /** True if the last request to the node failed. */
  readonly isFailing?: boolean;
  readonly stage: string | null;
  readonly bootMarker: string | null;
  readonly cordoned: boolean | null;
}

interface VoterObservation {
  readonly address: string | null;
  /** `unclear` means that the member reported nothing or sees no leader, which may be another member's fault. */
  readonly condition: 'healthy' | 'unsettled' | 'unclear' | 'lost';
}

/** This captures everything about the cluster that could disturb a run. */
export interface ClusterObservation {
  /** The keys are node addresses. */
  readonly nodes: Readonly<Record<string, NodeObservation>>;
  /** Null if the member list is unknown. */
  readonly voters: readonly VoterObservation[] | null;
  /** Set if etcd has quorum but too few of its members could be read from here. */
  readonly tooFewRead?: string | null;
}

export function observeCluster(nodes: readonly NodeRecord[], etcd: EtcdSummary): ClusterObservation {
  const voters = etcd.list === 'read' ? etcd.members?.filter(({ learner }) => !learner) : null;
  const stalling = new Set<string | null>(
    nodes.filter((node) => isEtcdStalling(node) || isStatusUnreadable(node)).map(({ address }) => address),
  );
  return {
    nodes: Object.fromEntries(nodes.map((node) => [node.address, observeNode(node)])),
    voters:
      voters?.map((voter) => ({
        address: voter.address,
        condition: getVoterCondition(voter, stalling.has(voter.address)),
      })) ?? null,
    tooFewRead: describeTooFewRead(etcd),
  };
}

function observeNode(node: NodeRecord): NodeObservation {
  const { contact, facts } = node;
  const isSilent = contact.failures >= failureThreshold;
  const { machineStatus, kubernetes } = facts;
  return {
    name: nodeName(node),
    isSilent,
    isFailing: contact.failures > 0,
    // Values from before the node went silent, or from before a failed read, are outdated.
    stage: !isSilent && machineStatus.status === 'ok' ? machineStatus.value.stage : null,
    bootMarker: getBootMarker(node),
    cordoned: !isSilent && kubernetes.status === 'ok' ? (kubernetes.value?.cordoned ?? null) : null,
  };
}

function getVoterCondition({ healthy, problem }: EtcdMemberCondition, isSlow: boolean): VoterObservation['condition'] {
  // The guards read a slow member themselves before a node goes down.
  if (healthy || isSlow) return 'healthy';
  // During an election, healthy members briefly report these. The node that went down may have been the leader.
  if (problem === 'electing' || problem === 'lagging') return 'unsettled';
  return problem === 'silent' || problem === 'leaderless' ? 'unclear' : 'lost';
}

/**
 * Lists the changes since the baseline that should pause the run, ignoring the node in progress (`activeAddress`).
 * Unknown values do not count, because the preflight before each node checks them.
 */
export function listDisturbances(
  baseline: ClusterObservation,
  now: ClusterObservation,
  activeAddress: string | null,
): readonly KeyedReason[] {
  const nodes = Object.entries(now.nodes).flatMap(([address, node]) => {
    const before = baseline.nodes[address];
    const reason = before && address !== activeAddress ? describeNodeDisturbance(before, node) : null;
    return reason === null ? [] : [reason];
  });
  const hadLostQuorum = hasLostQuorum(baseline.voters, activeAddress);
  const isQuorumNewlyLost = hasLostQuorum(now.voters, activeAddress) && !hadLostQuorum;
  const etcdReasons = isQuorumNewlyLost
    ? [{ key: 'quorum', node: null, text: now.tooFewRead ?? describeLostQuorum(now.voters ?? []) }]
    : describeLostMembers(baseline, now, activeAddress);
  return [...etcdReasons, ...nodes];
}

/** Reports lost members only while no node is in progress, because starting the next one could then break quorum. */
function describeLostMembers(
  baseline: ClusterObservation,
  now: ClusterObservation,
  activeAddress: string | null,
): readonly KeyedReason[] {
  if (activeAddress !== null) return [];
  // A node that is cut off may also block the responses of other members, so those are not counted as lost.
  const isAnyFailing = Object.values(now.nodes).some(({ isFailing }) => isFailing);
  const isLost = (voters: ClusterObservation['voters'], address: string): boolean => {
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
    .map((address) => now.nodes[address]?.name ?? address)
    .map((node) => ({ key: `etcd member ${node}`, node, text: `the etcd member of ${node} is no longer healthy` }));
}

/** Reports only the most severe change, since one reboot causes a cordon, a new stage and a new boot marker. */
function describeNodeDisturbance(before: NodeObservation, { name, ...now }: NodeObservation): KeyedReason | null {
  const about = (kind: string, text: string): KeyedReason => ({
    key: `${kind} ${name}`,
    node: name,
    text: `${name} ${text}`,
  });
  if (now.isSilent) return before.isSilent ? null : about('silent', 'stopped responding');
  const wasOnTheWay = before.stage !== null && isTransitionalStage(before.stage);
  if (now.stage !== null && isTransitionalStage(now.stage) && !wasOnTheWay) {
    return about(now.stage, `is ${now.stage}: somebody else may be upgrading`);
  }
  const isOtherBoot = before.bootMarker !== null && now.bootMarker !== before.bootMarker;
  if (isOtherBoot && now.bootMarker !== null) {
    return about('boot', 'has rebooted: it crashed, or somebody else rebooted it');
  }
  return before.cordoned === false && now.cordoned === true
    ? about('cordon', 'was cordoned: somebody else may be about to upgrade it')
    : null;
}

/** Ignores the node in progress, which is expected to be down. It may even be the only member. */
function hasLostQuorum(voters: ClusterObservation['voters'], activeAddress: string | null): boolean {
  if (voters === null) return false;
  const isAway = ({ condition }: VoterObservation) =>
    activeAddress === null ? condition !== 'healthy' : condition === 'lost' || condition === 'unclear';
  const isActive = ({ address }: VoterObservation) => activeAddress !== null && address === activeAddress;
  const left = voters.filter((voter) => !isAway(voter)).length;
  return !computeQuorum(voters.length, left).held && voters.some((voter) => isAway(voter) && !isActive(voter));
}

function describeLostQuorum(voters: readonly VoterObservation[]): string {
  const healthy = voters.filter(({ condition }) => condition === 'healthy').length;
  const { needed } = computeQuorum(voters.length, healthy);
  return `etcd lost its quorum during the run (${healthy} of ${voters.length} healthy, ${needed} needed)`;
}
