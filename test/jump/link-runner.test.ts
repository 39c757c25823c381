import { expect, it } from 'vitest';
import type { SshLink } from '../../source/jump/link.ts';
import { withReconnect } from '../../source/jump/link-runner.ts';
import type { StreamResult, TalosctlRunner } from '../../source/talosctl/runner.ts';

const link = {
  sshTarget: { host: { destination: 'kim@bastion', port: null }, controlPath: '/s' },
  getState: () => ({ kind: 'up', roundTripMs: 1 }),
  whenUp: async () => 'up',
} as unknown as SshLink;

const refused: StreamResult = {
  stderr: 'kim@bastion: Permission denied (publickey).',
  exitCode: 255,
  durationMs: 1,
  failure: null,
};

/** Notes what is followed; it goes on until the signal. */
function openRunner(end: StreamResult | null) {
  const followed: string[] = [];
  const runner: TalosctlRunner = {
    run: () => Promise.reject(new Error('nobody asks')),
    follow({ command, signal }) {
      followed.push(command.join(' '));
      if (end) return Promise.resolve(end);
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve({ ...refused, exitCode: null })));
    },
    stop: async () => {},
  };
  return { runner, followed };
}

it('more streams than one connection takes have others; a login that is refused is tried once', async () => {
  const shared = openRunner(null);
  const apart = openRunner(refused);
  const { follow } = withReconnect(shared.runner, link, apart.runner);
  const first = new AbortController();
  const start = (name: string, { signal } = new AbortController()) =>
    follow({ command: ['logs', name, '-f'], endpoint: 'a', nodes: ['a'], signal, onBytes() {} });
  for (const name of ['one', 'two', 'three', 'four']) void start(name, first);
  const [five, six] = [await start('five'), await start('six')];
  expect(five.failure?.message).toContain('accepts no more sessions');
  expect(six.failure).toEqual(five.failure);
  expect(apart.followed).toEqual(['logs five -f']);
  first.abort();
  void start('seven');
  await expect.poll(() => shared.followed.at(-1)).toBe('logs seven -f');
});

it('a read that ssh lost is only repeated once the link has been checked', async () => {
  const steps: string[] = [];
  const run: TalosctlRunner['run'] = async () => {
    steps.push('run');
    return { ...refused, stdout: '', exitCode: steps.includes('checked') ? 0 : 255 };
  };
  const check = async () => {
    await new Promise(setImmediate);
    steps.push('checked');
  };
  const held = withReconnect({ ...openRunner(null).runner, run }, { ...link, check }, null);
  const answer = await held.run({ command: ['version'], endpoint: 'a', nodes: ['a'], timeoutMs: 1000 });
  expect([answer.exitCode, steps]).toEqual([0, ['run', 'checked', 'run']]);
});
