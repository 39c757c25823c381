import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { it, type TestContext } from 'vitest';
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

/** Runs the command as a step, in a folder of its own and with this script as ssh. */
function startRelay(
  sshScript: string,
  [program, ...args]: [string, ...string[]],
  { onTestFinished }: TestContext,
  mode: JumpStepRequest['mode'] = 'remote',
) {
  const cwd = mkdtempSync(path.join(tmpdir(), 'carry-step-'));
  writeFileSync(path.join(cwd, 'ssh'), sshScript, { mode: 0o700 });
  writeFileSync(path.join(cwd, 'clock.cjs'), clockScript);
  const request: JumpStepRequest = {
    mode,
    sshTarget: { host: { destination: '127.0.0.1', port: 1 }, controlPath: path.join(cwd, 's') },
    step: randomBytes(8).toString('hex'),
    program,
    arguments: args,
    talosconfig: null,
    context: 'homelab',
  };
  const env = { ...process.env, PATH: `${cwd}:${process.env.PATH}` };
  const relay = spawn(process.execPath, ['-r', path.join(cwd, 'clock.cjs'), relayPath, JSON.stringify(request)], {
    cwd,
    env,
  });
  onTestFinished(() => {
    relay.kill('SIGKILL');
    rmSync(cwd, { recursive: true });
  });
  return { relay, cwd };
}

it.concurrent.for([
  ['starts if that is back soon', ':', true],
  ['does not start after a stop', 'kill $PPID', false],
  ['does not start an hour after its checks', 'touch late', false],
] as const)('a step that has lost the jump host %s', async ([, meanwhile, isStarted], context) => {
  const { relay, cwd } = startRelay(buildSshScript(meanwhile), ['touch', 'started'], context);
  const [code] = await once(relay, 'exit');
  context.expect([existsSync(path.join(cwd, 'started')), code]).toEqual([isStarted, isStarted ? 0 : 137]);
});

/** The second connection, which follows the step, breaks after the output and before the exit code. */
const breakingSshScript = `#!/bin/sh
for line; do :; done
if ! mkdir first 2>/dev/null && mkdir second 2>/dev/null; then sh -c "$line" | sed '/^exit /d'; exit 255; fi
exec sh -c "$line"`;

it.concurrent('prints each output of a step once if the connection breaks before the exit code', async (context) => {
  const { relay } = startRelay(breakingSshScript, ['sh', '-c', 'echo result; echo progress >&2; exit 3'], context);
  const [stdout, stderr, [code]] = await Promise.all([text(relay.stdout), text(relay.stderr), once(relay, 'exit')]);
  context.expect({ stdout, stderr, code }).toEqual({ stdout: 'result\n', stderr: 'progress\n', code: 3 });
});

it.concurrent.for(['forward', 'remote'] as const)(
  'kills talosctl at a stop, without a SIGTERM: %s',
  async (mode, context) => {
    const script = 'trap "exit 5" TERM; echo started; while kill -0 $PPID; do sleep 0.1; done';
    const { relay } = startRelay(
      '#!/bin/sh\nfor line; do :; done\nexec sh -c "$line"',
      ['sh', '-c', script, '-e', '127.0.0.1'],
      context,
      mode,
    );
    await once(relay.stdout, 'data');
    relay.kill('SIGTERM');
    context.expect(await once(relay, 'exit')).toEqual([137, null]);
  },
);
