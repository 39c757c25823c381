import { isDeepStrictEqual } from 'node:util';
import type { AppCheck } from '../domain/apps/app-checks.ts';
import type { Failure } from '../domain/base/failure.ts';
import { forgetAtBoot, type ReadResult, withResult } from '../domain/base/freshness.ts';
import { getLastList, getLastValue, type Loaded, loadingState, withError, withValue } from '../domain/base/loaded.ts';
import { etcdNotRunningFailure, isEtcdKnownNotToRun, isEtcdNotRunning } from '../domain/cluster/etcd/activity.ts';
import { mergeInventory } from '../domain/cluster/inventory/inventory.ts';
import { createLabelLookup, type NodeLabels } from '../domain/cluster/inventory/pools.ts';
import { withSharedNames } from '../domain/cluster/inventory/shared-hostnames.ts';
import { getCpuPercent } from '../domain/cluster/nodes/cpu.ts';
import type { EtcdMembership, EtcdStatus } from '../domain/cluster/nodes/node.ts';
import {
  type ContactStatus,
  type FactName,
  type FactValues,
  hasNewBootMarker,
  type NodeRecord,
  type TalosService,
} from '../domain/cluster/nodes/node.ts';
import { stabilizeMemory, stabilizePercent } from '../domain/cluster/nodes/smoothing.ts';
import { withClockSkew } from '../domain/cluster/status/clocks.ts';
import { withOngoingCrashes } from '../domain/cluster/status/restarts.ts';
import type { LastRun } from '../domain/doctor/causes/last-run.ts';
import type { LatestChanges } from '../domain/timeline/upgrades.ts';
import { getReadingTerms } from '../talosctl/readings/table.ts';
import type { ClusterState } from './cluster.ts';
import { selectMemberLists, selectNodes } from './selectors.ts';

/** Every function in this file is pure, and returns the same state object if nothing changed. */

export function withUpdatedNodes(state: ClusterState, changed: readonly NodeRecord[]): ClusterState {
  const different = changed.filter((node) => state.nodes.byId[node.address] !== node);
  if (different.length === 0) return state;
  const byId = { ...state.nodes.byId };
  for (const node of different) byId[node.address] = node;
  return { ...state, nodes: { ids: state.nodes.ids, byId } };
}

/** CPU usage is the difference between two samples, so it keeps its value until the next sample. */
function withCpuUsage(node: NodeRecord, value: FactValues['cpu']): NodeRecord {
  const percent = getCpuPercent(getLastValue(node.facts.cpu), value);
  if (percent === null) return node;
  const shown = { ...node.shown, cpuPercent: stabilizePercent(node.shown.cpuPercent, percent) };
  return { ...node, cpuPercent: percent, shown };
}

function withMemoryUsage(node: NodeRecord, value: FactValues['memory']): NodeRecord {
  const memory = stabilizeMemory(node.shown.memory, value);
  return memory === node.shown.memory ? node : { ...node, shown: { ...node.shown, memory } };
}

/** Derives the percentage and the displayed values from a CPU or memory reading. */
function withResourceUsage(node: NodeRecord, fact: FactName, value: unknown): NodeRecord {
  if (fact === 'cpu') return withCpuUsage(node, value as FactValues['cpu']);
  return fact === 'memory' ? withMemoryUsage(node, value as FactValues['memory']) : node;
}

function forgetEarlierBoot(before: NodeRecord, now: NodeRecord): NodeRecord {
  if (!hasNewBootMarker(before, now)) return now;
  const { apiServer: _, isTakenDown: __, idleComponents: ___, etcdMembership: ____, ...node } = now;
  const shown = { ...now.shown, cpuPercent: null };
  return { ...node, cpuPercent: null, shown, facts: forgetAtBoot(now.facts, getReadingTerms) };
}

/** What Talos said before etcd ran must not explain its next stop. */
function forgetOutdatedMembership(node: NodeRecord): NodeRecord {
  if (!node.etcdMembership || isEtcdNotRunning(node)) return node;
  const { etcdMembership: _, ...rest } = node;
  return rest;
}

/** An etcd that does not run is never asked for its status, so no failed read would end the last one. */
function endStatusOfStoppedEtcd(node: NodeRecord, fact: FactName, at: number): NodeRecord {
  if ((fact !== 'services' && fact !== 'machineType') || !isEtcdKnownNotToRun(node)) return node;
  return withFact(node, 'etcdStatus', withError(node.facts.etcdStatus, etcdNotRunningFailure, at));
}

export function applyEtcdMembership(
  state: ClusterState,
  address: string,
  result: ReadResult<EtcdMembership | null>,
  at: number,
): ClusterState {
  const node = state.nodes.byId[address];
  if (!node || !isEtcdNotRunning(node)) return state;
  const etcdMembership = withResult(node.etcdMembership ?? loadingState, result, at, isDeepStrictEqual);
  const isUnchanged = etcdMembership === node.etcdMembership || etcdMembership.status === 'loading';
  return isUnchanged ? state : withUpdatedNodes(state, [{ ...node, etcdMembership }]);
}

/** Times this close count as equal, because Talos reports ages in whole seconds and responses take time. */
const timestampToleranceMs = 5000;

function isSameService(a: TalosService, b: TalosService): boolean {
  const { changedAt: before, ...old } = a;
  const { changedAt: now, ...current } = b;
  const isSameMoment =
    before === null || now === null ? before === now : Math.abs(before - now) <= timestampToleranceMs;
  return isSameMoment && isDeepStrictEqual(old, current);
}

/** An unchanged fact keeps its object, which avoids a redraw. */
function getFactComparator<K extends FactName>(fact: K): (a: FactValues[K], b: FactValues[K]) => boolean {
  if (fact !== 'services') return isDeepStrictEqual;
  return (a, b) => {
    const before = a as readonly TalosService[];
    const now = b as readonly TalosService[];
    return (
      before.length === now.length &&
      before.every((service, index) => isSameService(service, now[index] as TalosService))
    );
  };
}

function withHistory<K extends FactName>(node: NodeRecord, fact: K, value: FactValues[K], at: number): FactValues[K] {
  if (fact !== 'services') return value;
  return withOngoingCrashes(getLastList(node.facts.services), value as FactValues['services'], at) as FactValues[K];
}

function withFact<K extends FactName>(node: NodeRecord, fact: K, next: Loaded<FactValues[K]>): NodeRecord {
  if (node.facts[fact] === next) return node;
  return { ...node, facts: { ...node.facts, [fact]: next } };
}

const toTimes = (addresses: Iterable<string>, at: number): Readonly<Record<string, number>> =>
  Object.fromEntries([...addresses].map((address) => [address, at]));

export const withAnswerTimes = (state: ClusterState, addresses: Iterable<string>, at: number): ClusterState => ({
  ...state,
  answeredAt: { ...state.answeredAt, ...toTimes(addresses, at) },
});

/** Applies the values and errors of one fact, for several nodes, in a single update. */
export function applyReading<K extends FactName>(
  state: ClusterState,
  fact: K,
  values: ReadonlyMap<string, FactValues[K]>,
  errors: ReadonlyMap<string, Failure>,
  at: number,
): ClusterState {
  const changed: NodeRecord[] = [];
  for (const [address, value] of values) {
    const node = state.nodes.byId[address];
    if (!node) continue;
    const previous = node.facts[fact] as Loaded<FactValues[K]>;
    const next = withFact(
      withResourceUsage(node, fact, value),
      fact,
      withValue(previous, withHistory(node, fact, value, at), at, getFactComparator(fact)),
    );
    changed.push(endStatusOfStoppedEtcd(forgetEarlierBoot(node, forgetOutdatedMembership(next)), fact, at));
  }
  for (const [address, problem] of errors) {
    const node = state.nodes.byId[address];
    if (!node) continue;
    const previous = node.facts[fact] as Loaded<FactValues[K]>;
    changed.push(withFact(node, fact, withResult(previous, { problem }, at, isDeepStrictEqual)));
  }
  const next = withAnswerTimes(withUpdatedNodes(state, changed), values.keys(), at);
  if (fact === 'etcdStatus') return { ...next, etcdReadAt: { ...state.etcdReadAt, ...toTimes(values.keys(), at) } };
  if (fact === 'cpu') return { ...next, nodes: withClockSkew(next.nodes) };
  return fact === 'hostname' || fact === 'identity' ? { ...next, nodes: withSharedNames(next.nodes) } : next;
}

/** Stores the feed's findings about which nodes respond. */
export function applyContactStatuses(state: ClusterState, contacts: ReadonlyMap<string, ContactStatus>): ClusterState {
  const changed = [...contacts].flatMap(([address, contact]) => {
    const node = state.nodes.byId[address];
    if (!node || isDeepStrictEqual(node.contact, contact)) return [];
    // What could not be read while the node was away says nothing once it is back.
    const isBack = node.contact.state === 'failing' && contact.state === 'answering';
    return [{ ...node, contact, ...(isBack && node.apiServer?.kind === 'unread' && { apiServer: null }) }];
  });
  return withUpdatedNodes(state, changed);
}

/** Marks the node that a run is taking down, or none. Its etcd status is over, and counts again once it is read anew. */
export function applyTakenDown(state: ClusterState, address: string | null, at: number): ClusterState {
  const problem: Failure = { kind: 'unavailable', message: 'taken down by the run', hint: null };
  const changed = Object.values(state.nodes.byId)
    .filter((node) => (node.isTakenDown ?? false) !== (node.address === address))
    .map((node) => {
      const { etcdStatus } = node.facts;
      const ended = etcdStatus.status === 'ok' ? withError(etcdStatus, problem, at) : etcdStatus;
      return { ...withFact(node, 'etcdStatus', ended), isTakenDown: node.address === address };
    });
  return withUpdatedNodes(state, changed);
}

export type ClusterListName = 'members' | 'etcdMembers' | 'clusterName';
export type ClusterListValue<K extends ClusterListName | 'kubernetesNodes'> =
  ClusterState[K] extends Loaded<infer T> ? T : never;

/** Stores a cluster-wide list as one node reported it, and updates the node inventory from it. */
export function applyClusterList<K extends ClusterListName | 'kubernetesNodes'>(
  state: ClusterState,
  name: K,
  result: ReadResult<ClusterListValue<K>>,
  at: number,
  fixedNodes: boolean,
): ClusterState {
  const previous = state[name] as Loaded<ClusterListValue<K>>;
  const next = withResult(previous, result, at, isDeepStrictEqual);
  if (next === previous) return state;
  return applyInventory({ ...state, [name]: next }, fixedNodes);
}

/** Merges the node list with the cluster's own lists. This also runs after a node's identity is read. */
export function applyInventory(state: ClusterState, fixedNodes: boolean): ClusterState {
  const merged = withSharedNames(mergeInventory(state.nodes, selectMemberLists(state), fixedNodes));
  const isUnchanged =
    merged.ids.length === state.nodes.ids.length &&
    merged.ids.every((id, index) => id === state.nodes.ids[index] && merged.byId[id] === state.nodes.byId[id]);
  return withLabels(isUnchanged ? state : { ...state, nodes: merged });
}

const labelLookups = new WeakMap<readonly NodeLabels[], ReturnType<typeof createLabelLookup>>();

function withLabels(state: ClusterState): ClusterState {
  const objects = getLastValue(state.kubernetesNodes) ?? state.rememberedLabels;
  if (!objects) return state;
  const findLabels = labelLookups.getOrInsertComputed(objects, createLabelLookup);
  const changed = Object.values(state.nodes.byId).flatMap(({ labels, pool, ...node }) => {
    const found = findLabels(node);
    return found.pool === pool && isDeepStrictEqual(found.labels, labels) ? [] : { ...node, ...found };
  });
  return withUpdatedNodes(state, changed);
}

/** Moves a machine's row, with all its data, to its new address. */
export function applyAddressChange(state: ClusterState, from: string, to: string): ClusterState {
  const { [from]: node, ...others } = state.nodes.byId;
  if (!node || others[to]) return state;
  const { [from]: answeredAt, ...answers } = state.answeredAt;
  const before = Object.entries(state.moved).filter(([address]) => address !== to);
  return {
    ...state,
    nodes: {
      ids: state.nodes.ids.map((id) => (id === from ? to : id)),
      byId: { ...others, [to]: { ...node, address: to } },
    },
    answeredAt: answeredAt === undefined ? answers : { ...answers, [to]: answeredAt },
    moved: Object.fromEntries([...before.map(([old, now]) => [old, now === from ? to : now]), [from, to]]),
  };
}

export const respondingContact: ContactStatus = { state: 'answering', failures: 0, error: null, since: null };

export const applyLastRun = (state: ClusterState, lastRun: LastRun): ClusterState =>
  isDeepStrictEqual(state.lastRun, lastRun) ? state : { ...state, lastRun };

export function applyVersionHistory(
  state: ClusterState,
  changes: ReadonlyMap<string, LatestChanges>,
  appChecks: readonly AppCheck[],
): ClusterState {
  const nodes = [...changes].flatMap(([address, latest]) => {
    const node = state.nodes.byId[address];
    const known = { versionChange: node?.versionChange, factChanges: node?.factChanges };
    return node && !isDeepStrictEqual(known, latest) ? { ...node, ...latest } : [];
  });
  // The last check's time advances all day, and matters only once another follows it.
  const withoutTime = (checks: readonly AppCheck[] = []) =>
    checks.map((check) => (check === checks.at(-1) ? { ...check, until: 0 } : check));
  const isSame = nodes.length === 0 && isDeepStrictEqual(withoutTime(appChecks), withoutTime(state.appChecks));
  return isSame ? state : { ...withUpdatedNodes(state, nodes), appChecks };
}

const noStatusFailure: Failure = { kind: 'unavailable', message: 'returned no etcd status', hint: null };

/**
 * Returns the cluster state with these etcd statuses only, discarding any read earlier. `responding` lists nodes that
 * count as responding even without a status.
 */
export function withOnlyEtcdStatuses(
  state: ClusterState,
  statuses: ReadonlyMap<string, EtcdStatus>,
  responding: readonly string[] = [],
  parseErrors: ReadonlyMap<string, Failure> = new Map(),
): ClusterState {
  const silent = selectNodes(state.nodes).filter((node) => !statuses.has(node.address));
  const errors = new Map(silent.map((node) => [node.address, parseErrors.get(node.address) ?? noStatusFailure]));
  const contacts = new Map(
    [...responding, ...statuses.keys(), ...parseErrors.keys()].map((nodeAddress) => [nodeAddress, respondingContact]),
  );
  return applyContactStatuses(applyReading(state, 'etcdStatus', statuses, errors, 0), contacts);
}
