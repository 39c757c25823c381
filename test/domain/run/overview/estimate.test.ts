import { describe, expect, it } from 'vitest';
import { getLastValue } from '../../../../source/domain/base/loaded.ts';
import type { PastUpgrade } from '../../../../source/domain/preflight/survey.ts';
import {
  addTurnTime,
  describeRunDuration,
  estimateTimeLeft,
  formatEstimate,
  type RunWaits,
  type TurnTimes,
} from '../../../../source/domain/run/overview/estimate.ts';
import type { RunPlan, RunState, StepAttempt } from '../../../../source/domain/run/types.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { makeInput } from '../../../helpers/plans.ts';
import { workersPlan } from '../overview-lab.ts';
import { runNode } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

it.each([
  [0, '1 min'],
  [59.4, '59 min'],
  [114, '1 h 50 min'],
])('%d minutes are "%s"', (minutes, text) => {
  expect(formatEstimate(minutes * 60_000)).toBe(text);
});

describe('the minutes that a run of three nodes should take', () => {
  const input = makeInput();
  const plan = buildUpgradePlan(input);
  const clusterId = getLastValue(input.survey.cluster.clusterId) ?? '';
  function listMinutes(waits: Partial<RunWaits>, past: readonly Partial<PastUpgrade>[] = [], nodes = plan.nodes) {
    const upgrades = past.map((one) => ({ clusterId, to: 'v1.13.0', day: '', broke: [], ...one }));
    const survey = { ...input.survey, past: { changes: [], boots: {}, upgrades } };
    const text = describeRunDuration({ ...plan, nodes }, survey, {
      steadyTime: 30,
      podWatchTime: 120,
      soak: 0,
      ...waits,
    });
    return text?.match(/\d+/g)?.map(Number);
  }

  it('follow the settings', () => {
    expect(listMinutes({})).toEqual([11, 20]);
    expect(listMinutes({ steadyTime: 90 })).toEqual([14, 23]);
    expect(listMinutes({ soak: 300 })).toEqual([21, 30]);
    expect(listMinutes({ podWatchTime: 0 })).toEqual([9, 18]);
  });

  it('follow the last complete upgrade of this cluster, without its slowest node', () => {
    const past = [
      { clusterId: 'other', nodeSeconds: [900] },
      {},
      { nodeSeconds: [160, 320, 200] },
      { nodeSeconds: [1] },
    ];
    expect(listMinutes({}, past)).toEqual([12]);
    expect(listMinutes({}, [{ nodeSeconds: [240] }])).toEqual([15]);
  });

  it('include the watch for a single node only if another is upgraded already', () => {
    const single = plan.nodes.slice(0, 1);
    const upgraded = single.map((one) => ({ ...one, part: 'at target' as const, from: one.to }));
    expect(listMinutes({}, [], single)).toEqual([3, 6]);
    expect(listMinutes({}, [], [...single, ...upgraded])).toEqual([5, 8]);
    expect(listMinutes({}, [], upgraded)).toBeUndefined();
  });
});

const started = { isStarted: true } as StepAttempt;
const unbegun = { startedAt: null, endedAt: null };

it.each<[Partial<RunState>, Partial<TurnTimes>]>([
  [{ phase: 'between' }, { beforeMs: 5 }],
  [{ phase: 'checking' }, { beforeMs: 5 }],
  [{ phase: 'confirming' }, {}],
  [{ phase: 'working' }, {}],
  [{ phase: 'working', podWatch: 'running' }, { watchMs: 5 }],
  [{ phase: 'working', step: started }, { changeMs: 5 }],
  [{ phase: 'failed', step: started }, {}],
])('the time in %j counts as %j', (more, part) => {
  expect(addTurnTime(unbegun, runWith(workersPlan(1), [{}], more), 5)).toEqual({ ...unbegun, ...part });
});

describe('the seconds left', () => {
  const done = { state: 'done', starts: 1 } as const;
  const first = { startedAt: 0, endedAt: 180_000, beforeMs: 10_000, changeMs: 150_000 };
  const watched = { ...first, endedAt: 300_000, watchMs: 120_000 };
  /** The last event was at 1000 s. */
  function getLeft(
    turns: readonly TurnTimes[],
    more: Partial<RunState>,
    second = 1000,
    plan: RunPlan = workersPlan(3),
  ) {
    const nodes = turns.map(({ endedAt }) => (endedAt === null ? {} : done));
    const times = { state: runWith(plan, nodes, more), turns, changedAt: 1_000_000, podWatchMs: 120_000 };
    return Number(estimateTimeLeft(times, second * 1000)) / 1000;
  }
  const confirmed = { startedAt: 980_000, endedAt: null };

  it('include the checks, and a watch that is still to come', () => {
    expect(getLeft([first, unbegun], { phase: 'between' })).toBe(2 * 190 + 120);
    expect(getLeft([first, unbegun], { phase: 'checking' }, 1004)).toBe(2 * 190 + 120 - 4);
    expect(getLeft([first, unbegun], { phase: 'confirming' }, 5000)).toBe(180 + 190 + 120);
  });

  it('count the watch down, and not against the step', () => {
    expect(getLeft([first, confirmed], { phase: 'working', podWatch: 'running' }, 1100)).toBe(160 + 20 + 190);
  });

  it('count no watch that is over, skipped or had no pods', () => {
    expect(getLeft([first, watched, unbegun], { phase: 'between', podWatch: 'done' })).toBe(190);
    expect(getLeft([first, unbegun], { phase: 'between', podWatch: 'done' })).toBe(2 * 190);
    expect(getLeft([first, first, unbegun], { phase: 'between' })).toBe(190);
    expect(getLeft([first, confirmed], { phase: 'working', step: started })).toBe(160 + 190);
  });

  it('expect the watch before the second worker if the control planes had no pods', () => {
    const nodes = [runNode('a', '10.0.0.1'), runNode('b', '10.0.0.2'), ...workersPlan(2).nodes];
    expect(getLeft([first, first, unbegun], { phase: 'between' }, 1000, workersPlan(0, { nodes }))).toBe(2 * 190 + 120);
  });

  it('keep the time for the reboot after a slow drain', () => {
    const turns = [first, watched, { ...confirmed, startedAt: 0 }];
    expect(getLeft(turns, { phase: 'working', podWatch: 'done' })).toBe(150);
    expect(getLeft(turns, { phase: 'working', podWatch: 'done', step: started }, 1100)).toBe(50);
  });
});
