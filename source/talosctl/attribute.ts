import { isAddress, toCanonicalHost } from '../domain/address.ts';
import type { Failure } from '../domain/failure.ts';
import { type ClassifiedFailure, type ErrorReport, readErrors } from './failures.ts';
import { quoteOutput } from './parse/not-understood.ts';
import type { Parsed, Parser } from './parsers.ts';
import type { EndpointFailure, NodeFailure, Reading } from './reading.ts';
import type { CallResult } from './runner.ts';

interface ReaderKind<T> {
  readonly fan: 'proxied' | 'sequential';
  readonly parse: Parser<T>;
}

/**
 * The endpoint is to blame if nothing was read, and either it could not be reached or the handshake failed, in which
 * case no address is named. If endpoint and node are both host names, the address may be either's.
 */
function findEndpointFailure(
  failures: readonly ClassifiedFailure[],
  endpoint: string,
  requested: readonly string[],
): EndpointFailure | null {
  const host = toCanonicalHost(endpoint);
  const nodes = new Set(requested.map(toCanonicalHost));
  for (const failure of failures) {
    if (!failure.connection) continue;
    const isUnnamed = failure.dialled === null;
    const isOfName = failure.kind === 'name' && isUnnamed;
    if (isOfName && isAddress(host)) continue;
    // The endpoint relays two node errors unnamed: a failed handshake (booting or reset), and an unknown name.
    const mayBePassedOn = [...nodes].some(
      (node) => node !== host && (failure.handshake || (isOfName && !isAddress(node))),
    );
    const certain = (isUnnamed && !mayBePassedOn) || failure.dialled === host;
    const possible = isUnnamed || certain || (!isAddress(host) && !nodes.has(failure.dialled ?? ''));
    if (possible) return { ...plain(failure), connection: true, answered: false, certain };
  }
  return null;
}

/** Returns the nodes that the response does not cover, because they failed or were never reached. */
function unanswered(
  report: ErrorReport,
  response: CallResult,
  requested: readonly string[],
  fan: 'proxied' | 'sequential',
): ReadonlySet<string> {
  if (response.failure || report.isNotBegun) return new Set(requested);
  const named = new Set(report.byNode.keys());
  if (response.exitCode === 0) return named;
  // talosctl failed without a message, so any node may be missing.
  if (named.size === 0 && report.unnamed.length === 0) return new Set(requested);
  for (const failure of report.unnamed) {
    const node = requested.find((name) => toCanonicalHost(name) === failure.dialled);
    // An error without a node may affect any of them, and `get` stops if the first node is down.
    if (!node || (fan === 'sequential' && node === requested[0])) return new Set(requested);
    named.add(node);
  }
  return named;
}

function parseFailure(message: string): NodeFailure {
  return {
    kind: 'parse',
    message,
    hint: 'check that this talosctl is version 1.6 or newer',
    connection: false,
    answered: false,
  };
}

/** A timeout does not count as a response, even if a server reported it. */
function ofNode(failure: ClassifiedFailure): NodeFailure {
  const answered = failure.remote && !failure.connection && failure.kind !== 'timeout';
  return { ...plain(failure), connection: failure.connection, answered };
}

function toNodeFailure(failure: Failure): NodeFailure {
  const connection = failure.kind === 'timeout' || failure.kind === 'certificate-expired';
  return { ...plain(failure), connection, answered: false };
}

function plain({ kind, message, hint }: Failure): Failure {
  return { kind, message, hint };
}

function errorOfNode(node: string, report: ErrorReport, response: CallResult, parsed: Parsed<unknown>): NodeFailure {
  const own =
    report.byNode.get(node) ??
    report.unnamed.find((failure) => failure.dialled !== null && failure.dialled === toCanonicalHost(node));
  if (own) return ofNode(own);
  if (response.failure) return toNodeFailure(response.failure);
  const unreadable = parsed.unreadable.get(node);
  if (unreadable !== undefined) return parseFailure(`the response cannot be read (${unreadable})`);
  const [any] = report.unnamed;
  if (any && response.exitCode !== 0) return ofNode(any);
  return parseFailure(
    parsed.garbage
      ? `talosctl printed unreadable output, starting with ${quoteOutput(response.stdout)}`
      : 'talosctl printed nothing about it',
  );
}

export interface Attributed<T> {
  readonly reading: Reading<T>;
  /** This is true if the output contains data that names no node. */
  readonly unnamed: boolean;
  /** talosctl never tried these nodes, because another one failed first. */
  readonly skipped: readonly string[];
}

/** `get` gives up if its first node cannot be reached, and talosctl 1.14 if any node cannot. */
function skippedBy<T>(
  { byNode, isNotBegun }: ErrorReport,
  { failure }: CallResult,
  requested: readonly string[],
  { values, errors }: Pick<Reading<T>, 'values' | 'errors'>,
  fan: 'proxied' | 'sequential',
): readonly string[] {
  if (values.size > 0 || failure !== null) return [];
  if (isNotBegun) return requested.filter((node) => !byNode.has(node));
  const [first = '', ...rest] = requested;
  return fan === 'sequential' && errors.get(first)?.connection ? rest : [];
}

/** Assigns every requested node its value or its error. `now` is the response time, in ms since the epoch. */
export function attribute<T>(
  response: CallResult,
  requested: readonly string[],
  endpoint: string,
  reader: ReaderKind<T>,
  now: number,
): Attributed<T> {
  const report = readErrors(response.stderr);
  const silent = unanswered(report, response, requested, reader.fan);
  const parsed = reader.parse(response.stdout, requested, (node) => !silent.has(node), now);
  const missing = requested.filter((node) => !parsed.values.has(node));
  // The endpoint is not to blame for errors that it relayed, or that affect only some of the nodes.
  const passedOn = report.byNode.size + report.unnamed.length - report.ofEndpoint.length;
  const isOfAll = report.unnamed.length > 0 || report.byNode.size === requested.length;
  const failedWhole = parsed.values.size === 0 && passedOn === 0 && isOfAll && response.exitCode !== 0;
  const endpointFailure = failedWhole ? findEndpointFailure(report.ofEndpoint, endpoint, requested) : null;
  const errors = new Map(missing.map((node) => [node, endpointFailure ?? errorOfNode(node, report, response, parsed)]));
  const hasRemoteError = passedOn > 0 || report.ofEndpoint.some(({ remote }) => remote);
  const skipped =
    endpointFailure === null
      ? skippedBy(report, response, requested, { values: parsed.values, errors }, reader.fan)
      : [];
  return {
    reading: {
      values: parsed.values,
      errors,
      endpointFailure,
      endpointAnswered: parsed.values.size > 0 || (endpointFailure === null && hasRemoteError),
      durationMs: response.durationMs,
    },
    unnamed: parsed.unnamed && missing.length > 0,
    skipped,
  };
}
