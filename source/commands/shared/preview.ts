import { truncate } from '../../text/width.ts';

let shownRows = 0;

export const canShowPreview = (): boolean => process.stdout.isTTY === true && process.env.TERM !== 'dumb';

/** Whatever else writes to the terminal calls this first. */
export function erasePreview(): void {
  if (shownRows === 0) return;
  process.stdout.write(`\r\u001b[${shownRows}A\u001b[J`);
  shownRows = 0;
}

/** Replaces the last preview. A line that wraps or has scrolled away could not be erased, so the lines are cut to fit. */
export function showPreview(lines: readonly string[]): void {
  const { columns, rows } = process.stdout;
  const fitting = lines.slice(0, Math.max(0, rows - 1)).map((line) => `${truncate(line, columns - 1)}\n`);
  erasePreview();
  process.stdout.write(fitting.join(''));
  shownRows = fitting.length;
}
