import type { Failure, FailureKind } from '../domain/failure.ts';
import type { FactName, FactValues } from '../domain/node.ts';
import type { TalosClient } from '../talosctl/client.ts';
import type { Reading, RequestOptions } from '../talosctl/reading.ts';
import type { StreamCall, StreamResult } from '../talosctl/runner.ts';
import { type Endpoints, trustMs } from './endpoints.ts';

/** talosctl stops dialling after 20 s, so a call that takes longer is either connected or stuck. */
export const dialledMs = 25_000;

/** These failures happen on this machine, before anything is sent. */
const hereKinds: readonly FailureKind[] = [
  'talosctl-missing',
  'certificate-expired',
  'jump-host',
  'configuration',
  'other',
];

/** Reads from nodes through whichever endpoint works. */
export interface Channel {
  readFact<K extends FactName>(
    fact: K,
    nodes: readonly string[],
    options?: { readonly signal?: AbortSignal; readonly timeoutMs?: number; readonly endpoint?: string },
  ): Promise<Reading<FactValues[K]>>;
  /** Runs any other read on one node. */
  ask<T>(node: string, read: (node: string, via: RequestOptions) => Promise<Reading<T>>): Promise<Reading<T>>;
  /** Runs a read on several nodes in one call, with a timeout. */
  readFromNodes<T>(
    nodes: readonly string[],
    read: (nodes: readonly string[], via: RequestOptions) => Promise<Reading<T>>,
    options: { readonly signal: AbortSignal; readonly timeoutMs?: number },
  ): Promise<Reading<T>>;
  /** Opens a stream from these nodes through the current endpoint. */
  follow(nodes: readonly string[], stream: Stream): Promise<StreamResult>;
}

/** A long-running command (`events`, `logs -f`), with its output handlers and abort signal. */
export type Stream = Pick<StreamCall, 'command' | 'signal' | 'onBytes' | 'onErrors'>;

export interface ChannelEvents {
  /** This is called whenever an endpoint responds. */
  onAnswer(): void;
  /** This is called if none of the tried endpoints responds. An empty list means that talosctl itself failed. */
  onFailure(failure: Failure, tried: readonly string[]): void;
}

/** Adds failover to the client: if an endpoint fails, the read is repeated through the next one. */
export function createChannel(client: TalosClient, endpoints: Endpoints, events: ChannelEvents): Channel {
  /** `isRequired` is false for optional reads, whose failure does not mean that talosctl cannot do others. */
  function conclude<T>(reading: Reading<T>, endpoint: string, isVital = true): void {
    if (reading.endpointAnswered) {
      endpoints.answered(endpoint, Date.now());
      events.onAnswer();
      return;
    }
    // Neither a node nor an endpoint responded, so talosctl itself failed here.
    const local = [...reading.errors.values()].find((error) => hereKinds.includes(error.kind));
    if (local && isVital) events.onFailure(local, []);
  }

  /** Returns whether the endpoint itself appears to have failed, rather than a node behind it. */
  function failedAtEndpoint<T>({ endpointFailure }: Reading<T>, endpoint: string): boolean {
    if (!endpointFailure) return false;
    return endpointFailure.certain || !endpoints.answeredSince(endpoint, Date.now() - trustMs);
  }

  /** Returns the reading from the first endpoint that works, or the first endpoint's reading if all fail. */
  async function through<T>(
    candidates: readonly string[],
    read: (endpoint: string) => Promise<Reading<T>>,
    isVital = true,
  ): Promise<Reading<T>> {
    let first: Reading<T> | null = null;
    for (const endpoint of candidates) {
      const reading = await read(endpoint);
      if (!failedAtEndpoint(reading, endpoint)) {
        conclude(reading, endpoint, isVital);
        return reading;
      }
      endpoints.failed(endpoint);
      first ??= reading;
    }
    if (!first) throw new Error('no endpoint available');
    if (first.endpointFailure) events.onFailure(first.endpointFailure, candidates);
    return first;
  }

  /** Returns the current endpoint, followed by its fallbacks. */
  function candidatesFor(nodes: readonly string[]): readonly string[] {
    const [first = ''] = nodes;
    const endpoint = endpoints.for(first);
    return [endpoint, ...endpoints.alternatives(first, endpoint)];
  }

  return {
    async readFact(fact, nodes, { signal, timeoutMs = dialledMs, endpoint } = {}) {
      const read = (one: string): ReturnType<typeof client.readFact<typeof fact>> =>
        client.readFact(fact, nodes, { endpoint: one, timeoutMs, ...(signal ? { signal } : {}) });
      if (endpoint === undefined) return through(candidatesFor(nodes), read);
      // An explicit endpoint gets no failover, and its failure says nothing about the current endpoint.
      const reading = await read(endpoint);
      if (reading.endpointAnswered) conclude(reading, endpoint);
      return reading;
    },
    follow: (nodes, stream) => client.follow({ ...stream, nodes, endpoint: endpoints.for(nodes[0] ?? '') }),
    ask: (node, read) => through(candidatesFor([node]), (endpoint) => read(node, { endpoint, timeoutMs: dialledMs })),
    readFromNodes: (nodes, read, { signal, timeoutMs = dialledMs }) =>
      through(candidatesFor(nodes), (endpoint) => read(nodes, { endpoint, timeoutMs, signal }), false),
  };
}
