import { getAppMuteId, getCurrentApps } from '../../domain/apps/summary.ts';
import { getLastValue, isNotAllowed, type Loaded } from '../../domain/base/loaded.ts';
import type { Absence, ProblemObservation } from '../../domain/changes/news.ts';
import { failureThreshold, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getFindingId } from '../../domain/doctor/confirmation.ts';
import { isFindingMuted } from '../../domain/doctor/finding.ts';
import type { ClusterProblem } from '../../domain/health/problems.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { getStorageReadProblem } from '../../domain/storage/blockers.ts';
import type { ClusterState } from '../cluster.ts';
import { selectProblems } from '../problems.ts';
import { selectEtcd, selectNodes } from '../selectors.ts';

const isNodeHealthKnown = ({ contact, facts }: NodeRecord): boolean =>
  contact.failures >= failureThreshold ||
  [facts.machineStatus, facts.services].every(
    (fact: Loaded<unknown>) => getLastValue(fact) !== null || isNotAllowed(fact),
  );

/** Returns true once the nodes and their health are known. Other data is not awaited, as it is slow on large clusters. */
export function isHealthKnown(state: ClusterState): boolean {
  const isListed = state.members.status !== 'loading' && state.clusterName.status !== 'loading';
  if (state.accessFailure === null && (state.isCheckingApi || !isListed)) return false;
  return !selectEtcd(state).isPending && selectNodes(state.nodes).every(isNodeHealthKnown);
}

/** Whether what showed the problem can be read now. */
function isRead(state: ClusterState, { subject, finding }: ClusterProblem): boolean {
  const { storage, nodes, moved } = state;
  const id = finding && getFindingId(finding);
  if (id && (state.round?.suspected.has(id) || state.round?.confirmed.has(id))) return false;
  // Readings that failed together return one by one.
  if (finding?.name === 'unknown' && selectProblems(state).some((one) => one.finding?.name === 'unknown')) return false;
  if (subject.kind === 'app') return Boolean(getCurrentApps(state));
  if (subject.kind === 'storage' && finding)
    return storage?.status === 'ok' && storage.value.every((system) => getStorageReadProblem(system) === null);
  if (subject.kind !== 'node') return true;
  return nodes.byId[moved[subject.address] ?? subject.address]?.contact.state === 'answering';
}

function isDismissed(state: ClusterState, { subject, finding }: ClusterProblem): boolean {
  const { muted = [], nodes, moved } = state;
  if (subject.kind === 'node' && !nodes.byId[moved[subject.address] ?? subject.address]) return true;
  if (subject.kind !== 'app') return finding !== undefined && isFindingMuted(finding, muted);
  const keys = [...(getCurrentApps(state)?.keys() ?? [])];
  return keys.some((key) => getAppName(key) === subject.name && muted.includes(getAppMuteId(key)));
}

/** While nothing can be read, that is the only problem, whatever its reason is at the moment. */
function selectLostLink(state: ClusterState): ClusterProblem | null {
  if (!state.linkOutage && state.accessFailure === null) return null;
  const problems = selectProblems(state);
  const first =
    problems.find(({ finding }) => finding?.name === 'access' || finding?.name === 'talosconfig') ?? problems[0];
  if (!first) return null;
  const isPlanned = !first.finding && problems.some(({ excuse }) => excuse === 'planned');
  return {
    ...first,
    key: 'link',
    subject: { kind: 'link' },
    severity: state.linkOutage ? 'unknown' : first.severity,
    short: first.text,
    effects: [],
    symptoms: [],
    takesDown: { apps: [], data: [] },
    excuse: isPlanned ? 'planned' : first.excuse,
  };
}

/** Gives the list of problems, and says why an earlier one is missing from it. */
export function observeProblems(state: ClusterState, at: number): ProblemObservation {
  const link = selectLostLink(state);
  if (link) return { at, problems: [link], explainAbsence: () => 'unread' };
  const explainAbsence = (problem: ClusterProblem): Absence => {
    if (isDismissed(state, problem)) return 'dismissed';
    return isRead(state, problem) ? 'over' : 'unread';
  };
  return { at, problems: selectProblems(state), explainAbsence };
}
