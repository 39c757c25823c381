import { findMatchRanges } from '../../domain/logs/filter.ts';
import type { LinePosition } from '../../domain/logs/order.ts';
import { memoize } from '../../state/selectors.ts';
import type { LineHeightGetter } from '../core/log-view.ts';
import { type LogLayout, parseLogLineAt } from './format.ts';
import { buildLineBody, buildRowWithMatch, buildWrappedRows, type LineBody, type LogSpanRow } from './line-rows.ts';
import { parseSearchPattern } from './scanner.ts';

/** A single line can be 64 KiB long, so even a wrapped one has a limit. */
const maxRows = { wrapped: 200, match: 3, error: 2 };

const getSearchPattern = memoize(({ view }: LogLayout) => parseSearchPattern(view.search));

export const hasSearchHit = (rows: readonly LogSpanRow[]): boolean => rows.flat().some(({ kind }) => kind === 'hit');

/** The log page wraps errors, and matches that would be out of sight. Scrolling sideways needs one row that can move. */
function buildBodyRows(body: LineBody, isError: boolean, layout: LogLayout): readonly LogSpanRow[] {
  const { view, bodyWidth } = layout;
  const pattern = getSearchPattern(layout);
  const hits = pattern ? findMatchRanges(pattern, body.text) : [];
  const wrap = (limit: number) => buildWrappedRows(body, hits, bodyWidth, Math.min(layout.rows, limit));
  if (view.wrap) return wrap(maxRows.wrapped);
  if (view.isFull && !view.raw && view.shift === 0) {
    const isHitHidden = (hits[0]?.to ?? 0) >= bodyWidth;
    if (isError && !isHitHidden) return wrap(maxRows.error);
    const rows = isHitHidden ? wrap(maxRows.match) : [];
    if (hasSearchHit(rows)) return rows;
  }
  return [buildRowWithMatch(body, hits, view.shift, bodyWidth)];
}

/** A line cannot scroll in part, so a trace that does not fit is cut. Its first match stays in sight. */
function buildTraceRows(trace: readonly string[], freeRows: number, layout: LogLayout): readonly LogSpanRow[] {
  const pattern = trace.length > freeRows ? getSearchPattern(layout) : null;
  const firstHit = pattern ? trace.findIndex((text) => findMatchRanges(pattern, text).length > 0) : 0;
  const from = firstHit < freeRows - 1 ? 0 : firstHit;
  const rows = trace
    .slice(from, from + freeRows + 1)
    .flatMap((text) => buildBodyRows({ text, messageEnd: text.length }, false, layout));
  if (from === 0 && rows.length <= freeRows) return rows;
  const notice = { text: `… ↵ shows all ${trace.length} lines of the trace`, kind: 'sign' } as const;
  return [...rows.slice(0, freeRows - 1), [notice]];
}

/** Returns the rows of a line, followed by those of a trace in its JSON. */
export function buildLineRows(
  position: LinePosition,
  layout: LogLayout,
  line = parseLogLineAt(position),
): readonly LogSpanRow[] {
  const { raw } = layout.view;
  const rows = buildBodyRows(buildLineBody(line.text, line, raw), position.ring.level(position.line) >= 4, layout);
  const freeRows = layout.rows - rows.length;
  if (raw || line.trace.length === 0 || freeRows < 1) return rows;
  return [...rows, ...buildTraceRows(line.trace, freeRows, layout)];
}

/** The returned function is valid until the layout changes. Most lines need not be parsed to know their height. */
export function createLineHeightGetter(layout: LogLayout): LineHeightGetter {
  const { wrap, isFull, search } = layout.view;
  return (position) => {
    const { ring, line } = position;
    if (ring.mark(line)) return 1;
    const mayWrap = wrap || (isFull && (search !== '' || ring.level(line) >= 4));
    return mayWrap || ring.text(line).includes('\\n') ? buildLineRows(position, layout).length : 1;
  };
}
