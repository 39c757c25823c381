import { getLastValue } from '../../domain/base/loaded.ts';
import type { FolderConfig } from '../../domain/drift/drift-state.ts';
import { getDesiredVersions } from '../../domain/drift/node-drift.ts';
import type { UpgradePlan } from '../../domain/preflight/plan.ts';
import { selectNodes } from '../../state/selectors.ts';
import { updateStore } from '../../state/store.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { readFolderConfigs } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';

const folderTimeoutMs = 10_000;

/** A value that the folder takes from the node, or a folder of another cluster, names nothing. */
function findNamedSchematic({ wanted, documents, leftToNode, otherOwner }: FolderConfig): string | null {
  if (leftToNode?.installer || otherOwner) return null;
  return (wanted ?? getDesiredVersions(documents)).schematic;
}

export interface FolderSchematicReader {
  /** Puts the folder's schematics into the survey, once the plan has an image. It reads again if the nodes change. */
  read(plan: Pick<UpgradePlan, 'nodes'>): Promise<void>;
  /** Makes the next `read` look at the folder again. */
  forget(): void;
}

export function createFolderSchematicReader(
  engine: Engine,
  setup: ClusterSetup,
  readFolder = readFolderConfigs,
): FolderSchematicReader {
  const abort = new AbortController();
  engine.beforeStop(async () => abort.abort());
  let last: { readonly nodes: string; readonly done: Promise<void> } | undefined;

  async function readInto(nodes: string): Promise<void> {
    const signal = AbortSignal.any([abort.signal, AbortSignal.timeout(folderTimeoutMs)]);
    const named = (await readFolder(engine, setup, signal)).flatMap(([address, config]) => {
      const schematic = findNamedSchematic(config);
      return schematic === null ? [] : [[address, schematic] as const];
    });
    if (last && last.nodes !== nodes) return;
    updateStore(engine.surveyStore, (state) => ({ ...state, folderSchematics: Object.fromEntries(named) }));
  }

  return {
    async read(plan) {
      if (!plan.nodes.some(({ image }) => image?.image)) return;
      const nodes = selectNodes(engine.store.getState().nodes)
        .map(({ address, facts }) => `${address} ${getLastValue(facts.hostname)}`)
        .join();
      if (nodes !== last?.nodes) last = { nodes, done: readInto(nodes) };
      await last.done;
    },
    forget() {
      last = undefined;
    },
  };
}
