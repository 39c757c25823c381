import { formatRemedyClause } from '../../domain/doctor/finding.ts';
import { checkTalosHealth } from '../../domain/health/talos-checks.ts';
import { createHealthCheck, type HealthCheck, healthFinding } from '../../domain/health/types.ts';
import { formatWithSubject } from '../../domain/problems/problems.ts';
import type { ClusterState } from '../cluster.ts';
import { selectSymptoms } from '../problems.ts';
import { memoizeStable, selectEtcd, selectEtcdDoubt, selectNodes } from '../selectors.ts';

/** Evaluates the health checks that Talos would report, using the current data. */
export const selectTalosChecks: (state: ClusterState) => readonly HealthCheck[] = memoizeStable((state) =>
  checkTalosHealth({
    now: state.clock,
    nodes: selectNodes(state.nodes),
    etcd: selectEtcd(state),
    etcdDoubt: selectEtcdDoubt(state),
    accessFailure: state.accessFailure,
    certificateNotAfter: state.certificateNotAfter,
  }),
);

/** Returns a check only if there is a problem that no other check reports. */
export function listOtherProblemChecks(state: ClusterState): readonly HealthCheck[] {
  const findings = selectSymptoms(state, 'rule').map((one) =>
    healthFinding('failed', formatWithSubject(one), null, one.finding ? formatRemedyClause(one.finding) : null),
  );
  const titles = { id: 'problems', title: 'nothing else is wrong', passed: '' };
  return findings.length === 0 ? [] : [createHealthCheck({ ...titles, findings, reading: null })];
}
