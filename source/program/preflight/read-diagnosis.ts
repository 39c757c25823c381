import type { Settings } from '../../config/settings.ts';
import { getImpliedHealth } from '../../domain/cluster/status/finding-kinds.ts';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import { getFindingId } from '../../domain/doctor/finding.ts';
import type { AppWatch } from '../../state/apps/app-watch.ts';
import { createDoctor, type DoctorController } from '../../state/doctor/doctor.ts';
import { selectDiagnosis } from '../../state/doctor/select-diagnosis.ts';
import { selectReportedIds } from '../../state/findings.ts';
import { stretchDeadline, waitUntilFullyRead } from '../../state/fully-read.ts';
import { runWithTimeout } from '../../state/pause.ts';
import type { SurveyReader, SurveyReaderOptions } from '../../state/preflight/survey.ts';
import type { ClusterStore } from '../../state/store.ts';
import { listPodWarnings } from '../apps/app-watch.ts';
import { readChangeHistory } from '../history.ts';
import type { KubernetesCalls } from '../kubernetes-calls.ts';

interface DiagnosisOptions extends Pick<SurveyReaderOptions, 'cluster' | 'client' | 'channel'> {
  readonly survey: SurveyReader;
  readonly apps: AppWatch;
  readonly settings: Settings;
  readonly stateFolder: string;
  readonly kubernetesCalls: KubernetesCalls;
}

/** After this, the plan uses what has been read. */
const diagnosisTimeoutMs = 60_000;
const kubernetesTimeoutMs = 10_000;

/**
 * Reads what the doctor reads, for a plan. Silent machines, unexpected boots and boot entries have their own checks there.
 * The function keeps its readings, so that a failed read ends no finding.
 */
export function createDiagnosisReader(
  options: DiagnosisOptions,
): (signal: AbortSignal) => Promise<readonly DoctorFinding[]> {
  const { cluster, client, channel } = options;
  const doctor = createDoctor({
    cluster,
    client,
    readFromNodes: channel.readFromNodes,
    probe: async () => 'silent',
    readWarnings: (signal) => listPodWarnings(options, { signal, timeoutMs: kubernetesTimeoutMs }),
    readChanges: () => readChangeHistory(options, cluster.getState()),
    readRollback: async () => null,
    skipsDefaultEntries: true,
    mutedKinds: [],
    now: Date.now,
  });
  return (signal) => diagnose(doctor, cluster, signal);
}

async function diagnose(doctor: DoctorController, cluster: ClusterStore, signal: AbortSignal) {
  doctor.store.setState({ mutedKinds: cluster.getState().mutedKinds ?? [] });
  await runWithTimeout(stretchDeadline(cluster, diagnosisTimeoutMs), signal, async (until) => {
    // The roles and versions decide what is read from each node.
    await waitUntilFullyRead(cluster, diagnosisTimeoutMs, ({ nodes }) => {
      const responding = Object.values(nodes.byId).filter(
        ({ contact }) => contact.state === 'answering' || contact.state === 'unasked',
      );
      return responding.every(({ facts }) => facts.machineType.status !== 'loading');
    });
    await doctor.read(until);
    return doctor;
  });
  // The plan takes what the nodes report from the feed, where it stays current.
  const reported = selectReportedIds(cluster.getState());
  // A plan also checks what was muted on the screen.
  const problems = selectDiagnosis(
    { ...cluster.getState(), incidents: undefined },
    doctor.store.getState(),
  ).problems.filter((finding) => !reported.has(getFindingId(finding)) && getImpliedHealth(finding) !== 'healthy');
  // Logs are large, so only nodes with a problem keep theirs.
  doctor.store.setState(({ nodes }) => ({
    nodes: new Map([...nodes].filter(([address]) => problems.some(({ node }) => node === address))),
  }));
  return problems;
}
