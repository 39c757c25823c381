import type { DiscoveryMember } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import {
  type FactName,
  type FactValues,
  getHostname,
  getNodeRole,
  type NodeRecord,
} from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ReadPriority } from '../../talosctl/runner.ts';
import { everything, isFactNeeded, isNodeNeeded } from '../needs.ts';
import { abortableDelay, delayExcludingStalls } from '../pause.ts';
import { isExpectedBack } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import type { ClusterListName } from '../updates.ts';
import { saveAnnouncedFacts, saveImpliedFacts } from './announced-facts.ts';
import type { FailoverChannel } from './channel.ts';
import { maxNodesInFirstRead, planFirstReads } from './endpoints.ts';
import type { ClusterListReader } from './lists.ts';

/** Records what was read during the first contact with the nodes. */
export interface StartupReadResult {
  /** The fact that was read first, and the nodes that have reported it. */
  readonly fact?: FactName;
  readonly nodes: ReadonlySet<string>;
  readonly members: boolean;
}

/**
 * Reads names and the most important fact at start-up, before it is known which nodes respond, because the screen shows
 * them first (along with the machine status). Failed reads are repeated later with the other facts.
 */
export interface StartupReader {
  /** @param roundOverdue - given if a first round asks for the facts, which leaves only the members */
  begin(nodes: readonly string[], roundOverdue?: Promise<void>): void;
  /** Resolves when the reads finish or take too long. Later calls get an empty result. */
  take(): Promise<StartupReadResult>;
}

export interface FactReader {
  /**
   * Reads one fact from the given nodes (all by default) that respond, and stores it. Workers are skipped for etcd.
   * Returns false if nodes were read and none returned a value.
   */
  read(fact: FactName, addresses?: readonly string[], priority?: ReadPriority): Promise<boolean>;
  /** Lists those of the nodes whose fact nobody has read after this time, on the monotonic clock. */
  listUnread(fact: FactName, since: number, addresses?: readonly string[]): readonly string[];
  /** Stores values that were just read elsewhere. */
  note<K extends FactName>(fact: K, values: ReadonlyMap<string, FactValues[K]>): void;
}

export interface StartupReaderOptions {
  readonly store: ClusterStore;
  readonly client: TalosClient;
  readonly channel: FailoverChannel;
  readonly note: FactReader['note'];
  readonly noteMembers: (members: readonly DiscoveryMember[]) => void;
}

const emptyStartupResult: StartupReadResult = { nodes: new Set(), members: false };
/** The other reads wait at most this long for the start-up reads. */
const startupReadTimeoutMs = 500;

export function createStartupReader(options: StartupReaderOptions): StartupReader {
  const { store, client, channel, note, noteMembers } = options;
  let result = emptyStartupResult;
  let reading: Promise<unknown> = Promise.resolve();
  let overdue: Promise<void> | undefined;

  async function readFirstFact(addresses: readonly string[]): Promise<void> {
    const { needs = everything } = store.getState();
    const fact = priorityFacts.find((name) => isFactNeeded(needs, name));
    if (fact === undefined) return;
    const { values } = await channel.readFact(fact, addresses);
    note(fact, values);
    result = { ...result, fact, nodes: new Set(values.keys()) };
  }

  async function readMembers(address: string): Promise<void> {
    const members = (await channel.request(address, client.readOne('members'))).values.get(address);
    if (members === undefined) return;
    noteMembers(members);
    result = { ...result, members: true };
  }

  return {
    begin(nodes, roundOverdue) {
      overdue = roundOverdue;
      if (nodes.length === 0) return;
      const { services, members } = planFirstReads(nodes);
      reading = Promise.all([roundOverdue ? null : readFirstFact(services), readMembers(members)]);
    },
    async take() {
      await Promise.race([reading, overdue ?? delayExcludingStalls(startupReadTimeoutMs)]);
      const taken = result;
      result = emptyStartupResult;
      reading = Promise.resolve();
      return taken;
    },
  };
}

/**
 * Groups nodes that have just responded (for the first time, after an outage, or after a reboot), so that each
 * kind of value is read with one call for the whole group instead of one call per node.
 */
export interface ArrivalBatcher {
  /** Marks a request to this node as pending, so that other nodes may wait briefly for it. */
  expect(address: string): void;
  /** Marks the request as succeeded, failed or slow, so that other nodes stop waiting for it. */
  settle(address: string): void;
  add(address: string): void;
  /** Resolves when no request is pending. It also has a timeout, because unresponsive nodes are retried forever. */
  whenSettled(): Promise<void>;
  stop(): void;
}

/**
 * The first batch waits briefly, so a large cluster shows its first rows at once. Later batches wait longer while nodes
 * are still pending, because each batch costs a dozen calls.
 */
const minBatchWindowMs = 150;
const maxBatchWindowMs = 2400;

export function createArrivalBatcher(flush: (addresses: readonly string[]) => void): ArrivalBatcher {
  const expected = new Set<string>();
  const arrived = new Set<string>();
  let timer: NodeJS.Timeout | null = null;
  let windowMs = minBatchWindowMs;
  let settled = Promise.withResolvers<void>();

  const flushArrived = (): void => {
    if (timer) clearTimeout(timer);
    timer = null;
    windowMs = expected.size === 0 ? minBatchWindowMs : maxBatchWindowMs;
    const addresses = [...arrived];
    arrived.clear();
    if (addresses.length > 0) flush(addresses);
  };

  return {
    expect: (address) => {
      expected.add(address);
    },
    settle(address) {
      expected.delete(address);
      if (expected.size > 0) return;
      flushArrived();
      settled.resolve();
      settled = Promise.withResolvers<void>();
    },
    add(address) {
      arrived.add(address);
      timer ??= setTimeout(flushArrived, windowMs);
    },
    whenSettled: async () => {
      if (expected.size > 0) await Promise.race([settled.promise, abortableDelay(maxBatchWindowMs)]);
    },
    stop() {
      if (timer) clearTimeout(timer);
    },
  };
}

/** The node list shows these facts besides role and name. They are ordered by importance to the user. */
const priorityFacts: readonly FactName[] = ['services', 'version', 'kubernetes'];

/** These facts are read afterwards, for all nodes that have responded in the meantime. */
const deferredFacts: readonly FactName[] = [
  'machineType',
  'hostname',
  'memory',
  'cpu',
  'etcdMemberId',
  'kubernetesVersion',
  'extensions',
  'identity',
];

/** The reads of the deferred facts wait at most this long for the etcd status. */
const etcdStatusWaitMs = 1000;

/** A node that first responds within this time was only slow, so it has changed no list. */
const startWindowMs = 20_000;

/** Above this many nodes, each `get` takes a second or more, because it reads them one after another. */
const largeClusterThreshold = 100;

interface ArrivalReaderOptions {
  readonly store: ClusterStore;
  readonly arrivals: Pick<ArrivalBatcher, 'whenSettled'>;
  readonly facts: FactReader;
  readonly lists: ClusterListReader;
  readonly opening: StartupReader;
  /** Called after a list is read, because the list may have revealed new nodes. */
  readonly afterLists: () => void;
  readonly isSnapshot?: boolean;
}

/**
 * Reads all facts of nodes that have just responded. The role and name come first unless the member list has them,
 * because the etcd reads depend on the role.
 */
export function createArrivalReader(options: ArrivalReaderOptions) {
  const { store, arrivals, facts, lists, opening, afterLists } = options;
  let groups = 0;
  /** The deferred facts of these nodes have not been read yet. */
  const waiting = new Set<string>();

  const { needs = everything } = store.getState();

  async function read(fact: FactName, addresses: readonly string[], priority?: ReadPriority): Promise<void> {
    const { byId } = store.getState().nodes;
    const needed = addresses.filter((address) => byId[address] && isNodeNeeded(needs, byId[address]));
    if (isFactNeeded(needs, fact)) await facts.read(fact, needed, priority);
  }

  /** Returns the addresses of the nodes for which `of` returns null. */
  const filterMissing = (addresses: readonly string[], of: (node: NodeRecord) => unknown): readonly string[] =>
    addresses.filter((address) => {
      const node = store.getState().nodes.byId[address];
      return node !== undefined && of(node) === null;
    });

  const listUnread = (fact: FactName, addresses: readonly string[]): readonly string[] =>
    addresses.filter((address) => store.getState().nodes.byId[address]?.facts[fact].status === 'loading');

  const seen = new Set<string>();
  const startedAt = performance.now();
  const firstReads = new Map<ClusterListName, Promise<boolean>>();

  /** Reads the list once for all batches that arrive at the same time, or during the start. */
  async function readList(name: ClusterListName, isStart: boolean): Promise<void> {
    if (name !== 'members' && !needs.lists.includes(name)) return;
    if (firstReads.has(name)) await firstReads.get(name);
    const { status } = store.getState()[name];
    const isKnown = status === 'ok' && (isStart || name === 'clusterName');
    if (status === 'loading') {
      firstReads.set(name, lists.read(name));
      await firstReads.get(name);
    } else if (groups === 1 && !isKnown) await lists.readInTurn(name);
  }

  async function readFirst(addresses: readonly string[]): Promise<void> {
    const isStart = performance.now() - startedAt < startWindowMs && !addresses.some((address) => seen.has(address));
    for (const address of addresses) seen.add(address);
    const opened = await opening.take();
    // Only a node that has arrived in a command's first round lacks its status.
    const status = read('machineStatus', listUnread('machineStatus', addresses));
    const roles = read('machineType', filterMissing(addresses, getNodeRole));
    const priorityReads = priorityFacts.map((fact) =>
      read(fact, fact === opened.fact ? addresses.filter((address) => !opened.nodes.has(address)) : addresses),
    );
    const names = read('hostname', filterMissing(addresses, getHostname));
    const members = opened.members ? null : readList('members', isStart);
    // A response is kept for later reads only once the status has named the node's boot.
    const clusterName = status.then(() => readList('clusterName', isStart));
    void Promise.all([members, clusterName]).then(afterLists);
    await roles;
    const state = store.getState();
    const isListKept =
      state.etcdMembers.status === 'ok' && addresses.every((address) => isExpectedBack(state, address));
    // This is not awaited, because without quorum each member takes seconds to reject the request.
    if (!isListKept) void readList('etcdMembers', isStart).then(afterLists);
    // The etcd status is read early, as the cluster's health needs it. The wait is limited in case a member hangs.
    const etcd = Promise.race([read('etcdStatus', addresses), abortableDelay(etcdStatusWaitMs)]);
    await Promise.all([status, ...priorityReads, names, etcd]);
  }

  return async (addresses: readonly string[]): Promise<void> => {
    groups += 1;
    await readFirst(addresses);
    // Waiting saves calls, unless a worker that is not awaited is the one that is late.
    if (needs.workers === 'all') await arrivals.whenSettled();
    groups -= 1;
    for (const address of addresses) waiting.add(address);
    if (groups > 0) return;
    const all = [...waiting];
    waiting.clear();
    const isBrief = needs.trustsDiscovery || (options.isSnapshot && all.length > largeClusterThreshold);
    const isTrusted = (node: NodeRecord): boolean => needs.trustsDiscovery || getNodeRole(node) === 'worker';
    if (isBrief) saveAnnouncedFacts(store.getState(), facts.note, all, isTrusted);
    const implied = saveImpliedFacts(store.getState(), facts.note, all);
    const listDue = (fact: FactName): readonly string[] =>
      isBrief ? listUnread(fact, all) : all.filter((address) => !implied.get(fact)?.has(address));
    const priority = all.length > maxNodesInFirstRead ? 'background' : 'health';
    await Promise.all(deferredFacts.map((fact) => read(fact, listDue(fact), priority)));
  };
}
