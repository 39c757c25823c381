import { displayWidth, splitGraphemes } from '../../source/text/width.ts';

/** What has to be true of a frame at any size. Each function returns what is wrong; nothing when all is well. */

/** A line as terminal columns: the right half of a wide character is an empty string. */
const columnsOf = (line: string): readonly string[] =>
  splitGraphemes(line).flatMap((character) =>
    displayWidth(character) === 2 ? [character, ''] : displayWidth(character) === 0 ? [] : [character],
  );

const isHeading = (line = ''): boolean => /^ {3}[A-Z][A-Z0-9. ]* {2,}[A-Z0-9. ]+$/.test(line);

const isBlank = (columns: readonly string[], at: number): boolean => (columns[at] ?? ' ') === ' ';

/** The rows of the table under a heading: up to a line of one cell, which has no columns. What tells more of a row is indented further. */
function rowsBelow(lines: readonly string[], heading: number): readonly (readonly string[])[] {
  const below = lines.slice(heading + 1).filter((line) => !/^ {4}/.test(line));
  const end = below.findIndex((line) => !/^[ *][ ▸] \S.* {2,}\S/.test(line));
  return below.slice(0, end < 0 ? undefined : end).map(columnsOf);
}

/** The titles of columns that are neither in line with their cells on the left nor on the right. */
export function columnsOutOfLine(frame: string): readonly string[] {
  const lines = frame.split('\n').map((line) => line.trimEnd());
  return lines.flatMap((line, at) => {
    if (!isHeading(line)) return [];
    const rows = rowsBelow(lines, at);
    return [...line.matchAll(/\S+(?: \S+)*/g)]
      .filter(({ 0: title, index }) => {
        const end = index + title.length;
        const cells = rows.filter((row) => row.slice(index, end).some((character) => character !== ' '));
        const areLeft = cells.every((row) => isBlank(row, index - 1) && !isBlank(row, index));
        return !areLeft && !cells.every((row) => isBlank(row, end) && !isBlank(row, end - 1));
      })
      .map(([title]) => title);
  });
}

/** How far a list or the tabs are scrolled depends on what has room. */
const scrolled = /(?:rows |lines )?\d+–\d+ of \d+|↓ \d+ more|\(\+\d+\)|d details|[‹›]/g;

/** The words that are whole on the frame. */
const wordsOf = (frame: string): readonly string[] =>
  frame.split(/[\s─│╭╮╰╯├┤■·\u2800-\u28ff]+/).filter((word) => word !== '' && !word.includes('…'));

/** A pane that is alone on its rows on a small terminal may have another beside it on a large one: it is narrower then. */
function aboveSplitPanes(small: string, large: string): string {
  const title = /^╭?(─ [^╮]*?) ?(?:…|─).*╮╭/m.exec(large)?.[1];
  return title ? (small.split(title)[0] ?? small) : small;
}

/** What is whole on the small frame, but not on the large one, which has more room. */
export function lostWithMoreRoom(small: string, large: string): readonly string[] {
  // A long word is wrapped at other places there.
  const there = large.replace(/\s+/g, '');
  const words = wordsOf(aboveSplitPanes(small, large).replace(scrolled, ' '));
  return [...new Set(words)].filter((word) => !there.includes(word));
}
