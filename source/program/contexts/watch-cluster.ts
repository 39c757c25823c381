import type { Settings } from '../../config/settings.ts';
import { followPastChanges } from '../../state/past-changes.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import { openLiveDoctor } from '../doctor/doctor.ts';
import { type Engine, startEngine } from '../engine.ts';
import { readSharedHistory } from '../history.ts';
import { keepMaintenanceModeMarked } from '../maintenance-mode.ts';
import { syncReleasesToStore } from '../releases/sync-releases.ts';
import { watchUnfinishedRun } from '../run/watch-unfinished-run.ts';
import { openTimeline } from '../timeline/timeline.ts';

/** Reads what the screen reads, so that both know the same problems, and the same planned work. */
export function watchCluster(setup: ClusterSetup): Engine {
  const engine = startEngine({ ...setup, keepUpdated: true, showsHealth: true });
  const { store } = engine;
  const stopReleases = syncReleasesToStore(store, setup);
  keepMaintenanceModeMarked(engine, setup);
  watchUnfinishedRun(engine, setup.stateFolder);
  const timeline = openTimeline(engine, setup);
  timeline.keepUpdated();
  openLiveDoctor(engine, setup, timeline);
  const publish = (pastChanges: ReturnType<typeof readSharedHistory>): void => store.setState({ pastChanges });
  const stopChanges = followPastChanges(store, () => readSharedHistory(setup, store.getState()), publish);
  engine.beforeStop(async () => {
    stopChanges();
    stopReleases();
  });
  return engine;
}

/** Events and watches still report most faults at once. */
const backgroundSlowdown = 4;

/** Nobody looks at the figures of a cluster in the background, so it is polled less often. */
export function inBackground(setup: ClusterSetup): ClusterSetup {
  const { probeTimeout, ...intervals } = setup.settings.poll;
  const slower = Object.entries(intervals).map(([name, ms]) => [name, ms * backgroundSlowdown]);
  const poll: Settings['poll'] = { ...Object.fromEntries(slower), probeTimeout };
  return { ...setup, settings: { ...setup.settings, poll } };
}
