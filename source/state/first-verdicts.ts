import type { NodeRecord } from '../domain/cluster/nodes/node.ts';
import { countNodeServices } from '../domain/cluster/status/health.ts';
import { waitForState } from './pause.ts';
import { selectNodes, selectOwnVerdict } from './selectors.ts';
import type { ClusterStore } from './store.ts';

/** A slow node must not delay the screen. */
const maxWaitMs = 100;

const isJudged = (node: NodeRecord): boolean =>
  node.facts.services.status === 'ok' && selectOwnVerdict(node).health !== 'unknown';

/** Returns what the first responses prove, to be shown while the screen's code loads. */
export async function awaitFirstVerdicts(store: ClusterStore) {
  await waitForState(store, ({ nodes }) => selectNodes(nodes).every(isJudged), AbortSignal.timeout(maxWaitMs));
  return new Map(
    selectNodes(store.getState().nodes)
      .filter(isJudged)
      .map((node) => {
        const { health, reasons } = selectOwnVerdict(node);
        const { up, total } = countNodeServices(node);
        return [node.address, { health, text: reasons[0] ?? health, services: `${up}/${total}` }];
      }),
  );
}
