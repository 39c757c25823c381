import { isActionInProgress } from '../../domain/actions/state-machine.ts';
import { type Advise, openPlan } from '../../domain/advice/steps.ts';
import type { Fact } from '../../domain/base/frame.ts';
import { describeUnfinishedWork, recoveryNounByTask } from '../../domain/recovery/session.ts';
import { describeLastUncordon } from '../../domain/run/drain/cordon-text.ts';
import { shouldUncordonOnQuit } from '../../domain/run/drain/own-cordon.ts';
import { toWholeFact } from '../../domain/run/page/facts.ts';
import type { RunPageData } from '../../domain/run/page/types.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { RecoveryManager } from '../../state/recovery/recoveries.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { isWizardPage } from '../core/page-names.ts';
import type { RunSource, Screen } from '../core/screen.ts';
import { closePageField } from '../pages/commands.ts';
import { getRunProgress, isOwnRunInProgress } from '../pages/run-view.ts';
import { getActiveRecovery } from '../recovery/commands.ts';
import { formatRunExitSummary } from './notices.ts';

function getRunningActionTitle({ sources }: Screen): string | null {
  if (sources.manifests.getState().work !== null) return 'Update the manifests';
  const state = sources.actions.getState();
  return state !== null && isActionInProgress(state) ? state.plan.title : null;
}

/** Names the action, backup, restore or replacement in progress, or returns null. Quitting stops its talosctl. */
export function getRunningOperationName(screen: Screen): string | null {
  const session = getActiveRecovery(screen);
  return getRunningActionTitle(screen) ?? (session && recoveryNounByTask[session.request.task]);
}

/** Quits. If a run or an action is in progress, explains the consequences first. */
export function requestQuit(screen: Screen): void {
  if (!isOwnRunInProgress(screen.upgrade.run.getState()) && getRunningOperationName(screen) === null) {
    screen.quit();
    return;
  }
  for (const page of screen.view.getState().pages.filter(isWizardPage)) closePageField(screen, page);
  screen.view.setState(({ log }) => ({
    dialog: 'quit',
    dialogTop: 0,
    filterField: null,
    log: { ...log, field: null },
  }));
}

export function describeWhatKeepsRunning({ upgrade }: Screen): readonly string[] {
  const left = upgrade.run.leftRunning();
  return left.length === 0 ? ['the run waits; no node goes down on its own'] : left;
}

/** Names the run's nodes that are down now. The live view may not have noticed a reboot yet. */
function listDownNodes(screen: Screen, { nodes, steps }: RunPageData): readonly string[] {
  const isRebooting = steps.some(({ name, state }) => name === 'reboot' && state === 'running');
  const currentFirst = nodes.toSorted((a, b) => Number(b.isCurrent) - Number(a.isCurrent));
  const byAddress = new Map<string, string>();
  for (const { node, isCurrent } of currentFirst) {
    if (byAddress.has(node.address)) continue;
    if (isCurrent && isRebooting) byAddress.set(node.address, `${node.name} is rebooting`);
    else if (screen.cluster().nodes.byId[node.address]?.contact.state === 'failing')
      byAddress.set(node.address, `${node.name} is not responding`);
  }
  return [...byAddress.values()];
}

function describeResuming({ nodes, steps }: RunPageData, advise: Advise): string {
  const isNodeLeft = nodes.some(({ mark }) => mark === 'waiting' || (mark === 'current' && steps.length === 0));
  const asking = isNodeLeft ? ', and asks before every node' : '';
  return `${advise(openPlan('upgrade'))} resumes the run${asking}`;
}

function listRunEffects(screen: Screen): readonly string[] {
  const view = screen.upgrade.run.getState();
  const run = getRunProgress(view);
  if (!run || !isOwnRunInProgress(view)) return [];
  if (screen.faults !== null) return ['the practice cluster and its run are discarded'];
  const uncordon = shouldUncordonOnQuit(run.state) ? [describeLastUncordon(run.state)] : [];
  return [...uncordon, ...describeWhatKeepsRunning(screen)];
}

function listRecoveryEffects(screen: Screen): readonly string[] {
  const session = getActiveRecovery(screen);
  if (!session) return [];
  const left = describeUnfinishedWork(session, selectAdvise(screen.cluster()));
  const noun = recoveryNounByTask[session.request.task];
  return left.length === 0 ? [`the ${noun} is canceled; this attempt has not changed the cluster`] : left;
}

/**
 * Says what quitting would leave behind.
 * @param page - the page of the run in progress, or null if there is none
 */
export function listQuitFacts(screen: Screen, page: RunPageData | null): readonly Fact[] {
  const action = getRunningActionTitle(screen);
  const effects = [...listRunEffects(screen), ...listRecoveryEffects(screen)];
  if (action !== null) effects.push(`the talosctl of "${action}" is stopped, and its result is not checked`);
  return [
    { label: 'down', mood: 'warning', items: page ? listDownNodes(screen, page) : [], isList: true, keep: 1 },
    toWholeFact('effect', 'plain', effects),
    toWholeFact(
      'then',
      'plain',
      page && screen.faults === null ? [describeResuming(page, selectAdvise(screen.cluster()))] : [],
    ),
  ];
}

/** Returns the text to print after quitting, or null if nothing is left unfinished. */
export function formatExitMessage(run: RunSource, recovery: RecoveryManager, advise: Advise): string | null {
  const { session } = recovery.getState();
  const left = session === null ? [] : describeUnfinishedWork(session, advise).map((text) => sanitizeLine(text));
  return [formatRunExitSummary(run.getState()) ?? [], left].flat().join('\n') || null;
}
