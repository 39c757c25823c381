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
import { createClusterIdRequester, loadClusterIdIntoSurvey, type RunEngine } from './unfinished-run.ts';

/** Nothing announces that another talos-tui has died. */
const checkIntervalMs = 5000;

const getClusterId = ({ surveyStore }: RunEngine) => getLastValue(surveyStore.getState().cluster.clusterId);

/** Another cluster may have had the same name, so the name only says that the ID is worth a request. */
function needsClusterId(engine: RunEngine, journals: readonly OpenJournal[]): boolean {
  const name = getLastValue(engine.store.getState().clusterName);
  return getClusterId(engine) === null && journals.some(({ state }) => state.plan.clusterName === name);
}

function inspectOwnJournal(engine: RunEngine, stateFolder: string, journals: readonly OpenJournal[]) {
  const journal = journals.find(({ state }) => state.plan.clusterId === getClusterId(engine));
  return journal && inspectOpenJournal(stateFolder, journal);
}

/** Puts `unfinishedRun` into the store, once. */
export async function readUnfinishedRun(engine: RunEngine, stateFolder: string): Promise<void> {
  try {
    const journals = createOpenJournalLister(stateFolder)();
    if (needsClusterId(engine, journals)) await loadClusterIdIntoSurvey(engine);
    engine.store.setState({ unfinishedRun: inspectOwnJournal(engine, stateFolder, journals) });
  } catch {
    // Like the live view, a snapshot works without a state folder.
  }
}

/** Keeps `unfinishedRun` in the store up to date, until the engine stops. */
export function watchUnfinishedRun(
  engine: RunEngine & Pick<Engine, 'beforeStop'>,
  stateFolder: string,
  runner?: Pick<RunDriver, 'getState' | 'subscribe'>,
): void {
  const { store } = engine;
  const listOpenJournals = createOpenJournalLister(stateFolder);
  const requestId = createClusterIdRequester(engine, () => {
    if (getClusterId(engine) !== null) update();
  });

  function find(): UnfinishedRun | undefined {
    const view = runner?.getState();
    if (view?.kind === 'ours' && view.run.state.phase !== 'ended') return toDrivenRun('own', view.run.state);
    const journals = listOpenJournals();
    if (needsClusterId(engine, journals)) void requestId();
    return inspectOwnJournal(engine, stateFolder, journals);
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
