import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { listOffers } from '../../../source/domain/run/stop/offers.ts';
import type { StopCause } from '../../../source/domain/run/types.ts';
import type { RunDriver } from '../../../source/state/run/run-driver.ts';
import { causeOn } from '../../domain/run/overview-lab.ts';
import { type Lab, openLab, plan, stateOf, until } from './runner-lab.ts';

let lab: Lab;
let cluster: { cause: StopCause | null; blockers: string[]; checks: number; watches: Set<(isWorse: boolean) => void> };

beforeEach(() => {
  lab = openLab();
  cluster = { cause: null, blockers: [], checks: 0, watches: new Set() };
  lab.handlers.diagnose = async () => ({ cause: cluster.cause });
  lab.handlers.findStepBlockers = async () => {
    cluster.checks++;
    return cluster.blockers;
  };
  lab.handlers.watchProblems = (onChange) => {
    cluster.watches.add(onChange);
    return () => cluster.watches.delete(onChange);
  };
});
afterEach(() => lab.remove());

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const findRecommended = (runner: RunDriver) =>
  listOffers(stateOf(runner), null).find(({ isRecommended }) => isRecommended)?.choice;
const countRecorded = () => lab.entries().filter(({ event }) => event.type === 'diagnosed').length;

function change(cause: StopCause | null): void {
  cluster.cause = cause;
  for (const onChange of cluster.watches) onChange(cause !== null);
}

async function stop() {
  const runner = lab.open();
  runner.open(plan.clusterId);
  runner.begin(plan);
  await until(runner, 'confirming');
  lab.disturb(['ryzen stopped responding'], 'ryzen');
  await pass(1);
  return runner;
}

const dead = causeOn('ryzen', { isUnrelated: true });

it('recommends nothing while the cause lasts, and continuing once the checks have kept passing', async () => {
  cluster.cause = dead;
  const runner = await stop();
  await pass(3600);
  expect([findRecommended(runner), cluster.checks, countRecorded()]).toEqual([undefined, 0, 1]);
  change(null);
  await pass(40);
  expect(stateOf(runner).diagnosis).toMatchObject({ cause: null, status: 'passing' });
  await pass(15);
  expect(findRecommended(runner)).toBe('continue');
});

it('takes no lull for a recovery, even if the fault comes and goes between two checks', async () => {
  const runner = await stop();
  for (let flap = 0; flap < 5; flap++) {
    await pass(35);
    expect(findRecommended(runner)).toBeUndefined();
    change(dead);
    change(null);
  }
  await pass(55);
  expect(findRecommended(runner)).toBeUndefined();
  await pass(45);
  expect(findRecommended(runner)).toBe('continue');
  change(dead);
  expect(findRecommended(runner)).toBeUndefined();
});

it('checks a blocked choice less and less often, and stops with the stop', async () => {
  cluster.blockers = ['a budget allows no eviction'];
  const runner = await stop();
  await pass(3600);
  expect(stateOf(runner).diagnosis).toMatchObject({ remedy: 'continue', blockers: cluster.blockers });
  const { checks } = cluster;
  expect(checks).toBeLessThan(40);
  runner.resume();
  await pass(300);
  expect([cluster.checks, cluster.watches.size]).toEqual([checks, 0]);
});

it('shows the cause after 15 s if the checks take longer, and counts their error as a blocker', async () => {
  const slow = Promise.withResolvers<string[]>();
  lab.handlers.findStepBlockers = () => slow.promise;
  const runner = await stop();
  expect(stateOf(runner).diagnosis).toBeUndefined();
  await pass(15);
  expect(stateOf(runner).diagnosis?.status).toBe('checking');
  slow.reject(new Error('broken'));
  await pass(1);
  expect(stateOf(runner).diagnosis).toMatchObject({ status: 'blocked', blockers: [expect.stringContaining('broken')] });
});

it('reads nothing in a pause of the user', async () => {
  const runner = lab.open();
  runner.open(plan.clusterId);
  runner.begin(plan);
  runner.pause();
  await pass(600);
  expect([stateOf(runner).phase, cluster.checks, countRecorded()]).toEqual(['paused', 0, 0]);
});

it('checks again after a resume before it recommends anything', async () => {
  const first = await stop();
  await pass(50);
  expect(findRecommended(first)).toBe('continue');
  await first.close();
  const second = lab.open();
  second.open(plan.clusterId);
  await pass(1);
  expect(findRecommended(second)).toBeUndefined();
  await pass(50);
  expect(findRecommended(second)).toBe('continue');
});

it.each([
  ['intel is rebooting', undefined],
  ['ryzen stopped responding', 'continue'],
])('starts the calm time again only after a new disturbance: %s', async (reason, recommended) => {
  const runner = await stop();
  await pass(30);
  lab.disturb([reason]);
  await pass(30);
  expect(findRecommended(runner)).toBe(recommended);
  await pass(90);
  expect(findRecommended(runner)).toBe('continue');
});

it('blocks going on while the node that has stopped the run is starting, and not a check longer', async () => {
  let starting = ['ryzen'];
  lab.handlers.diagnose = async () => ({ cause: null, starting });
  const runner = await stop();
  await pass(120);
  expect(stateOf(runner).diagnosis).toMatchObject({ status: 'blocked', starting });
  const recorded = countRecorded();
  starting = [];
  change(null);
  await pass(20);
  expect([stateOf(runner).diagnosis?.status, countRecorded() - recorded]).toEqual(['passing', 1]);
});
