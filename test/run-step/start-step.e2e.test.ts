import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { startStep } from '../../source/run-step/start-step.ts';
import { getStepFiles, readStepState, withdrawPendingStep } from '../../source/run-step/step-state.ts';
import { openStepLab, type StepLab } from '../helpers/step-lab.ts';

let lab: StepLab;
beforeEach(() => {
  lab = openStepLab();
});
afterEach(() => lab.remove());

const modeOf = (file: string): number => statSync(file).mode & 0o777;

describe('a step', () => {
  it('runs with its exact arguments, without a shell, and with empty stdin', async () => {
    expect((await startStep(lab.folder, lab.command)).kind).toBe('running');
    lab.letGo();
    const { state, text } = await lab.toTheEnd();
    expect(state).toEqual({ kind: 'ended', end: { kind: 'code', code: 7 } });
    expect(text).toBe('waiting\ndone ✓\n');
    expect(JSON.parse(lab.read('stdout'))).toEqual({
      given: ['upgrade', '$(id); echo "two words" > x'],
      stdin: '',
      extra: 'given',
    });
    expect(lab.starts()).toBe(1);
  });

  it('gets its secret variables, which are not stored', async () => {
    const { EXTRA: _, ...environment } = lab.command.environment;
    await startStep(lab.folder, { ...lab.command, environment, secretEnvironment: { EXTRA: 'sesame' } });
    lab.letGo();
    await lab.toTheEnd();
    expect(JSON.parse(lab.read('stdout')).extra).toBe('sesame');
    expect(readFileSync(getStepFiles(lab.folder).begun, 'utf8')).not.toContain('sesame');
  });

  it('has a folder and files that only the owner can access', async () => {
    await startStep(lab.folder, lab.command);
    const { begun, stdout, stderr, child, supervisor, supervisorErrors } = getStepFiles(lab.folder);
    expect(modeOf(lab.folder)).toBe(0o700);
    for (const file of [begun, stdout, stderr, child, supervisor, supervisorErrors]) expect(modeOf(file)).toBe(0o600);
    lab.letGo();
    await lab.untilState('ended');
    expect(modeOf(getStepFiles(lab.folder).exit)).toBe(0o600);
  });

  it("runs in its own session, separate from the supervisor's", async () => {
    await startStep(lab.folder, lab.command);
    const { pid: supervisor } = lab.identity('supervisor');
    const { pid: child } = lab.identity('child');
    expect(process.kill(-supervisor, 0) && process.kill(-child, 0)).toBe(true);
    expect(child).not.toBe(supervisor);
  });

  it('cannot be started twice', async () => {
    await startStep(lab.folder, lab.command);
    await lab.untilWaiting();
    await expect(startStep(lab.folder, lab.command)).rejects.toThrow('EEXIST');
    expect(withdrawPendingStep(lab.folder).kind).toBe('running');
    lab.letGo();
    await lab.untilState('ended');
    await expect(startStep(lab.folder, lab.command)).rejects.toThrow('EEXIST');
    expect(lab.starts()).toBe(1);
  });

  it('must start within 15 seconds', async () => {
    const before = Date.now();
    await startStep(lab.folder, lab.command);
    const { startBy } = JSON.parse(readFileSync(getStepFiles(lab.folder).begun, 'utf8'));
    expect(startBy).toBeGreaterThanOrEqual(before + 15_000);
    expect(startBy).toBeLessThanOrEqual(Date.now() + 15_000);
  });

  it('does not start once that time has passed, as after a sleep', async () => {
    const state = await startStep(lab.folder, { ...lab.command, startBy: Date.now() - 1 });
    expect(state).toEqual({ kind: 'not started', reason: 'this computer stood still after the last check' });
    expect(existsSync(getStepFiles(lab.folder).child)).toBe(false);
  });

  it('says why a talosctl cannot be started', async () => {
    const state = await startStep(lab.folder, { ...lab.command, file: '/nowhere/talosctl' });
    expect(state).toEqual({ kind: 'not started', reason: 'spawn /nowhere/talosctl ENOENT' });
    expect(readStepState(lab.folder)).toEqual(state);
  });

  it.each([
    ["Error: Cannot find module '/x/supervise-step.js'", /^talos-tui was updated or removed/],
    ['TypeError: x is not a function', /^TypeError: x is not a function$/],
  ])('says why its supervisor cannot run: %s', async (error, reason) => {
    const program = path.join(lab.root, 'node');
    const printed = ['node:internal/modules:1', '  throw err;', '', error, '    at x', '', 'Node.js v26.10.0'];
    writeFileSync(program, `#!/bin/sh\ncat >&2 <<'END'\n${printed.join('\n')}\nEND\nexit 1\n`, {
      mode: 0o755,
    });
    const { execPath } = process;
    process.execPath = program;
    const starting = startStep(lab.folder, lab.command);
    process.execPath = execPath;
    const state = await starting;
    expect(state).toEqual({ kind: 'not started', reason: expect.stringMatching(reason) });
  });

  it('does not start if its folder cannot be created', async () => {
    const file = path.join(lab.root, 'file');
    writeFileSync(file, '');
    await expect(startStep(path.join(file, 'steps', '1'), lab.command)).rejects.toThrow('ENOTDIR');
    expect(lab.starts()).toBe(0);
  });

  it('reports exit code 128 + signal when talosctl is killed', async () => {
    await startStep(lab.folder, lab.command);
    process.kill(lab.identity('child').pid, 'SIGKILL');
    expect(await lab.untilState('ended')).toEqual({ kind: 'ended', end: { kind: 'code', code: 137 } });
  });

  it('without a folder is reported as not started', () => {
    const reason = 'talos-tui exited before talosctl started';
    expect(withdrawPendingStep(lab.folder)).toEqual({ kind: 'not started', reason });
    expect(existsSync(lab.folder)).toBe(false);
  });
});
