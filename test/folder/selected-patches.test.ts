import { expect, it } from 'vitest';
import { getConfigFacts } from '../../source/domain/drift/configuration-facts.ts';
import { withSelectors } from '../../source/folder/selected-patches.ts';

const machine = (address: string, hostname: string, pool?: string) =>
  ({ address, hostname, role: 'worker', labels: pool === undefined ? undefined : { pool } }) as const;
const nodes = [
  machine('10.0.0.1', 'node1.gpu.example', 'gpu'),
  machine('10.0.0.2', 'node1.storage.example', 'storage'),
  machine('10.0.0.3', 'new'),
];
const entries = nodes.map(({ address }) => ({
  ...getConfigFacts([]),
  file: 'a.yaml',
  documents: [],
  addresses: [address],
}));

async function read(words: readonly string[]) {
  const answers = withSelectors({ read: async () => ({ 'gpu.yaml': words }), keep: async () => '' });
  const cluster = { nodes, refreshed: 0, readConfig: async () => ({ problem: '' }), readLabels: async () => nodes };
  const expanded = await answers.read('', cluster, new AbortController().signal);
  return {
    names: expanded['gpu.yaml'],
    reasons: answers.markUnlabelled(entries).map(({ missing }) => missing?.reason),
  };
}

it('a selector gives names that fit no other machine, and leaves one with unknown labels undecided', async () => {
  expect(await read(['pool=gpu'])).toEqual({
    names: ['node1.gpu.example'],
    reasons: [undefined, undefined, 'the labels of new are unknown, so gpu.yaml may or may not be for it'],
  });
});

it.each([[['pool=gpu', 'new']], [['node1.gpu.example']]])('%j needs no labels of that machine', async (words) => {
  expect((await read(words)).reasons).toEqual([undefined, undefined, undefined]);
});
