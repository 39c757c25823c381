import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isStopped } from '../machine/transitions.ts';
import { pendingDiagnosis } from '../stop/diagnosis.ts';
import { isUndoing, listRemedies } from '../stop/remedies.ts';
import type { OfferedChoice, RunState } from '../types.ts';
import { needsDowngrade } from '../undo/go-back.ts';
import { describeRunChoice, listOpenChoices } from './choices.ts';

export interface Offer {
  readonly choice: OfferedChoice;
  readonly does: string;
  readonly isRecommended: boolean;
  /** The others work too, but are listed only on request. */
  readonly isInSight: boolean;
}

const maxOffersInSight = 3;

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

const continueText = 'Checks the cluster again. No node goes down before you confirm it.';

/** The choices that are open now, most useful first. Only one that has passed its checks is recommended. */
export function listOffers(state: RunState, reported: ReportedProgress | null): readonly Offer[] {
  const { diagnosis = pendingDiagnosis } = state;
  const open = listOpenChoices(state);
  const remedies = isStopped(state) ? listRemedies(state, diagnosis, reported) : [];
  const recommended = remedies.find((one) => diagnosis.status === 'ready' && one === diagnosis.remedy);
  // Accepting the differences does not finish a node that has failed in another way.
  const canAcceptHelp = ['not well', 'untouched', 'upgraded'].includes(
    getCurrentStep(state)?.nodeState.condition ?? '',
  );
  const undo = needsDowngrade(state) ? (['go back'] as const) : [];
  const others = [...undo, ...orderOfOthers].filter(
    (one) => (one !== 'accept' || canAcceptHelp) && !(diagnosis.cause?.isUnrelated && isUndoing(one)),
  );
  const order = new Set([...(recommended ? [recommended] : remedies.slice(0, 1)), ...others, ...open]);
  return [...order]
    .filter((choice) => open.includes(choice))
    .map((choice, index) => ({
      choice,
      does: choice === 'continue' ? continueText : describeRunChoice(choice, state, reported),
      isRecommended: choice === recommended,
      isInSight: index < maxOffersInSight,
    }));
}
