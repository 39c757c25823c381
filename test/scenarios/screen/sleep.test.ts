import { expect, it } from 'vitest';
import { pass } from '../../helpers/computer.ts';
import { driveRun } from '../../helpers/run-driver.ts';
import { suspendComputer } from '../../helpers/simulation/computer.ts';

/** Timers stand still on Linux, so only the clock shows the sleep. */
async function sleep(minutes: number): Promise<void> {
  suspendComputer(minutes * 60_000, 'Linux');
  await pass(minutes * 60_000);
}

async function sleepInLiveView(...faults: string[]) {
  const run = await driveRun({ args: [] });
  await run.sees(/● .* healthy\./);
  run.lab.fault(...faults);
  await sleep(15);
  return run;
}

it('calls no node healthy that has not responded since the computer woke', async () => {
  const { terminal, sees } = await sleepInLiveView('node-blackholed:m1mac');
  await pass(1500);
  for (let look = 0; look < 20; look++) {
    expect(terminal.screen().slice(0, 2).join('\n')).not.toMatch(/nodes 3\/3|● /);
    await pass(500);
  }
  await sees('m1mac is not responding.');
});

it('calls the nodes healthy again once all have responded', async () => {
  const { terminal } = await sleepInLiveView();
  await pass(10_000);
  expect(terminal.text()).toMatch(/nodes 3\/3.*\n ● .* healthy\./);
});
