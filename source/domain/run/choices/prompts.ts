import { isCordonedAsUnfit } from '../drain/fitness.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isStopped } from '../machine/transitions.ts';
import { describeRunLeftovers } from '../preflight/leftovers.ts';
import { isSilentSinceReboot } from '../stop/absence.ts';
import type { OfferedChoice, RunState, RunUserChoice } from '../types.ts';
import { hasRebooted } from '../verify/health.ts';
import { getChoicePrompt, listAvailableChoices, withoutTalosctl } from './choices.ts';

const repairs: readonly OfferedChoice[] = ['rollback', 'uncordon', 'move back', 'go back', 'skip'];

/**
 * Once its node has rebooted, talosctl only waits. A repair may then end it without a question of its own.
 * A node that has not come back from its reboot can only be skipped.
 */
export function endsTalosctlFirst(
  state: RunState,
  choice: OfferedChoice,
  reported: ReportedProgress | null = null,
): boolean {
  const { before, observation } = getCurrentStep(state)?.nodeState ?? {};
  if (state.phase !== 'failed' || state.step?.end !== null || !repairs.includes(choice)) return false;
  if (listAvailableChoices(state).some((open) => open === choice)) return false;
  const isBack = before && observation && hasRebooted(before, observation);
  if (!isBack && !(choice === 'skip' && isSilentSinceReboot(state, reported))) return false;
  return listAvailableChoices(withoutTalosctl(state)).some((open) => open === choice);
}

export const canChoose = (state: RunState, choice: RunUserChoice, reported: ReportedProgress | null): boolean =>
  listAvailableChoices(state).includes(choice) || endsTalosctlFirst(state, choice, reported);

function isHarmless(state: RunState, choice: RunUserChoice): boolean {
  if (choice === 'uncordon') return !isCordonedAsUnfit(state);
  const endsRun = choice === 'abort' || choice === 'go back';
  return endsRun && isStopped(state) && describeRunLeftovers(state).length === 0;
}

interface ScreenPrompt {
  /** E.g. "Press Enter to uncordon intel". */
  readonly text: string;
  readonly purpose: string;
  /** An empty one stands for Enter alone. */
  readonly answers: readonly string[];
}

/** Returns null if the choice is not open, or needs only its key. */
export function getScreenPrompt(
  state: RunState,
  choice: RunUserChoice,
  reported: ReportedProgress | null = null,
): ScreenPrompt | null {
  const prompt = canChoose(state, choice, reported) && getChoicePrompt(choice, state);
  if (!prompt) return null;
  const { word, purpose } = prompt;
  if (isHarmless(state, choice)) return { text: `Press Enter to ${purpose}`, purpose, answers: ['', word] };
  return { text: `Type ${word} to ${purpose}`, purpose, answers: [word] };
}
