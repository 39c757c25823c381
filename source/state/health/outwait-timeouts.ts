import { getLastList, getLastValue } from '../../domain/base/loaded.ts';
import { isUpAndRunning, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import {
  hasHealthCheckTimedOut,
  isConditionFlapping,
  listConditionSubjects,
} from '../../domain/cluster/status/flaps.ts';
import { isServiceDown } from '../../domain/cluster/status/health.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import { abortableDelay } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

/** Talos repeats a health check every 5 s. */
const quietMs = 6000;
const maxRounds = 3;

/** Names what may only be a health check that has timed out, by the reading that shows it. */
const listSuspects = {
  services: ({ facts }: NodeRecord) =>
    getLastList(facts.services)
      .filter(hasHealthCheckTimedOut)
      .map(({ id }) => id),
  machineStatus: (node: NodeRecord) =>
    (getLastValue(node.facts.machineStatus)?.unmetConditions ?? [])
      .filter((condition) => condition.name === 'services' && isConditionFlapping(condition, node))
      .flatMap(listConditionSubjects)
      .filter(
        (id) =>
          !getLastList(node.facts.services).some(
            (service) => service.id === id && isServiceDown(service) && !hasHealthCheckTimedOut(service),
          ),
      ),
};

interface QuietWaitOptions {
  readonly store: ClusterStore;
  readonly client: Pick<TalosClient, 'read'>;
  readonly feed: Pick<ClusterFeed, 'readFromNodes' | 'note'>;
}

/**
 * A command's burst of reads can make a slow node's health checks time out. This leaves such nodes alone until Talos
 * has checked again, and rereads them. Whatever still fails then is not our doing.
 */
export async function outwaitHealthTimeouts({ store, client, feed }: QuietWaitOptions): Promise<void> {
  const { signal } = new AbortController();
  const facts = ['services', 'machineStatus'] as const;
  const listNodes = (fact: (typeof facts)[number]): readonly string[] =>
    selectNodes(store.getState().nodes)
      .filter((node) => isUpAndRunning(node) && listSuspects[fact](node).length > 0)
      .map(({ address }) => address);
  for (let round = 0; round < maxRounds && facts.some((fact) => listNodes(fact).length > 0); round++) {
    await abortableDelay(quietMs);
    for (const fact of facts) {
      if (listNodes(fact).length === 0) continue;
      const { values } = await feed.readFromNodes(listNodes(fact), (nodes, via) => client.read(fact, nodes, via), {
        signal,
      });
      feed.note(fact, values);
    }
  }
}
