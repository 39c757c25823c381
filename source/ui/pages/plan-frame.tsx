import { Box } from 'ink';
import { type ReactElement, useRef } from 'react';
import type { PlanPage } from '../../views/plan-page.ts';
import { LineText } from '../components/lines.tsx';
import { findRowTarget, useMouseArea } from '../components/mouse-areas.tsx';
import { span } from '../text/lines.ts';
import { layoutPlanPage, type PlanContent } from './plan-layout.ts';

interface PlanFrameProps {
  readonly page: PlanPage;
  readonly content: PlanContent;
  readonly columns: number;
  readonly rows: number;
}

export function PlanFrame({ page, content, columns, rows }: PlanFrameProps): ReactElement {
  const previousTop = useRef(0);
  const { lines, top } = layoutPlanPage(page, content, columns, rows, previousTop.current);
  previousTop.current = top;
  const { cursor } = content;
  const area = useMouseArea({
    pane: null,
    targetAt(line) {
      const row = lines[line]?.row;
      return row === undefined ? null : findRowTarget({ heights: [], top: row, end: row + 1, cursor }, 0);
    },
    wheelSteps: (direction) => direction,
  });
  const selected = lines.findIndex(({ row }) => row === cursor);
  return (
    <Box ref={area} flexDirection="column" height={rows} overflow="hidden">
      {lines.map(({ line, row }, index) => {
        const mark = span(index === selected ? ' ▸ ' : '   ');
        // biome-ignore lint/suspicious/noArrayIndexKey: by place: a text changes, no row moves.
        return <LineText key={index} line={row === undefined ? line : [mark, ...line]} isSelected={row === cursor} />;
      })}
    </Box>
  );
}
