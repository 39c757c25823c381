import { setImmediate as soon } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { createNotifier, type NotifierOptions } from '../../../../source/commands/shared/notify.ts';
import type { LocalProgram } from '../../../../source/talosctl/child-process.ts';

function openLab(settings: Partial<NotifierOptions['settings']>, exitCode = 0) {
  const written: string[] = [];
  const calls: LocalProgram[] = [];
  const failures: string[] = [];
  const notify = createNotifier({
    settings: { bell: false, desktop: 'off', command: null, ...settings },
    environment: { TERM: 'xterm' },
    write: (sequence) => written.push(sequence),
    run: async (program) => {
      calls.push(program);
      return { stdout: '', stderr: 'secret', exitCode, durationMs: 1, failure: null };
    },
    folder: '/',
    signal: new AbortController().signal,
    onFailure: (words) => failures.push(words),
  });
  return { notify, written, calls, failures };
}

it('rings the bell and sends a desktop notification through the terminal', () => {
  const { notify, written, calls } = openLab({ bell: true, desktop: 'osc9' });
  notify('Talos homelab: unhealthy: intel');
  expect(written).toEqual(['\x1b]9;Talos homelab: unhealthy: intel\x07\x07']);
  expect(calls).toEqual([]);
});

it('passes the text to the command verbatim', () => {
  const { notify, written, calls } = openLab({ command: ['notify-send', '-a', 'talos', 'now: {text}'] });
  notify("Talos a: $& $(id) 'x'");
  expect(written).toEqual([]);
  expect(calls).toMatchObject([
    {
      file: 'notify-send',
      arguments: ['-a', 'talos', "now: Talos a: $& $(id) 'x'"],
      environment: { TALOS_TUI_TEXT: "Talos a: $& $(id) 'x'" },
      timeoutMs: 10_000,
    },
  ]);
});

it('reports a failing command once, without its output', async () => {
  const { notify, failures } = openLab({ command: ['false'] }, 1);
  notify('Talos a: x');
  notify('Talos a: y');
  await soon();
  expect(failures).toEqual(['notify.command failed: exit code 1']);
});
