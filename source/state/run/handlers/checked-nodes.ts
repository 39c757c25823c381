import type { NodeRecord } from '../../../domain/cluster/nodes/node.ts';
import { findFaultSinceCheck } from '../../../domain/run/recheck/since-check.ts';
import type { RunPlanNode } from '../../../domain/run/types.ts';
import { selectNodes } from '../../selectors.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

/** Remembers the nodes of the last check. The journal does not need them, because a resumed run checks again. */
export function trackCheckedNodes({ cluster, client, feed }: HandlerOptions) {
  const getNodes = () => selectNodes(cluster.getState().nodes);
  let checked: readonly NodeRecord[] = [];
  return {
    note(): void {
      checked = getNodes();
    },
    /** Only this node's services are read again. Events and polls keep the rest up to date. */
    async findNewFault({ address }: RunPlanNode, signal: AbortSignal): Promise<string | null> {
      const { values } = await feed.readFromNodes([address], (nodes, via) => client.read('services', nodes, via), {
        signal,
        priority: 'guard',
      });
      feed.note('services', values);
      return findFaultSinceCheck(checked, getNodes());
    },
  };
}
