import { busyComputerFailure, type Failure } from '../../domain/base/failure.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isSilentFailure } from '../../domain/cluster/inventory/endpoint-failure.ts';
import {
  type ContactStatus,
  factNames,
  failureThreshold,
  hasNewBootMarker,
  type NodeRecord,
} from '../../domain/cluster/nodes/node.ts';
import type { ReadPace } from '../../talosctl/read-pace.ts';
import { isNoResponseError, type NodeFailure } from '../../talosctl/reading.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyContactStatuses, applyReading, respondingContact, withAnswerTimes } from '../updates.ts';
import type { ArrivalBatcher } from './arrivals.ts';
import type { LatencyTracker } from './batch-pace.ts';
import { type AttributedFailure, attributeFailure, type BlameOptions, createSilenceChecker } from './blame.ts';
import type { NodeProber, ProbeResult, RetryScheduler } from './probes.ts';
import { createRetryScheduler, toFailingContact, toWaitingContact } from './probes.ts';

/** Tracks which nodes respond. Only those are read in batches; the others are retried one by one. */
export interface ContactTracker {
  /** Probes a single node now. */
  probe(address: string): Promise<void>;
  /** Reports that a batch could not reach this node, which is read on its own from then on. */
  lost(address: string, error: NodeFailure): void;
  /** Reports that a read outside the feed has got this node's status. */
  found(address: string): void;
  /** Probes a single node, but resolves early if the response is slow. */
  probeUntilSlow(address: string): Promise<void>;
  /** Records the result of a batch read. Nodes that did not respond will be tried individually. */
  recordResponses(addresses: readonly string[], reading: ProbeResult): void;
  /** Records that these nodes have sent a value other than their status. */
  recordAnswers(addresses: readonly string[]): void;
  isSlow(address: string): boolean;
  /** Records how long a read of this node alone took, which decides whether the node counts as slow. */
  recordSoloResponse(address: string, durationMs: number): void;
  /** Retries unresponsive nodes now instead of after their delay. */
  retryUnresponsive(): void;
  /** Returns the nodes whose retries were paused while no node could be reached. */
  takeParked(): readonly string[];
  /** Reports that a request to this node, alone or in a batch, has been pending for a long time. */
  slow(address: string): void;
  stop(): void;
}

export interface ContactTrackerOptions extends BlameOptions {
  readonly prober: NodeProber;
  readonly pace: LatencyTracker;
  readonly arrivals: ArrivalBatcher;
  readonly random: () => number;
  readonly overdueMs: (nodes: readonly string[]) => number;
  /** Called if a node is unresponsive or slow, because its machine may have another address. */
  readonly onLost: (address: string, failures: number) => void;
}

function getContactAfterFailure({ contact }: NodeRecord, { error, isCutOff }: AttributedFailure): ContactStatus {
  return { ...toFailingContact(contact, error, Date.now()), ...(isCutOff && { isCutOff }) };
}

/** Returns true for a node that is new, back online or rebooted. `before` is its earlier state. */
function shouldReadAllFacts(before: NodeRecord, now: NodeRecord | undefined): boolean {
  const { state } = before.contact;
  // A node that has just responded to another request is being read already.
  const isNew = state !== 'answering' && before.facts.machineType.status === 'loading';
  // The node was left out of the reads that ran while it was slow.
  const isUnread = state === 'waiting' && factNames.some((fact) => before.facts[fact].status === 'loading');
  return isNew || state === 'failing' || isUnread || hasNewBootMarker(before, now);
}

const withResponding = (state: ClusterState, nodes: readonly NodeRecord[]): ClusterState =>
  applyContactStatuses(state, new Map(nodes.map(({ address }) => [address, respondingContact])));

/** While the whole cluster is unreachable, one node's failure also counts for the nodes whose retries are paused. */
function failParked(options: BlameOptions, parked: readonly string[], error: NodeFailure): void {
  const { store } = options;
  const failed = parked.flatMap((address) => {
    const node = store.getState().nodes.byId[address];
    if (!node || node.contact.failures >= failureThreshold) return [];
    return [[address, getContactAfterFailure(node, attributeFailure(options, node, error))] as const];
  });
  updateStore(store, (state) => applyContactStatuses(state, new Map(failed)));
}

const setContact = (store: ClusterStore, address: string, contact: ContactStatus): void =>
  updateStore(store, (state) => applyContactStatuses(state, new Map([[address, contact]])));

/** Returns a function that stores a failed attempt, and schedules the next. */
function createFailureRecorder(
  options: ContactTrackerOptions,
  retries: RetryScheduler,
  silence: ReturnType<typeof createSilenceChecker>,
) {
  const { store, onLost } = options;
  return function fail(node: NodeRecord, error: NodeFailure, isLinkInDoubt = false): void {
    const { address } = node;
    const contact = getContactAfterFailure(node, attributeFailure(options, node, error, isLinkInDoubt));
    setContact(store, address, contact);
    const stage = getLastValue(node.facts.machineStatus)?.stage ?? 'running';
    // The request began before the link returned, so the node has yet to get a fair one.
    const isLinkBack = isLinkInDoubt && silence.hasLinkWorked(address);
    if (isLinkBack) retries.settled(address);
    retries.later(address, isLinkBack ? 1 : contact.failures, stage !== 'running');
    if (store.getState().accessFailure !== null) failParked(options, retries.parked(), error);
    else if (!contact.isCutOff) onLost(address, contact.failures);
  };
}

export function createContactTracker(options: ContactTrackerOptions): ContactTracker {
  const { store, prober, pace, arrivals, random, onLost } = options;
  const slowNodes = new Set<string>();
  const pendingProbes = new Map<string, Promise<void>>();
  const silence = createSilenceChecker(options);
  let stopped = false;

  const hasNoAccess = (): boolean => store.getState().accessFailure !== null;
  const probeIfListed = (address: string) => nodeAt(address) && void probe(address);
  const retries = createRetryScheduler({ probe: probeIfListed, isCutOff: hasNoAccess, random, store });
  const nodeAt = (address: string): NodeRecord | undefined => store.getState().nodes.byId[address];
  const fail = createFailureRecorder(options, retries, silence);

  function handleProbeResult(address: string, result: ProbeResult, isLinkInDoubt: boolean): void {
    const node = nodeAt(address);
    const error = result.errors.get(address);
    if (!node || error?.kind === 'cancelled') return;
    const errors = new Map(error && [[address, attributeFailure(options, node, error, isLinkInDoubt).error]]);
    updateStore(store, (state) => applyReading(state, 'machineStatus', result.values, errors, Date.now()));
    if (error && isNoResponseError(error)) fail(node, error, isLinkInDoubt);
    else {
      recordDuration(address, result.durationMs);
      markResponding([node]);
    }
  }

  /** `nodes` holds the records as they were before the response. */
  function markResponding(nodes: readonly NodeRecord[]): void {
    updateStore(store, (state) => withResponding(state, nodes));
    for (const node of nodes) {
      retries.settled(node.address);
      if (shouldReadAllFacts(node, nodeAt(node.address))) arrivals.add(node.address);
    }
  }

  function recordDuration(address: string, durationMs: number): void {
    if (durationMs > Math.max(pace.slowRequestMs(), options.overdueMs([]))) slowNodes.add(address);
    else slowNodes.delete(address);
    pace.recordResponse(durationMs);
  }

  async function probeOnce(address: string): Promise<void> {
    arrivals.expect(address);
    try {
      const wasFailing = nodeAt(address)?.contact.state === 'failing';
      const { result, isLinkInDoubt } = await silence.probe(address, () => prober.probe(address));
      // A request from before the node's return may time out after it.
      const isOutdated = wasFailing && result.errors.has(address) && nodeAt(address)?.contact.state === 'answering';
      if (!stopped && !isOutdated) handleProbeResult(address, result, isLinkInDoubt);
    } finally {
      pendingProbes.delete(address);
      arrivals.settle(address);
    }
  }

  function probe(address: string): Promise<void> {
    // One request counts as one attempt, however many callers wait for it.
    return pendingProbes.getOrInsertComputed(address, () => probeOnce(address));
  }

  return {
    probe,
    lost(address, error) {
      const node = nodeAt(address);
      // One outage counts as one failed attempt, however many reads it affected.
      if (!node || node.contact.state === 'failing') return;
      silence.noteFirstFailure(address, isSilentFailure(error));
      fail(node, error);
    },
    found(address) {
      const node = nodeAt(address);
      if (node?.contact.state !== 'failing') return;
      // Only the feed's own request can tell that its endpoint works again.
      if (hasNoAccess()) void probe(address);
      else markResponding([node]);
    },
    probeUntilSlow: (address) => Promise.race([probe(address), prober.whenSlow(address)]),
    recordResponses(addresses, { values, durationMs }) {
      const before = addresses.flatMap((address) => (values.has(address) ? (nodeAt(address) ?? []) : []));
      updateStore(store, (state) => applyReading(state, 'machineStatus', values, new Map(), Date.now()));
      markResponding(before);
      // All nodes are added before the first is settled, so that nodes which arrive together are read together.
      for (const address of values.keys()) arrivals.settle(address);
      // The duration of an incomplete batch measures the timeout, not the response time, so it is ignored.
      if (values.size === addresses.length) pace.recordBatch('get machineStatus', durationMs, values.size);
    },
    recordAnswers(addresses) {
      updateStore(store, (state) => withAnswerTimes(state, addresses, Date.now()));
      markResponding(addresses.flatMap((address) => nodeAt(address) ?? []));
    },
    isSlow: (address) => slowNodes.has(address),
    recordSoloResponse: recordDuration,
    retryUnresponsive() {
      for (const address of retries.takeWaiting()) void probe(address);
    },
    takeParked: retries.takeParked,
    slow(address) {
      const node = nodeAt(address);
      if (!node || stopped) return;
      setContact(store, address, toWaitingContact(node.contact, Date.now()));
      arrivals.settle(address);
      if (node.contact.state === 'unasked') onLost(address, 1);
    },
    stop() {
      stopped = true;
      retries.stop();
    },
  };
}

const checkIntervalMs = 250;

/**
 * A one-off snapshot waits only once for silent nodes, and for all of them together. A node that has responded to
 * anything is merely slow, and gets the usual attempts. `starvedMs` is the time talosctl spent waiting for a local CPU,
 * which does not count against the nodes.
 */
export function failSilentNodesEarly(store: ClusterStore, pace: ReadPace, starvedMs: () => number): { stop(): void } {
  function check(): void {
    const { nodes, answeredAt } = store.getState();
    const patienceMs = pace.patienceMs();
    const limit = patienceMs + starvedMs();
    const isOver = ({ address, contact: { state, since, failures } }: NodeRecord): boolean =>
      state !== 'answering' &&
      !answeredAt[address] &&
      failures < failureThreshold &&
      since !== null &&
      Date.now() - since >= limit;
    const silent = selectNodes(nodes)
      .filter(isOver)
      .map(({ address, contact }) => {
        const message = `no response within ${patienceMs / 1000} s`;
        const timeout: Failure =
          limit >= 2 * patienceMs ? busyComputerFailure : { kind: 'timeout', message, hint: null };
        const error = contact.state === 'failing' ? contact.error : timeout;
        return [address, { ...contact, state: 'failing', failures: failureThreshold, error }] as const;
      });
    if (silent.length > 0) updateStore(store, (state) => applyContactStatuses(state, new Map(silent)));
  }

  const timer = setInterval(check, checkIntervalMs);
  return { stop: () => clearInterval(timer) };
}
