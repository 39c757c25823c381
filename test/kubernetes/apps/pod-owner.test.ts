import { expect, it } from 'vitest';
import { getPodWorkload } from '../../../source/kubernetes/apps/pod-owner.ts';

const labels = { 'pod-template-hash': '5d8f' };
const owner = (kind: string, name: string, controller = true) => ({ kind, name, controller });

it.each([
  ['Deployment apps/web', { labels, ownerReferences: [owner('ReplicaSet', 'web-5d8f')] }],
  ['ReplicaSet apps/web', { labels, ownerReferences: [owner('ReplicaSet', 'web')] }],
  ['Rollout apps/web-5d8f', { labels, ownerReferences: [owner('Rollout', 'web-5d8f')] }],
  [
    'Deployment apps/web',
    {
      annotations: { 'talos-tui/pod-template-hash': '5d8f' },
      ownerReferences: [owner('ConfigMap', 'notes', false), owner('Deployment', 'web', false)],
    },
  ],
  [null, { ownerReferences: [owner('Deployment', 'web', false)] }],
])('names %s as the owner of a pod (%#)', (key, metadata) => {
  expect(getPodWorkload({ namespace: 'apps', ...metadata })?.key ?? null).toBe(key);
});
