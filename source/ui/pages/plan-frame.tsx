import { type ReactElement, useRef } from 'react';
import type { PlanPage } from '../../views/plan-page.ts';
import { LineList, LineText } from '../components/lines.tsx';
import { findRowTarget, useMouseArea } from '../components/mouse-areas.tsx';
import { PagePane } from '../components/pane.tsx';
import type { Line } from '../text/lines.ts';
import { blankLine, span } from '../text/lines.ts';
import { layoutPlanPage, type PlanContent } from './plan-layout.ts';

interface PlanFrameProps {
  readonly page: PlanPage;
  readonly answer: readonly Line[];
  readonly content: PlanContent;
  readonly columns: number;
  readonly rows: number;
}

export function PlanFrame({ page, answer, content, columns, rows }: PlanFrameProps): ReactElement {
  const previousTop = useRef(0);
  const { lines, top } = layoutPlanPage(page, content, columns, rows - answer.length, previousTop.current);
  previousTop.current = top;
  const { cursor } = content;
  const area = useMouseArea({
    pane: null,
    targetAt(line) {
      const row = lines[line - answer.length]?.row;
      return row === undefined ? null : findRowTarget({ heights: [], top: row, end: row + 1, cursor }, 0);
    },
    wheelSteps: (direction) => direction,
  });
  const selected = lines.findIndex(({ row }) => row === cursor);
  return (
    <PagePane area={area} title={answer[0] ?? blankLine} columns={columns} rows={rows}>
      <LineList lines={answer.slice(1)} />
      {lines.map(({ line, row }, index) => {
        const mark = span(index === selected ? ' ▸ ' : '   ');
        // biome-ignore lint/suspicious/noArrayIndexKey: by place: a text changes, no row moves.
        return <LineText key={index} line={row === undefined ? line : [mark, ...line]} isSelected={row === cursor} />;
      })}
    </PagePane>
  );
}
