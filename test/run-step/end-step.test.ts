import { writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { terminateStep } from '../../source/run-step/end-step.ts';
import { getProcessIdentity } from '../../source/run-step/process-identity.ts';
import { startStep } from '../../source/run-step/start-step.ts';
import { getStepFiles, withdrawPendingStep } from '../../source/run-step/step-state.ts';
import { openStepLab, type StepLab } from '../helpers/step-lab.ts';

let lab: StepLab;
afterEach(() => lab.remove());

async function begin(environment?: Readonly<Record<string, string>>): Promise<void> {
  lab = openStepLab(environment);
  await startStep(lab.folder, lab.command);
  await lab.untilWaiting();
}

async function killSupervisorAndTalosctl(): Promise<void> {
  for (const name of ['supervisor', 'child'] as const) process.kill(lab.identity(name).pid, 'SIGKILL');
  await lab.untilState('ended');
}

const unknown = { kind: 'ended', end: { kind: 'unknown' } };

describe('terminateStep', () => {
  it('terminates talosctl, and returns the exit code recorded by the supervisor', async () => {
    await begin();
    expect(await terminateStep(lab.folder)).toEqual({ kind: 'ended', end: { kind: 'code', code: 143 } });
  });

  it('kills a talosctl that ignores SIGTERM', async () => {
    await begin({ STUBBORN: 'yes' });
    expect(await terminateStep(lab.folder)).toEqual({ kind: 'ended', end: { kind: 'code', code: 137 } });
  });

  it('never kills the local proxy of a jump host talosctl, which would keep running unobserved', async () => {
    lab = openStepLab({ STUBBORN: 'yes' });
    await startStep(lab.folder, { ...lab.command, isElsewhere: true });
    await lab.untilWaiting();
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const ended = terminateStep(lab.folder);
    await vi.advanceTimersByTimeAsync(60_000);
    vi.useRealTimers();
    expect(await ended).toMatchObject({ kind: 'running' });
  });

  it('terminates a talosctl whose supervisor has died', async () => {
    await begin();
    process.kill(lab.identity('supervisor').pid, 'SIGKILL');
    expect(await terminateStep(lab.folder)).toEqual(unknown);
  });

  it('does nothing if the step has already ended', async () => {
    await begin();
    lab.letGo();
    const state = await lab.untilState('ended');
    expect(await terminateStep(lab.folder)).toEqual(state);
  });
});

describe('a recorded pid', () => {
  it('that another process has reused is not treated as talosctl or signalled', async () => {
    await begin();
    await killSupervisorAndTalosctl();
    // This very process: a signal to it would end the test.
    const reused = { ...lab.identity('child'), pid: process.pid };
    for (const file of ['child', 'supervisor'] as const) {
      writeFileSync(getStepFiles(lab.folder)[file], JSON.stringify(reused));
    }
    expect(withdrawPendingStep(lab.folder)).toEqual(unknown);
    expect(await terminateStep(lab.folder)).toEqual(unknown);
  });

  it('from another machine is assumed to be running, and is not signalled', async () => {
    await begin();
    await killSupervisorAndTalosctl();
    const own = getProcessIdentity(process.pid);
    writeFileSync(getStepFiles(lab.folder).child, JSON.stringify({ ...own, host: 'elsewhere', table: 'other' }));
    expect((await terminateStep(lab.folder)).kind).toBe('running');
  });
});
