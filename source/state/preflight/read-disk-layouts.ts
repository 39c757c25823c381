import { withResult } from '../../domain/base/freshness.ts';
import { loadingState } from '../../domain/base/loaded.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { toReadResults } from '../batches.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { updateStore } from '../store.ts';
import type { SurveyStore } from './survey-store.ts';

interface DiskLayoutSources {
  readonly client: Pick<TalosClient, 'read'>;
  readonly feed: Pick<FailoverChannel, 'readFromNodes'>;
  readonly surveyStore: SurveyStore;
}

/** Only a reset needs these. No earlier value is kept, because a disk's path can change with every boot. */
export async function readDiskLayouts(
  { client, feed, surveyStore }: DiskLayoutSources,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const unread = Object.fromEntries(addresses.map((address) => [address, loadingState]));
  updateStore(surveyStore, (survey) => ({ ...survey, disks: { ...survey.disks, ...unread } }));
  async function readNode(address: string): Promise<void> {
    const reading = await feed.readFromNodes([address], (nodes, via) => client.read('diskLayout', nodes, via), {
      signal,
    });
    const result = toReadResults(reading).get(address);
    if (!result || signal.aborted) return;
    const layout = withResult(loadingState, result, Date.now(), Object.is);
    updateStore(surveyStore, (survey) => ({ ...survey, disks: { ...survey.disks, [address]: layout } }));
  }
  await Promise.all(addresses.map(readNode));
}
