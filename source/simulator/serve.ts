import { existsSync } from 'node:fs';
import process from 'node:process';
import { setTimeout as delay } from 'node:timers/promises';
import { execute } from './execute.ts';
import { encoded, folderFiles, inFolder } from './folder.ts';
import type { Scenario } from './scenario.ts';

/** Handles many talosctl calls in this process until its parent exits (see talosctl/serving-program.ts). */
export function serve(directory: string, scenario: Scenario, explain: (error: unknown) => string): Promise<never> {
  const calls = new Map<number, AbortController>();
  const isThere = (): boolean => existsSync(folderFiles(directory).scenario);

  async function handleCall(call: number, argv: readonly string[]): Promise<void> {
    const send = (what: string, value: Buffer | number): void => void process.send?.([call, what, value]);
    const ending = new AbortController();
    calls.set(call, ending);
    const exitCode = await execute(argv, {
      ...inFolder(directory, scenario, process.env.TALOSCONFIG),
      stdout: (text) => send('stdout', encoded(text)),
      stderr: (text) => send('stderr', Buffer.from(text)),
      wait: (ms) => (ms === Number.POSITIVE_INFINITY ? new Promise(() => {}) : delay(ms)),
      pause: (ms) => delay(ms, null, { signal: ending.signal }).then(isThere, () => false),
    }).catch((error: unknown) => {
      send('stderr', Buffer.from(`${explain(error)}\n`));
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
