import type { Timeline } from '../../domain/timeline/types.ts';
import { timelineFolder } from '../../state/timeline/note-files.ts';
import { readBoots } from '../../state/timeline/read-boots.ts';
import { createRecorder, type Recorder } from '../../state/timeline/recorder.ts';
import type { Engine } from '../engine.ts';
import type { ClusterSetup } from '../find.ts';
import { readHistory } from '../history.ts';

/** The recorder stops when the engine does. */
export function openTimeline({ store: cluster, client, feed, beforeStop }: Engine, setup: ClusterSetup): Recorder {
  const recorder = createRecorder({
    cluster,
    client,
    readFromNodes: feed.readFromNodes,
    readBoots: (address, options) => readBoots(feed.follow, address, options),
    folder: timelineFolder(setup.stateFolder, cluster.getState()),
    ...(setup.settings.nodesFrom === 'configuration' && { only: setup.settings.nodes }),
    readChanges: () => readHistory(setup, cluster.getState()),
    now: Date.now,
  });
  beforeStop(async () => recorder.stop());
  return recorder;
}

/** Commands call this after the cluster has been read. It does not mark the timeline as viewed. */
export const readTimeline = (engine: Engine, setup: ClusterSetup, signal: AbortSignal): Promise<Timeline> =>
  openTimeline(engine, setup).read(signal);
