import { parseTypedTarget } from '../../domain/upgrade/targets.ts';
import { getClusterDisplayName } from '../core/screen.ts';
import { closePageField, showFieldError } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { defineSaveField } from '../pages/save-field.ts';
import { chooseTarget, goToAdjacentPage, startImagePull } from './commands.ts';
import { upgradeScriptLines } from './commands-page.ts';

export const saveCommandsField = defineSaveField('commands', 'the commands', upgradeScriptLines);

export const upgradeTargetField: FieldDefinition = {
  label: () => ' upgrade to:',
  hint: () => 'e.g. v1.13.9, or an image',
  submit(screen, field) {
    const target = parseTypedTarget(field.state.text, screen.upgrade.releases);
    if ('problem' in target) {
      showFieldError(screen, 'target', field, target.problem);
      return;
    }
    closePageField(screen, 'target');
    chooseTarget(screen, target);
    goToAdjacentPage(screen, 1);
  },
};

export const pullConfirmField = defineConfirmField('pull', {
  ask: (screen) => ({ word: getClusterDisplayName(screen), purpose: 'pull the images' }),
  confirmed: startImagePull,
});
