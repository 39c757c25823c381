import { isClusterProblem, type TrackedFindings, trackFindings } from '../../domain/doctor/confirmation.ts';
import { listDecidingReadings } from '../../domain/doctor/deciding-readings.ts';
import type { ClusterState } from '../cluster.ts';
import { selectFullDiagnosis, selectReportedIds } from '../findings.ts';
import { stretchDeadline } from '../fully-read.ts';
import { abortableDelay, runWithTimeout } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { DoctorController } from './doctor.ts';
import { listUnreportedFailures } from './failed-readings.ts';
import { canConfirmFinding, planRereads } from './finding-nodes.ts';
import { withRoundResult } from './round-result.ts';
import { type DoctorState, toDoctorReadings } from './select-diagnosis.ts';

/** Anything not read within the timeout is reported as unknown. Large clusters get more time. */
export const doctorTimeoutsMs = { min: 60_000, perNode: 250 };

export function getDoctorDeadline(cluster: ClusterStore): () => number {
  const { min, perNode } = doctorTimeoutsMs;
  return stretchDeadline(cluster, Math.max(min, perNode * cluster.getState().nodes.ids.length));
}

/** One lost packet makes a name server unhealthy for a moment, so only a second read proves a fault. */
const secondReadDelayMs = 1500;

const listFound = (state: ClusterState, read: DoctorState): TrackedFindings =>
  trackFindings(new Map(), {
    chains: selectFullDiagnosis(state, toDoctorReadings(read)).chains,
    reported: selectReportedIds(state),
    isRead: () => true,
    now: performance.now(),
  });

async function rereadSuspected(state: ClusterState, doctor: DoctorController, signal: AbortSignal): Promise<void> {
  const suspected = [...listFound(state, doctor.store.getState()).values()]
    .filter(({ finding, isExplanation }) => !isExplanation && isClusterProblem(finding))
    .map(({ finding }) => finding);
  const requests = planRereads(state, suspected, listDecidingReadings);
  if (requests.length === 0) return;
  await abortableDelay(secondReadDelayMs, signal);
  await doctor.readRequested(requests, signal, { isReread: true });
}

/** Reads what a round of the live view reads, but all at once. Only a new problem costs a second read. */
export async function readSingleRound(cluster: ClusterStore, doctor: DoctorController): Promise<void> {
  await runWithTimeout(getDoctorDeadline(cluster), new AbortController().signal, async (signal) => {
    await doctor.read(signal, { scansWorkers: true, isPassive: true });
    await rereadSuspected(cluster.getState(), doctor, signal);
    return doctor;
  });
}

/** Counts those findings of `readSingleRound` that a live view would confirm. */
export function withSingleRound(state: ClusterState, read: DoctorState): ClusterState {
  const tracked = new Map(listFound(state, read));
  for (const [id, entry] of tracked)
    if (canConfirmFinding(state, entry, Date.now())) tracked.set(id, { ...entry, dueAt: null });
  const { round, ...rest } = withRoundResult(state, read, tracked);
  return { ...rest, ...(round && { round: { ...round, failedReadings: listUnreportedFailures(read) } }) };
}
