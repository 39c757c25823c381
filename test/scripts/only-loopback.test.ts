import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';

const guarded = (script: string) =>
  spawnSync('bash', ['.ci/only-loopback', 'bash', '-c', script], { encoding: 'utf8' });

/** Without a namespace the packets of these tests would really leave. */
const { status: probed, stderr: notice } = guarded('true');
const hasNamespace = probed === 0 && notice === '';

describe.skipIf(!hasNamespace)('the network namespace of the tests', () => {
  it('allows loopback, and passes on the exit code', () => {
    expect(guarded('echo >/dev/udp/127.0.0.9/9; echo >/dev/udp/localhost/9; exit 3')).toMatchObject({
      status: 3,
      stderr: '',
    });
  });

  it('fails a command that contacts non-loopback hosts, and lists each destination', () => {
    const { status, stderr } = guarded(
      'exec 2>&1; for to in tcp/192.0.2.7 udp/192.0.2.8 tcp/nobody.invalid; do echo >/dev/$to/9; done; true',
    );
    expect(status).toBe(86);
    expect(stderr).toContain('  192.0.2.7\n  192.0.2.8\n  nobody.invalid (name lookup)\n');
  });
});
