import { keyLabel } from '../../domain/base/custom-keys.ts';
import { type WizardPage, wizardPages, wizardStepPageNames } from '../core/page-names.ts';
import { bindKeys, defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { cycleOrEditChoice } from '../pages/choice-rows.ts';
import { closePage, goBackOneStep, openPage } from '../pages/commands.ts';
import { getUpgradeView, goToWizardPage } from '../pages/upgrade-view.ts';
import { refreshPowerPlan, setPowerTask, startPowerRun } from '../power/commands.ts';
import { findRunUncordonBlocker, startPlannedRun, startUncordonAction } from '../run/commands.ts';
import {
  findCanaryBlocker,
  findExcludeBlocker,
  findMoveBlocker,
  findRoleOrderBlocker,
  moveNodeInOrder,
  toggleCanary,
  toggleExcluded,
  toggleRoleOrder,
} from '../upgrade/choose.ts';
import {
  chooseTargetAtCursor,
  confirmImagePull,
  findCopyCommandsBlocker,
  findImagePullBlocker,
  findNextFindingBlocker,
  findPageTurnBlocker,
  findReleaseUpdateBlocker,
  findTargetChoiceBlocker,
  goToAdjacentPage,
  goToNextFinding,
  openSaveCommandsField,
  updateReleases,
} from '../upgrade/commands.ts';
import { copyUpgradeCommands } from '../upgrade/commands-page.ts';
import { findPatchRoundBlocker, saveGoalOfKubernetesRun, togglePatchRound } from '../upgrade/goal.ts';
import {
  chooseKubernetesTarget,
  getNextUpgradeTowards,
  goToKubernetesTargets,
  openKubernetesPlan,
} from '../upgrade/kubernetes/commands.ts';
import { manifestsBindings } from '../upgrade/kubernetes/manifests-page.ts';
import { getOptionAtCursor } from '../upgrade/kubernetes/plan-pages.ts';
import { discardKubernetesPlan, getKubernetesPlan, getWizardPlan } from '../upgrade/kubernetes/planned-upgrade.ts';
import { findWizardStartBlocker, getLeadingKubernetesStep } from '../upgrade/plan-choices.ts';
import { getCheckAtCursor, preflightOverrides } from '../upgrade/preflight-page.ts';

const textsByPage: Readonly<Record<WizardPage, Pick<KeyBinding, 'description' | 'searchNames'>>> = {
  target: { description: 'go to page 1: target', searchNames: ['target'] },
  nodes: { description: 'go to page 2: the plan', searchNames: ['node order'] },
  preflight: { description: 'go to page 3: checks', searchNames: ['checks', 'preflight'] },
  commands: { description: 'go to page 4: commands', searchNames: ['commands'] },
  run: { description: 'go to page 5: run', searchNames: ['run'] },
};

/** Starts the run, or plans the Kubernetes upgrade that Talos needs first. */
function startUpgrade(screen: Screen): void {
  const first = getLeadingKubernetesStep(screen);
  if (getKubernetesPlan(screen)) {
    startPowerRun(screen);
    if (getUpgradeView(screen).page !== 'run') return;
    saveGoalOfKubernetesRun(screen);
    discardKubernetesPlan(screen);
  } else if (first) openKubernetesPlan(screen, getNextUpgradeTowards(screen, first.to));
  else startPlannedRun(screen);
}

/** Disables a key that changes the nodes or their order while a Kubernetes upgrade is being planned. */
const withKubernetesPlanBlocker =
  (findBlocker: (screen: Screen) => string | null) =>
  (screen: Screen): string | null =>
    getKubernetesPlan(screen) ? 'Kubernetes is upgraded on all nodes, in a fixed order' : findBlocker(screen);

const targetBindings = bindKeys('target', [
  {
    keys: ['enter'],
    footer: 'choose',
    description: 'choose the target and continue',
    unavailable: findTargetChoiceBlocker,
    run: (screen) => chooseKubernetesTarget(screen) || chooseTargetAtCursor(screen, true),
  },
  {
    keys: [' '],
    description: 'choose the target',
    unavailable: findTargetChoiceBlocker,
    run: (screen) => chooseKubernetesTarget(screen) || chooseTargetAtCursor(screen, false),
  },
  {
    name: 'upgrade-k8s',
    keys: ['K'],
    description: 'upgrade Kubernetes: go to its versions',
    searchNames: ['upgrade-k8s', 'kubernetes', 'k8s'],
    isPage: true,
    run: goToKubernetesTargets,
  },
  {
    name: 'update-releases',
    keys: ['r'],
    footer: 'update releases',
    description: 'check for the latest releases, now and every six hours',
    unavailable: findReleaseUpdateBlocker,
    run: (screen) => void updateReleases(screen),
  },
]);

const planBindings = bindKeys('plan', [
  {
    keys: ['enter'],
    focus: ['plan', 'preflight'],
    footer: 'continue',
    footerNow: (screen) =>
      getUpgradeView(screen).page === 'preflight' && getWizardPlan(screen).verdict === 'ready' ? 'continue' : null,
    description: 'continue to the next page',
    run: (screen) => goToAdjacentPage(screen, 1),
  },
  {
    name: 'later',
    keys: ['J'],
    footer: 'later',
    description: 'move the node down, to upgrade it later',
    unavailable: withKubernetesPlanBlocker((screen) => findMoveBlocker(screen, 1)),
    run: (screen) => moveNodeInOrder(screen, 1),
  },
  {
    name: 'sooner',
    keys: ['K'],
    footer: 'sooner',
    description: 'move the node up, to upgrade it sooner',
    unavailable: withKubernetesPlanBlocker((screen) => findMoveBlocker(screen, -1)),
    run: (screen) => moveNodeInOrder(screen, -1),
  },
  {
    name: 'exclude',
    keys: ['x'],
    footer: 'exclude',
    description: 'exclude or include the node',
    unavailable: withKubernetesPlanBlocker(findExcludeBlocker),
    run: toggleExcluded,
  },
  {
    name: 'canary',
    keys: ['c'],
    footer: 'canary',
    description: 'toggle the canary, which is upgraded first',
    unavailable: withKubernetesPlanBlocker(findCanaryBlocker),
    run: toggleCanary,
  },
  {
    name: 'skip-patch',
    keys: ['S'],
    description: 'skip the round to the latest patch, or bring it back',
    unavailable: findPatchRoundBlocker,
    run: togglePatchRound,
  },
  {
    name: 'order',
    keys: ['o'],
    footer: 'order',
    description: 'switch between control planes first and workers first',
    unavailable: withKubernetesPlanBlocker(findRoleOrderBlocker),
    run: toggleRoleOrder,
  },
  {
    keys: [' '],
    footer: 'change',
    description: 'change the selected option of a Kubernetes upgrade',
    ...defineKeyAction((screen) => {
      const option = getOptionAtCursor(screen);
      if (!option) return 'nothing to change in this row';
      return () => cycleOrEditChoice(screen, 'plan', option, (task) => setPowerTask(screen, task));
    }),
  },
]);

const preflightBindings = bindKeys('preflight', [
  {
    name: 'pull',
    keys: ['P'],
    footer: 'pull',
    description: 'pull the images on all nodes to upgrade; shows the commands and asks first',
    unavailable: findImagePullBlocker,
    run: (screen) => openPage(screen, 'pull'),
  },
  {
    name: 'override-blocker',
    keys: ['o', '!'],
    footer: 'override',
    description: 'override a blocker by typing the node’s name',
    ...preflightOverrides.open,
  },
  {
    name: 'undo-blocker',
    keys: ['O', 'x'],
    footer: 'undo',
    description: 'undo the override of this check',
    ...preflightOverrides.undo,
  },
  {
    name: 'uncordon',
    keys: ['U'],
    footer: 'uncordon',
    description: 'uncordon nodes that an interrupted run left cordoned; asks for each by name',
    urgent: (screen) => getCheckAtCursor(screen)?.id === 'cordons' && findRunUncordonBlocker(screen) === null,
    unavailable: findRunUncordonBlocker,
    run: startUncordonAction,
  },
  {
    name: 'next-finding',
    keys: ['n'],
    footer: 'next finding',
    description: 'go to the next blocker or warning',
    unavailable: findNextFindingBlocker,
    run: goToNextFinding,
  },
  {
    name: 'refresh',
    keys: ['r'],
    footer: 'refresh',
    description: 'refresh the checks',
    run: (screen) => {
      if (getKubernetesPlan(screen)) return refreshPowerPlan(screen);
      screen.upgrade.refresh();
      screen.refresh();
    },
  },
]);

const commandsBindings = bindKeys('commands', [
  {
    name: 'start-run',
    keys: ['R'],
    focus: ['plan', 'preflight', 'commands'],
    footer: 'start run',
    footerNow: (screen) => (getUpgradeView(screen).page === 'commands' ? 'start run' : null),
    description: 'start the run; asks before each node',
    urgent: (screen) => findWizardStartBlocker(screen) === null,
    unavailable: findWizardStartBlocker,
    run: startUpgrade,
  },
  {
    keys: ['enter'],
    description: 'show which key starts the run',
    run: (screen) => screen.showNote(`Enter starts nothing; press ${keyLabel('start-run', 'R')} to start the run`),
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    description: 'copy all commands',
    unavailable: findCopyCommandsBlocker,
    run: (screen) => void copyUpgradeCommands(screen),
  },
  {
    name: 'write',
    keys: ['w'],
    footer: 'write',
    description: 'write all commands to a file',
    unavailable: findCopyCommandsBlocker,
    run: openSaveCommandsField,
  },
]);

const dialogBindings: readonly KeyBinding[] = [
  {
    keys: ['y'],
    focus: ['pull'],
    footer: 'pull',
    description: 'pull the images',
    unavailable: findImagePullBlocker,
    run: confirmImagePull,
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

const navigationBindings = bindKeys(wizardStepPageNames, [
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
    focus: ['target', 'plan', 'preflight', 'commands'],
    description: 'go to the next page',
    unavailable: (screen) => findPageTurnBlocker(screen, 1),
    run: (screen) => goToAdjacentPage(screen, 1),
  },
  {
    keys: ['backtab', 'left'],
    description: 'go to the previous page',
    unavailable: (screen) => findPageTurnBlocker(screen, -1),
    run: (screen) => goToAdjacentPage(screen, -1),
  },
  ...wizardPages.map(
    (page, index): KeyBinding => ({
      keys: [String(index + 1)],
      focus: [...wizardStepPageNames, 'sheet'],
      footer: null,
      ...textsByPage[page],
      isPage: true,
      run: (screen) => goToWizardPage(screen, page),
    }),
  ),
  {
    name: 'back',
    keys: ['escape', 'q'],
    footer: 'back',
    description: 'go back to the plan, and from there to the nodes; keeps your choices',
    run: (screen) =>
      ['preflight', 'commands'].includes(getUpgradeView(screen).page)
        ? goToWizardPage(screen, 'nodes')
        : goBackOneStep(screen),
  },
]);

export const upgradeBindings: readonly KeyBinding[] = [
  ...targetBindings,
  ...planBindings,
  ...preflightBindings,
  ...commandsBindings,
  ...dialogBindings,
  ...navigationBindings,
  ...manifestsBindings,
];
