import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { it } from 'vitest';
import type { JumpStepRequest } from '../../source/jump/jump-host.ts';

const relayPath = path.join(import.meta.dirname, '../../source/jump/carry-step.ts');

/** The first connection fails. Later ones run their command here. */
const buildSshScript = (meanwhile: string): string => `#!/bin/sh
if mkdir tried 2>/dev/null; then ${meanwhile}; echo 'Connection timed out' >&2; exit 255; fi
for line; do :; done
exec sh -c "$line"`;

/** It also shortens the pause before the second attempt. */
const clockScript = `const { now } = Date;
Date.now = () => now() + (require('node:fs').existsSync('late') ? 3_600_000 : 0);
const wait = setTimeout;
globalThis.setTimeout = (run, ms, ...rest) => wait(run, ms === 3000 ? 300 : ms, ...rest);`;

it.concurrent.for([
  ['starts if that is back soon', ':', true],
  ['does not start after a stop', 'kill $PPID', false],
  ['does not start an hour after its checks', 'touch late', false],
] as const)('a step that has lost the jump host %s', async ([, meanwhile, isStarted], { expect, onTestFinished }) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'carry-step-'));
  writeFileSync(path.join(cwd, 'ssh'), buildSshScript(meanwhile), { mode: 0o700 });
  writeFileSync(path.join(cwd, 'clock.cjs'), clockScript);
  const started = path.join(cwd, 'started');
  const request: JumpStepRequest = {
    mode: 'remote',
    sshTarget: { host: { destination: '127.0.0.1', port: 1 }, controlPath: path.join(cwd, 's') },
    step: randomBytes(8).toString('hex'),
    program: 'touch',
    arguments: [started],
    talosconfig: null,
  };
  const env = { ...process.env, PATH: `${cwd}:${process.env.PATH}` };
  const relay = spawn(process.execPath, ['-r', './clock.cjs', relayPath, JSON.stringify(request)], { cwd, env });
  onTestFinished(() => {
    relay.kill('SIGKILL');
    rmSync(cwd, { recursive: true });
  });
  const [code] = await once(relay, 'exit');
  expect([existsSync(started), code]).toEqual([isStarted, isStarted ? 0 : 137]);
});
