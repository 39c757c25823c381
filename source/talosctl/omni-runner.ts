import { setTimeout as delay } from 'node:timers/promises';
import type { Failure } from '../domain/failure.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type Call, cancelled, failureOfEnding, type Runner, type StreamEnd, type Target } from './runner.ts';

/*
 * Without a valid key, every talosctl deletes the key file, registers a new key with Omni, opens a browser and waits. The
 * words below are from pkg/client/interceptor of siderolabs/go-api-signature v0.3.12.
 */

/** Makes talosctl print the link instead of opening it. */
export const withoutBrowser = { BROWSER: 'echo' } as const;

const signedOut = /^Could not authenticate: /m;
const link = /^(?:Please visit this page to authenticate|Attempting to open URL): (\S+)\n/m;
const confirmed = /^Public key \S+ is now registered /m;

/** Other calls must not wait for long on a first call that says nothing. In ms. */
const patienceMs = 30_000;

type Limited = Target & Pick<Call, 'timeoutMs' | 'signal'>;

const signInFailure = (url: string): Failure => ({
  kind: 'configuration',
  message: 'you are not signed in to Omni',
  hint: `sign in at ${sanitizeLine(url)}`,
});

const refusal = (failure: Failure): StreamEnd => ({ stderr: '', exitCode: null, durationMs: 0, failure });

/** Settles when the call is canceled or out of time. */
function givenUp(timeoutMs: number, signal: AbortSignal): Promise<Failure> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(failureOfEnding('timeout', timeoutMs)), timeoutMs);
    const cancel = (): void => {
      clearTimeout(timer);
      resolve(cancelled);
    };
    if (signal.aborted) cancel();
    else signal.addEventListener('abort', cancel, { once: true });
  });
}

/**
 * Lets only one talosctl sign in to Omni. While it waits for the user, all other calls fail with its link; they would
 * replace its key.
 *
 * @param settleMs - when a key expires, the calls that are under way have replaced it by then
 */
export function omniRunner(runner: Runner, settleMs = 2000): Runner {
  /** Resolves to null if calls may start. Missing until somebody has tried, and after a try has failed. */
  let access: Promise<Failure | null> | undefined;

  function signIn({ endpoint, nodes }: Target): Promise<Failure | null> {
    const { promise, resolve } = Promise.withResolvers<Failure | null>();
    const abort = new AbortController();
    // Only the wait for the user may be long.
    const timer = setTimeout(() => abort.abort(), patienceMs).unref();
    let said = '';
    const onErrors = (text: string): void => {
      said += text;
      const url = link.exec(said)?.[1];
      if (url === undefined) return;
      clearTimeout(timer);
      resolve(signInFailure(url));
    };
    const call = { command: ['version'], endpoint, nodes: nodes.slice(0, 1), signal: abort.signal };
    const ended = (end: StreamEnd): void => {
      clearTimeout(timer);
      const isSignedIn = end.failure === null && (!signedOut.test(said) || confirmed.test(said));
      access = isSignedIn ? Promise.resolve(null) : undefined;
      // E.g. Omni is not reachable: each call then reports that in its own words.
      resolve(abort.signal.aborted ? failureOfEnding('timeout', patienceMs) : null);
    };
    // What the runner refuses, it refuses again for the call itself.
    runner.follow({ ...call, onBytes() {}, onErrors }).then(ended, () => ended(refusal(cancelled)));
    return promise;
  }

  async function whyNot(call: Limited): Promise<Failure | null> {
    const { endpoint, timeoutMs, signal } = call;
    if (endpoint === null) return null;
    access ??= signIn(call);
    const done = new AbortController();
    const wanted = AbortSignal.any([done.signal, ...(signal ? [signal] : [])]);
    return Promise.race([access, givenUp(timeoutMs, wanted)]).finally(() => done.abort());
  }

  /** Runs a call once signed in. If the key turns out to have expired, one talosctl signs in again. */
  async function guarded<T extends StreamEnd>(call: Limited, start: () => Promise<T>): Promise<T | Failure> {
    const why = await whyNot(call);
    if (why !== null) return why;
    const used = access;
    const end = await start();
    if (!link.test(end.stderr) || confirmed.test(end.stderr)) return end;
    if (access === used) access = delay(settleMs, null, { ref: false }).then(() => signIn(call));
    return (await whyNot(call)) ?? end;
  }

  return {
    ...runner,
    async run(call) {
      const end = await guarded(call, () => runner.run(call));
      return 'kind' in end ? { ...refusal(end), stdout: '' } : end;
    },
    async follow(call) {
      // A stream has no time limit, so it would wait for a link that nobody sees.
      const expired = new AbortController();
      let said = '';
      const onErrors = (text: string): void => {
        said = (said + text).slice(-4096);
        if (link.test(said)) expired.abort();
        else call.onErrors?.(text);
      };
      const signal = AbortSignal.any([call.signal, expired.signal]);
      const limited = { ...call, timeoutMs: patienceMs };
      const end = await guarded(limited, () => runner.follow({ ...call, signal, onErrors }));
      return 'kind' in end ? refusal(end) : end;
    },
  };
}
