import { Box } from 'ink';
import { type ReactElement, useRef } from 'react';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatRange, getRowsAroundCursor, type ListPageContent, layoutListPage } from '../format/layout.ts';
import { edgeLine, frameColumns } from '../text/edges.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { asideSpan, blankLine, type Line } from '../text/lines.ts';
import { LineList, LineText } from './lines.tsx';
import { findRowTarget, findTextTarget, rowWheelSteps, scrollWheelSteps, useMouseArea } from './mouse-areas.tsx';
import { PagePane } from './pane.tsx';

const rowPrefixes = { cursor: ' ▸ ', other: '   ' } as const;

/** Says which part is in sight, e.g. "rows 1–9 of 21 · d details". */
function describeScrolling(content: ListPageContent, range: string, from: number, to: number): string {
  const { rows, details, lineNumbers = [] } = content;
  if (rows.length === 0) return formatRange(from, to, details.length, (row) => lineNumbers[row - 1] ?? row);
  return [range && `rows ${range}`, to < details.length && `${keyLabel('details', 'd')} details`]
    .filter(Boolean)
    .join(' · ');
}

const getWantedTop = ({ isCursorOnTop, cursor }: ListPageContent, previous: number): number =>
  isCursorOnTop ? cursor : previous;

interface ListPageProps {
  readonly content: ListPageContent;
  /** These lines precede the head. */
  readonly first?: readonly Line[];
  readonly last?: readonly Line[];
  readonly field?: ReactElement | null;
  /** The first visible line of the details. It only applies if there are no rows. */
  readonly scrolled: number;
  readonly columns: number;
  readonly rows: number;
}

/** Shows a list with the details of its selected row, or only text if there are no rows. */
export function ListPage({
  content,
  first = [],
  last = [],
  field,
  scrolled,
  columns,
  rows,
}: ListPageProps): ReactElement {
  const previousTop = useRef(0);
  const layout = layoutListPage(content, rows - first.length - last.length - (field ? 1 : 0));
  const isText = content.rows.length === 0;
  const heights = content.rows.map(() => 1);
  const { top, end } = getRowsAroundCursor(
    heights,
    content.cursor,
    getWantedTop(content, previousTop.current),
    layout.rows,
  );
  previousTop.current = top;
  const from = isText ? Math.min(scrolled, Math.max(0, content.details.length - layout.details)) : 0;
  const to = Math.min(content.details.length, from + layout.details);
  const gap = layout.hasGaps ? [blankLine] : [];
  const head = content.head.slice(0, layout.head);
  const above = [...first, ...(content.gapAfter ? head.toSpliced(content.gapAfter, 0, ...gap) : head)];
  const divider = layout.hasTitle ? [sectionLine(content.title)] : [];
  // A page that is only text has its title in the top edge.
  const [title = blankLine, ...lines] = isText ? [...above, ...divider] : above;
  const hasDetails =
    end - top < heights.length || content.title !== '' || content.details.some((line) => line.length > 0);
  const visible = { heights, top, end, cursor: content.cursor };
  const area = useMouseArea({
    pane: null,
    targetAt: (line, column) => {
      if (line === 0) return findTextTarget(edgeLine('top', title, columns + frameColumns, 'frame'), column);
      const text = above[line];
      return text ? findTextTarget(text, column - 1) : findRowTarget(visible, line - above.length);
    },
    wheelSteps: isText ? scrollWheelSteps : rowWheelSteps(visible),
  });
  const foot = [asideSpan(describeScrolling(content, formatRange(top, end, content.rows.length), from, to))];
  return (
    <PagePane area={area} title={title} foot={foot} columns={columns} rows={rows}>
      <LineList lines={lines} />
      {isText ? null : (
        <Box flexDirection="column" height={layout.rows + gap.length} flexShrink={0} overflow="hidden">
          {content.rows.slice(top, end).map((line, offset) => {
            const isCursor = top + offset === content.cursor;
            const mark = isCursor ? rowPrefixes.cursor : rowPrefixes.other;
            return (
              // biome-ignore lint/suspicious/noArrayIndexKey: by place: a text changes, no row moves.
              <LineText key={offset} line={[{ text: mark, tone: 'plain' }, ...line]} isSelected={isCursor} />
            );
          })}
        </Box>
      )}
      {!isText && hasDetails && <LineList lines={divider} />}
      <LineList lines={content.details.slice(from, to)} />
      <LineList lines={last} />
      {field}
    </PagePane>
  );
}
