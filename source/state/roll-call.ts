import pLimit from 'p-limit';
import type { Failure } from '../domain/failure.ts';
import type { Arrivals } from './arrivals.ts';
import { inGroups } from './batches.ts';
import type { Channel } from './channel.ts';
import type { ContactKeeper } from './contact-keeper.ts';
import type { Endpoints } from './endpoints.ts';
import { followEvents } from './event-feed.ts';
import { mostAtFirst } from './opening.ts';
import type { Pace } from './pace.ts';
import { awakePause } from './pause.ts';
import type { ClusterStore } from './store.ts';

interface Listening {
  /** The first one took so long, in ms. */
  readonly onFirst: (durationMs: number) => void;
  /** These have just spoken, for the first time. */
  readonly onUp: (addresses: readonly string[]) => void;
  /** How long to wait for the next one, in ms; for the first one, twice as long. */
  readonly patienceMs: number;
}

/** Nodes that speak one right after the other are told together. In ms. */
const heardTogetherMs = 100;

/**
 * Finds out which of many nodes respond, with one call: each tells its last event as soon as it is reached. Any other
 * command answers only when it has heard from the slowest node.
 */
export async function whoIsUp(
  channel: Pick<Channel, 'follow'>,
  nodes: readonly string[],
  { onFirst, onUp, patienceMs }: Listening,
): Promise<void> {
  const startedAt = performance.now();
  const enough = new AbortController();
  const silent = new Set(nodes);
  let untold: string[] = [];
  let waiting = setTimeout(() => enough.abort(), 2 * patienceMs);
  let telling: NodeJS.Timeout | undefined;

  function tell(): void {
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
    telling = setTimeout(tell, heardTogetherMs);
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
  tell();
}

/** Finds out which of many nodes respond, with few calls. */
export interface RollCall {
  /** Resolves when each has answered or failed, or takes long. */
  call(addresses: readonly string[]): Promise<void>;
  /**
   * A batch of these nodes takes long: asks those of which nothing was heard meanwhile.
   *
   * @param since - when the batch began, in ms since the epoch.
   * @returns true when one of them no longer answers (in time), or another endpoint is in use: the batch is
   * then not worth waiting for.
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

/** After this long without an answer for all of them, each is asked alone. In ms. */
const togetherMs = 500;
const callsAtOnce = 4;
/**
 * If not one of more nodes is heard, this machine is probably too busy: they get more time together. Alone, they would keep it
 * busy for minutes, and count as off meanwhile.
 */
const mostAlone = 25;
/** Calls at the same time hold each other up: this is how much longer than a lone batch one may take. */
const patience = 2;

export function createRollCall(options: RollCallOptions): RollCall {
  const { store, channel, contacts, endpoints, pace, arrivals } = options;
  const limit = pLimit(callsAtOnce);
  /** Nodes that are being asked together; they must not be read twice. */
  const waiting = new Set<string>();

  const isGood = (address: string): boolean => store.getState().nodes.byId[address]?.contact.state === 'answering';

  const isNew = (address: string): boolean => store.getState().nodes.byId[address]?.contact.state === 'unasked';

  /** Each on its own, however many there are: the prober sees to it that not all are asked at once. */
  async function eachAlone(addresses: readonly string[]): Promise<void> {
    await Promise.all(addresses.map((address) => contacts.askOrSlow(address)));
  }

  /**
   * The first nodes of all in one call, as each call keeps a processor busy; each alone where that is slow or leaves one
   * out.
   */
  async function askFirst(addresses: readonly string[]): Promise<void> {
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

  /** Resolves as soon as one of these answers, or none has. */
  async function firstAnswer(first: readonly string[], asking: Promise<void>): Promise<void> {
    const found = Promise.withResolvers<void>();
    const unsubscribe = store.subscribe(() => {
      if (first.some(isGood)) found.resolve();
    });
    await Promise.race([asking, found.promise]);
    unsubscribe();
  }

  /** One call for these, which are up. Where it takes long it is given up, and each is asked alone. */
  async function askGroup(addresses: readonly string[]): Promise<void> {
    const abort = new AbortController();
    const longest = patience * pace.slowBatch('get machineStatus', addresses.length);
    const timer = setTimeout(() => abort.abort(), longest);
    const reading = await channel.readFact('machineStatus', addresses, { signal: abort.signal });
    clearTimeout(timer);
    contacts.heard(addresses, reading);
    for (const address of addresses) waiting.delete(address);
    await eachAlone(addresses.filter((address) => !reading.values.has(address)));
  }

  /** Those that are up are read together. The others are asked alone: in a group, all would wait for them. */
  async function askMany(addresses: readonly string[]): Promise<void> {
    const silent = new Set(addresses);
    for (const address of addresses) {
      waiting.add(address);
      arrivals.expect(address);
    }
    const asking: Promise<void>[] = [];
    const listen = async (patienceMs: number): Promise<boolean> => {
      const before = silent.size;
      await whoIsUp(channel, [...silent], {
        patienceMs,
        onFirst: pace.noteAnswer,
        onUp(up) {
          for (const address of up) silent.delete(address);
          limit.concurrency = pace.callsAtOnce(callsAtOnce);
          for (const group of inGroups(up, pace.nodesPerGet())) asking.push(limit(() => askGroup(group)));
        },
      });
      return silent.size < before;
    };
    const isHeard = await listen(pace.slowQuestion());
    if (!isHeard && silent.size > mostAlone) await listen(4 * pace.slowQuestion());
    await Promise.all(asking);
    // The others wait for them no longer.
    for (const address of silent) contacts.slow(address);
    await eachAlone([...silent]);
    for (const address of silent) waiting.delete(address);
  }

  async function call(all: readonly string[]): Promise<void> {
    const addresses = all.filter((address) => !waiting.has(address));
    const isOneUp = store.getState().nodes.ids.some((id) => isGood(id) && !addresses.includes(id));
    const first = isOneUp && addresses.length > mostAtFirst ? [] : addresses.slice(0, mostAtFirst);
    const rest = addresses.slice(first.length);
    const asking = first.every(isNew) ? askFirst(first) : eachAlone(first);
    if (rest.length === 0) return asking;
    if (!isOneUp) await firstAnswer(first, asking);
    const { trouble } = store.getState();
    if (trouble === null || isOneUp || first.some(isGood)) await askMany(rest);
    else loseAll(rest, trouble);
    await asking;
  }

  /** Nothing can be read: the first failure applies to all. */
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
