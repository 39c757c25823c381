import { createStore } from 'zustand/vanilla';
import { getLastList } from '../../domain/base/loaded.ts';
import { areAllNameServersSilent } from '../../domain/doctor/machine/network.ts';
import { abortableDelay } from '../pause.ts';
import { getPartReading } from '../tabs/tab-store.ts';
import { initialDoctorState } from './doctor.ts';
import { PartReader, type PartSources } from './part-reader.ts';
import { type DoctorPartRequest, onlyFrom } from './part-requests.ts';
import type { DoctorState } from './select-diagnosis.ts';

/** One lost packet makes a name server unhealthy for a moment, so only a second read proves an outage. */
const secondReadDelayMs = 1500;

/** Reads the little of the doctor's data that `--once` has time for. */
export async function readDisksAndNameServers(sources: PartSources): Promise<DoctorState> {
  const store = createStore<DoctorState>()(() => initialDoctorState);
  const { signal } = new AbortController();
  const read = (...requests: DoctorPartRequest[]) => new PartReader(sources, store, signal).read(requests);
  await read(['mounts'], ['nameServers']);
  const silent = [...store.getState().nodes].flatMap(([address, readings]) =>
    areAllNameServersSilent(getLastList(getPartReading(readings, 'nameServers').loaded)) ? address : [],
  );
  if (silent.length > 0) {
    await abortableDelay(secondReadDelayMs);
    await read(['nameServers', onlyFrom(silent)]);
  }
  return store.getState();
}
