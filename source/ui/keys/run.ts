import type { RunUserChoice } from '../../domain/run/types.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { openPage, pageView, toggleWhole } from '../pages/commands.ts';
import { choiceKeys, choiceName, getRunProgress, isTyped, nodeAtTurn } from '../pages/run-view.ts';
import {
  beginUncordon,
  choose,
  collectSupport,
  copyReport,
  dismissRun,
  findDismissBlocker,
  findPauseBlocker,
  findReportBlocker,
  findRunChoiceBlocker,
  findRunConfirmBlocker,
  findRunSupportBlocker,
  findRunUncordonBlocker,
  isPaused,
  openChoice,
  openConfirm,
  openSaveReport,
  switchLog,
  togglePause,
} from '../run/commands.ts';
import { outdatedFolder } from '../run/end-lines.ts';
import { openView } from '../views/commands.ts';

/** A choice that takes effect at once explains the result and needs a typed confirmation. Others need only the key. */
function chosen(choice: RunUserChoice, footer: string, description: string): Binding {
  const isOffered = (screen: Screen): boolean => findRunChoiceBlocker(screen, choice) === null;
  return {
    name: choiceName(choice),
    keys: [choiceKeys[choice]],
    focus: ['run'],
    footer,
    description: isTyped(choice) ? `${description}; explains the result and asks first` : description,
    ...(!isTyped(choice) && { urgent: isOffered }),
    unavailable: (screen) => findRunChoiceBlocker(screen, choice),
    run: (screen) => (isTyped(choice) ? openChoice(screen, choice) : choose(screen, choice)),
  };
}

const onRun: readonly Binding[] = [
  {
    name: 'confirm',
    keys: ['c', 'enter'],
    focus: ['run'],
    footer: 'confirm',
    description: 'open the confirmation field for the node',
    urgent: (screen) => findRunConfirmBlocker(screen) === null,
    unavailable: findRunConfirmBlocker,
    run: openConfirm,
  },
  chosen('retry', 'retry', 'retry this node; checks and asks first'),
  chosen('watch', 'check again', 'check the node until its state is known; starts nothing'),
  chosen('stop waiting', 'stop waiting', 'stop waiting; talosctl has exited, so use what is known of the node'),
  chosen('reboot', 'reboot', 'reboot the node to finish; checks and asks first'),
  chosen('rollback', 'roll back', 'boot the previous installation; checks and asks first'),
  chosen('keep', 'keep', 'keep the trial configuration; checks and asks first'),
  chosen('revert', 'let it revert', 'revert the trial configuration'),
  chosen('uncordon', 'uncordon', 'uncordon the node, so that pods can be scheduled on it'),
  chosen('override', 'override', 'stop waiting for the storage before this node'),
  chosen('skip', 'skip', 'skip this node and continue with the next'),
  {
    name: 'pause',
    keys: ['p'],
    focus: ['run'],
    footer: 'pause',
    footerNow: (screen) => (isPaused(screen) ? 'continue' : 'pause'),
    description: 'pause before the next node, or continue',
    urgent: (screen) => getRunProgress(screen.upgrade.run.getState())?.state.phase === 'paused',
    unavailable: findPauseBlocker,
    run: togglePause,
  },
  chosen('abort', 'abort', 'end the run here'),
  chosen('end talosctl', 'stop talosctl', 'stop the running talosctl'),
];

const onBoth: readonly Binding[] = [
  {
    name: 'run-log',
    keys: ['l'],
    focus: ['run'],
    footer: 'log',
    description: 'show talosctl’s output, then the node’s kernel log, then neither',
    unavailable: (screen) => (nodeAtTurn(screen.upgrade.run.getState()) ? null : 'no current node'),
    run: switchLog,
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
    unavailable: findRunSupportBlocker,
    run: (screen) => void collectSupport(screen),
  },
];

const onReport: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['report'],
    footer: 'report',
    footerNow: (screen) => (pageView(screen, 'report').isWhole ? 'summary' : 'report'),
    description: 'switch between the summary and the full report',
    yields: true,
    unavailable: findReportBlocker,
    run: toggleWhole,
  },
  {
    name: 'compare',
    keys: ['c'],
    focus: ['report'],
    footer: 'drift',
    description: 'show drift: your files may still name the old versions',
    yields: true,
    unavailable: (screen) => (outdatedFolder(screen) === null ? 'no folder to update' : null),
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
    run: beginUncordon,
  },
  {
    name: 'write',
    keys: ['w'],
    focus: ['report'],
    footer: 'write',
    description: 'write the report to a file (the state directory keeps a copy)',
    unavailable: findReportBlocker,
    run: openSaveReport,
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

export const runBindings: readonly Binding[] = [...onRun, ...onReport, ...onBoth];
