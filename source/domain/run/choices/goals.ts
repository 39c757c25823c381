import { joinFirst } from '../../base/count-text.ts';
import type { KeyChoice } from '../../base/frame.ts';
import { isCordonedAsUnfit } from '../drain/fitness.ts';
import { shouldUncordonOnAbort } from '../drain/own-cordon.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getRunUnit, infoByAction, isDownAfterTask } from '../kinds.ts';
import { formatOldSystem } from '../machine/installation.ts';
import { isInFinalCheck } from '../machine/transitions.ts';
import { describeRowScope } from '../machine/worker-row.ts';
import { countDoneSteps } from '../overview/run-text.ts';
import { describeRunLeftovers, findStepCordon } from '../preflight/leftovers.ts';
import type { OfferedChoice, RunState } from '../types.ts';
import { planGoBack } from '../undo/go-back.ts';
import { listEmptied } from '../undo/undo-state.ts';
import { hasRebooted } from '../verify/health.ts';
import { hasReachedTarget } from './choice-rules.ts';
import { withoutTalosctl } from './choices.ts';
import { endsTalosctlFirst } from './prompts.ts';

// Each choice as the user reads it: what it is for, and what it costs.

type GoalAndCost = readonly [goal: string, cost: string];

function describeWayBack(state: RunState, turn: CurrentStep): GoalAndCost {
  const endsTalosctl = endsTalosctlFirst(state, 'rollback');
  const { steps = [state.at] } = planGoBack(endsTalosctl ? withoutTalosctl(state) : state) ?? {};
  const nodes = steps.flatMap((at) => state.plan.nodes[at] ?? []);
  const reboots = `${joinFirst(
    nodes.map(({ name }) => name),
    2,
  )} ${nodes.length > 1 ? 'reboot' : 'reboots'}`;
  return [`roll back to ${formatOldSystem(nodes[0] ?? turn.node)}`, reboots];
}

function describeConfigurationReboot({ node, nodeState }: CurrentStep): GoalAndCost {
  const configuration = nodeState.condition === 'staged' ? 'new' : 'old';
  return [`reboot ${node.name}`, `it boots the ${configuration} configuration`];
}

/** Once the node has rebooted, talosctl only waits for it. */
function describeEndingInStep(name: string, { before, observation }: CurrentStep['nodeState']): string {
  const isBack = before && observation && hasRebooted(before, observation);
  return isBack ? `${name} stays as it is` : 'talosctl keeps running';
}

function describeVersionsLeft(state: RunState): string {
  const { step, nodes, upgradedBefore = [] } = state.plan;
  const { done } = countDoneSteps(state);
  if (!step || step.from === step.to) return 'undoes nothing';
  if (done > 0) return `${done} of ${nodes.length} nodes ${done === 1 ? 'stays' : 'stay'} on ${step.to}`;
  const isUniform = upgradedBefore.length === 0 && nodes.every(({ fromVersion }) => fromVersion === step.from);
  return isUniform ? `all nodes stay on ${step.from}` : 'all nodes keep their versions';
}

function describeEnding(state: RunState, { node: { name }, nodeState }: CurrentStep): string {
  if (shouldUncordonOnAbort(state)) return `first waits to uncordon ${name}`;
  // The facts of the stop already name these cordons.
  if (isCordonedAsUnfit(state) || listEmptied(state).length > 0) return 'leaves the cordon for you to lift';
  const cordon = findStepCordon(state, state.at);
  if (cordon) return `${name} ${cordon === 'stays' ? 'stays' : 'may stay'} cordoned`;
  if (nodeState.condition === 'does not answer') return `stops waiting for ${name}`;
  if (state.step?.end === null) return describeEndingInStep(name, nodeState);
  if (describeRunLeftovers(state).length > 0) return 'first shows what is unfinished';
  return describeVersionsLeft(state);
}

export function describeGoal(
  choice: OfferedChoice,
  state: RunState,
  turn: CurrentStep,
): Pick<KeyChoice, 'goal' | 'cost'> {
  const { name, toVersion } = turn.node;
  const next = state.plan.nodes[state.at + 1]?.name;
  const checkAgain = `${name} is next, if the checks pass`;
  const isReboot = infoByAction[turn.task.kind].takesDown && !isDownAfterTask(turn.task);
  const reboots = `${name} reboots${turn.task.kind === 'upgrade' ? ` into ${toVersion}` : ''}`;
  const otherCost = isReboot ? reboots : 'asks first';
  const retryCost = turn.task.kind === 'reset' ? `wipes ${name}; asks first` : otherCost;
  const texts: Record<OfferedChoice, () => GoalAndCost> = {
    continue: () => ['continue', checkAgain],
    retry: () => (turn.nodeState.starts === 0 ? ['check again', checkAgain] : [`try ${name} again`, retryCost]),
    watch: () => [hasReachedTarget(turn) ? 'go on' : 'check again', `goes on once ${name} is verified`],
    'move back': () => ['move the pods back', 'to the old nodes; no reboot'],
    rollback: () => describeWayBack(state, turn),
    'go back': () => [`downgrade to ${state.plan.step?.from}`, 'ends this run; shows a plan first'],
    'end talosctl': () => ['stop waiting for talosctl', `ends it; ${name} stays as it is`],
    'stop waiting': () => [
      'stop waiting',
      isInFinalCheck(state) ? 'the run ends with this problem' : 'shows what you can do',
    ],
    'all workers': () => [`confirm ${describeRowScope(state)}`, 'no further questions'],
    accept: () => ['accept it, and go on', 'the problem stays'],
    'accept all': () => ['accept it everywhere', 'the problem may spread'],
    override: () =>
      state.phase === 'failed'
        ? ['override the drain', 'ignores disruption budgets']
        : ['stop waiting', 'risks data loss'],
    'take over': () => ['take over the lease', 'only if the other run has ended'],
    revert: () => ['let it revert', 'the old configuration returns'],
    keep: () => ['keep the change', 'makes it permanent'],
    reboot: () => (turn.task.kind === 'upgrade' ? ['finish the upgrade', reboots] : describeConfigurationReboot(turn)),
    uncordon: () => [
      `uncordon ${name}`,
      isCordonedAsUnfit(state) ? 'new pods may fail on it' : 'pods may run on it again',
    ],
    skip: () => [
      `skip ${getRunUnit(state.plan.nodes) === 'step' ? 'this step' : name}`,
      next ? `${next} is next, if the checks pass` : 'the run ends',
    ],
    abort: () => ['end the run', describeEnding(state, turn)],
    'skip watch': () => ['skip the watch', 'a late crash may go unseen'],
    'skip jobs': () => ['skip the Jobs', 'they are interrupted'],
  };
  const [goal, cost] = texts[choice]();
  return { goal, cost };
}
