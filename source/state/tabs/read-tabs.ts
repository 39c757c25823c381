import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { getPart, getPartKey, getReadingTerms, type PartRequest } from '../../talosctl/readings/table.ts';
import type { QueueOptions } from '../../talosctl/runner.ts';
import { findUnsupportedError, planReadBatches, readInBatches, toReadResults } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { emptyTabsState, forCurrentBoot, type TabsState, withPartResult } from './tab-store.ts';

export interface ReadTabsOptions {
  readonly queue?: QueueOptions;
  readonly client: Pick<TalosClient, 'read'>;
  readonly readFromNodes: FailoverChannel['readFromNodes'];
  readonly signal: AbortSignal;
  readonly now: () => number;
}

const timeoutFailure: Failure = { kind: 'timeout', message: 'timed out', hint: null };

/**
 * Reads tab parts once from all these nodes, for a command without the UI, and returns them by address. `before` holds
 * earlier readings, because a rate needs two.
 */
export async function readTabs(
  nodes: readonly NodeRecord[],
  parts: readonly PartRequest[],
  { client, readFromNodes, signal, now, queue }: ReadTabsOptions,
  before: ReadonlyMap<string, TabsState> = new Map(),
): Promise<ReadonlyMap<string, TabsState>> {
  const states = new Map(nodes.map((node) => [node.address, forCurrentBoot(node, before.get(node.address))]));
  const saveResult = (address: string, part: PartRequest, result: ReadResult<unknown>, at = now()): void => {
    const state = states.get(address) ?? emptyTabsState;
    states.set(address, withPartResult(state, address, getPartKey(part), result, at));
  };

  async function readPart(part: PartRequest): Promise<void> {
    const targets = nodes.filter((node) => {
      const { contact } = node;
      const silent = contact.state === 'answering' ? null : (contact.error ?? timeoutFailure);
      const error = silent ?? findUnsupportedError(node, getPart(part.part));
      if (error !== null) saveResult(node.address, part, { problem: error });
      return error === null;
    });
    const { timeoutMs } = getReadingTerms(part.part);
    const byAddress = new Map(targets.map((node) => [node.address, node]));
    const receivedAt = new Map<string, number>();
    await readInBatches([...byAddress.keys()], {
      signal,
      plan: (addresses) =>
        planReadBatches(
          part,
          addresses.flatMap((address) => byAddress.get(address) ?? []),
        ),
      async read(batch) {
        const options = { signal, timeoutMs, ...queue };
        const reading = await readFromNodes(batch, (some, via) => client.read(part, some, via), options);
        for (const [address, at] of reading.receivedAt ?? []) receivedAt.set(address, at);
        return reading;
      },
      save(reading) {
        for (const [address, result] of toReadResults(reading))
          saveResult(address, part, result, receivedAt.get(address));
      },
    });
  }

  await Promise.all(parts.map(readPart));
  return states;
}
