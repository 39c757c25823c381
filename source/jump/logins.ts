import { existsSync, rmSync, writeFileSync } from 'node:fs';
import pLimit from 'p-limit';
import { classifySshFailure, isLoginThrottled } from './failures.ts';
import type { SshTarget } from './jump-host.ts';

/** A refusal is recorded beside the socket, because steps run in other processes and must not repeat it either. */
const getRefusalPath = ({ controlPath }: SshTarget): string => `${controlPath}.refused`;

export const isLoginRefused = (sshTarget: SshTarget): boolean => existsSync(getRefusalPath(sshTarget));

export function recordLoginRefusal(sshTarget: SshTarget): void {
  try {
    writeFileSync(getRefusalPath(sshTarget), '');
  } catch {
    // talos-tui has exited, or the disk is full. The caller still remembers the refusal.
  }
}

/** Returns true if only the user can fix this failure. More attempts could get the account banned. */
export function recordLoginFailure(sshTarget: SshTarget, sshOutput: string): boolean {
  if (classifySshFailure(sshTarget.host.destination, sshOutput).isRetryable) return false;
  recordLoginRefusal(sshTarget);
  return true;
}

/** Guards the logins beyond the first, which provide more sessions than one connection allows. */
export interface LoginGate {
  /** `paused` follows repeated failures that may pass, such as a limit on connections. */
  status(): 'untried' | 'works' | 'paused' | 'refused';
  /**
   * Runs one login at a time, so that a refusal stops the next one and `MaxStartups` is not exceeded.
   * @param logIn - resolves to ssh's output if it failed, or else to null; not called while paused or refused
   */
  attempt(logIn: () => Promise<string | null>): Promise<void>;
  /** Records that a login has worked without a prompt. */
  allow(): void;
}

const maxFailuresInARow = 3;
/** A step's own logins can fill `MaxStartups` for seconds. These attempts span 20 s, and none reaches the account. */
const maxThrottledFailures = 10;
const retryDelayMs = 500;
const pauseMs = 60_000;

const getMaxFailures = (hasWorked: boolean, sshOutput: string): number =>
  hasWorked && isLoginThrottled(sshOutput) ? maxThrottledFailures : maxFailuresInARow;

export function createLoginGate(sshTarget: SshTarget): LoginGate {
  const oneAtATime = pLimit(1);
  let outcome: 'untried' | 'works' | 'refused' = 'untried';
  let failures = 0;
  let maxFailures = maxFailuresInARow;
  let failedAt = 0;

  const status: LoginGate['status'] = () => {
    if (outcome === 'refused' || isLoginRefused(sshTarget)) return 'refused';
    return failures >= maxFailures && performance.now() - failedAt < pauseMs ? 'paused' : outcome;
  };

  function allow(): void {
    outcome = 'works';
    failures = 0;
    rmSync(getRefusalPath(sshTarget), { force: true });
  }

  return {
    status,
    allow,
    attempt: (logIn) =>
      oneAtATime(async () => {
        if (status() === 'refused' || status() === 'paused') return;
        const sshOutput = await logIn();
        if (sshOutput === null) return allow();
        failures += 1;
        maxFailures = getMaxFailures(outcome === 'works', sshOutput);
        failedAt = performance.now();
        if (recordLoginFailure(sshTarget, sshOutput)) outcome = 'refused';
        else if (failures < maxFailures) await new Promise((resolve) => setTimeout(resolve, failures * retryDelayMs));
      }),
  };
}
