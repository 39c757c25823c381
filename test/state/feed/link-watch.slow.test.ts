import { once } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { reportLinkChanges } from '../../../source/commands/shared/link-reporter.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import type { JumpHostConnection } from '../../../source/state/cluster.ts';
import { selectLinkAnswer } from '../../../source/state/cluster-answer.ts';
import { selectLinkLoss } from '../../../source/state/link-loss.ts';
import { abortableDelay } from '../../../source/state/pause.ts';
import type { RunnerCall } from '../../../source/talosctl/runner.ts';
import { headerTexts } from '../../../source/ui/format/header.ts';
import { pickTableNote } from '../../../source/ui/overview/table-note.ts';
import { addresses, type FeedLab, type FeedLabOptions, standardPoll, startLab } from '../../helpers/feed-lab.ts';

let lab: FeedLab;
let getDelayMs: (call: RunnerCall) => number;
let printed: string[];

const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1000);
const header = () => headerTexts(lab.state()).join(' | ');
const notice = () => pickTableNote(lab.state(), []);
const forever = Number.POSITIVE_INFINITY;
/** What talosctl 1.13.3 prints if its endpoint has frozen. */
const dialTimeout = {
  stdout: '',
  stderr:
    'rpc error: code = Unavailable desc = connection error: desc = "transport: authentication handshake failed: context deadline exceeded"\n',
  exitCode: 1,
  durationMs: 20_000,
  failure: null,
};

async function watchFor(seconds: number, options: FeedLabOptions = {}): Promise<void> {
  lab = startLab({
    ...options,
    poll: standardPoll,
    follow: async ({ signal, command, onBytes }) => {
      if (command.length === 1) onBytes(Buffer.from('a line\n'));
      await once(signal, 'abort');
      return { stderr: '', exitCode: null, durationMs: 0, failure: null };
    },
    async intercept(call, answer) {
      const delayMs = getDelayMs(call);
      if (delayMs === forever && call.timeoutMs >= dialTimeout.durationMs) {
        await abortableDelay(dialTimeout.durationMs);
        return dialTimeout;
      }
      const durationMs = Math.min(delayMs, call.timeoutMs);
      await abortableDelay(durationMs, call.signal);
      if (durationMs < call.timeoutMs) return { ...(await answer()), durationMs };
      const kind = call.signal?.aborted ? 'cancelled' : 'timeout';
      return { stdout: '', stderr: '', exitCode: null, durationMs, failure: { kind, message: kind, hint: null } };
    },
  });
  reportLinkChanges(lab.store, (line) => printed.push(line));
  await pass(seconds);
}

beforeEach(() => {
  vi.useFakeTimers();
  getDelayMs = () => 50;
  printed = [];
});

afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
});

describe('a direct link', () => {
  it.each([3, 40, 61, 200])('that falls silent after %i s is lost within 30 s, until it returns', async (seconds) => {
    await watchFor(seconds);
    getDelayMs = () => forever;
    await pass(30);
    expect(header()).toMatch(/✖ link lost \| etcd( \?\/3|: not responding).* \| ○ unknown$/);
    await pass(120);
    expect(selectLinkAnswer(lab.state())).toMatchObject({
      text: 'No node responds. A power cut, or this computer’s network?',
      aside: 'data 2 min old',
    });
    getDelayMs = () => 50;
    await pass(90);
    expect(header()).toMatch(/● healthy$/);
    expect(printed).toEqual([expect.stringMatching(/^link lost, data/), 'the link is back']);
  });

  it.each<[string, number, typeof getDelayMs]>([
    ['it becomes slow', 50, () => 6000],
    ['slow machines become overloaded', 6000, () => 25_000],
    ['one endpoint is left', 50, ({ endpoint }) => (endpoint === addresses[2] ? 50 : forever)],
  ])('is not lost if %s', async (_, beforeMs, after) => {
    getDelayMs = () => beforeMs;
    await watchFor(100);
    getDelayMs = after;
    await pass(300);
    expect(printed).toEqual([]);
  });

  it('is not lost while a run reboots the only node', async () => {
    const only = addresses.slice(0, 1);
    const scenario = { nodes: createHomelabScenario(Date.now()).nodes.slice(0, 1) };
    await watchFor(10, { scenario, nodes: only, endpoints: only });
    lab.feed.setRunActive(true);
    getDelayMs = () => forever;
    await pass(120);
    expect(printed).toEqual([]);
    lab.feed.setRunActive(false);
    await pass(30);
    expect(selectLinkLoss(lab.state())?.title).toBe('link lost');
  });

  it('is not lost if only the nodes that the user named are silent', async () => {
    await watchFor(10, { source: 'configuration', nodes: addresses.slice(1), endpoints: addresses.slice(0, 1) });
    getDelayMs = ({ nodes }) => (nodes.includes(addresses[0]) ? 50 : forever);
    await pass(300);
    expect(printed).toEqual([]);
  });

  it.each([
    ['logs', 0],
    ['version', 1],
  ])('counts only output from a node as a sign of life: %s', async (name, losses) => {
    await watchFor(10);
    getDelayMs = () => forever;
    const { signal } = new AbortController();
    setInterval(() => void lab.feed.follow([addresses[0]], { command: [name], signal, onBytes: () => {} }), 10_000);
    await pass(40);
    expect(printed).toHaveLength(losses);
  });

  it('is not probed while the cluster is idle', async () => {
    await watchFor(3);
    const commands: unknown[] = [];
    getDelayMs = ({ command }) => {
      commands.push(command[0]);
      return 50;
    };
    await pass(55);
    expect(commands).not.toContain('version');
  });
});

describe('a jump host', () => {
  const failure = { kind: 'jump-host', message: 'it is silent', hint: null } as const;
  const setLink = (state: JumpHostConnection['state']) => lab.store.setState({ jump: { destination: 'h', state } });

  it('stays lost through every attempt to reconnect', async () => {
    await watchFor(3);
    setLink({ kind: 'connecting' });
    expect(notice()).toBeNull();
    setLink({ kind: 'lost', failure, retryInSeconds: 2 });
    const lost = header();
    expect(lost).toMatch(/✖ jump host lost .*○ unknown$/);
    setLink({ kind: 'connecting' });
    expect(header()).toBe(lost);
    expect(notice()).toBe('✖ it is silent');
    expect(selectLinkAnswer(lab.state())).toMatchObject({
      text: 'jump host lost, data 10 s old',
      aside: 'reconnecting',
    });
    setLink({ kind: 'lost', failure, retryInSeconds: null });
    expect(selectLinkAnswer(lab.state())?.text).toBe('jump host lost, data 10 s old: press r to log in');
    setLink({ kind: 'up', roundTripMs: 4000 });
    expect(header()).toMatch(/● healthy$/);
    expect(printed).toHaveLength(2);
  });
});
