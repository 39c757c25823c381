import { toWorkNote } from '../domain/cluster/history/colleagues.ts';
import { createMachineFinder } from '../domain/cluster/history/history.ts';
import { formatLeaseOwner } from '../domain/cluster/history/lease-holder.ts';
import { getKubernetesName } from '../domain/cluster/inventory/kubernetes-nodes.ts';
import type { AuditLog } from '../state/audit.ts';
import { runWithTimeout } from '../state/pause.ts';
import { callKubernetes, type KubernetesAccess } from '../state/preflight/call-kubernetes.ts';
import { selectNodes } from '../state/selectors.ts';
import { createLeaseIdentity } from './change-gate.ts';
import { readChangeHistory, type StateSetup } from './history.ts';
import type { KubernetesCalls } from './kubernetes-calls.ts';

const timeoutMs = 5000;
/** A note is a courtesy, and Kubernetes may have gone down with the node. */
const maxExitDelayMs = 2000;

export interface SharedAuditLog extends AuditLog {
  /** Gives the last notes a moment to reach Kubernetes. */
  stop(): Promise<void>;
}

/** Notes each disruptive change on its Node too, without delaying it. A note that cannot be written is left out. */
export function shareWork(
  audit: AuditLog,
  setup: StateSetup,
  connect: () => { readonly kubernetes: KubernetesAccess; readonly calls: KubernetesCalls },
): SharedAuditLog {
  const stopped = new AbortController();
  const { signal } = stopped;
  const getIdentity = createLeaseIdentity(setup.stateFolder);
  let pending: Promise<void> | null = null;
  let lastShared = '';

  async function share(address: string): Promise<void> {
    const { kubernetes, calls } = connect();
    const state = kubernetes.cluster.getState();
    const node = createMachineFinder(selectNodes(state.nodes))(address);
    const name = node && getKubernetesName(node);
    const change = readChangeHistory(setup, state).findLast((pastChange) => pastChange.node === address);
    const note = change && toWorkNote(change, formatLeaseOwner({ identity: await getIdentity(false) }));
    if (!name || !note || JSON.stringify(note) === lastShared) return;
    lastShared = JSON.stringify(note);
    await callKubernetes(
      kubernetes,
      ({ kubeconfig }) => calls.noteWork({ kubeconfig, signal, timeoutMs }, name, note),
      signal,
    );
  }

  return {
    note(entry) {
      audit.note(entry);
      const { node } = entry;
      if (node !== null) pending = (pending ?? Promise.resolve()).then(() => share(node)).catch(() => {});
    },
    async stop() {
      const last = pending;
      if (last) await runWithTimeout(maxExitDelayMs, signal, () => last.then(() => ({})));
      stopped.abort();
    },
  };
}
