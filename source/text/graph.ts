/** The fonts of the Linux console and of serial terminals have neither Braille nor round corners. */
export const hasConsoleFont = (term = process.env.TERM ?? ''): boolean => /^(?:linux|vt\d+|ansi)(?:-|$)/.test(term);

/** A Braille cell has two columns of four dots. */
export const valuesPerCell = 2;
const dotsPerCell = 4;

const brailleStart = 0x2800;
/** The bits of a cell's column that is filled from the bottom with 0 to 4 dots. */
const leftDots = [0, 0x40, 0x44, 0x46, 0x47];
const rightDots = [0, 0x80, 0xa0, 0xb0, 0xb8];
const consoleGlyphs = [' ', '_', '▄', '▄', '█'];

function drawCell(left: number, right: number, isConsole: boolean): string {
  if (isConsole || left + right === 0) return consoleGlyphs[Math.max(left, right)] ?? ' ';
  return String.fromCodePoint(brailleStart + (leftDots[left] ?? 0) + (rightDots[right] ?? 0));
}

/**
 * Returns the rows from top to bottom, with a cell for every two values. A gap is blank, and every measured value is
 * visible, even 0.
 * @param fractions - the filled part of the height, from 0 to 1, or null for a gap
 */
export function drawGraph(fractions: readonly (number | null)[], height = 1, term?: string): readonly string[] {
  const isConsole = hasConsoleFont(term);
  const levels = fractions.map((part) => (part === null ? 0 : Math.max(1, Math.ceil(part * height * dotsPerCell))));
  return Array.from({ length: height }, (_, row) => {
    const dotsBelow = (height - 1 - row) * dotsPerCell;
    const countDots = (index: number): number => Math.min(dotsPerCell, Math.max(0, (levels[index] ?? 0) - dotsBelow));
    let text = '';
    for (let index = 0; index < levels.length; index += valuesPerCell)
      text += drawCell(countDots(index), countDots(index + 1), isConsole);
    return text;
  });
}
