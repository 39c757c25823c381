/** A sentence, or a text with the mark of a state, is the page's answer. Any other title names a pane. */
const answerPattern = /^─ (?:[●✔◆▲✖○] |[^─]*[.?!] ─)/;

const withoutDashes = (edge: string): string => edge.replaceAll('─', ' ').slice(1, -1);

function readRow(row: string): string {
  const [, corner, inside = ''] = /^([│╭┌├╰└])(.*)[│╮┐┤╯┘]$/.exec(row) ?? [];
  if (corner === undefined) return row;
  const isAnswer = (corner === '╭' || corner === '┌') && answerPattern.test(inside);
  return (isAnswer || corner === '╰' || corner === '└' ? withoutDashes(inside) : inside).trimEnd();
}

/**
 * The rows of a screen without the outer sides and corners of its frames, so that a test can match what a row says.
 * The title of a pane or a section keeps its dashes, as in "─ what now ───".
 */
export const withoutFrames = (rows: readonly string[]): string[] => rows.map(readRow);
