import { needsTypedConfirmation } from '../../domain/run/dialogue.ts';
import type { RunUserChoice } from '../../domain/run/types.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getPageViewState, openPage, toggleFullDetails } from '../pages/commands.ts';
import { defaultKeysByChoice, getActiveRunNode, getChoiceBindingName, getRunProgress } from '../pages/run-view.ts';
import {
  collectRunSupportBundle,
  copyReport,
  cycleRunLog,
  dismissRun,
  findDismissBlocker,
  findPauseBlocker,
  findReportBlocker,
  findRunBundleBlocker,
  findRunChoiceBlocker,
  findRunConfirmBlocker,
  findRunUncordonBlocker,
  isRunPaused,
  openChoiceConfirmField,
  openNodeConfirmField,
  openSaveReportField,
  startUncordonAction,
  submitRunChoice,
  toggleRunPause,
} from '../run/commands.ts';
import { findOutdatedFolder } from '../run/end-lines.ts';
import { openView } from '../views/commands.ts';

/** A choice that takes effect at once must be confirmed by typing, after an explanation. Others need only the key. */
function createChoiceBinding(choice: RunUserChoice, footer: string, description: string): KeyBinding {
  const isOffered = (screen: Screen): boolean => findRunChoiceBlocker(screen, choice) === null;
  return {
    name: getChoiceBindingName(choice),
    keys: [defaultKeysByChoice[choice]],
    focus: ['run'],
    footer,
    description: needsTypedConfirmation(choice) ? `${description}; explains the result and asks first` : description,
    ...(!needsTypedConfirmation(choice) && { urgent: isOffered }),
    unavailable: (screen) => findRunChoiceBlocker(screen, choice),
    run: (screen) =>
      needsTypedConfirmation(choice) ? openChoiceConfirmField(screen, choice) : submitRunChoice(screen, choice),
  };
}

const runPageBindings: readonly KeyBinding[] = [
  {
    name: 'confirm',
    keys: ['c', 'enter'],
    focus: ['run'],
    footer: 'confirm',
    description: 'open the confirmation field for the node',
    urgent: (screen) => findRunConfirmBlocker(screen) === null,
    unavailable: findRunConfirmBlocker,
    run: openNodeConfirmField,
  },
  createChoiceBinding('retry', 'retry', 'retry this node; checks and asks first'),
  createChoiceBinding('watch', 'check again', 'check the node until its state is known; starts nothing'),
  createChoiceBinding(
    'stop waiting',
    'stop waiting',
    'stop waiting; talosctl has exited, so use what is known of the node',
  ),
  createChoiceBinding('reboot', 'reboot', 'reboot the node to finish; checks and asks first'),
  createChoiceBinding('rollback', 'roll back', 'boot the previous installation; checks and asks first'),
  createChoiceBinding('keep', 'keep', 'keep the trial configuration; checks and asks first'),
  createChoiceBinding('revert', 'let it revert', 'revert the trial configuration'),
  createChoiceBinding('uncordon', 'uncordon', 'uncordon the node, so that pods can be scheduled on it'),
  createChoiceBinding('override', 'override', 'stop waiting for the storage before this node'),
  createChoiceBinding('move back', 'move back', 'drain the upgraded node on which pods fail'),
  createChoiceBinding('skip watch', 'skip watch', 'stop watching the moved pods, and go on'),
  { ...createChoiceBinding('skip jobs', 'skip Jobs', 'stop waiting for the Jobs'), yields: true },
  { ...createChoiceBinding('all workers', 'all workers', 'confirm the remaining workers'), yields: true },
  {
    ...createChoiceBinding('rollback earlier', 'roll back', 'roll an earlier node back; checks and asks first'),
    yields: true,
  },
  createChoiceBinding('accept', 'accept', 'accept the differences that stopped the run'),
  createChoiceBinding('accept all', 'accept on all', 'accept the same differences on every node'),
  createChoiceBinding('take over', 'take over', "take the cluster's lease from another run"),
  createChoiceBinding('skip', 'skip', 'skip this node and continue with the next'),
  {
    name: 'pause',
    keys: ['p'],
    focus: ['run'],
    footer: 'pause',
    footerNow: (screen) => (isRunPaused(screen) ? 'continue' : 'pause'),
    description: 'pause before the next node, or continue',
    urgent: (screen) => getRunProgress(screen.upgrade.run.getState())?.state.phase === 'paused',
    unavailable: findPauseBlocker,
    run: toggleRunPause,
  },
  createChoiceBinding('abort', 'abort', 'end the run here'),
  createChoiceBinding('end talosctl', 'stop talosctl', 'stop the running talosctl'),
];

const runDetailBindings: readonly KeyBinding[] = [
  {
    name: 'run-log',
    keys: ['l'],
    focus: ['run'],
    footer: 'log',
    description: 'show talosctl’s output, then the node’s kernel log, then neither',
    unavailable: (screen) => (getActiveRunNode(screen.upgrade.run.getState()) ? null : 'no current node'),
    run: cycleRunLog,
  },
  {
    name: 'details',
    keys: ['d'],
    focus: ['run', 'report'],
    footer: 'checks',
    description: 'show the last preflight results',
    unavailable: (screen) =>
      getRunProgress(screen.upgrade.run.getState())?.checks.length ? null : 'nothing checked yet',
    run: (screen) => openPage(screen, 'sheet'),
  },
  {
    name: 'run-support',
    keys: ['S'],
    focus: ['run'],
    footer: null,
    description: 'collect a support bundle of the node; changes nothing',
    unavailable: findRunBundleBlocker,
    run: (screen) => void collectRunSupportBundle(screen),
  },
];

const reportPageBindings: readonly KeyBinding[] = [
  {
    keys: ['enter'],
    focus: ['report'],
    footer: 'report',
    footerNow: (screen) => (getPageViewState(screen, 'report').isWhole ? 'summary' : 'report'),
    description: 'switch between the summary and the full report',
    yields: true,
    unavailable: findReportBlocker,
    run: toggleFullDetails,
  },
  {
    name: 'compare',
    keys: ['c'],
    focus: ['report'],
    footer: 'drift',
    description: 'show drift: your files may still name the old versions',
    yields: true,
    unavailable: (screen) => (findOutdatedFolder(screen) === null ? 'no folder to update' : null),
    run: (screen) => openView(screen, 'drift'),
  },
  {
    name: 'uncordon',
    keys: ['U'],
    focus: ['report'],
    footer: 'uncordon',
    description: 'uncordon nodes that a run left cordoned; asks for each by name',
    urgent: (screen) => findRunUncordonBlocker(screen) === null,
    unavailable: findRunUncordonBlocker,
    run: startUncordonAction,
  },
  {
    name: 'write',
    keys: ['w'],
    focus: ['report'],
    footer: 'write',
    description: 'write the report to a file (the state directory keeps a copy)',
    unavailable: findReportBlocker,
    run: openSaveReportField,
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['report'],
    footer: 'copy',
    description: 'copy the report',
    unavailable: findReportBlocker,
    run: (screen) => void copyReport(screen),
  },
  {
    name: 'new-plan',
    keys: ['n'],
    focus: ['report'],
    footer: 'new plan',
    description: 'close the run and plan the next step, or the remaining nodes',
    unavailable: findDismissBlocker,
    run: dismissRun,
  },
];

export const runBindings: readonly KeyBinding[] = [...runPageBindings, ...reportPageBindings, ...runDetailBindings];
