import { expect, it } from 'vitest';
import type { Reader, Reading } from '../../source/talosctl/reading.ts';
import { readFromTable } from '../../source/talosctl/readings/table.ts';

it('makes each node ask only the time server that it uses', async () => {
  const servers: Readonly<Record<string, readonly string[]>> = {
    a: ['10.0.0.1'],
    b: ['time.cloudflare.com'],
  };
  const calls: string[] = [];
  async function read<T>({ command }: Reader<T>, asked: readonly string[]): Promise<Reading<T>> {
    calls.push(`${command.join(' ')} -n ${asked.join()}`);
    const values = new Map(asked.map((node) => [node, servers[node] as T]));
    return { values, errors: new Map(), endpointFailure: null, endpointAnswered: true, durationMs: 0 };
  }
  const via = { endpoint: 'a', timeoutMs: 1000, signal: new AbortController().signal };
  await readFromTable(read, { reading: 'timeCheck', args: [] }, ['a', 'b'], via);
  expect(calls).toEqual(['get timeservers -o json -n a,b', 'time --check=10.0.0.1 -n a', 'time -n b']);
});
