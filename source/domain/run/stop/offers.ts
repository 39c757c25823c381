import { runUserChoices } from '../choices/choice-words.ts';
import { listOpenChoices, withoutTalosctl } from '../choices/choices.ts';
import { describeGoal } from '../choices/goals.ts';
import { endsTalosctlFirst } from '../choices/prompts.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isStopped } from '../machine/transitions.ts';
import type { PageChoice } from '../page/types.ts';
import type { NodeCondition, OfferedChoice, RunState } from '../types.ts';
import { needsDowngrade } from '../undo/go-back.ts';
import { findAbsence } from './absence.ts';
import { findBlame } from './blame.ts';
import { pendingDiagnosis } from './diagnosis.ts';
import { isUndoing, listRemedies } from './remedies.ts';

export interface Offer {
  readonly choice: OfferedChoice;
  readonly isRecommended: boolean;
}

/** After the remedies, undoing comes before going on, and both before the end of the run. */
const orderOfOthers: readonly OfferedChoice[] = [
  'rollback',
  'continue',
  'uncordon',
  'keep',
  'reboot',
  'retry',
  'end talosctl',
  'override',
  'accept',
  'abort',
  'skip',
];

/** Accepting the differences does not finish a node that has failed in another way. */
const acceptableConditions: readonly NodeCondition[] = ['not well', 'untouched', 'upgraded'];

function isWorthSeeing(choice: OfferedChoice, state: RunState): boolean {
  if (isUndoing(choice)) return findBlame(state, state.diagnosis ?? pendingDiagnosis) !== 'elsewhere';
  const condition = getCurrentStep(state)?.nodeState.condition;
  return choice !== 'accept' || (condition !== undefined && acceptableConditions.includes(condition));
}

/** The choices that are open now, most useful first. Only one that has passed its checks is recommended. */
export function listOffers(state: RunState, reported: ReportedProgress | null): readonly Offer[] {
  const { diagnosis = pendingDiagnosis } = state;
  const open = listOpenChoices(state);
  const remedies = isStopped(state) ? listRemedies(state, diagnosis, reported) : [];
  const recommended = remedies.find((choice) => diagnosis.status === 'ready' && choice === diagnosis.remedy);
  const downgrade = needsDowngrade(state) ? (['go back'] as const) : [];
  const others = [...downgrade, ...orderOfOthers].filter((choice) => isWorthSeeing(choice, state));
  const order = new Set([...(recommended ? [recommended] : remedies.slice(0, 1)), ...others, ...open]);
  return [...order]
    .filter((choice) => open.includes(choice))
    .map((choice) => ({ choice, isRecommended: choice === recommended }));
}

/** Ending talosctl is only the way to the user's goal. */
function withGoal(offer: Offer, state: RunState): Offer {
  if (offer.choice !== 'end talosctl') return offer;
  const [best] = listRemedies(withoutTalosctl(state), state.diagnosis ?? pendingDiagnosis, null);
  return best && endsTalosctlFirst(state, best) ? { ...offer, choice: best } : offer;
}

const maxOffersInSight = 3;

/** While the run goes on by itself, only these shorten a wait. */
const shortcuts: readonly OfferedChoice[] = ['skip watch', 'skip jobs', 'take over', 'override'];

const isLastResort = ({ choice, isRecommended }: Offer): boolean => choice === 'end talosctl' && !isRecommended;

function pickOffers(state: RunState, offers: readonly Offer[], reported: ReportedProgress | null): readonly Offer[] {
  if (findAbsence(state, reported))
    return ['abort', 'uncordon'].flatMap((wanted) => offers.filter(({ choice }) => choice === wanted));
  if (!isStopped(state) && !state.finalProblems?.length)
    return offers.filter(({ choice }) => shortcuts.includes(choice));
  return offers
    .slice(0, maxOffersInSight)
    .map((offer) => withGoal(offer, state))
    .sort((a, b) => Number(isLastResort(a)) - Number(isLastResort(b)));
}

interface PageChoices {
  readonly choices: readonly PageChoice[];
  /** At a stop these work too, but are listed only on request. */
  readonly otherChoices: readonly PageChoice[];
}

export function listPageChoices(state: RunState, reported: ReportedProgress | null): PageChoices {
  const turn = getCurrentStep(state);
  if (!turn) return { choices: [], otherChoices: [] };
  const offers = listOffers(state, reported);
  const shown = pickOffers(state, offers, reported);
  const afterTalosctl = runUserChoices.filter((choice) => endsTalosctlFirst(state, choice, reported));
  const possible = isStopped(state) ? [...afterTalosctl, ...offers.map(({ choice }) => choice)] : [];
  const others = possible.filter((choice) => !shown.some((offer) => offer.choice === choice));
  return {
    choices: shown.map((offer) => ({ ...offer, ...describeGoal(offer.choice, state, turn) })),
    otherChoices: others.map((choice) => ({ choice, isRecommended: false, ...describeGoal(choice, state, turn) })),
  };
}
