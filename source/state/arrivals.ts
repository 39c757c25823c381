import pLimit from 'p-limit';
import { lastValue } from '../domain/loaded.ts';
import { type FactName, hostnameOf, type NodeRecord, roleOfNode } from '../domain/node.ts';
import type { ListReader } from './lists.ts';
import type { FactReader, Opening } from './opening.ts';
import { pause } from './pause.ts';
import type { ClusterStore } from './store.ts';
import type { ListName } from './updates.ts';

/**
 * Groups nodes that have just responded (for the first time, again, or after a reboot), so that each kind of
 * value takes one call for all of them instead of one per node.
 */
export interface Arrivals {
  /** A request to this node is open, so others may wait a little for it. */
  expect(address: string): void;
  /** That request has succeeded, failed or is slow, so others stop waiting for it. */
  settle(address: string): void;
  add(address: string): void;
  /** Resolves when nobody is expected any more, or after a while: silent nodes are asked again and again. */
  whenSettled(): Promise<void>;
  stop(): void;
}

/**
 * The wait for nodes that are still missing, and the longer one while there are more: a fleet shows its first rows at
 * once, and is then read in few groups, because each costs a dozen calls.
 */
const shortestWindowMs = 150;
const longestWindowMs = 2400;

export function createArrivals(flush: (addresses: readonly string[]) => void): Arrivals {
  const expected = new Set<string>();
  const arrived = new Set<string>();
  let timer: NodeJS.Timeout | null = null;
  let windowMs = shortestWindowMs;
  let settled = Promise.withResolvers<void>();

  const go = (): void => {
    if (timer) clearTimeout(timer);
    timer = null;
    windowMs = expected.size === 0 ? shortestWindowMs : longestWindowMs;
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
      go();
      settled.resolve();
      settled = Promise.withResolvers<void>();
    },
    add(address) {
      arrived.add(address);
      timer ??= setTimeout(go, windowMs);
    },
    whenSettled: async () => {
      if (expected.size > 0) await Promise.race([settled.promise, pause(longestWindowMs)]);
    },
    stop() {
      if (timer) clearTimeout(timer);
    },
  };
}

/** What the list of nodes shows besides role and name, in the order in which a user wants to see it. */
const shownFirst: readonly FactName[] = ['services', 'version', 'kubernetes'];

/** The rest, for all nodes that have come meanwhile. */
const shownLater: readonly FactName[] = [
  'machineType',
  'hostname',
  'memory',
  'cpu',
  'etcdMemberId',
  'kubernetesVersion',
  'extensions',
  'identity',
];

/** Each talosctl keeps a processor busy while it starts: with more at once, the first answers come later. */
const arrivalReadsAtOnce = 4;

/** How long the later readings wait for the status of etcd. */
const etcdFirstMs = 1000;

/** Above this many nodes, each `get` takes a second or more, because it asks them one after another. */
const manyNodes = 100;

/**
 * A snapshot of many nodes takes from the list of members what workers have announced there, instead of asking them again.
 * Nothing is changed on the strength of a snapshot.
 */
function noteAnnounced({ store, facts }: Pick<ArrivedReaderOptions, 'store' | 'facts'>, all: readonly string[]): void {
  const workers = all.flatMap((address) => {
    const { role, nodeId } = store.getState().nodes.byId[address]?.announced ?? {};
    return role === 'worker' && nodeId ? [[address, nodeId] as const] : [];
  });
  facts.note('machineType', new Map(workers.map(([address]) => [address, 'worker'])));
  facts.note('etcdMemberId', new Map(workers.map(([address]) => [address, null])));
  facts.note('identity', new Map(workers));
  // A member is listed with its domain, if it has one; only the node can tell where its own name ends.
  const members = (lastValue(store.getState().members) ?? []).filter(({ hostname }) => !hostname.includes('.'));
  const names = new Map(members.map(({ nodeId, hostname }) => [nodeId, hostname]));
  const named = workers.flatMap(([address, nodeId]) => {
    const name = names.get(nodeId);
    return name ? [[address, name] as const] : [];
  });
  facts.note('hostname', new Map(named));
}

interface ArrivedReaderOptions {
  readonly store: ClusterStore;
  readonly arrivals: Pick<Arrivals, 'whenSettled'>;
  readonly facts: FactReader;
  readonly lists: ListReader;
  readonly opening: Opening;
  /** A list may have made nodes known. */
  readonly afterLists: () => void;
  readonly isSnapshot?: boolean;
}

/**
 * Reads everything about nodes that have just come. The role and the name first where the list of members does not have
 * them, as etcd's readings depend on the role.
 */
export function createArrivedReader(options: ArrivedReaderOptions) {
  const { store, arrivals, facts, lists, opening, afterLists } = options;
  const limit = pLimit(arrivalReadsAtOnce);
  let groups = 0;
  /** Nodes of which the rest is still to be read. */
  const waiting = new Set<string>();

  const read = (fact: FactName, addresses: readonly string[], isPatient = false): Promise<boolean> =>
    limit(() => facts.read(fact, addresses, isPatient));
  /** Those of which this is not known. */
  const without = (addresses: readonly string[], of: (node: NodeRecord) => unknown): readonly string[] =>
    addresses.filter((address) => {
      const node = store.getState().nodes.byId[address];
      return node !== undefined && of(node) === null;
    });

  /** Once for all groups that come at the same time. */
  async function readList(name: ListName): Promise<void> {
    if (groups === 1 || store.getState()[name].status === 'loading') await lists.read(name);
  }

  async function readFirst(addresses: readonly string[]): Promise<void> {
    const opened = await opening.take();
    const roles = read('machineType', without(addresses, roleOfNode));
    const shown = shownFirst.map((fact) =>
      read(fact, fact === 'services' ? addresses.filter((one) => !opened.services.has(one)) : addresses),
    );
    const names = read('hostname', without(addresses, hostnameOf));
    const members = opened.members ? null : readList('members');
    void Promise.all([members, readList('clusterName')]).then(afterLists);
    await roles;
    // Nothing waits for the list: without a quorum, each member takes seconds to refuse it.
    void readList('etcdMembers').then(afterLists);
    // The health of the cluster waits for it, and only a few nodes have it. A member that hangs must not hold up the rest.
    const etcd = Promise.race([facts.read('etcdStatus', addresses), pause(etcdFirstMs)]);
    await Promise.all([...shown, names, etcd]);
  }

  return async (addresses: readonly string[]): Promise<void> => {
    groups += 1;
    await readFirst(addresses);
    await arrivals.whenSettled();
    groups -= 1;
    for (const address of addresses) waiting.add(address);
    if (groups > 0) return;
    const all = [...waiting];
    waiting.clear();
    const isBrief = options.isSnapshot && all.length > manyNodes;
    if (isBrief) noteAnnounced(options, all);
    const unread = (fact: FactName): readonly string[] =>
      without(all, ({ facts: known }) => (known[fact].status === 'loading' ? null : known[fact]));
    await Promise.all(shownLater.map((fact) => read(fact, isBrief ? unread(fact) : all, true)));
  };
}
