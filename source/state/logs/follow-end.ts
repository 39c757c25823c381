import { hostOf } from '../../domain/address.ts';
import type { Failure } from '../../domain/failure.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { type ClassifiedFailure, readErrors } from '../../talosctl/failures.ts';
import type { StreamEnd } from '../../talosctl/runner.ts';

/** Why a log is interrupted. */
export interface FollowTrouble {
  /** What failed and what happens next, as one sentence. */
  readonly error: string;
  /** True if a quick retry is useless, because nothing is broken. */
  readonly slow: boolean;
}

/** Talos' message for a service that has written nothing since the boot, or does not exist (recorded). */
export function saysNoLog(message: string): boolean {
  return /was not registered/.test(message);
}

/** The error of a broken connection (recorded in upgrades: `error reading from server: EOF`). */
const brokenOff = /error reading from server: (?:EOF|read tcp)|unexpected EOF/;

/** What talosctl prints when it is stopped. */
const notice = /^Signal received/;

function troubleOf(failure: Failure | ClassifiedFailure | null, { address, kind, name }: LogSource): FollowTrouble {
  if (!failure) return { error: 'the log has ended; trying again', slow: false };
  if (saysNoLog(failure.message)) {
    return { error: `${name} has no log yet; retrying from time to time`, slow: true };
  }
  if (failure.kind === 'permission') {
    const what = kind === 'events' ? 'receive events' : 'read logs';
    return {
      error: `the role of this talosconfig is not allowed to ${what} (${failure.message})`,
      slow: true,
    };
  }
  if (brokenOff.test(failure.message)) return { error: 'the stream was interrupted; reconnecting', slow: false };
  const connection = 'connection' in failure && failure.connection;
  if (!connection) return { error: `${failure.message}; trying again`, slow: false };
  return { error: `no response from ${failure.dialled ?? address}; trying again`, slow: false };
}

/**
 * With several nodes, the error of one contains its address only in the dial text (recorded in node-down).
 */
function isOf({ address }: LogSource, failure: ClassifiedFailure): boolean {
  return failure.dialled !== null && failure.dialled === hostOf(address);
}

/**
 * What the end of a child means for one of its logs. Following an existing log never ends on its own. Null:
 * we stopped it.
 */
export function describeEnd({ stderr, failure }: StreamEnd, source: LogSource): FollowTrouble | null {
  if (failure?.kind === 'cancelled') return null;
  const { byNode, unnamed } = readErrors(stderr);
  const own = byNode.get(source.address) ?? unnamed.find((one) => isOf(source, one));
  return troubleOf(failure ?? own ?? byNode.values().next().value ?? unnamed[0] ?? null, source);
}

/** What a running child reports about one of its nodes, or about an unknown one. */
export interface NodeTrouble {
  readonly of: (source: LogSource) => boolean;
  readonly isNamed: boolean;
  readonly trouble: (source: LogSource) => FollowTrouble;
}

/** Parses one line of a child's standard error. Null if it is not about a node. */
export function readNodeTrouble(line: string, sources: readonly LogSource[]): NodeTrouble | null {
  if (notice.test(line)) return null;
  const { byNode, unnamed } = readErrors(line);
  const [named] = byNode;
  const failure = named?.[1] ?? unnamed[0];
  if (!failure) return null;
  const of = (source: LogSource): boolean => source.address === named?.[0] || isOf(source, failure);
  return { of, isNamed: sources.some(of), trouble: (source) => troubleOf(failure, source) };
}
