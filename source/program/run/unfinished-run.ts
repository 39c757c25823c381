import { wholeBootMs } from '../../domain/base/freshness.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { describeUnfinishedRun } from '../../state/run/find-run.ts';
import type { LateRunDriver } from '../../state/run/late-driver.ts';
import { selectNodes } from '../../state/selectors.ts';
import { updateStore } from '../../state/store.ts';
import type { Engine } from '../engine.ts';

export type RunEngine = Pick<Engine, 'store' | 'surveyStore' | 'feed' | 'client'>;

/** Tries each responding node in turn, because one node may refuse while the others do not. */
export async function loadClusterIdIntoSurvey({ store, surveyStore, feed, client }: RunEngine): Promise<void> {
  const responding = selectNodes(store.getState().nodes).filter(({ contact }) => contact.state === 'answering');
  for (const { address } of responding) {
    const value = (await feed.request(address, client.readOne('clusterId'))).values.get(address);
    if (getLastValue(surveyStore.getState().cluster.clusterId) !== null) return;
    if (value === undefined) continue;
    updateStore(surveyStore, (survey) => ({
      ...survey,
      cluster: { ...survey.cluster, clusterId: { status: 'ok', value, at: Date.now() } },
    }));
    return;
  }
}

/** Returns a function that loads the cluster ID and then calls `onEnd`. It does nothing while a request is open. */
export function createClusterIdRequester(engine: RunEngine, onEnd?: () => void): () => Promise<void> {
  let isRequesting = false;
  return async () => {
    if (isRequesting) return;
    isRequesting = true;
    await loadClusterIdIntoSurvey(engine).catch(() => {});
    isRequesting = false;
    onEnd?.();
  };
}

const retryIntervalMs = 3000;

/** Returns a function that looks for an unfinished run, once, as soon as the cluster ID is known. */
export function createUnfinishedRunOpener(
  engine: Pick<Engine, 'store' | 'surveyStore' | 'survey' | 'feed' | 'client' | 'beforeStop'>,
  runner: Pick<LateRunDriver, 'load' | 'open'>,
): () => void {
  const { surveyStore, survey } = engine;
  let isStarted = false;
  return () => {
    if (isStarted) return;
    isStarted = true;
    survey.start();
    // The code loads while the ID is read. Otherwise a new plan would show for longer in place of an unfinished run.
    void runner.load();
    let isDone = false;
    const openIfIdKnown = (): void => {
      const id = getLastValue(surveyStore.getState().cluster.clusterId);
      if (id === null || isDone) return;
      isDone = true;
      stop();
      runner.open(id);
    };
    const requestId = createClusterIdRequester(engine);
    const timer = setInterval(() => {
      if (surveyStore.getState().cluster.clusterId.status !== 'loading') void requestId();
    }, retryIntervalMs);
    const unsubscribe = surveyStore.subscribe(openIfIdKnown);
    const stop = (): void => {
      clearInterval(timer);
      unsubscribe();
    };
    engine.beforeStop(async () => stop());
    openIfIdKnown();
  };
}

/**
 * Reports an unfinished run before the wizard opens. If a run matches by cluster name, the cluster ID is read to
 * confirm it, because another cluster may have had the same name.
 */
export function createUnfinishedRunCheck(
  engine: RunEngine,
  stateFolder: string,
): (clusterName: string) => string | null {
  const requestId = createClusterIdRequester(engine);
  return (clusterName) => {
    const id = getLastValue(engine.surveyStore.getState().cluster.clusterId);
    const text = describeUnfinishedRun(stateFolder, clusterName, id);
    if (text !== null && id === null) void requestId();
    return text;
  };
}

/** Runs and their cordons are looked up by this ID. Returns null if no node reports it. */
export async function findClusterId({
  store,
  feed,
  client,
}: Pick<Engine, 'store' | 'feed' | 'client'>): Promise<string | null> {
  const node = selectNodes(store.getState().nodes).find(({ contact }) => contact.state === 'answering');
  if (!node) return null;
  const { values } = await feed.request(node.address, (address, via) =>
    client.read('clusterId', [address], { ...via, maxAgeMs: wholeBootMs }),
  );
  return values.get(node.address) ?? null;
}
