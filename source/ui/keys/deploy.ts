import { type DeployPage, deployPages } from '../core/page-names.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { choiceAt, chooseForDeployment } from '../deploy/choices-page.ts';
import {
  addressAt,
  back,
  confirmOrOpenLiveView,
  findChoicesPageBlocker,
  findDeployBackBlocker,
  findDeployConfirmBlocker,
  findDeployKeyBlocker,
  findExcludeMachineBlocker,
  findRetryMachineBlocker,
  hasProblem,
  isDeploymentWhole,
  isFinished,
  machineAt,
  quit,
  removeMachine,
  toChoices,
  toFiles,
  writeDeployment,
} from '../deploy/commands.ts';
import { getDeploySession } from '../deploy/deploy-view.ts';
import { changeChoice, findChoiceBlocker } from '../pages/choice-rows.ts';
import { openPageField } from '../pages/commands.ts';
import { movePage } from '../router/content.ts';
import { everything } from './move.ts';

/** The key is unavailable while the deployment is busy. */
const on = (page: DeployPage, binding: Omit<Binding, 'focus'>): Binding => ({
  ...binding,
  focus: [page],
  unavailable: (screen) => findDeployKeyBlocker(screen) ?? binding.unavailable?.(screen) ?? null,
});

function changeRow(screen: Screen): void {
  const row = choiceAt(screen);
  if (row) changeChoice(screen, 'deploy-choices', row, (choices) => chooseForDeployment(screen, choices));
}

export const deployBindings: readonly Binding[] = [
  on('deploy-machines', {
    name: 'continue',
    keys: ['c', 'enter'],
    footer: 'continue',
    description: 'choose what the machines become',
    unavailable: findChoicesPageBlocker,
    run: toChoices,
  }),
  on('deploy-machines', {
    name: 'add',
    keys: ['a'],
    footer: 'add addresses',
    description: 'add machines by their addresses, e.g. 192.168.1.21-23',
    run: (screen) => openPageField(screen, 'deploy-machines', 'addresses'),
  }),
  on('deploy-machines', {
    name: 'exclude',
    keys: ['x'],
    footer: 'remove',
    description: 'remove the machine from the list',
    unavailable: (screen) => (addressAt(screen) === undefined ? 'no machine is selected' : null),
    run: removeMachine,
  }),
  on('deploy-choices', {
    keys: ['enter', ' '],
    footer: 'change',
    description: 'edit this row, or switch its value',
    unavailable: (screen) => findChoiceBlocker(choiceAt(screen)),
    run: changeRow,
  }),
  on('deploy-choices', {
    name: 'continue',
    keys: ['c'],
    footer: 'continue',
    footerNow: (screen) => (hasProblem(screen) ? 'next problem' : 'continue'),
    description: 'show the files that will be written, or the next choice that needs a change',
    run: toFiles,
  }),
  on('deploy-files', {
    name: 'write',
    keys: ['w'],
    footer: 'write the folder',
    footerNow: (screen) => (getDeploySession(screen).source.prepared.length > 0 ? 'continue' : 'write the folder'),
    description: 'write the folder; asks before replacing your files',
    run: writeDeployment,
  }),
  on('deploy-run', {
    keys: ['enter'],
    footer: 'confirm',
    footerNow: (screen) => (isFinished(screen) ? 'live view' : 'confirm'),
    description: 'answer the question; once the cluster runs, open the live view',
    unavailable: findDeployConfirmBlocker,
    run: confirmOrOpenLiveView,
  }),
  on('deploy-run', {
    name: 'exclude',
    keys: ['x'],
    footer: 'exclude',
    description: 'exclude this machine and continue',
    unavailable: findExcludeMachineBlocker,
    run: (screen) => getDeploySession(screen).source.leaveOut(machineAt(screen)?.address ?? ''),
  }),
  on('deploy-run', {
    name: 'add',
    keys: ['a'],
    footer: 'include',
    footerNow: (screen) => (machineAt(screen)?.isLeftOut ? 'include' : 'try again'),
    description: 'include the machine again, or send it its configuration again',
    unavailable: findRetryMachineBlocker,
    run: (screen) => getDeploySession(screen).source.again(machineAt(screen)?.address ?? ''),
  }),
  on('deploy-run', {
    name: 'give-up',
    keys: ['g'],
    footer: 'give up',
    description: 'give up the deployment; shows how to reset its machines, and asks first',
    unavailable: (screen) => (isFinished(screen) ? 'the cluster runs' : null),
    run: (screen) => openPageField(screen, 'deploy-run', 'give up'),
  }),
  // Only Home is bound here, because `g` gives up the deployment on this page.
  {
    keys: ['home'],
    focus: ['deploy-run'],
    footer: null,
    description: 'go to the first row',
    run: (screen) => movePage(screen, -everything),
  },
  {
    keys: ['escape'],
    focus: deployPages,
    footer: 'back',
    description: 'go back one page',
    unavailable: findDeployBackBlocker,
    run: back,
  },
  {
    name: 'quit',
    keys: ['q'],
    focus: deployPages,
    footer: 'quit',
    footerNow: (screen) => (isDeploymentWhole(screen) ? 'back' : 'quit'),
    description: 'quit; `talos-tui deploy` continues it',
    run: quit,
  },
];
