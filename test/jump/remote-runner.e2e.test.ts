import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { createLoginGate } from '../../source/jump/logins.ts';
import { createRemoteRunner } from '../../source/jump/remote-runner.ts';
import { workerCommand } from '../../source/jump/scripts.ts';
import { SessionPool } from '../../source/jump/session-pool.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'talos-tui-test-'));
const target = { endpoint: 'e', nodes: ['n'], timeoutMs: 20_000 };
const loginGate = createLoginGate({ host: { destination: 'h', port: null }, controlPath: path.join(folder, 's') });
const opened: SessionPool[] = [];
afterEach(() => {
  for (const workers of opened.splice(0)) workers.clear('close');
});

/** As over a connection: a shell that greets, and then runs what ssh sends. A call's command is run there as it is. */
function openThere(shell = 'sh') {
  const logins = path.join(mkdtempSync(path.join(folder, 'at-')), 'logins');
  writeFileSync(logins, '');
  const workers = new SessionPool(() => {
    appendFileSync(logins, '.');
    return spawn(shell, ['-c', `echo Welcome; ${workerCommand}`], { detached: true });
  }, loginGate);
  opened.push(workers);
  const runner = createRemoteRunner(workers, ({ command }) => command);
  return { runner, logins: () => readFileSync(logins, 'utf8').length };
}

const isAlive = (pid: number): boolean =>
  /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' }).stdout);

describe.each(['sh', 'bash', 'zsh', 'fish', 'csh'])('remote commands with the login shell %s', (shell) => {
  it.skipIf(spawnSync(shell, ['-c', 'exit 0']).status !== 0)('share one login', async () => {
    const { runner, logins } = openThere(shell);
    const words = ["it's", '$HOME\n\n`id`', '\\n', '!', '', 'é漢', '\u001e'];
    const script = 'for w; do printf "%s|" "$w"; done; echo no >&2; exit 3';
    for (let times = 0; times < 3; times++) {
      const answer = await runner.run({ ...target, command: ['sh', '-c', script, 'sh', ...words] });
      expect(answer).toMatchObject({
        stdout: `${words.join('|')}|`,
        stderr: 'no\n',
        exitCode: 3,
        failure: null,
      });
    }
    expect(logins()).toBe(1);
  });
});

it('returns large output in full, even without a trailing newline', async () => {
  const { runner } = openThere();
  const command = ['sh', '-c', 'head -c 3000000 /dev/zero | tr "\\0" "\\036"; printf end'];
  expect((await runner.run({ ...target, command })).stdout).toBe(`${'\u001e'.repeat(3_000_000)}end`);
});

it('kills a timed-out or cancelled command with its children, and reuses the session', async () => {
  const { runner, logins } = openThere();
  const command = ['sh', '-c', 'trap "" TERM; sleep 1000 & echo $!; wait; wait'];
  const late = await runner.run({ ...target, command, timeoutMs: 300 });
  expect(late.failure?.message).toBe('no response within 0.3 s');
  expect(isAlive(Number(late.stdout))).toBe(false);
  const abort = new AbortController();
  const pieces: string[] = [];
  const end = await runner.follow({
    ...target,
    command,
    signal: abort.signal,
    onBytes(piece) {
      pieces.push(piece.toString());
      abort.abort();
    },
  });
  expect(end.failure?.kind).toBe('cancelled');
  expect(isAlive(Number(pieces[0]))).toBe(false);
  expect((await runner.run({ ...target, command: ['echo', 'next'] })).stdout).toBe('next\n');
  expect(logins()).toBe(1);
});

it('reports a missing program, and stops one that exceeds the output limit', async () => {
  const { runner } = openThere();
  const missing = await runner.run({ ...target, command: ['/no/such/talosctl'] });
  expect(missing).toMatchObject({ exitCode: 127, failure: null });
  expect(missing.stderr).toMatch(/not found|No such file/);
  const flood = await runner.run({ ...target, command: ['yes'] });
  expect(flood.failure?.kind).toBe('output-limit');
});

it('a remote program exits when the connection closes', async () => {
  const session = spawn('sh', ['-c', workerCommand]);
  const mark = '0'.repeat(32);
  session.stdin.write(`${mark} sh -c 'echo $$; exec sleep 1000'\n`);
  let text = '';
  for await (const piece of session.stdout) {
    text += piece;
    if (/\d+\n$/.test(text)) break;
  }
  const pid = Number(/(\d+)\n$/.exec(text)?.[1]);
  expect(isAlive(pid)).toBe(true);
  session.stdin.end();
  await once(session, 'exit');
  expect(isAlive(pid)).toBe(false);
});

it('returns the exit code and stderr of ssh when the login is refused', async () => {
  const workers = new SessionPool(() => spawn('sh', ['-c', 'echo "Permission denied" >&2; exit 255']), loginGate);
  const runner = createRemoteRunner(workers, ({ command }) => command);
  const answer = await runner.run({ ...target, command: ['true'] });
  expect(answer).toMatchObject({ exitCode: 255, stderr: 'Permission denied\n', failure: null });
});

it('opens a session for each concurrent command, and reuses idle sessions', async () => {
  const { runner, logins } = openThere();
  const gate = path.join(folder, 'gate');
  const command = ['sh', '-c', `while [ ! -e ${gate} ]; do sleep 0.05; done`];
  const running = Array.from({ length: 6 }, () => runner.run({ ...target, command }));
  await expect.poll(logins).toBe(6);
  writeFileSync(gate, '');
  await Promise.all(running);
  await Promise.all([1, 2].map(() => runner.run({ ...target, command: ['true'] })));
  expect(logins()).toBe(6);
});

it('does not start a command that was cancelled while waiting for a session', async () => {
  const abort = new AbortController();
  const worker = {
    run: () => Promise.reject(new Error('started')),
    stdout: { pause() {}, resume() {} },
    interrupt() {},
    close() {},
    kill() {},
  };
  const free: unknown[] = [];
  const workers: Parameters<typeof createRemoteRunner>[0] = {
    async take() {
      abort.abort();
      return worker;
    },
    giveBack: (one) => void free.push(one),
    wasEvicted: () => false,
  };
  const runner = createRemoteRunner(workers, ({ command }) => command);
  const end = await runner.follow({ ...target, command: ['logs'], signal: abort.signal, onBytes() {} });
  expect(end.failure?.kind).toBe('cancelled');
  expect(free).toEqual([worker]);
});
