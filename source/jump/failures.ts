import type { Failure } from '../domain/base/failure.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** Explains why ssh could not connect, and says whether to retry without the user. */
export interface SshFailure extends Failure {
  readonly isRetryable: boolean;
}

/** These causes of a closed connection are known without reading ssh's output. */
export type SshFailureCause =
  'not-started' | 'no-commands' | 'no-space' | 'silent' | 'login-refused' | 'cancelled' | 'dropped';

/** This code always means that ssh itself failed, because remote programs never exit with it (scripts.ts). */
export const sshFailureExitCode = 255;

/** ssh prints this if the server refuses a session, e.g. with `MaxSessions 0` (OpenSSH, channels.c). */
export const refusedSessionPattern = /open failed: [a-z ]+: open failed(?!\s+stdio forwarding failed)/;

/** Printed in place of a prompt that nobody could answer (unattended.ts). */
export const promptMarker = 'TALOS_TUI_LOGIN_NEEDED';

/** Whether the server refused one more session on the shared connection (OpenSSH, mux.c). */
export const isSessionRefused = (sshOutput: string): boolean => /Session open refused by peer/.test(sshOutput);

/** Whether the server hung up before its greeting, as it does while too many others log in (OpenSSH, kex.c). */
export const isLoginThrottled = (sshOutput: string): boolean =>
  /kex_exchange_identification|MaxStartups/.test(sshOutput);

export const sessionLimitFailure: Failure = {
  kind: 'jump-host',
  message: 'the jump host allows no more sessions (MaxSessions) and no second login',
  hint: 'restart with --jump-mode forward, or after adding your key to the agent (`ssh-add`)',
};

interface SshFailureRule {
  readonly cause?: SshFailureCause;
  readonly pattern?: RegExp;
  /** The message follows the words "the jump host NAME". */
  readonly message: string;
  /** The rule applies only if the jump host was connected earlier. */
  readonly isAfterLogin?: true;
  readonly hint?: (destination: string) => string;
  /** False if the user must act first, because repeated refused logins may lock the account. */
  readonly isRetryable: boolean;
}

const refusedLoginPattern = new RegExp(
  `${/Permission denied(?: \(|,)|Too many authentication failures/.source}|${promptMarker}`,
  'i',
);

/** The patterns match messages of OpenSSH 8 to 10 (ssh.c, sshconnect.c, sshconnect2.c), most specific first. */
const sshFailureRules: readonly SshFailureRule[] = [
  {
    cause: 'no-space',
    message: 'has no space in /tmp for the talosconfig, or /tmp is not writable',
    hint: () =>
      'free some space there, set jumpHost.talosconfig in config.json to a talosconfig on the jump host, or use --jump-mode forward',
    isRetryable: false,
  },
  {
    cause: 'no-commands',
    pattern: refusedSessionPattern,
    message: 'accepts the login, but runs no commands',
    hint: (destination) =>
      `the account needs a shell there: \`ssh ${destination} echo hello\` must print hello. --jump-mode forward works without a shell`,
    isRetryable: false,
  },
  {
    cause: 'not-started',
    message: 'cannot be reached: ssh cannot be started on this machine',
    hint: (destination) => `install the OpenSSH client and check that \`ssh ${destination}\` works`,
    isRetryable: false,
  },
  {
    cause: 'cancelled',
    message: 'needs a login, which was cancelled',
    isRetryable: false,
  },
  {
    pattern: /REMOTE HOST IDENTIFICATION HAS CHANGED|host key .* has changed/i,
    message: 'has a different host key than before',
    hint: (destination) =>
      `another machine may be responding. If the machine was reinstalled, remove its old key with \`ssh-keygen -R HOST\`, then connect once with \`ssh ${destination}\``,
    isRetryable: false,
  },
  {
    pattern: /Host key verification failed|No .* host key is known/i,
    message: 'has an unknown host key',
    hint: (destination) => `connect once with \`ssh ${destination}\` and check the key that it shows`,
    isRetryable: false,
  },
  {
    cause: 'login-refused',
    pattern: refusedLoginPattern,
    isAfterLogin: true,
    message: 'needs a new login',
    isRetryable: false,
  },
  {
    cause: 'login-refused',
    pattern: refusedLoginPattern,
    message: 'refuses the login',
    hint: (destination) =>
      `talos-tui opens its own connection, even if you have one open: run \`ssh -S none ${destination}\` for details; if your key has a passphrase, add it to the agent (\`ssh-add\`)`,
    isRetryable: false,
  },
  {
    pattern: /Unable to negotiate/,
    message: 'has no algorithm in common with your ssh',
    hint: (destination) => `run \`ssh -S none ${destination}\` to see what it offers`,
    isRetryable: false,
  },
  {
    pattern: /administratively prohibited/,
    message: 'cannot be reached: the host before it refuses forwarding',
    hint: () => 'check ProxyJump in your ssh configuration, and AllowTcpForwarding and PermitOpen on that host',
    isRetryable: false,
  },
  {
    pattern: /Could not resolve hostname/i,
    message: 'has a name that cannot be resolved',
    hint: () => 'check jumpHost in config.json, or --jump, and your ssh configuration',
    isRetryable: true,
  },
  {
    pattern: /No route to host|Network is unreachable/i,
    message: 'cannot be reached: no route',
    isRetryable: true,
  },
  {
    pattern: /Connection refused/i,
    message: 'refuses the connection: no ssh server there',
    isRetryable: true,
  },
  {
    cause: 'silent',
    pattern: /timed out|Timeout, server/i,
    message: 'is not responding',
    isRetryable: true,
  },
];

/**
 * @param stderr - the standard error of the ssh process that exited
 * @param wasUp - true if the jump host was connected earlier in this run
 */
export function classifySshFailure(
  destination: string,
  stderr: string,
  wasUp = false,
  cause: SshFailureCause | null = null,
): SshFailure {
  const name = sanitizeLine(destination);
  const lines = stderr.trim().split('\n');
  const last = sanitizeLine(lines.findLast((line) => !line.includes('open failed')) ?? '');
  const quoted = last === '' ? '' : `: ${last}`;
  const rule = sshFailureRules.find((failureRule) => {
    if (failureRule.isAfterLogin && !wasUp) return false;
    // A connection that has worked is always worth another try, whatever was printed while it lasted.
    if (cause === 'dropped') return failureRule.isRetryable && failureRule.pattern?.test(last);
    return cause === null ? failureRule.pattern?.test(stderr) : failureRule.cause === cause;
  });
  if (rule) {
    const { message, hint, isRetryable } = rule;
    return {
      kind: 'jump-host',
      message: `the jump host ${name} ${message}${cause === 'no-commands' ? quoted : ''}`,
      hint: hint?.(name) ?? null,
      isRetryable,
    };
  }
  const message = `the connection to the jump host ${name} is lost${quoted}`;
  return { kind: 'jump-host', message, hint: null, isRetryable: true };
}

const errorCodesByReason = [
  [/Connection refused/, 'ECONNREFUSED'],
  [/No route to host|Network is unreachable/, 'EHOSTUNREACH'],
  [/timed out/, 'ETIMEDOUT'],
] as const;

/**
 * Explains a failed tunnel. An AppError blames the jump host; other errors have the code of a direct connection.
 * @param sshOutput - what ssh has printed since the tunnel was requested
 */
export function toTunnelError(destination: string, to: string, sshOutput: string): Error {
  const lines = sshOutput.trim().split(/\r?\n/);
  // A refused session has "open failed" in place of a reason.
  const reason = lines.findLast((line) => /open failed: (?!connect failed: open failed)/.test(line)) ?? '';
  const blame = (what: string, hint: string) =>
    new AppError('jump-host', sanitizeLine(`the jump host ${destination} ${what} ${to}`), hint);
  if (reason.includes('administratively prohibited')) {
    return blame(
      'refuses forwarding to',
      'allow it there (AllowTcpForwarding, PermitOpen); with --jump-mode remote, only Kubernetes needs it',
    );
  }
  if (/not known|name resolution|does not resolve|No address associated/.test(reason)) {
    return blame('cannot resolve', 'check the name, and DNS on the jump host');
  }
  const message = `no connection from the jump host to ${to}: ${reason || lines.at(-1) || 'ssh has exited'}`;
  const code = errorCodesByReason.find(([pattern]) => pattern.test(reason))?.[1];
  return Object.assign(new Error(sanitizeLine(message)), { code });
}
