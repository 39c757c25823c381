import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { runChoices } from '../../domain/run/choices/choices.ts';
import { canChoose } from '../../domain/run/choices/prompts.ts';
import { getKubeUpgrade, isInFinalCheck, isRunComplete } from '../../domain/run/machine/transitions.ts';
import { getRunConfirmationText } from '../../domain/run/overview/run-text.ts';
import type { RunPhase, RunState, RunUserChoice } from '../../domain/run/types.ts';
import { getGoBackChoices } from '../../domain/run/undo/go-back-text.ts';
import { isDowngradeChosen } from '../../domain/run/undo/undo-state.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { waitForState } from '../../state/pause.ts';
import { toRunFacts } from '../../state/run/run-summary.ts';
import { stillLookingText } from '../../state/run/run-view.ts';
import { submitChoice } from '../../state/run/submit-choice.ts';
import { findRunningActionBlocker, startAction } from '../actions/commands.ts';
import type { RunPageState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { buildTimestampedFileName } from '../format/file-name.ts';
import { getPageViewState, openPageField, updatePageView } from '../pages/commands.ts';
import type { ConfirmPrompt } from '../pages/confirm-field.ts';
import { getActiveRunNode, getRunProgress, getVisibleRunLog, minWidthForBothLogs } from '../pages/run-view.ts';
import {
  findReadOnlyBlocker,
  getUpgradeView,
  goToWizardPage,
  updateUpgradeChoices,
  updateUpgradeView,
} from '../pages/upgrade-view.ts';

export function updateRunPageView(screen: Screen, change: Partial<RunPageState>): void {
  updateUpgradeView(screen, { run: { ...getUpgradeView(screen).run, ...change } });
}

const getRunState = (screen: Screen) => getRunProgress(screen.upgrade.run.getState())?.state ?? null;

/** Starts the run. At first, it only takes an etcd snapshot and pulls images; the nodes stay up. */
export function startPlannedRun(screen: Screen): void {
  const problem = screen.upgrade.run.begin(getUpgradeView(screen).choices);
  if (problem === null) goToWizardPage(screen, 'run');
  else screen.showNote(`${keyLabel('start-run', 'R')}: ${problem}`);
}

export function findRunControlBlocker(screen: Screen): string | null {
  const view = screen.upgrade.run.getState();
  if (view.kind === 'looking') return stillLookingText;
  if (view.kind === 'none') return `no run yet; press ${keyLabel('start-run', 'R')} on page 4 to start one`;
  if (view.kind !== 'ours') return view.text;
  if (view.run.state.phase === 'ended') return 'the run has ended';
  const readOnlyReason = findReadOnlyBlocker(screen);
  if (readOnlyReason !== null) return readOnlyReason;
  return view.run.problem === null ? null : `the run cannot be recorded: ${view.run.problem}`;
}

const confirmBlockersByPhase: Readonly<Record<RunPhase, string>> = {
  preparing: 'nothing to confirm yet; snapshot and images come first',
  checking: 'nothing to confirm yet; still checking',
  confirming: 'the question is not shown yet',
  working: 'a node is in progress; nothing to confirm',
  between: 'nothing to confirm yet; soak time, gate and storage come first',
  paused: 'the run is paused; continue it first',
  failed: 'the run has stopped; choose what to do next',
  ended: 'the run has ended',
};

export function findRunConfirmBlocker(screen: Screen): string | null {
  const state = getRunState(screen);
  const blocker = findRunControlBlocker(screen);
  if (blocker !== null || !state) return blocker;
  const { question, isHeld } = getUpgradeView(screen).run;
  return question !== null && !isHeld ? null : confirmBlockersByPhase[state.phase];
}

function openRunField(screen: Screen, kind: string, ticket = 0): void {
  updatePageView(screen, 'run', { top: 0 });
  openPageField(screen, 'run', kind, '', ticket);
}

export function openNodeConfirmField(screen: Screen): void {
  const { question } = getUpgradeView(screen).run;
  if (question === null) return;
  openRunField(screen, 'confirm', question);
}

/** Opens the field once the prompt accepts keys, unless the user is typing something else. */
export function openNodeConfirmIfReady(screen: Screen): void {
  if (findRunConfirmBlocker(screen) === null && getPageViewState(screen, 'run').field === null)
    openNodeConfirmField(screen);
}

/** Returns what the user must type to confirm the current node, or null if there is no prompt. */
export function getNodeConfirmPrompt(screen: Screen): ConfirmPrompt | null {
  const state = getRunState(screen);
  const prompt = state && getRunConfirmationText(state);
  if (!prompt || state.action !== 'apply' || !getKubeUpgrade(state.plan.task)) return prompt;
  return { ...prompt, purpose: 'start this step' };
}

export function findRunChoiceBlocker(screen: Screen, choice: RunUserChoice): string | null {
  const blocker = findRunControlBlocker(screen);
  const run = getRunProgress(screen.upgrade.run.getState());
  if (blocker !== null || !run) return blocker;
  return canChoose(run.state, choice, toRunFacts(run).reported) ? null : runChoices[choice].unavailable;
}

export function submitRunChoice(screen: Screen, choice: RunUserChoice): void {
  updateRunPageView(screen, { isNewsRead: true });
  void submitChoice(screen.upgrade.run, choice).then(async (isMade) => {
    if (isMade && choice === 'go back') await goBackAfterReport(screen);
  });
}

/** The plan needs the report, which says what each node ran before. */
async function goBackAfterReport(screen: Screen): Promise<void> {
  await waitForState(screen.upgrade.run, (view) => getRunProgress(view)?.report !== null);
  if (isDowngradeChosen(getRunState(screen) ?? {})) planGoingBack(screen);
}

export function findGoBackBlocker(screen: Screen): string | null {
  const state = getRunState(screen);
  const hasUpgraded = state !== null && getGoBackChoices(state) !== null;
  return findDismissBlocker(screen) ?? (hasUpgraded ? findReportBlocker(screen) : 'the run has upgraded no node');
}

/** Closes a finished run, and shows the plan that undoes it. */
export function planGoingBack(screen: Screen): void {
  const state = getRunState(screen);
  const choices = state && getGoBackChoices(state);
  if (!choices) return;
  screen.upgrade.run.dismiss();
  screen.upgrade.goal.save(null);
  updateUpgradeView(screen, { choices });
  goToWizardPage(screen, 'nodes');
}

export function openChoiceConfirmField(screen: Screen, choice: RunUserChoice): void {
  openRunField(screen, choice);
}

export function openSaveReportField(screen: Screen): void {
  const state = getRunState(screen);
  if (!state) return;
  const { clusterName, step, task } = state.plan;
  const title = `talos-${task.kind} ${clusterName} ${step?.to ?? ''}`.trim();
  openPageField(screen, 'report', 'save', buildTimestampedFileName(title, 'md', new Date(screen.now())));
}

export function findReportBlocker(screen: Screen): string | null {
  return getRunProgress(screen.upgrade.run.getState())?.report == null ? 'the report is still being written' : null;
}

export async function copyReport(screen: Screen): Promise<void> {
  const report = getRunProgress(screen.upgrade.run.getState())?.report;
  if (report) screen.showNote(await screen.exporter.copy(report));
}

/** Returns true if the run is paused, or will pause after the node in progress. */
export function isRunPaused(screen: Screen): boolean {
  const state = getRunState(screen);
  return state?.phase === 'paused' || (state?.phase === 'working' && state.pauseWanted !== null);
}

export function findPauseBlocker(screen: Screen): string | null {
  const blocker = findRunControlBlocker(screen);
  if (blocker !== null) return blocker;
  const state = getRunState(screen);
  if (state && isInFinalCheck(state)) return 'every node has had its turn';
  return state?.phase === 'failed' ? 'the run has stopped already' : null;
}

export function toggleRunPause(screen: Screen): void {
  if (isRunPaused(screen)) screen.upgrade.run.resume();
  else screen.upgrade.run.pause();
}

export function findRunBundleBlocker(screen: Screen): string | null {
  const view = screen.upgrade.run.getState();
  if (view.kind !== 'ours') return 'this talos-tui has no run';
  return getActiveRunNode(view) ? null : 'every node has had its turn';
}

export async function collectRunSupportBundle(screen: Screen): Promise<void> {
  const node = getActiveRunNode(screen.upgrade.run.getState());
  screen.showNote(`collecting a support bundle of ${node?.name ?? 'the node'}: this takes a while`);
  screen.showNote(await screen.upgrade.run.collectSupport());
}

/** Shows the next log, or hides the log after the last one. */
export function cycleRunLog(screen: Screen): void {
  const page = getUpgradeView(screen).run;
  const shown = getVisibleRunLog(page, screen.upgrade.run.getState());
  const isLast = shown === 'kernel' || screen.layout().needs.columns >= minWidthForBothLogs;
  const isStarted = ['working', 'failed'].includes(getRunState(screen)?.phase ?? '');
  if (shown === 'none') updateRunPageView(screen, { log: isStarted ? 'talosctl' : 'kernel' });
  else updateRunPageView(screen, { log: isLast ? 'none' : 'kernel' });
}

export const isUpgradeRun = ({ plan }: RunState): boolean =>
  plan.task.kind === 'upgrade' || getKubeUpgrade(plan.task) !== null;

/** Closes a finished run, so that a new plan is possible. */
export function dismissRun(screen: Screen): void {
  // A user who has ended a run early chooses anew where to go.
  const state = getRunState(screen);
  if (state && isUpgradeRun(state) && !isRunComplete(state)) screen.upgrade.goal.save(null);
  // A target that the nodes have reached would hide the next recommendation.
  if (screen.plan().verdict === 'nothing to do')
    updateUpgradeChoices(screen, { target: { version: null, image: null } });
  screen.upgrade.run.dismiss();
  goToWizardPage(screen, 'target');
}

export function findDismissBlocker(screen: Screen): string | null {
  return screen.upgrade.run.getState().kind === 'ours' ? null : 'not a run of this talos-tui';
}

/** Returns the addresses of nodes that are still cordoned after one of this program's runs left them so. */
function listStillCordonedNodes(screen: Screen): readonly string[] {
  const { byId } = screen.cluster().nodes;
  return screen.upgrade.survey.getState().ownCordons.filter((address) => {
    const node = byId[address];
    return node !== undefined && getLastValue(node.facts.kubernetes)?.cordoned === true;
  });
}

export function findRunUncordonBlocker(screen: Screen): string | null {
  if (listStillCordonedNodes(screen).length === 0) return 'no node was left cordoned by a talos-tui run';
  return findPermissionBlocker(screen.cluster(), 'uncordon') ?? findRunningActionBlocker(screen);
}

/** Uncordons the nodes one at a time. The user confirms each by its name. */
export function startUncordonAction(screen: Screen): void {
  startAction(screen, { kind: 'uncordon', addresses: listStillCordonedNodes(screen) });
}
