import type { Failure } from '../domain/failure.ts';
import type { ContactStatus } from '../domain/node.ts';

export const respondingContact: ContactStatus = { state: 'answering', failures: 0, error: null, since: null };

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
  const base = Math.min(maxDelayMs, 1000 * 2 ** Math.min(20, Math.max(0, failures - 1)));
  return Math.round(base * (0.8 + 0.4 * random()));
}

/** Schedules new requests to nodes that did not respond. */
interface RetryScheduler {
  /** Retries this node after a delay that grows with its number of failures. */
  later(address: string, failures: number, isRestarting: boolean): void;
  /** Returns the nodes whose retries are paused while one node is retried on behalf of all. */
  parked(): readonly string[];
  /** Removes a node that has responded from the paused nodes. */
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
}

export function createRetryScheduler({ probe, isCutOff, random }: RetrySchedulerOptions): RetryScheduler {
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
      timers.set(address, setTimeout(retry, getRetryDelayMs(failures, silent, random, isRestarting)));
    },
    parked: () => [...parked],
    settled: (address) => {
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
