import { expect, it, vi } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import { type ContactTrackerOptions, createContactTracker } from '../../../source/state/reader/contacts.ts';
import { createClusterStore } from '../../../source/state/store.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

it.each([
  ['reads all facts of a node again if a probe shows a reboot that was too quick to be seen', 'another', 1],
  ['reads nothing more if a probe shows the same boot', undefined, 0],
])('%s', async (_, bootMarker, reads) => {
  const [{ address, facts } = expect.unreachable()] = homelabNodes;
  const status = { ...getLastValue(facts.machineStatus), ...(bootMarker && { bootMarker }) };
  const result = { values: new Map([[address, status]]), errors: new Map(), durationMs: 10 };
  const add = vi.fn();
  const tracker = createContactTracker({
    store: createClusterStore(clusterOf(homelabNodes)),
    prober: { probe: async () => result, whenSlow: () => new Promise(() => {}) },
    ...{
      pace: { slowRequestMs: () => 1000, recordResponse() {} },
      arrivals: { add, expect() {}, settle() {} },
      link: { needsProof: () => false },
      random: () => 0,
      overdueMs: () => 1000,
      onLost() {},
    },
  } as unknown as ContactTrackerOptions);
  await tracker.probeUntilSlow(address);
  tracker.stop();
  expect(add).toHaveBeenCalledTimes(reads);
});
