import { formatNameList } from '../../base/count-text.ts';
import { type Difference, getOverallVerdict, listDecisiveDifferences } from '../../comparison/findings.ts';
import { forecastDrain } from '../../forecast/forecast.ts';
import type { Placement } from '../../forecast/placement.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getCurrentStep, haltForUser } from '../machine/transitions.ts';
import { getLeftoverCordons } from '../preflight/leftovers.ts';
import { toUnkeyedReasons } from '../stop/reasons.ts';
import type { MovedApps, RunNodeRef, RunPlanNode, RunState, RunTransition } from '../types.ts';
import { listHealthProblems } from '../verify/health.ts';
import { isEmptied, listEmptied, withMoveBack } from './undo-state.ts';

export interface PlacedStep extends CurrentStep {
  readonly at: number;
}

/** One step for each node: its upgrade, or else its first. */
export function listNodeSteps(state: RunState): readonly PlacedStep[] {
  const steps = new Map<string, PlacedStep>();
  for (const at of state.plan.nodes.keys()) {
    const step = getCurrentStep({ plan: state.plan, nodes: state.nodes, at });
    if (step && (step.task.kind === 'upgrade' || !steps.has(step.node.address)))
      steps.set(step.node.address, { ...step, at });
  }
  return [...steps.values()];
}

export function listStoppingDifferences({ phase, comparison }: RunState): readonly Difference[] {
  const isWorse = comparison !== undefined && getOverallVerdict(comparison) === 'worse';
  const isStopped = phase === 'failed' || ((phase === 'paused' || phase === 'ended') && isWorse);
  return isStopped ? listDecisiveDifferences(comparison) : [];
}

/** The difference is only that something could not be compared. */
export const isUnread = ({ subject }: Difference): boolean => subject.kind === 'unread';

/** A warning, an error in a log or a broken pod network leaves the pods ready. */
export const isAboutPods = ({ subject }: Difference): boolean => ['workload', 'CronJob', 'pods'].includes(subject.kind);

const listAppDifferences = (state: RunState, { name }: RunNodeRef): readonly Difference[] =>
  listStoppingDifferences(state).filter(({ failsOn }) => failsOn?.includes(name));

const hasAppDifference = (state: RunState, { node }: { readonly node: RunNodeRef }): boolean =>
  listAppDifferences(state, node).length > 0;

const listOwnDifferences = (state: RunState, { name }: RunNodeRef): readonly Difference[] =>
  listStoppingDifferences(state).filter(({ node }) => node === name);

const hasDifference = (state: RunState, step: { readonly node: RunNodeRef }): boolean =>
  hasAppDifference(state, step) || listOwnDifferences(state, step.node).length > 0;

/** Says what the comparisons have found wrong with a node that has the change, or returns null. */
export function describeNodeFault(state: RunState, node: RunNodeRef): string | null {
  const ofApps = listAppDifferences(state, node);
  if (ofApps.some(isAboutPods)) return 'pods fail here';
  if (isEmptied(state, node)) return 'cordoned';
  const own = [...ofApps, ...listOwnDifferences(state, node)];
  if (own.length === 0) return null;
  return own.every(isUnread) ? 'not fully checked' : 'has a new problem';
}

/** The nodes because of which the run has stopped. A node stays blamed after its pods were moved back. */
export const listBlamedSteps = (state: RunState): readonly PlacedStep[] =>
  listNodeSteps(state).filter(
    (step) => step.nodeState.starts > 0 && (isEmptied(state, step.node) || hasDifference(state, step)),
  );

/** The same for the nodes that were upgraded before the run. */
export const listBlamedUpgradedBefore = (state: RunState): readonly RunNodeRef[] =>
  (state.plan.upgradedBefore ?? []).filter((node) => isEmptied(state, node) || hasDifference(state, { node }));

export const listBlamedNodes = (state: RunState): readonly RunNodeRef[] => [
  ...listBlamedUpgradedBefore(state),
  ...listBlamedSteps(state).map(({ node }) => node),
];

/** Whether the run has stopped because of other nodes, and nothing is wrong with the current one. */
export function isOtherNodeAtFault(state: RunState): boolean {
  const turn = getCurrentStep(state);
  const blamed = listBlamedNodes(state);
  if (!turn || blamed.length === 0 || blamed.some(({ address }) => address === turn.node.address)) return false;
  const { starts, condition, before, observation } = turn.nodeState;
  if (starts === 0) return true;
  if (condition !== 'not well' || !before || observation?.version !== turn.node.toVersion) return false;
  return listHealthProblems(before, { isMember: turn.node.role !== 'worker' }, observation).length === 0;
}

function isOldAndUsable({ nodeState: { starts, condition, before, observation } }: CurrentStep): boolean {
  const isOld = ['untouched', 'installed, not rebooted', 'rolled back'].includes(condition);
  return starts === 0 || (isOld && observation?.kubernetesReady === true && before?.cordoned === false);
}

export interface PodMove {
  /** The nodes to cordon and drain. */
  readonly from: readonly RunNodeRef[];
  /** The old nodes that the run has cordoned. */
  readonly uncordon: readonly RunPlanNode[];
  /** The other upgraded nodes. The pods might fail there as well, so they are cordoned during the move. */
  readonly others: readonly RunNodeRef[];
}

/** Returns null unless an upgraded node is to blame, and an old one can take its pods. */
export function planMoveBack(state: RunState): PodMove | null {
  if (state.step?.end === null || listStoppingDifferences(state).length === 0) return null;
  const steps = listNodeSteps(state).filter(({ task }) => task.kind === 'upgrade');
  const upgraded = steps.filter((step) => !isOldAndUsable(step));
  // The node that is being verified came back empty, unless pods fail on it.
  const blamed = upgraded.filter((step) => (step.at === state.at ? hasAppDifference : hasDifference)(state, step));
  const { upgradedBefore = [] } = state.plan;
  const from = [...upgradedBefore.filter((node) => hasDifference(state, { node })), ...blamed.map(({ node }) => node)];
  // Control planes often take no pods, so one counts only if pods have run on it or on its like.
  const isFromControlPlane = from.some(({ role }) => role !== 'worker');
  const old = steps
    .filter((step) => isOldAndUsable(step) && !isEmptied(state, step.node))
    .filter(({ node, nodeState }) => node.role === 'worker' || isFromControlPlane || nodeState.wasDrained);
  if (from.length === 0 || old.length === 0) return null;
  const cordons = getLeftoverCordons(state);
  return {
    from,
    uncordon: old.flatMap(({ node, nodeState }) => (nodeState.wasDrained || cordons.get(node.address) ? node : [])),
    others: [...upgradedBefore.filter(({ takesPods }) => takesPods), ...upgraded.map(({ node }) => node)].filter(
      (node) => !from.includes(node),
    ),
  };
}

/** False if the scheduler is sure to find no old node for any of the pods. The names are those in Kubernetes. */
export function canAnyPodMove(placement: Placement, from: readonly string[], others: readonly string[]): boolean {
  const pods = from
    .flatMap((node) =>
      forecastDrain(
        placement,
        node,
        [...from, ...others].filter((nodeName) => nodeName !== node),
      ),
    )
    .flatMap((workload) => workload.pods);
  const hasOldPod = placement.pods.some(({ releasedHash }) => releasedHash);
  return hasOldPod || pods.length === 0 || pods.some(({ fate }) => fate === 'moves' || fate === 'unknown');
}

/** What works on the new version and can run nowhere else would only go down. */
export function listPodsToKeep(placement: Placement, node: string): readonly string[] {
  const ready = new Set(placement.pods.flatMap(({ name, isReady }) => (isReady ? name : [])));
  return forecastDrain(placement, node)
    .flatMap(({ pods }) => pods)
    .flatMap(({ name, fate }) => (fate === 'stays' && ready.has(name) ? name : []));
}

/** The cordons count as set from here on, because the program may be killed at any moment. */
export function beginMoveBack(state: RunState, avoided: readonly string[] = []): RunTransition {
  const ticket = state.ticket + 1;
  const from = planMoveBack(state)?.from.map(({ address }) => address) ?? [];
  const emptied = [...new Set([...listEmptied(state), ...from, ...avoided])];
  return {
    state: { ...withMoveBack(state, { status: 'moving', emptied }), phase: 'between', ticket, reasons: [] },
    effects: [{ type: 'move back', ticket }],
  };
}

/** Returns to the stop. After a problem the differences stay, so the move is offered again. */
export function endMoveBack(state: RunState, problem: string | null, apps?: MovedApps): RunTransition {
  const turn = getCurrentStep(state);
  const { step } = state;
  const emptied = listEmptied(state);
  const next =
    problem === null
      ? withMoveBack({ ...state, comparison: undefined }, { status: 'moved', emptied, ticket: state.ticket, apps })
      : withMoveBack(state, { status: 'unfinished', emptied });
  const reason =
    problem === null
      ? `the run stays stopped; the pods have left ${formatNameList(listBlamedNodes(state).map(({ name }) => name))}`
      : `moving the pods back did not finish: ${problem}`;
  const halted = haltForUser(next, toUnkeyedReasons(problem === null ? 'user' : 'check', [reason])).state;
  const isWatched = turn && step && halted.phase === 'failed';
  return {
    state: halted,
    effects: isWatched ? [{ type: 'watch', address: turn.node.address, ticket: step.ticket }] : [],
  };
}

/** Whether moving the pods back is the last thing that the run has done. */
export const isAfterMoveBack = ({ undo, ticket }: RunState): boolean =>
  undo?.pods?.status === 'moved' && undo.pods.ticket === ticket;

/** The same, if nothing has been found wrong since. */
export const hasJustMovedBack = (state: RunState): boolean =>
  isAfterMoveBack(state) && listStoppingDifferences(state).length === 0;

/**
 * No further node goes down while one of these is cordoned. Its pods would crowd onto the last old nodes, and nothing
 * would show that they fail on the new version.
 */
export function listNodesToUncordonFirst(state: RunState): readonly RunNodeRef[] {
  const turn = getCurrentStep(state);
  if (listEmptied(state).length === 0 || state.action === 'rollback' || state.action === 'keep') return [];
  return [...(state.plan.upgradedBefore ?? []), ...listNodeSteps(state).map(({ node }) => node)].filter(
    (node) => isEmptied(state, node) && node.address !== turn?.node.address,
  );
}
