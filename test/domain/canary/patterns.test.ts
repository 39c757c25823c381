import { describe, expect, it } from 'vitest';
import type { JudgeInput } from '../../../source/domain/canary/judge.ts';
import {
  crash,
  every,
  failure,
  judgeAt,
  outage,
  step,
  type TimedSignal,
  trace,
  unready,
  verdictAt,
  warning,
  withNewNodes,
} from './canary-lab.ts';

// Times are in seconds. The run began at 800, and intel has been back with the change since 1000.
type Case = [title: string, signals: TimedSignal[], expected: string, more?: Partial<JudgeInput>];
const check = (_: string, ...[signals, expected, more]: [Case[1], Case[2], Case[3]?]) =>
  expect(trace(signals, more)).toBe(expected);

const withStep = (...args: Parameters<typeof step>) => ({ steps: [step('intel', 900, 1000), step(...args)] });
const old = { node: 'ryzen' };

describe('a streak of warnings', () => {
  const going = every(20, 1010, 1800);

  it.each<Case>([
    [
      'on one node is excused during the step of another, but does not start again',
      [warning(going)],
      '1030 settling, 1155 nothing, 1210 settling, 1310 worse',
      withStep('m1mac', 1100, 1200),
    ],
    [
      'without a node starts again when a node goes down',
      [warning([1010, 1050, 1090, ...every(45, 1225, 1800)], { node: null })],
      '1050 settling, 1175 nothing, 1270 settling, 1540 worse',
      withStep('m1mac', 1100, 1200),
    ],
    [
      'but not because one goes down later',
      [warning(going, { node: null })],
      '1030 settling, 1310 worse',
      withStep('m1mac', 1500, 1600),
    ],
    ['survives a pause of 150 s', [warning([1010, 1160, 1310])], '1160 settling, 1310 worse'],
    ['that is quick is still waited for 15 s', [warning([1010, 1015])], '1015 settling, 1030 nothing'],
  ])('%s', check);

  it('is no longer endless once its next warning is overdue', () => {
    const signals = [warning(every(20, 1010, 1330))];
    expect([1374, 1375].map((now) => verdictAt(now, signals))).toEqual(['worse', 'nothing']);
  });

  it('is not endless with only two warnings', () => {
    expect(verdictAt(1110, [warning([1010, 1110])], { patienceMs: 60_000 })).toBe('settling');
  });
});

describe('containers that exit soon after their start', () => {
  const quick = [crash([1425, 1465], { uptimeMs: 30_000 })];
  const stops = '1425 settling, 1465 worse';
  const passes = '1425 settling, 1570 nothing';

  it.each<Case>([
    ['get no time for the reboot of another node', quick, stops, withStep('m1mac', 1300, 1400)],
    ['nor for a later one of their own', quick, stops, withStep('intel', 1600, 1700)],
    ['nor for the move of another application', quick, stops, { outages: [outage('apps/db', 1390, 1400, false)] }],
    ['nor for a later move', quick, stops, { outages: [outage('apps/web', 1600, 1700)] }],
    ['get time from the end of a long move', quick, passes, { outages: [outage('apps/web', 1100, 1400)] }],
    ['or from the start of one that goes on', quick, passes, { outages: [outage('apps/web', 1390, null)] }],
    ['but not from its later end', quick, stops, { outages: [outage('apps/web', 1100, 1700)] }],
    ['get none after a whole minute', [crash([1065, 1115], { uptimeMs: 60_000 })], '1065 settling, 1115 worse'],
    ['get it two minutes after the reboot', [crash([1120, 1160], { uptimeMs: 30_000 })], '1120 settling, 1265 nothing'],
  ])('%s', check);
});

it('keeps a slow pattern for twice its gap', () => {
  const signals = [crash([1100, 1500, 1900])];
  expect([2700, 2701].map((now) => verdictAt(now, signals))).toEqual(['worse', 'fine']);
});

it('counts failed pods one by one, also at one moment', () => {
  expect(verdictAt(1205, [failure([1200, 1201, 1202])])).toBe('worse');
});

it('waits for a killed container only if the reboot does not explain it', () => {
  expect(trace([crash([1020], { isKilled: true })])).toBe('');
});

describe('other subjects', () => {
  const going = warning(every(10, 1200, 1800));
  const stops = '1200 fine, 1210 settling, 1500 worse';
  const had = (subjects: string[], more = {}) =>
    subjects.map((subject) => warning(every(10, 500, 790), { subject, ...more }));

  it.each<Case>([
    ['excuse no warning if only one had it on this node before', [going, ...had(['a'])], stops],
    ['nor if it had no node', [warning(going.at, { node: null }), ...had(['a', 'b'], { node: null })], stops],
    ['nor if their pods were starting', [going, ...had(['a', 'b'], { kind: 'starting' })], stops],
    ['nor if an old node had it once', [going, warning([1195], { ...old, subject: 'a' })], stops],
    [
      'excuse no crash',
      [crash([1100, 1200]), warning(every(10, 1090, 1800), { ...old, subject: 'a', signature: 'crash' })],
      '1100 settling, 1200 worse',
    ],
  ])('%s', check);

  const listKeys = (...args: Parameters<typeof judgeAt>) =>
    judgeAt(...args)
      .map(({ key }) => key)
      .toSorted();
  const each = ['signal a', 'signal b', 'signal c'];

  it('get one more line together only if it says more than their own', () => {
    const once = ['a', 'b', 'c'].map((subject, index) => crash([1100 + 50 * index], { subject }));
    expect(listKeys(1210, once)).toEqual([...each, 'signal crash *']);
    expect(listKeys(1210, [...once, crash([1205], { subject: 'a' })])).toEqual(each);
  });

  it('get no line together while each is waited for, or all is fine', () => {
    const streaks = ['a', 'b', 'c'].map((subject, index) => warning(every(30, 1010 + 10 * index, 1100), { subject }));
    expect([listKeys(1100, streaks), listKeys(1700, streaks)]).toEqual([each, []]);
  });
});

it('excuses flapping only by warnings from before the run', () => {
  const probes = warning(every(20, 1090, 1140), old);
  expect(verdictAt(1140, [unready([1100, 1120, 1140]), probes])).toBe('worse');
});

it('names no subject for a signal of the nodes, and blames all that have it', () => {
  const signals = ['intel', 'm1mac'].map((node, index) => crash([1300 + 50 * index], { subject: '', node }));
  const [found] = judgeAt(1360, signals, { ...withStep('m1mac', 1100, 1200), ...withNewNodes('intel', 'm1mac') });
  expect(found).toMatchObject({ node: null, failsOn: ['intel', 'm1mac'], text: expect.stringMatching(/^crashed/) });
});

it('blames an application, not its only node', () => {
  expect(judgeAt(1210, [crash([1100, 1200])])).toMatchObject([{ node: null, failsOn: ['intel'] }]);
});
