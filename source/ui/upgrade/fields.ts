import { getClusterDisplayName } from '../core/screen.ts';
import { closePageField, showFieldError } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { defineSaveField } from '../pages/save-field.ts';
import { getUpgradeView, updateUpgradeChoices } from '../pages/upgrade-view.ts';
import { applyTypedOverride } from '../power/override.ts';
import { chooseTarget, goToAdjacentPage, startImagePull } from './commands.ts';
import { upgradeScriptLines } from './commands-page.ts';
import {
  getCheckAtCursor,
  getSelectedKubernetesCheck,
  getSelectedTalosCheck,
  listCheckOverrideWords,
  listOverridableNodes,
} from './preflight-page.ts';
import { parseTypedTarget } from './target-page.ts';

export const saveCommandsField = defineSaveField('commands', 'the commands', upgradeScriptLines);

export const upgradeTargetField: FieldDefinition = {
  label: () => ' upgrade to:',
  hint: () => 'e.g. v1.13.9, or an image',
  submit(screen, field) {
    const target = parseTypedTarget(field.state.text, screen);
    if ('problem' in target) {
      showFieldError(screen, 'target', field, target.problem);
      return;
    }
    closePageField(screen, 'target');
    chooseTarget(screen, target);
    goToAdjacentPage(screen, 1);
  },
  confirms: () => false,
};

/** Overrides a check's next blocker on the node whose name was typed. The field's `kind` is the check's id. */
export const preflightOverrideField = defineConfirmField('preflight', {
  ask(screen, { kind }) {
    const word = getCheckAtCursor(screen)?.id === kind ? listCheckOverrideWords(screen) : [];
    return word.length === 0 ? null : { word, purpose: 'override it' };
  },
  confirmed(screen, field) {
    const kubernetes = getSelectedKubernetesCheck(screen);
    if (kubernetes) applyTypedOverride(screen, field, kubernetes);
    const check = getSelectedTalosCheck(screen);
    const node = check && listOverridableNodes(screen, check).find(({ name }) => name === field.state.text);
    if (!node) return;
    const override = { check: check.id, address: node.address, key: node.finding.key };
    updateUpgradeChoices(screen, { overrides: [...getUpgradeView(screen).choices.overrides, override] });
  },
  isUndoable: () => true,
});

export const pullConfirmField = defineConfirmField('pull', {
  ask: (screen) => ({ word: getClusterDisplayName(screen), purpose: 'pull the images' }),
  confirmed: startImagePull,
});
