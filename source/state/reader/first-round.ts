import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { mergeReadings, type NodeFailure, type Reading, type RequestOptions } from '../../talosctl/reading.ts';
import {
  getReadingDefinition,
  getReadingKey,
  getReadingTerms,
  type ReadingRequest,
} from '../../talosctl/readings/table.ts';
import { findUnsupportedError, planReadBatches } from '../batches.ts';
import { everything, isNodeNeeded } from '../needs.ts';
import { abortableDelay, delayExcludingStalls, raceWithAbort, waitForState } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { ArrivalBatcher } from './arrivals.ts';
import type { FailoverChannel } from './channel.ts';
import type { ContactTracker } from './contacts.ts';
import type { EndpointSelector } from './endpoints.ts';
import type { RollCall } from './roll-call.ts';

// A command asks the nodes that responded last time for all that it prints, before it knows whether they still do, and
// whether they still belong to the cluster. The lists are read in the same round, and only they decide what is printed.
// A value proves that its node responds. Every other node gets the roll call, and is read again if it responds to that.

export interface FirstRoundPlan {
  /** They stand in for the nodes, with their roles and versions of last time. Nothing of them is stored. */
  readonly nodes: readonly NodeRecord[];
  readonly parts: readonly ReadingRequest[];
  /** The first samples of rates. They go before all else, because a rate is only as exact as the times of its reads. */
  readonly samples: readonly ReadingRequest[];
  /** How long a running talosctl has waited for a local CPU. */
  readonly getStarvedMs: () => number;
}

type ReadFromNodes<T> = (nodes: readonly string[], via: RequestOptions) => Promise<Reading<T>>;

type CallTerms = Omit<Parameters<FailoverChannel['readFromNodes']>[2], 'signal'>;

interface EarlyCall<T = unknown> {
  readonly nodes: readonly string[];
  /** Null if the call was dropped. */
  readonly response: Promise<{ readonly reading: Reading<T>; readonly at: number } | null>;
  /** Each node's result is handed out once, so that a later read is a new one. */
  readonly untaken: Set<string>;
  readonly dropped: AbortController;
  readonly getEndpoint: () => string;
}

interface FirstRoundOptions {
  readonly store: ClusterStore;
  readonly client: TalosClient;
  readonly channel: FailoverChannel;
  readonly endpoints: EndpointSelector;
  readonly contacts: ContactTracker;
  readonly rollCall: RollCall;
  readonly arrivals: Pick<ArrivalBatcher, 'expect' | 'settle'>;
}

/** After this time, a node that has sent nothing may be holding up the others. A `get` reads them one by one. */
const overdueMs = { base: 500, perNode: 10, max: 2000 };
/** A starved talosctl goes on waiting for its turn while it makes up for that. */
const starvedFactor = 3;

/** From talosctl 1.14 on, `version --json` names no node, so nodes that differ would take two more rounds. */
function planCalls(part: ReadingRequest, all: readonly NodeRecord[]): readonly (readonly string[])[] {
  const nodes = all.filter((node) => findUnsupportedError(node, getReadingDefinition(part.reading)) === null);
  if (part.reading !== 'version') return planReadBatches(part, nodes);
  const groups = Map.groupBy(nodes, ({ facts }) => JSON.stringify(getLastValue(facts.version)));
  return [...groups.values()].map((group) => group.map(({ address }) => address));
}

/**
 * An error may be the fault of another node in the call, so it counts only if that one is wanted too. A connection
 * that failed is tried again, because the node has responded since.
 */
function isErrorFinal(call: EarlyCall, error: NodeFailure, wanted: ReadonlySet<string>): boolean {
  const isOwn = error.isFromNode || error.kind === 'parse' || error.kind === 'timeout';
  return isOwn && call.nodes.every((node) => wanted.has(node));
}

/** Waits for the call, and returns what it has for these nodes. */
async function takeFromCall(call: EarlyCall, wanted: ReadonlySet<string>) {
  const nodes = call.nodes.filter((node) => wanted.has(node) && call.untaken.delete(node));
  const response = nodes.length > 0 ? await call.response : null;
  if (!response || response.reading.endpointFailure) return [];
  const { reading, at } = response;
  return nodes
    .map((node) => ({ node, at, value: reading.values.get(node), error: reading.errors.get(node) }))
    .filter(({ error }) => !error || isErrorFinal(call, error, wanted));
}

/** The result says nothing about the endpoint of the read that takes it. */
async function takeResults<T>(calls: readonly EarlyCall[], nodes: readonly string[]) {
  const wanted = new Set(nodes);
  const results = (await Promise.all(calls.map((call) => takeFromCall(call, wanted)))).flat();
  return {
    // The cast is safe, because the calls were found by the key of their part.
    values: new Map(results.flatMap(({ node, value, error }) => (error ? [] : [[node, value as T] as const]))),
    errors: new Map(results.flatMap(({ node, error }) => (error ? [[node, error] as const] : []))),
    receivedAt: new Map(results.map(({ node, at }) => [node, at])),
    endpointFailure: null,
    endpointAnswered: false,
    durationMs: 0,
  };
}

export class FirstRound {
  readonly #plan: FirstRoundPlan;
  readonly #options: FirstRoundOptions;
  readonly #calls: EarlyCall[] = [];
  readonly #callsByPart = new Map<string, readonly EarlyCall[]>();
  /** The nodes whose roll call is up to this round. */
  readonly #asked: Set<string>;
  /** The nodes that `call` has not been given yet. */
  readonly #uncalled: Set<string>;
  readonly #answered = new Set<string>();
  readonly #allAnswered = Promise.withResolvers<void>();
  #settled: Promise<unknown> = Promise.resolve();
  #overdue: Promise<void> = Promise.resolve();
  #openRollCalls = 0;

  constructor(plan: FirstRoundPlan, options: FirstRoundOptions) {
    this.#plan = plan;
    this.#options = options;
    this.#asked = new Set(plan.nodes.map(({ address }) => address));
    this.#uncalled = new Set(this.#asked);
  }

  /** Resolves when the samples have arrived, or are overdue. */
  async takeSamples(): Promise<void> {
    await Promise.race([this.#askFor(this.#plan.samples), this.#waitUntilOverdue()]);
  }

  /** @param readMembers - starts first, because the members name the nodes, and gets the round's deadline */
  start(readMembers: (overdue: Promise<void>) => void): void {
    this.#overdue = this.#waitUntilOverdue();
    readMembers(this.#overdue);
    void this.#askFor(this.#plan.parts);
    const ended = Promise.all([...this.#callsByPart.values()].flat().map(({ response }) => response));
    this.#settled = Promise.race([ended, this.#allAnswered.promise, this.#overdue]);
  }

  /** Adds a read that another one waits for, so it passes the queue. Resolves to null if it is dropped. */
  async add<T>(node: string, read: ReadFromNodes<T>): Promise<Reading<T> | null> {
    return (await this.#send([node], read, { priority: 'guard' }).response)?.reading ?? null;
  }

  /** Like the roll call, which it leaves only those nodes that have sent no value in time. */
  async call(addresses: readonly string[]): Promise<void> {
    const { contacts, rollCall, arrivals, store } = this.#options;
    void this.#callOthers(addresses.filter((address) => !this.#asked.has(address)));
    const own = addresses.filter((address) => this.#uncalled.delete(address));
    if (own.length === 0) return;
    this.#openRollCalls++;
    for (const address of own) arrivals.expect(address);
    await this.#settled;
    // The lists may have replaced an address meanwhile.
    const isSilent = (address: string): boolean =>
      !this.#answered.has(address) && store.getState().nodes.byId[address]?.contact.state === 'unasked';
    const silent = own.filter(isSilent);
    contacts.recordAnswers(own.filter((address) => this.#answered.has(address)));
    for (const address of own) if (!silent.includes(address)) arrivals.settle(address);
    await Promise.all([rollCall.call(silent, this.#callsByPart.size > 0), this.#overdue]);
    for (const address of own) this.#asked.delete(address);
    if (--this.#openRollCalls === 0) this.#dropHeldUpCalls();
  }

  /** Reads like the client, but takes what the round has asked for already. */
  readonly read: TalosClient['read'] = async (request, nodes, via) => {
    const { client } = this.#options;
    const calls = this.#callsByPart.get(
      getReadingKey(typeof request === 'string' ? { reading: request, args: [] } : request),
    );
    if (!calls?.some(({ untaken }) => nodes.some((node) => untaken.has(node)))) return client.read(request, nodes, via);
    via.onStart?.();
    const taken = await raceWithAbort(takeResults<never>(calls, nodes), via.signal ?? new AbortController().signal);
    if (!taken) return client.read(request, nodes, via);
    const others = nodes.filter((node) => !taken.receivedAt.has(node));
    if (others.length === 0) return taken;
    return { ...mergeReadings(taken, await client.read(request, others, via)), receivedAt: taken.receivedAt };
  };

  /** The talosconfig may list workers that the command does not need, which only the members can tell. */
  async #callOthers(addresses: readonly string[]): Promise<void> {
    const { store, rollCall } = this.#options;
    const { needs = everything } = store.getState();
    if (needs.workers === 'none' && this.#plan.nodes.length > 0)
      await Promise.race([waitForState(store, ({ members }) => members.status !== 'loading'), this.#overdue]);
    const { byId } = store.getState().nodes;
    const isDue = (node?: NodeRecord): boolean => node?.contact.state === 'unasked' && isNodeNeeded(needs, node);
    await rollCall.call(addresses.filter((address) => isDue(byId[address])));
  }

  /** The time that talosctl has waited for a local CPU does not count, as a roll call would only add to the load. */
  async #waitUntilOverdue(): Promise<void> {
    const { nodes, getStarvedMs } = this.#plan;
    await delayExcludingStalls(Math.min(overdueMs.max, overdueMs.base + overdueMs.perNode * nodes.length));
    await abortableDelay(Math.min(overdueMs.max, starvedFactor * getStarvedMs()));
  }

  #send<T>(nodes: readonly string[], read: ReadFromNodes<T>, terms: CallTerms): EarlyCall<T> {
    const dropped = new AbortController();
    const { signal } = dropped;
    let endpoint = '';
    const readVia: ReadFromNodes<T> = (some, via) => {
      endpoint = via.endpoint;
      return read(some, via);
    };
    const response = this.#options.channel
      .readFromNodes(nodes, readVia, { ...terms, signal })
      .then((reading) => (signal.aborted ? null : { reading, at: Date.now() }));
    const call: EarlyCall<T> = { nodes, response, untaken: new Set(nodes), dropped, getEndpoint: () => endpoint };
    this.#calls.push(call);
    return call;
  }

  async #askFor(parts: readonly ReadingRequest[]): Promise<void> {
    const calls = parts.flatMap((part) => {
      const read: ReadFromNodes<unknown> = (nodes, via) => this.#options.client.read(part, nodes, via);
      const { timeoutMs } = getReadingTerms(part.reading);
      const own = planCalls(part, this.#plan.nodes).map((nodes) => this.#send(nodes, read, { timeoutMs }));
      this.#callsByPart.set(getReadingKey(part), own);
      return own;
    });
    await Promise.all(calls.map(async ({ response }) => this.#noteAnswers((await response)?.reading)));
  }

  #noteAnswers(reading: Reading<unknown> | undefined): void {
    for (const node of reading?.values.keys() ?? []) this.#answered.add(node);
    if (this.#answered.size === this.#plan.nodes.length) this.#allAnswered.resolve();
  }

  /** A call that is only slow goes on. One that waits for a silent node or endpoint would last until its timeout. */
  #dropHeldUpCalls(): void {
    const { store, endpoints } = this.#options;
    const { byId } = store.getState().nodes;
    const isUp = (node: string): boolean => this.#answered.has(node) || byId[node]?.contact.state === 'answering';
    for (const { nodes, getEndpoint, dropped } of this.#calls)
      if (!nodes.every(isUp) || !endpoints.listWorking().includes(getEndpoint())) dropped.abort();
  }
}
