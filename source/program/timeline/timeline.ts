import { listProblemApps } from '../../domain/apps/summary.ts';
import type { Timeline } from '../../domain/timeline/types.ts';
import { getTimelineFolder } from '../../state/timeline/note-files.ts';
import { readBootHistory } from '../../state/timeline/read-boots.ts';
import { createTimelineRecorder, type TimelineRecorder } from '../../state/timeline/recorder.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { readSharedHistory, type StateSetup } from '../history.ts';

/** The recorder stops when the engine does. */
export function openTimeline(
  { store: cluster, client, feed, beforeStop }: Engine,
  setup: StateSetup,
): TimelineRecorder {
  const recorder = createTimelineRecorder({
    cluster,
    client,
    readFromNodes: feed.readFromNodes,
    readBoots: (address, options) => readBootHistory(feed.follow, address, options),
    folder: getTimelineFolder(setup.stateFolder, cluster.getState()),
    ...(setup.settings.nodesFrom === 'configuration' && { only: setup.settings.nodes }),
    readChanges: () => readSharedHistory(setup, cluster.getState()),
    now: Date.now,
  });
  beforeStop(async () => recorder.stop());
  return recorder;
}

/** Commands call this after the cluster has been read. It does not mark the timeline as viewed. */
export const readTimeline = (engine: Engine, setup: ClusterSetup, signal: AbortSignal): Promise<Timeline> =>
  openTimeline(engine, setup).read(signal);

const versionsTimeoutMs = 15_000;

/** Reads who upgrades or has upgraded the nodes, after the applications. Kernel logs are read only for one in trouble. */
export async function readUpgrades(
  engine: Engine,
  setup: ClusterSetup,
  timeline = openTimeline(engine, setup),
): Promise<void> {
  await engine.upgraders.read();
  const hasProblem = listProblemApps(engine.store.getState()).length > 0;
  await timeline.readVersions(hasProblem, AbortSignal.timeout(versionsTimeoutMs));
  engine.apps.judgeAgain();
}
