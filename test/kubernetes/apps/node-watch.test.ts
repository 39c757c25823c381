import { expect, it } from 'vitest';
import { createNodeWatch } from '../../../source/kubernetes/apps/node-watch.ts';
import type { KubernetesClient } from '../../../source/kubernetes/client/api.ts';

const node = (status: string, minute: number) => ({
  metadata: { name: 'intel', resourceVersion: String(minute) },
  status: { conditions: [{ type: 'DiskPressure', status, lastHeartbeatTime: `2026-01-01T00:0${minute}:00Z` }] },
});

it('reports a new Node, its conditions and its removal, but no heartbeat', async () => {
  const { reflector, takeIfChanged } = createNodeWatch(() => undefined);
  async function deliver(...items: readonly object[]) {
    const api: Partial<KubernetesClient> = { now: Date.now, text: async () => JSON.stringify({ items }) };
    await reflector.list(api as KubernetesClient);
    return takeIfChanged();
  }
  expect(await deliver(node('False', 1))).toMatchObject([{ name: 'intel' }]);
  expect(await deliver(node('False', 2))).toBeUndefined();
  expect(await deliver(node('True', 3))).toMatchObject([{ problems: [{ type: 'DiskPressure' }] }]);
  expect(await deliver()).toEqual([]);
});
