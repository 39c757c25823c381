import { formatKey } from '../../domain/base/custom-keys.ts';
import { filterSlowEvictions } from '../../domain/run/choices/choice-text.ts';
import { runUserChoices } from '../../domain/run/choices/choice-words.ts';
import { runChoices } from '../../domain/run/choices/choices.ts';
import { isStopped } from '../../domain/run/machine/transitions.ts';
import { listPageSteps } from '../../domain/run/page/steps.ts';
import type { RunUserChoice } from '../../domain/run/types.ts';
import { getOwnStep, toRunFacts } from '../../state/run/run-summary.ts';
import { showCrashLog } from '../apps/apps-page.ts';
import { bindKeys, defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { countSureVersionLines, openVersionsPage } from '../drift/versions-page.ts';
import { getPageViewState, openPage, toggleFullDetails } from '../pages/commands.ts';
import { getActiveRunNode, getChoiceBindingName, getRunProgress } from '../pages/run-view.ts';
import { isFolderOutdated, listKeyChoices } from '../run/choice-keys.ts';
import {
  collectRunSupportBundle,
  copyReport,
  cycleRunLog,
  dismissRun,
  findDismissBlocker,
  findGoBackBlocker,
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
  planGoingBack,
  startUncordonAction,
  submitRunChoice,
  toggleRunPause,
  updateRunPageView,
} from '../run/commands.ts';
import { findPodWithCrashLog } from '../run/crash-log.ts';
import { buildScreenRunPage } from '../run/overview.ts';
import { planNextStep } from '../upgrade/goal.ts';
import { openView } from '../views/commands.ts';

/** A stop lists its choices on the page. Ending talosctl is of interest only once a step is late. */
function isOutOfSight(screen: Screen, choice: RunUserChoice): boolean {
  const run = getRunProgress(screen.upgrade.run.getState());
  if (!run || isStopped(run.state)) return choice !== 'abort';
  if (choice !== 'end talosctl') return false;
  const isDrainSlow = filterSlowEvictions(getOwnStep(run)?.reported.evictions ?? [], screen.now()).length > 0;
  return !isDrainSlow && !listPageSteps(toRunFacts(run), screen.now()).some(({ isLate }) => isLate);
}

/** A choice that takes effect at once must be confirmed by typing, after an explanation. Others need only the key. */
function createChoiceBinding(own: RunUserChoice): KeyBinding {
  const { keys, name, help, prompt } = runChoices[own];
  const unavailable = (screen: Screen): string | null => findRunChoiceBlocker(screen, own);
  return {
    name: getChoiceBindingName(own),
    keys,
    focus: ['run'],
    footer: name,
    footerNow: (screen) => (isOutOfSight(screen, own) ? null : name),
    description: prompt ? `${help}; explains the result and asks first` : help,
    urgent: (screen) => own !== 'abort' && own !== 'skip' && own !== 'end talosctl' && unavailable(screen) === null,
    unavailable,
    run: (screen) => (prompt ? openChoiceConfirmField : submitRunChoice)(screen, own),
  };
}

const runPageBindings = bindKeys('run', [
  {
    name: 'confirm',
    keys: ['c', 'enter'],
    footer: 'confirm',
    description: 'open the confirmation field for the node',
    urgent: (screen) => findRunConfirmBlocker(screen) === null,
    unavailable: findRunConfirmBlocker,
    run: openNodeConfirmField,
  },
  {
    name: 'pause',
    keys: ['p'],
    footer: 'pause',
    footerNow: (screen) => (isRunPaused(screen) ? 'continue' : 'pause'),
    description: 'pause before the next node, or continue',
    urgent: (screen) => getRunProgress(screen.upgrade.run.getState())?.state.phase === 'paused',
    unavailable: findPauseBlocker,
    run: toggleRunPause,
  },
  ...runUserChoices.map(createChoiceBinding),
]);

const runDetailBindings = bindKeys('run', [
  {
    keys: ['tab'],
    description: 'show the question’s command in full, or in short',
    unavailable: (screen) =>
      getRunProgress(screen.upgrade.run.getState())?.state.pendingConfirmation ? null : 'no question is open',
    run: (screen) => updateRunPageView(screen, { isCommandWhole: !screen.view.getState().upgrade.run.isCommandWhole }),
  },
  {
    name: 'run-log',
    keys: ['l'],
    footer: 'log',
    description: 'show talosctl’s output, then the node’s kernel log, then neither',
    unavailable: (screen) => (getActiveRunNode(screen.upgrade.run.getState()) ? null : 'no current node'),
    run: cycleRunLog,
  },
  {
    name: 'details',
    keys: ['d'],
    focus: ['run', 'report'],
    footer: 'details',
    description: 'show all causes, choices, workloads and checks, and the whole command',
    unavailable: (screen) => (getRunProgress(screen.upgrade.run.getState()) ? null : 'no run yet'),
    run: (screen) => openPage(screen, 'sheet'),
  },
  {
    name: 'run-crash-log',
    keys: ['P'],
    description: 'open the log of the crash that stopped the run',
    ...defineKeyAction((screen) => {
      const run = getRunProgress(screen.upgrade.run.getState());
      const pod = run && findPodWithCrashLog(screen, run);
      return pod ? () => void showCrashLog(screen, pod) : 'no crash has stopped the run';
    }),
  },
  {
    name: 'run-support',
    keys: ['B', 'S'],
    description: 'collect a support bundle of the node; changes nothing',
    unavailable: findRunBundleBlocker,
    run: (screen) => void collectRunSupportBundle(screen),
  },
]);

const reportPageBindings = bindKeys('report', [
  {
    keys: ['enter'],
    footer: 'report',
    footerNow: (screen) => (getPageViewState(screen, 'report').isWhole ? 'summary' : 'report'),
    description: 'switch between the summary and the full report',
    unavailable: findReportBlocker,
    run: toggleFullDetails,
  },
  {
    name: 'compare',
    keys: ['c'],
    footer: 'drift',
    description: 'update the old versions in your files, or show drift',
    unavailable: (screen) => (isFolderOutdated(screen) ? null : 'no folder to update'),
    run: (screen) => (countSureVersionLines(screen) > 0 ? void openVersionsPage(screen) : openView(screen, 'drift')),
  },
  {
    name: 'uncordon',
    keys: ['U'],
    footer: 'uncordon',
    description: 'uncordon nodes that a run left cordoned; asks for each by name',
    urgent: (screen) => findRunUncordonBlocker(screen) === null,
    unavailable: findRunUncordonBlocker,
    run: startUncordonAction,
  },
  {
    name: 'write',
    keys: ['w'],
    footer: 'write',
    description: 'write the report to a file (the state directory keeps a copy)',
    unavailable: findReportBlocker,
    run: openSaveReportField,
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    description: 'copy the report',
    unavailable: findReportBlocker,
    run: (screen) => void copyReport(screen),
  },
  {
    name: 'new-plan',
    keys: ['n'],
    footer: 'new plan',
    description: 'close the run and plan the next step, or the remaining nodes',
    unavailable: findDismissBlocker,
    run(screen) {
      dismissRun(screen);
      planNextStep(screen);
    },
  },
  {
    name: 'go-back',
    keys: ['D'],
    description: 'close the run and plan a downgrade to the previous version',
    unavailable: findGoBackBlocker,
    run: planGoingBack,
  },
]);

/** Whether the page lists the key among its choices. */
function isListed(screen: Screen, { name, focus }: KeyBinding): boolean {
  const run = getRunProgress(screen.upgrade.run.getState());
  if (!run || (run.state.phase === 'ended' && getPageViewState(screen, 'report').isWhole)) return false;
  const keys = screen.bindings.find((binding) => binding.name === name && binding.focus === focus)?.keys ?? [];
  const choices = listKeyChoices(screen, run, buildScreenRunPage(screen, run, screen.now()));
  return keys.some((key) => choices.some((choice) => choice.key === formatKey(key)));
}

/** The footer offers only what the page does not. */
function withoutListedFooter(binding: KeyBinding): KeyBinding {
  if (binding.footer === null) return binding;
  return {
    ...binding,
    footerNow(screen) {
      const footer = binding.footerNow ? binding.footerNow(screen) : binding.footer;
      return footer === null || binding.unavailable?.(screen) || !isListed(screen, binding) ? footer : null;
    },
  };
}

export const runBindings: readonly KeyBinding[] = [
  ...[...runPageBindings, ...reportPageBindings].map(withoutListedFooter),
  ...runDetailBindings,
];
