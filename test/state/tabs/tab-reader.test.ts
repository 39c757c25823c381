import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Failure } from '../../../source/domain/base/failure.ts';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { createTabReader, type TabReadRequest } from '../../../source/state/tabs/tab-reader.ts';
import { getStoredReading } from '../../../source/state/tabs/tab-store.ts';
import type { NodeFailure, Reading } from '../../../source/talosctl/reading.ts';
import type { ReadingRequest } from '../../../source/talosctl/readings/table.ts';
import type { StreamResult } from '../../../source/talosctl/runner.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { stubClient } from '../../helpers/stub-client.ts';

const ryzen = '192.168.1.101';
const intel = '192.168.1.102';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
});
afterEach(() => {
  vi.useRealTimers();
});

type Told = { readonly value: unknown } | { readonly error: NodeFailure };

function readingFor(node: string, reported: Told): Reading<unknown> {
  return {
    values: 'value' in reported ? new Map([[node, reported.value]]) : new Map(),
    errors: 'error' in reported ? new Map([[node, reported.error]]) : new Map(),
    endpointFailure: null,
    endpointAnswered: true,
    durationMs: 1,
  };
}

const silent: NodeFailure = {
  kind: 'timeout',
  message: 'no response',
  hint: null,
  connection: true,
  isFromNode: false,
};

/** A reader of which each call is answered as the test says. */
function lab(answer: (part: ReadingRequest, call: number) => Told | Promise<Told>) {
  const calls: string[] = [];
  const follows: string[] = [];
  const streams: { readonly notify: (text: string) => void; readonly end: (end: StreamResult) => void }[] = [];
  const reader = createTabReader({
    cluster: createClusterStore(clusterOf(homelabNodes)),
    client: stubClient(async (part, [node = ''], { signal }) => {
      calls.push([node, part.reading, ...part.args].join(' '));
      const reported = await answer(part, calls.length);
      const cancelled: Failure = { kind: 'cancelled', message: '', hint: null };
      const isOver = signal?.aborted === true;
      return readingFor(node, isOver ? { error: { ...silent, ...cancelled } } : reported);
    }),
    channel: {
      readFromNodes: (nodes, read, { signal }) => read(nodes, { endpoint: ryzen, timeoutMs: 1000, signal }),
      follow: (nodes, { command, signal, onBytes }) => {
        follows.push([...nodes, ...command].join(' '));
        return new Promise((resolve) => {
          signal.addEventListener('abort', () => resolve({ stderr: '', exitCode: null, durationMs: 1, failure: null }));
          streams.push({ notify: (text) => onBytes(Buffer.from(text)), end: resolve });
        });
      },
    },
    now: () => Date.now(),
  });
  const value = () => getLastValue(getStoredReading(reader.store.getState(), 'links').loaded);
  return { reader, calls, follows, streams, value };
}

const links = (address: string = ryzen, everyMs: number | null = 5000): TabReadRequest => ({
  address,
  readings: [{ reading: 'links', args: [] }],
  everyMs,
  shouldDiscard: false,
});

const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);

describe("a tab's data", () => {
  it("is read immediately, and then at the tab's interval", async () => {
    const { reader, calls } = lab(() => ({ value: [] }));
    reader.want(links());
    await pass(0);
    expect(calls).toEqual([`${ryzen} links`]);
    await pass(14_999);
    expect(calls).toHaveLength(3);
    reader.stop();
  });

  it('is read a second time within seconds if it has rates, which need two readings', async () => {
    const { reader, calls } = lab(() => ({ value: [] }));
    reader.want({ ...links(ryzen, 15_000), readings: [{ reading: 'processes', args: [] }] });
    await pass(2000);
    expect(calls).toHaveLength(2);
    await pass(14_999);
    expect(calls).toHaveLength(2);
    reader.stop();
  });

  it('is not read while the tab is hidden, or reread for a duplicate request', async () => {
    const { reader, calls, value } = lab(() => ({ value: ['one'] }));
    reader.want(links());
    await pass(0);
    reader.want(links());
    await pass(0);
    expect(calls).toHaveLength(1);
    reader.want(null);
    await pass(600_000);
    expect(calls).toHaveLength(1);
    // What was read stays, for whoever comes back.
    expect(value()).toEqual(['one']);
    reader.want(links());
    await pass(0);
    expect(calls).toHaveLength(2);
    reader.stop();
    await pass(600_000);
    expect(calls).toHaveLength(2);
  });

  it('is read only on demand if the tab has no interval', async () => {
    const { reader, calls } = lab(() => ({ value: [] }));
    reader.want(links(ryzen, null));
    await pass(600_000);
    expect(calls).toHaveLength(1);
    reader.again();
    await pass(600_000);
    expect(calls).toHaveLength(2);
    reader.stop();
  });

  it('is cleared when the node changes, and late responses are ignored', async () => {
    const { promise, resolve } = Promise.withResolvers<Told>();
    const { reader, value } = lab((_, call) => (call === 1 ? promise : { value: ['of intel'] }));
    reader.want(links());
    await pass(0);
    reader.want(links(intel));
    resolve({ value: ['of ryzen'] });
    await pass(0);
    expect(reader.store.getState().address).toBe(intel);
    expect(value()).toEqual(['of intel']);
    reader.stop();
  });

  it('is kept as stale after an error, and an unresponsive node is polled less often', async () => {
    const { reader, calls, value } = lab((_, call) => (call === 1 ? { value: ['one'] } : { error: silent }));
    reader.want(links());
    await pass(5000);
    const { loaded, at } = getStoredReading(reader.store.getState(), 'links');
    expect(loaded).toMatchObject({ status: 'stale', error: { kind: 'timeout' } });
    expect([value(), at]).toEqual([['one'], Date.now() - 5000]);
    await pass(29_999);
    expect(calls).toHaveLength(2);
    await pass(1);
    expect(calls).toHaveLength(3);
    reader.stop();
  });

  it('keeps the previous response, to calculate rates', async () => {
    const { reader } = lab((_, call) => ({ value: [`answer ${call}`] }));
    reader.want(links());
    await pass(0);
    expect(getStoredReading(reader.store.getState(), 'links').previous).toBeNull();
    await pass(5000);
    const { loaded, previous, at } = getStoredReading(reader.store.getState(), 'links');
    expect(getLastValue(loaded)).toEqual(['answer 2']);
    expect(previous).toEqual({ value: ['answer 1'], at: (at ?? 0) - 5000 });
    reader.stop();
  });

  it('is not reread while still fresh, except manually or after an error', async () => {
    const parts: readonly ReadingRequest[] = [
      { reading: 'links', args: [] },
      { reading: 'timeStatus', args: [] },
    ];
    let isBroken = false;
    const { reader, calls } = lab(({ reading }) =>
      isBroken && reading === 'timeStatus' ? { error: { ...silent, isFromNode: true } } : { value: [reading] },
    );
    const asked = () => calls.filter((call) => call.endsWith('timeStatus')).length;
    reader.want({ ...links(), readings: parts });
    await pass(59_999);
    expect([calls.length, asked()]).toEqual([13, 1]);
    // Whoever comes back to the tab meanwhile has it still.
    reader.want(null);
    reader.want({ ...links(), readings: parts });
    await pass(0);
    expect(asked()).toBe(1);
    isBroken = true;
    reader.again();
    await pass(0);
    expect(asked()).toBe(2);
    await pass(10_000);
    expect(asked()).toBe(4);
    reader.stop();
  });

  it('is discarded when the tab closes if it contains secrets', async () => {
    const { reader, value } = lab(() => ({ value: ['secret'] }));
    reader.want({ ...links(), shouldDiscard: true });
    await pass(0);
    expect(value()).toEqual(['secret']);
    reader.want(null);
    expect(reader.store.getState().readings).toEqual({});
  });

  it('is limited to 400 cached readings', async () => {
    const { reader } = lab(() => ({ value: [] }));
    for (let at = 0; at < 1000; at += 100) {
      const parts = Array.from(
        { length: 100 },
        (_, index): ReadingRequest => ({
          reading: 'links',
          args: [String(at + index)],
        }),
      );
      reader.want({ ...links(), readings: parts });
      await pass(0);
      await pass(0);
    }
    expect(Object.keys(reader.store.getState().readings).length).toBeLessThanOrEqual(400);
    reader.stop();
  });
});
