import { describe, expect, it } from 'vitest';
import {
  afterAttempt,
  decideMessage,
  initialSenderState,
  markDelivered,
  type OwnWork,
  toNotificationTiming,
} from '../../../source/domain/incidents/decide-message.ts';
import {
  type Absence,
  emptyDeliveryLog,
  emptyIncidentRecord,
  trackIncidents,
} from '../../../source/domain/incidents/incidents.ts';
import { applyLogChanges } from '../../../source/domain/incidents/news.ts';
import type { ClusterProblem } from '../../../source/domain/problems/problems.ts';
import { problemOn } from '../../helpers/problems.ts';

const disk = problemOn('intel', 'disk-full');
const fullDisk = problemOn('intel', 'disk-full', { severity: 'unhealthy' });
const service = problemOn('intel', 'service');
const notReady = problemOn('intel', 'kubernetes');
const down = problemOn('intel', 'not-responding', { severity: 'unhealthy' });
const other = problemOn('ryzen', 'service');
const noQuorum = problemOn('etcd', 'etcd-quorum', { subject: { kind: 'etcd' }, severity: 'unhealthy' });
const { finding: _, ...app } = { ...down, key: 'db', subject: { kind: 'app', name: 'db' } } as const;
const lostData = problemOn('storage', 'data-unavailable', { takesDown: { apps: [], data: ['photos'] } });
const causing = (cause: ClusterProblem, ...effects: ClusterProblem[]) => ({ ...cause, effects });

interface Circumstances {
  readonly absence?: Absence;
  readonly isReceiverBroken?: boolean;
  readonly ownWork?: OwnWork;
  /** The wall clock is off by this much. */
  readonly clockSeconds?: number;
}

type Phase = readonly [seconds: number, problems: readonly ClusterProblem[], Circumstances?];

/** Looks every five seconds, and then for half an hour at a healthy cluster. Returns each attempt with its second. */
function playWithPause(pauseSeconds: number, ...phases: readonly Phase[]): readonly string[] {
  const timing = toNotificationTiming(pauseSeconds * 1000);
  const attempts: string[] = [];
  let record = emptyIncidentRecord;
  let log = emptyDeliveryLog;
  let state = initialSenderState;
  let now = 0;

  function look(problems: readonly ClusterProblem[], how: Circumstances): void {
    const at = now + (how.clockSeconds ?? 0) * 1000;
    const seen = { at, problems, explainAbsence: () => how.absence ?? 'over', outageDates: () => null };
    record = trackIncidents({ ...record, logs: { phone: log } }, seen);
    const findOwnWork = (address: string | null) => (address === 'ryzen' ? null : (how.ownWork ?? null));
    const decision = decideMessage(state, { record, seen, log, timing, now, findOwnWork });
    state = decision.state;
    log = applyLogChanges(log, decision.silentChanges);
    if (decision.message.length === 0) return;
    const parts = decision.message.map(({ kind, problem }) => `${kind} ${problem.key.replace('intel ', '')}`);
    attempts.push(`${now / 1000} ${how.isReceiverBroken ? 'failed ' : ''}${parts.join(', ')}`);
    if (!how.isReceiverBroken) log = markDelivered(log, decision.message);
    state = afterAttempt(decision, !how.isReceiverBroken, { timing, now });
  }

  for (const [seconds, problems, how = {}] of [...phases, [1800, []] as Phase])
    for (const end = now + seconds * 1000; now < end; now += 5000) look(problems, how);
  expect(log.delivered, 'alarms without an end').toEqual([]);
  return attempts;
}

const play = (...phases: readonly Phase[]) => playWithPause(0, ...phases);
const repeat = (times: number, ...phases: readonly Phase[]) => Array.from({ length: times }, () => phases).flat();

describe('one fault', () => {
  it('gets an alarm and an all-clear, whatever its effects', () => {
    expect(play([60, [causing(disk, service, other)]])).toEqual(['20 alarm disk-full', '95 end disk-full']);
  });

  it('gets one alarm on time if its cause is found within the wait', () => {
    expect(play([10, [service]], [50, [causing(disk, service)]])).toEqual(['20 alarm disk-full', '95 end disk-full']);
  });

  it('gets an update if its cause is found later', () => {
    expect(play([30, [service]], [90, [causing(disk, service)]])).toEqual([
      '20 alarm service',
      '80 update disk-full',
      '155 end disk-full',
    ]);
  });

  it('gets no all-clear for what has turned out to be an effect, while the cause lasts', () => {
    expect(play([30, [service]], [90, [causing(disk, service)]], [300, [disk]])).toHaveLength(3);
  });

  it('gets no all-clear for what an update has replaced', () => {
    expect(play([30, [notReady]], [120, [down]])).toEqual([
      '20 alarm kubernetes',
      '80 update not-responding',
      '185 end not-responding',
    ]);
  });

  it('gets an update when it takes an application down', () => {
    expect(play([60, [down]], [600, [causing(down, app)]])).toContain('110 update not-responding');
  });

  it('gets no update for a mild effect, unless that outlasts its cause', () => {
    expect(play([60, [down]], [600, [causing(down, notReady)]], [40, [notReady]])).toHaveLength(2);
    expect(play([60, [causing(down, notReady)]], [60, [notReady]])).toContain('110 update kubernetes');
  });

  it('gets an update when it becomes bad, and none when it eases', () => {
    expect(play([60, [disk]], [60, [fullDisk]], [60, [disk]], [60, [fullDisk]])).toEqual([
      '20 alarm disk-full',
      '110 update disk-full',
      '275 end disk-full',
    ]);
  });

  it('gets an update when an effect makes it bad', () => {
    const failed = problemOn('intel', 'service', { severity: 'unhealthy' });
    expect(play([60, [disk]], [60, [causing(disk, failed)]])).toContain('110 update disk-full');
  });

  it('gets one all-clear if its application is back a little later', () => {
    expect(play([60, [causing(down, app)]], [20, [app]])).toEqual(['20 alarm not-responding', '95 end not-responding']);
  });

  it('gets no all-clear for an application that recovers while the cause lasts', () => {
    expect(play([60, [causing(down, app)]], [600, [down]])).toHaveLength(2);
  });

  it('does not end while its machine is starting', () => {
    expect(play([30, [down]], [120, [{ ...notReady, excuse: 'starting' }]])).toContain('185 end not-responding');
  });

  it('does not end while it cannot be read, or by being dismissed', () => {
    expect(play([30, [disk]], [900, [], { absence: 'unread' }])).toEqual(['20 alarm disk-full', '965 end disk-full']);
    expect(play([30, [disk]], [30, [], { absence: 'dismissed' }])).toEqual(['20 alarm disk-full']);
  });

  it('waits longer if it is only unknown', () => {
    const unread = problemOn('intel', 'unknown', { severity: 'unknown' });
    expect(play([45, [unread]])).toEqual([]);
    expect(play([60, [unread]])).toContain('50 alarm unknown');
  });
});

describe('a second fault', () => {
  it('on another node has its own alarm and its own all-clear', () => {
    expect(play([30, [service]], [30, [other, service]], [60, [service]])).toEqual([
      '20 alarm service',
      '50 alarm ryzen service',
      '95 end ryzen service',
      '155 end service',
    ]);
  });

  it('on the same node is an update, and its repair is reported while the first lasts', () => {
    expect(play([30, [service]], [60, [disk, service]], [60, [service]])).toEqual([
      '20 alarm service',
      '80 update disk-full',
      '125 end disk-full',
      '185 end service',
    ]);
  });

  it('is reported if it begins just after a vague one has ended', () => {
    expect(play([30, [notReady]], [10, []], [120, [disk]])).toContain('90 update disk-full');
  });

  it('shares the message if it begins within seconds', () => {
    expect(play([5, [service]], [60, [service, other]])[0]).toBe('20 alarm service, alarm ryzen service');
  });

  it('shares the all-clear if it ends within half a minute of the first', () => {
    expect(play([60, [service, other]], [25, [other]]).slice(1)).toEqual(['120 end service, end ryzen service']);
  });

  it('waits for the pause', () => {
    expect(playWithPause(60, [30, [service]], [90, [service, other]])).toContain('80 alarm ryzen service');
  });

  it.each([noQuorum, lostData])('does not wait for the pause if it is $key', (urgent) => {
    expect(playWithPause(600, [30, [service]], [90, [urgent, service]])).toContain(`50 alarm ${urgent.key}`);
  });

  it('is reported after a long pause although it is over by then', () => {
    expect(playWithPause(600, [30, [service]], [120, [service, other]], [900, [service]])).toContain(
      '620 end ryzen service',
    );
  });
});

describe('no message comes from', () => {
  it.each(['planned', 'starting', 'muted', 'unconfirmed'] as const)('a problem that is %s', (excuse) => {
    expect(play([600, [{ ...down, excuse }]])).toEqual([]);
  });

  it('brief problems', () => {
    expect(play(...repeat(5, [10, [service]], [20, [], { absence: 'unread' }]))).toEqual([]);
  });
});

describe('a fault that comes and goes', () => {
  it('within seconds is one fault', () => {
    expect(play(...repeat(20, [5, [service]], [5, []]))).toEqual(['20 alarm service', '230 end service']);
  });

  it('for an hour is called flapping once, and ends ten minutes after its last time', () => {
    expect(play(...repeat(30, [60, [causing(down, app)]], [60, []]))).toEqual([
      '20 alarm not-responding',
      '95 end not-responding',
      '140 flapping not-responding',
      '4175 end not-responding',
    ]);
  });

  it('at uneven times stays quiet too', () => {
    const pauses = [60, 30, 400, 45, 590, 1100, 20];
    expect(
      play(
        ...pauses.flatMap((pause): Phase[] => [
          [40, [service]],
          [pause, []],
        ]),
      ),
    ).toHaveLength(4);
  });

  it('gets an update once it stays', () => {
    expect(play([60, [down]], [60, []], [900, [down]])).toContain('770 update not-responding');
  });

  it('is a new fault after twenty minutes', () => {
    expect(play(...repeat(2, [30, [service]], [1200, []])).slice(2)).toEqual([
      '1250 alarm service',
      '1295 end service',
    ]);
  });

  it('hides no other fault of its node', () => {
    const flaps = repeat(3, [60, [service]], [60, []]);
    expect(play(...flaps, [120, [disk]])).toContain('410 update disk-full');
  });
});

describe('a receiver that fails', () => {
  const broken = { isReceiverBroken: true };

  it('is tried again with growing pauses', () => {
    expect(playWithPause(60, [100, [disk], broken], [100, [disk]]).map((line) => line.split(' ')[0])).toEqual([
      '20',
      '30',
      '50',
      '90',
      '170',
      '235',
    ]);
  });

  it('is tried every ten minutes at least', () => {
    expect(play([7200, [disk], broken], [600, [disk]])).toContain('7250 alarm disk-full');
  });

  it('is tried at once for a new fault, and then gets both', () => {
    expect(play([700, [disk], broken], [60, [disk, other]])).toContain('720 alarm disk-full, alarm ryzen service');
  });

  it('hears afterwards of a fault that it has missed, unless that was brief', () => {
    expect(play([120, [disk], broken]).at(-1)).toBe('155 end disk-full');
    expect(play([40, [disk], broken]).at(-1)).toBe('30 failed alarm disk-full');
  });
});

describe('the user’s own work on a node', () => {
  it('holds back its alarm and that of an application, but only for ten minutes', () => {
    expect(play([590, [down, app], { ownWork: 'passing' }])).toEqual([]);
    expect(play([700, [down, app], { ownWork: 'passing' }])[0]).toBe('605 alarm not-responding, alarm db');
  });

  it.each([other, noQuorum, lostData])('does not hold back $key', (problem) => {
    expect(play([60, [problem], { ownWork: 'passing' }])[0]).toBe(`20 alarm ${problem.key}`);
  });

  it('needs no alarm for a node that it has shut down, but an application still gets one', () => {
    expect(play([30, [down, app], { ownWork: 'lasting' }], [900, [down, app]])[0]).toBe('30 alarm db');
  });
});

it.each([-3600, 3600])('a clock that jumps by %i s delays no alarm and no all-clear', (jump) => {
  const off = { clockSeconds: -jump };
  expect(play([10, [disk], off], [50, [disk]])).toEqual(['20 alarm disk-full', '95 end disk-full']);
  expect(play([60, [disk], off], [10, [], off])).toEqual(['20 alarm disk-full', '95 end disk-full']);
});
