import { minuteMs } from '../../domain/base/duration.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { isClusterProblem } from '../../domain/doctor/confirmation.ts';
import { isMachineFault, listEvidenceReadings } from '../../domain/doctor/deciding-readings.ts';
import type { DoctorRead } from '../../domain/doctor/declaration.ts';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import { getFindingId } from '../../domain/doctor/finding.ts';
import { isGoingDown } from '../../domain/doctor/machine/machine.ts';
import type { ClusterState } from '../cluster.ts';
import { selectReportedIds } from '../findings.ts';
import { abortableDelay } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import type { DoctorController } from './doctor.ts';
import type { BackgroundPace } from './doctor-reader.ts';
import { planRereads } from './finding-nodes.ts';

export const rereadIntervalMs = minuteMs;

/** Changes with each election in etcd, whose reason only its log has. It is empty until a member has responded. */
function selectElection({ nodes }: ClusterState): string {
  const statuses = selectNodes(nodes).flatMap(({ facts }) => getLastValue(facts.etcdStatus) ?? []);
  return statuses.map(({ leaderId, raftTerm }) => `${leaderId} ${raftTerm}`).join();
}

interface RereadOptions {
  readonly cluster: ClusterStore;
  readonly doctor: DoctorController;
  /** That of the round, so that these reads delay it instead of adding to it. */
  readonly pace: BackgroundPace;
  readonly listConfirmed: () => readonly DoctorFinding[];
  readonly signal: AbortSignal;
}

/** A problem should end soon after its repair, so the evidence of all open ones is read again and again. */
export async function keepRereading({ cluster, doctor, pace, listConfirmed, signal }: RereadOptions): Promise<void> {
  let election = selectElection(cluster.getState());
  while (!signal.aborted) {
    await abortableDelay(rereadIntervalMs, signal);
    await pace.awaitCalm(signal);
    if (signal.aborted) return;
    const state = cluster.getState();
    // The feed sees the end of what it has reported.
    const reported = selectReportedIds(state);
    const open = listConfirmed().filter((finding) => isClusterProblem(finding) && !reported.has(getFindingId(finding)));
    // Only the kernel log shows where a shutdown hangs.
    const due: DoctorRead[] = [
      { reading: 'kernelLog', from: isGoingDown },
      ...planRereads(state, open, listEvidenceReadings),
    ];
    const before = election;
    election = selectElection(state);
    if (before !== '' && election !== before) due.unshift({ reading: 'etcdLog', from: isControlPlane });
    // They ask for their turns together, so that the round's reads do not come between them.
    await Promise.all([
      ...due.map((request) => doctor.readRequested([request], signal, { pace, isReread: true })),
      !open.every(isMachineFault) && doctor.readWarnings(signal),
    ]);
  }
}
