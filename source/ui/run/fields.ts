import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getChoicePrompt, isRunChoice } from '../../domain/run/choices/choices.ts';
import { getScreenPrompt } from '../../domain/run/choices/prompts.ts';
import { describeRowScope } from '../../domain/run/machine/worker-row.ts';
import { toRunFacts } from '../../state/run/run-summary.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { createTextField } from '../input/text-field.ts';
import { closePageField, combineFieldsByKind } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getActiveRunNode, getRunProgress } from '../pages/run-view.ts';
import { defineSaveField } from '../pages/save-field.ts';
import type { Line } from '../text/lines.ts';
import { span } from '../text/lines.ts';
import {
  findRunChoiceBlocker,
  getNodeConfirmPrompt,
  openChoiceConfirmField,
  openNodeConfirmIfReady,
  submitRunChoice,
  updateRunPageView,
} from './commands.ts';
import { layoutRunPage } from './run-layout.ts';

/** The run checks the ticket and the text again, because only the run decides whether a node goes down. */
const nodeConfirmField = defineConfirmField('run', {
  ask: getNodeConfirmPrompt,
  hint: () => '',
  confirmed(screen, { ticket, state }) {
    updateRunPageView(screen, { isNewsRead: true });
    return screen.upgrade.run.confirm(ticket, state.text) ? null : 'something has changed; not confirmed';
  },
});

/** The field's `kind` is the choice being confirmed. */
function getFieldPrompt(screen: Screen, { kind }: PageField) {
  const run = getRunProgress(screen.upgrade.run.getState());
  return run && isRunChoice(kind) ? getScreenPrompt(run.state, kind, toRunFacts(run).reported) : null;
}

const choiceConfirmField = defineConfirmField('run', {
  ask(screen, field) {
    const prompt = getFieldPrompt(screen, field);
    return prompt && { word: prompt.answers, purpose: prompt.purpose };
  },
  label: (screen, field) => ` ${getFieldPrompt(screen, field)?.text ?? 'nothing to confirm any more'}:`,
  confirmed: (screen, { kind }) => isRunChoice(kind) && submitRunChoice(screen, kind),
  // After a cancelled choice, the node still needs its confirmation, so that field opens again.
  cancelled: openNodeConfirmIfReady,
});

const getRowWord = (screen: Screen): string | undefined => {
  const state = getRunProgress(screen.upgrade.run.getState())?.state;
  return state && findRunChoiceBlocker(screen, 'all workers') === null
    ? getChoicePrompt('all workers', state)?.word
    : undefined;
};

function isRowShown(screen: Screen): boolean {
  const { page, pageColumns } = screen.layout();
  const run = getRunProgress(screen.upgrade.run.getState());
  return run !== null && layoutRunPage(screen, run, pageColumns, page, screen.now()).rowFacts.length > 0;
}

/** "all 26" confirms the remaining workers if the question has shown what they interrupt. Otherwise that comes first. */
const nodeOrRowField: FieldDefinition = {
  ...nodeConfirmField,
  label(screen, field) {
    const label = nodeConfirmField.label(screen, field);
    const rowWord = getRowWord(screen);
    const state = getRunProgress(screen.upgrade.run.getState())?.state;
    if (!state || !rowWord || !isRowShown(screen)) return label;
    return label.replace(/:$/, () => `, or "${rowWord}" for ${describeRowScope(state)}:`);
  },
  submit(screen, field) {
    const { text } = field.state;
    const word = getNodeConfirmPrompt(screen)?.word;
    const rowWord = getRowWord(screen);
    // A worker's name is at least as good as "y".
    if (
      word !== undefined &&
      (text === word || (word === 'y' && text === getActiveRunNode(screen.upgrade.run.getState())?.name))
    )
      return nodeConfirmField.submit(screen, { ...field, state: createTextField(word) });
    if (text === rowWord && isRowShown(screen)) {
      closePageField(screen, 'run');
      return submitRunChoice(screen, 'all workers');
    }
    const wantsRow =
      rowWord !== undefined && (text.split(' ')[0] === 'all' || text === keyLabel('run-all-workers', 'Y'));
    return wantsRow ? openChoiceConfirmField(screen, 'all workers') : nodeConfirmField.submit(screen, field);
  },
};

export const runPageField = combineFieldsByKind({ confirm: nodeOrRowField }, choiceConfirmField);

/** Only the question about a node has its field on the page. */
export function getNodeQuestionFooter(screen: Screen, { kind }: PageField): Line | null {
  const run = getRunProgress(screen.upgrade.run.getState());
  if (kind !== 'confirm' || !run?.state.pendingConfirmation || run.problem !== null) return null;
  const command = screen.view.getState().upgrade.run.isCommandWhole ? 'short' : 'whole';
  const hint = getRowWord(screen) === undefined || isRowShown(screen) ? '' : '   Type all to list the workers.';
  return [
    span(' Tab', 'accent'),
    span(` the ${command} command   `, 'dim'),
    span('Esc', 'accent'),
    span(` not now${hint}`, 'dim'),
  ];
}

export const saveReportField = defineSaveField('report', 'the report', ({ upgrade }) =>
  (getRunProgress(upgrade.run.getState())?.report ?? '').split('\n'),
);
