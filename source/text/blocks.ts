const eighths = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
/** The fonts of the Linux console and of serial terminals have only the half block and the full one. */
const halves = ['_', '_', '▄', '▄', '▄', '▄', '█', '█'];

const consoles = /^(?:linux|vt\d+|ansi)(?:-|$)/;

/**
 * Returns the cells from top to bottom. A gap is blank, and every measured value is visible, even 0.
 * @param fraction - the filled part of the height, from 0 to 1, or null for a gap
 */
export function blockColumn(share: number | null, height: number, term = process.env.TERM ?? ''): readonly string[] {
  const blocks = consoles.test(term) ? halves : eighths;
  const level = share === null ? 0 : Math.max(1, Math.ceil(share * height * blocks.length));
  return Array.from({ length: height }, (_, row) => {
    const below = (height - 1 - row) * blocks.length;
    return blocks[Math.min(blocks.length, level - below) - 1] ?? ' ';
  });
}
