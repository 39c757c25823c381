export interface PaneInPicture {
  /** The row and column of its top left corner, and its width. */
  readonly place: string;
  /** Its edges and all between them, without the sides. */
  readonly rows: readonly string[];
}

/** Finds each frame by its corners. One that the next pane continues counts as one with it. */
export function listPanes(picture: string): readonly PaneInPicture[] {
  const rows = picture.split('\n');
  return rows.flatMap((row, top) =>
    [...row.matchAll(/╭[^╮]*╮/g)].map(({ 0: edge, index: left }) => {
      const bottom = rows.findIndex((other, index) => index > top && other[left] === '╰');
      return {
        place: `row ${top}, column ${left}, ${edge.length} wide`,
        rows: rows.slice(top, bottom + 1).map((other) => other.slice(left + 1, left + edge.length - 1)),
      };
    }),
  );
}

/** "(+2)", ", +2", "↓ 2 more", "2 more facts" or "1–9 of 21". Routine log lines are hidden on purpose. */
const hiddenCountPattern = /[( ]\+\d+(?:\)| *─| *$)|↓ \d+ more|\d+ more (?:event|fact|choice)|\d+–\d+ of \d+/;

/** The rows that count something as hidden, in a pane that has empty rows. */
export const listHiddenBesideEmptyRows = (picture: string): readonly string[] =>
  listPanes(picture).flatMap(({ rows }) =>
    rows.at(-2)?.trim() === '' ? rows.filter((row) => hiddenCountPattern.test(row)) : [],
  );
