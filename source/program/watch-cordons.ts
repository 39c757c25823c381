import { lastValue } from '../domain/loaded.ts';
import { uncordonedReport } from '../domain/run/cordons.ts';
import { updateSurvey } from '../state/preflight/survey-store.ts';
import { noteOwnCordons, ownCordons } from '../state/run/own-cordons.ts';
import type { RunDriver } from '../state/run/runner.ts';
import type { Engine } from './engine.ts';

/**
 * Keeps in the survey which cordons are left from runs of ours, until they are seen to be gone: whoever cordons the node after that
 * means it.
 *
 * @returns ends it
 */
export function watchCordons(
  { store, surveyStore }: Pick<Engine, 'store' | 'surveyStore'>,
  runner: Pick<RunDriver, 'getState' | 'subscribe'>,
  stateFolder: string,
): () => void {
  const clusterId = (): string | null => lastValue(surveyStore.getState().cluster.clusterId);
  const set = (addresses: readonly string[]): void =>
    updateSurvey(surveyStore, (survey) =>
      survey.ownCordons.join() === addresses.join() ? survey : { ...survey, ownCordons: addresses },
    );

  /** A run that continues cordons and uncordons by itself. */
  function isAtWork(): boolean {
    const view = runner.getState();
    return view.kind === 'looking' || (view.kind !== 'none' && !('run' in view && view.run?.report));
  }

  function read(): void {
    const id = clusterId();
    if (id !== null && !isAtWork()) set(ownCordons(stateFolder, id));
  }

  function drop(): void {
    const { ownCordons: known } = surveyStore.getState();
    const id = clusterId();
    if (known.length === 0 || id === null || isAtWork()) return;
    const { byId } = store.getState().nodes;
    const lifted = known.filter((address) => {
      const told = byId[address]?.facts.kubernetes;
      return told?.status === 'ok' && told.value?.cordoned === false;
    });
    if (lifted.length === 0) return;
    try {
      noteOwnCordons(stateFolder, id, Object.fromEntries(lifted.map((address) => [address, false])));
    } catch {
      // It is tried again by the next program.
    }
    // What Kubernetes has listed before would make it an administrator's cordon now.
    updateSurvey(surveyStore, (survey) => ({
      ...survey,
      ownCordons: known.filter((address) => !lifted.includes(address)),
      cluster: {
        ...survey.cluster,
        kubernetes: lifted
          .flatMap((address) => byId[address] ?? [])
          .reduce(uncordonedReport, survey.cluster.kubernetes),
      },
    }));
  }

  const endings = [runner.subscribe(read), store.subscribe(drop)];
  return () => {
    for (const end of endings) end();
  };
}
