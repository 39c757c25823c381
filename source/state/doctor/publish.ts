import { isDeepStrictEqual } from 'node:util';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import { isApplicationFinding } from '../../domain/finding-kinds.ts';
import type { ClusterState } from '../cluster.ts';
import { filterDoctorOnlyProblems } from '../findings.ts';
import { selectMachinesVerdict } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { type DoctorState, type DoctorStore, selectDiagnosis } from './select-diagnosis.ts';

export const selectDoctorOnlyProblems = (cluster: ClusterState, read: DoctorState): readonly DoctorFinding[] =>
  filterDoctorOnlyProblems(
    cluster,
    selectDiagnosis(cluster, read).problems.filter((one) => !isApplicationFinding(one)),
  );

/**
 * Copies the problems that only the doctor detects into the cluster state, so that the header agrees with the
 * doctor's page. The returned function stops copying and removes the problems, which would otherwise go stale.
 */
export function publishDoctorProblems(cluster: ClusterStore, doctor: DoctorStore): () => void {
  function publish(): void {
    const state = cluster.getState();
    const diagnosed = selectDoctorOnlyProblems(state, doctor.getState());
    if (!isDeepStrictEqual(diagnosed, state.diagnosed ?? [])) updateStore(cluster, (now) => ({ ...now, diagnosed }));
  }
  const stops = [
    doctor.subscribe((now, before) => {
      if (now.reading === null || now.muted !== before.muted) publish();
    }),
    // Most problems also depend on the live view, and one that has cleared there must not stay in the header.
    cluster.subscribe((now, before) => {
      if (!now.diagnosed?.length || now.diagnosed !== before.diagnosed) return;
      const isSame = isDeepStrictEqual(selectMachinesVerdict(now), selectMachinesVerdict(before));
      if (!isSame || now.clock !== before.clock) publish();
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    if (cluster.getState().diagnosed?.length) updateStore(cluster, (now) => ({ ...now, diagnosed: [] }));
  };
}
