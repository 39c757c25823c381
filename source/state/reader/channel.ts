import type { Failure, FailureKind } from '../../domain/base/failure.ts';
import type { FactName, FactValues } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { printsOnlyNodeOutput } from '../../talosctl/commands.ts';
import type { Reading, RequestOptions } from '../../talosctl/reading.ts';
import type { QueueOptions, StreamCall, StreamResult } from '../../talosctl/runner.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import type { CallBudget } from './budget.ts';
import { type EndpointSelector, endpointTrustWindowMs } from './endpoints.ts';

/** These failures happen on this machine, before anything is sent. */
const localFailureKinds: readonly FailureKind[] = [
  'talosctl-missing',
  'certificate-expired',
  'jump-host',
  'configuration',
  'other',
];

/** Reads from nodes through whichever endpoint works. */
export interface FailoverChannel {
  /** Unless `isShared`, this uses the current endpoint, because a probe must not depend on a third machine. */
  readFact<K extends FactName>(
    fact: K,
    nodes: readonly string[],
    options?: Partial<RequestOptions> & { readonly isShared?: boolean },
  ): Promise<Reading<FactValues[K]>>;
  /** Runs any other read on one node. */
  request<T>(node: string, read: (node: string, via: RequestOptions) => Promise<Reading<T>>): Promise<Reading<T>>;
  /** Runs a read on several nodes in one call, with a timeout. A routine read waits for its turn in the budget. */
  readFromNodes<T>(
    nodes: readonly string[],
    read: (nodes: readonly string[], via: RequestOptions) => Promise<Reading<T>>,
    options: QueueOptions & { readonly signal: AbortSignal; readonly timeoutMs?: number | undefined },
  ): Promise<Reading<T>>;
  follow(nodes: readonly string[], stream: StreamRequest): Promise<StreamResult>;
}

/** A long-running command (`events`, `logs -f`), with its output handlers and abort signal. */
export type StreamRequest = Pick<
  StreamCall,
  'command' | 'signal' | 'onBytes' | 'onErrors' | 'onWait' | 'onStart' | 'canRestart'
>;

export interface ChannelCallbacks {
  onAnswer(reading: Reading<unknown>): void;
  /** A stream has delivered something from a node. */
  onOutput?(): void;
  /** Names an endpoint that takes this read off the current one. */
  share?(nodes: readonly string[]): string | undefined;
  readonly awaitTurn?: CallBudget['awaitTurn'];
  /** Called if none of the tried endpoints responds. An empty list means that talosctl itself failed. */
  onFailure(failure: Failure, tried: readonly string[]): void;
}

/** Adds failover to the client: if an endpoint fails, the read is repeated through the next one. */
export function createFailoverChannel(
  client: TalosClient,
  endpoints: EndpointSelector,
  events: ChannelCallbacks,
): FailoverChannel {
  /** `isRequired` is false for optional reads, whose failure is not reported as a general failure of talosctl. */
  function recordOutcome<T>(reading: Reading<T>, endpoint: string, isRequired = true): void {
    if (reading.endpointAnswered) {
      endpoints.recordResponse(endpoint, Date.now());
      events.onAnswer(reading);
      return;
    }
    // Neither a node nor an endpoint responded, so talosctl itself failed here.
    const local = [...reading.errors.values()].find((error) => localFailureKinds.includes(error.kind));
    if (local && isRequired) events.onFailure(local, []);
  }

  /** Returns whether the endpoint itself appears to have failed, rather than a node behind it. */
  function isEndpointFailure<T>({ endpointFailure }: Reading<T>, endpoint: string): boolean {
    if (!endpointFailure) return false;
    return endpointFailure.certain || !endpoints.answeredSince(endpoint, Date.now() - endpointTrustWindowMs);
  }

  /** Returns the reading from the first endpoint that works, or the first endpoint's reading if all fail. */
  async function readWithFailover<T>(
    candidates: readonly string[],
    read: (endpoint: string) => Promise<Reading<T>>,
    isRequired = true,
  ): Promise<Reading<T>> {
    let first: Reading<T> | null = null;
    for (const endpoint of candidates) {
      const reading = await read(endpoint);
      if (!isEndpointFailure(reading, endpoint)) {
        recordOutcome(reading, endpoint, isRequired);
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
  function listCandidateEndpoints(nodes: readonly string[]): readonly string[] {
    const [first = ''] = nodes;
    const endpoint = endpoints.for(first);
    return [endpoint, ...endpoints.alternatives(first, endpoint)];
  }

  /** If the endpoint that shares the load may have failed, the current one decides whether a node has. */
  async function readShared<T>(
    nodes: readonly string[],
    read: (endpoint: string) => Promise<Reading<T>>,
    isRequired = true,
  ): Promise<Reading<T>> {
    const shared = events.share?.(nodes);
    if (shared !== undefined && shared !== endpoints.for(nodes[0] ?? '')) {
      const reading = await read(shared);
      if (!reading.endpointFailure) {
        recordOutcome(reading, shared, isRequired);
        return reading;
      }
      endpoints.doubt(shared);
    }
    return readWithFailover(listCandidateEndpoints(nodes), read, isRequired);
  }

  return {
    async readFact(fact, nodes, { timeoutMs = defaultCallTimeoutMs, isShared, endpoint, ...options } = {}) {
      const read = (target: string): ReturnType<typeof client.read<typeof fact>> =>
        client.read(fact, nodes, { endpoint: target, timeoutMs, ...options });
      if (isShared) return readShared(nodes, read);
      if (endpoint === undefined) return readWithFailover(listCandidateEndpoints(nodes), read);
      // A caller-chosen endpoint gets no failover, and its failure says nothing about the endpoint in use.
      const reading = await read(endpoint);
      if (reading.endpointAnswered) recordOutcome(reading, endpoint);
      return reading;
    },
    follow: (nodes, stream) =>
      client.follow({
        ...stream,
        nodes,
        endpoint: endpoints.for(nodes[0] ?? ''),
        onBytes(chunk) {
          if (printsOnlyNodeOutput(stream.command)) events.onOutput?.();
          stream.onBytes(chunk);
        },
      }),
    request: (node, read) =>
      readShared([node], (endpoint) => read(node, { endpoint, timeoutMs: defaultCallTimeoutMs })),
    async readFromNodes(nodes, read, { timeoutMs = defaultCallTimeoutMs, ...options }) {
      const { priority, signal } = options;
      if (priority === 'health' || priority === 'background') await events.awaitTurn?.(priority, signal);
      const readVia = (endpoint: string) => read(nodes, { endpoint, timeoutMs, ...options });
      // A long call, such as a pull, is not repeated on a mere doubt.
      if (timeoutMs > defaultCallTimeoutMs) return readWithFailover(listCandidateEndpoints(nodes), readVia, false);
      return readShared(nodes, readVia, false);
    },
  };
}
