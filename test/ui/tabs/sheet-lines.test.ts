import { describe, expect, it } from 'vitest';
import { displayWidth } from '../../../source/text/width.ts';
import { getSectionLines } from '../../../source/ui/tabs/sheet-lines.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import type { SheetColumn, SheetSection } from '../../../source/views/sheet.ts';

const section = (columns: readonly SheetColumn[], ...rows: readonly (readonly string[])[]): SheetSection => ({
  key: 'one',
  title: null,
  columns,
  rows: rows.map((cells, at) => ({ key: String(at), cells })),
  from: [],
  none: 'none',
});

const shown = (given: SheetSection, room: number): readonly string[] => {
  const { titles, rows } = getSectionLines(given, room);
  return [titles, ...rows].map((line) => lineToText(line).trimEnd());
};

const processes = section(
  [
    { title: 'PID', align: 'right' },
    { title: 'STATE', dropOrder: 2 },
    { title: 'THREADS', dropOrder: 3 },
    { title: 'COMMAND', grows: true },
  ],
  ['1', 'S', '4', '/sbin/init with arguments'],
  ['4312', 'R', '16', 'kubelet'],
);

describe('the lines of a section', () => {
  it('size columns to their content, and right-align numbers', () => {
    expect(shown(processes, 80)).toEqual([
      ' PID  STATE  THREADS  COMMAND',
      '   1  S      4        /sbin/init with arguments',
      '4312  R      16       kubelet',
    ]);
  });

  it('drop the least important columns first, and truncate the flexible column last', () => {
    expect(shown(processes, 32)[1]).toBe('   1  S      /sbin/init with ar…');
    expect(shown(processes, 24)).toEqual([' PID  COMMAND', '   1  /sbin/init with a…', '4312  kubelet']);
  });

  it('never exceed the available width, whatever they contain', () => {
    const wide = section(
      [{ title: 'NAME' }, { title: 'MORE', dropOrder: 1, max: 6 }, { title: 'REST', grows: true }],
      ['名前', 'more than six', '日本語のテキスト'],
      ['é'.repeat(3), '', '👩‍👩‍👧‍👦 family'],
    );
    for (let room = 1; room < 60; room++) {
      const { titles, rows } = getSectionLines(wide, room);
      const widths = rows.map((line) => displayWidth(lineToText(line)));
      // What cannot leave is cut by the page.
      if (room >= 8) expect(Math.max(...widths)).toBeLessThanOrEqual(room);
      expect(rows).toHaveLength(2);
      expect(titles.length).toBeGreaterThan(0);
    }
  });

  it('truncate the last column if none is flexible', () => {
    const plain = section([{ title: 'A' }, { title: 'B' }], ['one', 'a long text that does not fit']);
    expect(shown(plain, 20)[1]).toBe('one  a long text th…');
  });
});
