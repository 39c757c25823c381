import { attributeNodeFailure } from '../domain/endpoint-trouble.ts';
import { getLastValue } from '../domain/loaded.ts';
import {
  type ContactStatus,
  factNames,
  failureThreshold,
  hasBootMarkerChanged,
  type NodeRecord,
} from '../domain/node.ts';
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
  /** Probes a single node now. */
  ask(address: string): Promise<void>;
  /** Reports that a batch could not reach this node, which is read on its own from then on. */
  lost(address: string, error: NodeFailure): void;
  /** Probes a single node, but resolves early if the response is slow. */
  probeUntilSlow(address: string): Promise<void>;
  /** Records the result of a batch read. Nodes that did not respond will be tried individually. */
  heard(addresses: readonly string[], reading: ProbeResult): void;
  /** Returns whether the node responds, but slowly. */
  isSlow(address: string): boolean;
  /** Records how long a single-node batch took, which decides whether the node counts as slow. */
  recordSoloResponse(address: string, durationMs: number): void;
  /** Retries unresponsive nodes now instead of after their delay. */
  retryUnresponsive(): void;
  /** Returns the nodes whose retries were paused while no node could be reached. */
  takeParked(): readonly string[];
  /** Reports that a request to this node, alone or in a batch, has been pending for a long time. */
  slow(address: string): void;
  stop(): void;
}

export interface ContactKeeperOptions {
  readonly store: ClusterStore;
  readonly prober: Prober;
  readonly pace: Pace;
  readonly arrivals: Arrivals;
  readonly random: () => number;
  /** This is called if a node is unresponsive or slow, because its machine may have another address. */
  readonly onLost: (address: string, failures: number) => void;
}

export function losesContact(error: NodeFailure): boolean {
  return error.connection || error.kind === 'talosctl-missing' || error.kind === 'jump-host';
}

/**
 * Returns whether a machine status read got no response from the node, which is then not known to be up. A permission
 * error or an unparsable reply counts as a response.
 */
export function isSilence(error: NodeFailure): boolean {
  return !error.answered && error.kind !== 'parse';
}

function contactAfter(state: ClusterState, node: NodeRecord, error: NodeFailure): ContactStatus {
  return afterFailure(node.contact, attributeNodeFailure(state, node, error), Date.now());
}

/** If no endpoint responds, the node itself may be fine, and the returned error says so. */
function explained(state: ClusterState, node: NodeRecord, { errors }: ProbeResult): ReadonlyMap<string, NodeFailure> {
  const error = errors.get(node.address);
  return new Map(error && [[node.address, { ...error, ...attributeNodeFailure(state, node, error) }]]);
}

/** Returns true for a node that is new, back online or rebooted. `before` is its earlier state. */
function isNews(before: NodeRecord, now: NodeRecord | undefined): boolean {
  const { state } = before.contact;
  const isBack = state === 'failing' || before.facts.machineType.status === 'loading';
  // The node was left out of the reads that ran while it was slow.
  const isUnread = state === 'waiting' && factNames.some((fact) => before.facts[fact].status === 'loading');
  return isBack || isUnread || hasBootMarkerChanged(before, now);
}

export function createContactKeeper(options: ContactKeeperOptions): ContactKeeper {
  const { store, prober, pace, arrivals, random, onLost } = options;
  const slowNodes = new Set<string>();
  const asking = new Map<string, Promise<void>>();
  let stopped = false;

  const isCutOff = (): boolean => store.getState().trouble !== null;
  const retries = createRetries({ ask: (address) => nodeAt(address) && void ask(address), isCutOff, random });
  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];
  const setContact = (address: string, contact: ContactStatus): void =>
    update(store, (state) => applyContacts(state, new Map([[address, contact]])));

  function fail(node: NodeRecord, error: NodeFailure): void {
    const contact = contactAfter(store.getState(), node, error);
    setContact(node.address, contact);
    const stage = getLastValue(node.facts.machineStatus)?.stage ?? 'running';
    retries.later(node.address, contact.failures, stage !== 'running');
    if (isCutOff()) failParked(error);
    else onLost(node.address, contact.failures);
  }

  /** While the whole cluster is unreachable, one node's failure also counts for the parked nodes. */
  function failParked(error: NodeFailure): void {
    const failed = retries.parked().flatMap((address) => {
      const node = nodeAt(address);
      if (!node || node.contact.failures >= failureThreshold) return [];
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

  /** `nodes` holds the records as they were before the response. */
  function welcome(nodes: readonly NodeRecord[]): void {
    const contacts = new Map(nodes.map(({ address }) => [address, answering]));
    update(store, (state) => applyContacts(state, contacts));
    for (const node of nodes) {
      retries.settled(node.address);
      if (isNews(node, nodeAt(node.address))) arrivals.add(node.address);
    }
  }

  function noteDuration(address: string, durationMs: number): void {
    if (durationMs > pace.slowRequestMs()) slowNodes.add(address);
    else slowNodes.delete(address);
    pace.recordResponse(durationMs);
  }

  async function probeOnce(address: string): Promise<void> {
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
    // One request counts as one attempt, however many callers wait for it.
    const question = asking.get(address) ?? probeOnce(address);
    asking.set(address, question);
    return question;
  }

  return {
    ask,
    lost(address, error) {
      const node = nodeAt(address);
      // One outage counts as one failed attempt, however many reads it affected.
      if (node && node.contact.state !== 'failing') fail(node, error);
    },
    probeUntilSlow: (address) => Promise.race([ask(address), prober.whenSlow(address)]),
    heard(addresses, { values, durationMs }) {
      const before = addresses.flatMap((address) => (values.has(address) ? (nodeAt(address) ?? []) : []));
      update(store, (state) => applyReading(state, 'machineStatus', values, new Map(), Date.now()));
      welcome(before);
      // All nodes are added before the first is settled, so that nodes which arrive together are read together.
      for (const address of values.keys()) arrivals.settle(address);
      // The duration of an incomplete batch measures the timeout, not the response time, so it is ignored.
      if (values.size === addresses.length) pace.recordBatch('get machineStatus', durationMs, values.size);
    },
    isSlow: (address) => slowNodes.has(address),
    recordSoloResponse: noteDuration,
    retryUnresponsive() {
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
