import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Availability, describeDowntimes } from '../../../source/domain/run/report-downtime.ts';
import type { RunDriver } from '../../../source/state/run/run-driver.ts';
import { foundAt } from '../../domain/run/run-lab.ts';
import { workloadWith } from '../../helpers/interruptions.ts';
import { attend, attendToEnd, clusterId, type Lab, openLab, plan, runOf, until } from './runner-lab.ts';

const forecast = [workloadWith('db', 'down'), workloadWith('broken-before', 'down')];
const db = 'Deployment apps/db';
let lab: Lab;
let runner: RunDriver;
let status: Availability;

async function pass(next: Availability, seconds: number): Promise<void> {
  status = next;
  await vi.advanceTimersByTimeAsync(seconds * 1000);
}

async function finish(last: Availability = 'up'): Promise<readonly string[]> {
  await pass(last, 5);
  await attendToEnd(runner);
  return describeDowntimes(runOf(runner).ended?.downtime);
}

beforeEach(async () => {
  lab = openLab();
  status = 'up';
  lab.handlers.check = async (_, { address }) => ({
    blocked: [],
    checks: [],
    found: foundAt(address, { forecast }),
    baseline: { [db]: 1 },
  });
  lab.handlers.sampleAvailability = vi.fn(
    (_, keys: readonly string[]) => new Map(status === 'unknown' ? [] : keys.map((key) => [key, status])),
  );
  runner = lab.open();
  runner.open(clusterId);
  runner.begin(plan);
  await until(runner, 'confirming');
  attend(runner);
});
afterEach(() => lab.remove());

it('follows a workload until it is back, and reports how long it was down', async () => {
  await pass('down', 120);
  expect(await finish()).toEqual([`${db}: about 2 min`]);
  expect(runOf(runner).report).toContain(`- ${db}: about 2 min`);
});

it('counts the time without Kubernetes apart', async () => {
  await pass('down', 10);
  await pass('unknown', 30);
  expect(await finish()).toEqual([`${db}: at least 10 s, unknown for another 30 s`]);
});

it.each(['up', 'down'] as const)('knows nothing about the time in which it was closed (%s before)', async (before) => {
  await pass(before, 2.6);
  await Promise.all([runner.close(), pass('up', 600)]);
  runner = lab.open();
  runner.open(clusterId);
  await finish();
  const [one] = runOf(runner).ended?.downtime ?? [];
  expect(one?.seconds).toBeLessThan(2);
  expect(one?.unknownSeconds).toBeGreaterThanOrEqual(600);
});

it('says if a workload was not seen back', async () => {
  expect((await finish('down'))[0]).toMatch(/at least .*, not seen back$/);
});

it('reports an outage on a node that the run has not touched', async () => {
  const client = 'Deployment apps/client';
  lab.handlers.sampleAvailability = (_, keys) =>
    new Map(status === 'down' ? [[client, status]] : keys.map((key) => [key, status]));
  await pass('down', 60);
  expect((await finish())[0]).toMatch(/^Deployment apps\/client: about/);
});
