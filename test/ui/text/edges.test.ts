import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type EdgeKind, edgeColumns, edgeLine, getFrameTone } from '../../../source/ui/text/edges.ts';
import { asideSpan, lineToText, lineWidth, span, toLine } from '../../../source/ui/text/lines.ts';

beforeEach(() => vi.stubEnv('TERM', 'xterm-256color'));
afterEach(() => vi.unstubAllEnvs());

const label = [span(' ryzen '), asideSpan('   1 h')];
const draw = (kind: EdgeKind, columns: number): string => lineToText(edgeLine(kind, label, columns, 'frame'));

it('has the title on the left and the aside on the right', () => {
  expect(draw('top', 20)).toBe('╭─ ryzen ──── 1 h ─╮');
  expect(draw('divider', 20)).toBe('├─ ryzen ──── 1 h ─┤');
  expect(lineToText(edgeLine('bottom', [], 8, 'frame'))).toBe('╰──────╯');
});

it('drops the aside before it cuts the title', () => {
  expect(draw('top', 17)).toBe('╭─ ryzen ─ 1 h ─╮');
  expect(draw('top', 16)).toBe('╭─ ryzen ──────╮');
  expect(draw('top', 10)).toBe('╭─ ryz… ─╮');
});

it('has square corners on the Linux console', () => {
  vi.stubEnv('TERM', 'linux');
  expect(draw('top', 11)).toBe('┌─ ryzen ─┐');
  expect(draw('bottom', 11)).toBe('└─ ryzen ─┘');
});

it('is exactly as wide as its pane', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', ' ', '界'), maxLength: 30 });
  await fc.assert(
    fc.property(fc.array(text), text, fc.integer({ min: edgeColumns, max: 100 }), (parts, aside, columns) => {
      const line = edgeLine('top', [...parts.map((part) => span(part)), asideSpan(aside)], columns, 'frame');
      expect(lineWidth(line)).toBe(columns);
    }),
  );
});

it('is bright only with the focus, and then has the colour of a state in its title', () => {
  expect(getFrameTone(toLine('✖ down', 'blocked'), false)).toBe('frame');
  expect(getFrameTone(toLine('✖ down', 'blocked'), true)).toBe('blocked');
  expect(getFrameTone(toLine('log', 'bold'), true)).toBe('focus');
});
