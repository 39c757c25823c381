import type { Advise } from '../../domain/advice/steps.ts';
import { formatRemedyClause } from '../../domain/doctor/finding.ts';
import { checkStorageHealth } from '../../domain/health/storage-checks.ts';
import { checkTalosHealth } from '../../domain/health/talos-checks.ts';
import { createHealthCheck, type HealthCheck, type HealthFinding, healthFinding } from '../../domain/health/types.ts';
import { formatWithSubject, isAboutCluster, type ProblemPart } from '../../domain/problems/problems.ts';
import { selectAdvise } from '../advice.ts';
import type { ClusterState } from '../cluster.ts';
import { selectClusterVerdict, selectProblems, selectReasons } from '../problems.ts';
import { memoizeStable, selectEtcd, selectEtcdDoubt, selectNodes, selectStorage } from '../selectors.ts';

/** Evaluates the health checks that Talos would report, using the current data. */
const selectTalosChecks: (state: ClusterState) => readonly HealthCheck[] = memoizeStable((state) =>
  checkTalosHealth({
    now: state.clock,
    nodes: selectNodes(state.nodes),
    etcd: selectEtcd(state),
    etcdDoubt: selectEtcdDoubt(state),
    accessFailure: state.accessFailure,
    certificateNotAfter: state.certificateNotAfter,
    advise: selectAdvise(state),
  }),
);

const toFailure = (part: ProblemPart, advise: Advise): HealthFinding =>
  healthFinding(
    'failed',
    formatWithSubject(part),
    null,
    part.finding ? formatRemedyClause(part.finding, advise) : null,
  );

function asWarning(check: HealthCheck): HealthCheck {
  if (check.state !== 'failed') return check;
  const findings = check.findings.map((finding) =>
    finding.state === 'failed' ? { ...finding, state: 'warning' as const } : finding,
  );
  return { ...check, state: 'warning', findings };
}

function checkEverythingRead(state: ClusterState): readonly HealthCheck[] {
  const findings = selectReasons(state, 'unread').map((part) => toFailure(part, selectAdvise(state)));
  if (findings.length === 0) return [];
  return [createHealthCheck({ id: 'unread', title: 'everything could be read', passed: '', findings, reading: null })];
}

/** The checks only sort the details. The list of problems decides whether any of them fails, as it does for `--once`. */
export function selectHealthChecks(state: ClusterState): readonly HealthCheck[] {
  const checks = [
    ...selectTalosChecks(state),
    ...checkStorageHealth(selectStorage(state)),
    ...checkEverythingRead(state),
  ];
  const { health, reasons } = selectClusterVerdict(state);
  if (health === 'healthy') return checks.map(asWarning);
  const apart = selectProblems(state).filter((problem) => !isAboutCluster(problem));
  const others = [...selectReasons(state, 'rule'), ...apart].map((part) => toFailure(part, selectAdvise(state)));
  const isShown = others.length > 0 || checks.some((check) => check.state === 'failed');
  const findings = isShown ? others : reasons.map((reason) => healthFinding('failed', reason));
  if (findings.length === 0) return checks;
  const titles = { id: 'problems', title: 'nothing else is wrong', passed: '' };
  return [...checks, createHealthCheck({ ...titles, findings, reading: null })];
}
