import { formatClockTime } from '../../domain/base/clock-time.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import { isClientSideFailure } from '../../domain/base/failure.ts';
import { getLoadError } from '../../domain/base/loaded.ts';
import type { NodeInventory } from '../../domain/cluster/inventory/inventory.ts';
import { failureThreshold, isUnresponsive, type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { type LogLevel, levelNames } from '../../domain/logs/level.ts';
import { getLogSourceKey } from '../../domain/logs/source.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import type { FollowedLog } from '../../state/logs/track.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import type { LogReader, LogView, ScanProgress, VisibleLogPage } from '../core/log-view.ts';
import { iterateExportPositions, listKeptMarks } from './range.ts';
import { getFollowedLogLabels } from './source-names.ts';
import { describePickedLogs } from './targets.ts';

type NodeNameLookup = (address: string) => string;

/** Returns e.g. "following", or "following, opening m1mac" if some of the logs are not open yet. */
export function describeFollowStatus(sources: readonly FollowedLog[], nodeNames: NodeNameLookup): string {
  const names = getFollowedLogLabels(sources)(nodeNames);
  const describePending = (verb: string, pendingStatus: FollowedLog['status']): string | null => {
    const missing = sources.filter(({ status }) => status === pendingStatus);
    const [first, ...others] = missing;
    if (!first || missing.length === sources.length) return first ? verb : null;
    const name = names.get(getLogSourceKey(first.source))?.text;
    return `${verb} ${others.length === 0 ? name : `${missing.length} of ${sources.length}`}`;
  };
  const isAnyOpen = sources.some(({ status }) => status === 'following');
  return [
    isAnyOpen ? 'following' : null,
    describePending('opening', 'starting'),
    describePending('retrying', 'waiting'),
    describePending('not showing', 'refused'),
  ]
    .filter(Boolean)
    .join(', ');
}

/**
 * Names the logs' nodes that have stopped responding, or returns null. The stream from such a node stays open for many
 * minutes, so nothing else shows that no new lines can arrive.
 */
export function describeSilentNodes(sources: readonly FollowedLog[], { byId }: NodeInventory): string | null {
  const silent = new Set(
    sources.flatMap(({ source, status }) => {
      const node = byId[source.address];
      return status === 'following' && node && node.contact.failures >= failureThreshold ? [node] : [];
    }),
  );
  const [first] = silent;
  if (!first) return null;
  const subject = sources.length === 1 ? '' : silent.size === 1 ? `${nodeName(first)} ` : `${silent.size} nodes `;
  const { error, isCutOff } = first.contact;
  const state = isCutOff || (error && isClientSideFailure(error)) ? 'not read' : 'not responding';
  return `${subject}${state} since ${formatClockTime(first.contact.since ?? 0)}`;
}

export const describeLag = (lag: LogState['lag']): string | null => (lag ? `${formatDuration(lag.ms)} behind` : null);

export const formatLineCount = (value: number): string => value.toLocaleString('en-US');

/** Returns e.g. "12 lines", or "12 lines, 40 % searched" during a search. */
function describeMatchCount({ count: number, progress }: ScanProgress, singular: string, several: string): string {
  const label = `${formatLineCount(number)} ${number === 1 ? singular : several}`;
  return progress < 1 ? `${label}, ${Math.floor(progress * 100)} % searched` : label;
}

export function describeLevelFilter(level: LogLevel): string {
  return level >= 4 ? 'errors' : `${levelNames[level]} and worse`;
}

/** A query loses its end, but only as much of it as the rest of the title needs. */
const maxQueryWidth = 24;
const minQueryWidth = 8;

function describeFilter(view: LogView, passed: ScanProgress | null, queryWidth: number): string | null {
  if (!passed) return null;
  const level = view.level > 0 ? describeLevelFilter(view.level) : '';
  const label = [view.pattern && 'one pattern', truncate(view.filter.trim(), queryWidth), level]
    .filter(Boolean)
    .join(', ');
  return `& ${label}: ${describeMatchCount(passed, 'line', 'lines')}`;
}

function describeSearch(view: LogView, hits: ScanProgress | null, queryWidth: number): string | null {
  return hits && `/ ${truncate(view.search, queryWidth)}: ${describeMatchCount(hits, 'line', 'lines')}`;
}

const maxCountedLines = 1000;

export function describeSelectedLines(reader: LogReader, view: LogView): string {
  let chosen = 0;
  for (const _ of iterateExportPositions(reader, view))
    if (++chosen > maxCountedLines) return `over ${formatLineCount(maxCountedLines)} lines`;
  return chosen === 1 ? '1 line' : `${formatLineCount(chosen)} lines`;
}

const earlierLinesLabels = { loading: 'reading earlier lines', unread: 'earlier lines not read' } as const;
const minLogNameWidth = 16;
const titleSeparator = ' · ';

interface TitleOptions {
  readonly nodeNames: NodeNameLookup;
  readonly columns: number;
  /** The result of `describeSilentNodes`. */
  readonly silence?: string | null;
  /** This text is shown instead of the filter's description when the filter was not set by the user. */
  readonly filterLabel?: string | null;
}

/**
 * Returns e.g. "ryzen · kubelet log · following", or "… paused, 12 new" while scrolled up, plus the filter and search
 * results. If space is short, the log names are cut first.
 */
export function formatLogTitle(
  { sources, earlier, lag }: LogState,
  view: LogView,
  reader: LogReader,
  { cursor, unseen }: VisibleLogPage,
  { nodeNames, columns, silence = null, filterLabel = null }: TitleOptions,
): string {
  const name = describePickedLogs(
    view.picked,
    sources.map(({ source }) => source),
    nodeNames,
  );
  const paused = unseen === 0 ? 'paused' : `paused, ${formatLineCount(unseen)} new`;
  const status =
    cursor || view.pause ? paused : (silence ?? describeLag(lag) ?? describeFollowStatus(sources, nodeNames));
  const dropped = reader.archive.rings.reduce((sum, ring) => sum + ring.dropped, 0);
  const earlierLabel = earlier && earlierLinesLabels[earlier];
  const formatDetails = (queryWidth: number): string =>
    [
      // The log page has its status in the answer.
      view.isFull ? null : status,
      describeSearch(view, reader.hits(view), queryWidth),
      filterLabel ?? describeFilter(view, reader.passed(view), queryWidth),
      earlierLabel,
      view.hiddenPatterns.length > 0 ? `${pluralize(view.hiddenPatterns.length, 'pattern')} hidden` : null,
      reader.hidesRequests(view) && !filterLabel ? `API requests hidden (${getRawModeKey()})` : null,
      view.selectionStart ? `${describeSelectedLines(reader, view)} selected` : null,
      view.marks.length > 0 ? `${listKeptMarks(reader.archive, view).length} marked` : null,
      dropped > 0 ? `${formatLineCount(dropped)} oldest dropped` : null,
    ]
      .filter(Boolean)
      .join(titleSeparator);
  const widthBeside = (others: string): number => columns - displayWidth(others) - titleSeparator.length;
  const whole = formatDetails(maxQueryWidth);
  const missingWidth = minLogNameWidth - widthBeside(whole);
  const queryWidth = Math.min(maxQueryWidth, Math.max(displayWidth(view.search), displayWidth(view.filter.trim())));
  const others = missingWidth > 0 ? formatDetails(Math.max(minQueryWidth, queryWidth - missingWidth)) : whole;
  return [truncate(name, Math.max(minLogNameWidth, widthBeside(others))), others].filter(Boolean).join(titleSeparator);
}

/** Returns the first error and the number of other failing logs as one line, or null. */
export function describeLogErrors(sources: readonly FollowedLog[], nodeNames: NodeNameLookup): string | null {
  const failing = sources.filter(({ error }) => error !== null);
  const [first] = failing;
  if (!first) return null;
  const { address, name } = first.source;
  const others = failing.length > 1 ? ` (and ${failing.length - 1} more of ${sources.length} logs)` : '';
  return `${sources.length === 1 ? '' : `${nodeNames(address)} ${name}: `}${first.error}${others}`;
}

/** Raw mode shows every line as it was written. */
const getRawModeKey = (): string => keyLabel('raw', 'o');

export function explainMissingLog(node: NodeRecord | undefined): string {
  if (!node) return 'No node is selected.';
  const name = nodeName(node);
  const others = `${keyLabel('logs', 'L')} lists other logs.`;
  if (isUnresponsive(node)) return `${name} is not responding, so it has no log to show. ${others}`;
  if (getLoadError(node.facts.services)) return `The services of ${name} could not be read. ${others}`;
  return `Waiting for the services of ${name} …`;
}

export const explainHiddenLines = (): string =>
  `All lines are hidden. In the log, press ${keyLabel('patterns', 'c')} and then ${keyLabel('unhide-patterns', 'X')} to show them.`;

export function explainEmptyLog(
  { sources, earlier, waiting }: LogState,
  passed: ScanProgress | null,
  hidesRequests: boolean,
): string {
  if (sources.length === 0)
    return waiting?.length
      ? 'No container matches yet. Its lines will appear when one starts.'
      : 'Reading the containers …';
  if (sources.some(({ error }) => error !== null)) return '';
  if (sources.some(({ status }) => status === 'starting')) return 'Waiting for the first line …';
  if (earlier === 'loading') return 'Reading earlier lines …';
  if (!passed) return hidesRequests ? `Only API requests; ${getRawModeKey()} shows them.` : 'The log is empty.';
  return passed.progress < 1 ? 'No matching lines so far …' : 'No lines match the filter. Esc clears it.';
}
