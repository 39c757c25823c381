import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { StreamRequest } from '../../../source/state/reader/channel.ts';
import { detectRespondingNodes } from '../../../source/state/reader/roll-call.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());
const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

const eventOf = (node: string) =>
  `${node}   dc0epd1ksduesmerp3sg   talos/runtime/machine.MachineStatusEvent\n          RUNNING   ready: true\n`;

function listen(nodes: readonly string[]) {
  const reported: unknown[] = [];
  let stream: StreamRequest | undefined;
  let end = () => {};
  const ended = detectRespondingNodes(
    {
      follow: (_, opened) =>
        new Promise((resolve) => {
          stream = opened;
          end = () => resolve({ stderr: '', exitCode: 0, durationMs: 0, failure: null });
          opened.signal.addEventListener('abort', end);
        }),
    },
    nodes,
    { onFirst: (ms) => reported.push(ms), onUp: (up) => reported.push([...up]), timeoutMs: 1500 },
  ).then(() => reported.push('end'));
  const speak = (text: string) => stream?.onBytes(Buffer.from(text));
  return { told: reported, ended, speak, end: () => end() };
}

describe('detecting live nodes from the event stream', () => {
  it('reports each node once its event arrives, and batches those that arrive together', async () => {
    const { told: reported, speak } = listen(['a', 'b', 'c']);
    await pass(300);
    speak(eventOf('b') + eventOf('a').slice(0, 20));
    speak(eventOf('a').slice(20));
    expect(reported).toEqual([300]);
    await pass(100);
    expect(reported).toEqual([300, ['b', 'a']]);
    // A second event of one, and one of nobody who was asked.
    speak(eventOf('a') + eventOf('x') + eventOf('c'));
    await pass(0);
    expect(reported).toEqual([300, ['b', 'a'], ['c'], 'end']);
  });

  it('gives up on silent nodes 1.5 s after the last event, but waits longer for the first event', async () => {
    const { told: reported, speak } = listen(['a', 'b']);
    await pass(2900);
    speak(eventOf('a'));
    await pass(1499);
    expect(reported).toEqual([2900, ['a']]);
    await pass(1);
    expect(reported).toEqual([2900, ['a'], 'end']);
  });

  it('attributes an event without a node to the only requested node', async () => {
    const { told: reported, speak } = listen(['a']);
    speak(eventOf('').trimStart());
    await pass(0);
    expect(reported).toEqual([0, ['a'], 'end']);
  });

  it('reports no node if the stream fails', async () => {
    const { told: reported, end } = listen(['a', 'b']);
    end();
    await pass(0);
    expect(reported).toEqual(['end']);
  });
});
