import { getBackOffMs } from '../../domain/base/back-off.ts';
import { minuteMs } from '../../domain/base/duration.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import {
  type ContactStatus,
  failureThreshold,
  type MachineStatus,
  type NodeRecord,
} from '../../domain/cluster/nodes/node.ts';
import type { Reading } from '../../talosctl/reading.ts';
import { abortableDelay } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { FailoverChannel } from './channel.ts';
import { type EndpointSelector, endpointTrustWindowMs } from './endpoints.ts';

/** If an endpoint has not responded after this share of `overdueMs`, another one is tried in parallel. */
const hedgeDelayFactor = 7 / 15;

export type ProbeResult = Reading<MachineStatus>;

export interface NodeProber {
  /** Sends a request to a single node, with its own timeout. Concurrent requests to the same node are combined. */
  probe(address: string): Promise<ProbeResult>;
  /** Resolves when the pending request to this node becomes slow, and never if the node responds sooner. */
  whenSlow(address: string): Promise<void>;
}

export interface NodeProberOptions {
  readonly channel: FailoverChannel;
  readonly endpoints: EndpointSelector;
  /** How long a read of these nodes may take before it is suspect. */
  readonly overdueMs: (nodes: readonly string[]) => number;
  readonly timeoutMs: number;
  readonly onSlow: (address: string) => void;
  /** Returns whether the node failed to respond last time. */
  readonly isAway: (address: string) => boolean;
}

interface PendingProbe {
  readonly result: Promise<ProbeResult>;
  readonly whenSlow: Promise<void>;
}

async function rejectIfEmpty(request: Promise<ProbeResult>): Promise<ProbeResult> {
  const reading = await request;
  if (reading.values.size === 0) throw new Error('no value');
  return reading;
}

export function createNodeProber(options: NodeProberOptions): NodeProber {
  const { channel, endpoints, overdueMs, timeoutMs, onSlow, isAway } = options;
  const open = new Map<string, PendingProbe>();

  async function probeViaOtherEndpoint(
    address: string,
    primary: string,
    signal: AbortSignal,
    settled: AbortSignal,
  ): Promise<ProbeResult> {
    const startedAt = Date.now();
    if (isAway(address) && endpoints.answeredSince(primary, startedAt - endpointTrustWindowMs))
      throw new Error('not asked');
    await abortableDelay(hedgeDelayFactor * overdueMs([address]), settled);
    const [other] = endpoints.alternatives(address, primary);
    if (settled.aborted || !other || endpoints.answeredSince(primary, startedAt)) throw new Error('not asked');
    const reading = await channel.readFact('machineStatus', [address], { timeoutMs, signal, endpoint: other });
    if (reading.values.size > 0) {
      endpoints.failed(primary);
      endpoints.recordResponse(other, Date.now());
    }
    return reading;
  }

  /** Repeats the request through another endpoint if the first does not respond. The first good response wins. */
  async function probeWithHedging(address: string, started: PromiseWithResolvers<void>): Promise<ProbeResult> {
    const done = new AbortController();
    const firstSettled = new AbortController();
    const primary = endpoints.for(address);
    const first = channel
      .readFact('machineStatus', [address], {
        timeoutMs,
        priority: 'health',
        signal: done.signal,
        onStart: started.resolve,
      })
      .finally(() => firstSettled.abort());
    const second = Promise.race([started.promise, first]).then(() =>
      probeViaOtherEndpoint(address, primary, done.signal, firstSettled.signal),
    );
    try {
      return await Promise.any([rejectIfEmpty(first), rejectIfEmpty(second)]);
    } catch {
      return first;
    } finally {
      done.abort();
    }
  }

  function startProbe(address: string): PendingProbe {
    const ended = new AbortController();
    const slow = Promise.withResolvers<void>();
    const started = Promise.withResolvers<void>();
    void started.promise.then(async () => {
      await abortableDelay(overdueMs([address]), ended.signal);
      if (ended.signal.aborted) return;
      onSlow(address);
      slow.resolve();
    });
    const result = probeWithHedging(address, started).finally(() => {
      open.delete(address);
      ended.abort();
    });
    return { result, whenSlow: slow.promise };
  }

  function getOrStartProbe(address: string): PendingProbe {
    const existing = open.get(address);
    if (existing) return existing;
    const request = startProbe(address);
    open.set(address, request);
    return request;
  }

  return {
    probe: (address) => getOrStartProbe(address).result,
    whenSlow: (address) => getOrStartProbe(address).whenSlow,
  };
}

/** Records a failed attempt. `since` remains the time at which the node stopped responding. */
export function toFailingContact(previous: ContactStatus, { kind, message, hint }: Failure, at: number): ContactStatus {
  return {
    state: 'failing',
    failures: previous.failures + 1,
    error: { kind, message, hint },
    since: previous.since ?? at,
  };
}

/** Marks a node whose request is slow but has not failed yet. A node that is already failing keeps its error. */
export function toWaitingContact(previous: ContactStatus, at: number): ContactStatus {
  if (previous.state === 'failing' || previous.state === 'waiting') return previous;
  return {
    state: 'waiting',
    failures: 0,
    error: { kind: 'timeout', message: 'no response yet', hint: null },
    since: at,
  };
}

/** Up to this many silent nodes are retried every 15 s. With more nodes, the interval grows in proportion. */
const maxFrequentlyRetriedNodes = 8;
/** After this many attempts (several minutes), a node is assumed to stay down and is retried only once a minute. */
const maxFrequentRetries = { usual: 20, restarting: 80 };

/**
 * The delay doubles from 1 s up to 15 s (4 s for a rebooting node, a minute for one that has long been away), with 20 %
 * jitter. The limit grows with the number of silent nodes, so that a dead rack costs no more processes than a few dead
 * nodes.
 */
export function getRetryDelayMs(
  failures: number,
  silentNodes: number,
  random: () => number,
  isRestarting = false,
): number {
  const [tries, frequentDelayMs] = isRestarting
    ? [maxFrequentRetries.restarting, 4000]
    : [maxFrequentRetries.usual, 15_000];
  const limitMs = failures > tries ? 60_000 : frequentDelayMs;
  const maxDelayMs = limitMs * Math.max(1, silentNodes / maxFrequentlyRetriedNodes);
  const base = getBackOffMs({ firstMs: 1000, longestMs: maxDelayMs }, Math.max(0, failures - 1));
  return Math.round(base * (0.8 + 0.4 * random()));
}

const runNodeRetryMs = 20_000;

/** Schedules new requests to nodes that did not respond. */
export interface RetryScheduler {
  /** Retries this node after a delay that grows with its number of failures. */
  later(address: string, failures: number, isRestarting: boolean): void;
  /** Returns the nodes whose retries are paused while one node is retried on behalf of all. */
  parked(): readonly string[];
  /** Cancels the retry of a node that has responded. */
  settled(address: string): void;
  /** Cancels the scheduled retries and returns their nodes, so that the caller can retry them now. */
  takeWaiting(): readonly string[];
  takeParked(): readonly string[];
  stop(): void;
}

interface RetrySchedulerOptions {
  readonly probe: (address: string) => void;
  /** Returns true while nothing can be read (no endpoint responds, or talosctl is gone). Only one node is then retried. */
  readonly isCutOff: () => boolean;
  readonly random: () => number;
  readonly store: ClusterStore;
}

export function createRetryScheduler({ probe, isCutOff, random, store }: RetrySchedulerOptions): RetryScheduler {
  const timers = new Map<string, NodeJS.Timeout>();
  const parked = new Set<string>();
  let probedNode: string | null = null;
  let isStopped = false;

  return {
    later(address, failures, isRestarting) {
      if (isStopped || timers.has(address)) return;
      if (isCutOff()) probedNode ??= address;
      else probedNode = null;
      if (probedNode !== null && probedNode !== address) {
        parked.add(address);
        return;
      }
      parked.delete(address);
      const silent = probedNode === address ? 1 : timers.size + 1;
      const retry = (): void => {
        timers.delete(address);
        probe(address);
      };
      // A struggling machine takes minutes to boot, and a run watches its node itself.
      const isFarOff = isRestarting && failures >= failureThreshold && !store.getState().allowance.early;
      const isLeftToRun = address === store.getState().runNode && failures >= failureThreshold && !isCutOff();
      const delayMs = Math.max(
        getRetryDelayMs(failures, silent, random, isRestarting),
        isLeftToRun ? runNodeRetryMs : 0,
      );
      timers.set(address, setTimeout(retry, isFarOff ? minuteMs : delayMs));
    },
    parked: () => [...parked],
    settled: (address) => {
      clearTimeout(timers.get(address));
      timers.delete(address);
      parked.delete(address);
    },
    takeWaiting() {
      const waiting = [...timers.keys()];
      for (const timer of timers.values()) clearTimeout(timer);
      timers.clear();
      return waiting;
    },
    takeParked() {
      const waiting = [...parked];
      parked.clear();
      probedNode = null;
      return waiting;
    },
    stop() {
      isStopped = true;
      for (const timer of timers.values()) clearTimeout(timer);
    },
  };
}

/** A node in transition (booting, rebooting or upgrading) is first checked at this interval. */
const initialIntervalMs = 2500;
/** The interval then grows up to this limit, because a node may stay in transition for hours. */
const maxIntervalMs = 60_000;

function isInTransition(node: NodeRecord | undefined): boolean {
  if (node?.contact.state !== 'answering') return false;
  const status = getLastValue(node.facts.machineStatus);
  return status !== null && status.stage !== 'running';
}

/**
 * Polls each node in transition on its own, because a node goes down without notice, and its events do not resume when
 * it comes back.
 */
export function pollTransitioningNodes(
  store: ClusterStore,
  readNode: (address: string) => Promise<void>,
): { stop(): void } {
  const watched = new Map<string, NodeJS.Timeout>();
  let isStopped = false;

  function watch(address: string, ms: number): void {
    watched.set(
      address,
      setTimeout(async () => {
        const { runNode, nodes } = store.getState();
        const node = nodes.byId[address];
        // A run stores the status of its booting node, but never a silence.
        const stage = node && getLastValue(node.facts.machineStatus)?.stage;
        const isLeftToRun =
          address === runNode && ms < runNodeRetryMs && (stage === 'booting' || !isInTransition(node));
        if (!isLeftToRun) await readNode(address);
        if (!isStopped && isInTransition(store.getState().nodes.byId[address])) {
          watch(address, Math.min(maxIntervalMs, ms * 1.5));
        } else watched.delete(address);
      }, ms),
    );
  }

  let lastNodes: unknown = null;
  const unsubscribe = store.subscribe(({ nodes }) => {
    if (nodes === lastNodes) return;
    lastNodes = nodes;
    for (const id of nodes.ids) if (!watched.has(id) && isInTransition(nodes.byId[id])) watch(id, initialIntervalMs);
  });

  return {
    stop() {
      isStopped = true;
      unsubscribe();
      for (const timer of watched.values()) clearTimeout(timer);
    },
  };
}
