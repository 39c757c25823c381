import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { getUseRecord } from '../../source/program/jump/first-use.ts';
import { closeJumpServers, openJumpServer } from './jump-server.ts';
import type { Terminal } from './pty.ts';
import { closeRunPractices, openRunPractice, type RunPracticeOptions } from './run-practice.ts';

export const passphrase = 'open sesame';
export const promptPattern = /Enter passphrase for key[^\n]*\s*$/;
export const secondPromptPattern = /Logging in to jump again.*\s+Enter passphrase/;

/** A practice cluster behind a real jump host. `open` and `run` go through it. Unless it is new, it may get the talosconfig. */
export async function openJumpLab({
  isNew = false,
  serverSettings = [],
  ...options
}: RunPracticeOptions & { readonly isNew?: boolean; readonly serverSettings?: readonly string[] } = {}) {
  const jump = await openJumpServer(serverSettings);
  const lab = await openRunPractice(options);
  jump.install(lab.sandbox);
  const state = `${lab.sandbox.environment.XDG_STATE_HOME}/talos-tui`;
  const accepted = getUseRecord(state, { destination: jump.destination, port: null }, 'remote');
  function allowCopy(): void {
    mkdirSync(dirname(accepted), { recursive: true, mode: 0o700 });
    writeFileSync(accepted, '');
  }
  if (!isNew) allowCopy();
  return {
    jump,
    lab,
    allowCopy,
    open: (...args: readonly string[]) => lab.open([...args, '--jump', jump.destination]),
    run: (...args: readonly string[]) => lab.run(...args, '--jump', jump.destination),
    /** The server reads its settings again. */
    async restart(): Promise<void> {
      jump.stop();
      await jump.start();
    },
  };
}

export async function typePassphrase(terminal: Terminal, prompt = promptPattern): Promise<void> {
  await terminal.waitFor(prompt);
  terminal.write(`${passphrase}\r`);
}

/** For `afterAll`. */
export async function closeJumpLabs(): Promise<void> {
  await closeRunPractices();
  closeJumpServers();
}
