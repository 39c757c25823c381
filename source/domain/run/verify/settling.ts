import { joinFirst } from '../../base/count-text.ts';
import { getLastList, getLastValue, type Loaded, mapLoaded } from '../../base/loaded.ts';
import { isEtcdNotRunning } from '../../cluster/etcd/activity.ts';
import { type EtcdMember, findEtcdMemberId, summarizeEtcd } from '../../cluster/etcd/etcd.ts';
import { getNodeRole, isUnresponsive, type NodeRecord, nodeName } from '../../cluster/nodes/node.ts';
import { usualPatienceMs } from '../../cluster/nodes/node-facts.ts';
import {
  hasAnythingCrashed,
  hasHealthCheckTimedOut,
  isConditionFlapping,
  isEtcdStalling,
  isServiceFlapping,
} from '../../cluster/status/flaps.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import type { RunAction, RunPlanNode } from '../types.ts';

/** Something that may clear by itself (see flaps.ts). */
export interface Flap {
  /** The reading that shows it. */
  readonly source: 'services' | 'machineStatus' | 'etcdStatus' | 'etcdMembers' | 'apiServers';
  readonly address: string | null;
  readonly text: string;
}

/** What the check before a node decides on. */
export interface SettlingInput extends PlanInput {
  readonly etcdMembers: Loaded<readonly EtcdMember[]>;
}

function listNodeFlaps(node: NodeRecord): readonly Flap[] {
  if (isUnresponsive(node)) return [];
  const { address, facts } = node;
  const toFlap = (source: Flap['source'], text: string): Flap => ({
    source,
    address,
    text: `${nodeName(node)}: ${text}`,
  });
  return [
    ...getLastList(facts.services)
      .filter(isServiceFlapping)
      .map(({ id }) => toFlap('services', `${id} not healthy`)),
    ...(getLastValue(facts.machineStatus)?.unmetConditions ?? [])
      .filter((condition) => isConditionFlapping(condition, node))
      .map(({ reason }) => toFlap('machineStatus', reason.replaceAll('kube-system/', ''))),
    ...(isEtcdStalling(node) ? [toFlap('etcdStatus', 'etcd is slow to respond')] : []),
  ];
}

function listFlaps({ nodes, survey, etcdMembers }: SettlingInput, earlier: readonly Flap[]): readonly Flap[] {
  const own = nodes.flatMap(listNodeFlaps);
  // No event updates the reading of the API servers, so it outlasts the flap of their node.
  const busy = new Set([...own, ...earlier].map(({ address }) => address));
  const servers = getLastList(survey.cluster.apiServers).filter(
    ({ state, address }) =>
      state !== 'serving' &&
      busy.has(address) &&
      nodes.some((node) => node.address === address && !hasAnythingCrashed(node)),
  );
  const isListLate = etcdMembers.status === 'stale' && etcdMembers.error.kind === 'timeout';
  return [
    ...own,
    ...servers.map(
      ({ name, address }): Flap => ({ source: 'apiServers', address, text: `${name}: API server not serving` }),
    ),
    ...(isListLate
      ? [{ source: 'etcdMembers', address: null, text: 'etcd is slow to list its members' } as const]
      : []),
  ];
}

/** Returns the cluster as it would be without these flaps. That decides whether to wait, never whether to go on. */
function assumeCleared(input: SettlingInput, flaps: readonly Flap[]): SettlingInput {
  const { survey, now: at } = input;
  const has = (source: Flap['source'], address: string | null): boolean =>
    flaps.some((flap) => flap.source === source && flap.address === address);
  const list = getLastList(input.etcdMembers);
  const [newest] = input.nodes
    .flatMap(({ facts }) => getLastValue(facts.etcdStatus) ?? [])
    .sort((a, b) => b.raftAppliedIndex - a.raftAppliedIndex);
  const nodes = input.nodes.map((node): NodeRecord => {
    const facts = { ...node.facts };
    if (has('services', node.address)) {
      facts.services = mapLoaded(facts.services, (all) =>
        all.map((service) => (isServiceFlapping(service) ? { ...service, health: 'OK' } : service)),
      );
    }
    if (has('machineStatus', node.address)) {
      facts.machineStatus = mapLoaded(facts.machineStatus, (status) => {
        const unmetConditions = status.unmetConditions.filter((condition) => !isConditionFlapping(condition, node));
        return { ...status, unmetConditions, ready: unmetConditions.length === 0 };
      });
    }
    const memberId = has('etcdStatus', node.address) && findEtcdMemberId(node, list);
    if (newest && memberId) facts.etcdStatus = { status: 'ok', value: { ...newest, memberId }, at };
    return { ...node, facts };
  });
  const apiServers = mapLoaded(survey.cluster.apiServers, (all) =>
    all.map((status) =>
      has('apiServers', status.address) ? { ...status, state: 'serving' as const, reason: null } : status,
    ),
  );
  return {
    ...input,
    nodes,
    etcd: summarizeEtcd(nodes, input.etcdMembers),
    etcdMembers: has('etcdMembers', null) ? { status: 'ok', value: list, at } : input.etcdMembers,
    survey: { ...survey, cluster: { ...survey.cluster, apiServers } },
  };
}

/**
 * Lists the flaps that a check should wait for. There are none if it passes, or if anything else blocks it too.
 * @param earlier - the last result in the same wait
 */
export function listBlockingFlaps(
  input: SettlingInput,
  isBlocked: (input: SettlingInput) => boolean,
  earlier: readonly Flap[] = [],
): readonly Flap[] {
  const flaps = listFlaps(input, earlier);
  if (flaps.length === 0 || !isBlocked(input) || isBlocked(assumeCleared(input, flaps))) return [];
  const decisive = [...Map.groupBy(flaps, ({ source }) => source)].flatMap(([source, own]) => {
    const others = flaps.filter((flap) => flap.source !== source);
    return isBlocked(assumeCleared(input, others)) ? own : [];
  });
  return decisive.length > 0 ? decisive : flaps;
}

export const describeSettling = (reasons: readonly string[]): string =>
  `waiting to settle: ${joinFirst([...new Set(reasons)], 2)}`;

/** What the live view knows of the other control planes. */
export interface PeerAssessment {
  /** None is down, so a missing response may be due to their load. */
  readonly isOnlyBusy: boolean;
  /** A flap that holds an upgrade back. A member reports its status alone, but its health check needs the quorum. */
  readonly blocker: string | null;
}

export function assessPeers(
  nodes: readonly NodeRecord[],
  { address, role }: Pick<RunPlanNode, 'address' | 'role'>,
  action: RunAction,
  patienceMs = usualPatienceMs,
): PeerAssessment {
  const peers = nodes.filter((node) => node.address !== address && getNodeRole(node) === 'controlplane');
  const isAnyDown = peers.some((node) => isUnresponsive(node) || isEtcdNotRunning(node) || hasAnythingCrashed(node));
  const isBusy = patienceMs > usualPatienceMs || peers.some((node) => listNodeFlaps(node).length > 0);
  const flapping = peers.find(({ facts }) =>
    getLastList(facts.services).some((service) => service.id === 'etcd' && hasHealthCheckTimedOut(service)),
  );
  const isHeld = flapping && action === 'upgrade' && role !== 'worker';
  return {
    isOnlyBusy: isBusy && !isAnyDown,
    blocker: isHeld ? `the health check of etcd on ${nodeName(flapping)} times out` : null,
  };
}
