import type { MachineStatus } from '../domain/node.ts';
import type { Reading } from '../talosctl/reading.ts';
import type { FailoverChannel } from './channel.ts';
import { type EndpointSelector, endpointTrustWindowMs } from './endpoints.ts';
import { abortableDelay } from './pause.ts';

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
      .readFact('machineStatus', [address], { timeoutMs, signal: done.signal, onStart: started.resolve })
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
