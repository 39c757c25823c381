import { describe, expect, it } from 'vitest';
import {
  check,
  crash,
  every,
  failure,
  inputAt,
  judgeAt,
  outage,
  step,
  type TraceCase,
  twoNodes,
  unready,
  verdictAt,
  warning,
} from './signal-lab.ts';

// Times are in seconds. The run began at 800, and intel has been back with the change since 1000.
const withStep = (...args: Parameters<typeof step>) => ({ steps: [step('intel', 900, 1000), step(...args)] });
const planeAway = withStep('ryzen', 1050, 1150, { isControlPlane: true });
const dbDown = { outages: [outage('apps/db', 1090, 1150)] };
const nodeless = { node: null };

describe('a crash', () => {
  const worked = { uptimeMs: 3_600_000 };
  /** As the kubelet's back-off has it. */
  const loop = (from: number, count = 7) =>
    crash(
      [0, 12, 34, 76, 158, 320, 622].slice(0, count).map((at) => from + at),
      { uptimeMs: 0 },
    );

  it.each<TraceCase>([
    ['is waited for as long as a second would take, and is then a note', [crash([1100])], '1100 wait, 1310 note'],
    ['after a short life is waited for less', [crash([1200], { uptimeMs: 20_000 })], '1200 wait, 1290 note'],
    ['is waited for five minutes at most', [crash([1400])], '1400 wait, 1700 note'],
    ['stops the run when it repeats', [crash([1100, 1200])], '1100 wait, 1200 stop'],
    ['of two replicas at one moment is one incident', [crash([1100, 1104])], '1100 wait, 1320 note'],
    [
      'on each of two upgraded nodes stops it',
      [crash([1050]), crash([1500], { node: 'm1mac' })],
      '1050 wait, 1185 note, 1500 stop',
      twoNodes,
    ],
    ['passes in the half minute after the reboot', [crash([950, 1030])], ''],
    ['counts from then on', [crash([1035])], '1035 wait, 1150 note'],
    ['may repeat while a pod starts', [loop(1005, 4)], '1020 wait, 1170 note'],
    ['but not for two minutes', [loop(1005)], '1020 wait, 1165 stop'],
    ['nor after a long back-off, if the loop began before the node was back', [loop(925)], '1085 stop'],
    ['but a shorter back-off may still be the start', [crash([1005, 1075], { uptimeMs: 0 })], '1075 wait, 1220 note'],
    ['nor long after the start', [loop(1125)], '1125 wait, 1140 stop'],
    ['nor after a whole minute of work', [crash([1065, 1115], { uptimeMs: 60_000 })], '1065 wait, 1115 stop'],
    [
      'may repeat after a move',
      [loop(1405, 3)],
      '1420 wait, 1500 note',
      { outages: [{ ...outage('apps/web', 1390, 1400, false), node: 'intel' }] },
    ],
    [
      'may repeat while a neighbour starts',
      [loop(1005, 5)],
      '',
      { outages: [{ ...outage('apps/agent', 950, 1250, false), node: 'intel' }] },
    ],
    [
      'but not for one on another node',
      [loop(1005)],
      '1020 wait, 1165 stop',
      { outages: [{ ...outage('apps/agent', 950, 1250, false), node: 'ryzen' }] },
    ],
    ['while its database is down is only waited for', [crash([1100], worked)], '1100 wait, 1310 nothing', dbDown],
    ['then counts if another follows later', [crash([1100, 1200], worked)], '1100 wait, 1200 stop', dbDown],
    ['in a loop costs no wait while its database is down', [loop(1100, 3)], '', dbDown],
    ['while a control plane is down costs no wait', [crash([1100, 1140], worked)], '', planeAway],
    [
      'then is waited for if the container was killed',
      [crash([1100], { ...worked, isKilled: true })],
      '1100 wait, 1310 nothing',
      planeAway,
    ],
    ['but not right after its own reboot', [crash([1020], { ...worked, isKilled: true })], ''],
    ['while a control plane is only drained counts', [crash([1055, 1065])], '1055 wait, 1065 stop', planeAway],
    ['while a worker is down counts', [crash([1130, 1140])], '1130 wait, 1140 stop', twoNodes],
  ])('%s', check);

  it.each([
    [crash([1100, 1200]), 1200, 'wait'],
    [crash([1100, 1200]), 1199, 'stop'],
    [loop(1005, 5), 1200, 'wait'],
  ])('stops the run no more once its pod is evicted, as when the pods are moved back: %#', (signal, at, verdict) => {
    expect(verdictAt(1210, [{ ...signal, state: { at: at * 1000, isFailing: false } }])).toBe(verdict);
  });

  it.each([
    [[1100, 1200], 1500],
    [[1100, 1500, 1900], 2700],
  ])('at %j stops the run until %i, when the next is overdue', (times, last) => {
    expect([last, last + 1].map((now) => verdictAt(now, [crash(times)]))).toEqual(['stop', 'note']);
  });
});

describe('a warning', () => {
  const going = every(20, 1010, 1800);

  it.each<TraceCase>([
    ['that goes on is waited for, and then stops the run', [warning(going)], '1030 wait, 1310 stop'],
    ['that ends some minutes after the reboot is a note', [warning(every(20, 1010, 1250))], '1030 wait, 1295 note'],
    ['that comes with the reboot costs no wait', [warning([1005, 1006])], ''],
    ['that is quick is still waited for 15 s', [warning([1010, 1015])], '1015 wait, 1030 nothing'],
    ['that comes once, later, is waited for a minute', [warning([1200])], '1200 wait, 1260 note'],
    ['survives a pause of 150 s', [warning([1010, 1160, 1310])], '1160 wait, 1310 stop'],
    [
      "survives a work queue's back-off",
      [warning([1040, 1045, 1050, 1060, 1081, 1122, 1204, 1368])],
      '1040 wait, 1370 stop',
    ],
    [
      'every five minutes stops the run the third time',
      [warning([1130, 1430, 1730])],
      '1130 wait, 1190 note, 1430 wait, 1490 note, 1730 stop',
    ],
    [
      'but not if each is on another node',
      [warning([1130, 1730]), warning([1430], { node: 'm1mac' })],
      '1430 wait, 1490 note, 1730 wait, 1790 note',
      twoNodes,
    ],
    [
      'after each reboot does not add up',
      [warning(every(20, 1010, 1090)), warning(every(20, 1210, 1450), { node: 'm1mac' })],
      '1030 wait, 1135 note, 1230 wait, 1495 note',
      twoNodes,
    ],
    [
      'is excused while another node is down, and then gets its patience again',
      [warning(going)],
      '1030 wait, 1130 note, 1210 wait, 1510 stop',
      withStep('m1mac', 1100, 1200),
    ],
    [
      'is not excused by a missing replica',
      [warning(going)],
      '1030 wait, 1310 stop',
      { outages: [outage('apps/db', 1000, null, false)] },
    ],
    [
      'is not excused by outages that begin after it',
      [warning(every(20, 1100, 1800))],
      '1100 wait, 1400 stop',
      { outages: every(60, 1130, 1800).map((at) => outage('apps/db', at, at + 20)) },
    ],
    [
      'that each drain causes anew does not add up',
      [warning([...every(20, 1040, 1100), ...every(20, 1220, 1400)], nodeless)],
      '1040 wait, 1145 note',
      { ...withStep('m1mac', 1200, null), outages: [outage('apps/metrics', 1210, 1400)] },
    ],
  ])('%s', check);

  it('no longer stops the run once the next is overdue', () => {
    expect([1374, 1375].map((now) => verdictAt(now, [warning(every(20, 1010, 1330))]))).toEqual(['stop', 'note']);
  });

  it('does not stop the run with only two occurrences', () => {
    expect(verdictAt(1110, [warning([1010, 1110])], { patienceMs: 60_000 })).toBe('wait');
  });
});

describe('other signals', () => {
  const boot = { kind: 'boot', signature: 'boot', subject: '' } as const;

  it.each<TraceCase>([
    ['a pod that is ready and unready in turns stops the run', [unready([1200, 1220, 1240])], '1200 wait, 1240 stop'],
    [
      'a pause in that lets no node go down',
      [unready([1040, 1050, 1110, 1240, 1350], { uptimeMs: 10_000 })],
      '1040 wait, 1350 stop',
    ],
    ['flapping after the reboot may end', [unready([1040, 1060, 1080], { uptimeMs: 10_000 })], '1040 wait, 1230 note'],
    [
      'flapping passes if its probes failed before',
      [unready([1200, 1220, 1240]), warning(every(20, 500, 790), { signature: 'unready', kind: 'notice' })],
      '',
    ],
    ['failed pods count one by one, also at one moment', [failure([1200, 1201, 1202])], '1200 wait, 1205 stop'],
    [
      'pods that are refused after the reboot may stop being so',
      [failure(every(5, 1005, 1090), { uptimeMs: 0 })],
      '1010 wait, 1150 note',
    ],
    ['but not go on', [failure(every(20, 1010, 1800))], '1030 wait, 1310 stop'],
    ['one unplanned boot stops the run', [crash([1065], boot)], '1065 stop'],
    ['also while a control plane is down', [crash([1100], boot)], '1100 stop', planeAway],
    ['also right after the planned one, which is no signal', [crash([1025], boot)], '1025 stop'],
  ])('%s', check);
});

describe('silence', () => {
  const event = { source: 'event' } as const;
  /** client-go writes the first 25, and then one every five minutes. */
  const throttled = (gap: number) => warning([...every(gap, 1040, 1040 + 24 * gap), 1340 + gap], event);
  const stateAt = (at: number, isFailing: boolean) => ({ state: { at: at * 1000, isFailing } });
  const duringOutage = warning(every(2, 1100, 1148), event);

  it.each<TraceCase>([
    ['proves nothing while Kubernetes holds events back', [throttled(5)], '1040 wait, 1345 stop'],
    [
      'proves the end once the next event would have come',
      [warning(every(5, 1040, 1160), event)],
      '1040 wait, 1475 note',
    ],
    ['proves nothing after twenty', [warning(every(2, 1040, 1078), event)], '1040 wait, 1395 note'],
    ['proves it at once after a few events', [warning(every(5, 1040, 1120), event)], '1040 wait, 1135 note'],
    [
      'proves nothing if two reasons have used up the events of their object',
      ['a', 'b'].map((signature) => warning(every(15, 1040, 1220), { ...event, signature })),
      '1040 wait, 1555 note',
    ],
    [
      'proves nothing after fewer, if they outlast a start',
      [warning(every(10, 1040, 1160), event)],
      '1040 wait, 1485 note',
    ],
    ['proves it after a handful, however late', [warning(every(10, 1100, 1160), event)], '1100 wait, 1185 note'],
    ['proves it if many objects have warned once each', [{ ...duringOutage, objectWarnings: 1 }], '', dbDown],
    ['proves it if the signal is no event', [warning(every(5, 1040, 1160))], '1040 wait, 1175 note'],
    ['proves nothing if an outage has used the events up', [duringOutage], '1155 wait, 1470 nothing', dbDown],
    [
      'is not awaited if the object says that it has recovered',
      [{ ...duringOutage, ...stateAt(1152, false) }],
      '',
      dbDown,
    ],
    [
      'is awaited if it said so before its last event',
      [{ ...duringOutage, ...stateAt(1140, false) }],
      '1155 wait, 1470 nothing',
      dbDown,
    ],
    [
      'is not doubted for an object that an outage has left failing until its next retry',
      [warning([1100, 1110], { ...event, ...stateAt(1600, true) })],
      '',
      dbDown,
    ],
  ])('%s', check);

  it('proves nothing while the object says that it fails, as with events.k8s.io, which writes twice in half an hour', () => {
    const verdictWith = (now: number, readAt: number) =>
      verdictAt(now, [warning([1040, 1050], { ...event, ...stateAt(readAt, true) })]);
    expect([
      verdictWith(1339, 1339),
      verdictWith(1340, 1340),
      verdictWith(1300, 1181),
      verdictWith(1300, 1180),
    ]).toEqual(['wait', 'stop', 'wait', 'note']);
  });

  it.each([
    ['the watch', event, (at: number) => ({ knownUntil: at * 1000 })],
    ['the watch', { source: 'pods' }, (at: number) => ({ knownUntil: at * 1000 })],
    ['its log', { source: 'log' }, (at: number) => ({ logsReadAt: { intel: at * 1000 } })],
  ] as const)('proves nothing until %s is read after the due time: %j', (_, source, readAt) => {
    const signals = [warning([1040, 1045], source)];
    expect([1059, 1060].map((at) => verdictAt(1100, signals, readAt(at)))).toEqual(['wait', 'note']);
    expect(judgeAt(1360, signals, readAt(1050))).toMatchObject([
      {
        verdict: 'worse',
        subject: { kind: 'unread' },
        text: expect.stringMatching(/^it is unknown whether this has ended/),
      },
    ]);
  });

  it('proves nothing while its log has never been read', () => {
    expect(verdictAt(1100, [warning([1040, 1045], { source: 'log' })], { logsReadAt: {} })).toBe('wait');
  });
});

describe("an error in a node's log", () => {
  const logged = (at: readonly number[]) => warning(at, { source: 'log', subject: '' });

  it.each<TraceCase>([
    ['that ends with the boot costs no wait', [logged([950, 951, 953, 958, 965, 975])], ''],
    ['that has kept its rhythm since the boot is waited for', [logged([950, 960, 990])], '1005 wait, 1055 nothing'],
    [
      'that goes on gets its patience from when the node is back',
      [logged(every(50, 950, 1800))],
      '1005 wait, 1300 stop',
    ],
    ['passes if the old log had it as often', [logged(every(50, 500, 1800))], ''],
    [
      'stops the run if only the last boot had it',
      [logged([-5000, -4990, -4980, ...every(50, 950, 1800)])],
      '1050 wait, 1300 stop',
    ],
  ])('%s', check);
});

describe('the edges of a streak', () => {
  const event = { source: 'event' } as const;
  const dbDownLater = { outages: [outage('apps/db', 1290, 1400)] };

  it.each<TraceCase>([
    [
      'a single unready pod is waited for by its uptime alone',
      [unready([1200], { uptimeMs: 10_000 })],
      '1200 wait, 1275 note',
    ],
    ['a pod that an outage makes unready costs no wait', [unready([1100], { uptimeMs: 3_600_000 })], '', dbDown],
    ["the reboot of another node does not shorten a pod's uptime", [crash([1250])], '1250 wait, 1550 note', twoNodes],
    [
      'a crash during a later outage does not add to an earlier one',
      [crash([1100, 1300])],
      '1100 wait, 1310 note',
      dbDownLater,
    ],
    ['nor one while a control plane is away to a later one', [crash([1100, 1250])], '1250 wait, 1550 note', planeAway],
    [
      'an unready pod during an outage does not add to later ones',
      [unready([1200, 1300, 1440])],
      '1200 wait, 1740 note',
      dbDownLater,
    ],
    [
      'the node with the most streaks decides',
      [warning([1330], { node: 'm1mac' }), warning([1340, 1540, 1740])],
      '1330 wait, 1400 note, 1540 wait, 1600 note, 1740 stop',
      twoNodes,
    ],
  ])('%s', check);

  it('takes an occurrence with a count for all since the one before it', () => {
    const [series = expect.unreachable()] = inputAt(1400, [warning([1040, 1050])]).signals;
    const verdictWith = (count: number) =>
      verdictAt(1400, [], { signals: [{ ...series, times: [...series.times, 1_395_000, count] }] });
    expect([3, 2].map(verdictWith)).toEqual(['stop', 'wait']);
  });

  it("lets an object's events recover, at one every five minutes", () => {
    const verdictAfter = (start: number) =>
      verdictAt(1300, [warning(every(1, start, start + 24), { ...event, signature: 'other' }), warning([1200], event)]);
    expect([-3600, -3900].map(verdictAfter)).toEqual(['wait', 'note']);
  });
});

describe('pods that are refused from the start of a node', () => {
  const refused = (count: number, gapS: number) => [
    failure(Array.from({ length: count }, (_, index) => 1040 + index * gapS)),
  ];

  it.each([
    ['stop the run if there are many, for two minutes', refused(45, 3), true],
    ['do not if they end sooner', refused(45, 2), false],
    ['or are few', refused(10, 15), false],
  ])('%s', (_, series, stops) => {
    expect(verdictAt(1180, series) === 'stop').toBe(stops);
  });
});
