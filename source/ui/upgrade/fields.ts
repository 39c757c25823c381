import { nameOfCluster } from '../core/screen.ts';
import { closePageField, keepField } from '../pages/commands.ts';
import { confirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { saveField } from '../pages/save-field.ts';
import { changeChoices, getUpgradeView } from '../pages/upgrade-view.ts';
import { overrideTyped } from '../power/override.ts';
import { chooseTarget, startImagePull, stepPage } from './commands.ts';
import { commandTexts } from './commands-page.ts';
import {
  checkAtCursor,
  listCheckOverrideWords,
  overridables,
  selectedOfKubernetes,
  selectedOfTalos,
} from './preflight-page.ts';
import { readTypedTarget } from './target-page.ts';

export const saveCommandsField = saveField('commands', 'the commands', commandTexts);

export const targetField: FieldDefinition = {
  label: () => ' upgrade to:',
  hint: () => 'e.g. v1.13.9, or an image',
  submit(screen, field) {
    const target = readTypedTarget(field.state.text, screen);
    if ('problem' in target) {
      keepField(screen, 'target', field, target.problem);
      return;
    }
    closePageField(screen, 'target');
    chooseTarget(screen, target);
    stepPage(screen, 1);
  },
  confirms: () => false,
};

/** Overrides a check's next blocker on the node whose name was typed. The field's `kind` is the check's id. */
export const overrideField = confirmField('preflight', {
  ask(screen, { kind }) {
    const word = checkAtCursor(screen)?.id === kind ? listCheckOverrideWords(screen) : [];
    return word.length === 0 ? null : { word, purpose: 'override it' };
  },
  confirmed(screen, field) {
    const kubernetes = selectedOfKubernetes(screen);
    if (kubernetes) overrideTyped(screen, field, kubernetes);
    const check = selectedOfTalos(screen);
    const node = check && overridables(screen, check).find(({ name }) => name === field.state.text);
    if (!node) return;
    const override = { check: check.id, address: node.address, key: node.finding.key };
    changeChoices(screen, { overrides: [...getUpgradeView(screen).choices.overrides, override] });
  },
  isUndoable: () => true,
});

export const pullField = confirmField('pull', {
  ask: (screen) => ({ word: nameOfCluster(screen), purpose: 'pull the images' }),
  confirmed: startImagePull,
});
