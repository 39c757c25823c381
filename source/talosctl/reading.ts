import type { Failure } from '../domain/base/failure.ts';
import { AppError } from '../text/errors.ts';
import type { ResourceReader } from './parse/resources.ts';
import { createResourceParser, createTextParser, type OutputParser } from './parsers.ts';
import type { CallResult, QueueOptions, RunnerCall } from './runner.ts';
import { toUnstartedResult } from './runner.ts';

export interface NodeFailure extends Failure {
  /** True if the node could not be reached. */
  readonly connection: boolean;
  /** True if the node itself responded with this error. */
  readonly isFromNode: boolean;
}

export interface EndpointFailure extends NodeFailure {
  /** False if the error text could refer to either the endpoint or a node (both are host names). */
  readonly certain: boolean;
}

/** The result of reading one kind of value, by node. Every requested node is in exactly one of the maps. */
export interface Reading<T> {
  readonly values: ReadonlyMap<string, T>;
  readonly errors: ReadonlyMap<string, NodeFailure>;
  /** Set if the endpoint itself failed, in which case nothing is known about the nodes. */
  readonly endpointFailure: EndpointFailure | null;
  /** True if any response came through the endpoint, even just an error about a node behind it. */
  readonly endpointAnswered: boolean;
  readonly durationMs: number;
  /** When it was requested, if it is a kept response. */
  readonly keptAt?: number;
  /** The times of the results that arrived before they were asked for here, in ms since the epoch. */
  readonly receivedAt?: ReadonlyMap<string, number>;
}

export interface RequestOptions extends QueueOptions {
  readonly endpoint: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Combines readings of different nodes. If both cover a node, the second one wins. */
export function mergeReadings<T>(a: Reading<T>, b: Reading<T>): Reading<T> {
  return {
    values: new Map([...a.values, ...b.values]),
    errors: new Map([...a.errors].concat([...b.errors]).filter(([node]) => !b.values.has(node))),
    endpointFailure: b.endpointFailure ?? a.endpointFailure,
    endpointAnswered: a.endpointAnswered || b.endpointAnswered,
    durationMs: a.durationMs + b.durationMs,
  };
}

/**
 * A talosctl command and the parser of its output. With several nodes, a `proxiedReader` command is one call that the
 * endpoint forwards to all of them at once, so healthy nodes respond even if others fail. A `sequential` one (`get`)
 * queries them in turn and prints nothing if the first is down (docs/dev/talos.md, "Reading").
 */
export interface Reader<T> {
  readonly command: readonly string[];
  readonly fanOut: 'proxied' | 'sequential';
  readonly parse: OutputParser<T>;
  /** If the main output names no node, this reader is used to group the nodes that probably have the same output. */
  readonly groupingReader?: Reader<string>;
  /** Finds the value of such a group in the main output. If it returns null, the group is read again. */
  readonly findGroupValue?: (stdout: string, groupText: string, size: number) => T | null;
}

export function resourceReader<T>(
  type: string,
  read: ResourceReader<T>,
  absent: 'null-when-none' | 'required' = 'required',
): Reader<T> {
  return {
    command: ['get', type, '-o', 'json'],
    fanOut: 'sequential',
    parse: createResourceParser(read, absent),
  };
}

export function proxiedReader<T>(command: readonly string[], parse: OutputParser<T>): Reader<T> {
  return { command, fanOut: 'proxied', parse };
}

/** Reading a file takes one node at a time, and needs os:admin. */
export const fileReader = <T>(path: string, parse: (text: string) => T): Reader<T> =>
  proxiedReader(['read', path], createTextParser(parse));

export interface ClientOptions {
  run(call: RunnerCall): Promise<CallResult>;
  read<T>(reader: Reader<T>, requested: readonly string[], via: RequestOptions): Promise<Reading<T>>;
}

export function isConnectionTimeout(error: NodeFailure): boolean {
  return error.kind === 'timeout' && error.connection;
}

export function isUnreachableError(error: NodeFailure): boolean {
  return error.connection || error.kind === 'talosctl-missing' || error.kind === 'jump-host';
}

/**
 * Returns whether this error from a machine status read means that the node did not respond. A permission error
 * or an unparsable reply counts as a response.
 */
export function isNoResponseError(error: NodeFailure): boolean {
  return !error.isFromNode && error.kind !== 'parse';
}

export const readEachSeparately = async <T>(
  nodes: readonly string[],
  read: (node: string) => Promise<Reading<T>>,
): Promise<Reading<T>> => (await Promise.all(nodes.map((node) => read(node)))).reduce(mergeReadings);

/** A call that is refused before it starts, e.g. for an invalid address, becomes an ordinary failure. */
export function toRefusedResponse(error: unknown): CallResult {
  if (!(error instanceof AppError)) throw error;
  return toUnstartedResult(error.toFailure());
}
