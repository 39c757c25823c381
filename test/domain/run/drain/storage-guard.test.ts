import { describe, expect, it } from 'vitest';
import {
  evaluateStorageWait,
  findBlockersAfterDrain,
  findFinalStorageBlockers,
  findLastCopyBlockers,
  findNodeBlockers,
  getAwaitedBlockers,
  listDistinctRemedies,
  listHealedBlockers,
  listSoleCopiesOnNode,
  withoutStorageBlockers,
} from '../../../../source/domain/run/drain/storage-wait.ts';
import type { RunNodeState, RunPlan, RunState, StorageWaitState } from '../../../../source/domain/run/types.ts';
import {
  damageToBlocker,
  findOutdatedStatuses,
  hazardToBlocker,
  listUnreadStorage,
} from '../../../../source/domain/storage/blockers.ts';
import type { DataDamage, StorageReading, StorageState } from '../../../../source/domain/storage/types.ts';
import { ok } from '../../../helpers/nodes.ts';
import { makeInput, quietKubernetes } from '../../../helpers/plans.ts';
import { acceptedWith, degraded, lastCopy, vault } from '../../../state/run/storage-world.ts';
import { apply } from '../apply-lab.ts';
import { powerPlan, reset, rollback, shutdown } from '../power-lab.ts';
import { before, runPlan, unchanged } from '../run-lab.ts';
import { afterEmptying, runWith } from '../state-lab.ts';

const read = (state: Partial<StorageState> = {}) => ({ readings: [vault(state)], node: 'here' });
const refused = { problem: 'refused' };
const unreadable = { id: 'vault', title: 'Vault', ...refused };
const keysOf = (blockers: readonly { key: string }[]) => blockers.map(({ key }) => key);
const runOf = (plan: RunPlan, nodes?: Partial<RunNodeState>[]) => runWith({ ...plan, ...acceptedWith(vault()) }, nodes);
const accepting = (state: Partial<StorageState>) => runWith(runPlan(acceptedWith(vault(state))));
const upgrade = runOf(runPlan());
const waiting = (more: Partial<StorageWaitState>): RunState => ({
  ...upgrade,
  storage: { awaited: [], overridden: [], wasNodeDown: false, isRepair: false, ...more },
});
const secondShutdown = runOf(powerPlan(shutdown), [{ starts: 1 }, {}]);
const confirmedA = [{ before: { ...before, onlyCopies: ['a'] } }];
const last = lastCopy('a', 'here');
const lost: DataDamage = { ...degraded('b'), severity: 'unavailable' };
const troubled = { damages: [degraded('a')], absentNodes: ['other'], hazards: [last] };
const damageKey = 'vault/degraded/a degraded';
const absentKey = 'vault absent other';
const lastKey = 'vault/last/a on here';

describe('before a node goes down', () => {
  it.each([
    ['an upgrade', runOf(runPlan(), [{ starts: 1 }, {}]), [damageKey, absentKey, lastKey]],
    ['a run that was planned without storage', runWith(runPlan()), [damageKey, absentKey, lastKey]],
    ['the first shutdown', runOf(powerPlan(shutdown), [{}, { starts: 1 }]), [damageKey, lastKey]],
    ['a later shutdown', runOf(powerPlan(shutdown), [{}, { starts: 1 }, {}]), [lastKey]],
    ['a run that accepted it all', accepting(troubled), []],
    ['a run that accepted less damage', accepting({ ...troubled, damages: [degraded('a', 0)] }), [damageKey]],
    ['a run with an override', waiting({ overridden: [hazardToBlocker(last)] }), [damageKey, absentKey]],
  ])('%s waits for what it has neither caused nor accepted', (_, run, keys) => {
    expect(keysOf(findNodeBlockers(run, read(troubled)))).toEqual(keys);
  });

  it('notices, warnings and the hazards of other nodes block nothing, but an unreachable API does', () => {
    const harmless = read({
      damages: [{ ...lost, severity: 'notice' }],
      hazards: [{ ...last, status: 'warning' }, lastCopy('a', 'other')],
    });
    expect(findNodeBlockers(upgrade, harmless)).toEqual([]);
    expect(keysOf(findNodeBlockers(upgrade, refused))).toEqual(['kubernetes unreadable']);
  });

  it('one system does not stand in for another', () => {
    const readings = [{ ...vault(), id: 'other' }];
    expect(keysOf(findNodeBlockers(upgrade, { readings, node: 'here' }))).toEqual(['vault unreadable']);
  });

  it.each([
    [{ kind: 'reboot', mode: 'default', drain: true }, 1],
    [reset, 1],
    [apply, 1],
    [rollback, 0],
  ] as const)('a hazard of the drain counts for %j: %i', (task, count) => {
    expect(findNodeBlockers(runOf(powerPlan(task)), read({ hazards: [{ ...last, when: 'drain' }] }))).toHaveLength(
      count,
    );
  });
});

describe('the last copy', () => {
  const copy = { node: 'here', subject: 'a', elsewhere: 0 };

  it.each<[Partial<StorageState>, number, number]>([
    [{ hazards: [last] }, 1, 1],
    [{ hazards: [last], copies: [copy, { ...copy, subject: 'b' }] }, 1, 2],
    [{ hazards: [{ ...last, status: 'warning' }] }, 0, 1],
    [{ hazards: [{ ...last, when: 'drain' }, lastCopy('a', 'other')] }, 0, 0],
    [{ copies: [copy] }, 0, 1],
    [
      {
        copies: [
          { ...copy, elsewhere: 1 },
          { ...copy, node: 'other' },
        ],
      },
      0,
      0,
    ],
  ])('in %j has %i blockers for an upgrade and %i for a reset', (state, ...counts) => {
    expect([upgrade, runOf(powerPlan(reset))].map((run) => findLastCopyBlockers(run, read(state)).length)).toEqual(
      counts,
    );
  });

  it('may go only if the user has confirmed that very data', () => {
    const copies = [copy, { ...copy, subject: 'b' }];
    expect(keysOf(findLastCopyBlockers(runOf(powerPlan(reset), confirmedA), read({ copies })))).toEqual([
      'only-copy/b',
    ]);
    expect(findLastCopyBlockers(accepting(troubled), read(troubled))).toEqual([]);
  });

  it.each([refused, { readings: [unreadable], node: 'here' }])('is not claimed after a failed read: %j', (result) => {
    expect([findLastCopyBlockers(upgrade, result), listSoleCopiesOnNode(result)]).toEqual([[], []]);
  });
});

describe('after the drain', () => {
  it.each<[Partial<DataDamage>, number[]]>([
    [{}, []],
    [{ lostCopyNodes: ['here'] }, []],
    [{ lostCopyNodes: ['other'] }, [1]],
    [{ lostCopyNodes: ['here', 'other'] }, []],
    [{ lostCopyNodes: ['here', 'other'], extent: 3 }, [1]],
    [{ lostCopyNodes: ['other'], extent: 0 }, [0]],
    [{ lostCopyNodes: ['other'], severity: 'notice' }, []],
    [{ severity: 'unavailable' }, [1]],
    [{ problem: 'old status' }, [1]],
  ])('the damage %j blocks with the extents %j', (more, extents) => {
    const result = read({ ...troubled, damages: [{ ...degraded('a'), ...more }] });
    expect(findBlockersAfterDrain(upgrade, result).map(({ extent }) => extent)).toEqual(extents);
    expect(findBlockersAfterDrain(runOf(runPlan(), confirmedA), result)).toEqual([]);
  });

  it('an unreachable API blocks all but a repair', () => {
    expect(
      [runWith(runPlan()), waiting({ isRepair: true })].map((run) => findBlockersAfterDrain(run, refused).length),
    ).toEqual([1, 0]);
  });

  it('only unavailable data blocks a later shutdown', () => {
    const damages = [{ ...degraded('a'), lostCopyNodes: ['other'] }, lost];
    expect(findBlockersAfterDrain(secondShutdown, read({ damages }))).toEqual([damageToBlocker(lost)]);
  });
});

it('the final check waits for whole data, or for available data if machines stay down', () => {
  const find = (run: RunState, result: ReturnType<typeof read> | typeof refused) =>
    keysOf(findFinalStorageBlockers(run, result, new Map()).blockers);
  expect(find(upgrade, read({ ...troubled, checkedAt: 1 }))).toEqual([damageKey, absentKey, 'vault outdated']);
  expect(find(upgrade, refused)).toEqual(['kubernetes unreadable']);
  expect(find(secondShutdown, read({ damages: [degraded('a'), lost] }))).toEqual([damageToBlocker(lost).key]);
});

it.each([
  ['is gone', read(), [null]],
  ['has shrunk', read({ damages: [degraded('a')] }), [1]],
  ['is the same', read({ damages: [degraded('a', 2)] }), []],
  ['is dormant', read({ damages: [{ ...lost, severity: 'notice', dormantKey: 'vault/degraded/a' }] }), []],
  ['is partly unknown', read({ damages: [{ ...lost, problem: 'old status' }] }), []],
  ['is not listed', { readings: [], node: 'here' }, []],
  ['cannot be read', refused, []],
])('the acceptance follows a damage that %s', (_, result, extents) => {
  expect(listHealedBlockers(accepting({ damages: [degraded('a', 2)] }), result)).toEqual(
    extents.map((extent) => ({ key: damageKey, extent })),
  );
});

it('hazards and absent nodes stay accepted while they last', () => {
  expect(listHealedBlockers(accepting(troubled), read(troubled))).toEqual([]);
});

describe('a status with a time', () => {
  it('is waited for only after a node was down, and not before a repair', () => {
    const wasDown = waiting({ wasNodeDown: true });
    const runs = [wasDown, upgrade, runWith(runPlan()), waiting({ wasNodeDown: true, isRepair: true })];
    expect(runs.map((run) => evaluateStorageWait(run, read({ checkedAt: 1 }), new Map()).awaited.length)).toEqual([
      1, 0, 0, 0,
    ]);
    expect(keysOf(evaluateStorageWait(wasDown, refused, new Map()).awaited)).toEqual(['kubernetes unreadable']);
  });

  it('is fresh once the time of its cluster has changed', () => {
    const { marks } = findOutdatedStatuses([vault({ checkedAt: { a: 1, b: 1 } }), unreadable], new Map());
    expect(keysOf(findOutdatedStatuses([vault({ checkedAt: { a: 2, b: 1 } })], marks).blockers)).toEqual([
      'vault b outdated',
    ]);
  });
});

it.each([
  [true, ["uncordon m1mac, because the storage's pods may be unable to start there", last.remedy]],
  [false, [last.remedy]],
])(
  'advises to uncordon a finished node only if it is cordoned, and only for want of another remedy: %s',
  (cordoned, remedies) => {
    const run = { ...runOf(runPlan(), [{ starts: 1, observation: { ...unchanged, cordoned } }, {}]), at: 1 };
    const { awaited } = evaluateStorageWait(run, read({ damages: [degraded('a')], hazards: [last] }), new Map());
    expect(listDistinctRemedies(awaited)).toEqual(remedies);
  },
);

it('shows blockers only during the wait, and each remedy once', () => {
  const awaited = [hazardToBlocker(last), hazardToBlocker(lastCopy('b', 'here')), damageToBlocker(lost)];
  expect(getAwaitedBlockers({ ...waiting({ awaited }), phase: 'between', isGatePassed: true })).toEqual(awaited);
  expect(getAwaitedBlockers(waiting({ awaited }))).toEqual([]);
  expect(listDistinctRemedies(awaited)).toEqual([last.remedy]);
});

it('names the systems that are unreadable or stale', () => {
  const stale = {
    status: 'stale',
    at: 0,
    value: [vault()],
    error: { kind: 'timeout', message: 'timed out', hint: null },
  } as const;
  expect([ok([vault()]), ok([unreadable]), stale].map((one) => listUnreadStorage(one))).toEqual([
    [],
    ['Vault'],
    ['Vault'],
  ]);
});

describe('the check before a node', () => {
  const inputOf = (reading: StorageReading) =>
    makeInput({ cluster: { kubernetes: ok({ ...quietKubernetes([]), storage: [reading] }) } });

  it('warns of what is accepted or harmless, and leaves the rest to the wait', () => {
    const notice = { ...degraded('c'), severity: 'notice' } as const;
    const warning = { ...lastCopy('c', 'here'), status: 'warning' } as const;
    const now = vault({
      ...troubled,
      damages: [degraded('a'), lost, notice],
      hazards: [last, { ...lastCopy('b', 'here'), budget: 'db/b' }, warning],
    });
    const shown = vault({
      damages: [{ ...degraded('a'), severity: 'notice' }, notice],
      hazards: [{ ...last, status: 'warning' }, warning],
      liftedBudgets: ['db/b'],
    });
    expect(withoutStorageBlockers(accepting(troubled), inputOf(now)).survey).toEqual(inputOf(shown).survey);
  });

  it('hides nothing if the run has no wait', () => {
    const input = inputOf(vault(troubled));
    expect(withoutStorageBlockers(runWith(runPlan(acceptedWith())), input)).toBe(input);
  });
});

describe('before a node that the run has already drained goes down', () => {
  const lostOn = (...lostCopyNodes: string[]): DataDamage => ({
    ...degraded('a', lostCopyNodes.length),
    lostCopyNodes,
  });
  const findKeys = (run: RunState, state: Partial<StorageState>) => keysOf(findNodeBlockers(run, read(state)));
  const drainedFirst = { ...before, isDrainedFirst: true };
  const uncordoned = runOf(runPlan(), [{ wasDrained: true }]);
  const cordoned = runOf(runPlan(), [
    { starts: 1, before: drainedFirst, observation: { ...unchanged, cordoned: true } },
  ]);
  const emptied = { ...upgrade, ...afterEmptying(...upgrade.plan.nodes.slice(0, 1).map(({ address }) => address)) };

  function confirm(run: RunState): RunState {
    const step = { prior: { step: null, node: run.nodes[0] } } as RunState['step'];
    return { ...runOf(runPlan(), [{ starts: 1, before: drainedFirst }]), phase: 'working', step };
  }

  it.each([
    ['a stop before the reboot', uncordoned],
    ['a step that left its cordon', cordoned],
    ['its pods were moved back', emptied],
    ['the next confirmation', confirm(uncordoned)],
  ])('after %s, waits for copies on other nodes and for the last copy, but not for its own', (_, run) => {
    expect(findKeys(run, { damages: [lostOn('here')] })).toEqual([]);
    expect(findKeys(run, { damages: [lostOn('here', 'other')] })).toEqual([damageKey]);
    expect(findKeys(run, { damages: [lostOn('other')] })).toEqual([damageKey]);
    expect(findKeys(run, { damages: [lostOn('here'), lost], hazards: [last] })).toEqual([
      'vault/degraded/b unavailable',
      lastKey,
    ]);
  });

  it('waits for damage that names no node only if the cordon is gone', () => {
    const found = [uncordoned, cordoned, emptied].map((run) => findKeys(run, { damages: [degraded('a')] }));
    expect(found).toEqual([[damageKey], [], []]);
  });

  it('still waits for the copy on a node before its first drain', () => {
    for (const run of [upgrade, confirm(upgrade)])
      expect(findKeys(run, { damages: [lostOn('here')] })).toEqual([damageKey]);
  });
});
