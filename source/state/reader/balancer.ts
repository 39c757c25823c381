import { toCanonicalHost } from '../../domain/base/address.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isNonNodeEndpoint } from '../../domain/cluster/inventory/own-endpoint.ts';
import { isUpAndRunning, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { ReadPace } from '../../talosctl/read-pace.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import type { FailoverChannel } from './channel.ts';
import type { EndpointSelector } from './endpoints.ts';

// Endpoints share the reads (`state/reader/balancer.ts`): a node that is an endpoint is asked directly, others through
// the one with the fewest calls. Only an endpoint that has responded, and whose node is running, gets a share.
// Streams, probes and long calls use the current endpoint, and the next when it fails. A run watches its node through
// another one. At the start, nodes that are endpoints are asked through themselves, so that a dead first endpoint
// delays nobody. If a node's own address is known, a virtual IP is not used. A replaced talosconfig is read again
// (`engine.ts`).

export const findEndpointNode = ({ nodes }: ClusterState, endpoint: string): NodeRecord | undefined => {
  const host = toCanonicalHost(endpoint);
  return nodes.byId[endpoint] ?? selectNodes(nodes).find(({ address }) => toCanonicalHost(address) === host);
};

function isVirtualEndpoint({ nodes, members }: ClusterState, endpoint: string): boolean {
  const listed = getLastValue(members);
  return listed !== null && isNonNodeEndpoint(endpoint, selectNodes(nodes), listed);
}

/** A node that is going down may swallow a call, and a virtual IP may move during one. */
function canShareLoad(state: ClusterState, endpoint: string): boolean {
  const node = findEndpointNode(state, endpoint);
  return node ? isUpAndRunning(node) : !isVirtualEndpoint(state, endpoint);
}

/** A node that is an endpoint is asked directly. Other reads take the endpoint that has had the fewest calls. */
export function chooseSharedEndpoint(
  state: ClusterState,
  working: readonly string[],
  nodes: readonly string[],
  calls: ReturnType<ReadPace['listRecentCalls']>,
): string | undefined {
  const usable = working.filter((candidate) => canShareLoad(state, candidate));
  const getAddress = (endpoint: string): string => findEndpointNode(state, endpoint)?.address ?? '';
  // An endpoint among the nodes adds no machine to the call.
  const own = usable.filter((usableEndpoint) => nodes.includes(getAddress(usableEndpoint)));
  const countCalls = (usableEndpoint: string): number =>
    calls.filter(({ endpoint }) => endpoint === usableEndpoint).length;
  const candidates = own.length > 0 && nodes.length === 1 ? own : [...own, ...usable];
  return candidates.toSorted((a, b) => countCalls(a) - countCalls(b))[0];
}

interface EndpointCheckerOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly endpoints: EndpointSelector;
  readonly timeoutMs: number;
}

/** Tries endpoints with a call that nobody waits for, because this computer may not reach all of them. */
export function createEndpointChecker({ store, channel, endpoints, timeoutMs }: EndpointCheckerOptions) {
  async function check(endpoint: string): Promise<boolean> {
    const state = store.getState();
    const node = [findEndpointNode(state, endpoint), ...selectNodes(state.nodes)].find(
      (record) => record?.contact.state === 'answering',
    );
    if (!node) return false;
    // The endpoint is avoided in advance, so that only one caller tries it and none retries it too soon.
    endpoints.avoid(endpoint);
    return (await channel.readFact('version', [node.address], { endpoint, timeoutMs })).values.size > 0;
  }

  function use(endpoint: string): void {
    endpoints.use(endpoint);
    updateStore(store, (state) => ({ ...state, endpoint }));
  }

  /** The streams through a node that goes down would fall silent without an error. */
  function leaveIfGoingDown(): void {
    const state = store.getState();
    const node = findEndpointNode(state, endpoints.current() ?? '');
    const stage = node && getLastValue(node.facts.machineStatus)?.stage;
    if (!stage || stage === 'running' || stage === 'booting') return;
    const other = endpoints.listWorking().find((candidate) => canShareLoad(state, candidate));
    if (other !== undefined) use(other);
  }

  function isCheckDue(endpoint: string, now: ClusterState, before: ClusterState): boolean {
    if (endpoints.listWorking().includes(endpoint) || !canShareLoad(now, endpoint)) return false;
    const old = findEndpointNode(before, endpoint);
    const isBack = old && old.facts.version.status !== 'loading' && !isUpAndRunning(old);
    return isBack || (now.clock !== before.clock && endpoints.listUntried().includes(endpoint));
  }

  return {
    /** Switches from a virtual IP to a node's own address if one responds. */
    async switchIfBetter(): Promise<void> {
      const better = endpoints.findPreferred((endpoint) => !isVirtualEndpoint(store.getState(), endpoint));
      if (better !== null && (await check(better))) use(better);
    },
    /** Looks for more endpoints to share the load: once a minute, and when a node is back. Returns a stop function. */
    watch: () =>
      store.subscribe((now, before) => {
        if (now.nodes === before.nodes && now.clock === before.clock) return;
        queueMicrotask(leaveIfGoingDown);
        for (const endpoint of now.endpoints) if (isCheckDue(endpoint, now, before)) void check(endpoint);
      }),
  };
}
