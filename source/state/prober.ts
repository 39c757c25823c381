import pLimit from 'p-limit';
import type { MachineStatus } from '../domain/node.ts';
import type { Reading } from '../talosctl/reading.ts';
import type { Channel } from './channel.ts';
import { type Endpoints, trustMs } from './endpoints.ts';
import type { Pace } from './pace.ts';
import { pause } from './pause.ts';

/** If an endpoint has not responded after this long, another one is tried in parallel. */
const hedgeAfterMs = 700;
/** The number is limited because each probe needs a process. */
const questionsAtOnce = 8;
/** This limit also counts slow probes, which are waiting rather than using the CPU. */
const openQuestions = 24;

export type ProbeResult = Reading<MachineStatus>;

export interface Prober {
  /** Sends a request to a single node, with its own timeout. Concurrent requests to the same node are combined. */
  probe(address: string): Promise<ProbeResult>;
  /** Resolves when the pending request to this node becomes slow, and never if the node responds sooner. */
  whenSlow(address: string): Promise<void>;
}

export interface ProberOptions {
  readonly channel: Channel;
  readonly endpoints: Endpoints;
  readonly pace: Pace;
  readonly timeoutMs: number;
  readonly onSlow: (address: string) => void;
  /** Returns whether the node failed to respond last time. */
  readonly isAway: (address: string) => boolean;
}

interface Open {
  readonly result: Promise<ProbeResult>;
  readonly whenSlow: Promise<void>;
}

async function good(question: Promise<ProbeResult>): Promise<ProbeResult> {
  const reading = await question;
  if (reading.values.size === 0) throw new Error('no value');
  return reading;
}

export function createProber(options: ProberOptions): Prober {
  const { channel, endpoints, pace, timeoutMs, onSlow, isAway } = options;
  const open = new Map<string, Open>();
  // A slow request frees its slot, so that unreachable nodes cannot delay the others.
  const fresh = pLimit(questionsAtOnce);
  const all = pLimit(openQuestions);

  function readStatus(address: string, endpoint: string | undefined, signal: AbortSignal): Promise<ProbeResult> {
    const options = { timeoutMs, signal, ...(endpoint ? { endpoint } : {}) };
    return channel.readFact('machineStatus', [address], options);
  }

  async function probeViaOtherEndpoint(
    address: string,
    silent: string,
    signal: AbortSignal,
    settled: AbortSignal,
  ): Promise<ProbeResult> {
    const startedAt = Date.now();
    if (isAway(address) && endpoints.answeredSince(silent, startedAt - trustMs)) throw new Error('not asked');
    await pause(hedgeAfterMs, settled);
    const [other] = endpoints.alternatives(address, silent);
    if (settled.aborted || !other || endpoints.answeredSince(silent, startedAt)) throw new Error('not asked');
    const reading = await readStatus(address, other, signal);
    if (reading.values.size > 0) {
      endpoints.failed(silent);
      endpoints.answered(other, Date.now());
    }
    return reading;
  }

  /** Repeats the request through another endpoint if the first does not respond. The first good response wins. */
  async function hedged(address: string): Promise<ProbeResult> {
    const done = new AbortController();
    const firstSettled = new AbortController();
    const silent = endpoints.for(address);
    const first = readStatus(address, undefined, done.signal).finally(() => firstSettled.abort());
    const second = probeViaOtherEndpoint(address, silent, done.signal, firstSettled.signal);
    try {
      return await Promise.any([good(first), good(second)]);
    } catch {
      return first;
    } finally {
      done.abort();
    }
  }

  function begin(address: string): Open {
    const ended = new AbortController();
    const slow = Promise.withResolvers<void>();
    const result = Promise.withResolvers<ProbeResult>();
    const run = (): Promise<ProbeResult> => {
      const asking = hedged(address);
      result.resolve(asking);
      void pause(pace.slowRequestMs(), ended.signal).then(() => {
        if (ended.signal.aborted) return;
        onSlow(address);
        slow.resolve();
      });
      return asking;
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

  function questionTo(address: string): Open {
    const existing = open.get(address);
    if (existing) return existing;
    const question = begin(address);
    open.set(address, question);
    return question;
  }

  return {
    probe: (address) => questionTo(address).result,
    whenSlow: (address) => questionTo(address).whenSlow,
  };
}
