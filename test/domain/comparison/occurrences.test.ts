import { describe, expect, it } from 'vitest';
import type { SignalInput } from '../../../source/domain/comparison/count-signals.ts';
import { createOccurrenceLister, createUsualCheck } from '../../../source/domain/comparison/occurrences.ts';
import { sortOccurrences } from '../../../source/domain/comparison/streaks.ts';
import { crash, every, inputAt, outage, step, type TimedSignal, warning, withNewNodes } from './signal-lab.ts';

// Times are in seconds. The run began at 800, and intel has been back with the change since 1000.
function place(signals: TimedSignal[], more: Partial<SignalInput> = {}) {
  const input = inputAt(3000, signals, more);
  return { input, all: sortOccurrences(input.signals.flatMap(createOccurrenceLister(input))) };
}

const old = { node: 'ryzen' };
type Case = [title: string, signals: TimedSignal[], expected: unknown[], more?: Partial<SignalInput>];

describe('an occurrence', () => {
  const noneDown = { steps: [step('intel', 900, 1000, { downAt: null })] };

  it.each<Case>([
    ['on an old node is from before until the run begins', [crash([799, 800], old)], ['before', 'old']],
    ['during the step of its node is left out', [crash([897, 898, 950, 1000, 1001])], ['old', 'new']],
    ['in a log is new from its step on', [warning([900, 901], { source: 'log' })], ['old', 'new']],
    ['without a node is new from the first step on', [warning([899, 900], { node: null })], ['before', 'new']],
    ['is not new after a step that took no node down', [warning([950], { node: null })], ['before'], noneDown],
  ])('%s', (_, ...[signals, expected, more]) => {
    expect(place(signals, more).all.map(({ group }) => group)).toEqual(expected);
  });

  const dbDown = { outages: [outage('apps/db', 1300, 1400)] };
  const ofNode = { subject: '' };

  it.each<Case>([
    [
      'is excused from two seconds before an outage until 30 s after it',
      [crash([1297, 1298, 1430, 1431])],
      [null, 'outage', 'outage', null],
      dbDown,
    ],
    [
      'is excused by an outage for a quarter of an hour at most',
      [crash([2230, 2231])],
      ['outage', null],
      { outages: [outage('apps/db', 1300, null)] },
    ],
    [
      'is not excused by a missing replica of another application',
      [crash([1350])],
      [null],
      { outages: [outage('apps/db', 1300, 1400, false)] },
    ],
    [
      'is excused by a worker that is down only if it is a warning or harmless',
      [warning([950], old), warning([951], { ...old, kind: 'notice' }), crash([952], old)],
      ['node', 'node', null],
    ],
    [
      "of the pod network's agent is excused only by an application in its namespace",
      [crash([1350, 1550], { subject: 'kube-system/cilium' })],
      [null, 'outage'],
      { outages: [outage('apps/db', 1300, 1400), outage('kube-system/cilium-operator', 1500, 1600)] },
    ],
    ['is not excused by a step that took no node down', [warning([950], old)], [null], noneDown],
    [
      'of a node is not excused by an application, unlike that of another application or without a node',
      [warning([1350], ofNode), warning([1351]), warning([1352], { ...ofNode, node: null })],
      [null, 'outage', 'outage'],
      dbDown,
    ],
  ])('%s', (_, ...[signals, expected, more]) => {
    expect(place(signals, more).all.map(({ excuse }) => excuse)).toEqual(expected);
  });

  it('knows when the last disruption before it ended, or will end', () => {
    expect(place([crash([1100, 1350, 1500])], dbDown).all.map(({ calmFrom }) => calmFrom / 1000)).toEqual([
      1000, 1400, 1400,
    ]);
  });
});

describe('what is usual', () => {
  /** How many crashes within a minute on each of these nodes are still usual. */
  function findLimit(others: TimedSignal[], nodes = ['intel']): number {
    const more = { ...withNewNodes(...nodes), steps: nodes.map((node) => step(node, 900, 1000)) };
    const isStillUsual = (count: number): boolean => {
      const { input, all } = place(
        [...others, ...nodes.map((node) => crash(every(1, 2000, 1999 + count), { node }))],
        more,
      );
      return createUsualCheck(all, input)(all.filter(({ group }) => group === 'new'));
    };
    return every(1, 1, 50).findIndex((count) => !isStillUsual(count));
  }

  it.each<[string, number, TimedSignal[], string[]?]>([
    ['nothing', 0, []],
    ['one crash in the hour before the run', 1, [crash([-2800])]],
    [
      'one a minute before the run',
      7,
      [crash(every(60, 200, 800 - 1))].map((one) => ({ ...one, at: [...one.at, 799] })),
    ],
    ['one a minute on an old node', 6, [crash(every(60, 1400, 1940), old)]],
    ['the same, shared by three new nodes', 4, [crash(every(60, 1400, 1940), old)], ['a', 'b', 'c']],
  ])('after %s, is %i in a minute', (_, limit, others, nodes = ['intel']) => {
    expect(findLimit(others, nodes)).toBe(limit);
  });
});
