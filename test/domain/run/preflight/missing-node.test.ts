import { expect, it } from 'vitest';
import { minuteMs } from '../../../../source/domain/base/duration.ts';
import { describeMissingNode } from '../../../../source/domain/run/preflight/missing-node.ts';
import type { NodeObservation, RunPlan } from '../../../../source/domain/run/types.ts';
import { powerPlan, shutdown } from '../power-lab.ts';
import { runPlan, silent, unchanged } from '../run-lab.ts';
import { runWith } from '../state-lab.ts';

const workingOn = (plan: RunPlan, observation: NodeObservation) =>
  runWith(plan, [{ observation }], { phase: 'working' });
const away = workingOn(runPlan(), silent);
const times = { answeredAt: 0, downAt: minuteMs };

it('names the console and the time limit once a node has been silent for three minutes', () => {
  expect(describeMissingNode(away, times, 3 * minuteMs - 1)).toBeNull();
  expect(describeMissingNode(away, times, 3 * minuteMs)).toBe(
    'check its console; the run gives up after 15 min without a response',
  );
});

it('counts from the first failed read if the node has not responded in this step', () => {
  const neverSeen = { ...times, answeredAt: null };
  expect(describeMissingNode(away, neverSeen, 3 * minuteMs)).toBeNull();
  expect(describeMissingNode(away, neverSeen, 4 * minuteMs)).not.toBeNull();
});

it.each([
  ['responds', workingOn(runPlan(), unchanged)],
  ['should stay off', workingOn(powerPlan(shutdown), silent)],
  ['has already failed', { ...away, phase: 'failed' as const }],
])('gives no advice for a node that %s', (_, state) => {
  expect(describeMissingNode(state, times, 10 * minuteMs)).toBeNull();
});
