import { isDeepStrictEqual } from 'node:util';
import { isApart } from '../../domain/finding-kinds.ts';
import { beyondLiveView } from '../findings.ts';
import { selectMachinesVerdict } from '../selectors.ts';
import { type ClusterStore, update } from '../store.ts';
import { type DoctorStore, diagnosisOf } from './select-diagnosis.ts';

/**
 * Keeps the problems that only the doctor has read in the cluster's state, so that the header agrees with its page.
 *
 * @returns stops that, and removes them, because nobody refreshes them any more
 */
export function publishProblems(cluster: ClusterStore, doctor: DoctorStore): () => void {
  function publish(): void {
    const state = cluster.getState();
    const problems = diagnosisOf(state, doctor.getState()).problems.filter((one) => !isApart(one));
    const diagnosed = beyondLiveView(state, problems);
    if (!isDeepStrictEqual(diagnosed, state.diagnosed ?? [])) update(cluster, (now) => ({ ...now, diagnosed }));
  }
  const stops = [
    doctor.subscribe((now, before) => {
      if (now.reading === null || now.muted !== before.muted) publish();
    }),
    // Most problems also depend on the live view: one that has passed there must not stay in the header.
    cluster.subscribe((now, before) => {
      if (!now.diagnosed?.length || now.diagnosed !== before.diagnosed) return;
      const isSame = isDeepStrictEqual(selectMachinesVerdict(now), selectMachinesVerdict(before));
      if (!isSame || now.clock !== before.clock) publish();
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    if (cluster.getState().diagnosed?.length) update(cluster, (now) => ({ ...now, diagnosed: [] }));
  };
}
