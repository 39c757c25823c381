import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { NodeMark } from '../../../source/domain/run/overview/overview.ts';
import { nodeListLines } from '../../../source/ui/run/node-list.ts';
import { lineToText, toLine } from '../../../source/ui/text/lines.ts';
import { overviewOf, workersPlan } from '../../domain/run/overview-lab.ts';
import { drive } from '../../domain/run/run-lab.ts';
import { cases } from '../../helpers/property-seed.ts';
import { progressOf } from '../../helpers/runs.ts';

function listNodes(marks: readonly NodeMark[], at: number, space: number, work: readonly string[] = []) {
  const state = { ...drive(workersPlan(marks.length)).state(), at };
  const nodes = state.plan.nodes.map((node, index) => ({
    node,
    at: index,
    mark: marks[index] ?? 'waiting',
    status: '',
  }));
  const input = { run: progressOf(state), overview: { ...overviewOf(state), nodes }, columns: 80, now: 0 };
  const lines = nodeListLines(
    input,
    space,
    work.map((text) => toLine(text)),
  ).map(lineToText);
  const toIndex = (line: string): number => Number(/ w(\d+) /.exec(line)?.[1] ?? -1);
  const folds = lines.filter((line) => toIndex(line) < 0 && !work.includes(line));
  return {
    lines,
    shown: lines.map(toIndex).filter((index) => index >= 0),
    folded: folds.map((line) => (line.match(/\d+/g) ?? []).reduce((sum, count) => sum + Number(count), 0)),
  };
}

const anyMark = fc.constantFrom<NodeMark>(
  'done',
  'done',
  'waiting',
  'waiting',
  'faulty',
  'skipped',
  'current',
  'rolled back',
);
const anyMarks = fc.array(anyMark, { minLength: 1, maxLength: 20 });

it('fits any nodes into its lines, counts those that it folds, and folds a faulty one last', () => {
  const lists = fc.property(anyMarks, fc.nat(20), fc.integer({ min: 1, max: 12 }), (marks, turn, space) => {
    const { lines, shown, folded } = listNodes(marks, turn % (marks.length + 1), space);
    expect(lines.length).toBeLessThanOrEqual(space);
    if (space > 1) expect(folded.reduce((sum, count) => sum + count, shown.length)).toBe(marks.length);
    const isFaultFolded = marks.some((mark, index) => mark === 'faulty' && !shown.includes(index));
    if (isFaultFolded) expect(shown.filter((index) => marks[index] !== 'faulty')).toEqual([]);
  });
  fc.assert(lists, { numRuns: cases(1000) });
});

const halfway = (): NodeMark[] => [...Array(10).fill('done'), 'current', ...Array(9).fill('waiting')];

it('shows the neighbours of the current node, between a line for those before and one for those after', () => {
  expect(listNodes(halfway(), 10, 5)).toMatchObject({ shown: [9, 10, 11], folded: [9, 8] });
  expect(listNodes(halfway(), 10, 20).folded).toEqual([]);
});

it('joins the two lines to keep a faulty node and the current one in sight', () => {
  expect(listNodes(halfway().with(2, 'faulty'), 10, 3)).toMatchObject({ shown: [2, 10], folded: [18] });
});

it('keeps the node in progress with its phases, however many others have a fault', () => {
  const { lines, shown } = listNodes(halfway().fill('faulty', 0, 5), 10, 3, ['reboot']);
  expect(shown).toEqual([0, 10]);
  expect(lines[2]).toBe('reboot');
});
