import { parseLabelSelector } from '../../domain/kubernetes/parse-selector.ts';
import { type ContainerSelection, parseSelection } from '../../domain/logs/container-selection.ts';
import { maxEntryLines } from '../../domain/logs/entry-grouper.ts';
import {
  type CompiledLogFilter,
  compileLogFilter,
  compileRegexSearch,
  parseAroundCount,
  type SearchPattern,
} from '../../domain/logs/filter.ts';
import { type LogLevel, levelLetters, levelNames, noLevel, parseLogLevel } from '../../domain/logs/level.ts';
import { type PatternOrder, patternOrders } from '../../domain/logs/pattern-order.ts';
import { isRequestLog, isSafeLogName, type LogSource, staticPodNames } from '../../domain/logs/source.ts';
import { parseTimeInput } from '../../domain/logs/times.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { usageError } from '../usage.ts';
import type { LogsRequest } from './command.ts';

export interface PatternsQuery {
  readonly order: PatternOrder;
  readonly newSince: 'boot' | number | null;
}

/** The options of `talos-tui logs` after parsing and validation. */
export interface LogsQuery {
  /** Node names or addresses. An empty list means all nodes. */
  readonly nodes: readonly string[];
  readonly services: readonly string[];
  /** The containers' names, as they were typed. */
  readonly containers: readonly string[];
  /** What those names and `--selector` stand for. */
  readonly selections: readonly ContainerSelection[];
  /** Selects all of each node's logs but those of its containers. */
  readonly all: boolean;
  readonly kernel: boolean;
  /** This selects the kernel messages of the previous boot. */
  readonly previous: boolean;
  /** Selects the containers that have exited instead of those that run. */
  readonly isExited: boolean;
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
  /** If set, patterns are printed instead of lines. */
  readonly patterns: PatternsQuery | null;
}

/** Requests to machined's API are noise on a terminal, so they are hidden unless the user is searching. */
export const shouldHideApiRequests = (
  kind: 'json' | 'raw' | 'columns',
  { test }: LogsQuery,
  sources: readonly LogSource[],
): boolean => kind === 'columns' && test.scan === null && sources.some(isRequestLog);

/** Returns true if `--tail` counts only matching lines. talosctl cannot do that, so the whole log is read. */
export const isTailFiltered = ({ tail, test, since, until }: LogsQuery): boolean =>
  tail !== null &&
  tail > 0 &&
  (test.scan !== null || test.exclude.length > 0 || test.level !== noLevel || (since ?? until) !== null);

/** A container's tail may begin inside a trace or a long line, so this many more lines are read. */
export const countSpareLines = (query: LogsQuery): number =>
  query.tail && query.selections.length > 0 && !isTailFiltered(query) ? maxEntryLines : 0;

function assertUsableName(what: string, name: string): void {
  if (!isSafeLogName(name)) throw usageError(`${JSON.stringify(sanitizeLine(name))} is not a ${what}`);
}

/** A selector narrows each `-k`. Without any, it applies to all pods. */
function parseContainerOptions({ containers, selector: text }: LogsRequest): readonly ContainerSelection[] {
  const names = [...new Set(containers)];
  if (text === undefined) return names.map(parseSelection);
  const selector = parseLabelSelector(text);
  if ('problem' in selector) {
    const hint = "write it as for kubectl, e.g. -l 'app=web,tier!=db,env in (test,prod),!canary'";
    throw usageError(`--selector: ${sanitizeLine(selector.problem)}`, hint);
  }
  const labels = { text: sanitizeLine(text), selector };
  return (names.length > 0 ? names : ['']).map((name) => ({ ...parseSelection(name), labels }));
}

function parseRegexOption(option: string, text: string): SearchPattern {
  const read = compileRegexSearch(text);
  if ('problem' in read) throw usageError(`${option}: ${read.problem}`);
  return read;
}

function parseExcludeOption({ exclude = [] }: LogsRequest): readonly SearchPattern[] {
  if (exclude.includes('')) throw usageError('--exclude is empty, which would leave out every line');
  return exclude.map((text) => parseRegexOption('--exclude', text));
}

/** Accepts level names as logs write them, and the single letters shown at the start of lines. */
function parseLevelOption(text: string | null): LogLevel {
  if (text === null) return noLevel;
  const letters: readonly string[] = levelLetters;
  const letter = letters.indexOf(text.toUpperCase());
  const level = letter > 0 ? (letter as LogLevel) : parseLogLevel(text);
  if (level !== noLevel) return level;
  const known = levelNames.slice(1).join(', ');
  throw usageError(`--level ${JSON.stringify(sanitizeLine(text))}; use ${known}`);
}

const timeExamplesText = '10m, 2h30m, 1d (ago), 04:20, 2026-11-23 04:20';
/** Matches spelled-out units, as in "10min" or "2 hours". Their first letter is the short unit. */
const longTimeUnitPattern = /(?<=\d) ?(days?|hours?|hrs?|minutes?|mins?|seconds?|secs?)(?![a-z])/gi;

/** Returns the time in ms since the epoch. @throws AppError `configuration` if the text is not a time */
export function parseTimeOption(option: string, text: string | null, now: number): number | null {
  if (text === null) return null;
  const time = parseTimeInput(
    text.replace(longTimeUnitPattern, (unit) => unit.trim().charAt(0).toLowerCase()),
    now,
  );
  if (typeof time === 'number') return time;
  throw usageError(`${option}: ${JSON.stringify(sanitizeLine(text))} is not a time; use e.g. ${timeExamplesText}`);
}

function parseTimeRange({ since, until, follow }: LogsRequest, now: number): Pick<LogsQuery, 'since' | 'until'> {
  if (until !== null && follow) throw usageError('--until does not work with --follow');
  const span = { since: parseTimeOption('--since', since, now), until: parseTimeOption('--until', until, now) };
  if (span.since === null || span.until === null || span.since <= span.until) return span;
  throw usageError('--since must be earlier than --until');
}

function validatePreviousOption({ previous, follow, services, events, all }: LogsRequest): void {
  if (!previous) return;
  if (all) throw usageError('--previous does not work with --all; use --since to go back further');
  if (follow) throw usageError('--previous does not work with --follow');
  if (services.length > 0 || events) {
    throw usageError('--previous prints only kernel messages or a container’s log; omit --service and --events');
  }
}

function parseTailOption(text: string | null, follow: boolean): number | null {
  if (text === null) return null;
  if (!/^\d{1,9}$/.test(text)) throw usageError('--tail needs a number of lines');
  if (Number(text) === 0 && !follow) throw usageError('--tail 0 prints nothing without --follow');
  return Number(text);
}

function parseAroundOption({ around: text, grep, level, patterns }: LogsRequest): { around?: number } {
  if (text === undefined) return {};
  const around = parseAroundCount(text);
  if (around === null) throw usageError('--around needs a number of lines, up to 999');
  if (patterns || (grep ?? level) === null) throw usageError('--around needs --grep or --level, without --patterns');
  return { around };
}

function parsePatternOptions(typed: LogsRequest, now: number): PatternsQuery | null {
  const { sort, newSince } = typed;
  if (!typed.patterns) {
    if (sort === null && newSince === null) return null;
    throw usageError(`${sort === null ? '--new-since' : '--sort'} needs --patterns`);
  }
  if (typed.follow) throw usageError('--patterns does not work with --follow');
  const order = patternOrders.find((candidate) => candidate === (sort ?? 'newest'));
  if (!order) throw usageError(`--sort ${JSON.stringify(sanitizeLine(sort ?? ''))}; use ${patternOrders.join(', ')}`);
  if (newSince !== 'boot') return { order, newSince: parseTimeOption('--new-since', newSince, now) };
  if (!typed.kernel || typed.previous) throw usageError('--new-since boot needs --dmesg, without --previous');
  return { order, newSince };
}

/**
 * @param now - the time that durations count back from, in ms since the epoch
 * @throws AppError `configuration` for an invalid option
 */
export function parseLogsQuery(typed: LogsRequest, now: number): LogsQuery {
  validatePreviousOption(typed);
  for (const name of typed.nodes) assertUsableName('node', name);
  for (const name of typed.services) assertUsableName('service', name);
  for (const name of typed.containers) assertUsableName('container', name);
  const [pods, services] = [true, false].map((isPod) =>
    typed.services.filter((name) => staticPodNames.includes(name) === isPod),
  );
  const selections = parseContainerOptions(typed);
  const staticPods = [...new Set(pods).difference(new Set(typed.containers))];
  return {
    nodes: typed.nodes,
    services: [...new Set(services)],
    containers: [...new Set([...typed.containers, ...staticPods])],
    selections: [...selections, ...staticPods.map(parseSelection)],
    // `--dmesg --previous` selects only the previous boot's kernel log, not the current one as well.
    kernel: typed.kernel && !typed.previous,
    isExited: typed.previous,
    previous: (typed.previous && (typed.kernel || selections.length === 0)) || typed.newSince === 'boot',
    events: typed.events,
    all: typed.all === true,
    test: compileLogFilter(
      {
        include: typed.grep === null ? [] : [parseRegexOption('--grep', typed.grep)],
        exclude: parseExcludeOption(typed),
        level: parseLevelOption(typed.level),
        ...parseAroundOption(typed),
      },
      null,
    ),
    ...parseTimeRange(typed, now),
    tail: parseTailOption(typed.tail, typed.follow),
    follow: typed.follow,
    raw: typed.raw,
    patterns: parsePatternOptions(typed, now),
  };
}
