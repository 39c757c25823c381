import fc from 'fast-check';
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

const twoNodes = { steps: [step('intel', 900, 1000), step('m1mac', 1100, 1200)], ...withNewNodes('intel', 'm1mac') };
const old = { node: 'ryzen' };

describe('a crash', () => {
  it.each<Case>([
    ['is waited for as long as a second would take', [crash([1100])], '1100 settling, 1310 fine'],
    ['after a short life is waited for less', [crash([1200], { uptimeMs: 20_000 })], '1200 settling, 1290 fine'],
    [
      'after short lives may repeat soon after the reboot',
      [crash([1040, 1080, 1140], { uptimeMs: 30_000 })],
      '1040 settling, 1245 nothing',
    ],
    [
      'but not for longer than the patience',
      [crash(every(60, 1060, 1800), { uptimeMs: 30_000 })],
      '1060 settling, 1300 worse',
    ],
    ['nor if it begins later', [crash([1125, 1165], { uptimeMs: 30_000 })], '1125 settling, 1165 worse'],
    [
      'unless its pods have just moved',
      [crash([1425, 1465], { uptimeMs: 30_000 })],
      '1425 settling, 1570 nothing',
      { outages: [outage('apps/web', 1390, 1400)] },
    ],
    ['is waited for five minutes at most', [crash([1400])], '1400 settling, 1700 fine'],
    ['stops the run when it repeats', [crash([1100, 1200])], '1100 settling, 1200 worse'],
    [
      'on each of two upgraded nodes stops it',
      [crash([1050]), crash([1500], { node: 'm1mac' })],
      '1050 settling, 1185 fine, 1500 worse',
      twoNodes,
    ],
    ['is fine right after the reboot', [crash([950, 1010, 1030])], ''],
    ['counts from 30 s after it', [crash([1035])], '1035 settling, 1150 fine'],
    ['is fine on an old node', [crash([1100, 1200, 1300], old)], ''],
    ['is fine if it was as frequent before', [crash([400, 550, 700, 1100, 1200, 1300])], ''],
    ['is fine if old nodes have it too', [crash([1100, 1200, 1300]), crash([1090, 1210], old)], ''],
    ['stops the run if it was rare before', [crash([-6000, 1100, 1200])], '1200 worse'],
    [
      'is not excused by that of another application',
      [crash([1100, 1200]), crash([1090, 1190], { ...old, subject: 'apps/db' })],
      '1100 settling, 1200 worse',
    ],
    ['is fine if its owner was changed', [crash([1100, 1200])], '', { changed: ['apps/web'] }],
    ['is fine in a new namespace', [crash([1100, 1200])], '', { changed: ['apps/'] }],
    ['is fine if the user has accepted or muted it', [crash([1100, 1200])], '', { ignored: ['apps/web'] }],
    [
      'of three applications, once each, stops the run',
      [1100, 1150, 1200].map((at) => crash([at], { subject: `apps/${at}` })),
      '1100 settling, 1200 worse',
    ],
    [
      'of three applications at one moment is one incident',
      ['a', 'b', 'c'].map((name) => crash([1100], { subject: name })),
      '1100 settling, 1310 fine',
    ],
  ])('%s', check);

  const moved = { outages: [outage('apps/db', 1090, 1150)] };
  const planeAway = { steps: [step('intel', 900, 1000), step('ryzen', 1050, 1150, { isControlPlane: true })] };

  it.each<Case>([
    ['while its database is moved is only waited for', [crash([1100, 1170])], '1100 settling, 1470 nothing', moved],
    ['then, and another one later, stops the run', [crash([1100, 1200])], '1100 settling, 1200 worse', moved],
    [
      'is not excused by its own outage',
      [crash([1100, 1140])],
      '1100 settling, 1140 worse',
      { outages: [outage('apps/web', 1090, 1150)] },
    ],
    [
      'is not excused by a missing replica',
      [crash([1100, 1140])],
      '1100 settling, 1140 worse',
      { outages: [outage('apps/db', 1090, 1150, false)] },
    ],
    ['while a control plane is down costs no wait', [crash([1100, 1140])], '', planeAway],
    ['while Kubernetes is not seen costs no wait', [crash([1100, 1140])], '', { outages: [outage('', 1090, 1150)] }],
    [
      'then is waited for if the container was killed',
      [crash([1100], { isKilled: true })],
      '1100 settling, 1310 nothing',
      planeAway,
    ],
    ['while a control plane is only drained counts', [crash([1055, 1065])], '1055 settling, 1065 worse', planeAway],
    ['while a worker is down counts', [crash([1130, 1140])], '1130 settling, 1140 worse', twoNodes],
    [
      'on an old node during an outage excuses nothing',
      [crash([1100], old), crash([1300, 1400])],
      '1300 settling, 1400 worse',
      moved,
    ],
  ])('%s', check);

  it('is quoted with its counts, and blames its nodes by the names of the run', () => {
    const signals = [crash([-6000, 1100, 1150, 1250]), crash([1300], { node: 'm1mac' })];
    const newNodes = new Map([...withNewNodes('m1mac').newNodes, ['intel', { name: 'nuc' }]]);
    expect(judgeAt(1310, signals, { ...twoNodes, newNodes })).toEqual([
      {
        key: 'signal apps/web',
        node: null,
        verdict: 'worse',
        text: 'apps/web: crashed with OOMKilled, exit code 137 (4 times on nuc, m1mac; never on other nodes, once before)',
        extent: 1,
        endsByItself: true,
        failsOn: ['nuc', 'm1mac'],
      },
    ]);
  });

  it('has no count while the run waits, so that its line stays the same', () => {
    const getText = (now: number) =>
      judgeAt(now, [crash([1040, 1080, 1120], { uptimeMs: 30_000 })])[0]?.text.replace(/.*\(/, '(');
    expect([1050, 1090, 1130].map(getText)).toEqual([
      '(once on intel)',
      '(repeatedly on intel)',
      '(repeatedly on intel)',
    ]);
  });

  it('is the one line for its subject, unless another signal of it is worse', () => {
    const listTexts = (now: number) =>
      judgeAt(now, [warning(every(10, 1010, 1800)), crash([1200])]).map(({ text }) => text);
    expect([listTexts(1250), listTexts(1320)]).toEqual([
      [expect.stringContaining('crashed')],
      [expect.stringContaining('Odd')],
    ]);
  });

  it('no longer stops the run once it has ended', () => {
    const signals = [crash([1100, 1200])];
    expect([1500, 1505, 4900].map((now) => verdictAt(now, signals))).toEqual(['worse', 'fine', 'nothing']);
  });

  it('counts for neither side on a node that was rolled back', () => {
    expect(
      trace([crash([1050, 1060, 1070]), crash([1300, 1400], { node: 'm1mac' })], {
        ...twoNodes,
        ...withNewNodes('m1mac'),
      }),
    ).toBe('1300 settling, 1400 worse');
  });
});

describe('a warning', () => {
  const nodeless = { node: null };

  it.each<Case>([
    [
      'that goes on is waited for, and then stops the run',
      [warning(every(10, 1010, 1800))],
      '1020 settling, 1310 worse',
    ],
    [
      'that ends some minutes after the reboot is waited for',
      [warning(every(10, 1010, 1250))],
      '1020 settling, 1275 nothing',
    ],
    [
      'with a back-off is waited for throughout',
      [warning([1010, 1020, 1040, 1080, 1160, 1280, 1400])],
      '1020 settling, 1400 worse',
    ],
    ['that comes once with the reboot costs no wait', [warning([1005, 1006])], ''],
    ['that comes once, later, is waited for a minute', [warning([1200])], '1200 settling, 1260 fine'],
    [
      'but not if other applications have it',
      [warning([1200]), warning([700], { ...old, subject: 'apps/db' })],
      '1200 fine',
    ],
    [
      'every five minutes stops the run the third time',
      [warning([1130, 1430, 1730])],
      '1130 settling, 1190 fine, 1430 settling, 1490 fine, 1730 worse',
    ],
    [
      'after each reboot does not add up',
      [warning(every(10, 1010, 1090)), warning(every(10, 1210, 1450), { node: 'm1mac' })],
      '1020 settling, 1115 nothing, 1220 settling, 1475 nothing',
      twoNodes,
    ],
    ['is fine if it was there before', [warning(every(10, 500, 1800))], ''],
    [
      'stops the run if it is much more frequent',
      [warning([100, 400, 700]), warning(every(10, 1010, 1800))],
      '1050 settling, 1310 worse',
    ],
    ['is fine if old nodes have it too', [warning(every(10, 1010, 1800)), warning(every(10, 1005, 1800), old)], ''],
    [
      'is fine if it has begun for other applications on old nodes',
      [warning(every(10, 1200, 1800)), warning(every(10, 1180, 1800), { ...old, subject: 'apps/db' })],
      '',
    ],
    [
      'but not if another application has always had it',
      [warning(every(10, 1200, 1800)), warning(every(10, 500, 1800), { ...old, subject: 'apps/db' })],
      '1200 fine, 1210 settling, 1500 worse',
    ],
    [
      'is fine if all pods on this node had it before',
      [warning(every(10, 1010, 1800)), ...['a', 'b'].map((subject) => warning(every(10, 500, 790), { subject }))],
      '',
    ],
    [
      'from a pod that is starting is left to the comparison',
      [warning(every(10, 1010, 1800), { kind: 'starting' })],
      '',
    ],
    ['without a node counts anywhere', [warning(every(15, 1010, 1800), nodeless)], '1025 settling, 1310 worse'],
    ['without a node is fine while a node is down', [warning(every(15, 1130, 1190), nodeless)], '', twoNodes],
    [
      'without a node is fine while a replica is missing',
      [warning(every(15, 1100, 1800), nodeless)],
      '',
      { outages: [outage('apps/db', 1090, null, false)] },
    ],
    [
      'on an upgraded node counts even then',
      [warning(every(15, 1100, 1800))],
      '1115 settling, 1400 worse',
      { outages: [outage('apps/db', 1090, null, false)] },
    ],
    ['without a node is fine if it was there before', [warning(every(15, 600, 1800), nodeless)], ''],
    [
      'that moves from one object to the next adds up',
      every(20, 1010, 1500).map((at) => warning([at], { subject: `apps/${at}` })),
      '1050 settling, 1310 worse',
    ],
  ])('%s', check);

  it('that outlives the time in which a node was down is waited for at once', () => {
    expect(trace([warning(every(60, 1130, 1250), nodeless)], twoNodes)).toBe('1250 settling, 1375 nothing');
  });

  it.each([
    ['came once just before the run still stops it', [780, ...every(15, 1200, 1800)], '1260 settling, 1500 worse'],
    ['comes every minute, and did so once before the run, is fine', every(60, 780, 1800), ''],
  ])('without a node that %s', (_, times, expected) => {
    expect(trace([warning(times, nodeless)])).toBe(expected);
  });

  it('without a node blames none', () => {
    const [found] = judgeAt(1400, [warning(every(15, 1010, 1400), nodeless)]);
    expect([found?.text, found?.failsOn]).toEqual([
      'apps/web: Odd: something is odd (27 times since the first node; never before)',
      undefined,
    ]);
  });
});

describe('other signals', () => {
  it.each<Case>([
    [
      'a pod that is ready and unready in turns stops the run',
      [unready([1100, 1120, 1140])],
      '1100 settling, 1140 worse',
    ],
    ['replicas that are unready together are one incident', [unready([1100, 1100, 1101])], '1100 settling, 1315 fine'],
    ['flapping after the reboot may end', [unready([1020, 1040, 1060, 1080])], '1040 settling, 1125 nothing'],
    ['flapping is fine if its probes failed before', [unready([1100, 1120, 1140]), warning(every(20, 500, 790))], ''],
    [
      'pods that fail and are replaced stop the run',
      [failure([1100, 1105, 1110], { uptimeMs: 4000 })],
      '1100 settling, 1110 worse',
    ],
    [
      'pods that are refused after the reboot may stop being so',
      [failure(every(5, 1005, 1090))],
      '1010 settling, 1105 nothing',
    ],
    ['but not go on', [failure(every(20, 1010, 1800))], '1030 settling, 1310 worse'],
    [
      'a pod that kept failing on old nodes may go on doing so on a new one',
      [failure([885, 950], old), failure(every(43, 1010, 1800))],
      '',
      { steps: [step('intel', 900, 1000, { isControlPlane: true })] },
    ],
    [
      'but not one that failed there only once',
      [failure([885], old), failure(every(43, 1010, 1800))],
      '1225 settling, 1315 worse',
    ],
    [
      'nor one that failed there only while a control plane was down',
      [failure([920, 990], old), failure(every(43, 1010, 1800))],
      '1055 settling, 1315 worse',
      { steps: [step('intel', 900, 1000, { isControlPlane: true })] },
    ],
    [
      'nor one that now fails much more often',
      [failure([810, 885], old), failure(every(10, 1010, 1800))],
      '1060 settling, 1310 worse',
    ],
    [
      'one unplanned boot stops the run',
      [crash([1200], { kind: 'boot', signature: 'boot', subject: '' })],
      '1200 worse',
    ],
    ['the planned one may be reported late', [crash([1040], { kind: 'boot', signature: 'boot', subject: '' })], ''],
  ])('%s', check);
});

it('blames a node itself for a signal that is about no application', () => {
  const [found] = judgeAt(1300, [crash([1100, 1200], { signature: 'condition Ready', subject: '' })]);
  expect([found?.key, found?.node, found?.failsOn]).toEqual(['signal condition Ready', 'intel', undefined]);
});

describe('a node that an earlier run upgraded', () => {
  const earlier = { steps: [], newNodes: new Map([['intel', { name: 'intel', since: 0 }]]) };

  it.each<Case>([
    ['stops the run for what has crashed there since', [crash([700, 900])], '1000 worse', earlier],
    ['but not for what crashed before its upgrade too', [crash([-500, -300, -100, 700, 900])], '', earlier],
    [
      'nor for a warning that other nodes have',
      [warning(every(10, 500, 1800)), warning(every(10, 500, 1800), { ...old, subject: 'apps/db' })],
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

  it('hold the run from their second time, and stop it, on new nodes only', () => {
    fc.assert(
      fc.property(anyWarning, (drawn) => {
        const verdicts = listVerdicts([emit(drawn, 'intel')], drawn.start + Math.max(drawn.gap, 10));
        expect(new Set([...verdicts, 'settling'])).toEqual(new Set(['settling', 'worse']));
        expect(verdicts.at(-1)).toBe('worse');
      }),
    );
  });

  it('never stop it if every node has them, or this one had them before', () => {
    fc.assert(
      fc.property(anyWarning, fc.boolean(), (drawn, isBefore) => {
        const signals = isBefore
          ? [emit(drawn, 'intel', drawn.start - 1000)]
          : ['intel', 'ryzen'].map((node) => emit(drawn, node));
        expect(listVerdicts(signals, 1000)).not.toContain('worse');
      }),
    );
  });
});
