import { type NodeRecord, nodeName } from '../../../domain/cluster/nodes/node.ts';
import { findFaultSinceCheck } from '../../../domain/run/preflight/since-check.ts';
import type { RunPlanNode } from '../../../domain/run/types.ts';
import { refreshLiveData } from '../../preflight/read-live.ts';
import { selectEtcd, selectNodes } from '../../selectors.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

/** A node that has been quiet for this long is asked again. */
const maxViewAgeMs = 30_000;

/** Remembers the nodes of the last check. The journal does not need them, because a resumed run checks again. */
export function trackCheckedNodes({ cluster, client, feed }: HandlerOptions) {
  const getView = () => ({ nodes: selectNodes(cluster.getState().nodes), etcd: selectEtcd(cluster.getState()) });
  let checked: ReturnType<typeof getView> | undefined;

  function findUnheard(since: number): NodeRecord | undefined {
    const { answeredAt } = cluster.getState();
    return checked?.nodes.find(
      ({ address, contact }) => contact.state === 'answering' && Number(answeredAt[address]) < since,
    );
  }

  /** The live view needs several failures before it calls a node silent. */
  async function findUnnoticedSilence(signal: AbortSignal): Promise<string | null> {
    const since = Date.now() - maxViewAgeMs;
    if (!findUnheard(since)) return null;
    await refreshLiveData({ feed, cluster }, signal);
    const silent = findUnheard(since);
    return silent ? `${nodeName(silent)} changed after the check: not responding` : null;
  }

  return {
    note(): void {
      checked = getView();
    },
    /** Only this node's services are read again. Events and polls keep the rest up to date, unless the computer has slept. */
    async findNewFault({ address }: RunPlanNode, signal: AbortSignal): Promise<string | null> {
      const { values } = await feed.readFromNodes([address], (nodes, via) => client.read('services', nodes, via), {
        signal,
        priority: 'guard',
      });
      feed.note('services', values);
      const silence = await findUnnoticedSilence(signal);
      if (silence !== null || !checked) return silence;
      return findFaultSinceCheck(checked, getView());
    },
  };
}
