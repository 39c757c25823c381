import type { DOMElement } from 'ink';
import { Box } from 'ink';
import type { ReactElement, ReactNode, Ref } from 'react';
import { useMemo } from 'react';
import type { Tone } from '../../views/tone.ts';
import { stylesByTone } from '../core/theme.ts';
import { edgeLine, frameColumns, getFrameTone } from '../text/edges.ts';
import type { Line } from '../text/lines.ts';
import { blankLine } from '../text/lines.ts';
import { FrameContext, LineText } from './lines.tsx';

export interface PaneSize {
  /** Both include the frame. */
  readonly columns: number;
  readonly rows: number;
}

interface FramedPaneProps extends PaneSize {
  /** These stand in the top and the bottom edge. */
  readonly title: Line;
  readonly foot?: Line;
  readonly isFocused?: boolean;
  /** An open pane has no bottom edge, because the next one continues its frame, in that frame's `joinedTone`. */
  readonly isOpen?: boolean;
  readonly joinedTone?: Tone | undefined;
  readonly area?: Ref<DOMElement>;
  readonly children: ReactNode;
}

/** The one frame of every page and pane. Its lines may include sections. */
export function FramedPane(props: FramedPaneProps): ReactElement {
  const { title, foot = blankLine, isFocused = false, joinedTone, columns, rows, area, children } = props;
  const tone = joinedTone ?? getFrameTone(title, isFocused);
  const frame = useMemo(() => ({ columns, tone }), [columns, tone]);
  const hasTop = rows > 1;
  const hasBottom = !props.isOpen && rows > 2;
  return (
    <Box ref={area} flexDirection="column" width={columns} height={rows} flexShrink={0}>
      {hasTop && <LineText line={edgeLine(joinedTone ? 'divider' : 'top', title, columns, tone)} />}
      <Box
        flexDirection="column"
        height={rows - Number(hasTop) - Number(hasBottom)}
        overflowY="hidden"
        borderStyle="single"
        borderTop={false}
        borderBottom={false}
        borderColor={stylesByTone[tone].color}
      >
        <FrameContext value={frame}>{children}</FrameContext>
      </Box>
      {hasBottom && <LineText line={edgeLine('bottom', foot, columns, tone)} />}
    </Box>
  );
}

/** A page's size leaves out the sides and the bottom edge of its frame. Its first line stands in the top edge. */
export function PagePane({ columns, rows, ...props }: FramedPaneProps): ReactElement {
  return <FramedPane isFocused {...props} columns={columns + frameColumns} rows={rows + 1} />;
}
