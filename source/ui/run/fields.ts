import { listAvailableChoices } from '../../domain/run/choices.ts';
import { fieldByKind } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import { choiceQuestion, getRunProgress, isTyped } from '../pages/run-view.ts';
import { saveField } from '../pages/save-field.ts';
import { changeRun, choose, getNodeConfirmPrompt, openNodeConfirmIfReady } from './commands.ts';

/** The run checks the ticket and the text again, because only the run decides whether a node goes down. */
const nodeField = confirmField('run', {
  ask: getNodeConfirmPrompt,
  confirmed(screen, { ticket, state }) {
    changeRun(screen, { isNewsRead: true });
    return screen.upgrade.run.confirm(ticket, state.text) ? null : 'something has changed; not confirmed';
  },
});

/** The field's `kind` is the choice being confirmed. */
const choiceField = confirmField('run', {
  ask(screen, { kind }) {
    const state = getRunProgress(screen.upgrade.run.getState())?.state;
    return state && isTyped(kind) && listAvailableChoices(state).includes(kind) ? choiceQuestion(kind, state) : null;
  },
  confirmed: (screen, { kind }) => isTyped(kind) && choose(screen, kind),
  // The node still needs its confirmation.
  cancelled: openNodeConfirmIfReady,
});

export const runField = fieldByKind({ confirm: nodeField }, choiceField);

export const saveReportField = saveField('report', 'the report', ({ upgrade }) =>
  (getRunProgress(upgrade.run.getState())?.report ?? '').split('\n'),
);
