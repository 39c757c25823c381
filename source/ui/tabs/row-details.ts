import { displayWidth } from '../../text/width.ts';
import type { DetailLine } from '../../views/sheet.ts';

/** The width of the rule before a title plus "rows 1–40 of 53" after it. */
const titleFrameWidth = 26;

/** Removes what the title already says from a row's details, unless the title may be cut off. */
export function withoutRepeatedTitle(
  details: readonly DetailLine[],
  title: string,
  columns: number,
): readonly DetailLine[] {
  const [first, ...rest] = details;
  if (first === undefined || displayWidth(title) + titleFrameWidth > columns) return details;
  if (rest.length === 0) return first.label === title ? [{ ...first, label: null }] : details;
  return first.text === title ? rest : details;
}
