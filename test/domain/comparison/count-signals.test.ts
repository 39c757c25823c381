import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { SignalInput } from '../../../source/domain/comparison/count-signals.ts';
import {
  check,
  crash,
  every,
  failure,
  judgeAt,
  outage,
  type TimedSignal,
  type TraceCase,
  twoNodes,
  unready,
  verdictAt,
  warning,
  withNewNodes,
} from './signal-lab.ts';

// Times are in seconds. The run began at 800, and intel has been back with the change since 1000.
const old = { node: 'ryzen' };
const nodeless = { node: null };

describe('a signal on a new node', () => {
  it.each<TraceCase>([
    ['passes if it was as frequent before', [crash([400, 550, 700, 1100, 1200, 1300])], ''],
    ['passes if old nodes have it too', [crash([1100, 1200, 1300]), crash([1090, 1210], old)], ''],
    ['passes if it has moved there from an old node', [failure([830, 885], old), failure(every(43, 1010, 1800))], ''],
    ['stops the run if it was rare before', [crash([-6000, 1100, 1200])], '1200 stop'],
    [
      'stops the run if it is much more frequent',
      [warning([100, 400, 700]), warning(every(20, 1010, 1800))],
      '1110 wait, 1310 stop',
    ],
    [
      'is not excused by the crashes of another application',
      [crash([1100, 1200]), crash([1090, 1190], { ...old, subject: 'apps/db' })],
      '1100 wait, 1200 stop',
    ],
    [
      'is not excused by what an outage did to old nodes',
      [crash([1100], old), crash([1300, 1400])],
      '1300 wait, 1400 stop',
      { outages: [outage('apps/db', 1090, 1150)] },
    ],
    ['is a note if its application was changed', [crash([1100, 1200])], '1100 note', { changed: ['apps/web'] }],
    [
      'is a note for a CronJob that was failing before',
      [failure(every(20, 1200, 1800))],
      '1200 note',
      { failingJobs: ['apps/web'] },
    ],
    ['is a note if it does no harm', [warning(every(10, 1010, 1800), { kind: 'notice' })], '1040 note'],
    ['is left out if the user has accepted or muted it', [crash([1100, 1200])], '', { ignored: ['apps/web'] }],
    ['is left to the comparison if its pod is starting', [warning(every(10, 1010, 1800), { kind: 'starting' })], ''],
    [
      'counts for neither side once its node was rolled back',
      [crash([1050, 1060, 1070]), crash([1300, 1400], { node: 'm1mac' })],
      '1300 wait, 1400 stop',
      { ...twoNodes, ...withNewNodes('m1mac') },
    ],
  ])('%s', check);

  it('passes on an old node', () => {
    expect(verdictAt(1300, [crash([1100, 1200, 1300], old)])).toBe('nothing');
  });

  it('is forgotten after an hour', () => {
    expect([4795, 4800].map((now) => verdictAt(now, [crash([1200])]))).toEqual(['note', 'nothing']);
  });
});

describe('a warning that other applications have', () => {
  const going = warning(every(20, 1200, 1800));
  const other = (at: readonly number[], more = {}) => warning(at, { subject: 'apps/db', ...more });
  const stops = '1200 wait, 1500 stop';

  it.each<TraceCase>([
    ['passes if they have it on old nodes', [going, other(every(20, 1100, 1800), old)], ''],
    ['passes if they had it on this node before', [going, other(every(20, 500, 790))], ''],
    [
      'passes if only its numbers differ',
      [{ ...going, text: 'port 80 is odd' }, other(every(20, 500, 790), { text: 'port 443 is odd' })],
      '',
    ],
    [
      'stops the run if theirs has another message',
      [going, other(every(20, 500, 790), { text: 'Odd: all is lost' })],
      stops,
    ],
    ['stops the run if their pods were starting', [going, other(every(20, 500, 790), { kind: 'starting' })], stops],
    ['stops the run if it has no node', [{ ...going, node: null }, other(every(20, 500, 790), nodeless)], stops],
  ])('%s', check);
});

describe('a warning without a node', () => {
  it.each<TraceCase>([
    ['counts anywhere', [warning(every(20, 1010, 1800), nodeless)], '1030 wait, 1310 stop'],
    ['passes if it was there before', [warning(every(20, 600, 1800), nodeless)], ''],
    ['passes if it comes every minute, and did so once before the run', [warning(every(60, 780, 1800), nodeless)], ''],
    [
      'stops the run if it came just once before, and then not for long',
      [warning([780, ...every(20, 1200, 1800)], nodeless)],
      '1280 wait, 1500 stop',
    ],
  ])('%s', check);

  it('blames no node', () => {
    const [found] = judgeAt(1400, [warning(every(20, 1010, 1400), nodeless)]);
    expect([found?.text, found?.node, found?.failsOn]).toEqual([
      'apps/web: Odd: something is odd (20 times since the first node; never before)',
      null,
      undefined,
    ]);
  });
});

describe('several applications', () => {
  const once = ['a', 'b', 'c'].map((subject, index) => crash([1100 + 50 * index], { subject }));
  const listKeys = (...args: Parameters<typeof judgeAt>) =>
    judgeAt(...args)
      .map(({ key }) => key)
      .toSorted();
  const each = ['signal a', 'signal b', 'signal c'];

  it.each<TraceCase>([
    ['that crash once each stop the run', once, '1100 wait, 1200 stop'],
    ['that crash at one moment are one incident', once.map((one) => ({ ...one, at: [1100] })), '1100 wait, 1310 note'],
    ['do not add up if one of them was changed', once, '1100 wait, 1435 note', { changed: ['c'] }],
    [
      'do not add up if as many crash on old nodes',
      [...once, ...once.map((one) => ({ ...one, ...old, subject: `other ${one.subject}` }))],
      '1100 wait, 1500 note',
    ],
    [
      'that warn one after the other add up',
      every(20, 1010, 1500).map((at) => warning([at], { subject: `apps/${at}` })),
      '1050 wait, 1310 stop',
    ],
  ])('%s', check);

  it('get one more line together only if it says more than their own', () => {
    expect(listKeys(1210, once)).toEqual([...each, 'signal crash *']);
    expect(judgeAt(1210, once)[0]).toMatchObject({
      brief: '3 applications fail in the same way',
      subject: { kind: 'pods' },
    });
    expect(listKeys(1210, [...once, crash([1205], { subject: 'a' })])).toEqual(each);
  });
});

describe('a finding', () => {
  it('says what fails, where, since when and how often, by the names of the run', () => {
    const signals = [crash([-6000, 1010, 1100, 1250]), crash([1300], { node: 'm1mac' })];
    const newNodes = new Map([...withNewNodes('m1mac').newNodes, ['intel', { name: 'nuc' }]]);
    expect(judgeAt(1310, signals, { ...twoNodes, newNodes })).toEqual([
      {
        key: 'signal apps/web',
        subject: { kind: 'pods', app: 'apps/web' },
        node: null,
        failsOn: ['nuc', 'm1mac'],
        verdict: 'worse',
        text: 'apps/web: crashed with OOMKilled, exit code 137 (4 times on nuc, m1mac; never on other nodes, once before)',
        brief: 'apps/web keeps crashing',
        since: 1_100_000,
        extent: 1,
      },
    ]);
  });

  it.each<[Partial<SignalInput>, number[], string]>([
    [{}, [1040], '(once on intel)'],
    [{}, [1040, 1080], '(repeatedly on intel)'],
    [{ changed: ['apps/web'] }, [1040], '(once on intel; it was changed during the run)'],
    [{ failingJobs: ['apps/web'] }, [1040], '(once on intel; it failed before the run too)'],
  ])('has no number before it stops the run, so that its line stays the same: %j %j', (more, times, counts) => {
    expect(judgeAt(1090, [crash(times, { uptimeMs: 30_000 })], more)[0]?.text.replace(/.*\(/, '(')).toBe(counts);
  });

  it('is the one line for its application, unless another signal of it is worse', () => {
    const listTexts = (now: number) =>
      judgeAt(now, [warning(every(20, 1010, 1800)), crash([1200])]).map(({ text }) => text);
    expect([listTexts(1250), listTexts(1320)]).toEqual([
      [expect.stringContaining('crashed')],
      [expect.stringContaining('Odd')],
    ]);
  });

  it('blames the nodes themselves for a signal that is about no application, in one line', () => {
    const flaps = (node: string, at: number[]) => crash(at, { subject: '', node, brief: 'it flaps' });
    const about = { key: 'signal crash', subject: { kind: 'signal' }, verdict: 'worse', brief: 'it flaps' };
    expect(judgeAt(1360, [flaps('intel', [1300, 1350])])).toMatchObject([{ ...about, node: 'intel' }]);
    expect(judgeAt(1360, [flaps('intel', [1300]), flaps('m1mac', [1350])], twoNodes)).toMatchObject([
      { ...about, node: null, failsOn: ['intel', 'm1mac'], text: expect.stringMatching(/^crashed/) },
    ]);
  });

  it.each([
    ['pods', failure],
    ['pods', unready],
    ['signal', warning],
    ['log', (at: number[]) => warning(at, { source: 'log' })],
  ])('is about %s only if they fail: %#', (kind, signal) => {
    expect(judgeAt(1205, [signal([1200])])[0]?.subject.kind).toBe(kind);
  });
});

describe('a node that an earlier run upgraded', () => {
  const earlier = { steps: [], newNodes: new Map([['intel', { name: 'intel', since: 0 }]]) };

  it.each<TraceCase>([
    ['stops the run for what has crashed there since', [crash([700, 900])], '1000 stop', earlier],
    ['but not for what crashed before its upgrade too', [crash([-500, -300, -100, 700, 900])], '', earlier],
    [
      'nor for a warning that other nodes have',
      [warning(every(20, 500, 1800)), warning(every(20, 500, 1800), { ...old, subject: 'apps/db' })],
      '',
      earlier,
    ],
  ])('%s', check);
});

describe('warnings with any reason that go on', () => {
  const anyWarning = fc.record({
    reason: fc.string({ minLength: 1 }),
    subject: fc.constantFrom('', 'apps/web', 'kube-system/agent'),
    gap: fc.integer({ min: 2, max: 120 }),
    start: fc.integer({ min: 1001, max: 1300 }),
  });
  type Drawn = typeof anyWarning extends fc.Arbitrary<infer T> ? T : never;
  const emit = ({ reason, subject, gap, start }: Drawn, node: string, from = start) =>
    warning(every(gap, from, 2000), { signature: `event ${reason}`, subject, node });
  const listVerdicts = (signals: TimedSignal[], from: number) =>
    every(45, from, 2000).map((now) => verdictAt(now, signals));

  it('hold the run from their second time, and stop it, on new nodes only', async () => {
    await fc.assert(
      fc.property(anyWarning, (drawn) => {
        const verdicts = listVerdicts([emit(drawn, 'intel')], drawn.start + Math.max(drawn.gap, 10));
        expect(new Set([...verdicts, 'wait'])).toEqual(new Set(['wait', 'stop']));
        expect(verdicts.at(-1)).toBe('stop');
      }),
    );
  });

  it('never stop it if every node has them, or this one had them before', async () => {
    await fc.assert(
      fc.property(anyWarning, fc.boolean(), (drawn, isBefore) => {
        const signals = isBefore
          ? [emit(drawn, 'intel', drawn.start - 1000)]
          : ['intel', 'ryzen'].map((node) => emit(drawn, node));
        expect(listVerdicts(signals, 1000)).not.toContain('stop');
      }),
    );
  });
});

it('shows of an application what the run waits for, rather than a note on something heavier', () => {
  expect(judgeAt(1400, [crash([1040]), warning([1390])])).toMatchObject([
    { verdict: 'settling', node: null, failsOn: ['intel'] },
  ]);
});

it('does not excuse a warning by the same one of other applications on new nodes', () => {
  const signals = ['a', 'b'].map((subject) => warning(every(20, 1010, 1800), { subject }));
  expect(verdictAt(1400, signals)).toBe('stop');
});
