import { isRolledBackByUser } from './choice-rules.ts';
import { describeRunChoice, listAvailableChoices } from './choices.ts';
import { listBlamedSteps, listStoppingDifferences } from './move-back.ts';
import type { ReportedProgress } from './progress.ts';
import { getCurrentStep } from './transitions.ts';
import type { NodeCondition, RunState, RunUserChoice } from './types.ts';

/** `continue` ends a pause. */
export type OfferedChoice = RunUserChoice | 'continue';

export interface Offer {
  readonly choice: OfferedChoice;
  readonly label: string;
  readonly does: string;
  readonly isRecommended: boolean;
  /** The others work too, but are listed only on request. */
  readonly isInSight: boolean;
}

const maxOffersInSight = 3;

/** Whether the blamed nodes have failing workloads, and none of them can run on another node. */
function areFailingPodsTied(state: RunState): boolean {
  const forecast = listBlamedSteps(state).flatMap(({ nodeState }) => nodeState.before?.forecast ?? []);
  const listPods = (key: string) => forecast.flatMap((one) => (one.key === key ? one.pods : []));
  const failing = (state.comparison?.differences ?? [])
    .filter(({ verdict, failsOn }) => verdict !== 'fine' && failsOn)
    // A difference may also be about something else than a workload.
    .filter(({ key }) => state.workloadBaseline?.[key] !== undefined || listPods(key).length > 0)
    .map(({ key }) => listPods(key));
  return failing.length > 0 && failing.every((pods) => pods.length > 0 && pods.every(({ fate }) => fate === 'stays'));
}

const remediesByCondition: Partial<Readonly<Record<NodeCondition, RunUserChoice>>> = {
  'left cordoned': 'uncordon',
  'not as planned': 'rollback',
  'rolled back': 'rollback',
  untouched: 'retry',
  // The user has returned to a verified node to roll it back.
  upgraded: 'rollback',
};

/** What may help, best first. Accepting, overriding and skipping are never among them. */
function listRemedies(state: RunState): readonly OfferedChoice[] {
  const turn = getCurrentStep(state);
  if (!turn) return [];
  // A retry would bring back what the user has just rejected.
  if (isRolledBackByUser(state, turn) || (state.step?.isRevertChosen && turn.nodeState.condition === 'reverted'))
    return ['uncordon', 'reboot', 'abort'];
  const { condition } = turn.nodeState;
  // Waiting has not helped a node that is worse, so checking it again is unlikely to.
  const isWorse = condition === 'not well' && listStoppingDifferences(state).some(({ verdict }) => verdict === 'worse');
  const own = isWorse ? 'rollback' : remediesByCondition[condition];
  // A system that did not boot will not do so the next time either.
  const ownRemedies: readonly OfferedChoice[] = [
    ...(own ? [own] : []),
    ...(condition === 'rolled back' ? (['abort'] as const) : []),
  ];
  // A node that is emptied, or whose pods cannot move, is only mended by a rollback.
  const needsRollback = areFailingPodsTied(state) || Boolean(state.emptied?.length);
  const waysBack: readonly OfferedChoice[] = needsRollback
    ? ['rollback earlier', 'rollback', ...(areFailingPodsTied(state) ? [] : (['move back'] as const)), ...ownRemedies]
    : ['move back', 'rollback earlier', ...ownRemedies];
  return [...waysBack, 'reboot', 'watch', 'retry', 'continue'];
}

/** After the recommendation, a way back comes before a way forward, and both before the end of the run. */
const orderOfOthers: readonly OfferedChoice[] = [
  'rollback earlier',
  'rollback',
  'continue',
  'uncordon',
  'keep',
  'reboot',
  'watch',
  'retry',
  'end talosctl',
  'override',
  'accept',
  'abort',
  'skip',
];

const continueText = { label: 'continue', does: 'Checks the cluster again. No node goes down before you confirm it.' };

/** The choices that are open now, most useful first. */
export function listOffers(state: RunState, reported: ReportedProgress | null): readonly Offer[] {
  const open: readonly OfferedChoice[] = [
    ...(state.phase === 'paused' ? (['continue'] as const) : []),
    ...listAvailableChoices(state),
  ];
  const isStopped = state.phase === 'failed' || state.phase === 'paused';
  const recommended = isStopped ? listRemedies(state).find((one) => open.includes(one)) : undefined;
  // Accepting the differences does not finish a node that has failed in another way.
  const canAcceptHelp = ['not well', 'untouched', 'upgraded'].includes(
    getCurrentStep(state)?.nodeState.condition ?? '',
  );
  const others = orderOfOthers.filter((one) => one !== 'accept' || canAcceptHelp);
  const order = new Set([...(recommended ? [recommended] : []), ...others, ...open]);
  return [...order]
    .filter((choice) => open.includes(choice))
    .map((choice, index) => ({
      choice,
      ...(choice === 'continue' ? continueText : describeRunChoice(choice, state, reported)),
      isRecommended: choice === recommended,
      isInSight: index < maxOffersInSight,
    }));
}
