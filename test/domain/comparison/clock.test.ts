import { describe, expect, it } from 'vitest';
import { type Clock, decide } from '../../../source/domain/comparison/clock.ts';
import { type RunFinding, stopAfterPatience } from '../../../source/domain/comparison/findings.ts';

const open = (key: string, more: Partial<RunFinding> = {}): RunFinding => ({
  ...{ key, subject: { kind: 'workload' }, node: null, text: key, extent: 1, ...stopAfterPatience },
  ...more,
});
const passed = (key: string) => open(key, { verdict: 'pass' });
const signal = (key: string, untilMinute = 100) => open(key, { waitUntil: untilMinute * 60_000 });

/** One round a minute, with a patience of two. */
function track(rounds: readonly (readonly RunFinding[])[]) {
  let last: Clock | null = null;
  return rounds.map((findings, minute) => {
    const { comparison, clock } = decide(
      { workloads: null, findings },
      { date: minute * 60_000, patienceMs: 120_000 },
      last,
    );
    last = clock;
    const { differences } = comparison;
    return {
      ...clock,
      differences,
      verdicts: differences.map(({ key, verdict, isNote }) => `${key} ${isNote ? 'note' : verdict}`),
    };
  });
}

const a = open('a');
const b = open('b');
const repeat = (count: number, ...findings: RunFinding[]): RunFinding[][] => Array(count).fill(findings);

it.each([
  ['stops at once for what needs no wait', [[open('a', { waitUntil: undefined })]], ['a worse']],
  ['waits for the patience', repeat(2, a), ['a settling']],
  ['stops when it is over', repeat(3, a), ['a worse']],
  ['gives what comes later its own patience', [[a], [a], [a, b]], ['a worse', 'b settling']],
  ['lets the progress of one count for all', [[a, b], [a], [a]], ['a settling']],
  ['takes the end of a signal for no progress', [[a, signal('b')], [a], [a]], ['a worse']],
  ['counts a state only once', ['x', 'y', 'x', 'y'].map((progress) => [open('a', { progress })]), ['a worse']],
  ["waits until a signal's own time, whatever the patience", repeat(5, signal('a', 5)), ['a settling']],
  ['stops at that time', repeat(6, signal('a', 5)), ['a worse']],
  [
    'lists notes before what passes, and waits for neither',
    [[passed('a'), open('b', { verdict: 'note' })]],
    ['b note', 'a fine'],
  ],
])('%s', (_, rounds, verdicts) => {
  expect(track(rounds).at(-1)?.verdicts).toEqual(verdicts);
});

it('counts the steady time from when the last thing was missing, also while a signal is awaited', () => {
  const rounds = [[], [passed('a')], [signal('b')], [a], []];
  expect(track(rounds).map(({ steadyMs }) => steadyMs)).toEqual([0, 60_000, 120_000, null, 0]);
});

it('dates a finding by its first sight, unless its rule knows better', () => {
  const found = track([[], [a], [a, open('b', { since: 5, counts: 'twice' })]]).at(-1)?.differences;
  expect(found).toMatchObject([
    { since: 60_000, text: 'a' },
    { since: 5, text: 'b (twice)' },
  ]);
});

describe('a first crash, or a pod that fails on an untouched node,', () => {
  const late = [signal('b'), open('c', { isElsewhere: true })];

  it.each([
    ['is awaited after nine minutes of other doubts', repeat(9, signal('a')), 'settling'],
    ['is a note after ten, so that the wait ends in a large cluster', repeat(10, signal('a')), 'note'],
    ['is awaited after a pull of eleven minutes', repeat(11, open('a', { isPulling: true })), 'settling'],
    ['is awaited if a pull has held the run too', repeat(11, signal('a'), open('d', { isPulling: true })), 'settling'],
    ['is awaited after a calm watch of eleven minutes', repeat(11), 'settling'],
  ])('%s', (_, rounds, verdict) => {
    expect(track([...rounds, late]).at(-1)?.verdicts).toEqual([`b ${verdict}`, `c ${verdict}`]);
  });

  it('does not end the wait for earlier doubts, or for a pod on a changed node', () => {
    expect(track([...repeat(11, signal('a')), [signal('a'), b]]).at(-1)?.verdicts).toEqual([
      'a settling',
      'b settling',
    ]);
  });
});

it('gives a late pull its whole time', () => {
  const rounds = [...repeat(10), ...repeat(35, open('a', { isPulling: true }))];
  expect(track(rounds).findIndex(({ verdicts }) => verdicts.includes('a worse'))).toBe(39);
});

it('keeps the 40 worst differences', () => {
  expect(track([[...Array(40).fill(passed('b')), a]])[0]?.verdicts).toEqual([
    'a settling',
    ...Array(39).fill('b fine'),
  ]);
});
