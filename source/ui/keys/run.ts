import { runChoices } from '../../domain/run/choices.ts';
import { type RunUserChoice, runUserChoices } from '../../domain/run/types.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getPageViewState, openPage, toggleFullDetails } from '../pages/commands.ts';
import { getActiveRunNode, getChoiceBindingName, getRunProgress } from '../pages/run-view.ts';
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

/** A run never offers both rollbacks at once, so either key starts the one that it offers. */
const rollbacks: readonly RunUserChoice[] = ['rollback', 'rollback earlier'];

/** A choice that takes effect at once must be confirmed by typing, after an explanation. Others need only the key. */
function createChoiceBinding(own: RunUserChoice): KeyBinding {
  const { keys, yields, footer, help, prompt } = runChoices[own];
  const resolve = (screen: Screen): RunUserChoice =>
    (rollbacks.includes(own) && rollbacks.find((one) => findRunChoiceBlocker(screen, one) === null)) || own;
  const unavailable = (screen: Screen): string | null => findRunChoiceBlocker(screen, resolve(screen));
  return {
    name: getChoiceBindingName(own),
    keys,
    ...(yields && { yields }),
    focus: ['run'],
    footer,
    description: prompt ? `${help}; explains the result and asks first` : help,
    ...(!prompt && { urgent: (screen) => unavailable(screen) === null }),
    unavailable,
    run: (screen) => (prompt ? openChoiceConfirmField : submitRunChoice)(screen, resolve(screen)),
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
  ...runUserChoices.map(createChoiceBinding),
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
    keys: ['B', 'S'],
    yields: true,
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
