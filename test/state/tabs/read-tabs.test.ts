import { expect, it } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { readTabs } from '../../../source/state/tabs/read-tabs.ts';
import type { ReadingRequest } from '../../../source/talosctl/readings/table.ts';
import { toTerminationFailure } from '../../../source/talosctl/runner.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { makeNode } from '../../helpers/nodes.ts';
import { stubClient } from '../../helpers/stub-client.ts';

function timeOutAfter(count: number, asked: readonly string[]) {
  const error = { ...toTerminationFailure('timeout', 1000), connection: true, isFromNode: false };
  return {
    values: new Map(asked.slice(0, count).map((address) => [address, []])),
    errors: new Map(asked.slice(count).map((address) => [address, error])),
  };
}

/** Which nodes are named by each call. */
async function callsFor(
  part: ReadingRequest,
  nodes: readonly NodeRecord[] = homelabNodes,
  inTime = 1000,
): Promise<readonly (readonly string[])[]> {
  const calls: (readonly string[])[] = [];
  await readTabs(nodes, [part], {
    client: stubClient(async (_, asked) => {
      calls.push(asked);
      return {
        ...timeOutAfter(inTime, asked),
        endpointFailure: null,
        endpointAnswered: true,
        durationMs: 1,
      };
    }),
    readFromNodes: (nodes, read, { signal, timeoutMs = 25_000 }) =>
      read(nodes, { endpoint: '192.168.1.101', timeoutMs, signal }),
    signal: new AbortController().signal,
    now: () => 0,
  });
  return calls;
}

it('reads resources from all nodes in one call, and a file with one call per node', async () => {
  const all = homelabNodes.map(({ address }) => address);
  const each = all.map((address) => [address]);
  expect(await callsFor({ reading: 'resourceTable', args: ['members'] })).toEqual([all]);
  expect(await callsFor({ reading: 'resource', args: ['members', 'ryzen'] })).toEqual([all]);
  expect(await callsFor({ reading: 'machineConfiguration', args: [] })).toEqual([all]);
  expect(await callsFor({ reading: 'loadAverage', args: [] })).toEqual(each);
});

it('reads many nodes with few calls, because each costs a process', async () => {
  const fleet = Array.from({ length: 303 }, (_, at) => makeNode(`10.0.${at >> 8}.${at & 255}`));
  const sizes = async (part: ReadingRequest) => (await callsFor(part, fleet)).map(({ length }) => length);
  expect(await sizes({ reading: 'volumes', args: [] })).toEqual([101, 101, 101]);
  expect(await sizes({ reading: 'mounts', args: [] })).toEqual([303]);
});

it('retries nodes that a timed-out call did not reach, as long as others respond', async () => {
  const fleet = Array.from({ length: 60 }, (_, at) => makeNode(`10.0.0.${at}`));
  const calls = await callsFor({ reading: 'volumes', args: [] }, fleet, 20);
  expect(calls.map(({ length }) => length).toSorted()).toEqual([10, 25, 25, 5, 5]);
  expect(new Set(calls.flat()).size).toBe(60);
});

it('reads every node except the hanging one, whatever its position in the list', async () => {
  const fleet = Array.from({ length: 60 }, (_, at) => makeNode(`10.0.0.${at}`));
  for (const reading of ['volumes', 'mounts'] as const) {
    for (const hanging of ['10.0.0.0', '10.0.0.17', '10.0.0.59']) {
      const reported = await readTabs(fleet, [{ reading, args: [] }], {
        client: stubClient(async (_, asked) => ({
          // `get` asks one after another, all other commands wait for the slowest node.
          ...timeOutAfter(asked.includes(hanging) ? (reading === 'volumes' ? asked.indexOf(hanging) : 0) : 60, asked),
          endpointFailure: null,
          endpointAnswered: true,
          durationMs: 1,
        })),
        readFromNodes: (nodes, read, { signal }) => read(nodes, { endpoint: '10.0.0.1', timeoutMs: 1, signal }),
        signal: new AbortController().signal,
        now: () => 0,
      });
      const unread = [...reported].filter(([, { readings }]) =>
        Object.values(readings).some(({ loaded }) => loaded.status !== 'ok'),
      );
      expect(unread.map(([address]) => address)).toEqual([hanging]);
    }
  }
});
