import { getLastValue } from '../../domain/loaded.ts';
import { isNonNodeEndpoint } from '../../domain/own-endpoint.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import type { FailoverChannel } from './channel.ts';
import type { EndpointSelector } from './endpoints.ts';

interface EndpointSwitcherOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly endpoints: EndpointSelector;
  readonly timeoutMs: number;
}

/** Switches from a virtual IP to a node's own address if one responds. */
export function createEndpointSwitcher(options: EndpointSwitcherOptions): { switchIfBetter(): Promise<void> } {
  const { store, channel, endpoints, timeoutMs } = options;
  return {
    async switchIfBetter() {
      const { nodes, members } = store.getState();
      const listed = getLastValue(members);
      if (!listed) return;
      const better = endpoints.findPreferred((one) => !isNonNodeEndpoint(one, selectNodes(nodes), listed));
      const node = nodes.ids.find((id) => nodes.byId[id]?.contact.state === 'answering');
      if (better === null || node === undefined) return;
      // The endpoint is marked as failed in advance, so that only one caller tries it and none retries it too soon.
      endpoints.avoid(better);
      const reading = await channel.readFact('machineStatus', [node], { endpoint: better, timeoutMs });
      if (reading.values.size === 0) return;
      endpoints.use(better);
      updateStore(store, (state) => ({ ...state, endpoint: better }));
    },
  };
}
