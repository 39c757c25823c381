import { describe, expect, it } from 'vitest';
import { patternMemoryMs } from '../../../../source/domain/comparison/streaks.ts';
import { listTransitions } from '../../../../source/domain/run/report/report-history.ts';
import { calmTimeMs } from '../../../../source/domain/run/stop/diagnosis.ts';
import type { CheckedRemedy, RemedyMemory } from '../../../../source/domain/run/stop/recommendation.ts';
import {
  createRemedyMemory,
  getBlameDelayMs,
  getRecheckDelayMs,
  listFailedChoices,
  weighRemedies,
  withRelapse,
} from '../../../../source/domain/run/stop/recommendation.ts';
import type { OfferedChoice, RunEvent } from '../../../../source/domain/run/types.ts';
import { acceptedWith, vault } from '../../../state/run/storage-world.ts';
import { apply } from '../apply-lab.ts';
import { exit, foundAt, runPlan, silent, unchanged, upgraded } from '../run-lab.ts';

const fresh: RemedyMemory = { failed: [], blocked: [], passingSince: null };
const passes = (choice: OfferedChoice) => ({ choice, blockers: [] });
const weigh = (checked: readonly CheckedRemedy[], memory = fresh, now = 0, hasCause = false) =>
  weighRemedies(checked, { hasCause, changedAt: 0, now }, memory);

describe('weighRemedies', () => {
  it('recommends the first remedy that passes its checks', () => {
    const { outlook } = weigh([{ choice: 'move back', blockers: ['no room'] }, passes('rollback')]);
    expect(outlook).toEqual({ remedy: 'rollback', status: 'ready', blockers: [] });
  });

  it('names what blocks the best remedy if none passes, and no remedy if there is none', () => {
    const checked = (['move back', 'rollback'] as const).map((choice) => ({ choice, blockers: [`not ${choice}`] }));
    expect(weigh(checked).outlook).toEqual({ remedy: 'move back', status: 'blocked', blockers: ['not move back'] });
    expect(weigh([]).outlook).toEqual({ remedy: null, status: 'blocked', blockers: [] });
  });

  it.each(['continue', 'retry', 'watch'] as const)(
    'recommends "%s" only once it has passed for the calm time',
    (choice) => {
      const { outlook, memory } = weigh([passes(choice)], fresh, 1000);
      expect(outlook.status).toBe('passing');
      expect(weigh([passes(choice)], memory, 999 + calmTimeMs).outlook.status).toBe('passing');
      expect(weigh([passes(choice)], memory, 1000 + calmTimeMs).outlook.status).toBe('ready');
    },
  );

  it('begins the calm time again after a blocked check', () => {
    const { memory } = weigh(
      [{ choice: 'continue', blockers: ['quorum'] }],
      { failed: [], blocked: [], passingSince: 0 },
      5000,
    );
    expect(weigh([passes('continue')], memory, 2 * calmTimeMs).outlook.status).toBe('passing');
  });

  it('doubles the calm time once a fault has come back', () => {
    const passing = { ...fresh, passingSince: 0 };
    const blocked = weigh([{ choice: 'continue', blockers: ['quorum'] }], passing, 0).memory;
    for (const relapsed of [blocked, withRelapse(passing)]) {
      const { memory } = weigh([passes('continue')], relapsed, 0);
      const statuses = [2 * calmTimeMs - 1, 2 * calmTimeMs].map(
        (at) => weigh([passes('continue')], memory, at).outlook.status,
      );
      expect(statuses).toEqual(['passing', 'ready']);
    }
    expect(withRelapse(fresh)).toEqual(fresh);
  });

  it('asks for the usual calm time if a fault that came back has been away for five minutes', () => {
    const relapsed = { ...fresh, hasRelapsed: true, passingSince: patternMemoryMs - calmTimeMs - 1 };
    const statuses = [patternMemoryMs - 1, patternMemoryMs].map(
      (at) => weigh([passes('continue')], relapsed, at).outlook.status,
    );
    expect(statuses).toEqual(['passing', 'ready']);
  });

  it('asks the calm time of any other remedy too, once that was blocked', () => {
    const { memory } = weigh([{ choice: 'uncordon', blockers: ['no API'] }]);
    expect(weigh([passes('uncordon')], memory).outlook.status).toBe('passing');
    expect(weigh([passes('rollback')], memory).outlook.status).toBe('ready');
  });

  it('passes over a choice that has failed, and says so if there is no other', () => {
    const memory: RemedyMemory = { failed: ['move back'], blocked: [], passingSince: null };
    expect(weigh([passes('move back'), passes('rollback')], memory).outlook.remedy).toBe('rollback');
    expect(weigh([passes('move back')], memory)).toEqual({
      outlook: { remedy: 'move back', status: 'failed', blockers: [] },
      memory,
    });
  });

  it('gives a failed choice another chance once something was seen to block it', () => {
    const memory: RemedyMemory = { failed: ['uncordon', 'retry'], blocked: [], passingSince: null };
    expect(weigh([{ choice: 'uncordon', blockers: ['no API'] }], memory).memory.failed).toEqual(['retry']);
    expect(weigh([passes('uncordon')], memory, 0, true).memory.failed).toEqual(['uncordon']);
  });
});

describe('listFailedChoices', () => {
  const address = '10.0.0.3';
  const prepared = { type: 'prepared', problems: [], snapshot: null, ticket: 1 };
  const choose = (choice: string) => ({ type: 'chosen', address, choice });
  /** From the check with this ticket until talosctl has ended. */
  const attempt = (ticket: number, installed: string, ...seen: object[]) => [
    { type: 'checked', blocked: [], found: foundAt(address), address, ticket },
    { type: 'confirmed', typed: 'm1mac', address, ticket: ticket + 1 },
    { type: 'step ended', end: exit(1), installed, address, ticket: ticket + 2 },
    ...seen.map((observation) => ({ type: 'observed', observation, address, ticket: ticket + 2 })),
  ];
  const replay = (events: readonly object[], plan = runPlan()) =>
    listTransitions(
      plan,
      events.map((event) => ({ at: 0, event: event as RunEvent })),
    );
  const listFailed = (...events: object[]) => listFailedChoices(replay(events));
  const firstFailure = [prepared, ...attempt(2, 'no', unchanged)];

  it('has none at the first stop, or without one', () => {
    expect(listFailed(...firstFailure)).toEqual([]);
    expect(listFailed()).toEqual([]);
  });

  it('has a retry that has ended as the first attempt did, but not one that got further', () => {
    expect(listFailed(...firstFailure, choose('retry'), ...attempt(5, 'no', unchanged))).toEqual(['retry']);
    expect(listFailed(...firstFailure, choose('retry'), ...attempt(5, 'yes', unchanged))).toEqual([]);
  });

  it('has a continue and a retry after a blocked check of a configuration, which a stopped run does not build again', () => {
    const stopAt = (found: object | null) => {
      const checked = { type: 'checked', blocked: ['refused'], found, address, ticket: 2 };
      return listFailedChoices(replay([prepared, checked], runPlan({ task: { ...apply, overrides: [] } })));
    };
    expect(stopAt(foundAt(address))).toEqual(['continue', 'retry']);
    expect(stopAt(null)).toEqual(['continue', 'retry']);
  });

  it('has a retry that did not start, after an attempt that had left the node untouched too', () => {
    const refused = [...attempt(5, 'no').slice(0, 2), { type: 'not started', reason: 'a pod', address, ticket: 7 }];
    expect(listFailed(...firstFailure, choose('retry'), ...refused)).toEqual(['retry']);
  });

  it('tells a blocked check from a failed attempt', () => {
    const blocked = { type: 'checked', blocked: ['quorum'], found: null, address, ticket: 5 };
    expect(listFailed(...firstFailure, choose('retry'), blocked)).toEqual([]);
  });

  it('has a continue that has run into the same check again', () => {
    const blocked = (ticket: number) => ({ type: 'checked', blocked: ['quorum'], found: null, address, ticket });
    expect(listFailed(prepared, blocked(2))).toEqual([]);
    expect(listFailed(prepared, blocked(2), { type: 'continued' }, blocked(3))).toEqual(['continue']);
  });

  it('has a wait that has ended as the first one did, unless the node has changed', () => {
    const timeout = { type: 'time is up', address, ticket: 4 };
    const see = (observation: object) => ({ type: 'observed', observation, address, ticket: 4 });
    const first = [prepared, ...attempt(2, 'yes', silent), timeout, choose('watch')];
    expect(listFailed(...first, see(silent), timeout)).toEqual(['watch']);
    expect(listFailed(...first, see({ ...upgraded, ready: false }), timeout)).toEqual([]);
  });

  it.each([
    ['vault degraded', []],
    ['vault outdated', ['continue']],
  ])('after waiting in vain for %j, has %j', (key, failed) => {
    const wait = { type: 'storage awaited', awaited: [{ key }], ticket: 2 };
    const events = [prepared, wait, { type: 'gate failed', reason: 'no progress', ticket: 2 }];
    expect(listFailedChoices(replay(events, runPlan(acceptedWith(vault()))))).toEqual(failed);
  });

  it.each([
    [['paused'], 'ready'],
    [['paused', 'paused'], 'ready'],
    [['disturbed'], 'passing'],
  ])('a retry whose questions were %j is %s', (types, status) => {
    const tries = types.flatMap((type, at) => [
      choose('retry'),
      ...attempt(5 + 2 * at, 'no').slice(0, 1),
      { type, reasons: ['intel is away'] },
    ]);
    const memory = createRemedyMemory(replay([...firstFailure, ...tries]));
    expect(weigh([passes('retry')], memory).outlook.status).toBe(status);
  });

  it('has continue at once if the preparation has failed, which no check repeats', () => {
    expect(listFailed({ ...prepared, problems: ['no space for the snapshot'] })).toEqual(['continue']);
  });
});

it('checks a stop less often the longer nothing changes, except while its checks pass', () => {
  const delays = [0, 600_000, 86_400_000].map((quietMs) => getRecheckDelayMs({ status: 'blocked' }, quietMs));
  expect(delays).toEqual([15_000, 75_000, 300_000]);
  expect(getRecheckDelayMs({ status: 'passing' }, 86_400_000)).toBe(15_000);
});

it.each([
  [['signal', 'log'], 240, 345],
  [['signal'], 600, 600],
  [['signal', 'workload'], 240, 240],
  [[], 240, 240],
] as const)(
  'lets the signals of an unrelated cause expire before it blames the version: %j, %i s',
  (kinds, patienceS, delayS) => {
    const stopping = kinds.map((kind) => ({ subject: { kind } }));
    expect(getBlameDelayMs(stopping, patienceS * 1000)).toBe(delayS * 1000);
  },
);
