import { describe, expect, it, vi } from 'vitest';
import { createLogArchive } from '../../../source/domain/logs/archive.ts';
import { createKernelLogSource, createServiceLogSource } from '../../../source/domain/logs/source.ts';
import type { FailoverChannel } from '../../../source/state/feed/feed.ts';
import { createEarlierLines } from '../../../source/state/logs/earlier-lines.ts';
import { ended, shownOf } from '../../helpers/log-lab.ts';
import { appendLines } from '../../helpers/log-lines.ts';

const kubelet = createServiceLogSource('10.0.0.1', 'kubelet');
const memoryBytes = 100_000;

function open(shown: Iterable<string>, onNode: Iterable<string>, source = kubelet) {
  const archive = createLogArchive(memoryBytes);
  appendLines(archive, source, [...shown]);
  const follow = vi.fn<FailoverChannel['follow']>(async (_, { onBytes }) => {
    for (const line of onNode) onBytes(Buffer.from(`10.0.0.1: ${line}\n`));
    return ended('', 0);
  });
  const earlier = createEarlierLines({ archive, follow, tailLines: 3 }, () => {});
  return { archive, follow, ...earlier, lines: () => shownOf(archive, source) };
}

describe('earlier lines', () => {
  it.each([
    ['that has grown since', 'cde', 'abcdefg', 'abcde'],
    ['that repeats itself', 'xxx', 'axxxxx', 'axxxxx'],
    ['that is already whole', 'abc', 'abc', 'abc'],
    ['that has restarted', 'cde', 'uvwxyz', 'cde'],
  ])('join a log %s, once', async (_, shown, onNode, expected) => {
    const { load, lines } = open(shown, onNode);
    await load();
    expect(lines()).toEqual([...expected]);
    expect(load({ shouldRetry: true })).toBeNull();
  });

  it('are not requested for a short log or the kernel log', () => {
    expect(open('ab', 'ab').load()).toBeNull();
    expect(open('abc', 'abc', createKernelLogSource('10.0.0.1')).load()).toBeNull();
  });

  it('stay within the memory limit, without a gap', async () => {
    const all = Array.from({ length: 10_000 }, (_, index) => `line ${index}`);
    const { load, lines, archive } = open(all.slice(-3), all);
    await load();
    expect(lines().length).toBeGreaterThan(1000);
    expect(lines()).toEqual(all.slice(archive.open(kubelet).dropped));
    expect(archive.open(kubelet).bytes).toBeLessThanOrEqual(memoryBytes);
  });

  it('report a failed read, and repeat it only on request', async () => {
    const { load, lines, follow, getStatus } = open('cde', 'abcde');
    follow.mockResolvedValueOnce(ended());
    await load();
    expect([getStatus(), load()]).toEqual(['unread', null]);
    await load({ shouldRetry: true });
    expect([getStatus(), lines().join('')]).toEqual([undefined, 'abcde']);
  });

  it('are no longer read once the log is closed', async () => {
    const { load, archive, follow, forgetClosedLogs, getStatus } = open('cde', '');
    follow.mockImplementation(() => new Promise(() => {}));
    const loading = load();
    await vi.waitFor(() => expect(follow).toHaveBeenCalled());
    archive.close(kubelet);
    forgetClosedLogs();
    await loading;
    expect(getStatus()).toBeUndefined();
  });
});
