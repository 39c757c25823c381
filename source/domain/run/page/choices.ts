import { joinFirst } from '../../base/count-text.ts';
import { hasReachedTarget } from '../choices/choice-rules.ts';
import { withoutTalosctl } from '../choices/choices.ts';
import type { Offer } from '../choices/offers.ts';
import { endsTalosctlFirst } from '../choices/screen-choices.ts';
import { isCordonedAsUnfit } from '../drain/fitness.ts';
import { shouldUncordonOnAbort } from '../drain/own-cordon.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getRunUnit, infoByAction, isDownAfterTask } from '../kinds.ts';
import { formatOldSystem } from '../machine/installation.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isInFinalCheck, isStopped } from '../machine/transitions.ts';
import { countDoneSteps } from '../overview/run-text.ts';
import { describeRunLeftovers, findStepCordon } from '../recheck/leftovers.ts';
import { findAbsence } from '../stop/absence.ts';
import { pendingDiagnosis } from '../stop/diagnosis.ts';
import { listRemedies } from '../stop/remedies.ts';
import type { OfferedChoice, RunState } from '../types.ts';
import { planGoBack } from '../undo/go-back.ts';
import { listEmptied } from '../undo/undo-state.ts';
import { hasRebooted } from '../verify/health.ts';
import type { PageChoice } from './types.ts';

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

/** Once the node has rebooted, talosctl only waits for it. */
function describeEndingInStep(name: string, { before, observation }: CurrentStep['nodeState']): string {
  const isBack = before && observation && hasRebooted(before, observation);
  return isBack ? `${name} stays as it is` : 'talosctl keeps running';
}

function describeEnding(state: RunState, { node: { name }, nodeState }: CurrentStep): string {
  const { step, nodes, upgradedBefore = [] } = state.plan;
  const { done } = countDoneSteps(state);
  if (shouldUncordonOnAbort(state)) return `first waits to uncordon ${name}`;
  const cordon = findStepCordon(state, state.at);
  if (cordon) return `${name} ${cordon === 'stays' ? 'stays' : 'may stay'} cordoned`;
  if (listEmptied(state).length > 0) return 'the drained nodes stay cordoned';
  if (nodeState.condition === 'does not answer') return `stops waiting for ${name}`;
  if (state.step?.end === null) return describeEndingInStep(name, nodeState);
  if (describeRunLeftovers(state).length > 0) return 'first shows what is unfinished';
  if (!step || step.from === step.to) return 'undoes nothing';
  if (done > 0) return `${done} of ${nodes.length} nodes ${done === 1 ? 'stays' : 'stay'} on ${step.to}`;
  const isUniform = upgradedBefore.length === 0 && nodes.every(({ fromVersion }) => fromVersion === step.from);
  return isUniform ? `all nodes stay on ${step.from}` : 'all nodes keep their versions';
}

function describeGoalAndCost(choice: OfferedChoice, state: RunState, turn: CurrentStep): GoalAndCost {
  const { name, toVersion } = turn.node;
  const next = state.plan.nodes[state.at + 1]?.name;
  const checkAgain = `asks about ${name} if the checks pass`;
  const isReboot = infoByAction[turn.task.kind].takesDown && !isDownAfterTask(turn.task);
  const reboots = `${name} reboots${turn.task.kind === 'upgrade' ? ` into ${toVersion}` : ''}`;
  const otherCost = isReboot ? reboots : 'asks first';
  const retryCost = turn.task.kind === 'reset' ? `wipes ${name}; asks first` : otherCost;
  const texts: Record<OfferedChoice, () => GoalAndCost> = {
    continue: () => ['continue', checkAgain],
    retry: () => (turn.nodeState.starts === 0 ? ['check again', checkAgain] : [`try ${name} again`, retryCost]),
    watch: () => [hasReachedTarget(turn) ? 'go on' : 'check again', `goes on once ${name} is verified`],
    'move back': () => ['move the pods back', 'nothing reboots'],
    rollback: () => describeWayBack(state, turn),
    'go back': () => [`downgrade to ${state.plan.step?.from}`, 'ends this run; shows a plan first'],
    'end talosctl': () => ['stop waiting for talosctl', `ends it; ${name} stays as it is`],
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
    uncordon: () => [
      `uncordon ${name}`,
      isCordonedAsUnfit(state) ? 'new pods may fail on it' : 'pods may run on it again',
    ],
    skip: () => [
      `skip ${getRunUnit(state.plan.nodes) === 'step' ? 'this step' : name}`,
      next ? `${next} is next` : 'the run ends',
    ],
    abort: () => ['end the run', describeEnding(state, turn)],
    'skip watch': () => ['skip the watch', 'a late crash may go unseen'],
    'skip jobs': () => ['skip the Jobs', 'they are interrupted'],
  };
  return texts[choice]();
}

type ShownOffer = Pick<Offer, 'choice' | 'isRecommended'>;

/** Ending talosctl is only the way to the user's goal. */
function withGoal(offer: ShownOffer, state: RunState): ShownOffer {
  if (offer.choice !== 'end talosctl') return offer;
  const [best] = listRemedies(withoutTalosctl(state), state.diagnosis ?? pendingDiagnosis, null);
  return best && endsTalosctlFirst(state, best) ? { ...offer, choice: best } : offer;
}

/** While the run goes on by itself, only these shorten a wait. */
const shortcuts: readonly OfferedChoice[] = ['skip watch', 'skip jobs', 'take over', 'override'];

function pickOffers(
  state: RunState,
  offers: readonly Offer[],
  reported: ReportedProgress | null,
): readonly ShownOffer[] {
  if (findAbsence(state, reported)) return offers.filter(({ choice }) => choice === 'uncordon' || choice === 'abort');
  if (!isStopped(state) && !state.finalProblems?.length)
    return offers.filter(({ choice }) => shortcuts.includes(choice));
  const isLastResort = ({ choice, isRecommended }: ShownOffer): boolean => choice === 'end talosctl' && !isRecommended;
  return offers
    .filter(({ isInSight }) => isInSight)
    .map((offer) => withGoal(offer, state))
    .sort((a, b) => Number(isLastResort(a)) - Number(isLastResort(b)));
}

export function toPageChoice(state: RunState, turn: CurrentStep, { choice, isRecommended }: ShownOffer): PageChoice {
  const [goal, cost] = describeGoalAndCost(choice, state, turn);
  return { choice, goal, cost, isRecommended };
}

export function listPageChoices(
  state: RunState,
  offers: readonly Offer[],
  reported: ReportedProgress | null = null,
): readonly PageChoice[] {
  const turn = getCurrentStep(state);
  return turn ? pickOffers(state, offers, reported).map((offer) => toPageChoice(state, turn, offer)) : [];
}
