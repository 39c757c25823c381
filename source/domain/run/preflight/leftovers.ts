import { type Advise, lookWithTalosTui } from '../../advice/steps.ts';
import { describeTemporaryChanges, noTemporaryChanges } from '../../drain/temporary-changes.ts';
import { describeLastUncordon } from '../drain/cordon-text.ts';
import {
  isCordonedUntilFit,
  shouldUncordonBeforeStart,
  shouldUncordonOnAbort,
  shouldUncordonOnQuit,
  withCordonLifted,
} from '../drain/own-cordon.ts';
import { isDownAfterTask } from '../kinds.ts';
import { formatNewSystem, isBeforeReboot, isDrainPlanned } from '../machine/installation.ts';
import { getCurrentStep, getTaskAt } from '../machine/transitions.ts';
import type { RunNodeState, RunPlanNode, RunState, RunTask, StepAttempt } from '../types.ts';
import { isEmptied, listEmptied } from '../undo/undo-state.ts';
import { getOtherBootVersion, hasRebooted, isLeftCordoned } from '../verify/health.ts';

/** Whether the run cordoned the node and has not observed it uncordoned since. */
function isOwnCordonLeft({ starts, state, before, observation, mayBeCordoned = false }: RunNodeState): boolean {
  if (starts === 0) return mayBeCordoned;
  return state !== 'done' && before?.cordoned === false && observation?.cordoned !== false;
}

/** Maps the address of each node that the run touched to whether the run left it cordoned. */
export function getLeftoverCordons({
  plan,
  nodes,
  at,
  step,
}: Pick<RunState, 'plan' | 'nodes'> & Partial<RunState>): ReadonlyMap<string, boolean> {
  const left = new Map<string, boolean>();
  for (const [index, { address }] of plan.nodes.entries()) {
    const own = nodes[index];
    if (!own || (own.starts === 0 && !own.mayBeCordoned)) continue;
    // A step that could not read the cordon says nothing about one from an earlier run.
    if (own.before?.cordoned === null && own.observation?.cordoned !== false && !isOwnCordonLeft(own)) continue;
    const isStill = left.get(address) === true && own.observation?.cordoned !== false;
    left.set(address, !(index === at && step?.isCordonLifted) && (isStill || isOwnCordonLeft(own)));
  }
  return left;
}

/** If the run is aborted during its own drain, it removes its cordon before writing the report. */
export const isRunDrainingNode = (state: RunState): boolean =>
  state.step?.isStarted === false && getCurrentStep(state)?.nodeState.before?.isDrainedFirst === true;

/**
 * Describes what would keep running or stay in a bad state if the program quit or the run were aborted now.
 * @param exceptAt - the index of a step to leave out
 */
export function describeRunLeftovers(state: RunState, exceptAt?: number): readonly string[] {
  return [
    ...describeRunningStep(state),
    ...state.plan.nodes.flatMap((_, index) => (index === exceptAt ? [] : describeStepLeftovers(state, index))),
    ...describeEmptiedNodes(state),
    ...describeTemporaryChanges(state.temporary ?? noTemporaryChanges, state.advise),
  ];
}

/** Leaves out a cordon that the quit stays for. */
export const describeQuitLeftovers = (state: RunState): readonly string[] =>
  describeRunLeftovers(shouldUncordonOnQuit(state) ? withCordonLifted(state) : state);

/** Begins with the uncordon, if the run ends only after that. */
export const describeAbortLeftovers = (state: RunState): readonly string[] =>
  shouldUncordonOnAbort(state)
    ? [describeLastUncordon(state), ...describeRunLeftovers(withCordonLifted(state))]
    : describeRunLeftovers(state);

const describeEmptiedNodes = (state: RunState): readonly string[] =>
  listEmptied(state).map((address) => {
    const { plan } = state;
    const name =
      [...plan.nodes, ...(plan.upgradedBefore ?? [])].find((node) => node.address === address)?.name ?? address;
    return `${name} was cordoned to move its pods back; once it is fixed or rolled back: ${state.advise({ action: 'uncordon', name })}`;
  });

const describeUnwatchedNode = (name: string, { isCordonLifted }: StepAttempt): string =>
  isCordonLifted ? `${name} is not verified` : `${name} is still in progress, but no longer watched`;

const mayLeaveCordon = ({ before }: RunNodeState, step: StepAttempt): boolean =>
  before?.cordoned !== true && !step.isCordonLifted;

function describeRunningStep(state: RunState): readonly string[] {
  const turn = getCurrentStep(state);
  const { step } = state;
  if (!step || !turn) return [];
  const { name } = turn.node;
  const talosctl = `talosctl ${step.action} of ${name}`;
  const isCordonOurs = mayLeaveCordon(turn.nodeState, step);
  if (isBeforeReboot(step)) {
    const system = formatNewSystem(turn.node);
    const status = step.install?.installed === 'yes' ? `has installed ${system}` : `goes on installing ${system}`;
    return [
      `${name} ${status}, and does not reboot by itself; its next boot starts ${system}`,
      ...(isRunDrainingNode(state) && isCordonOurs
        ? [`if ${name} stays cordoned: ${state.advise({ action: 'uncordon', name })}`]
        : []),
    ];
  }
  if (isRunDrainingNode(state)) {
    const cordon = isCordonOurs ? `; if the node stays cordoned: ${state.advise({ action: 'uncordon', name })}` : '';
    return [`the drain stops, unless ${talosctl} has just started${cordon}`];
  }
  if (step.end === null && !step.isStarted) return [`${talosctl} may be running and continues on its own`];
  if (step.end === null) return [`${talosctl} is running and continues on its own`];
  return turn.nodeState.state === 'working' ? [describeUnwatchedNode(name, step)] : [];
}

/** Whether the node was cordoned when last observed, no matter by whom. */
function isCordonedNow({ condition, before, observation }: RunNodeState): boolean {
  return condition === 'left cordoned' || observation?.cordoned === true || isLeftCordoned(before, observation);
}

/** The node was drained, and nothing has shown since whether it is still cordoned. */
function isCordonInDoubt({ step, at: current }: RunState, node: RunPlanNode, own: RunNodeState, at: number): boolean {
  const isRunning = at === current && step?.end === null;
  const hasDrain = own.starts === 0 || own.before?.isDrainedFirst || isDrainPlanned({ node });
  return Boolean(hasDrain) && isOwnCordonLeft(own) && typeof own.observation?.cordoned !== 'boolean' && !isRunning;
}

/** The steps on the same node after the one at index `at`. */
const listLaterSteps = ({ plan, nodes }: RunState, at: number): readonly RunNodeState[] =>
  nodes.filter((_, index) => index > at && plan.nodes[index]?.address === plan.nodes[at]?.address);

/** The cordon that a step reports. It is null if there is none, or if something that happened later knows better. */
export function findStepCordon(state: RunState, at: number): 'stays' | 'in doubt' | null {
  const node = state.plan.nodes[at];
  const own = state.nodes[at];
  if (!node || !own || isEmptied(state, node)) return null;
  if (listLaterSteps(state, at).some(({ observation }) => typeof observation?.cordoned === 'boolean')) return null;
  // The last observation may be older than the uncordon.
  if (at === state.at && state.step?.isCordonLifted && own.condition !== 'left cordoned') return null;
  if (isCordonedNow(own) && !(at === state.at && isRunDrainingNode(state))) return 'stays';
  if (
    at === state.at &&
    isCordonedUntilFit(state) &&
    state.step?.command.drainByRun &&
    own.observation?.cordoned !== false
  )
    return 'stays';
  return isCordonInDoubt(state, node, own, at) ? 'in doubt' : null;
}

/** A node that cannot be read does not show what it has made of the user's configuration. */
function describeUnknownConfiguration(
  { name }: RunPlanNode,
  task: RunTask,
  own: RunNodeState,
  advise: Advise,
): readonly string[] {
  const isUnknown = own.condition === 'does not answer' || own.condition === 'on its way';
  if (task.kind !== 'apply' || task.upgrade || !isUnknown) return [];
  return [
    `${name} may have its new configuration in use, on trial or staged for its next reboot; check: ${advise(lookWithTalosTui('drift', name))}`,
  ];
}

function hasPendingConfiguration(observation: RunNodeState['observation']): boolean {
  const { active = null, disk = null } = observation?.configuration ?? {};
  return active !== null && disk !== null && active !== disk;
}

/** Describes what will change on the node at its next boot or on its own. */
function describePendingChanges(
  { name, address }: RunPlanNode,
  { condition, observation }: RunNodeState,
  advise: Advise,
): readonly string[] {
  const broken = getOtherBootVersion(observation);
  if (broken !== null) {
    const rollback = advise({ action: 'rollback', node: { address, name } });
    const again = condition === 'installed, not rebooted' ? '' : ' again';
    return [
      `${name} starts ${broken}${again} at its next boot; to prevent that, roll back, which reboots it at once: ${rollback}`,
    ];
  }
  switch (condition) {
    case 'installed, not rebooted':
      return [`${name} boots the new system at its next boot`];
    case 'perhaps installed':
      return [`${name} may boot the new system at its next boot`];
    case 'on trial':
      return [`${name} has its new configuration on trial, which reverts automatically`];
    case 'on trial, without an end':
      return [`${name} has its new configuration on trial until its next reboot`];
    case 'staged':
      return [`${name} uses its new configuration after its next reboot`];
    case 'not as planned':
      return hasPendingConfiguration(observation)
        ? [`${name} has a configuration that is on trial, or staged for its next reboot`]
        : [];
    default:
      return [];
  }
}

/** Describes what the step at index `at` left behind. Omits the current talosctl and anything that later steps undid. */
export function describeStepLeftovers(state: RunState, at: number): readonly string[] {
  const { plan, nodes } = state;
  const node = plan.nodes[at];
  const own = nodes[at];
  if (!node || !own) return [];
  const { name } = node;
  const isBooted = listLaterSteps(state, at).some(
    ({ before, observation }) => before && observation && hasRebooted(before, observation) === true,
  );
  const cordon = findStepCordon(state, at);
  // A cordon that existed before the node's step is not the run's, even if it was set after the run started.
  const who = own.before?.cordoned === true ? ', not by this run' : '';
  return [
    ...(own.isTalosctlLeft ? [`talosctl of ${name} was left running and may still run`] : []),
    ...(isBooted ? [] : describePendingChanges(node, own, state.advise)),
    ...describeUnknownConfiguration(node, getTaskAt(plan, at), own, state.advise),
    ...(cordon === 'stays' ? [`${name} stays cordoned${who}: ${state.advise({ action: 'uncordon', name })}`] : []),
    ...(cordon === 'in doubt' ? [`${name} may still be cordoned: ${state.advise({ action: 'uncordon', name })}`] : []),
  ];
}

export interface CordonedNode {
  readonly address: string;
  /** The node's Kubernetes name. */
  readonly name: string;
  /** Its state cannot be read. */
  readonly isInDoubt?: true;
}

/**
 * For each cordon that the run does not already report, says who set it and how to remove it.
 * @param ownCordons - the addresses of nodes that talos-tui runs left cordoned
 */
export function describeOtherCordons(
  state: RunState,
  cordoned: readonly CordonedNode[],
  ownCordons: readonly string[],
): readonly string[] {
  const { plan, nodes } = state;
  const left = getLeftoverCordons(state);
  return cordoned.flatMap(({ address, name, isInDoubt }) => {
    const at = nodes.findLastIndex((own, index) => plan.nodes[index]?.address === address && own.starts > 0);
    const last = nodes[at];
    // Talos cordons a node that it shuts down or resets, and removes that cordon at the next boot.
    const task = getTaskAt(plan, at);
    const isByTalos = last?.before?.cordoned === false && shouldUncordonBeforeStart({ action: task.kind });
    if (isByTalos && last.state === 'done' && isDownAfterTask(task)) return [];
    const isNamed = plan.nodes.some((node, index) => node.address === address && findStepCordon(state, index) !== null);
    if (isNamed || isEmptied(state, { address })) return [];
    const earlier = ownCordons.includes(address) ? 'by an earlier run' : 'not by this run';
    const who = left.get(address) || (isByTalos && last.state !== 'done') ? 'by this run' : earlier;
    return [
      `${name} ${isInDoubt ? 'may still be' : 'is'} cordoned, ${who}: ${state.advise({ action: 'uncordon', name })}`,
    ];
  });
}
