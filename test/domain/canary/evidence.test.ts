import { describe, expect, it } from 'vitest';
import { createOccurrenceLister, getUsualRates, isUsual } from '../../../source/domain/canary/evidence.ts';
import type { JudgeInput } from '../../../source/domain/canary/judge.ts';
import { sortOccurrences } from '../../../source/domain/canary/patterns.ts';
import { crash, every, failure, inputAt, outage, step, type TimedSignal, warning } from './canary-lab.ts';

// Times are in seconds. The run began at 800, and intel has been back with the change since 1000.
function sight(signals: TimedSignal[], more: Partial<JudgeInput> = {}, now = 2000) {
  const input = inputAt(now, signals, more);
  return { input, all: sortOccurrences(input.signals.flatMap(createOccurrenceLister(input))) };
}

const old = { node: 'ryzen' };
type Case = [title: string, signals: TimedSignal[], expected: unknown[], more?: Partial<JudgeInput>];

describe('an occurrence', () => {
  it.each<Case>([
    ['on an old node is from before until the run begins', [crash([799, 800], old)], ['before', 'old']],
    ['during the step of its node is left out', [crash([897, 898, 950, 1000, 1001])], ['old', 'new']],
    ['without a node is new from the first step on', [warning([899, 900], { node: null })], ['before', 'new']],
    [
      'is not new after a step that took no node down',
      [warning([950], { node: null })],
      ['before'],
      { steps: [step('intel', 900, 1000, { downAt: null })] },
    ],
  ])('%s', (_, ...[signals, expected, more]) => {
    expect(sight(signals, more).all.map(({ group }) => group)).toEqual(expected);
  });

  const dbDown = { outages: [outage('apps/db', 1300, 1400)] };
  const apiDown = { outages: [outage('', 1300, 1400)] };
  const ofNode = { subject: '' };

  it.each<Case>([
    ['is excused from two seconds before an outage', [crash([1297, 1298])], [null, 'outage'], dbDown],
    [
      'of a starting pod is excused for two minutes',
      [warning([1520, 1521], { kind: 'starting' })],
      ['outage', null],
      dbDown,
    ],
    [
      'of a starting pod is excused by a worker that is down',
      [warning([950], { ...old, kind: 'starting' })],
      ['control plane'],
    ],
    [
      'is not excused by a step that took no node down',
      [warning([950], old)],
      [null],
      { steps: [step('intel', 900, 1000, { downAt: null })] },
    ],
    ['of a boot is excused by no outage', [crash([1350], { ...ofNode, kind: 'boot' })], [null], apiDown],
    ['of a node is excused while Kubernetes is not seen', [warning([1350], ofNode)], ['control plane'], apiDown],
    [
      'of a node is not excused by an application, unlike that of another application or without a node',
      [warning([1350], ofNode), warning([1351]), warning([1352], { ...ofNode, node: null })],
      [null, 'outage', 'outage'],
      dbDown,
    ],
    [
      'before the run needs no excuse',
      [crash([799, 800], old)],
      [null, 'outage'],
      { outages: [outage('apps/db', 700, 850)] },
    ],
  ])('%s', (_, ...[signals, expected, more]) => {
    expect(sight(signals, more).all.map(({ excuse }) => excuse)).toEqual(expected);
  });

  it('is during an outage until its last second', () => {
    expect(sight([crash([1400, 1401])], dbDown).all.map(({ isDuring }) => isDuring)).toEqual([true, false]);
  });
});

describe('the rate on old nodes, in occurrences in 1,000 s,', () => {
  const dbDown = { outages: [outage('apps/db', 1700, null)] };

  it.each<[string, TimedSignal[], number, Partial<JudgeInput>?]>([
    ['counts until now', [crash([1000, 1200], old), crash([1400])], 2],
    [
      'counts a failing pod until it lands on a new node',
      [failure([1000, 1100, 1200], old), failure([1100, 1400])],
      7.5,
    ],
    ['counts it until now if it has not landed there', [failure([1000, 1200], old)], 2],
    ['counts it until now if it failed for less than a minute', [failure([1000, 1059], old), failure([1400])], 2],
    ['has its excused failures, too', [failure([1550, 1750], old), failure([1800])], 8, dbDown],
    ['has an excused warning for a minute', [warning([1940, 1950], old)], 16.7, dbDown],
    ['has no excused crash', [crash([1950], old)], 0, dbDown],
  ])('%s', (_, ...[signals, expected, more]) => {
    const { all, input } = sight(signals, more);
    expect(getUsualRates(all, input).old * 1e6).toBeCloseTo(expected, 1);
  });
});

it('expects a signal more often the more new nodes have it, compared with the old ones', () => {
  const { all } = sight(['a', 'b', 'c', 'd'].map((node) => crash(every(100, 1100, 1500), { node })));
  // Twenty in 400 s, of which three times the expected number, and three more, are chance.
  const rates = { before: 0, old: 2 / 400_000 };
  expect([1, 2, 8].map((oldNodes) => isUsual(all, { ...rates, oldNodes }))).toEqual([true, false, false]);
});
