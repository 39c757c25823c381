import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { KubernetesUpgradeStep } from '../../domain/preflight/plan.ts';
import { stepPages, type WizardPage, wizardPages } from '../core/page-names.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { changeChoice } from '../pages/choice-rows.ts';
import { closePage, leavePage, openPage } from '../pages/commands.ts';
import { findRunStartBlocker, getUpgradeView, goToPage } from '../pages/upgrade-view.ts';
import { beginPower, findPowerStartBlocker, refreshPower, wantTask } from '../power/commands.ts';
import { beginUncordon, findRunUncordonBlocker, startPlannedRun } from '../run/commands.ts';
import {
  findCanaryBlocker,
  findCheckOverrideBlocker,
  findExcludeBlocker,
  findMoveBlocker,
  findRoleOrderBlocker,
  findUndoOverrideBlocker,
  moveInOrder,
  openOverride,
  switchOrder,
  takeBack,
  toggleCanary,
  toggleLeftOut,
} from '../upgrade/choose.ts';
import {
  chooseAtCursor,
  confirmPull,
  findCopyCommandsBlocker,
  findImagePullBlocker,
  findNextFindingBlocker,
  findPageTurnBlocker,
  findReleaseUpdateBlocker,
  findTargetChoiceBlocker,
  goToFinding,
  openSaveField,
  stepPage,
  updateReleases,
} from '../upgrade/commands.ts';
import { copyCommands } from '../upgrade/commands-page.ts';
import { chosenKubernetes, forgetKubernetes } from '../upgrade/kubernetes/chosen.ts';
import {
  chooseKubernetes,
  findKubernetesBlocker,
  openKubernetes,
  showKubernetes,
  upgradeTowards,
} from '../upgrade/kubernetes/commands.ts';
import { manifestsBindings } from '../upgrade/kubernetes/manifests-page.ts';
import { optionAtCursor } from '../upgrade/kubernetes/plan-pages.ts';
import { checkAtCursor } from '../upgrade/preflight-page.ts';

const descriptionByPage: Readonly<Record<WizardPage, string>> = {
  target: 'go to page 1: target',
  nodes: 'go to page 2: nodes, their order and images',
  preflight: 'go to page 3: preflight',
  commands: 'go to page 4: commands',
  run: 'go to page 5: run',
};

const next = (screen: Screen): string | null => findPageTurnBlocker(screen, 1);

/** Returns the Kubernetes upgrade that must come before the Talos upgrade, or null if there is none. */
function kubernetesFirst(screen: Screen): KubernetesUpgradeStep | null {
  const [first] = screen.plan().path.steps;
  return first?.kind === 'kubernetes' ? first : null;
}

function findWizardStartBlocker(screen: Screen): string | null {
  if (chosenKubernetes(screen)) return findPowerStartBlocker(screen);
  return kubernetesFirst(screen) ? findKubernetesBlocker(screen) : findRunStartBlocker(screen);
}

/** Starts the run, or plans the Kubernetes upgrade that Talos needs first. */
function start(screen: Screen): void {
  const first = kubernetesFirst(screen);
  if (chosenKubernetes(screen)) {
    beginPower(screen);
    if (getUpgradeView(screen).page === 'run') forgetKubernetes(screen);
  } else if (first) openKubernetes(screen, upgradeTowards(screen, first.to));
  else startPlannedRun(screen);
}

/** Disables a key that changes the nodes or their order while a Kubernetes upgrade is being planned. */
const ofTalos =
  (findBlocker: (screen: Screen) => string | null) =>
  (screen: Screen): string | null =>
    chosenKubernetes(screen) ? 'Kubernetes is upgraded on all nodes, in a fixed order' : findBlocker(screen);

const ownBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['target'],
    footer: 'choose',
    description: 'choose the target and continue',
    unavailable: findTargetChoiceBlocker,
    run: (screen) => chooseKubernetes(screen) || chooseAtCursor(screen, true),
  },
  {
    keys: [' '],
    focus: ['target'],
    footer: null,
    description: 'choose the target',
    unavailable: findTargetChoiceBlocker,
    run: (screen) => chooseKubernetes(screen) || chooseAtCursor(screen, false),
  },
  {
    name: 'upgrade-k8s',
    keys: ['K'],
    focus: ['target'],
    footer: null,
    description: 'upgrade Kubernetes: go to its versions',
    yields: true,
    isPage: true,
    run: showKubernetes,
  },
  {
    name: 'update-releases',
    keys: ['r'],
    focus: ['target'],
    footer: 'update releases',
    description: 'check for the latest releases, now and every six hours',
    unavailable: findReleaseUpdateBlocker,
    run: (screen) => void updateReleases(screen),
  },
  {
    keys: ['enter'],
    focus: ['plan', 'preflight'],
    footer: 'continue',
    description: 'continue to the next page',
    run: (screen) => stepPage(screen, 1),
  },
  {
    name: 'later',
    keys: ['J'],
    focus: ['plan'],
    footer: 'later',
    description: 'move the node down, to upgrade it later',
    unavailable: ofTalos((screen) => findMoveBlocker(screen, 1)),
    run: (screen) => moveInOrder(screen, 1),
  },
  {
    name: 'sooner',
    keys: ['K'],
    focus: ['plan'],
    footer: 'sooner',
    description: 'move the node up, to upgrade it sooner',
    unavailable: ofTalos((screen) => findMoveBlocker(screen, -1)),
    run: (screen) => moveInOrder(screen, -1),
  },
  {
    name: 'exclude',
    keys: ['x'],
    focus: ['plan'],
    footer: 'exclude',
    description: 'exclude or include the node',
    unavailable: ofTalos(findExcludeBlocker),
    run: toggleLeftOut,
  },
  {
    name: 'canary',
    keys: ['c'],
    focus: ['plan'],
    footer: 'canary',
    description: 'toggle the canary, which is upgraded first',
    unavailable: ofTalos(findCanaryBlocker),
    run: toggleCanary,
  },
  {
    name: 'order',
    keys: ['o'],
    focus: ['plan'],
    footer: 'order',
    description: 'switch between control planes first and workers first',
    unavailable: ofTalos(findRoleOrderBlocker),
    run: switchOrder,
  },
  {
    keys: [' '],
    focus: ['plan'],
    footer: 'change',
    description: 'change the selected option of a Kubernetes upgrade',
    ...planned((screen) => {
      const option = optionAtCursor(screen);
      if (!option) return 'nothing to change in this row';
      return () => changeChoice(screen, 'plan', option, (task) => wantTask(screen, task));
    }),
  },
  {
    name: 'pull',
    keys: ['P'],
    focus: ['preflight'],
    footer: 'pull',
    description: 'pull the images on all nodes to upgrade; shows the commands and asks first',
    unavailable: findImagePullBlocker,
    run: (screen) => openPage(screen, 'pull'),
  },
  {
    name: 'override-blocker',
    keys: ['!'],
    focus: ['preflight'],
    footer: 'override',
    description: 'override a blocker by typing the node’s name',
    unavailable: findCheckOverrideBlocker,
    run: openOverride,
  },
  {
    name: 'undo-blocker',
    keys: ['x'],
    focus: ['preflight'],
    footer: 'undo',
    description: 'undo the override of this check',
    unavailable: findUndoOverrideBlocker,
    run: takeBack,
  },
  {
    name: 'uncordon',
    keys: ['U'],
    focus: ['preflight'],
    footer: 'uncordon',
    description: 'uncordon nodes that an interrupted run left cordoned; asks for each by name',
    urgent: (screen) => checkAtCursor(screen)?.id === 'cordons' && findRunUncordonBlocker(screen) === null,
    unavailable: findRunUncordonBlocker,
    run: beginUncordon,
  },
  {
    name: 'next-finding',
    keys: ['n'],
    focus: ['preflight'],
    footer: 'next finding',
    description: 'go to the next blocker or warning',
    unavailable: findNextFindingBlocker,
    run: goToFinding,
  },
  {
    name: 'refresh',
    keys: ['r'],
    focus: ['preflight'],
    footer: 'refresh',
    description: 'refresh the checks',
    run: (screen) => {
      if (chosenKubernetes(screen)) return refreshPower(screen);
      screen.upgrade.refresh();
      screen.refresh();
    },
  },
  {
    name: 'start-run',
    keys: ['R'],
    focus: ['commands'],
    footer: 'start run',
    description: 'start the run; asks before each node',
    urgent: (screen) => findWizardStartBlocker(screen) === null,
    unavailable: findWizardStartBlocker,
    run: start,
  },
  {
    keys: ['enter'],
    focus: ['commands'],
    footer: null,
    description: 'show which key starts the run',
    run: (screen) =>
      screen.showNote(`Enter starts nothing; press ${actionKeyLabel('start-run', 'R')} to start the run`),
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['commands'],
    footer: 'copy',
    description: 'copy all commands',
    unavailable: findCopyCommandsBlocker,
    run: (screen) => void copyCommands(screen),
  },
  {
    name: 'write',
    keys: ['w'],
    focus: ['commands'],
    footer: 'write',
    description: 'write all commands to a file',
    unavailable: findCopyCommandsBlocker,
    run: openSaveField,
  },
  {
    keys: ['y'],
    focus: ['pull'],
    footer: 'pull',
    description: 'pull the images',
    unavailable: findImagePullBlocker,
    run: confirmPull,
  },
  {
    keys: ['escape', 'n', 'q', 'enter'],
    focus: ['pull'],
    footer: 'cancel',
    description: 'cancel',
    run: closePage,
  },
  {
    name: 'back',
    keys: ['escape', 'q', 'd', 'enter'],
    focus: ['sheet'],
    footer: 'back',
    description: 'go back to the list',
    run: closePage,
  },
];

const ways: readonly Binding[] = [
  {
    name: 'details',
    keys: ['d'],
    focus: ['target', 'plan', 'preflight'],
    footer: 'details',
    description: 'show the row’s details full screen',
    run: (screen) => openPage(screen, 'sheet'),
  },
  {
    keys: ['tab', 'right'],
    focus: stepPages,
    footer: 'next page',
    description: 'go to the next page',
    unavailable: next,
    run: (screen) => stepPage(screen, 1),
  },
  {
    keys: ['backtab', 'left'],
    focus: stepPages,
    footer: null,
    description: 'go to the previous page',
    unavailable: (screen) => findPageTurnBlocker(screen, -1),
    run: (screen) => stepPage(screen, -1),
  },
  ...wizardPages.map(
    (page, index): Binding => ({
      keys: [String(index + 1)],
      focus: [...stepPages, 'sheet'],
      footer: null,
      description: descriptionByPage[page],
      isPage: true,
      run: (screen) => goToPage(screen, page),
    }),
  ),
  {
    name: 'back',
    keys: ['escape', 'q'],
    focus: stepPages,
    footer: 'back',
    description: 'go back to the nodes; keeps your choices',
    run: leavePage,
  },
];

export const upgradeBindings: readonly Binding[] = [...ownBindings, ...ways, ...manifestsBindings];
