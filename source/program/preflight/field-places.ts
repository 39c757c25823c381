import { getLastValue } from '../../domain/base/loaded.ts';
import { listFieldPlaces } from '../../domain/preflight/older-talos.ts';
import { updateStore } from '../../state/store.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { readFolderConfigs } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';

const folderTimeoutMs = 10_000;

/**
 * Reading the folder is slow, so call this only if a check quotes a field. It reads again if a node's configuration changes.
 * The places go to the survey, where the next check finds them.
 */
export function createFieldLocator(
  engine: Engine,
  setup: ClusterSetup,
  readFolder = readFolderConfigs,
): () => Promise<void> {
  async function locate(): Promise<void> {
    const configs = await readFolder(engine, setup, AbortSignal.timeout(folderTimeoutMs));
    const fieldPlaces = Object.fromEntries(configs.map(([address, config]) => [address, listFieldPlaces(config)]));
    updateStore(engine.surveyStore, (state) => ({ ...state, fieldPlaces }));
  }
  let last: { readonly digests: string; readonly done: Promise<void> } | undefined;
  return async () => {
    const nodes = Object.values(engine.surveyStore.getState().nodes);
    if (nodes.some(({ configuration }) => configuration.status === 'loading')) return;
    const digests = nodes.map(({ configuration }) => getLastValue(configuration)?.digest).join();
    if (digests !== last?.digests) last = { digests, done: locate() };
    await last.done;
  };
}
