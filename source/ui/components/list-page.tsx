import { Box } from 'ink';
import { type ReactElement, useRef } from 'react';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { LayoutContent } from '../format/layout.ts';
import { layoutListPage, windowAround } from '../format/layout.ts';
import { blank, type Line } from '../text/lines.ts';
import { Lines, LineText, Rule } from './lines.tsx';
import { notchOfRows, notchOfText, rowAt, textAt, useMouseArea } from './mouse-areas.tsx';

const marks = { cursor: ' ▸ ', other: '   ' } as const;

/** Returns a title such as "intel · rows 1–9 of 21 · d: the rest". */
function formatDetailsTitle(content: LayoutContent, rows: string, details: string): string {
  const part = rows === '' ? '' : `rows ${rows}`;
  return [content.title, part, details].filter(Boolean).join(' · ');
}

function span(from: number, to: number, all: number): string {
  return from === 0 && to === all ? '' : `${from + 1}–${to} of ${all}`;
}

interface ListPageProps {
  readonly content: LayoutContent;
  /** An optional line above everything else. */
  readonly first: Line | null;
  /** The first visible line of the details. It only applies if there are no rows. */
  readonly scrolled: number;
  readonly columns: number;
  readonly rows: number;
}

/** Shows a list with the details of its selected row, or only text if there are no rows. */
export function ListPage({ content, first, scrolled, columns, rows }: ListPageProps): ReactElement {
  const previousTop = useRef(0);
  const share = layoutListPage(content, rows - (first ? 1 : 0));
  const isText = content.rows.length === 0;
  const heights = content.rows.map(() => 1);
  const { top, end } = windowAround(heights, content.cursor, previousTop.current, share.rows);
  previousTop.current = top;
  const from = isText ? Math.min(scrolled, Math.max(0, content.details.length - share.details)) : 0;
  const to = Math.min(content.details.length, from + share.details);
  const rest = isText
    ? span(from, to, content.details.length)
    : to < content.details.length
      ? `${actionKeyLabel('details', 'd')}: the rest`
      : '';
  const gap = share.hasGaps ? [blank] : [];
  const head = content.head.slice(0, share.head);
  const spaced = content.gapAfter ? head.toSpliced(content.gapAfter, 0, ...gap) : head;
  const above = [...(first ? [first] : []), ...gap, ...spaced];
  const visible = { heights, top, end, cursor: content.cursor };
  const area = useMouseArea({
    pane: null,
    targetAt: (line, column) => {
      const text = above[line];
      return text ? textAt(text, column) : rowAt(visible, line - above.length);
    },
    wheelSteps: isText ? notchOfText : notchOfRows(visible),
  });
  return (
    <Box ref={area} flexDirection="column" height={rows} overflow="hidden">
      <Lines lines={above} />
      {isText ? null : (
        <Box flexDirection="column" height={share.rows + gap.length} overflow="hidden">
          {content.rows.slice(top, end).map((line, offset) => {
            const isCursor = top + offset === content.cursor;
            const mark = isCursor ? marks.cursor : marks.other;
            return (
              // biome-ignore lint/suspicious/noArrayIndexKey: by place: a text changes, no row moves.
              <LineText key={offset} line={[{ text: mark, tone: 'plain' }, ...line]} isSelected={isCursor} />
            );
          })}
        </Box>
      )}
      {share.hasTitle ? (
        <Rule
          title={formatDetailsTitle(content, isText ? '' : span(top, end, content.rows.length), rest)}
          columns={columns}
        />
      ) : null}
      <Lines lines={content.details.slice(from, to)} />
    </Box>
  );
}
