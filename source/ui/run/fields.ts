import { listAvailableChoices } from '../../domain/run/choices.ts';
import { combineFieldsByKind } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import { getChoicePrompt, getRunProgress, needsTypedConfirmation } from '../pages/run-view.ts';
import { defineSaveField } from '../pages/save-field.ts';
import { getNodeConfirmPrompt, openNodeConfirmIfReady, submitRunChoice, updateRunPageView } from './commands.ts';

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
    return state && needsTypedConfirmation(kind) && listAvailableChoices(state).includes(kind)
      ? getChoicePrompt(kind, state)
      : null;
  },
  confirmed: (screen, { kind }) => needsTypedConfirmation(kind) && submitRunChoice(screen, kind),
  // After a cancelled choice, the node still needs its confirmation, so that field opens again.
  cancelled: openNodeConfirmIfReady,
});

export const runPageField = combineFieldsByKind({ confirm: nodeConfirmField }, choiceConfirmField);

export const saveReportField = defineSaveField('report', 'the report', ({ upgrade }) =>
  (getRunProgress(upgrade.run.getState())?.report ?? '').split('\n'),
);
