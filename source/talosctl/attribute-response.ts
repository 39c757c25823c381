import { isIpAddress, toCanonicalHost } from '../domain/base/address.ts';
import type { Failure } from '../domain/base/failure.ts';
import { type ClassifiedFailure, type ErrorReport, parseErrorReport } from './failures.ts';
import { quoteOutput } from './parse/quote-output.ts';
import type { ParsedOutput } from './parsers.ts';
import type { EndpointFailure, NodeFailure, Reader, Reading } from './reading.ts';
import type { CallResult } from './runner.ts';

type ResponseReader<T> = Pick<Reader<T>, 'fanOut' | 'parse'>;

/**
 * Finds a failure of the endpoint itself: it could not be reached, or the handshake failed (which names no address). If
 * endpoint and node are both host names, an IP address in an error may belong to either.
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
    const isNameFailure = failure.kind === 'name' && isUnnamed;
    if (isNameFailure && isIpAddress(host)) continue;
    // An error that names no node may still be a node's: a failed handshake (booting or reset) or an unknown name.
    const mayBePassedOn = [...nodes].some(
      (node) => node !== host && (failure.handshake || (isNameFailure && !isIpAddress(node))),
    );
    const certain = (isUnnamed && !mayBePassedOn) || failure.dialled === host;
    const possible = isUnnamed || certain || (!isIpAddress(host) && !nodes.has(failure.dialled ?? ''));
    if (possible) return { ...toPlainFailure(failure), connection: true, isFromNode: false, certain };
  }
  return null;
}

/** Returns the nodes that the response does not cover, because they failed or were never reached. */
function findUnansweredNodes(
  report: ErrorReport,
  response: CallResult,
  requested: readonly string[],
  endpoint: string,
  fan: 'proxied' | 'sequential',
): ReadonlySet<string> {
  if (response.failure || report.hasVersionCheckFailed) return new Set(requested);
  const named = new Set(report.byNode.keys());
  if (response.exitCode === 0) return named;
  // talosctl failed without a message, so any node may be missing.
  if (named.size === 0 && report.unnamed.length === 0) return new Set(requested);
  for (const failure of report.unnamed) {
    const node = requested.find((name) => toCanonicalHost(name) === failure.dialled);
    // An error without a node may affect any of them, and `get` stops if the first node is down.
    if (!node || (fan === 'sequential' && node === requested[0])) return new Set(requested);
    // A proxied call only warns of single nodes. If it fails without output, the node was its endpoint.
    const isEndpoint = fan === 'proxied' || failure.dialled === toCanonicalHost(endpoint);
    if (isEndpoint && response.stdout === '') return new Set(requested);
    named.add(node);
  }
  return named;
}

function createParseFailure(message: string): NodeFailure {
  return {
    kind: 'parse',
    message,
    hint: 'check that this talosctl is version 1.6 or newer',
    connection: false,
    isFromNode: false,
  };
}

/** A timeout does not count as a response, even if a server reported it. */
function fromClassifiedFailure(failure: ClassifiedFailure): NodeFailure {
  const isFromNode = failure.remote && !failure.connection && failure.kind !== 'timeout';
  return { ...toPlainFailure(failure), connection: failure.connection, isFromNode };
}

function toNodeFailure(failure: Failure): NodeFailure {
  const connection = failure.kind === 'timeout' || failure.kind === 'certificate-expired';
  return { ...toPlainFailure(failure), connection, isFromNode: false };
}

function toPlainFailure({ kind, message, hint }: Failure): Failure {
  return { kind, message, hint };
}

function getNodeError(
  node: string,
  report: ErrorReport,
  response: CallResult,
  parsed: ParsedOutput<unknown>,
): NodeFailure {
  const own =
    report.byNode.get(node) ??
    report.unnamed.find((failure) => failure.dialled !== null && failure.dialled === toCanonicalHost(node));
  if (own) return fromClassifiedFailure(own);
  if (response.failure) return toNodeFailure(response.failure);
  const unreadable = parsed.unreadable.get(node);
  if (unreadable !== undefined) return createParseFailure(`the response cannot be read (${unreadable})`);
  const [any] = report.unnamed;
  if (any && response.exitCode !== 0) return fromClassifiedFailure(any);
  return createParseFailure(
    parsed.garbage
      ? `talosctl printed unreadable output, starting with ${quoteOutput(response.stdout)}`
      : 'talosctl printed nothing about it',
  );
}

export interface PerNodeResponse<T> {
  readonly reading: Reading<T>;
  /** True if the output contains data that names no node. */
  readonly unnamed: boolean;
  /** talosctl never tried these nodes, because another one failed first. */
  readonly skipped: readonly string[];
}

/** `get` gives up if its first node is unreachable. talosctl 1.14 gives up if any node is unreachable. */
function findSkippedNodes<T>(
  { byNode, hasVersionCheckFailed }: ErrorReport,
  { failure }: CallResult,
  requested: readonly string[],
  { values, errors }: Pick<Reading<T>, 'values' | 'errors'>,
  fan: 'proxied' | 'sequential',
): readonly string[] {
  if (values.size > 0 || failure !== null) return [];
  if (hasVersionCheckFailed) return requested.filter((node) => !byNode.has(node));
  const [first = '', ...rest] = requested;
  return fan === 'sequential' && errors.get(first)?.connection ? rest : [];
}

/** Assigns every requested node its value or its error. `now` is the response time, in ms since the epoch. */
export function splitResponseByNode<T>(
  response: CallResult,
  requested: readonly string[],
  endpoint: string,
  reader: ResponseReader<T>,
  now: number,
): PerNodeResponse<T> {
  const report = parseErrorReport(response.stderr);
  const silent = findUnansweredNodes(report, response, requested, endpoint, reader.fanOut);
  const parsed = reader.parse(response.stdout, requested, (node) => !silent.has(node), now);
  const missing = requested.filter((node) => !parsed.values.has(node));
  // The endpoint is not to blame for errors that it relayed, or that affect only some of the nodes.
  const passedOn = report.byNode.size + report.unnamed.length - report.endpointCandidates.length;
  const isForAllNodes = report.unnamed.length > 0 || report.byNode.size === requested.length;
  const failedWhole = parsed.values.size === 0 && passedOn === 0 && isForAllNodes && response.exitCode !== 0;
  const endpointFailure = failedWhole ? findEndpointFailure(report.endpointCandidates, endpoint, requested) : null;
  const errors = new Map(
    missing.map((node) => [node, endpointFailure ?? getNodeError(node, report, response, parsed)]),
  );
  const hasRemoteError = passedOn > 0 || report.endpointCandidates.some(({ remote }) => remote);
  const skipped =
    endpointFailure === null
      ? findSkippedNodes(report, response, requested, { values: parsed.values, errors }, reader.fanOut)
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
