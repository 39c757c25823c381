import { Gauge, Registry } from '@prometheus-io/client';
import type { Health } from '../../domain/cluster/status/health.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { buildJsonSnapshot } from '../../state/json-snapshot.ts';
import { selectProblems } from '../../state/problems.ts';
import { countReadyVoters } from '../../state/ready-counts.ts';
import { selectEtcd } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { readNodesOnce } from '../nodes/run.ts';
import { openStdoutPrinter } from '../shared/print.ts';

const healthStates: readonly Health[] = ['healthy', 'degraded', 'unhealthy', 'unknown'];

interface Sample {
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
}

const toHealthSamples = (health: Health, labels: Sample['labels'] = {}): readonly Sample[] =>
  healthStates.map((state) => ({ labels: { ...labels, state }, value: Number(state === health) }));

function listProblemSamples(state: ClusterState): readonly Sample[] {
  return selectProblems(state).map(({ finding, subject, severity, excuse }) => ({
    labels: {
      kind: finding?.name ?? subject.kind,
      subject: 'name' in subject ? subject.name : subject.kind,
      severity,
      excuse: excuse ?? 'none',
    },
    value: 1,
  }));
}

/** Returns -1 without a quorum, and null if that is unknown. */
function countSpareMembers(state: ClusterState): number | null {
  if (selectProblems(state).some(({ finding }) => finding?.name === 'etcd-quorum')) return -1;
  const { quorum } = selectEtcd(state);
  return quorum?.held && countReadyVoters(state).ready !== null ? quorum.tolerates : null;
}

/** Prometheus' text format. What is unknown has no sample. The metrics are listed in docs/monitoring.md. */
export function formatHealthMetrics(state: ClusterState, now: number): Promise<string> {
  const registry = new Registry();
  // The cluster's own name is unknown while no node responds, and a label must not change then.
  registry.setDefaultLabels({ context: state.context });
  function addGauge(name: string, help: string, samples: readonly Sample[]): void {
    const labelNames = Object.keys(samples[0]?.labels ?? {});
    if (samples.length === 0) return;
    const gauge = new Gauge({ name: `talos_tui_${name}`, help, labelNames, registers: [registry] });
    for (const { labels = {}, value } of samples) gauge.inc(labels, value);
  }

  const { cluster, nodes } = buildJsonSnapshot(state, now);
  const spareMembers = countSpareMembers(state);
  const expiresAt = state.certificateNotAfter;
  addGauge(
    'cluster_health',
    'The health of the cluster: 1 for its state, and 0 for the others.',
    toHealthSamples(cluster.health),
  );
  addGauge(
    'node_health',
    'The health of a node: 1 for its state, and 0 for the others.',
    nodes.flatMap(({ address, hostname, health }) => toHealthSamples(health, { node: hostname ?? address, address })),
  );
  addGauge('problems', 'The open problems, without their effects.', listProblemSamples(state));
  addGauge(
    'etcd_spare_members',
    'How many more members etcd can lose, or -1 without a quorum.',
    spareMembers === null ? [] : [{ value: spareMembers }],
  );
  addGauge(
    'certificate_expiry_timestamp_seconds',
    'When the certificate of the talosconfig expires.',
    expiresAt === null ? [] : [{ value: Math.floor(expiresAt / 1000) }],
  );
  addGauge('reading_timestamp_seconds', 'When the cluster was read.', [{ value: Math.floor(now / 1000) }]);
  return registry.metrics();
}

/**
 * Runs `talos-tui health --metrics`. It exits with 0 whatever the verdict is, or a script that replaces its file only
 * after a success would keep the last healthy one.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function printHealthMetrics(program: ProgramOptions, shutdown: Shutdown): Promise<void> {
  const state = await readNodesOnce(program, shutdown);
  await openStdoutPrinter(shutdown)(await formatHealthMetrics(state, Date.now()));
  shutdown.begin({ kind: 'quit', exitCode: exitCodes.healthy, message: null });
}
