import pLimit from 'p-limit';
import type { Failure } from '../domain/failure.ts';
import type { Arrivals } from './arrivals.ts';
import { inGroups } from './batches.ts';
import type { Channel } from './channel.ts';
import type { ContactKeeper } from './contact-keeper.ts';
import type { Endpoints } from './endpoints.ts';
import { followEvents } from './event-feed.ts';
import { maxNodesInFirstRead } from './opening.ts';
import type { Pace } from './pace.ts';
import { awakePause } from './pause.ts';
import type { ClusterStore } from './store.ts';

interface Listening {
  /** This is called with the time that the first node took to respond. */
  readonly onFirst: (durationMs: number) => void;
  /** This is called with the nodes that have just responded for the first time. */
  readonly onUp: (addresses: readonly string[]) => void;
  /** This is how long to wait for each further node. The first node gets twice as long. */
  readonly timeoutMs: number;
}

/** Nodes that respond within this time of each other are reported together. */
const heardTogetherMs = 100;

/**
 * Finds out with one call which nodes respond: each node sends its last event as soon as it is reached. Any other
 * talosctl command returns only after the slowest node has responded.
 */
export async function whoIsUp(
  channel: Pick<Channel, 'follow'>,
  nodes: readonly string[],
  { onFirst, onUp, timeoutMs: patienceMs }: Listening,
): Promise<void> {
  const startedAt = performance.now();
  const enough = new AbortController();
  const silent = new Set(nodes);
  let untold: string[] = [];
  let waiting = setTimeout(() => enough.abort(), 2 * patienceMs);
  let telling: NodeJS.Timeout | undefined;

  function report(): void {
    clearTimeout(telling);
    const up = untold;
    untold = [];
    if (up.length > 0) onUp(up);
  }

  function note(node: string | null): void {
    if (node === null || !silent.delete(node)) return;
    if (silent.size === nodes.length - 1) onFirst(performance.now() - startedAt);
    untold.push(node);
    clearTimeout(telling);
    telling = setTimeout(report, heardTogetherMs);
    clearTimeout(waiting);
    waiting = setTimeout(() => enough.abort(), patienceMs);
    if (silent.size === 0) enough.abort();
  }

  await followEvents(channel, nodes, {
    past: ['--tail', '1'],
    signal: enough.signal,
    onEvents(events) {
      for (const { node } of events) note(node);
    },
  });
  clearTimeout(waiting);
  report();
}

/** Finds out which of many nodes respond, using few calls. */
export interface RollCall {
  /** Resolves when every node has responded, has failed or is slow. */
  call(addresses: readonly string[]): Promise<void>;
  /**
   * Rechecks the nodes of a slow batch that have not responded since it started (`since`, in ms since the epoch).
   * Returns true if the batch is not worth waiting for, because a node no longer responds in time or the endpoint has
   * changed.
   */
  doubt(addresses: readonly string[], since: number): Promise<boolean>;
}

interface RollCallOptions {
  readonly store: ClusterStore;
  readonly channel: Channel;
  readonly contacts: ContactKeeper;
  readonly endpoints: Endpoints;
  readonly pace: Pace;
  readonly arrivals: Pick<Arrivals, 'expect' | 'settle'>;
}

/** If a request to several nodes gets no response within this time, each node gets its own request. */
const togetherMs = 500;
const callsAtOnce = 4;
/**
 * If more nodes than this are all silent, this computer is probably overloaded, so they get more time as a group.
 * Individual requests would keep it busy for minutes, and the nodes would count as down meanwhile.
 */
const maxIndividualRequests = 25;
/** Concurrent calls slow each other down, so each may take this many times as long as a lone batch. */
const patience = 2;

export function createRollCall(options: RollCallOptions): RollCall {
  const { store, channel, contacts, endpoints, pace, arrivals } = options;
  const limit = pLimit(callsAtOnce);
  /** These nodes are part of a pending group request, and must not be read twice. */
  const waiting = new Set<string>();

  const isGood = (address: string): boolean => store.getState().nodes.byId[address]?.contact.state === 'answering';

  const isNew = (address: string): boolean => store.getState().nodes.byId[address]?.contact.state === 'unasked';

  /** No limit is needed here, because the prober caps the number of concurrent requests. */
  async function eachAlone(addresses: readonly string[]): Promise<void> {
    await Promise.all(addresses.map((address) => contacts.probeUntilSlow(address)));
  }

  /**
   * Reads the first nodes in one call, because each call keeps a processor busy. It falls back to individual requests
   * if that call is slow or omits a node.
   */
  async function requestFirstNodes(addresses: readonly string[]): Promise<void> {
    if (addresses.length < 2) return eachAlone(addresses);
    const abort = new AbortController();
    for (const address of addresses) arrivals.expect(address);
    const asking = channel.readFact('machineStatus', addresses, { signal: abort.signal }).then((reading) => {
      contacts.heard(addresses, reading);
      return addresses.filter((address) => !reading.values.has(address));
    });
    const silent = await Promise.race([asking, awakePause(togetherMs).then(() => addresses)]);
    await eachAlone(silent.filter((address) => !isGood(address)));
    abort.abort();
  }

  /** Resolves as soon as one of the nodes responds, or when the request ends without a response. */
  async function waitForFirstResponse(first: readonly string[], asking: Promise<void>): Promise<void> {
    const responded = Promise.withResolvers<void>();
    const unsubscribe = store.subscribe(() => {
      if (first.some(isGood)) responded.resolve();
    });
    await Promise.race([asking, responded.promise]);
    unsubscribe();
  }

  /** Reads responding nodes in one call. If that is slow, it is aborted and each node is read separately. */
  async function requestGroup(addresses: readonly string[]): Promise<void> {
    const abort = new AbortController();
    const timeoutMs = patience * pace.slowBatchMs('get machineStatus', addresses.length);
    const timer = setTimeout(() => abort.abort(), timeoutMs);
    const reading = await channel.readFact('machineStatus', addresses, { signal: abort.signal });
    clearTimeout(timer);
    contacts.heard(addresses, reading);
    for (const address of addresses) waiting.delete(address);
    await eachAlone(addresses.filter((address) => !reading.values.has(address)));
  }

  /** Responding nodes are read in groups. The others are read separately, because they would hold up a group. */
  async function requestMany(addresses: readonly string[]): Promise<void> {
    const silent = new Set(addresses);
    for (const address of addresses) {
      waiting.add(address);
      arrivals.expect(address);
    }
    const asking: Promise<void>[] = [];
    const listen = async (patienceMs: number): Promise<boolean> => {
      const before = silent.size;
      await whoIsUp(channel, [...silent], {
        timeoutMs: patienceMs,
        onFirst: pace.recordResponse,
        onUp(up) {
          for (const address of up) silent.delete(address);
          limit.concurrency = pace.callsAtOnce(callsAtOnce);
          for (const group of inGroups(up, pace.nodesPerGet())) asking.push(limit(() => requestGroup(group)));
        },
      });
      return silent.size < before;
    };
    const isHeard = await listen(pace.slowRequestMs());
    if (!isHeard && silent.size > maxIndividualRequests) await listen(4 * pace.slowRequestMs());
    await Promise.all(asking);
    // Marking the silent nodes as slow stops the others from waiting for them.
    for (const address of silent) contacts.slow(address);
    await eachAlone([...silent]);
    for (const address of silent) waiting.delete(address);
  }

  async function call(all: readonly string[]): Promise<void> {
    const addresses = all.filter((address) => !waiting.has(address));
    const isOneUp = store.getState().nodes.ids.some((id) => isGood(id) && !addresses.includes(id));
    const first = isOneUp && addresses.length > maxNodesInFirstRead ? [] : addresses.slice(0, maxNodesInFirstRead);
    const rest = addresses.slice(first.length);
    const asking = first.every(isNew) ? requestFirstNodes(first) : eachAlone(first);
    if (rest.length === 0) return asking;
    if (!isOneUp) await waitForFirstResponse(first, asking);
    const { trouble } = store.getState();
    if (trouble === null || isOneUp || first.some(isGood)) await requestMany(rest);
    else loseAll(rest, trouble);
    await asking;
  }

  /** If nothing can be read at all, the first failure applies to every node. */
  function loseAll(addresses: readonly string[], trouble: Failure): void {
    for (const address of addresses) contacts.lost(address, { ...trouble, connection: true, answered: false });
  }

  return {
    call,
    async doubt(addresses, since) {
      const endpoint = endpoints.current();
      const { answeredAt } = store.getState();
      await call(addresses.filter((address) => (answeredAt[address] ?? 0) <= since));
      return !addresses.every(isGood) || endpoints.current() !== endpoint;
    },
  };
}
