import { describe, expect, it } from 'vitest';
import { type AuditedCall, createAuditedRunner } from '../../source/talosctl/audited-runner.ts';
import { answer, expectCalls } from '../helpers/fake-runner.ts';
import { permit } from '../helpers/gate.ts';

const call = (...command: readonly string[]) => ({ command, endpoint: 'e', nodes: ['n'], timeoutMs: 1000, permit });

function audited(runner: ReturnType<typeof expectCalls>) {
  const notes: AuditedCall[] = [];
  return { notes, runner: createAuditedRunner(runner, (one) => notes.push(one)) };
}

describe('the audited runner', () => {
  it('logs a mutating command before and after it runs', async () => {
    const { notes, runner } = audited(expectCalls([['image pull x -n n -e e', answer({ exitCode: 1 })]]));
    expect(await runner.run(call('image', 'pull', 'x'))).toMatchObject({ exitCode: 1 });
    const what = ['talosctl', '-e', 'e', '-n', 'n', 'image', 'pull', 'x'];
    expect(notes).toEqual([
      { node: 'n', what, outcome: 'begun' },
      { node: 'n', what, outcome: 'exit code 1' },
    ]);
  });

  it('logs the failure of a command that did not exit by itself', async () => {
    const failure = { kind: 'timeout', message: 'no response', hint: null } as const;
    const { notes, runner } = audited(expectCalls([['reboot -n n -e e', answer({ exitCode: null, failure })]]));
    await runner.run(call('reboot'));
    expect(notes[1]?.outcome).toBe('no response');
  });

  it('logs a refused call', async () => {
    const { notes, runner } = audited(expectCalls([]));
    await expect(runner.run(call('reboot'))).rejects.toThrow('unexpected');
    expect(notes.map(({ outcome }) => outcome)).toEqual(['begun', 'refused: it must not be made']);
  });

  it.each(['reboot', 'service kubelet restart', 'bootstrap --recover-from db', 'a-new-command'])(
    'refuses %s without a permit from the gate',
    async (words) => {
      const { permit: _, ...bare } = call(...words.split(' '));
      await expect(audited(expectCalls([])).runner.run(bare)).rejects.toThrow('has not passed the gate');
    },
  );

  it.each(['etcd snapshot db', 'image pull x', 'bootstrap'])('runs %s without a permit', async (words) => {
    const { permit: _, ...bare } = call(...words.split(' '));
    const { runner } = audited(expectCalls([[`${words} -n n -e e`, answer({})]]));
    expect(await runner.run(bare)).toMatchObject({ exitCode: 0 });
  });

  it('does not log read-only commands', async () => {
    const { notes, runner } = audited(
      expectCalls([
        ['version --json -n n -e e', answer({})],
        ['kubeconfig - -n n -e e', answer({})],
      ]),
    );
    await runner.run(call('version', '--json'));
    await runner.run(call('kubeconfig', '-'));
    expect(notes).toEqual([]);
  });

  it('does not run a command if logging fails', async () => {
    const inner = expectCalls([]);
    const runner = createAuditedRunner(inner, () => {
      throw new Error('disk full');
    });
    const { exitCode, failure } = await runner.run(call('reboot'));
    expect([exitCode, failure?.kind, failure?.message]).toEqual([null, 'other', 'not run: disk full']);
    expect(inner.calls).toEqual([]);
  });

  it('still returns the result if only logging the outcome fails', async () => {
    let count = 0;
    const runner = createAuditedRunner(expectCalls([['reboot -n n -e e', answer({})]]), () => {
      count += 1;
      if (count > 1) throw new Error('disk full');
    });
    expect(await runner.run(call('reboot'))).toMatchObject({ exitCode: 0, failure: null });
  });
});
