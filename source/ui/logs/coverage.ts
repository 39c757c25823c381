import { minuteMs } from '../../domain/base/duration.ts';
import { describeLateBeginnings } from '../../domain/logs/coverage.ts';
import { parseLogFilter } from '../../domain/logs/filter.ts';
import { describeQuietPeriod, findQuietPeriod } from '../../domain/logs/quiet-period.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { getLogSourceKey, type LogSource } from '../../domain/logs/source.ts';
import { formatLogDateTime, formatShortLogTime } from '../../domain/logs/times.ts';
import type { LogState } from '../../state/logs/log-tail.ts';
import { truncate, wrapWords } from '../../text/width.ts';
import type { LogView } from '../core/log-view.ts';
import { frameColumns } from '../text/edges.ts';
import { getFollowedLogLabels } from './source-names.ts';

/** Returns a text such as "2026-11-23 04:20:31". */
export const formatLocalDateTime = (time: number): string =>
  formatLogDateTime(time, 'local').slice(0, 'YYYY-MM-DD HH:MM:SS'.length);

/** Returns the time of the filter's `since:`, or null. */
export function findFilterStart(filter: string): number | null {
  const parsed = parseLogFilter(filter, Date.now());
  return 'problem' in parsed ? null : (parsed.since ?? null);
}

/** A shorter pause is usual in any log. */
const minQuietMs = 5 * minuteMs;

/** Gives the times of the lines around `time` if the logs pause there, or else returns null. */
export function describePauseAt(rings: readonly LogRing[], time: number): string | null {
  const period = findQuietPeriod(rings, time, time + minQuietMs);
  if (period === null || period.before === null || period.after === null) return null;
  return describeQuietPeriod(period, formatLocalDateTime);
}

/** Returns the time of the last line if the logs end before `time`, or else null. */
export const findEndBefore = (rings: readonly LogRing[], time: number | null): number | null =>
  time === null ? null : (findQuietPeriod(rings, time, Infinity)?.before ?? null);

/** Says which logs begin later than the user has asked. The rows stand above the lines, in at most a fifth of the pane. */
export function listCoverageRows(
  { sources, beginnings = [] }: LogState,
  view: LogView,
  pane: { readonly columns: number; readonly rows: number },
  nodeNames: (address: string) => string,
): readonly string[] {
  const since = view.since ?? sources[0]?.source.moment?.at;
  if (since === undefined) return [];
  const labels = getFollowedLogLabels(sources)(nodeNames);
  const nameOf = (source: LogSource): string => labels.get(getLogSourceKey(source))?.text ?? source.name;
  const text = describeLateBeginnings(beginnings, since, nameOf, (at) =>
    formatShortLogTime(at, 'local', Date.now()),
  ).join('; ');
  if (text === '') return [];
  const width = pane.columns - frameColumns - 4;
  const rows = wrapWords(`${text}.`, width);
  const last = Math.min(rows.length, Math.ceil(pane.rows / 5)) - 1;
  return [...rows.slice(0, last), truncate(rows.slice(last).join(' '), width)];
}
