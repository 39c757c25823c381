import { expect, it, vi } from 'vitest';
import { abortableDelay } from '../../../source/state/pause.ts';
import { createTalosClient } from '../../../source/talosctl/client.ts';
import { toTerminationFailure } from '../../../source/talosctl/runner.ts';
import { intel, ryzen } from '../../domain/actions/lab.ts';
import { openWholeLab, stateIn, talosRun } from '../../helpers/whole-lab.ts';

/** Starts a long installation on a drained m1mac. From then on, each call takes `latencyMs` longer. */
async function startInstalling(latencyMs: number) {
  const lab = await openWholeLab({ pace: 10 });
  let delayMs = 0;
  const client = createTalosClient({
    ...lab.runner,
    async run(call) {
      await abortableDelay(Math.min(delayMs, call.timeoutMs), call.signal);
      const failure = toTerminationFailure('timeout', call.timeoutMs);
      if (delayMs >= call.timeoutMs) return { stdout: '', stderr: '', exitCode: null, durationMs: delayMs, failure };
      const result = await lab.runner.run({ ...call, timeoutMs: call.timeoutMs - delayMs });
      return { ...result, durationMs: result.durationMs + delayMs };
    },
  });
  lab.runner.fault({ name: 'cordoned', node: 'm1mac' });
  const program = lab.open({ client }, { observe: 15_000 });
  const state = () => stateIn(program);
  program.runner.begin(await talosRun(lab, program, 'v1.13.3', [ryzen, intel]));
  await lab.until(() => state().phase === 'confirming', 'asked');
  program.runner.confirm(state().ticket, 'm1mac');
  await lab.until(() => state().step?.isStarted === true, 'started');
  delayMs = latencyMs;
  return { lab, state };
}

it.each([0, 3000, 6000, 12_000])(
  'with calls of %i ms, talosctl goes on, and is stopped within 45 s of the loss of a member',
  async (latencyMs) => {
    const { lab, state } = await startInstalling(latencyMs);
    await vi.advanceTimersByTimeAsync(70_000);
    expect(state().step?.end).toBeNull();
    lab.runner.fault({ name: 'node-down', node: intel });
    await lab.until(() => state().step?.end !== null, 'stopped', 45_000);
    expect(JSON.stringify(state())).toContain('talosctl was stopped before the reboot');
  },
);
