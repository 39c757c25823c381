import { getCurrentStep } from '../../domain/run/transitions.ts';
import type { RunPlanNode, RunState, RunUserChoice } from '../../domain/run/types.ts';
import type { RunProgress, RunView } from '../../state/run/run-view.ts';
import type { RunLogName, RunPageState } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import type { ConfirmPrompt } from './confirm-field.ts';

/** These choices need a typed confirmation. */
export type ChoiceToConfirm = Extract<
  RunUserChoice,
  'skip' | 'abort' | 'uncordon' | 'end talosctl' | 'override' | 'accept' | 'accept all' | 'take over' | 'move back'
>;

type ChoicePrompt = ConfirmPrompt & { readonly word: string };

const promptsByChoice: Readonly<Record<ChoiceToConfirm, (name: string, state: RunState) => ChoicePrompt>> = {
  skip: (name) => ({ word: 'skip', purpose: `skip ${name}` }),
  abort: () => ({ word: 'abort', purpose: 'end the run' }),
  uncordon: (name) => ({ word: 'uncordon', purpose: `uncordon ${name}` }),
  'end talosctl': () => ({ word: 'end', purpose: 'stop talosctl' }),
  'take over': () => ({ word: 'take over', purpose: 'take the lease from the other run' }),
  'move back': () => ({ word: 'move', purpose: 'move the pods back' }),
  accept: () => ({ word: 'accept', purpose: 'go on with these differences' }),
  'accept all': () => ({ word: 'all', purpose: 'accept these differences on every node' }),
  // To override, the user must type the node's name, just as when overriding a blocker in a plan.
  override: (name, { phase }) => ({
    word: name,
    purpose: `override the ${phase === 'failed' ? 'failed drain' : 'wait'}`,
  }),
};

export const getChoicePrompt = (choice: ChoiceToConfirm, state: RunState): ChoicePrompt =>
  promptsByChoice[choice](getCurrentStep(state)?.node.name ?? choice, state);

export const defaultKeysByChoice: Readonly<Record<RunUserChoice, string>> = {
  retry: 'r',
  watch: 'w',
  'stop waiting': 'W',
  reboot: 'b',
  uncordon: 'U',
  rollback: 'B',
  'end talosctl': 'E',
  keep: 'K',
  revert: 'V',
  override: 'o',
  'take over': 'O',
  'move back': 'm',
  'skip watch': 'n',
  accept: 'a',
  'accept all': 'A',
  skip: 's',
  abort: 'x',
};

/** A choice needs a typed confirmation if it ends, skips or changes something at once. */
export const needsTypedConfirmation = (choice: string): choice is ChoiceToConfirm =>
  Object.hasOwn(promptsByChoice, choice);

/** Users refer to the choice by this name when they assign custom keys. */
export const getChoiceBindingName = (choice: RunUserChoice): string => `run-${choice.replace(' ', '-')}`;

export const minWidthForBothLogs = 160;

/** Until the user chooses a log, the kernel's is shown while a node is in progress, and talosctl's after a failure. */
export function getVisibleRunLog({ log }: RunPageState, view: RunView): RunLogName {
  const phase = getRunProgress(view)?.state.phase;
  return log ?? (phase === 'failed' ? 'talosctl' : phase === 'working' ? 'kernel' : 'none');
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
