import type { RunPlanNode, RunUserChoice } from '../../domain/run/types.ts';
import { getOwnStep } from '../../state/run/run-summary.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import type { RunLogName, RunPageState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';

/** Users refer to the choice by this name when they assign custom keys. */
export const getChoiceBindingName = (choice: RunUserChoice): string => `run-${choice.replace(' ', '-')}`;

export const minWidthForBothLogs = 160;

/** Until the user chooses a log, the page shows the kernel log where that is useful. */
export function getVisibleRunLog({ log }: RunPageState, view: RunView, isUseful = false): RunLogName {
  const run = getRunProgress(view);
  const hasOutput = run !== null && Boolean(getOwnStep(run)?.output.length);
  if (log !== null) return log === 'talosctl' && !hasOutput ? 'kernel' : log;
  return isUseful ? 'kernel' : 'none';
}

/** Returns the run to show, whether this or another talos-tui owns it, or null if there is none. */
export function getRunProgress(view: RunView): RunProgress | null {
  return view.kind === 'ours' || view.kind === 'theirs' ? view.run : null;
}

/** Returns true if there is a run or another talos-tui is using the cluster. The wizard then opens on the run page. */
export const hasRun = ({ kind }: RunView): boolean => kind === 'ours' || kind === 'theirs';

/** Returns undefined once all nodes are done. */
export function getActiveRunNode(view: RunView): RunPlanNode | undefined {
  const run = getRunProgress(view);
  return run?.state.phase === 'ended' ? undefined : run?.state.plan.nodes[run.state.at];
}

export const getRunPageName = (view: RunView): 'run' | 'report' =>
  getRunProgress(view)?.state.phase === 'ended' ? 'report' : 'run';

export function isOwnRunInProgress(view: RunView): boolean {
  return view.kind === 'ours' && view.run.state.phase !== 'ended';
}

/** No run may start during a manifest update: talosctl resends each control plane's config, which ends a config trial. */
export const findManifestsRunBlocker = ({ sources }: Screen): string | null =>
  sources.manifests.getState().work === null ? null : 'the update of the manifests is in progress';
