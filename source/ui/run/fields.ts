import { keyLabel } from '../../domain/custom-keys.ts';
import { getChoicePrompt, isRunChoice, listAvailableChoices } from '../../domain/run/choices.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { combineFieldsByKind } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getRunProgress } from '../pages/run-view.ts';
import { defineSaveField } from '../pages/save-field.ts';
import {
  findRunChoiceBlocker,
  getNodeConfirmPrompt,
  openChoiceConfirmField,
  openNodeConfirmIfReady,
  submitRunChoice,
  updateRunPageView,
} from './commands.ts';

/** The run checks the ticket and the text again, because only the run decides whether a node goes down. */
const nodeConfirmField = defineConfirmField('run', {
  ask: getNodeConfirmPrompt,
  confirmed(screen, { ticket, state }) {
    updateRunPageView(screen, { isNewsRead: true });
    return screen.upgrade.run.confirm(ticket, state.text) ? null : 'something has changed; not confirmed';
  },
});

/** The field's `kind` is the choice being confirmed. */
const choiceConfirmField = defineConfirmField('run', {
  ask(screen, { kind }) {
    const state = getRunProgress(screen.upgrade.run.getState())?.state;
    return state && isRunChoice(kind) && listAvailableChoices(state).includes(kind)
      ? getChoicePrompt(kind, state)
      : null;
  },
  confirmed: (screen, { kind }) => isRunChoice(kind) && submitRunChoice(screen, kind),
  // After a cancelled choice, the node still needs its confirmation, so that field opens again.
  cancelled: openNodeConfirmIfReady,
});

/** "all" only opens the question about the remaining workers. */
const nodeOrRowField: FieldDefinition = {
  ...nodeConfirmField,
  submit(screen, field) {
    const isRow =
      field.state.text.split(' ')[0] === 'all' &&
      field.state.text !== getNodeConfirmPrompt(screen)?.word &&
      findRunChoiceBlocker(screen, 'all workers') === null;
    return isRow ? openChoiceConfirmField(screen, 'all workers') : nodeConfirmField.submit(screen, field);
  },
};

export const runPageField = combineFieldsByKind({ confirm: nodeOrRowField }, choiceConfirmField);

/** Only the question about a node has its field on the page. */
export function getNodeQuestionFooter(screen: Screen, { kind }: PageField): string | null {
  const run = getRunProgress(screen.upgrade.run.getState());
  if (kind !== 'confirm' || !run?.state.pendingConfirmation || run.problem !== null) return null;
  const other = listAvailableChoices(run.state).find((one) => one === 'skip' || one === 'revert');
  const hint = `To ${other ? `${other}, ` : ''}pause or abort, press Esc first.`;
  return run.state.pendingConfirmation.before.forecast?.length
    ? `${hint} Esc, then ${keyLabel('details', 'd')} lists all workloads.`
    : hint;
}

export const saveReportField = defineSaveField('report', 'the report', ({ upgrade }) =>
  (getRunProgress(upgrade.run.getState())?.report ?? '').split('\n'),
);
