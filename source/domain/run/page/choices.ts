import { joinFirst } from '../../base/count-text.ts';
import { hasReachedTarget } from '../choices/choice-rules.ts';
import { canRollBackAfterTalosctl, withoutTalosctl } from '../choices/choices.ts';
import type { Offer } from '../choices/offers.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getRunUnit, infoByAction, isDownAfterTask } from '../kinds.ts';
import { formatOldSystem } from '../machine/installation.ts';
import { getCurrentStep, isInFinalCheck, isStopped } from '../machine/transitions.ts';
import { countDoneSteps } from '../overview/run-text.ts';
import { describeRunLeftovers } from '../recheck/leftovers.ts';
import { pendingDiagnosis } from '../stop/diagnosis.ts';
import { listRemedies } from '../stop/remedies.ts';
import type { OfferedChoice, RunState } from '../types.ts';
import { planGoBack } from '../undo/go-back.ts';
import { hasRebooted } from '../verify/health.ts';
import type { PageChoice } from './types.ts';

type GoalAndCost = readonly [goal: string, cost: string];

/** Once its node has rebooted, talosctl only waits. Going back may then end it without a question of its own. */
export function canEndTalosctlToGoBack(state: RunState): boolean {
  const { before, observation } = getCurrentStep(state)?.nodeState ?? {};
  const isWaiting = state.phase === 'failed' && state.step?.end === null;
  return (
    isWaiting && Boolean(before && observation && hasRebooted(before, observation)) && canRollBackAfterTalosctl(state)
  );
}

function describeWayBack(state: RunState, turn: CurrentStep): GoalAndCost {
  const endsTalosctl = canEndTalosctlToGoBack(state);
  const { steps = [state.at] } = planGoBack(endsTalosctl ? withoutTalosctl(state) : state) ?? {};
  const nodes = steps.flatMap((at) => state.plan.nodes[at] ?? []);
  const reboots = `${joinFirst(
    nodes.map(({ name }) => name),
    2,
  )} ${nodes.length > 1 ? 'reboot' : 'reboots'}`;
  return [`go back to ${formatOldSystem(nodes[0] ?? turn.node)}`, endsTalosctl ? `ends talosctl; ${reboots}` : reboots];
}

function describeEnding(state: RunState): string {
  const { step, nodes } = state.plan;
  const { done } = countDoneSteps(state);
  if (describeRunLeftovers(state).length > 0) return 'leaves work unfinished; says which first';
  if (!step || step.from === step.to) return 'undoes nothing';
  return done === 0 ? 'no node is upgraded by it' : `${done} of ${nodes.length} nodes stay on ${step.to}`;
}

function describeGoalAndCost(choice: OfferedChoice, state: RunState, turn: CurrentStep): GoalAndCost {
  const { name, toVersion } = turn.node;
  const next = state.plan.nodes[state.at + 1]?.name;
  const checkAgain = `asks about ${name} if the checks pass`;
  const isReboot = infoByAction[turn.task.kind].takesDown && !isDownAfterTask(turn.task);
  const reboots = `${name} reboots${turn.task.kind === 'upgrade' ? ` into ${toVersion}` : ''}`;
  const texts: Record<OfferedChoice, () => GoalAndCost> = {
    continue: () => ['continue', checkAgain],
    retry: () =>
      turn.nodeState.starts === 0
        ? ['check again', checkAgain]
        : [`try ${name} again`, isReboot ? reboots : 'asks first'],
    watch: () => [hasReachedTarget(turn) ? 'go on' : 'check again', `goes on once ${name} is verified`],
    'move back': () => ['move the pods back', 'nothing reboots'],
    rollback: () => describeWayBack(state, turn),
    'go back': () => [`go back to ${state.plan.step?.from}`, 'ends this run; shows a plan first'],
    'end talosctl': () => ['end talosctl', 'opens the other choices'],
    'stop waiting': () => [
      'stop waiting',
      isInFinalCheck(state) ? 'the run ends with this problem' : 'shows what you can do',
    ],
    'all workers': () => ['upgrade all workers', 'no further questions'],
    accept: () => ['accept it, and go on', 'the problem stays'],
    'accept all': () => ['accept it everywhere', 'the problem may spread'],
    override: () =>
      state.phase === 'failed'
        ? ['override the drain', 'ignores disruption budgets']
        : ['stop waiting', 'risks data loss'],
    'take over': () => ['take over the lease', 'only if the other run has ended'],
    revert: () => ['let it revert', 'the old configuration returns'],
    keep: () => ['keep the change', 'makes it permanent'],
    reboot: () => [turn.task.kind === 'upgrade' ? 'finish the upgrade' : `reboot ${name}`, reboots],
    uncordon: () => [`uncordon ${name}`, 'pods may run on it again'],
    skip: () => [
      `skip ${getRunUnit(state.plan.nodes) === 'step' ? 'this step' : name}`,
      next ? `${next} is next` : 'the run ends',
    ],
    abort: () => ['end the run', describeEnding(state)],
    'skip watch': () => ['skip the watch', 'a late crash may go unseen'],
    'skip jobs': () => ['skip the Jobs', 'they are interrupted'],
  };
  return texts[choice]();
}

type ShownOffer = Pick<Offer, 'choice' | 'isRecommended'>;

/** The user's goal is to go back, and ending talosctl is only the way there. */
function withWayBack(offer: ShownOffer, state: RunState): ShownOffer {
  if (offer.choice !== 'end talosctl' || !canEndTalosctlToGoBack(state)) return offer;
  const [best] = listRemedies(withoutTalosctl(state), state.diagnosis ?? pendingDiagnosis, null);
  return best === 'rollback' ? { ...offer, choice: best } : offer;
}

/** While the run goes on by itself, only these shorten a wait. */
const shortcuts: readonly OfferedChoice[] = ['skip watch', 'skip jobs', 'take over', 'override'];

export function listPageChoices(state: RunState, offers: readonly Offer[]): readonly PageChoice[] {
  const turn = getCurrentStep(state);
  if (!turn) return [];
  const isShown = ({ choice, isInSight }: Offer): boolean =>
    isStopped(state) || state.finalProblems?.length ? isInSight : shortcuts.includes(choice);
  return offers.filter(isShown).map((offer) => {
    const { choice, isRecommended } = withWayBack(offer, state);
    const [goal, cost] = describeGoalAndCost(choice, state, turn);
    return { choice, goal, cost, isRecommended };
  });
}
