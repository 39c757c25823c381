import type { FactLabel } from '../base/frame.ts';
import type { MessageLine } from '../base/lines.ts';
import type { GuardedCommand } from '../talos/roles.ts';

/** The phases are in their normal order. A resumed task skips some, and a restore may go back. */
export const recoveryPhasesByTask = {
  backup: ['check', 'snapshot'],
  restore: ['check', 'save', 'wipe', 'restore', 'join'],
  replace: ['check', 'snapshot', 'remove member', 'delete node'],
} as const;

export type RecoveryTask = keyof typeof recoveryPhasesByTask;
export type RecoveryPhase = (typeof recoveryPhasesByTask)[RecoveryTask][number];

/**
 * `loss` lists what the next change destroys. `done` and `failed` end a step. `blocked` means that a check failed, and
 * `refused` that the step may not even be checked.
 */
export type RecoveryNoteKind = 'info' | 'loss' | 'warning' | 'done' | 'failed' | 'blocked' | 'refused';

/** Advice names keys if it is shown on the screen, and commands if it is printed in a shell. */
export type RecoveryUiMode = 'screen' | 'shell';

/** A change to the cluster that has passed its checks. */
export interface RecoveryChange {
  readonly title: string;
  /** The user types this word to confirm the change. */
  readonly word: string;
  readonly does: readonly string[];
  /** As typed in a shell. */
  readonly commands: readonly string[];
  readonly warnings: readonly string[];
}

/** A change, with the node ID of the machine that it is aimed at, and talosctl's arguments. */
export interface CheckedChange {
  readonly change: RecoveryChange;
  readonly identity: string | null;
  readonly args: readonly string[];
}

export interface RecoveryResult {
  /**
   * `stopped` means that a step was blocked or failed, as the last notes explain. Otherwise `lines` starts with the
   * verdict.
   */
  readonly kind: 'complete' | 'incomplete' | 'unreachable' | 'stopped';
  readonly lines: readonly MessageLine[];
  /** Only the full-screen page shows these facts. */
  readonly facts?: readonly (readonly [label: FactLabel, text: string])[];
}

/**
 * A backup, restore or replacement talks to the user through this interface, in plain lines or on a page. It makes no
 * decisions. Once the user has left, its promises never settle, so no further step starts.
 */
export interface RecoveryUi {
  readonly place: RecoveryUiMode;
  phase(phase: RecoveryPhase): void;
  /** Sets the status text without announcing it. */
  setActivity(text: string): void;
  /** Sets and announces the status text of a slow operation. It is called repeatedly during a wait. */
  announce(text: string): Promise<void>;
  /** Reports what the running change is waiting for. */
  progress(text: string): void;
  notify(kind: RecoveryNoteKind, ...lines: readonly MessageLine[]): Promise<void>;
  /** Resolves once the user has typed the word. `purpose` starts with a verb. */
  confirm(word: string, purpose: string): Promise<void>;
  /** Shows the change and resolves once the user has typed its confirmation word. */
  confirmChange(change: RecoveryChange): Promise<void>;
  /** Shows a change that is about to run, and that the user has confirmed together with others. */
  startChange(change: RecoveryChange): Promise<void>;
  /** Asks whether to restore the snapshot that the user named, or newer data that was saved from a control plane. */
  chooseData(): Promise<'mine' | 'newest'>;
}

/** Maps each task to the command that the talosconfig's role and the context must allow. */
export const guardedCommandByTask = {
  backup: 'etcd snapshot',
  restore: 'bootstrap',
  replace: 'etcd remove member',
} as const satisfies Record<RecoveryTask, GuardedCommand>;
