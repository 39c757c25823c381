import { describeHeldStep, needsLease } from '../../advice/actions.ts';
import type { AdviceStep } from '../../advice/steps.ts';
import type { AppPod, AppRecord } from '../../apps/types.ts';
import { capitalize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import { findingRulesByName, hasTrait } from '../../cluster/status/finding-kinds.ts';
import type { Difference } from '../../comparison/findings.ts';
import { toSubject } from '../../comparison/signals.ts';
import type { FindingGroup } from '../../doctor/causes/finding-groups.ts';
import { learnerKey } from '../../doctor/etcd/etcd.ts';
import { removedMemberKey } from '../../doctor/etcd/etcd-member.ts';
import type { DoctorFinding } from '../../doctor/finding.ts';
import { hasTopic } from '../../doctor/finding.ts';
import { listFurtherEvidence } from '../../doctor/finding-facts.ts';
import { hideSecrets } from '../../secrets/secrets.ts';
import { isDownAfterTask } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { RunState, StopCause } from '../types.ts';
import { isUnread, listNodeSteps, listStoppingDifferences } from '../undo/move-back.ts';

// Not every problem that the doctor finds has stopped the run. One that has would also block a plan or pause a run,
// by itself or through its effects, and is no older than the run.

function canStopRun({ name }: DoctorFinding): boolean {
  const { beforeDown, duringRun } = findingRulesByName[name];
  const holdsRun = beforeDown === 'guard' || beforeDown === 'block' || duringRun === 'pause';
  return holdsRun && !hasTrait(name, 'vague') && !hasTrait(name, 'lasting');
}

/** What a node's verification waits for has spoilt its trial, if it still fails after the revert. */
function hasOutlastedTrial(state: RunState, { cause, addresses }: FindingGroup): boolean {
  const { node, nodeState } = getCurrentStep(state) ?? {};
  const isAwaited = findingRulesByName[cause.name].afterStep === 'wait';
  return isAwaited && nodeState?.condition === 'reverted' && addresses.includes(node?.address ?? '');
}

const listChangedAddresses = (state: RunState): readonly string[] =>
  [
    ...(state.plan.upgradedBefore ?? []),
    ...listNodeSteps(state).flatMap(({ node, nodeState }) => (nodeState.starts > 0 ? node : [])),
  ].map(({ address }) => address);

function hasUnchangedNode(state: RunState, addresses: readonly string[]): boolean {
  const changed = listChangedAddresses(state);
  return addresses.some((address) => !changed.includes(address));
}

/**
 * Whether the Kubernetes API fails on a control plane that the run has not changed, so that the version cannot be why.
 * @param failing - the addresses of the failing API servers, if the doctor has found any. Otherwise all have failed if the comparison could read none.
 */
export function isApiLost(state: RunState, failing?: readonly string[]): boolean {
  const { plan, comparison } = state;
  if (failing) return hasUnchangedNode(state, failing);
  const servers = plan.nodes.flatMap(({ role, address }) => (role === 'controlplane' ? address : []));
  const isNoneRead = comparison?.workloads === null && listStoppingDifferences(state).some(isUnread);
  return isNoneRead && (plan.controlPlanesStaying > 0 || hasUnchangedNode(state, servers));
}

const listKeptDown = (state: RunState): readonly string[] =>
  listNodeSteps(state).flatMap(({ node, task, nodeState }) =>
    nodeState.starts > 0 && isDownAfterTask(task) ? node.address : [],
  );

function toStopCause(
  { cause, each, nodes, addresses }: FindingGroup,
  state: RunState,
  showSteps: DiagnosedRun['showSteps'],
): StopCause {
  const { name, text, next, steps = [] } = cause;
  const shown = showSteps(steps);
  const cure = [next];
  if (shown.blocker !== null) cure.push(`${capitalize(describeHeldStep(shown.blocker))}.`);
  else if (steps.some(needsLease)) cure.push('End this run before you change a node.');
  // A silent machine has no error to quote, only hints.
  const isSilent = hasTopic(cause, 'silence') || name === 'not-responding';
  // The most telling evidence comes first. Unlike the group's, a finding's own has no guesses among it.
  const [quote] = isSilent ? [] : listFurtherEvidence(each[0] ?? {});
  const isElsewhere = name === 'api-down' ? isApiLost(state, cause.concerns ?? []) : hasUnchangedNode(state, addresses);
  // A rollback changes neither the node's data nor etcd's list of members.
  const outlastsRollback =
    steps.some(({ action }) => action === 'wipe') || [removedMemberKey, learnerKey].includes(cause.key);
  return {
    key: cause.key,
    kind: name,
    ...(cause.subject?.kind === 'service' && { service: cause.subject.name }),
    nodes,
    text: hideSecrets(text),
    ...(quote && { error: hideSecrets(`${quote.label}: ${quote.text}`) }),
    ...(cause.kindDetails && { kindDetails: hideSecrets(cause.kindDetails) }),
    cure: cure.join(' '),
    commands: [...shown.commands],
    isUnrelated: isElsewhere || hasTrait(name, 'outlasts rollback') || outlastsRollback || hasTopic(cause, 'shutdown'),
  };
}

/** The clocks of the nodes date most problems, and may be a little off. */
export const clockErrorMs = minuteMs;

/** If the run has seen a node fail, that counts for more than the node's own date. */
const isNew = ({ disturbances }: RunState, { cause, nodes }: FindingGroup, begunAt: number): boolean =>
  (cause.since ?? begunAt) >= begunAt - clockErrorMs || disturbances.some(({ node }) => node && nodes.includes(node));

interface DiagnosedRun {
  showSteps(steps: readonly AdviceStep[]): { readonly commands: readonly string[]; readonly blocker: string | null };
  /** The doctor's problems, the most basic first. */
  readonly groups: readonly FindingGroup[];
  /** Their names. */
  readonly controlPlanes: readonly string[];
  readonly begunAt: number;
}

/** The doctor lists a refusal by the only endpoint as an effect of the lost connection, although it is the cause. */
const listRefusals = (group: FindingGroup): readonly FindingGroup[] =>
  group.follows
    .filter(({ finding }) => hasTrait(finding.name, 'refusal'))
    .map(({ finding, nodes, addresses }) => ({ ...group, cause: finding, each: [finding], nodes, addresses }));

export function findRootCause(
  state: RunState,
  { groups, controlPlanes, begunAt, showSteps }: DiagnosedRun,
): StopCause | null {
  const { node, nodeState } = getCurrentStep(state) ?? {};
  // Without its only control plane a cluster cannot be reached, but the run knows where that went.
  const isOnlyWayIn =
    controlPlanes.length === 1 && node?.role === 'controlplane' && nodeState?.condition === 'does not answer';
  const keptDown = listKeptDown(state);
  const candidates = isOnlyWayIn ? [...groups, ...groups.flatMap(listRefusals)] : groups;
  const found = candidates.find((group) => {
    const { cause, follows, addresses } = group;
    return (
      !hasTrait(cause.name, 'vague') &&
      (!isOnlyWayIn || addresses.includes(node.address)) &&
      ([cause, ...follows.map(({ finding }) => finding)].some(canStopRun) || hasOutlastedTrial(state, group)) &&
      isNew(state, group, begunAt) &&
      !addresses.some((address) => keptDown.includes(address))
    );
  });
  if (!found) return null;
  const isAboutEndpoint =
    found.cause.name === 'access' && hasTopic(found.cause, 'silence') && controlPlanes.length === 1;
  return toStopCause(isAboutEndpoint ? { ...found, nodes: controlPlanes } : found, state, showSteps);
}

/**
 * The pod that has crashed last among those that hold the run up.
 * @param blamed - the names in Kubernetes of the nodes that are to blame, if any is
 */
export function findCrashedPod(
  differences: readonly Pick<Difference, 'subject'>[],
  blamed: readonly string[],
  apps: AppRecord | null,
  begunAt: number,
): AppPod | undefined {
  const subjects = differences.map(({ subject }) => toSubject(subject.app ?? ''));
  if (subjects.length === 0) return undefined;
  // The differences are in the order of the page, whose first cause matters most.
  const getRank = ({ id, node }: AppPod): number => {
    const at = subjects.indexOf(toSubject(id, node));
    return at < 0 ? subjects.length : at;
  };
  return [...(apps?.values() ?? [])]
    .flatMap(({ pods }) => pods)
    .filter(({ crash }) => crash && crash.at >= begunAt)
    .filter((pod) => (blamed.length > 0 ? blamed.includes(pod.node ?? '') : getRank(pod) < subjects.length))
    .sort((a, b) => getRank(a) - getRank(b) || Number(b.crash?.at) - Number(a.crash?.at))[0];
}
