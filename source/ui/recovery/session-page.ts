import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import type { KeyChoice } from '../../domain/base/frame.ts';
import type { RecoverySession } from '../../domain/recovery/session.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState, updatePageView } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { PageDefinition } from '../pages/page.ts';
import { countSpareRows, defineTaskPage, type TaskPage } from '../pages/task-page.ts';
import { toKeyChoice } from '../text/frame-lines.ts';
import { blankLine } from '../text/lines.ts';
import type { ProgressPhase } from '../text/progress.ts';
import { getActiveRecovery, getRecoverySession, handleRecoveryPageClose } from './commands.ts';
import { getSessionAnswer, recoveryHistoryLines, recoverySessionLines, stepNameByPhase } from './session-lines.ts';

const listSteps = ({ phases, question }: RecoverySession): readonly ProgressPhase[] =>
  phases.map((step) => ({
    ...step,
    name: stepNameByPhase[step.phase],
    // A spinner beside "wipe etcd" would suggest that the wipe has started before it is confirmed.
    state: question && step.state === 'running' ? 'waiting' : step.state,
    usualMs: null,
  }));

function listChoices({ question, result, notes, isHalfDone }: RecoverySession): readonly KeyChoice[] {
  if (question) {
    return [
      toKeyChoice(formatKey('enter'), 'continue', `asks you to type ${question.word.join(' or ')}`),
      toKeyChoice(keyLabel('abort', 'x'), 'stop', isHalfDone ? 'finished steps are not undone' : 'changes nothing'),
    ];
  }
  if (!result) return [];
  const next =
    result.kind === 'complete'
      ? toKeyChoice(formatKey('enter'), 'close')
      : toKeyChoice(keyLabel('retry', 'r'), 'start again', isHalfDone ? 'finished steps are not repeated' : '');
  return notes.length === 0 ? [next] : [next, toKeyChoice(keyLabel('details', 'd'), 'see all messages')];
}

function getSectionTitle({ question, result, running }: RecoverySession): string {
  if (result) return 'what happened';
  return question ? 'before you confirm' : (running?.title ?? 'meanwhile');
}

const hasTextBelowPrompt = (screen: Screen, page: TaskPage): boolean =>
  getPageViewState(screen, 'recovery').top + countSpareRows(screen, 'recovery', page, true) < 0;

function buildSessionPage(screen: Screen, columns: number): TaskPage {
  const session = getRecoverySession(screen);
  if (!session) return { answer: { mood: 'plain', text: '' }, title: '', details: [] };
  const answer = getSessionAnswer(session);
  if (getPageViewState(screen, 'recovery').isWhole) {
    return { answer, title: 'all messages', details: recoveryHistoryLines(session, columns) };
  }
  const page = {
    answer,
    steps: listSteps(session),
    title: getSectionTitle(session),
    details: recoverySessionLines(session, columns),
    choices: listChoices(session),
  };
  return session.question && hasTextBelowPrompt(screen, page)
    ? { ...page, title: '↓ read to the end, then confirm' }
    : page;
}

/** The user cannot confirm while warnings or the command are still below the edge of the screen. */
function submitConfirmation(screen: Screen, { ticket, state }: PageField): string | undefined {
  if (getPageViewState(screen, 'recovery').isWhole) {
    updatePageView(screen, 'recovery', { isWhole: false, top: 0 });
    return 'read the question first';
  }
  if (hasTextBelowPrompt(screen, buildSessionPage(screen, screen.layout().pageColumns))) {
    return 'press ↓ and read to the end first';
  }
  screen.sources.recovery.answer(ticket, state.text);
  return undefined;
}

/** This page shows the progress, prompts and result of a backup, a restore or a replacement. */
export const recoveryPage: PageDefinition = {
  ...defineTaskPage('recovery', buildSessionPage),
  fieldFooter: () => blankLine,
  isTicking: (screen) => getActiveRecovery(screen) !== null,
  onClose: handleRecoveryPageClose,
  field: defineConfirmField('recovery', {
    ask(screen, { ticket }) {
      const question = getRecoverySession(screen)?.question;
      return question?.ticket === ticket ? question : null;
    },
    confirmed: submitConfirmation,
  }),
};
