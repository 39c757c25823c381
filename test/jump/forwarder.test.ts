import { expect, it, vi } from 'vitest';
import { withForwarder } from '../../source/jump/forwarder.ts';
import { buildTalosctlArguments } from '../../source/talosctl/commands.ts';

it.each([
  ['forward', 'cp.lan:50001', 'cp.lan:50001,cp.lan:50001'],
  ['forward', '10.0.0.1', '10.0.0.1'],
  ['forward', 'https://omni.example', 'https://omni.example'],
  ['remote', 'cp.lan', 'cp.lan'],
] as const)('in %s mode, passes the endpoint %s as %s', (mode, endpoint, expected) => {
  const identity = { talosconfig: 't', context: 'c', jump: { mode, ssh: ['h'] } };
  expect(buildTalosctlArguments(['version'], { endpoint, nodes: ['n'] }, identity)[2]).toBe(expected);
});

it('blames the jump host only once it has refused every endpoint', async () => {
  const refusal = { kind: 'jump-host', message: 'refused', hint: null } as const;
  const refused = new Set(['a']);
  const findRefusal = (endpoint: string) => (refused.has(endpoint) ? refusal : null);
  const run = async () => ({ stdout: '', stderr: 'EOF', exitCode: 1, durationMs: 1, failure: null });
  const forwarder = { environment: {}, route: async (endpoint: string) => endpoint, findRefusal, close() {} };
  const runner = withForwarder({ run, follow: vi.fn(), stop: vi.fn() }, forwarder, ['a', 'b']);
  const call = { command: ['version'], endpoint: 'a', nodes: ['n'], timeoutMs: 1000 };
  expect(await runner.run(call)).toMatchObject({ stderr: 'EOF', failure: null });
  refused.add('b');
  expect((await runner.run(call)).failure).toBe(refusal);
});
