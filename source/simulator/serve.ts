import { existsSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import type { Scenario } from './cluster/scenario.ts';
import { executeTalosctl } from './execute.ts';
import { encodeOutputBytes, getPracticePaths, openPracticeEnvironment } from './practice/practice-folder.ts';

/** Handles many talosctl calls in this process until its parent exits (see talosctl/program-server.ts). */
export function serveTalosctlCalls(
  directory: string,
  scenario: Scenario,
  describeError: (error: unknown) => string,
): Promise<never> {
  const calls = new Map<number, AbortController>();
  const isClusterPresent = (): boolean => existsSync(getPracticePaths(directory).scenario);

  async function handleCall(call: number, argv: readonly string[]): Promise<void> {
    const send = (kind: string, value: Buffer | number): void => void process.send?.([call, kind, value]);
    const controller = new AbortController();
    calls.set(call, controller);
    const exitCode = await executeTalosctl(argv, {
      ...openPracticeEnvironment(directory, scenario, process.env.TALOSCONFIG),
      stdout: (text) => send('stdout', encodeOutputBytes(text)),
      stderr: (text) => send('stderr', Buffer.from(text)),
      wait: (ms) => (ms === Number.POSITIVE_INFINITY ? new Promise(() => {}) : delay(ms)),
      pause: (ms) => delay(ms, null, { signal: controller.signal }).then(isClusterPresent, () => false),
    }).catch((error: unknown) => {
      send('stderr', Buffer.from(`${describeError(error)}\n`));
      return 1;
    });
    calls.delete(call);
    send('exit', exitCode);
  }

  process.on('message', ([call, argv]: [number, readonly string[] | undefined]) => {
    if (argv) void handleCall(call, argv);
    else calls.get(call)?.abort();
  });
  process.on('disconnect', () => process.exit());
  return new Promise(() => {});
}
