import { toCanonicalHost } from '../../domain/base/address.ts';
import type { Failure } from '../../domain/base/failure.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { type ClassifiedFailure, parseErrorReport } from '../../talosctl/failures.ts';
import type { StreamResult } from '../../talosctl/runner.ts';

export interface LogInterruption {
  /** One sentence that says what failed and what happens next. */
  readonly error: string;
  /** True if retrying soon is pointless, because nothing is broken. */
  readonly slow: boolean;
}

/** As recorded, Talos gives this error for a service that does not exist or has logged nothing since boot. */
export function isNoLogMessage(message: string): boolean {
  return /was not registered/.test(message);
}

/** Talos' errors for a container or a file that the kubelet has removed (internal/pkg/containers, pkg/follow). */
const containerGonePattern = /container .* not found|\.log: no such file or directory|file was removed while watching/;

export const isContainerGone = ({ stderr }: StreamResult): boolean => containerGonePattern.test(stderr);

/** This error was recorded during upgrades, as `error reading from server: EOF`. */
const brokenConnectionPattern = /error reading from server: (?:EOF|read tcp)|unexpected EOF/;

const signalNoticePattern = /^Signal received/;

function toLogInterruption(
  failure: Failure | ClassifiedFailure | null,
  { address, kind, name }: LogSource,
): LogInterruption {
  if (!failure) return { error: 'the log has ended; trying again', slow: false };
  if (isNoLogMessage(failure.message)) {
    return { error: `${name} has no log yet; retrying from time to time`, slow: true };
  }
  if (failure.kind === 'permission') {
    const permission = kind === 'events' ? 'receive events' : 'read logs';
    return {
      error: `the role of this talosconfig is not allowed to ${permission} (${failure.message})`,
      slow: true,
    };
  }
  if (failure.kind === 'jump-host' && failure.hint !== null)
    return { error: `${failure.message}; ${failure.hint}`, slow: false };
  if (brokenConnectionPattern.test(failure.message))
    return { error: 'the stream was interrupted; reconnecting', slow: false };
  const connection = 'connection' in failure && failure.connection;
  if (!connection) return { error: `${failure.message}; trying again`, slow: false };
  return { error: `no response from ${failure.dialled ?? address}; trying again`, slow: false };
}

/** With several nodes, an error identifies its node only by the dialled address (see the node-down recording). */
function isFailureOfSource({ address }: LogSource, failure: ClassifiedFailure): boolean {
  return failure.dialled !== null && failure.dialled === toCanonicalHost(address);
}

/** A followed log never ends by itself, so any end is an interruption. Returns null if talos-tui stopped it. */
export function explainLogStreamEnd({ stderr, failure }: StreamResult, source: LogSource): LogInterruption | null {
  if (failure?.kind === 'cancelled') return null;
  const { byNode, unnamed } = parseErrorReport(stderr);
  const own =
    byNode.get(source.address) ?? unnamed.find((classifiedFailure) => isFailureOfSource(source, classifiedFailure));
  return toLogInterruption(failure ?? own ?? byNode.values().next().value ?? unnamed[0] ?? null, source);
}

/** An error that a running process reports about one of its nodes, which it may not name. */
export interface NodeLogError {
  readonly appliesTo: (source: LogSource) => boolean;
  readonly isNamed: boolean;
  readonly toInterruption: (source: LogSource) => LogInterruption;
}

/** Parses one line of a process's standard error. Returns null if the line is not about a node. */
export function parseNodeLogError(line: string, sources: readonly LogSource[]): NodeLogError | null {
  if (signalNoticePattern.test(line)) return null;
  const { byNode, unnamed } = parseErrorReport(line);
  const [named] = byNode;
  const failure = named?.[1] ?? unnamed[0];
  if (!failure) return null;
  const appliesTo = (source: LogSource): boolean => source.address === named?.[0] || isFailureOfSource(source, failure);
  return {
    appliesTo,
    isNamed: sources.some(appliesTo),
    toInterruption: (source) => toLogInterruption(failure, source),
  };
}
