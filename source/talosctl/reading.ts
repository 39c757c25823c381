import type { Failure } from '../domain/failure.ts';
import type { ResourceReader } from './parse/resources.ts';
import { type Parser, resourceParser } from './parsers.ts';

/** A failure of one node in one reading. */
export interface NodeFailure extends Failure {
  /** True when the node could not be reached. */
  readonly connection: boolean;
  /** True when the node itself answered with this error. */
  readonly answered: boolean;
}

/** A failure of the endpoint, so that nothing is known of the nodes behind it. */
export interface EndpointFailure extends NodeFailure {
  /** False where the text does not tell the endpoint from a node (both are host names). */
  readonly certain: boolean;
}

/** The result of reading one kind of value, by node. Every requested node is in exactly one of the maps. */
export interface Reading<T> {
  readonly values: ReadonlyMap<string, T>;
  readonly errors: ReadonlyMap<string, NodeFailure>;
  /** Set when the endpoint itself failed, so that nothing is known of the nodes. */
  readonly endpointFailure: EndpointFailure | null;
  /** True when something came through the endpoint, be it only an error about a node behind it. */
  readonly endpointAnswered: boolean;
  readonly durationMs: number;
}

/** How a reading is made. */
export interface Via {
  readonly endpoint: string;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Two readings of different nodes as one; the later wins where both speak of a node. */
export function merge<T>(a: Reading<T>, b: Reading<T>): Reading<T> {
  return {
    values: new Map([...a.values, ...b.values]),
    errors: new Map([...a.errors].concat([...b.errors]).filter(([node]) => !b.values.has(node))),
    endpointFailure: b.endpointFailure ?? a.endpointFailure,
    endpointAnswered: a.endpointAnswered || b.endpointAnswered,
    durationMs: a.durationMs + b.durationMs,
  };
}

/**
 * One kind of reading: the command and its parser.
 * `fan` is how talosctl asks several nodes: `proxied` (one call, the endpoint asks them all at once, good
 * answers come whatever the others do) or `sequential` (`get`: one after another, and nothing at all when
 * the first is down; docs/dev/talos.md, "Reading").
 */
export interface Reader<T> {
  readonly command: readonly string[];
  readonly fan: 'proxied' | 'sequential';
  readonly parse: Parser<T>;
  /** For an answer that may name no node: nodes of which this is the same will most likely give the same one. */
  readonly sameWhere?: Reader<string>;
}

export function resource<T>(
  type: string,
  read: ResourceReader<T>,
  absent: 'null-when-none' | 'required' = 'required',
): Reader<T> {
  return {
    command: ['get', type, '-o', 'json'],
    fan: 'sequential',
    parse: resourceParser(read, absent),
  };
}

export function proxied<T>(command: readonly string[], parse: Parser<T>): Reader<T> {
  return { command, fan: 'proxied', parse };
}
