import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { buildRunPage } from '../../../source/domain/run/page/page.ts';
import type { NodeMark } from '../../../source/domain/run/page/types.ts';
import { countUrgentNodeRows, fitNodeTable } from '../../../source/ui/run/node-list.ts';
import { lineToText } from '../../../source/ui/text/lines.ts';
import { workersPlan } from '../../domain/run/overview-lab.ts';
import { drive, runNode, runPlan } from '../../domain/run/run-lab.ts';
import { cases } from '../../helpers/property-seed.ts';

function listNodes(marks: readonly NodeMark[], at: number, space: number) {
  const page = buildRunPage({ state: drive(workersPlan(marks.length)).state(), turns: [], reported: null }, 0);
  const nodes = page.nodes.map((one, index) => ({ ...one, mark: marks[index] ?? 'waiting', isCurrent: index === at }));
  const { rows, folded } = fitNodeTable({ ...page, nodes }, 80, space);
  return {
    height: 1 + rows.length + folded.length,
    shown: rows.map((row) => Number(/ w(\d+)/.exec(JSON.stringify(row))?.[1])),
    folded: folded.map(lineToText).join('').trim(),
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

it('fits any nodes into its lines, counts those that it folds, and folds a faulty one last', async () => {
  const lists = fc.property(anyMarks, fc.nat(20), fc.integer({ min: 3, max: 12 }), (marks, turn, space) => {
    const at = turn % marks.length;
    const { height, shown, folded } = listNodes(marks, at, space);
    expect(height).toBeLessThanOrEqual(space);
    expect(shown).toContain(at);
    expect(shown.length + Number(folded.split(' ')[0])).toBe(marks.length);
    const isFaultFolded = marks.some((mark, index) => mark === 'faulty' && !shown.includes(index));
    if (isFaultFolded) expect(shown.filter((index) => index !== at && marks[index] !== 'faulty')).toEqual([]);
  });
  await fc.assert(lists, { numRuns: cases(1000) });
});

const halfway = (): NodeMark[] => [...Array(10).fill('done'), 'current', ...Array(9).fill('waiting')];

it('shows the neighbours of the current node, and counts the others', () => {
  expect(listNodes(halfway(), 10, 5)).toMatchObject({ shown: [9, 10, 11], folded: '17 more: 9 done, 8 not begun' });
  expect(listNodes(halfway(), 10, 21).folded).toBe('');
});

it.each([
  ['10.0.0.1', ['▸ a', '  b', '  b'], 3],
  ['10.0.0.2', ['  a', '▸ b', '  a'], 4],
])('gives one row to a faulty node, however many steps it has: %s', (address, names, urgentRows) => {
  const both = [runNode('a', '10.0.0.1'), runNode('b', '10.0.0.2')];
  const run = drive(runPlan({ nodes: [...both, ...both] }));
  run.send({ type: 'paused' });
  const nodeProblems = new Map([[address, 'not responding']]);
  const page = buildRunPage({ state: run.state(), turns: [], reported: null, nodeProblems }, 0);
  expect(fitNodeTable(page, 80, 10).rows.map(([name]) => name)).toMatchObject(names.map((text) => ({ text })));
  expect(countUrgentNodeRows(page.nodes)).toBe(urgentRows);
});
