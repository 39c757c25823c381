import { setTimeout as delay } from 'node:timers/promises';
import type { Failure } from '../domain/base/failure.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import {
  type CallTarget,
  cancelledFailure,
  type RunnerCall,
  type StreamResult,
  type TalosctlRunner,
  toTerminationFailure,
} from './runner.ts';

/*
 * Without a valid key, every talosctl deletes the key file, registers a new key with Omni, opens a browser and waits.
 * The patterns below are from pkg/client/interceptor in siderolabs/go-api-signature v0.3.12.
 */

/** This makes talosctl print the sign-in link instead of opening it. */
export const noBrowserEnvironment = { BROWSER: 'echo' } as const;

const signedOutPattern = /^Could not authenticate: /m;
const signInLinkPattern = /^(?:Please visit this page to authenticate|Attempting to open URL): (\S+)\n/m;
const keyRegisteredPattern = /^Public key \S+ is now registered /m;

/** This limits how long other calls wait for a sign-in attempt that prints no link. */
const signInTimeoutMs = 30_000;

type TimedCall = CallTarget & Pick<RunnerCall, 'timeoutMs' | 'signal'>;

const createSignInFailure = (url: string): Failure => ({
  kind: 'configuration',
  message: 'you are not signed in to Omni',
  hint: `sign in at ${sanitizeLine(url)}`,
});

const toFailedResult = (failure: Failure): StreamResult => ({ stderr: '', exitCode: null, durationMs: 0, failure });

function waitForTimeoutOrAbort(timeoutMs: number, signal: AbortSignal): Promise<Failure> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(toTerminationFailure('timeout', timeoutMs)), timeoutMs);
    const cancel = (): void => {
      clearTimeout(timer);
      resolve(cancelledFailure);
    };
    if (signal.aborted) cancel();
    else signal.addEventListener('abort', cancel, { once: true });
  });
}

/**
 * Lets only one talosctl sign in to Omni. While it waits for the user, all other calls fail with its link, because they
 * would replace its key. After a key expires, `settleMs` lets the calls in progress finish replacing it.
 */
export function createOmniRunner(runner: TalosctlRunner, settleMs = 2000): TalosctlRunner {
  /** This resolves to null if calls may start. It is undefined before the first attempt and after a failure. */
  let access: Promise<Failure | null> | undefined;

  function signIn({ endpoint, nodes }: CallTarget): Promise<Failure | null> {
    const { promise, resolve } = Promise.withResolvers<Failure | null>();
    const abort = new AbortController();
    // The timeout is cancelled once the link appears, because the user may take long to sign in.
    const timer = setTimeout(() => abort.abort(), signInTimeoutMs).unref();
    let stderr = '';
    const onErrors = (text: string): void => {
      stderr += text;
      const url = signInLinkPattern.exec(stderr)?.[1];
      if (url === undefined) return;
      clearTimeout(timer);
      resolve(createSignInFailure(url));
    };
    const call = { command: ['version'], endpoint, nodes: nodes.slice(0, 1), signal: abort.signal };
    const ended = (end: StreamResult): void => {
      clearTimeout(timer);
      const isSignedIn = end.failure === null && (!signedOutPattern.test(stderr) || keyRegisteredPattern.test(stderr));
      access = isSignedIn ? Promise.resolve(null) : undefined;
      // Other failures, such as an unreachable Omni, are left for each call to report itself.
      resolve(abort.signal.aborted ? toTerminationFailure('timeout', signInTimeoutMs) : null);
    };
    // If the runner refuses this call, it will also refuse the real call, which reports the reason.
    runner.follow({ ...call, onBytes() {}, onErrors }).then(ended, () => ended(toFailedResult(cancelledFailure)));
    return promise;
  }

  async function findAccessBlocker(call: TimedCall): Promise<Failure | null> {
    const { endpoint, timeoutMs, signal } = call;
    if (endpoint === null) return null;
    access ??= signIn(call);
    const done = new AbortController();
    const combinedSignal = AbortSignal.any([done.signal, ...(signal ? [signal] : [])]);
    return Promise.race([access, waitForTimeoutOrAbort(timeoutMs, combinedSignal)]).finally(() => done.abort());
  }

  /** Runs a call once signed in. If the key turns out to have expired, one talosctl signs in again. */
  async function runSignedIn<T extends StreamResult>(call: TimedCall, start: () => Promise<T>): Promise<T | Failure> {
    const blocker = await findAccessBlocker(call);
    if (blocker !== null) return blocker;
    const used = access;
    const end = await start();
    if (!signInLinkPattern.test(end.stderr) || keyRegisteredPattern.test(end.stderr)) return end;
    if (access === used) access = delay(settleMs, null, { ref: false }).then(() => signIn(call));
    return (await findAccessBlocker(call)) ?? end;
  }

  return {
    ...runner,
    async run(call) {
      const end = await runSignedIn(call, () => runner.run(call));
      return 'kind' in end ? { ...toFailedResult(end), stdout: '' } : end;
    },
    async follow(call) {
      // A stream has no timeout, so it is aborted when it prints a sign-in link. Nobody would see that link.
      const expired = new AbortController();
      let stderr = '';
      const onErrors = (text: string): void => {
        stderr = (stderr + text).slice(-4096);
        if (signInLinkPattern.test(stderr)) expired.abort();
        else call.onErrors?.(text);
      };
      const signal = AbortSignal.any([call.signal, expired.signal]);
      const limited = { ...call, timeoutMs: signInTimeoutMs };
      const end = await runSignedIn(limited, () => runner.follow({ ...call, signal, onErrors }));
      return 'kind' in end ? toFailedResult(end) : end;
    },
  };
}
