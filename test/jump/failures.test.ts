import { describe, expect, it } from 'vitest';
import { classifySshFailure, toTunnelError } from '../../source/jump/failures.ts';

/** As OpenSSH 9.2 says it. */
const said: readonly (readonly [string, string, boolean])[] = [
  [
    '@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\nHost key for h has changed\nHost key verification failed.',
    'has a different host key than before',
    false,
  ],
  ['No ED25519 host key is known for h\nHost key verification failed.', 'has an unknown host key', false],
  ['kim@h: Permission denied (publickey).', 'refuses the login', false],
  ['ssh: Could not resolve hostname h: Name or service not known', 'cannot be resolved', true],
  ['ssh: connect to host h port 22: No route to host', 'no route', true],
  ['ssh: connect to host h port 22: Connection refused', 'no ssh server there', true],
  ['channel 0: open failed: connect failed: open failed', 'runs no commands', false],
  [
    'channel 0: open failed: connect failed: Connection refused\r\nstdio forwarding failed',
    'no ssh server there',
    true,
  ],
  [
    'channel 0: open failed: administratively prohibited: open failed\r\nstdio forwarding failed',
    'refuses forwarding',
    false,
  ],
  ['Permission denied to all but staff\nConnection closed by ::1 port 22', 'is lost', true],
  ['Timeout, server h not responding.', 'is not responding', true],
];

describe('classifySshFailure', () => {
  it.each(said)('%s', (words, message, isRetryable) => {
    const failure = classifySshFailure('kim@h', words);
    expect(failure.message).toContain('the jump host kim@h');
    expect(failure.message).toContain(message);
    expect(failure).toMatchObject({ kind: 'jump-host', isRetryable });
    // Whoever has to do something is told what.
    if (!isRetryable) expect(failure.hint).toMatch(/ssh|jumpHost/);
  });

  it.each([
    ['no-space', '', 'has no space in /tmp', false],
    ['no-commands', 'This account is currently not available.', 'runs no commands: This account', false],
    ['not-started', '', 'ssh cannot be started on this machine', false],
    ['silent', '', 'is not responding', true],
  ] as const)(
    'classifies a known cause without an ssh error message: %s',
    (cause, output, message, isWorthAnotherTry) => {
      const failure = classifySshFailure('kim@h', output, false, cause);
      expect(failure.message).toContain(message);
      expect(failure.isRetryable).toBe(isWorthAnotherTry);
    },
  );

  it('suggests restarting talos-tui when a password login that worked before is denied', () => {
    const refused = 'kim@h: Permission denied (publickey,password).';
    expect(classifySshFailure('kim@h', refused, true).message).toContain('needs a new login');
    expect(classifySshFailure('kim@h', refused).hint).toContain('run `ssh -S none kim@h` for details');
  });

  it('falls back to the last line of ssh output, with escape sequences removed', () => {
    const { message } = classifySshFailure(
      'h\u001b[31m',
      'one\n\u001b]0;x\u0007client_loop: send disconnect: Broken pipe\n',
    );
    expect(message).toBe('the connection to the jump host h is lost: client_loop: send disconnect: Broken pipe');
  });
});

it.each(said)('retries a connection that has worked, even after: %s', (old) => {
  expect(classifySshFailure('h', `${old}\nBroken pipe`, true, 'dropped')).toMatchObject({
    message: 'the connection to the jump host h is lost: Broken pipe',
    isRetryable: true,
  });
});

it.each([
  ['administratively prohibited: open failed', { message: 'the jump host h refuses forwarding to cp:1' }],
  ['connect failed: Name or service not known', { message: 'the jump host h cannot resolve cp:1' }],
  ['connect failed: No route to host', { code: 'EHOSTUNREACH' }],
])('explains a tunnel that fails with "%s" while a session is refused too', (reason, error) => {
  const log = `channel 3: open failed: ${reason}\r\nchannel 5: open failed: connect failed: open failed\r\n`;
  expect(toTunnelError('h', 'cp:1', log)).toMatchObject(error);
});
