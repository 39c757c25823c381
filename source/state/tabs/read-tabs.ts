import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import {
  getReadingDefinition,
  getReadingKey,
  getReadingTerms,
  type ReadingRequest,
} from '../../talosctl/readings/table.ts';
import type { QueueOptions } from '../../talosctl/runner.ts';
import { findUnsupportedError, planReadBatches, readInBatches, toReadResults } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { emptyTabsState, forCurrentBoot, type TabsState, withReadResult } from './tab-store.ts';

export interface ReadTabsOptions {
  readonly queue?: QueueOptions;
  readonly client: Pick<TalosClient, 'read'>;
  readonly readFromNodes: FailoverChannel['readFromNodes'];
  readonly signal: AbortSignal;
  readonly now: () => number;
}

const timeoutFailure: Failure = { kind: 'timeout', message: 'timed out', hint: null };

/**
 * Reads tab readings once from all these nodes, for a command without the UI, and returns them by address. `before` holds
 * earlier readings, because a rate needs two.
 */
export async function readTabs(
  nodes: readonly NodeRecord[],
  readings: readonly ReadingRequest[],
  { client, readFromNodes, signal, now, queue }: ReadTabsOptions,
  before: ReadonlyMap<string, TabsState> = new Map(),
): Promise<ReadonlyMap<string, TabsState>> {
  const states = new Map(nodes.map((node) => [node.address, forCurrentBoot(node, before.get(node.address))]));
  const saveResult = (address: string, wanted: ReadingRequest, result: ReadResult<unknown>, at = now()): void => {
    const state = states.get(address) ?? emptyTabsState;
    states.set(address, withReadResult(state, address, getReadingKey(wanted), result, at));
  };

  async function readRequest(wanted: ReadingRequest): Promise<void> {
    const targets = nodes.filter((node) => {
      const { contact } = node;
      const silent = contact.state === 'answering' ? null : (contact.error ?? timeoutFailure);
      const error = silent ?? findUnsupportedError(node, getReadingDefinition(wanted.reading));
      if (error !== null) saveResult(node.address, wanted, { problem: error });
      return error === null;
    });
    const { timeoutMs } = getReadingTerms(wanted.reading);
    const byAddress = new Map(targets.map((node) => [node.address, node]));
    const receivedAt = new Map<string, number>();
    await readInBatches([...byAddress.keys()], {
      signal,
      plan: (addresses) =>
        planReadBatches(
          wanted,
          addresses.flatMap((address) => byAddress.get(address) ?? []),
        ),
      async read(batch) {
        const options = { signal, timeoutMs, ...queue };
        const reading = await readFromNodes(batch, (some, via) => client.read(wanted, some, via), options);
        for (const [address, at] of reading.receivedAt ?? []) receivedAt.set(address, at);
        return reading;
      },
      save(reading) {
        for (const [address, result] of toReadResults(reading))
          saveResult(address, wanted, result, receivedAt.get(address));
      },
    });
  }

  await Promise.all(readings.map(readRequest));
  return states;
}
