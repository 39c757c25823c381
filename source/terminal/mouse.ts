/** An event of the left button or the wheel. The position is in cells, counted from 0. */
export interface MouseEvent {
  readonly kind: 'press' | 'drag' | 'release' | 'wheel up' | 'wheel down';
  readonly column: number;
  readonly row: number;
}

/** These enable button and wheel reports, drag reports, and the SGR report format. */
const mouseTrackingModes = ['1000', '1002', '1006'];

export const enableMouseSequence = mouseTrackingModes.map((mode) => `\x1b[?${mode}h`).join('');
export const disableMouseSequence = mouseTrackingModes.map((mode) => `\x1b[?${mode}l`).join('');

const wheelUpCode = 64;
const wheelDownCode = 65;
const motionBit = 32;
/** Shift, Alt and Ctrl are ignored. */
const modifierMask = 4 + 8 + 16;

/** Parses `BUTTON;COLUMN;ROW` followed by `M`, or by `m` for a release. Returns null for the other buttons. */
export function parseMouseReport(report: string): MouseEvent | null {
  const [code = 0, column = 0, row = 0] = report.slice(0, -1).split(';').map(Number);
  const button = code & ~modifierMask;
  const position = { column: column - 1, row: row - 1 };
  if (button === wheelUpCode) return { kind: 'wheel up', ...position };
  if (button === wheelDownCode) return { kind: 'wheel down', ...position };
  if ((button & ~motionBit) !== 0) return null;
  if (report.endsWith('m')) return { kind: 'release', ...position };
  return { kind: button === motionBit ? 'drag' : 'press', ...position };
}
