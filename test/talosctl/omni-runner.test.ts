import { describe, expect, it, vi } from 'vitest';
import { createOmniRunner } from '../../source/talosctl/omni-runner.ts';
import type { CallResult, StreamCall, StreamResult } from '../../source/talosctl/runner.ts';
import { answer } from '../helpers/fake-runner.ts';

const url = 'https://omni.example/authenticate?public-key-id=ab12&flow=cli';

/** What talosctl v1.13.3 printed with BROWSER=echo and without a key. */
const asking = `Could not authenticate: open /home/kim/.talos/keys/omni-kim@example.com.pgp: no such file or directory
Please visit this page to authenticate: ${url}
`;
const registered = 'Public key ab12 is now registered for user kim@example.com\n';

const call = { command: ['service'], endpoint: 'https://omni.example', nodes: ['a'], timeoutMs: 5000 };

function omni() {
  const streams: { say(text: string): void; end(exitCode: number): void }[] = [];
  const run = vi.fn(async (): Promise<CallResult> => answer({ stdout: 'services' }));
  const follow = ({ onErrors, signal }: StreamCall) =>
    new Promise<StreamResult>((resolve) => {
      let stderr = '';
      const end = (exitCode: number) => resolve(answer({ stderr, exitCode }));
      signal.addEventListener('abort', () => end(1));
      const say = (text: string): void => {
        stderr += text;
        onErrors?.(text);
      };
      streams.push({ say, end });
    });
  const runner = createOmniRunner({ run, follow, stop: async () => {} }, 0);
  const signedIn = async () => {
    const first = runner.run(call);
    streams.at(-1)?.end(0);
    return first;
  };
  return { runner, run, streams, signedIn };
}

describe('with Omni', () => {
  it('only one talosctl signs in, and calls fail with the sign-in link until it is done', async () => {
    const { runner, run, streams } = omni();
    const calls = Array.from({ length: 8 }, () => runner.run(call));
    streams[0]?.say(asking.slice(0, -10));
    streams[0]?.say(asking.slice(-10));
    for (const { failure } of await Promise.all([...calls, runner.run(call)])) {
      expect(failure).toEqual({
        kind: 'configuration',
        message: 'you are not signed in to Omni',
        hint: `sign in at ${url}`,
      });
    }
    expect(run).not.toHaveBeenCalled();
    streams[0]?.say(registered);
    streams[0]?.end(0);
    await expect.poll(() => runner.run(call)).toMatchObject({ stdout: 'services' });
    expect(streams).toHaveLength(1);
  });

  it('an unused sign-in link is replaced by a new one', async () => {
    const { runner, run, streams } = omni();
    const first = runner.run(call);
    streams[0]?.say(asking);
    await first;
    streams[0]?.end(1);
    await expect
      .poll(() => {
        void runner.run(call);
        streams[1]?.say(asking);
        return streams;
      })
      .toHaveLength(2);
    expect(run).not.toHaveBeenCalled();
  });

  it('an expired key starts one new sign-in', async () => {
    const { runner, run, streams, signedIn } = omni();
    await signedIn();
    run.mockResolvedValue(answer({ stderr: asking, exitCode: null }));
    const calls = [runner.run(call), runner.run(call)];
    await expect.poll(() => streams).toHaveLength(2);
    streams[1]?.say(asking.replace('ab12', 'cd34'));
    for (const { failure } of await Promise.all(calls)) expect(failure?.hint).toContain('cd34');
    expect(streams).toHaveLength(2);
  });

  it('a stream that needs a sign-in fails instead of waiting', async () => {
    const { runner, streams, signedIn } = omni();
    await signedIn();
    const ended = runner.follow({ ...call, signal: new AbortController().signal, onBytes() {} });
    await expect.poll(() => streams).toHaveLength(2);
    streams[1]?.say(asking);
    await expect.poll(() => streams).toHaveLength(3);
    streams[2]?.say(asking);
    expect((await ended).failure?.kind).toBe('configuration');
  });

  it('a call still times out if Omni does not respond', async () => {
    expect((await omni().runner.run({ ...call, timeoutMs: 1 })).failure?.kind).toBe('timeout');
  });
});
