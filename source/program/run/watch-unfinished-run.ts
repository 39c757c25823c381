import { isDeepStrictEqual } from 'node:util';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { UnfinishedRun } from '../../domain/problems/unfinished-run.ts';
import {
  createOpenJournalLister,
  inspectOpenJournal,
  type OpenJournal,
  toDrivenRun,
} from '../../state/run/open-runs.ts';
import type { RunDriver } from '../../state/run/run-driver.ts';
import type { Engine } from '../engine.ts';
import { loadClusterIdIntoSurvey } from './unfinished-run.ts';

/** Nothing announces that another talos-tui has died. */
const checkIntervalMs = 5000;

/** Keeps `unfinishedRun` in the store up to date, until the engine stops. */
export function watchUnfinishedRun(
  engine: Pick<Engine, 'store' | 'surveyStore' | 'feed' | 'client' | 'beforeStop'>,
  stateFolder: string,
  runner?: Pick<RunDriver, 'getState' | 'subscribe'>,
): void {
  const { store, surveyStore } = engine;
  const listOpenJournals = createOpenJournalLister(stateFolder);
  const getClusterId = () => getLastValue(surveyStore.getState().cluster.clusterId);
  const hasOurName = ({ state }: OpenJournal) => state.plan.clusterName === getLastValue(store.getState().clusterName);
  let isRequestingId = false;

  async function requestId(): Promise<void> {
    if (isRequestingId) return;
    isRequestingId = true;
    await loadClusterIdIntoSurvey(engine).catch(() => {});
    isRequestingId = false;
    if (getClusterId() !== null) update();
  }

  function find(): UnfinishedRun | undefined {
    const view = runner?.getState();
    if (view?.kind === 'ours' && view.run.state.phase !== 'ended') return toDrivenRun('own', view.run.state);
    const journals = listOpenJournals();
    // Another cluster may have had the same name, so the name only says that the ID is worth a request.
    if (getClusterId() === null && journals.some(hasOurName)) void requestId();
    const journal = journals.find(({ state }) => state.plan.clusterId === getClusterId());
    return journal && inspectOpenJournal(stateFolder, journal);
  }

  function update(): void {
    let unfinishedRun: UnfinishedRun | undefined;
    try {
      unfinishedRun = find();
    } catch {
      // The last answer stays while the state folder cannot be read.
      return;
    }
    if (!isDeepStrictEqual(unfinishedRun, store.getState().unfinishedRun)) store.setState({ unfinishedRun });
  }

  const timer = setInterval(update, checkIntervalMs);
  const stopRunner = runner?.subscribe(update);
  const stopStore = store.subscribe((state, before) => {
    if (state.clusterName !== before.clusterName) update();
  });
  engine.beforeStop(async () => {
    clearInterval(timer);
    stopRunner?.();
    stopStore();
  });
  update();
}
