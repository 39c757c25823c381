import { createRollingMedian } from '../../talosctl/read-pace.ts';

/** Learns from response times how large a batch may be, and which nodes are slower than the rest. */
export interface LatencyTracker {
  recordResponse(durationMs: number): void;
  recordBatch(kind: string, durationMs: number, nodes: number): void;
  /** Returns how long a single request may be pending before its node is marked as `waiting`. */
  slowRequestMs(): number;
  /** Returns how long a batch of this kind and size may take before its nodes are checked. */
  slowBatchMs(kind: string, nodes: number): number;
  /** Returns how many nodes one `get` may read in sequence while someone is waiting for the result. */
  nodesPerGet(): number;
  /** Returns the batch size for background polls. It is larger, because each call needs a process. */
  nodesPerPoll(): number;
}

/** The median of this many recent responses is used, so that a few slow nodes do not skew it. */
const sampleWindowSize = 25;
/** A smaller batch mostly measures talosctl's start-up, and each further call makes slow machines slower. */
const minBatchSizes = [
  { maxPerNodeMs: 500, nodes: 12 },
  { maxPerNodeMs: 3000, nodes: 3 },
];
/** A batch is sized to take at most `ms`, by the current estimate, and to have at most `nodes` nodes. */
const batchLimits = {
  get: { ms: 2000, nodes: 250 },
  // A poll may take half of the shortest polling interval.
  poll: { ms: 15_000, nodes: 1000 },
};
/** On an overloaded computer every call is slow, and smaller batches would only add to its load. */
const maxCallsPerRead = 20;
/** This size applies until the first batch has been timed. */
const initialNodesPerGet = 25;
const minSlowBatchThresholdMs = 2000;

/** A `get` reads its nodes one after another, so its duration grows with their number. */
function isGetCall(kind: string): boolean {
  return kind.startsWith('get ');
}

export function createLatencyTracker(countNodes: () => number = () => 0): LatencyTracker {
  const responseTimes = createRollingMedian(sampleWindowSize);
  const batches = new Map<string, ReturnType<typeof createRollingMedian>>();
  const gets: { readonly durationMs: number; readonly nodes: number }[] = [];
  /**
   * Estimates a `get`'s time per node without the per-call overhead, or returns null without data. The overhead is a
   * rough guess, so at most half a call is deducted. Deducting more could make batches for a distant cluster huge.
   */
  const estimatePerNodeMs = (eachCallMs: number): number | null => {
    if (gets.length === 0) return null;
    const all = gets.reduce((sum, { nodes }) => sum + nodes, 0);
    const own = gets.map(({ durationMs }) => Math.max(durationMs / 2, durationMs - eachCallMs));
    return own.reduce((sum, ms) => sum + ms, 0) / all;
  };
  /** Every call includes the start-up of talosctl and the round trip to a node, so that overhead is excluded. */
  const getBatchSize = ({ ms, nodes }: { ms: number; nodes: number }): number => {
    const each = Math.max(1, estimatePerNodeMs(responseTimes.value()) ?? 1);
    const minNodes = minBatchSizes.find(({ maxPerNodeMs }) => each <= maxPerNodeMs)?.nodes ?? 1;
    return Math.min(nodes, Math.max(minNodes, Math.ceil(countNodes() / maxCallsPerRead), Math.floor(ms / each)));
  };
  return {
    recordResponse: responseTimes.note,
    recordBatch(kind, durationMs, nodes) {
      if (!isGetCall(kind)) {
        const median = batches.getOrInsertComputed(kind, () => createRollingMedian(sampleWindowSize));
        median.note(durationMs);
        return;
      }
      // A single-node `get` is mostly talosctl's start-up time, which `responseTimes` already tracks.
      if (nodes > 1) gets.push({ durationMs, nodes });
      if (gets.length > sampleWindowSize) gets.shift();
    },
    slowRequestMs: () => Math.max(1500, 3 * responseTimes.value()),
    slowBatchMs(kind, nodes) {
      const baseline = isGetCall(kind) ? (estimatePerNodeMs(0) ?? 0) * nodes : (batches.get(kind)?.value() ?? 0);
      return Math.max(minSlowBatchThresholdMs, 4 * responseTimes.value(), 3 * baseline);
    },
    nodesPerGet: () => (gets.length === 0 ? initialNodesPerGet : getBatchSize(batchLimits.get)),
    nodesPerPoll: () => getBatchSize(batchLimits.poll),
  };
}
