import { expect, it } from 'vitest';
import { unchanged } from '../../../../domain/run/run-lab.ts';
import { appKey, appPod, crashLoop, openLedger } from '../../../../helpers/apps.ts';
import { ok } from '../../../../helpers/nodes.ts';
import { runOf, stubHandlers } from './handler-stubs.ts';

/** Returns the states by name. It is the turn of m1mac. */
function sample(names: readonly string[], run = runOf()) {
  const failing = ['half-1', 'broken-1', 'chronic-1', 'idle-1'].map((name) => appPod(name, 'intel', crashLoop));
  const record = openLedger(appPod('web-1', 'm1mac'), appPod('half-2', 'intel'), ...failing);
  record.own('idle', { wanted: 0 });
  const { handlers } = stubHandlers({}, { apps: ok(record.at(0)) });
  const states = handlers.sampleAvailability(run, names.map(appKey));
  return Object.fromEntries([...states].map(([key, state]) => [key.split('/')[1], state]));
}

it('calls a workload down only if it wants a pod and has none that is ready', () => {
  expect(sample(['web', 'half', 'broken', 'idle', 'removed'])).toEqual({
    web: 'up',
    half: 'up',
    broken: 'down',
    idle: 'up',
    removed: 'up',
  });
});

it("cannot tell for an operator's workload without pods", () => {
  expect(sample(['db'], runOf([{}], { workloadOwners: { [appKey('db')]: 'example.com/v1' } }))).toEqual({
    db: 'unknown',
  });
});

it.each([
  [true, 'up'],
  [false, 'down'],
])('believes a pod on the current node only if that responds: %s', (answers, web) => {
  expect(sample(['web', 'half'], runOf([{ observation: { ...unchanged, answers } }]))).toEqual({ web, half: 'up' });
});

it('adds the workloads that were well before and are down now, also after the last node', () => {
  const workloadBaseline = { [appKey('broken')]: 1, [appKey('web')]: 1 };
  expect(sample([], runOf([{}], { workloadBaseline, at: 3 }))).toEqual({ broken: 'down' });
});

it('says nothing without a record', () => {
  expect(stubHandlers().handlers.sampleAvailability(runOf(), [appKey('web')]).size).toBe(0);
});
