import { isDeepStrictEqual } from 'node:util';
import { withResult } from '../../domain/base/freshness.ts';
import { loadingState } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { createPoller } from '../../state/poller.ts';
import { updateStore } from '../../state/store.ts';
import { openAppWatch } from '../apps/app-watch.ts';
import type { Engine } from '../engine.ts';
import type { ClusterReading } from '../reading.ts';

const refreshMs = 5000;

/** Copies a node's pods from the record of applications into the store's `podReports`. */
export function openPodReports({ store, apps }: Pick<Engine, 'store' | 'apps'>) {
  let following: AbortController | undefined;

  /** For all nodes if the address is null. */
  async function read(address: string | null): Promise<void> {
    const problem = await apps.read();
    updateStore(store, (state) => {
      const node = state.nodes.byId[address ?? ''];
      const value = apps.listPods().filter((pod) => !node || pod.node === getKubernetesName(node));
      const podReports = withResult(
        state.podReports ?? loadingState,
        problem ? { problem } : { value },
        Date.now(),
        isDeepStrictEqual,
      );
      return podReports === state.podReports ? state : { ...state, podReports };
    });
  }

  return {
    read,
    /** Follows the pods of this node, or of none. */
    want(address: string | null): void {
      following?.abort();
      if (address === null) return;
      following = new AbortController();
      const { signal } = following;
      void createPoller({ signal, read: () => read(address), getIntervalMs: () => refreshMs }).refresh();
    },
  };
}

/** For a command without an engine. */
export async function readPodsOnce(reading: ClusterReading, address: string | null): Promise<void> {
  const { store, client, kubernetes, kubernetesCalls } = reading;
  const apps = openAppWatch({ ...kubernetes, client, kubernetesCalls });
  await openPodReports({ store, apps }).read(address);
  apps.stop();
}
