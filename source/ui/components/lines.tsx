import chalk from 'chalk';
import { Box, Text } from 'ink';
import { createContext, memo, type ReactElement, type ReactNode, useContext } from 'react';
import { selectedProblemColours, selectedRowColour, stylesByTone } from '../core/theme.ts';
import { edgeLine } from '../text/edges.ts';
import type { Line, Span, Tone } from '../text/lines.ts';
import { span } from '../text/lines.ts';

interface RowProps {
  readonly isSelected: boolean;
  /** The tone of the row's worst problem. */
  readonly tone?: Tone | undefined;
  readonly children: ReactNode;
}

/** The selected row of every list has a background over its full width. */
export function ListRow({ isSelected, tone = 'plain', children }: RowProps): ReactElement {
  const text = (
    <Text wrap="truncate" bold={isSelected}>
      {children}
    </Text>
  );
  return isSelected ? <Box backgroundColor={selectedProblemColours[tone] ?? selectedRowColour}>{text}</Box> : text;
}

/** The frame around the lines, which a section divides. */
export const FrameContext = createContext<{ readonly columns: number; readonly tone: Tone }>({
  columns: 0,
  tone: 'frame',
});

function SectionDivider({ line }: { readonly line: Line }): ReactElement {
  const { columns, tone } = useContext(FrameContext);
  return (
    <Box marginX={-1} width={columns} flexShrink={0}>
      <Text wrap="truncate">
        <Spans line={edgeLine('divider', line, columns, tone)} />
      </Text>
    </Box>
  );
}

function paintSpan({ text, tone }: Span): string {
  const { color, dimColor, bold } = stylesByTone[tone];
  const dimmed = dimColor ? chalk.dim(text) : text;
  const coloured = color ? chalk[color](dimmed) : dimmed;
  return bold ? chalk.bold(coloured) : coloured;
}

/** Goes inside a `Text`. It is one string, because Ink styles every nested `Text` again for each frame. */
export const Spans = ({ line }: { readonly line: Line }): ReactNode => line.map(paintSpan).join('');

const findWorstTone = (line: Line): Tone | undefined =>
  (['blocked', 'warning'] as const).find((worst) => line.some(({ tone }) => tone === worst));

interface LineTextProps {
  readonly line: Line;
  readonly isSelected?: boolean;
}

const isSameSpan = (a: Span, b: Span | undefined): boolean =>
  a.text === b?.text && a.tone === b.tone && a.role === b.role;

const isSameLine = (a: LineTextProps, b: LineTextProps): boolean =>
  a.isSelected === b.isSelected &&
  a.line.length === b.line.length &&
  a.line.every((part, index) => isSameSpan(part, b.line[index]));

/** Pages build their lines anew for each frame, but few of them change. */
export const LineText = memo(function LineText({ line, isSelected = false }: LineTextProps): ReactElement {
  if (line[0]?.role === 'section') return <SectionDivider line={line} />;
  return (
    <ListRow isSelected={isSelected} tone={findWorstTone(line)}>
      {line.length === 0 ? ' ' : null}
      <Spans line={line} />
    </ListRow>
  );
}, isSameLine);

/** Renders lines that have no margins of their own. */
export function PaneLines({ lines }: { readonly lines: readonly Line[] }): ReactElement {
  return <LineList lines={lines.map((line) => (line[0]?.role === 'section' ? line : [span(' '), ...line]))} />;
}

export function LineList({ lines }: { readonly lines: readonly Line[] }): ReactElement {
  return (
    <>
      {lines.map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: lines of one text have no other identity.
        <LineText key={index} line={line} />
      ))}
    </>
  );
}
