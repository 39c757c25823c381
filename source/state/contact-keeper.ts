import { failureBehind } from '../domain/endpoint-trouble.ts';
import { lastValue } from '../domain/loaded.ts';
import { type Contact, factNames, hasBooted, type NodeRecord, triesUntilUnhealthy } from '../domain/node.ts';
import type { NodeFailure } from '../talosctl/reading.ts';
import type { Arrivals } from './arrivals.ts';
import type { ClusterState } from './cluster.ts';
import type { Pace } from './pace.ts';
import type { ProbeResult, Prober } from './prober.ts';
import { afterFailure, answering, createRetries, whileWaiting } from './retries.ts';
import { type ClusterStore, update } from './store.ts';
import { applyContacts, applyReading } from './updates.ts';

/** Tracks which nodes respond. Only those are read in batches; the others are retried one by one. */
export interface ContactKeeper {
  /** Asks one node alone now. */
  ask(address: string): Promise<void>;
  /** A batch could not reach this node, so from now on it is read alone. */
  lost(address: string, error: NodeFailure): void;
  /** The same; resolves already when the answer takes long. */
  askOrSlow(address: string): Promise<void>;
  /** The result of reading these together. The silent ones will be tried alone. */
  heard(addresses: readonly string[], reading: ProbeResult): void;
  /** True for a node that answers, but slowly. */
  isSlow(address: string): boolean;
  /** A batch of this node alone was answered: it may be fast again, or slow now. */
  answeredAlone(address: string, durationMs: number): void;
  /** Retries silent nodes now instead of after their pause. */
  askSilent(): void;
  /** Nodes can be asked again, after a time in which not one could: those that were not asked meanwhile. */
  takeParked(): readonly string[];
  /** To be told that a question to this node has been open for long, also one to many nodes. */
  slow(address: string): void;
  stop(): void;
}

export interface ContactKeeperOptions {
  readonly store: ClusterStore;
  readonly prober: Prober;
  readonly pace: Pace;
  readonly arrivals: Arrivals;
  readonly random: () => number;
  /** This node does not answer, or takes long: its machine may have another address. */
  readonly onLost: (address: string, failures: number) => void;
}

/** True for an error of any reading that says the node cannot be reached. */
export function losesContact(error: NodeFailure): boolean {
  return error.connection || error.kind === 'talosctl-missing' || error.kind === 'jump-host';
}

/**
 * True when the machine status brought no answer of the node, for whatever reason: it is then not known to be
 * up. Not allowed is an answer; so is one that cannot be understood (the reading itself says so).
 */
export function isSilence(error: NodeFailure): boolean {
  return !error.answered && error.kind !== 'parse';
}

/** How a node stands after one more failed try. */
function contactAfter(state: ClusterState, node: NodeRecord, error: NodeFailure): Contact {
  return afterFailure(node.contact, failureBehind(state, node, error), Date.now());
}

/** The node's error; without any endpoint it may be as well as ever, and the error says so. */
function explained(state: ClusterState, node: NodeRecord, { errors }: ProbeResult): ReadonlyMap<string, NodeFailure> {
  const error = errors.get(node.address);
  return new Map(error && [[node.address, { ...error, ...failureBehind(state, node, error) }]]);
}

/** Reads everything of a node that is new, back or rebooted; `before` is its earlier state. */
function isNews(before: NodeRecord, now: NodeRecord | undefined): boolean {
  const { state } = before.contact;
  const isBack = state === 'failing' || before.facts.machineType.status === 'loading';
  // What was asked while it was slow was asked of the others only.
  const isUnread = state === 'waiting' && factNames.some((fact) => before.facts[fact].status === 'loading');
  return isBack || isUnread || hasBooted(before, now);
}

export function createContactKeeper(options: ContactKeeperOptions): ContactKeeper {
  const { store, prober, pace, arrivals, random, onLost } = options;
  const slowNodes = new Set<string>();
  const asking = new Map<string, Promise<void>>();
  let stopped = false;

  const isCutOff = (): boolean => store.getState().trouble !== null;
  const retries = createRetries({ ask: (address) => nodeAt(address) && void ask(address), isCutOff, random });
  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];
  const setContact = (address: string, contact: Contact): void =>
    update(store, (state) => applyContacts(state, new Map([[address, contact]])));

  function fail(node: NodeRecord, error: NodeFailure): void {
    const contact = contactAfter(store.getState(), node, error);
    setContact(node.address, contact);
    const stage = lastValue(node.facts.machineStatus)?.stage ?? 'running';
    retries.later(node.address, contact.failures, stage !== 'running');
    if (isCutOff()) failParked(error);
    else onLost(node.address, contact.failures);
  }

  /** A failure of this one applies to all. */
  function failParked(error: NodeFailure): void {
    const failed = retries.parked().flatMap((address) => {
      const node = nodeAt(address);
      if (!node || node.contact.failures >= triesUntilUnhealthy) return [];
      return [[address, contactAfter(store.getState(), node, error)] as const];
    });
    update(store, (state) => applyContacts(state, new Map(failed)));
  }

  function conclude(address: string, result: ProbeResult): void {
    const node = nodeAt(address);
    if (!node || result.errors.get(address)?.kind === 'cancelled') return;
    const errors = explained(store.getState(), node, result);
    const error = errors.get(address);
    update(store, (state) => applyReading(state, 'machineStatus', result.values, errors, Date.now()));
    if (error && isSilence(error)) fail(node, error);
    else {
      noteDuration(address, result.durationMs);
      welcome([node]);
    }
  }

  /** These have responded. @param nodes - as they were before */
  function welcome(nodes: readonly NodeRecord[]): void {
    const contacts = new Map(nodes.map(({ address }) => [address, answering]));
    update(store, (state) => applyContacts(state, contacts));
    for (const node of nodes) {
      retries.settled(node.address);
      if (isNews(node, nodeAt(node.address))) arrivals.add(node.address);
    }
  }

  function noteDuration(address: string, durationMs: number): void {
    if (durationMs > pace.slowQuestion()) slowNodes.add(address);
    else slowNodes.delete(address);
    pace.noteAnswer(durationMs);
  }

  async function askOnce(address: string): Promise<void> {
    arrivals.expect(address);
    try {
      const result = await prober.probe(address);
      if (!stopped) conclude(address, result);
    } finally {
      asking.delete(address);
      arrivals.settle(address);
    }
  }

  function ask(address: string): Promise<void> {
    // One request counts as one try, however many callers wait for it.
    const question = asking.get(address) ?? askOnce(address);
    asking.set(address, question);
    return question;
  }

  return {
    ask,
    lost(address, error) {
      const node = nodeAt(address);
      // One silence counts as one failed try, however many reads it affected.
      if (node && node.contact.state !== 'failing') fail(node, error);
    },
    askOrSlow: (address) => Promise.race([ask(address), prober.whenSlow(address)]),
    heard(addresses, { values, durationMs }) {
      const before = addresses.flatMap((address) => (values.has(address) ? (nodeAt(address) ?? []) : []));
      update(store, (state) => applyReading(state, 'machineStatus', values, new Map(), Date.now()));
      welcome(before);
      // All of them before the first is settled: who comes together is read together.
      for (const address of values.keys()) arrivals.settle(address);
      // One that was given up says how long it waited, not how long an answer takes.
      if (values.size === addresses.length) pace.noteBatch('get machineStatus', durationMs, values.size);
    },
    isSlow: (address) => slowNodes.has(address),
    answeredAlone: noteDuration,
    askSilent() {
      for (const address of retries.takeWaiting()) void ask(address);
    },
    takeParked: retries.takeParked,
    slow(address) {
      const node = nodeAt(address);
      if (!node || stopped) return;
      setContact(address, whileWaiting(node.contact, Date.now()));
      arrivals.settle(address);
      if (node.contact.state === 'unasked') onLost(address, 1);
    },
    stop() {
      stopped = true;
      retries.stop();
    },
  };
}
