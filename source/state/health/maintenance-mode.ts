import { minuteMs } from '../../domain/base/duration.ts';
import type { InsecureProbeResult } from '../../domain/cluster/nodes/machine.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { withUpdatedNodes } from '../updates.ts';

export interface InsecureProber {
  readonly cluster: ClusterStore;
  /** Probes a machine without the talosconfig. */
  readonly probe: (address: string, signal: AbortSignal) => Promise<InsecureProbeResult>;
}

/** Probing an unresponsive machine takes seconds, and when many are down they usually share one cause. */
export const maxInsecureProbes = 8;
const reprobeIntervalMs = 5 * minuteMs;

/** A machine in maintenance mode has a self-signed certificate. */
const listSuspects = ({ nodes }: ClusterState): readonly string[] =>
  selectNodes(nodes)
    .filter((node) => isUnresponsive(node) && node.contact.error?.kind === 'certificate')
    .slice(0, maxInsecureProbes)
    .map(({ address }) => address);

function mark(cluster: ClusterStore, address: string, isInMaintenance: boolean): void {
  updateStore(cluster, (state) => {
    const node = state.nodes.byId[address];
    return node && Boolean(node.isInMaintenance) !== isInMaintenance
      ? withUpdatedNodes(state, [{ ...node, isInMaintenance }])
      : state;
  });
}

async function check({ cluster, probe }: InsecureProber, address: string, signal: AbortSignal): Promise<void> {
  const result = await probe(address, signal).catch(() => 'silent');
  if (!signal.aborted && listSuspects(cluster.getState()).includes(address))
    mark(cluster, address, result === 'answers');
}

/** Marks the nodes that are in maintenance mode now. */
export async function readMaintenanceMode(prober: InsecureProber, signal: AbortSignal): Promise<void> {
  await Promise.all(listSuspects(prober.cluster.getState()).map((address) => check(prober, address, signal)));
}

/** Keeps the nodes that are in maintenance mode marked, until the signal is aborted. */
export function watchMaintenanceMode(prober: InsecureProber, signal: AbortSignal, now: () => number): void {
  const { cluster } = prober;
  const probedAt = new Map<string, number>();

  function update(): void {
    const suspects = listSuspects(cluster.getState());
    for (const address of [...probedAt.keys()].filter((key) => !suspects.includes(key))) {
      probedAt.delete(address);
      mark(cluster, address, false);
    }
    for (const address of suspects) {
      if (now() - (probedAt.get(address) ?? -Infinity) < reprobeIntervalMs) continue;
      probedAt.set(address, now());
      void check(prober, address, signal);
    }
  }

  const unsubscribe = cluster.subscribe(({ nodes }, before) => {
    if (nodes !== before.nodes) update();
  });
  signal.addEventListener('abort', unsubscribe, { once: true });
  update();
}
