import { mkdirSync, writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { terminateStep } from '../../source/run-step/end-step.ts';
import { getProcessIdentity } from '../../source/run-step/process-identity.ts';
import { startStep } from '../../source/run-step/start-step.ts';
import { getStepFiles, withdrawPendingStep } from '../../source/run-step/step-state.ts';
import { openStepLab, type StepLab } from '../helpers/step-lab.ts';

let lab: StepLab;
afterEach(() => lab.remove());

async function begin(): Promise<void> {
  lab = openStepLab();
  await startStep(lab.folder, lab.command);
  await lab.untilWaiting();
}

async function killSupervisorAndTalosctl(): Promise<void> {
  for (const name of ['supervisor', 'child'] as const) process.kill(lab.identity(name).pid, 'SIGKILL');
  await lab.untilState('ended');
}

const unknown = { kind: 'ended', end: { kind: 'unknown' } };

describe('terminateStep', () => {
  it('kills talosctl without a SIGTERM, and records for a resume that the signal was ours', async () => {
    await begin();
    const stopped = { kind: 'ended', end: { kind: 'code', code: 137, isStopped: true } };
    expect(await terminateStep(lab.folder)).toEqual(stopped);
    expect(withdrawPendingStep(lab.folder)).toEqual(stopped);
  });

  it("does not claim somebody else's kill", async () => {
    await begin();
    process.kill(lab.identity('child').pid, 'SIGKILL');
    await lab.untilState('ended');
    expect(await terminateStep(lab.folder)).toEqual({ kind: 'ended', end: { kind: 'code', code: 137 } });
  });

  it('does not claim an exit that came before the signal', async () => {
    await begin();
    writeFileSync(getStepFiles(lab.folder).stopped, '');
    lab.letGo();
    expect(await lab.untilState('ended')).toEqual({ kind: 'ended', end: { kind: 'code', code: 7 } });
  });

  it('kills talosctl even if that cannot be recorded', async () => {
    await begin();
    mkdirSync(getStepFiles(lab.folder).stopped);
    expect(await terminateStep(lab.folder)).toMatchObject({ end: { code: 137 } });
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
    expect(await terminateStep(lab.folder)).toEqual({ kind: 'ended', end: { kind: 'unknown', isStopped: true } });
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
