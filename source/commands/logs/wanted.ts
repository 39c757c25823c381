import {
  type CompiledLogFilter,
  compileLogFilter,
  compileRegexSearch,
  type SearchPattern,
} from '../../domain/logs/filter.ts';
import { type LogLevel, levelLetters, levelNames, noLevel, parseLogLevel } from '../../domain/logs/level.ts';
import { isRequestLog, isSafeLogName, type LogSource, staticPodNames } from '../../domain/logs/source.ts';
import { parseTimeInput } from '../../domain/logs/times.ts';
import { limitRegexBacktracking } from '../../text/linear-regex.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { usage } from '../usage.ts';
import type { LogsRequest } from './command.ts';

/** The options of `talos-tui logs` after parsing and validation. */
export interface LogsWanted {
  /** These are node names or addresses. An empty list means all nodes. */
  readonly nodes: readonly string[];
  readonly services: readonly string[];
  readonly containers: readonly string[];
  readonly kernel: boolean;
  /** This selects the kernel messages of the previous boot. */
  readonly previous: boolean;
  readonly events: boolean;
  readonly test: CompiledLogFilter;
  /** If set, lines before this time (ms since the epoch) are skipped. */
  readonly since: number | null;
  /** If set, lines after this time are skipped. */
  readonly until: number | null;
  /** The number of final lines to print from each log, or null if `--tail` was not given. */
  readonly tail: number | null;
  readonly follow: boolean;
  /** If true, lines are printed unformatted, even on a terminal. */
  readonly raw: boolean;
}

/** Requests to machined's API are noise on a terminal, so they are hidden unless the user is searching. */
export const requestsHidden = (
  kind: 'json' | 'raw' | 'columns',
  { test }: LogsWanted,
  sources: readonly LogSource[],
): boolean => kind === 'columns' && test.scan === null && sources.some(isRequestLog);

/** Returns true if `--tail` counts only matching lines. talosctl cannot do that, so the whole log is read. */
export const isTailFiltered = ({ tail, test, until }: LogsWanted): boolean =>
  tail !== null && tail > 0 && (test.scan !== null || test.level !== noLevel || until !== null);

function checkName(what: string, name: string): void {
  if (!isSafeLogName(name)) throw usage(`${JSON.stringify(sanitizeLine(name))} is not a ${what}`);
}

function parseGrepOption(grep: string | null): SearchPattern | null {
  if (grep === null) return null;
  limitRegexBacktracking();
  const read = compileRegexSearch(grep);
  if ('problem' in read) throw usage(`--grep: ${read.problem}`);
  return read;
}

/** Accepts level names as logs write them, and the single letters shown at the start of lines. */
function levelFrom(text: string | null): LogLevel {
  if (text === null) return noLevel;
  const letters: readonly string[] = levelLetters;
  const letter = letters.indexOf(text.toUpperCase());
  const level = letter > 0 ? (letter as LogLevel) : parseLogLevel(text);
  if (level !== noLevel) return level;
  const known = levelNames.slice(1).join(', ');
  throw usage(`--level ${JSON.stringify(sanitizeLine(text))}; use ${known}`);
}

const times = '10m, 2h30m, 1d (ago), 04:20, 2026-11-23 04:20';
/** Matches spelled-out units, as in "10min" or "2 hours". Their first letter is the short unit. */
const longUnit = /(?<=\d) ?(days?|hours?|hrs?|minutes?|mins?|seconds?|secs?)(?![a-z])/gi;

/** Returns the time in ms since the epoch. @throws AppError `configuration` if the text is not a time */
export function timeFrom(option: string, text: string | null, now: number): number | null {
  if (text === null) return null;
  const time = parseTimeInput(
    text.replace(longUnit, (unit) => unit.trim().charAt(0).toLowerCase()),
    now,
  );
  if (typeof time === 'number') return time;
  throw usage(`${option}: ${JSON.stringify(sanitizeLine(text))} is not a time; use e.g. ${times}`);
}

function spanFrom({ since, until, follow }: LogsRequest, now: number): Pick<LogsWanted, 'since' | 'until'> {
  if (until !== null && follow) throw usage('--until does not work with --follow');
  const span = { since: timeFrom('--since', since, now), until: timeFrom('--until', until, now) };
  if (span.since === null || span.until === null || span.since <= span.until) return span;
  throw usage('--since must be earlier than --until');
}

function checkPrevious({ previous, follow, services, containers, events }: LogsRequest): void {
  if (!previous) return;
  if (follow) throw usage('--previous does not work with --follow');
  if (services.length > 0 || containers.length > 0 || events) {
    throw usage('--previous prints only kernel messages; omit --service, --container and --events');
  }
}

function tailFrom(text: string | null, follow: boolean): number | null {
  if (text === null) return null;
  if (!/^\d{1,9}$/.test(text)) throw usage('--tail needs a number of lines');
  if (Number(text) === 0 && !follow) throw usage('--tail 0 prints nothing without --follow');
  return Number(text);
}

/**
 * @param now - the time that durations count back from, in ms since the epoch
 * @throws AppError `configuration` for an invalid option
 */
export function readWanted(typed: LogsRequest, now: number): LogsWanted {
  checkPrevious(typed);
  for (const name of typed.nodes) checkName('node', name);
  for (const name of typed.services) checkName('service', name);
  for (const name of typed.containers) checkName('container', name);
  const [pods, services] = [true, false].map((isPod) =>
    typed.services.filter((name) => staticPodNames.includes(name) === isPod),
  );
  return {
    nodes: typed.nodes,
    services: [...new Set(services)],
    containers: [...new Set([...typed.containers, ...(pods ?? [])])],
    // `--dmesg --previous` names one log.
    kernel: typed.kernel && !typed.previous,
    previous: typed.previous,
    events: typed.events,
    test: compileLogFilter({ include: [], exclude: [], level: levelFrom(typed.level) }, parseGrepOption(typed.grep)),
    ...spanFrom(typed, now),
    tail: tailFrom(typed.tail, typed.follow),
    follow: typed.follow,
    raw: typed.raw,
  };
}
