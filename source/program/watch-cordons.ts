import { getLastValue } from '../domain/base/loaded.ts';
import { uncordonInReport } from '../domain/run/preflight/cordons.ts';
import { listOwnCordons, saveOwnCordons } from '../state/run/own-cordons.ts';
import type { RunDriver } from '../state/run/run-driver.ts';
import { updateStore } from '../state/store.ts';
import type { Engine } from './engine.ts';

/**
 * Tracks which cordons our runs left behind, and stores them in the survey. Once such a node is seen uncordoned, any
 * later cordon of it counts as deliberate. Returns a stop function.
 */
export function watchCordons(
  { store, surveyStore }: Pick<Engine, 'store' | 'surveyStore'>,
  runner: Pick<RunDriver, 'getState' | 'subscribe'>,
  stateFolder: string,
): () => void {
  const clusterId = (): string | null => getLastValue(surveyStore.getState().cluster.clusterId);
  const setOwnCordons = (addresses: readonly string[]): void =>
    updateStore(surveyStore, (survey) =>
      survey.ownCordons.join() === addresses.join() ? survey : { ...survey, ownCordons: addresses },
    );

  /** An active run cordons and uncordons nodes by itself. */
  function isRunActive(): boolean {
    const view = runner.getState();
    return view.kind === 'looking' || (view.kind !== 'none' && !('run' in view && view.run?.report));
  }

  function read(): void {
    const id = clusterId();
    if (id !== null && !isRunActive()) setOwnCordons(listOwnCordons(stateFolder, id));
  }

  function dropLiftedCordons(): void {
    const { ownCordons: known } = surveyStore.getState();
    const id = clusterId();
    if (known.length === 0 || id === null || isRunActive()) return;
    const { byId } = store.getState().nodes;
    const lifted = known.filter((address) => {
      const fact = byId[address]?.facts.kubernetes;
      return fact?.status === 'ok' && fact.value?.cordoned === false;
    });
    if (lifted.length === 0) return;
    try {
      saveOwnCordons(stateFolder, id, Object.fromEntries(lifted.map((address) => [address, false])));
    } catch {
      // The next talos-tui process tries again.
    }
    // The cached Kubernetes report is updated too. If it still showed the cordon, that would look like an admin's.
    updateStore(surveyStore, (survey) => ({
      ...survey,
      ownCordons: known.filter((address) => !lifted.includes(address)),
      cluster: {
        ...survey.cluster,
        kubernetes: lifted
          .flatMap((address) => byId[address] ?? [])
          .reduce(uncordonInReport, survey.cluster.kubernetes),
      },
    }));
  }

  const unsubscribers = [runner.subscribe(read), store.subscribe(dropLiftedCordons)];
  return () => {
    for (const end of unsubscribers) end();
  };
}
