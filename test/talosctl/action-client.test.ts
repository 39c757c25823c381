import { describe, expect, it } from 'vitest';
import { createAuditedRunner } from '../../source/talosctl/audited-runner.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import { isMutatingCommand, isSingleNodeCommand } from '../../source/talosctl/commands.ts';
import type { RequestOptions } from '../../source/talosctl/reading.ts';
import type { CallResult } from '../../source/talosctl/runner.ts';
import { answer, expectCalls } from '../helpers/fake-runner.ts';
import { permit } from '../helpers/gate.ts';
import { readRecordings } from '../helpers/recordings.ts';

const ryzen = '192.168.1.101';
const via: RequestOptions = { endpoint: '127.0.0.1', timeoutMs: 1000 };

/** What comes of a command that is answered so. */
function act(words: string, answered: CallResult) {
  const runner = expectCalls([[`${words} -n ${ryzen} -e 127.0.0.1`, answered]]);
  return createTalosClient(runner).act(ryzen, words.split(' '), { ...via, permit });
}

const failed = (stderr: string) => answer({ exitCode: 1, stderr });

describe('an action recorded with v1.13.3', () => {
  const recordings = readRecordings('v1.13.3', 'actions').filter(({ argv }) =>
    ['service', 'etcd'].includes(argv[0] ?? ''),
  );

  it.each(recordings.filter(({ exitCode }) => exitCode === 0))('is reported as accepted: $argv', async (recording) => {
    const words = recording.argv.slice(0, recording.argv.indexOf('-n')).join(' ');
    expect(await act(words, answer(recording))).toEqual({ kind: 'taken' });
  });

  it('is reported as refused, with the message from Talos', async () => {
    const recording = recordings.find(({ exitCode }) => exitCode === 1);
    expect(await act('service apid stop', answer(recording ?? {}))).toMatchObject({
      kind: 'refused',
      failure: { message: 'service "apid" doesn\'t support stop operation via API' },
    });
  });
});

it.each([
  ['FailedPrecondition desc = bootstrap is not available yet', 'too-early'],
  ['FailedPrecondition desc = time is not in sync yet', 'too-early'],
  ['FailedPrecondition desc = etcd service is not ready for recovery yet', 'too-early'],
  ['AlreadyExists desc = etcd data directory is not empty', 'bootstrapped'],
  ['FailedPrecondition desc = bootstrap can only be performed on a control plane node', 'other'],
  ['Unknown desc = remove /var/lib/etcd: directory not empty', 'other'],
])('classifies the bootstrap error %s as %s', async (words, kind) => {
  const refusal = failed(`error executing bootstrap: rpc error: code = ${words}\n`);
  expect(await act('bootstrap', refusal)).toMatchObject({ kind: 'refused', failure: { kind } });
});

it.each(['v1.6.4', 'v1.9.5', 'v1.13.3'])('reports a permission error for os:reader: %s', async (version) => {
  const recording = readRecordings(version, 'role-reader').find(({ argv }) => argv.includes('reboot'));
  expect(await act('etcd defrag', answer(recording ?? {}))).toMatchObject({
    kind: 'refused',
    failure: { kind: 'permission', message: 'not authorized' },
  });
});

describe('an action whose outcome is unknown', () => {
  it.each([
    ['the connection breaks', failed('rpc error: code = Unavailable desc = error reading from server: EOF\n')],
    ['the transport closes', failed('rpc error: code = Unavailable desc = transport is closing\n')],
    ['the server gives up', failed('rpc error: code = DeadlineExceeded desc = context deadline exceeded\n')],
    [
      'it takes too long',
      answer({ exitCode: null, failure: { kind: 'timeout', message: 'no response within 1 s', hint: null } }),
    ],
    ['it was ended', answer({ exitCode: null, failure: { kind: 'cancelled', message: 'ended', hint: null } })],
    [
      'talosctl is killed, as for want of memory',
      answer({
        exitCode: null,
        isKilled: true,
        failure: { kind: 'other', message: 'killed', hint: null },
      }),
    ],
  ])('%s', async (_, answered) => {
    expect((await act('service kubelet restart', answered)).kind).toBe('lost');
  });
});

describe('an action that certainly did not run', () => {
  it.each([
    'error: rpc error: code = Unavailable desc = connection error: desc = "transport: Error while dialing: dial tcp 192.168.1.101:50000: connect: connection refused"\n',
    'rpc error: code = Unavailable desc = connection error: desc = "transport: authentication handshake failed: remote error: tls: expired certificate"\n',
    '',
    'rpc error: code = Unknown desc = failed to defragment etcd: context deadline exceeded\n',
    'Error: unknown command "defrag" for "talosctl etcd"\n',
  ])('is reported as refused for the error %j', async (stderr) => {
    expect((await act('etcd defrag', failed(stderr))).kind).toBe('refused');
  });

  it('is reported as refused if talosctl is missing', async () => {
    const failure = { kind: 'talosctl-missing', message: 'not found', hint: null } as const;
    expect(await act('etcd defrag', answer({ exitCode: null, failure }))).toEqual({
      kind: 'refused',
      failure,
    });
  });
});

it('treats exit code 0 with a node error in a warning as a refusal', async () => {
  const stderr =
    'WARNING: 1 error occurred:\n\t* 192.168.1.101: rpc error: code = PermissionDenied desc = not authorized\n\n';
  expect(await act('etcd alarm disarm', answer({ stderr }))).toMatchObject({
    kind: 'refused',
    failure: { kind: 'permission' },
  });
});

it.each([
  [['service', 'kubelet', 'restart']],
  [['etcd', 'defrag']],
  [['etcd', 'forfeit-leadership']],
  [['etcd', 'alarm', 'disarm']],
  [['etcd', 'remove-member', '00000000000000a1']],
])('%j is a mutating single-node command, and is written to the audit log', async (command) => {
  expect([isMutatingCommand(command), isSingleNodeCommand(command)]).toEqual([true, true]);
  const notes: string[] = [];
  const text = `${command.join(' ')} -n ${ryzen} -e 127.0.0.1`;
  const runner = createAuditedRunner(expectCalls([[text, answer({})]]), ({ outcome }) => void notes.push(outcome));
  expect(await createTalosClient(runner).act(ryzen, command, { ...via, permit })).toEqual({ kind: 'taken' });
  expect(notes).toEqual(['begun', 'exit code 0']);
});
