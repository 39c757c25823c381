/** An event of the left button or the wheel. The position is in cells, counted from 0. */
export interface MouseEvent {
  readonly kind: 'press' | 'drag' | 'release' | 'wheel up' | 'wheel down';
  readonly column: number;
  readonly row: number;
}

/** These enable button and wheel reports, drag reports, and the SGR report format. */
const modes = ['1000', '1002', '1006'];

export const startMouse = modes.map((mode) => `\x1b[?${mode}h`).join('');
export const stopMouse = modes.map((mode) => `\x1b[?${mode}l`).join('');

const wheelUp = 64;
const wheelDown = 65;
const isMoving = 32;
/** Shift, Alt and Ctrl are ignored. */
const modifiers = 4 + 8 + 16;

/** Parses `BUTTON;COLUMN;ROW` followed by `M`, or by `m` for a release. Returns null for the other buttons. */
export function parseMouseReport(report: string): MouseEvent | null {
  const [code = 0, column = 0, row = 0] = report.slice(0, -1).split(';').map(Number);
  const button = code & ~modifiers;
  const place = { column: column - 1, row: row - 1 };
  if (button === wheelUp) return { kind: 'wheel up', ...place };
  if (button === wheelDown) return { kind: 'wheel down', ...place };
  if ((button & ~isMoving) !== 0) return null;
  if (report.endsWith('m')) return { kind: 'release', ...place };
  return { kind: button === isMoving ? 'drag' : 'press', ...place };
}
