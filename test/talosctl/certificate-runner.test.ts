import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../source/domain/advice/actions.ts';
import { withExpiredCertDetection } from '../../source/talosctl/certificate-runner.ts';
import { createTalosClient } from '../../source/talosctl/client.ts';
import type { CallResult, TalosctlRunner } from '../../source/talosctl/runner.ts';
import { answer } from '../helpers/fake-runner.ts';
import { readRecordings } from '../helpers/recordings.ts';

const expiredAt = Date.parse('2026-11-16T00:00:00Z');
const via = { endpoint: '127.0.0.1', timeoutMs: 1000 };
const node = '192.168.1.101';

/** One answer after another; streams end with the same. */
function clientWith(answers: readonly Partial<CallResult>[], notAfter: number | null = expiredAt) {
  const rest = [...answers];
  const next = async (): Promise<CallResult> => answer(rest.shift() ?? {});
  const runner: TalosctlRunner = { run: next, follow: next, stop: async () => {} };
  return createTalosClient(withExpiredCertDetection(runner, () => notAfter, formatUnboundStep));
}

const failure = async (client: ReturnType<typeof clientWith>) => {
  const { errors } = await client.read('version', [node], via);
  return errors.get(node);
};

const brokenPipe = readRecordings('v1.13.3', 'cert-expired').find(({ stderr }) => stderr.includes('broken pipe'));
const hungUp = { stderr: brokenPipe?.stderr ?? 'none recorded', exitCode: 1 };
const late = {
  exitCode: null,
  failure: { kind: 'timeout', message: 'no response within 5 s', hint: null },
} as const;
const denied = { stderr: 'rpc error: code = PermissionDenied desc = not authorized', exitCode: 1 };

describe('with a certificate that has expired', () => {
  it.each([hungUp, late])('a connection failure is reported as the expiry: %o', async (lost) => {
    const explained = {
      kind: 'certificate-expired',
      message: 'the client certificate in the talosconfig expired on 2026-11-16',
      hint: expect.stringContaining('talos-tui talosconfig'),
    };
    expect(await failure(clientWith([lost]))).toMatchObject({ ...explained, connection: true });
    const stream = {
      command: ['events'],
      nodes: [node],
      signal: new AbortController().signal,
      onBytes: () => {},
    };
    const end = await clientWith([lost]).follow({ ...stream, endpoint: via.endpoint });
    expect(end.failure).toMatchObject(explained);
  });

  it('an error returned by a node is left unchanged', async () => {
    expect((await failure(clientWith([denied])))?.kind).toBe('permission');
  });

  it('the expiry is no longer blamed once a call succeeds, as the local clock must be wrong', async () => {
    const client = clientWith([{ stdout: 'something' }, hungUp]);
    await failure(client);
    expect((await failure(client))?.kind).toBe('unavailable');
  });

  it('the expiry is still blamed if the call that succeeded began around that moment', async () => {
    const client = clientWith([{ stdout: 'something' }, hungUp], Date.now());
    await failure(client);
    expect((await failure(client))?.kind).toBe('certificate-expired');
  });
});

it.each([null, Date.now() + 60_000])(
  'does not blame a connection failure on a certificate with a future or unknown expiry: %s',
  async (notAfter) => {
    expect((await failure(clientWith([hungUp], notAfter)))?.kind).toBe('unavailable');
  },
);
