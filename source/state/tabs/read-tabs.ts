import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { getPart, getReadingTerms, type PartRequest } from '../../talosctl/readings/table.ts';
import type { QueueOptions } from '../../talosctl/runner.ts';
import { planReadBatches, readInBatches, toReadResults } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import {
  emptyTabsState,
  findUnsupportedError,
  forCurrentBoot,
  getPartKey,
  type TabsState,
  withPartResult,
} from './tab-store.ts';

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
  const saveResult = (address: string, part: PartRequest, result: ReadResult<unknown>): void => {
    const state = states.get(address) ?? emptyTabsState;
    states.set(address, withPartResult(state, address, getPartKey(part), result, now()));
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
    await readInBatches([...byAddress.keys()], {
      signal,
      plan: (addresses) =>
        planReadBatches(
          part,
          addresses.flatMap((address) => byAddress.get(address) ?? []),
        ),
      read: (batch) =>
        readFromNodes(batch, (some, via) => client.read(part, some, via), { signal, timeoutMs, ...queue }),
      save(reading) {
        for (const [address, result] of toReadResults(reading)) saveResult(address, part, result);
      },
    });
  }

  await Promise.all(parts.map(readPart));
  return states;
}
