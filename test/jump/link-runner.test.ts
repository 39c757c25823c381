import { expect, it } from 'vitest';
import type { SshLink } from '../../source/jump/link.ts';
import { withReconnect } from '../../source/jump/link-runner.ts';
import { toActionOutcome } from '../../source/talosctl/action-client.ts';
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

const unused = () => Promise.reject(new Error('unused'));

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
  const held = withReconnect({ run, follow: unused, stop: unused }, { ...link, check });
  const answer = await held.run({ command: ['version'], endpoint: 'a', nodes: ['a'], timeoutMs: 1000 });
  expect([answer.exitCode, steps]).toEqual([0, ['run', 'checked', 'run']]);
});

it.each([
  [3, 'before its first line', false],
  [1, 'after a line', true],
])('reads the tail of a log %i times if the connection drops %s', async (times, _, hasOutput) => {
  let reads = 0;
  const follow: TalosctlRunner['follow'] = async ({ onBytes }) => {
    reads += 1;
    if (hasOutput) onBytes(Buffer.from('line'));
    return refused;
  };
  const runner = withReconnect({ run: unused, follow, stop: unused }, { ...link, check: async () => {} });
  const { signal } = new AbortController();
  const { failure } = await runner.follow({
    command: ['logs', 'etcd'],
    endpoint: 'a',
    nodes: ['a'],
    signal,
    onBytes() {},
  });
  expect([reads, failure?.kind]).toEqual([times, 'jump-host']);
});

it.each([
  ['service etcd restart', 'connecting', 'refused'],
  ['service etcd restart', 'up', 'taken'],
  ['image pull installer', 'connecting', 'taken'],
])('%s, while the link is %s, is %s', async (words, kind, outcome) => {
  const run = async () => ({ ...refused, stdout: '', stderr: '', exitCode: 0 });
  const runner = withReconnect({ run, follow: unused, stop: unused }, {
    ...link,
    getState: () => ({ kind }),
  } as SshLink);
  const response = await runner.run({ command: words.split(' '), endpoint: 'a', nodes: ['a'], timeoutMs: 1000 });
  expect(toActionOutcome(response).kind).toBe(outcome);
});
