import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterMeters } from '../../domain/meters/meters.ts';
import { startAttentionTracker } from '../../state/meters/attention.ts';
import { GaugeReader } from '../../state/meters/gauge-reader.ts';
import { startLoadSampler } from '../../state/meters/load-sampler.ts';
import { startMeterRecorder } from '../../state/meters/meter-recorder.ts';
import type { MetersSource } from '../../ui/core/data-sources.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { Engine } from '../engine.ts';
import { createMeterStorage } from './meter-file.ts';

/** The history is loaded only after the first screen has been drawn. */
const historyLoadDelayMs = 100;

/** Feeds the graphs and gauges of the first screen until the engine stops. */
export function openMeters(
  { store, client, feed, beforeStop }: Pick<Engine, 'store' | 'client' | 'feed' | 'beforeStop'>,
  setup: Pick<ClusterSetup, 'stateFolder' | 'settings' | 'recallLoad'>,
): MetersSource {
  const file = createMeterStorage(setup.stateFolder, store.getState());
  async function load(): Promise<ClusterMeters | null> {
    await delay(historyLoadDelayMs);
    return (await file.load()) ?? setup.recallLoad?.() ?? null;
  }
  const recorder = startMeterRecorder(store, { ...file, load }, setup.settings.poll.resources);
  const attention = startAttentionTracker((isWatched) => {
    feed.setWatched(isWatched);
    if (!isWatched) return;
    sampler.wake();
    reader.wake();
  });
  feed.setWatched(attention.isWatched());
  const options = { store, client, channel: feed, isWatched: attention.isWatched };
  const sampler = startLoadSampler(options);
  const reader = new GaugeReader(options);
  beforeStop(() => {
    attention.stop();
    reader.stop();
    sampler.stop();
    return recorder.stop();
  });
  return {
    want(request) {
      reader.want(request);
      sampler.show(request.graphs ?? (request.card === null ? [] : [request.card]));
    },
    wake: attention.wake,
    setFocus: attention.setFocus,
  };
}
