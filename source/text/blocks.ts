const eighthBlockGlyphs = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
/** The fonts of the Linux console and of serial terminals have only the half block and the full one. */
const halfBlockGlyphs = ['_', '_', '▄', '▄', '▄', '▄', '█', '█'];

const consoleTermPattern = /^(?:linux|vt\d+|ansi)(?:-|$)/;

/**
 * Returns the cells from top to bottom. A gap is blank, and every measured value is visible, even 0.
 * @param fraction - the filled part of the height, from 0 to 1, or null for a gap
 */
export function renderGraphColumn(
  fraction: number | null,
  height: number,
  term = process.env.TERM ?? '',
): readonly string[] {
  const blocks = consoleTermPattern.test(term) ? halfBlockGlyphs : eighthBlockGlyphs;
  const level = fraction === null ? 0 : Math.max(1, Math.ceil(fraction * height * blocks.length));
  return Array.from({ length: height }, (_, row) => {
    const below = (height - 1 - row) * blocks.length;
    return blocks[Math.min(blocks.length, level - below) - 1] ?? ' ';
  });
}
