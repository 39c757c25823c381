import { getKubernetesName } from '../../domain/kubernetes-nodes.ts';
import { loadingState, withError, withValue } from '../../domain/loaded.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { abortableDelay } from '../../state/pause.ts';
import { fetchAdminKubeconfig } from '../../state/preflight/survey.ts';
import { updateStore } from '../../state/store.ts';
import { AppError } from '../../text/errors.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { withDialer } from '../transport.ts';

const requestTimeoutMs = 10_000;
const pollIntervalMs = 20_000;

/** Reads pod data from Kubernetes into the store's `podReports`. */
export function openPodReports(
  { store, survey }: Pick<Engine, 'store' | 'survey'>,
  { transport }: Pick<ClusterSetup, 'transport'>,
) {
  let watched: { readonly address: string; readonly ending: AbortController } | null = null;

  async function getKubeconfig(signal: AbortSignal): Promise<string> {
    const refusal = findPermissionBlocker(store.getState(), 'read secrets');
    if (refusal !== null) throw new AppError('permission', 'reading Kubernetes needs the role os:admin');
    const kubeconfig = await fetchAdminKubeconfig(survey, store, signal);
    if ('problem' in kubeconfig) throw new AppError(kubeconfig.problem.kind, kubeconfig.problem.message);
    return kubeconfig.value;
  }

  /** Returns the kubeconfig for reuse in the next reading, or null after a failure. */
  async function read(address: string | null, signal: AbortSignal, cachedKubeconfig: string | null = null) {
    const node = store.getState().nodes.byId[address ?? ''];
    try {
      const kubeconfig = cachedKubeconfig ?? (await getKubeconfig(signal));
      const { listNodePods } = await import('../../kubernetes/node-pods.ts');
      const name = node ? getKubernetesName(node) : null;
      const pods = await listNodePods(kubeconfig, name, withDialer(transport, { signal, timeoutMs: requestTimeoutMs }));
      const podReports = withValue(loadingState, pods, Date.now(), () => false);
      if (!signal.aborted) updateStore(store, (state) => ({ ...state, podReports }));
      return kubeconfig;
    } catch (error) {
      if (signal.aborted) return null;
      if (!(error instanceof AppError)) throw error;
      updateStore(store, (state) => ({
        ...state,
        podReports: withError(state.podReports ?? loadingState, error.toFailure(), Date.now()),
      }));
      return null;
    }
  }

  async function poll(address: string, signal: AbortSignal): Promise<void> {
    let kubeconfig: string | null = null;
    while (!signal.aborted) {
      kubeconfig = await read(address, signal, kubeconfig);
      await abortableDelay(pollIntervalMs, signal);
    }
  }

  return {
    /** Reads the pods once, for one node or for all nodes if the address is null. */
    read,
    /** Polls the pods of this node. Passing null stops the polling. */
    want(address: string | null): void {
      if (address === (watched?.address ?? null)) return;
      watched?.ending.abort();
      watched = address === null ? null : { address, ending: new AbortController() };
      if (watched) void poll(watched.address, watched.ending.signal);
    },
  };
}
