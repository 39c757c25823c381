import { createStore } from 'zustand/vanilla';
import type { DriftState, FolderView, NodeComparison } from '../../source/domain/drift/drift-state.ts';
import { computeNodeDrift, type PendingConfigKind } from '../../source/domain/drift/node-drift.ts';
import { formatLinePlace } from '../../source/domain/drift/version-lines/line-text.ts';
import { buildPatchForNode } from '../../source/folder/patches.ts';
import { createPatchAssigner } from '../../source/program/drift/assign-patches.ts';
import { createVersionWriter } from '../../source/program/drift/write-versions.ts';
import type { DriftSource } from '../../source/ui/core/data-sources.ts';
import { documentsOf, publicKeyOf } from './configurations.ts';
import { readAt } from './nodes.ts';

const running = { talos: 'v1.13.3', kubernetes: null, schematic: null };

export const folderRead = {
  kind: 'read',
  path: '/home/anna/homelab/infrastructure/talos',
  fileErrors: [],
  given: [],
  unmatched: [],
  comparedAt: readAt,
} as const satisfies FolderView;

/** A node with this configuration on its disk, compared with a file of the folder. */
export function compared(
  folder: string,
  node: string,
  pending: PendingConfigKind | null = null,
  file = 'controlplane.yaml',
): NodeComparison {
  const configuration = { documents: documentsOf(node), updatedAt: 0 };
  const drift = computeNodeDrift(documentsOf(folder), { active: configuration, disk: null }, running, publicKeyOf);
  if (!drift) throw new Error('not compared');
  return { kind: 'compared', file, drift: { ...drift, pending } };
}

/** A source in this state; what is asked of it is in `asked`. */
export function fakeDrift(state: Partial<DriftState> = {}) {
  const store = createStore<DriftState>()(() => ({ folder: folderRead, nodes: {}, ...state }));
  const asked: string[] = [];
  const source: DriftSource = {
    getState: store.getState,
    subscribe: store.subscribe,
    refresh: () => asked.push('refresh'),
    patch: buildPatchForNode,
    patches: createPatchAssigner({ store, read: async () => {} }, async () => ({
      async assign(_folder, answers) {
        asked.push(`assign ${JSON.stringify(answers)}`);
        return 'config.json';
      },
    })),
    async place(address) {
      asked.push(`place ${address}`);
      return { file: `${folderRead.path}/controlplane.yaml`, line: 12 };
    },
    async forFolder(addresses) {
      asked.push(`for folder ${addresses.join()}`);
      return {
        text: 'machine: {}\n',
        file: 'patches/all.yaml',
        where: 'merged into what is there',
        others: 0,
      };
    },
    versions: {
      ...createVersionWriter({ store, read: async () => {}, getComparedVersions: () => ({}) }),
      async write() {
        asked.push(`write ${store.getState().versionChoice?.chosen.map(formatLinePlace).join()}`);
        return { isWritten: true, message: 'written' };
      },
    },
    async saveClusterSettings() {
      asked.push('write down');
      return 'written';
    },
    async trust() {
      asked.push('trust');
      return 'allowed';
    },
  };
  return { source, asked, notify: store.setState };
}
