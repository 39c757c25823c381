import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import type { CallResult } from '../../../source/talosctl/runner.ts';
import { type FeedLab, type FeedLabOptions, startLab } from '../../helpers/feed-lab.ts';

let lab: FeedLab;
beforeEach(() => vi.useFakeTimers({ now: Date.parse('2026-11-23T05:00:00Z') }));
afterEach(() => {
  lab.feed.stop();
  vi.useRealTimers();
});

const never = new AbortController().signal;
const ryzen = '192.168.1.101';
const intel = '192.168.1.102';
const m1mac = '192.168.1.103';

async function begin(options: FeedLabOptions = {}): Promise<void> {
  lab = startLab(options);
  await vi.advanceTimersByTimeAsync(10_000);
}

/** How long it took, in ms. */
async function readNow(longest = 60_000): Promise<number | null> {
  const at = Date.now();
  let end: number | null = null;
  void lab.feed.readNow(never).then(() => {
    end = Date.now();
  });
  await vi.advanceTimersByTimeAsync(longest);
  return end === null ? null : end - at;
}

describe('readNow', () => {
  it('makes a fresh read of every fact that can change, from all nodes', async () => {
    await begin();
    const at = Date.now();
    const took = await readNow(1000);
    expect(took).not.toBeNull();
    const calls = lab.runner.calls.filter((call) => call.at >= at && call.at <= at + (took ?? 0));
    for (const words of ['get machinestatus', 'version', 'service', 'get nodestatus', 'etcd status']) {
      expect(
        calls.some(({ text }) => text.startsWith(words) && [ryzen, intel, m1mac].every((node) => text.includes(node))),
        words,
      ).toBe(true);
    }
    for (const words of ['get members', 'etcd members']) {
      expect(
        calls.some(({ text }) => text.startsWith(words)),
        words,
      ).toBe(true);
    }
  });

  it('stores a change that happened a moment ago', async () => {
    await begin();
    lab.runner.fault({ name: 'cordoned', node: intel });
    const work = lab.feed.readNow(never);
    await vi.advanceTimersByTimeAsync(1000);
    await work;
    expect(getLastValue(lab.node(intel).facts.kubernetes)?.cordoned).toBe(true);
  });

  it('marks a node that goes down as unresponsive after two attempts', async () => {
    await begin();
    lab.runner.fault({ name: 'node-down', node: m1mac });
    expect(await readNow()).toBeLessThan(20_000);
    expect(lab.node(m1mac).contact.failures).toBeGreaterThanOrEqual(2);
  });

  it('retries an unresponsive node, and reads it if it is back', async () => {
    await begin({ faults: [{ name: 'node-down', node: m1mac }] });
    await vi.advanceTimersByTimeAsync(600_000);
    expect(lab.node(m1mac).contact.failures).toBeGreaterThan(2);
    lab.runner.clear();
    const work = lab.feed.readNow(never);
    await vi.advanceTimersByTimeAsync(1500);
    await work;
    expect(lab.node(m1mac).contact.state).toBe('answering');
    expect(lab.node(m1mac).facts.version.status).toBe('ok');
  });

  it('finishes even if no node responds', async () => {
    await begin();
    for (const node of [ryzen, intel, m1mac]) lab.runner.fault({ name: 'node-down', node });
    expect(await readNow()).not.toBeNull();
  });

  it('returns immediately when aborted', async () => {
    let isHung = false;
    await begin({
      intercept: (call, answer) =>
        isHung && call.command[0] === 'service' ? new Promise<CallResult>(() => {}) : answer(),
    });
    isHung = true;
    const abort = new AbortController();
    const work = lab.feed.readNow(abort.signal);
    await vi.advanceTimersByTimeAsync(5000);
    abort.abort();
    expect(await work).toBeUndefined();
  });
});

it('stores a status read by another component, and rereads the node if it shows a reboot', async () => {
  await begin();
  const before = getLastValue(lab.node(intel).facts.machineStatus);
  if (!before) throw new Error('not read');
  const callsOf = () => lab.runner.calls.filter(({ text }) => text.startsWith('get hostname')).length;
  const calls = callsOf();
  lab.feed.note('machineStatus', new Map([[intel, { ...before, bootMarker: 'another' }]]));
  expect(getLastValue(lab.node(intel).facts.machineStatus)?.bootMarker).toBe('another');
  await vi.advanceTimersByTimeAsync(5000);
  expect(callsOf()).toBeGreaterThan(calls);
});

it('does not wait for an etcd without data, which blocks `etcd status` and `etcd members`', async () => {
  await begin({
    faults: [{ name: 'quorum-lost', node: null }],
    async intercept(call, answer) {
      const isBlocked = /\betcd\b/.test(JSON.stringify(call)) && /\.10[23]\b/.test(JSON.stringify(call.nodes));
      if (isBlocked) await new Promise((resolve) => setTimeout(resolve, 30_000));
      return answer();
    },
  });
  expect(await readNow()).toBeLessThan(2000);
});
