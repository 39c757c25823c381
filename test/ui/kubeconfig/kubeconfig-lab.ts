import { createStore } from 'zustand/vanilla';
import { planKubeconfig } from '../../../source/domain/kubeconfig/plan-kubeconfig.ts';
import type { AdminKubeconfigInfo, KubeconfigSummary } from '../../../source/domain/kubeconfig/types.ts';
import type { KubeconfigState, KubeconfigWriteResult } from '../../../source/state/kubeconfig/kubeconfig.ts';
import type { KubeconfigFormValues, KubeconfigSource } from '../../../source/ui/core/data-sources.ts';

export const offered: AdminKubeconfigInfo = {
  cluster: 'homelab',
  user: 'admin@homelab',
  context: 'admin@homelab',
  server: 'https://192.168.1.101:6443',
  certificateNotAfter: Date.parse('2027-11-23T04:58:21Z'),
};

/** A file that is already changing this cluster already, and another. */
export const known: KubeconfigSummary = {
  clusters: [
    { name: 'homelab', server: offered.server, isSame: false },
    { name: 'work', server: 'https://work.example:6443', isSame: false },
  ],
  users: [
    { name: 'admin@homelab', isSame: false },
    { name: 'me', isSame: false },
  ],
  contexts: [
    { name: 'admin@homelab', cluster: 'homelab', user: 'admin@homelab' },
    { name: 'work', cluster: 'work', user: 'me' },
  ],
  current: 'work',
};

export interface KubeconfigLab extends KubeconfigSource {
  readonly asked: readonly string[];
  set(state: Partial<KubeconfigState>): void;
  /** What the next writing comes to, where it is not what was looked at. */
  result: KubeconfigWriteResult | null;
}

/** The source as the page sees it: plans are real, files are not. */
export function kubeconfigLab(file: KubeconfigSummary | null, state: Partial<KubeconfigState> = {}): KubeconfigLab {
  const store = createStore<KubeconfigState>()(() => ({
    isReading: false,
    offered,
    failure: null,
    preview: null,
    ...state,
  }));
  const asked: string[] = [];
  function loadPreview({ typed, ...wishes }: KubeconfigFormValues): void {
    asked.push(`look ${typed} ${JSON.stringify(wishes)}`);
    const current = store.getState().offered;
    if (!current || store.getState().preview?.problem) return;
    const there = wishes.mode === 'merge' ? file : null;
    const plan = planKubeconfig(current, there, wishes);
    store.setState({ preview: { request: { ...wishes, path: typed }, path: typed, plan, problem: null } });
  }
  const lab: KubeconfigLab = {
    asked,
    result: null,
    set: (change) => store.setState(change),
    getState: store.getState,
    subscribe: store.subscribe,
    paths: () => ({ merge: '~/.kube/config', own: '~/kubeconfig-homelab' }),
    open: loadPreview,
    loadPreview,
    async write() {
      asked.push('write');
      const { plan, path } = store.getState().preview ?? { plan: null, path: '' };
      const backup = plan?.replaces ? `${path}.bak-2026-11-23T05-50-00.000Z` : null;
      return lab.result ?? (plan ? { path, backup, plan } : { problem: 'nothing' });
    },
    close: () => asked.push('close'),
  };
  return lab;
}
