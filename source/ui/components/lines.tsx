import chalk from 'chalk';
import { Box, Text } from 'ink';
import { memo, type ReactElement, type ReactNode } from 'react';
import { displayWidth, truncate } from '../../text/width.ts';
import { selectedProblemColours, selectedRowColour, stylesByTone } from '../core/theme.ts';
import type { Line, Span, Tone } from '../text/lines.ts';

interface RowProps {
  readonly isSelected: boolean;
  /** The tone of the row's worst problem. */
  readonly tone?: Tone | undefined;
  readonly children: ReactNode;
}

/** Draws a full-width background behind the selected row, which can have several lines. */
export function SelectionBar({ isSelected, tone = 'plain', children }: RowProps): ReactNode {
  if (!isSelected) return children;
  return (
    <Box flexDirection="column" backgroundColor={selectedProblemColours[tone] ?? selectedRowColour}>
      {children}
    </Box>
  );
}

export function ListRow({ isSelected, tone, children }: RowProps): ReactElement {
  return (
    <SelectionBar isSelected={isSelected} tone={tone}>
      <Text wrap="truncate" bold={isSelected}>
        {children}
      </Text>
    </SelectionBar>
  );
}

interface TitleRuleProps {
  readonly title: string;
  readonly columns: number;
  readonly focused?: boolean;
  /** The column where the divider of the two panes above meets this rule. */
  readonly joint?: number | undefined;
}

export function TitleRule({ title, columns, focused = false, joint }: TitleRuleProps): ReactElement {
  const marked = focused ? `▸ ${title}` : title;
  const text = title === '' ? '' : ` ${truncate(marked, Math.max(0, columns - 4))} `;
  const rest = Math.max(0, columns - 1 - displayWidth(text));
  const at = joint === undefined ? -1 : joint - (columns - rest);
  const line = at < 0 || at >= rest ? '─'.repeat(rest) : `${'─'.repeat(at)}┴${'─'.repeat(rest - at - 1)}`;
  return (
    <Text wrap="truncate">
      <Text dimColor>─</Text>
      <Text {...stylesByTone[focused ? 'accent' : 'plain']}>{text}</Text>
      <Text dimColor>{line}</Text>
    </Text>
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

const isSameLine = (a: LineTextProps, b: LineTextProps): boolean =>
  a.isSelected === b.isSelected &&
  a.line.length === b.line.length &&
  a.line.every(({ text, tone }, index) => text === b.line[index]?.text && tone === b.line[index]?.tone);

/** Pages build their lines anew for each frame, but few of them change. */
export const LineText = memo(function LineText({ line, isSelected = false }: LineTextProps): ReactElement {
  return (
    <ListRow isSelected={isSelected} tone={findWorstTone(line)}>
      {line.length === 0 ? ' ' : null}
      <Spans line={line} />
    </ListRow>
  );
}, isSameLine);

/** Renders the lines of a pane with one column of padding on each side. */
export function PaneLines({
  lines,
  columns,
}: {
  readonly lines: readonly Line[];
  readonly columns: number;
}): ReactElement {
  return (
    <Box flexDirection="column" width={columns} paddingX={1}>
      <LineList lines={lines} />
    </Box>
  );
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

export interface PaneProps {
  readonly columns: number;
  /** The height in lines, including the title. */
  readonly rows: number;
  readonly focused: boolean;
}
