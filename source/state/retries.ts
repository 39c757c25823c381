import type { Failure } from '../domain/failure.ts';
import type { Contact } from '../domain/node.ts';

export const answering: Contact = { state: 'answering', failures: 0, error: null, since: null };

/** Records a failed try. `since` keeps the start of the silence. */
export function afterFailure(previous: Contact, { kind, message, hint }: Failure, at: number): Contact {
  return {
    state: 'failing',
    failures: previous.failures + 1,
    error: { kind, message, hint },
    since: previous.since ?? at,
  };
}

/** A question has been open for long. No failed try yet; a node that fails already keeps its error. */
export function whileWaiting(previous: Contact, at: number): Contact {
  if (previous.state === 'failing' || previous.state === 'waiting') return previous;
  return {
    state: 'waiting',
    failures: 0,
    error: { kind: 'timeout', message: 'no response yet', hint: null },
    since: at,
  };
}

/** Up to so many silent nodes are asked every 15 s; more share that effort. */
const oftenAsked = 8;
/** After this many tries (some minutes), a node is not just restarting, and is retried once a minute. */
const oftenTries = { usual: 20, restarting: 80 };

/**
 * How long to wait before the next try, in ms: 1 s, 2 s, 4 s … at most 15 s (4 s for one that went to reboot), each
 * ± 20 %; a minute for a node that has been away for long. Where many nodes are silent the most grows with them, so that a dead rack costs no more
 * processes than a few dead nodes.
 */
export function retryDelay(failures: number, silentNodes: number, random: () => number, isRestarting = false): number {
  const [tries, often] = isRestarting ? [oftenTries.restarting, 4000] : [oftenTries.usual, 15_000];
  const longest = failures > tries ? 60_000 : often;
  const most = longest * Math.max(1, silentNodes / oftenAsked);
  const base = Math.min(most, 1000 * 2 ** Math.min(20, Math.max(0, failures - 1)));
  return Math.round(base * (0.8 + 0.4 * random()));
}

/** When silent nodes are asked again. */
interface Retries {
  /** Retries this node after a pause that grows with its failed tries. */
  later(address: string, failures: number, isRestarting: boolean): void;
  /** Nodes that wait while a single node is retried for all of them. */
  parked(): readonly string[];
  /** It has responded. */
  settled(address: string): void;
  /** Returns the nodes that wait for a retry, to retry them now. */
  takeWaiting(): readonly string[];
  /** Takes back who waits for another: they can be asked again. */
  takeParked(): readonly string[];
  stop(): void;
}

interface RetriesOptions {
  readonly ask: (address: string) => void;
  /** While nothing can be read (no endpoint responds, talosctl is gone), one node is retried for all. */
  readonly isCutOff: () => boolean;
  readonly random: () => number;
}

export function createRetries({ ask, isCutOff, random }: RetriesOptions): Retries {
  const timers = new Map<string, NodeJS.Timeout>();
  const parked = new Set<string>();
  let scout: string | null = null;
  let stopped = false;

  return {
    later(address, failures, isRestarting) {
      if (stopped || timers.has(address)) return;
      if (isCutOff()) scout ??= address;
      else scout = null;
      if (scout !== null && scout !== address) {
        parked.add(address);
        return;
      }
      parked.delete(address);
      const silent = scout === address ? 1 : timers.size + 1;
      const again = (): void => {
        timers.delete(address);
        ask(address);
      };
      timers.set(address, setTimeout(again, retryDelay(failures, silent, random, isRestarting)));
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
      scout = null;
      return waiting;
    },
    stop() {
      stopped = true;
      for (const timer of timers.values()) clearTimeout(timer);
    },
  };
}
