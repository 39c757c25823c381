import { type DeployPageName, deployPageNames } from '../core/page-names.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getSelectedDeployChoice, setDeployChoices } from '../deploy/choices-page.ts';
import {
  collapseDetailsOrQuit,
  confirmAndWriteFiles,
  confirmOrOpenLiveView,
  continueToFilesPage,
  findChoicesPageBlocker,
  findDeployBackBlocker,
  findDeployConfirmBlocker,
  findDeployKeyBlocker,
  findExcludeMachineBlocker,
  findRetryMachineBlocker,
  getSelectedDeployAddress,
  getSelectedDeployMachine,
  goBackInDeploy,
  hasInvalidChoice,
  isDeployDetailsExpanded,
  isDeploymentFinished,
  openChoicesPage,
  removeSelectedMachine,
} from '../deploy/commands.ts';
import { getDeploySession } from '../deploy/deploy-view.ts';
import { cycleOrEditChoice, findChoiceBlocker } from '../pages/choice-rows.ts';
import { openPageField } from '../pages/commands.ts';
import { continueRowKey, isOnContinueRow } from '../pages/task-page.ts';
import { movePageCursor } from '../router/content.ts';
import { stepsToEnd } from './move.ts';

/** The key is unavailable while the deployment is busy. */
const createPageBinding = (page: DeployPageName, binding: Omit<KeyBinding, 'focus'>): KeyBinding => ({
  ...binding,
  focus: [page],
  unavailable: (screen) => findDeployKeyBlocker(screen) ?? binding.unavailable?.(screen) ?? null,
});

function editSelectedChoice(screen: Screen): void {
  const row = getSelectedDeployChoice(screen);
  if (row?.key === continueRowKey) continueToFilesPage(screen);
  else if (row) cycleOrEditChoice(screen, 'deploy-choices', row, (choices) => setDeployChoices(screen, choices));
}

export const deployBindings: readonly KeyBinding[] = [
  createPageBinding('deploy-machines', {
    name: 'continue',
    keys: ['enter', 'c'],
    footer: 'continue',
    description: 'choose what the machines become',
    unavailable: findChoicesPageBlocker,
    run: openChoicesPage,
  }),
  createPageBinding('deploy-machines', {
    name: 'add',
    keys: ['a'],
    footer: 'add addresses',
    description: 'add machines by their addresses, or by a range',
    run: (screen) => openPageField(screen, 'deploy-machines', 'addresses'),
  }),
  createPageBinding('deploy-machines', {
    name: 'exclude',
    keys: ['x'],
    footer: 'remove',
    description: 'remove the machine from the list',
    unavailable: (screen) => (getSelectedDeployAddress(screen) === undefined ? 'no machine is selected' : null),
    run: removeSelectedMachine,
  }),
  createPageBinding('deploy-choices', {
    keys: ['enter', ' '],
    footer: 'change',
    footerNow: (screen) => (isOnContinueRow(screen, 'deploy-choices') ? 'continue' : 'change'),
    description: 'change this setting; on the last row, continue',
    unavailable: (screen) =>
      isOnContinueRow(screen, 'deploy-choices') ? null : findChoiceBlocker(getSelectedDeployChoice(screen)),
    run: editSelectedChoice,
  }),
  createPageBinding('deploy-choices', {
    name: 'continue',
    keys: ['c'],
    footer: 'continue',
    footerNow: (screen) => (hasInvalidChoice(screen) ? 'next problem' : 'continue'),
    description: 'show the files that will be written, or the next choice that needs a change',
    run: continueToFilesPage,
  }),
  createPageBinding('deploy-files', {
    name: 'write',
    keys: ['enter', 'w'],
    footer: 'write the files',
    footerNow: (screen) => (getDeploySession(screen).source.prepared.length > 0 ? 'continue' : 'write the files'),
    description: 'write the files; asks before replacing yours',
    run: confirmAndWriteFiles,
  }),
  createPageBinding('deploy-run', {
    keys: ['enter'],
    footer: 'continue',
    footerNow: (screen) => (isDeploymentFinished(screen) ? 'live view' : 'continue'),
    description: 'answer the question; once the cluster runs, open the live view',
    unavailable: findDeployConfirmBlocker,
    run: confirmOrOpenLiveView,
  }),
  createPageBinding('deploy-run', {
    name: 'exclude',
    keys: ['x'],
    footer: 'exclude',
    description: 'exclude this machine and continue',
    unavailable: findExcludeMachineBlocker,
    run: (screen) => getDeploySession(screen).source.leaveOut(getSelectedDeployMachine(screen)?.address ?? ''),
  }),
  createPageBinding('deploy-run', {
    name: 'add',
    keys: ['a'],
    footer: 'include',
    footerNow: (screen) => (getSelectedDeployMachine(screen)?.isLeftOut ? 'include' : 'try again'),
    description: 'include the machine again, or send it its configuration again',
    unavailable: findRetryMachineBlocker,
    run: (screen) => getDeploySession(screen).source.again(getSelectedDeployMachine(screen)?.address ?? ''),
  }),
  createPageBinding('deploy-run', {
    name: 'give-up',
    keys: ['g'],
    footer: 'give up',
    description: 'give up the deployment; shows how to reset its machines, and asks first',
    unavailable: (screen) => (isDeploymentFinished(screen) ? 'the cluster runs' : null),
    run: (screen) => openPageField(screen, 'deploy-run', 'give up'),
  }),
  // Only Home goes to the first row on this page, because `g` is the key for giving up the deployment.
  {
    keys: ['home'],
    focus: ['deploy-run'],
    footer: null,
    description: 'go to the first row',
    run: (screen) => movePageCursor(screen, -stepsToEnd),
  },
  {
    keys: ['escape'],
    focus: deployPageNames,
    footer: 'back',
    description: 'go back one page',
    unavailable: findDeployBackBlocker,
    run: goBackInDeploy,
  },
  {
    name: 'quit',
    keys: ['q'],
    focus: deployPageNames,
    footer: 'quit',
    footerNow: (screen) => (isDeployDetailsExpanded(screen) ? 'back' : 'quit'),
    description: 'quit; `talos-tui deploy` continues it',
    run: collapseDetailsOrQuit,
  },
];
