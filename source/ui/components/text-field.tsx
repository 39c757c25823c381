import { Text } from 'ink';
import type { ReactElement } from 'react';
import { displayWidth, splitGraphemes } from '../../text/width.ts';
import type { TextFieldState } from '../input/text-field.ts';

export interface TextFieldProps {
  /** Shown before the field, followed by a space. */
  readonly label: string;
  readonly state: TextFieldState;
  /** The width of the field without the label. It must be at least 3. */
  readonly columns: number;
  /** Without colours there is no inverse text, so the cursor is a bar before its character. */
  readonly colours: boolean;
}

const cursorGlyph = '▏';

/** A single-line text field. It handles no keys itself, because `applyKeyToField` and `pasteIntoField` produce its state. */
export function TextField({ label, state, columns, colours }: TextFieldProps): ReactElement {
  const { before, at, after } = getVisibleText(state, colours ? columns : columns - displayWidth(cursorGlyph));
  return (
    <Text wrap="truncate">
      {label} {before}
      {colours ? <Text inverse>{at}</Text> : cursorGlyph + at}
      {after}
    </Text>
  );
}

/**
 * Returns the part of the text that fits, centred on the cursor if the text overflows on both sides. `at` is the
 * character under the cursor, or a space at the end of the text.
 */
function getVisibleText(state: TextFieldState, columns: number): { before: string; at: string; after: string } {
  const characters = [...splitGraphemes(state.text), ' '];
  const widths = characters.map(displayWidth);
  let start = state.cursor;
  let end = state.cursor + 1;
  let remainingWidth = columns - (widths[state.cursor] ?? 0);
  const takeLeft = (limit: number) => {
    while (start > 0 && remainingWidth - (widths[start - 1] ?? 0) >= limit) remainingWidth -= widths[--start] ?? 0;
  };
  takeLeft(Math.ceil(remainingWidth / 2));
  while (end < characters.length && remainingWidth - (widths[end] ?? 0) >= 0) remainingWidth -= widths[end++] ?? 0;
  takeLeft(0);
  return {
    before: characters.slice(start, state.cursor).join(''),
    at: characters[state.cursor] ?? ' ',
    after: characters.slice(state.cursor + 1, end).join(''),
  };
}
