import { availableParallelism } from 'node:os';
import { getBackOffMs } from '../domain/base/back-off.ts';
import { minuteMs } from '../domain/base/duration.ts';
import type { CallResult, RunnerCall } from './runner.ts';

type PacedCall = Pick<RunnerCall, 'command' | 'nodes'>;

/** Learns from response times how many reads a cluster can take at once, and how long each may last. */
export interface ReadPace {
  record(call: RunnerCall, result: CallResult): void;
  /** How long the slowest of these nodes, or of all, has recently needed for a read. Null until any has responded. */
  latencyMs(nodes?: readonly string[]): number | null;
  /** How long to wait for these nodes, or for all, before calling them silent. */
  patienceMs(nodes?: readonly string[]): number;
  /** A read that takes longer is probably stuck on a dead node. */
  overdueMs(call: PacedCall): number;
  timeoutMs(call: RunnerCall): number;
  /** Whether this read timed out the last time. */
  hasTimedOut(call: PacedCall): boolean;
  /** Whether the last response or timeout of each of these nodes was a response. */
  isResponding(nodes: readonly string[]): boolean;
  maxCalls(): number;
  noteKeyPress(): void;
  /** The time between two starts of talosctl. While the user types, it leaves one core to the screen. */
  startGapMs(): number;
  /** Announces a command that asks for everything at once. Slow nodes then get fewer calls at a time. */
  expectBurst(): void;
  /** Whether a typical `get` takes long, be it for the machines or for the link. */
  isSlow(): boolean;
  countCall(endpoint: string | null, isStream?: boolean): void;
  /** The calls of the last minute, oldest first. `at` is on the monotonic clock. */
  listRecentCalls(): readonly { readonly at: number; readonly endpoint: string | null; readonly isStream?: boolean }[];
}

/** A median over this many responses is not skewed by a few slow nodes. */
const sampleCount = 15;

export function createRollingMedian(size = sampleCount): { note(value: number): void; value(): number } {
  const values: number[] = [];
  let median = 0;
  return {
    note(value) {
      if (values.push(value) > size) values.shift();
      median = values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
    },
    value: () => median,
  };
}

/** The calls at once while the median response takes longer than `ms`. */
const backOffSteps = [
  { ms: 12_000, calls: 2 },
  { ms: 5000, calls: 3 },
  { ms: 2000, calls: 4 },
] as const;
/** Calls to a large, distant cluster mostly wait for the network, and its nodes share the load. */
const usualCalls = { small: 6, smallAndSlow: 3, slowInBurst: 2, large: 8, largeAndDistant: 20 };
const maxSmallClusterNodes = 30;
const minDistantNodeMs = 100;

/** Emulated machines need 2 s for a `get` from three nodes, and ordinary ones a tenth of that. */
const minSlowGetMs = 1000;
/** Slow machines respond sooner once they are spared, which must not end that. */
const maxRecoveredGetMs = 500;
/** The first calls are also slow if this computer is busy starting. */
const minGetsToJudge = 5;

/** A talosctl keeps a core busy for about this long when it starts. */
const startCostMs = 80;
/** The user counts as typing for this long after a key. */
const typingMs = 500;

const minOverdueMs = 1500;
/** Stays below the 20 s after which talosctl gives up dialling. */
const firstResponseTimeoutMs = 15_000;
const maxPatienceMs = 120_000;
/** A read with a longer timeout, such as `usage`, is slow by nature and says nothing about the node. */
const maxMeasuredTimeoutMs = 60_000;
/** A node's latency rises at once, and shrinks to this share with each quicker response. */
const latencyDecay = 0.8;
/** A `get` that timed out gets twice as long next time. That starts over after a few, to notice soon when a dead node returns. */
const maxDoublings = 3;

/** A `get` reads its nodes in turn, so it counts as one read for every three. */
const getWeight = ({ command, nodes }: PacedCall): number => (command[0] === 'get' ? Math.max(1, nodes.length / 3) : 1);

const getKey = ({ command, nodes }: PacedCall): string => `${command.slice(0, 2)} ${nodes.length === 1 ? nodes : ''}`;

function createSlownessJudge() {
  const gets = createRollingMedian();
  let count = 0;
  let isSlow = false;
  return {
    isSlow: (): boolean => isSlow,
    noteGet(ms: number): void {
      gets.note(ms);
      isSlow = ++count >= minGetsToJudge && gets.value() > (isSlow ? maxRecoveredGetMs : minSlowGetMs);
    },
  };
}

/** @param minTimeoutMs - `poll.probeTimeout` */
export function createReadPace(minTimeoutMs: number, cores = availableParallelism()): ReadPace {
  const typical = createRollingMedian();
  const { isSlow, noteGet } = createSlownessJudge();
  const calls: ReturnType<ReadPace['listRecentCalls']>[number][] = [];
  const perNode = createRollingMedian();
  const latencies = new Map<string, number>();
  /** Consecutive timeouts of the reads of single nodes. */
  const misses = new Map<string, number>();
  const responding = new Set<string>();
  let callsIfSlow = usualCalls.smallAndSlow;
  let keyPressedAt = Number.NEGATIVE_INFINITY;

  function latencyMs(nodes?: readonly string[]): number | null {
    if (latencies.size === 0) return null;
    return Math.max(typical.value(), ...(nodes?.map((node) => latencies.get(node) ?? 0) ?? latencies.values()));
  }

  function patienceMs(nodes?: readonly string[]): number {
    const latency = latencyMs(nodes);
    if (latency === null) return Math.max(minTimeoutMs, Math.min(3 * minTimeoutMs, firstResponseTimeoutMs));
    return Math.max(minTimeoutMs, Math.min(maxPatienceMs, Math.round((4 * latency) / 1000) * 1000));
  }

  function getRetryTimeoutMs(call: PacedCall): number {
    const doublings = call.command[0] === 'get' ? (misses.get(getKey(call)) ?? 0) % (maxDoublings + 1) : 0;
    return getBackOffMs({ firstMs: minTimeoutMs, longestMs: maxPatienceMs }, doublings);
  }

  function recordTimeout(call: PacedCall, durationMs: number): void {
    const count = misses.get(getKey(call)) ?? 0;
    // The same attempt through two endpoints counts once.
    if (count === 0 || durationMs > 0.75 * getRetryTimeoutMs(call)) misses.set(getKey(call), count + 1);
    responding.delete(String(call.nodes));
  }

  function listRecentCalls() {
    while (calls[0] && calls[0].at <= performance.now() - minuteMs) calls.shift();
    return calls;
  }

  return {
    isSlow,
    listRecentCalls,
    countCall: (endpoint, isStream = false) =>
      void listRecentCalls().push({ at: performance.now(), endpoint, isStream }),
    latencyMs,
    patienceMs,
    record(call, { exitCode, failure, durationMs }) {
      const { nodes } = call;
      if (failure === null) misses.delete(getKey(call));
      else if (failure.kind === 'timeout' && nodes.length === 1) recordTimeout(call, durationMs);
      // A failed call may have spent its time dialling a dead node.
      if (exitCode !== 0 || call.timeoutMs > Math.max(minTimeoutMs, maxMeasuredTimeoutMs)) return;
      const ms = durationMs / getWeight(call);
      typical.note(ms);
      if (call.command[0] === 'get') noteGet(ms);
      if (getWeight(call) >= 4) perNode.note(durationMs / nodes.length);
      for (const node of nodes) {
        responding.add(node);
        latencies.set(node, Math.max(ms, (latencies.get(node) ?? 0) * latencyDecay));
      }
    },
    overdueMs: (call) => Math.max(minOverdueMs, 3 * (latencyMs(call.nodes) ?? 0) * getWeight(call)),
    timeoutMs: (call) => Math.max(call.timeoutMs, patienceMs(call.nodes), getRetryTimeoutMs(call)),
    hasTimedOut: (call) => misses.has(getKey(call)),
    isResponding: (nodes) => nodes.every((node) => responding.has(node)),
    noteKeyPress() {
      keyPressedAt = performance.now();
    },
    startGapMs: () => (performance.now() - keyPressedAt < typingMs ? startCostMs / Math.max(1, cores - 1) : 0),
    expectBurst() {
      callsIfSlow = usualCalls.slowInBurst;
    },
    maxCalls() {
      const step = backOffSteps.find(({ ms }) => typical.value() > ms);
      if (latencies.size <= maxSmallClusterNodes)
        return Math.min(step?.calls ?? usualCalls.small, isSlow() ? callsIfSlow : usualCalls.small);
      if (step) return 2 * step.calls;
      return perNode.value() >= minDistantNodeMs ? usualCalls.largeAndDistant : usualCalls.large;
    },
  };
}
