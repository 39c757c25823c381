import { isRolledBackByUser } from '../choices/choice-rules.ts';
import { listOpenChoices, withoutTalosctl } from '../choices/choices.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { OfferedChoice, RunState } from '../types.ts';
import { isGoingBackUnfinished, needsDowngrade } from '../undo/go-back.ts';
import { needsInstallation } from '../undo/undo-state.ts';
import { isTalosctlOnlyWaiting } from './absence.ts';
import { type Blame, findBlame, type StopFindings } from './blame.ts';
import {
  assessSituation,
  finishingChoices,
  goingOnChoices,
  listVetoedChoices,
  type StopSituation,
  undoingChoices,
} from './vetoes.ts';

// What may help at a stop, best first. Accepting, overriding and skipping are never among them.

type Choices = readonly OfferedChoice[];

export const isGoingOn = (choice: OfferedChoice | null): boolean => choice !== null && goingOnChoices.includes(choice);

export const isUndoing = (choice: OfferedChoice): boolean => undoingChoices.includes(choice);

/** Moving pods is quicker than a reboot, so it leads unless it leaves something down, or the node itself is ill. */
function orderWaysBack({ isMoveEnough, condition, cause }: StopSituation): Choices {
  const ways: Choices = isMoveEnough ? ['move back', 'go back', 'rollback'] : ['go back', 'rollback', 'move back'];
  const isNodeIll = condition === 'not well' && cause !== null;
  return isNodeIll ? ['rollback', ...ways] : ways;
}

function orderByBlame(blame: Blame, waysBack: Choices): Choices {
  switch (blame) {
    case 'elsewhere':
      return finishingChoices;
    case 'unknown':
      return [...finishingChoices, ...goingOnChoices];
    case 'recovering':
      return [...finishingChoices, ...goingOnChoices, ...waysBack];
    case 'version':
      return [...waysBack, ...finishingChoices, 'abort'];
    case 'step':
      return [...waysBack, ...finishingChoices, ...goingOnChoices];
  }
}

function listCandidates(situation: StopSituation): Choices {
  const blame = findBlame(situation.state, situation);
  const vetoed = listVetoedChoices(situation);
  return orderByBlame(blame, orderWaysBack(situation)).filter((choice) => !vetoed.includes(choice));
}

/** Returns null unless the user has already chosen to go back. A retry would bring back what they have rejected. */
function listRestOfGoingBack(state: RunState, turn: CurrentStep): Choices | null {
  const downgrade: Choices = needsDowngrade(state) ? ['go back'] : [];
  if (needsInstallation(state) && downgrade.length > 0) return downgrade;
  const isReverted = state.step?.isRevertChosen && turn.nodeState.condition === 'reverted';
  if (!isRolledBackByUser(state, turn) && !isReverted) return null;
  const rest: Choices = isGoingBackUnfinished(state) ? ['rollback'] : [];
  return ['uncordon', ...rest, ...downgrade, 'reboot', 'abort'];
}

/** No other command starts while talosctl waits. */
const isTalosctlInTheWay = (state: RunState, found: StopFindings): boolean =>
  isTalosctlOnlyWaiting(state) && listRemedies(withoutTalosctl(state), found, null).length > 0;

/** The open choices that may help. Ending the run is one only if no other is. */
export function listRemedies(state: RunState, found: StopFindings, reported: ReportedProgress | null): Choices {
  const turn = getCurrentStep(state);
  if (!turn) return [];
  const open = listOpenChoices(state);
  const candidates = listRestOfGoingBack(state, turn) ?? listCandidates(assessSituation(state, turn, found, reported));
  const remedies = [...new Set(candidates)].filter((choice) => open.includes(choice));
  if (remedies[0] !== 'watch' && isTalosctlInTheWay(state, found)) return ['end talosctl'];
  return remedies[0] === 'abort' ? ['abort'] : remedies.filter((choice) => choice !== 'abort');
}
