import type { Failure } from '../domain/failure.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { Target } from './commands.ts';
import { cancelled, failureOfEnding, type Runner, type StreamEnd } from './runner.ts';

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
const streamPatienceMs = 30_000;

const signInFailure = (url: string | undefined): Failure => ({
  kind: 'configuration',
  message: 'you are not signed in to Omni',
  hint: url === undefined ? null : `sign in at ${sanitizeLine(url)}`,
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
 */
export function omniRunner(runner: Runner): Runner {
  /** Resolves to null if calls may start. Missing until somebody has tried, and after the key has expired. */
  let access: Promise<Failure | null> | undefined;

  function signIn({ endpoint, nodes }: Target): Promise<Failure | null> {
    const { promise, resolve } = Promise.withResolvers<Failure | null>();
    const abort = new AbortController();
    // Only the wait for the user may be long.
    const timer = setTimeout(() => abort.abort(), streamPatienceMs).unref();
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
      resolve(end.failure?.kind === 'cancelled' ? failureOfEnding('timeout', streamPatienceMs) : null);
    };
    // What the runner refuses, it refuses again for the call itself.
    runner
      .follow({ ...call, onBytes() {}, onErrors })
      .then(ended, () => ended(refusal(signInFailure(undefined))));
    return promise;
  }

  async function whyNot(target: Target, timeoutMs: number, signal?: AbortSignal): Promise<Failure | null> {
    if (target.endpoint === null) return null;
    access ??= signIn(target);
    const done = new AbortController();
    const wanted = AbortSignal.any([done.signal, ...(signal ? [signal] : [])]);
    return Promise.race([access, givenUp(timeoutMs, wanted)]).finally(() => done.abort());
  }

  /** Runs a call once signed in. If the key turns out to have expired, the next call signs in again. */
  async function guarded<T extends StreamEnd>(
    start: () => Promise<T>,
    refuse: (failure: Failure) => T,
    why: Failure | null,
  ): Promise<T> {
    if (why !== null) return refuse(why);
    const used = access;
    const end = await start();
    if (!link.test(end.stderr) || confirmed.test(end.stderr)) return end;
    if (access === used) access = undefined;
    return refuse(signInFailure(undefined));
  }

  return {
    ...runner,
    run: async (call) =>
      guarded(
        () => runner.run(call),
        (failure) => ({ ...refusal(failure), stdout: '' }),
        await whyNot(call, call.timeoutMs, call.signal),
      ),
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
      const why = await whyNot(call, streamPatienceMs, call.signal);
      return guarded(() => runner.follow({ ...call, signal, onErrors }), refusal, why);
    },
  };
}
