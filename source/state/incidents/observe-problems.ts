import { getCurrentApps } from '../../domain/apps/summary.ts';
import { isClientSideFailure } from '../../domain/base/failure.ts';
import type { ReadingName } from '../../domain/base/freshness.ts';
import { getLastValue, isNotAllowed, type Loaded } from '../../domain/base/loaded.ts';
import { failureThreshold, getHostname, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { Absence, ProblemObservation, RecordedFault } from '../../domain/incidents/incidents.ts';
import type { NodeListing } from '../../domain/incidents/moved-nodes.ts';
import { failingChecksKey } from '../../domain/problems/failing-checks.ts';
import type { ClusterProblem } from '../../domain/problems/problems.ts';
import { noProblemDetails } from '../../domain/problems/problems.ts';
import { getStorageReadProblem } from '../../domain/storage/blockers.ts';
import type { ClusterState } from '../cluster.ts';
import { selectShownProblems } from '../cluster-answer.ts';
import { silenceText } from '../link-loss.ts';
import { selectOutageDates, selectProblems } from '../problems.ts';
import { memoize, selectEtcd, selectNodes } from '../selectors.ts';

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
function isRead(state: ClusterState, { key, subject, finding }: RecordedFault): boolean {
  const { storage, nodes } = state;
  // A new session needs several rounds to list them again.
  if (key === failingChecksKey) return state.round?.failedChecks.length === 0;
  const id = finding?.id;
  if (id && (state.round?.suspected.has(id) || state.round?.confirmed.has(id))) return false;
  // Readings that failed together return one by one.
  if (finding?.name === 'unknown' && selectProblems(state).some((problem) => problem.finding?.name === 'unknown'))
    return false;
  if (finding?.name === 'api-down') return state.kubernetesNodes.status === 'ok' || isNotAllowed(state.kubernetesNodes);
  if (subject.kind === 'app') return Boolean(getCurrentApps(state));
  if (subject.kind === 'storage' && finding)
    return storage?.status === 'ok' && storage.value.every((system) => getStorageReadProblem(system) === null);
  if (subject.kind !== 'node') return true;
  const node = nodes.byId[subject.address];
  return node?.contact.state === 'answering' && hasReadingFor(state, node, finding?.readings ?? []);
}

function hasReadingFor({ round }: ClusterState, node: NodeRecord, readings: readonly ReadingName[]): boolean {
  const getReading = round?.readings.getNodeReadings(node).getReading;
  return !getReading || readings.length === 0 || readings.some((name) => getReading(name).status !== 'failed');
}

const isRemoved = ({ nodes }: ClusterState, { subject }: RecordedFault): boolean =>
  subject.kind === 'node' && !nodes.byId[subject.address];

/** A node that discovery has forgotten has a row only once Kubernetes has listed it. */
const mayListMoreNodes = ({ kubernetesNodes, isKubernetesLost }: ClusterState): boolean =>
  kubernetesNodes.status === 'loading' || isKubernetesLost === true;

const selectNodeNames = memoize(
  (nodes: ClusterState['nodes']) =>
    new Map(selectNodes(nodes).map((node) => [node.address, node.sharesName ? null : getHostname(node)])),
);

export const selectNodeListing = ({ nodes, moved }: ClusterState): NodeListing => ({
  names: selectNodeNames(nodes),
  moved,
});

function describeLostLink({ linkOutage, accessFailure }: ClusterState, cause: ClusterProblem | undefined): string {
  if (linkOutage?.jumpFailure) return 'the connection to the jump host is lost';
  if (cause && accessFailure && accessFailure.kind !== 'endpoint' && isClientSideFailure(accessFailure))
    return cause.text;
  return silenceText;
}

/** While nothing can be read, that is the only problem, whatever its reason is at the moment. */
function selectLostLink(state: ClusterState): ClusterProblem | null {
  if (!state.linkOutage && state.accessFailure === null) return null;
  const problems = selectProblems(state);
  const cause = problems.find(({ finding }) => finding?.name === 'access' || finding?.name === 'talosconfig');
  const text = describeLostLink(state, cause);
  const isPlanned = cause ? cause.excuse === 'planned' : problems.some(({ excuse }) => excuse === 'planned');
  return {
    ...noProblemDetails,
    key: 'link',
    subject: { kind: 'link' },
    severity: 'unknown',
    short: text,
    text,
    excuse: isPlanned ? 'planned' : null,
  };
}

/** What one view knows about its own sight. */
export interface Viewpoint {
  /** When this view last listed each fault, by key. */
  readonly listedAt: ReadonlyMap<string, number>;
  /** The user has named the nodes, so the cluster may have others. */
  readonly hasFixedNodes: boolean;
}

function explainAbsence(state: ClusterState, fault: RecordedFault, view: Viewpoint): Absence {
  if (fault.subject.kind === 'link') return 'over';
  // Another view may have found it, or an earlier session, with a check that this view has yet to run.
  const checkedAt = Math.max(view.listedAt.get(fault.key) ?? 0, state.round?.fullCheck?.at ?? 0);
  if (checkedAt < fault.listedAt) return 'unread';
  if (isRemoved(state, fault)) return view.hasFixedNodes || mayListMoreNodes(state) ? 'unread' : 'dismissed';
  if (fault.finding && state.mutedKinds?.includes(fault.finding.name)) return 'dismissed';
  return isRead(state, fault) ? 'over' : 'unread';
}

/** Gives the list of problems, and says why a recorded fault is missing from it. */
export function observeProblems(state: ClusterState, at: number, view: Viewpoint): ProblemObservation {
  const link = selectLostLink(state);
  const outageDates = selectOutageDates(state);
  if (link) return { at, problems: [link], outageDates, explainAbsence: () => 'unread' };
  const problems = selectShownProblems(state);
  return { at, problems, outageDates, explainAbsence: (fault) => explainAbsence(state, fault, view) };
}
