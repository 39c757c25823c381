import { expect, it } from 'vitest';
import { createTalosClient } from '../../source/talosctl/client.ts';
import type { ReadingRequest } from '../../source/talosctl/readings/table.ts';
import { maxOutputChars, outputLimitFailure } from '../../source/talosctl/runner.ts';
import { answer, expectCalls } from '../helpers/fake-runner.ts';

const mebibyte = 1024 * 1024;
const via = { endpoint: '10.0.0.1', timeoutMs: 25_000 };
const listNodes = (count: number) => Array.from({ length: count }, (_, index) => `10.0.0.${index + 1}`);

/** A talosctl whose response is as long as its nodes' together, and is cut off at the limit. */
function openClient(getChars: (node: string) => number, print: (nodes: readonly string[]) => string = () => '') {
  const calls: { nodes: readonly string[]; hasOverflowed: boolean }[] = [];
  const client = createTalosClient(
    {
      ...expectCalls([]),
      async run({ nodes }) {
        const chars = nodes.reduce((sum, node) => sum + getChars(node), 0);
        const hasOverflowed = chars > maxOutputChars.stdout;
        calls.push({ nodes, hasOverflowed });
        if (hasOverflowed) return answer({ stdout: print(nodes), exitCode: null, failure: outputLimitFailure });
        return answer({ stdout: `${print(nodes).padEnd(chars)}\n` });
      },
    },
    { programVersion: () => 'v1.13.9' },
  );
  async function read(request: ReadingRequest, nodes: readonly string[]) {
    const reading = await client.read(request, nodes, via);
    const own = calls.splice(0);
    return { ...reading, calls: own, overflows: own.filter(({ hasOverflowed }) => hasOverflowed) };
  }
  return read;
}

const mounts: ReadingRequest = { reading: 'mounts', args: [] };
const printLogs = (nodes: readonly string[]) => nodes.map((node) => `${node}: a line`).join('\n');

it.each<[ReadingRequest, typeof printLogs?]>([
  [mounts],
  [{ reading: 'processes', args: [] }],
  [{ reading: 'pods', args: [] }],
  [{ reading: 'probes', args: [] }],
  [{ reading: 'serviceLog', args: ['kubelet'] }, printLogs],
])('splits %j after one overflow, and does not overflow again', async (request, print = undefined) => {
  const read = openClient(() => mebibyte / 2, print);
  const nodes = listNodes(24);
  const first = await read(request, nodes);
  expect(first.values.size).toBe(24);
  expect(first.overflows).toHaveLength(1);
  const second = await read(request, nodes);
  expect(second.values.size).toBe(24);
  expect(second.overflows).toEqual([]);
  expect(second.calls.length).toBeLessThanOrEqual(4);
});

it('expects new nodes to print as much as those that it has read', async () => {
  const read = openClient(() => mebibyte);
  await read(mounts, listNodes(2));
  expect((await read(mounts, listNodes(12))).overflows).toEqual([]);
});

it('fails only the node whose response is too large, and reads it alone until that is over', async () => {
  const flooded = '10.0.0.13';
  let floodChars = 9 * mebibyte;
  const read = openClient((node) => (node === flooded ? floodChars : 1000), printLogs);
  const log: ReadingRequest = { reading: 'serviceLog', args: ['kubelet'] };
  const nodes = listNodes(24);
  const first = await read(log, nodes);
  expect([...first.errors.keys()]).toEqual([flooded]);
  expect(first.errors.get(flooded)?.kind).toBe('output-limit');
  expect(first.values.size).toBe(23);
  expect((await read(log, nodes)).overflows.map((call) => call.nodes)).toEqual([[flooded]]);

  floodChars = 1000;
  expect((await read(log, nodes)).errors.size).toBe(0);
  expect((await read(log, nodes)).calls).toHaveLength(1);
});
