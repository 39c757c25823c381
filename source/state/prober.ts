import pLimit from 'p-limit';
import type { MachineStatus } from '../domain/node.ts';
import type { Reading } from '../talosctl/reading.ts';
import type { FailoverChannel } from './channel.ts';
import { type EndpointSelector, endpointTrustWindowMs } from './endpoints.ts';
import type { LatencyTracker } from './latency-tracker.ts';
import { abortableDelay } from './pause.ts';

/** If an endpoint has not responded after this long, another one is tried in parallel. */
const hedgeDelayMs = 700;
/** The number is limited because each probe needs a process. */
const maxActiveProbes = 8;
/** Unlike the limit above, this one also counts slow probes, which are only waiting and use no CPU. */
const maxPendingProbes = 24;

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
  readonly pace: LatencyTracker;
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
  const { channel, endpoints, pace, timeoutMs, onSlow, isAway } = options;
  const open = new Map<string, PendingProbe>();
  // A slow request frees its slot, so that unreachable nodes cannot delay the others.
  const fresh = pLimit(maxActiveProbes);
  const all = pLimit(maxPendingProbes);

  function readStatus(address: string, endpoint: string | undefined, signal: AbortSignal): Promise<ProbeResult> {
    const options = { timeoutMs, signal, ...(endpoint ? { endpoint } : {}) };
    return channel.readFact('machineStatus', [address], options);
  }

  async function probeViaOtherEndpoint(
    address: string,
    primary: string,
    signal: AbortSignal,
    settled: AbortSignal,
  ): Promise<ProbeResult> {
    const startedAt = Date.now();
    if (isAway(address) && endpoints.answeredSince(primary, startedAt - endpointTrustWindowMs))
      throw new Error('not asked');
    await abortableDelay(hedgeDelayMs, settled);
    const [other] = endpoints.alternatives(address, primary);
    if (settled.aborted || !other || endpoints.answeredSince(primary, startedAt)) throw new Error('not asked');
    const reading = await readStatus(address, other, signal);
    if (reading.values.size > 0) {
      endpoints.failed(primary);
      endpoints.recordResponse(other, Date.now());
    }
    return reading;
  }

  /** Repeats the request through another endpoint if the first does not respond. The first good response wins. */
  async function probeWithHedging(address: string): Promise<ProbeResult> {
    const done = new AbortController();
    const firstSettled = new AbortController();
    const primary = endpoints.for(address);
    const first = readStatus(address, undefined, done.signal).finally(() => firstSettled.abort());
    const second = probeViaOtherEndpoint(address, primary, done.signal, firstSettled.signal);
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
    const result = Promise.withResolvers<ProbeResult>();
    const run = (): Promise<ProbeResult> => {
      const pending = probeWithHedging(address);
      result.resolve(pending);
      void abortableDelay(pace.slowRequestMs(), ended.signal).then(() => {
        if (ended.signal.aborted) return;
        onSlow(address);
        slow.resolve();
      });
      return pending;
    };
    // A slow probe gives up its slot in `fresh`, but keeps its slot in `all`.
    void all(async () => {
      await fresh(() => Promise.race([run(), slow.promise]));
      await result.promise;
    }).catch(() => {});
    const tidy = result.promise.finally(() => {
      open.delete(address);
      ended.abort();
    });
    return { result: tidy, whenSlow: slow.promise };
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
