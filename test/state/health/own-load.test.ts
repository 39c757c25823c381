import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { DiagnosedNode } from '../../../source/domain/doctor/diagnosed-node.ts';
import { checkClusterAccess } from '../../../source/domain/doctor/machine/access.ts';
import { outwaitHealthTimeouts } from '../../../source/state/health/outwait-timeouts.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { startWatchdog } from '../../../source/talosctl/child-process.ts';
import { toTerminationFailure } from '../../../source/talosctl/runner.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const kubelet = (message: string) =>
  ({
    id: 'kubelet',
    state: 'Running',
    health: message.includes('failed') ? 'Fail' : 'OK',
    message,
    changedAt: readAt,
  }) as const;
const timedOut = 'Health check failed: context deadline exceeded';

it.each([
  ['a timeout that passes', timedOut, 'Health check successful', 1],
  ['a timeout that stays', timedOut, timedOut, 3],
  ['a real failure', 'Health check failed: connection refused', '', 0],
])('a command rereads services after a pause only for timeouts: %s', async (_, first, later, reads) => {
  const getCluster = (message: string) => clusterOf([homelabNode('ryzen', { services: [kubelet(message)] })]);
  const store = createClusterStore(getCluster(first));
  const feed = {
    readFromNodes: vi.fn(async () => ({ values: new Map() }) as never),
    note: () => store.setState(getCluster(later)),
  };
  const done = outwaitHealthTimeouts({ store, feed, client: { read: vi.fn() } });
  await vi.advanceTimersByTimeAsync(5000);
  expect(feed.readFromNodes).not.toHaveBeenCalled();
  await vi.runAllTimersAsync();
  await done;
  expect(feed.readFromNodes).toHaveBeenCalledTimes(reads);
});

it.each([
  [20_000, 'this computer is too busy'],
  [100, 'no machine responds'],
])('if talosctl waited %i ms for a processor, the doctor says "%s"', async (starvedMs, text) => {
  const watchdog = startWatchdog({ end() {} } as never, 5000, new AbortController().signal, () => starvedMs);
  await vi.runAllTimersAsync();
  const contact = { ...failingContact(3), error: toTerminationFailure(watchdog.ending() ?? 'cancelled', 5000) };
  const nodes = homelabNodes.map((node) => ({ node: { ...node, contact } }) as DiagnosedNode);
  const { findings } = checkClusterAccess({ now: readAt, accessFailure: null, certificateNotAfter: null }, nodes);
  expect(findings[0]?.text).toContain(text);
});
