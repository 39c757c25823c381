import { expect, it } from 'vitest';
import { createClusterStore } from '../../../source/state/store.ts';
import { createTabReader } from '../../../source/state/tabs/tab-reader.ts';
import type { Reading } from '../../../source/talosctl/reading.ts';
import { getReadingCommand } from '../../../source/talosctl/readings/table.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { stubClient } from '../../helpers/stub-client.ts';

const ryzen = '192.168.1.101';

it('adjusts the depth of talosctl usage so that every path shows the same number of levels', () => {
  expect(getReadingCommand({ reading: 'usage', args: ['/var'] })).toEqual(['usage', '-d', '4', '/var']);
  expect(getReadingCommand({ reading: 'usage', args: ['/'] })).toEqual(['usage', '-d', '3', '/']);
});

it('a slow read has its own timeout, and is not repeated when its tab is reopened', async () => {
  const asked: string[] = [];
  const answer: Reading<unknown> = {
    values: new Map([[ryzen, {}]]),
    errors: new Map(),
    endpointFailure: null,
    endpointAnswered: true,
    durationMs: 1,
  };
  const reader = createTabReader({
    cluster: createClusterStore(clusterOf(homelabNodes)),
    client: stubClient(async ({ reading }, _, { timeoutMs }) => {
      asked.push(`${reading} ${timeoutMs}`);
      return answer;
    }),
    channel: {
      readFromNodes: (nodes, read, { signal, timeoutMs = 25_000 }) =>
        read(nodes, { endpoint: ryzen, timeoutMs, signal }),
      follow: () => Promise.reject(new Error('nothing is followed')),
    },
    now: () => 0,
  });
  const parts = (['usage', 'list'] as const).map((reading) => ({ reading, args: ['/var'] }));
  const look = async (): Promise<void> => {
    reader.want({ address: ryzen, readings: parts, everyMs: null, shouldDiscard: false });
    await new Promise((resolve) => setImmediate(resolve));
    await new Promise((resolve) => setImmediate(resolve));
  };
  await look();
  expect(asked).toEqual(['usage 900000', 'list 25000']);
  reader.want(null);
  await look();
  expect(asked.slice(2)).toEqual(['list 25000']);
  reader.stop();
});
