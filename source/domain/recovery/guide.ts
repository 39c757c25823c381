import type { SaidLine } from '../lines.ts';
import type { GuardedCommand } from '../roles.ts';

/** The parts of each task, in their usual order. A task that continues skips some, and a restore may go back. */
export const recoveryPhases = {
  backup: ['check', 'snapshot'],
  restore: ['check', 'save', 'wipe', 'restore', 'join'],
  replace: ['check', 'snapshot', 'remove member', 'delete node'],
} as const;

export type RecoveryTask = keyof typeof recoveryPhases;
export type RecoveryPhase = (typeof recoveryPhases)[RecoveryTask][number];

/**
 * `loss`: what the next change costs, one line each. `done` and `failed`: the end of a step. `blocked`: a check has failed.
 * `refused`: the step may not even be checked.
 */
export type RecoveryNoteKind = 'info' | 'loss' | 'warning' | 'done' | 'failed' | 'blocked' | 'refused';

/** Where the user reads: advice names keys on the screen, and commands in a shell. */
export type RecoveryPlace = 'screen' | 'shell';

/** A change of the cluster that has passed its checks. */
export interface RecoveryChange {
  readonly title: string;
  /** What the user types to confirm it. */
  readonly word: string;
  readonly does: readonly string[];
  /** As typed into a shell; null if there is none. */
  readonly command: string | null;
  readonly warnings: readonly string[];
}

export interface RecoveryResult {
  /** `stopped`: a step was blocked or has failed, and the last notes say why. Otherwise the first line is the verdict. */
  readonly kind: 'complete' | 'incomplete' | 'unreachable' | 'stopped';
  readonly lines: readonly SaidLine[];
  /** Only a page shows them. */
  readonly facts?: readonly (readonly [label: string, text: string])[];
}

/**
 * How a backup, a restore or a replacement talks to the user: in plain lines, or on a page. It decides nothing. Once the user has
 * left, its promises never settle, so no further step starts.
 */
export interface RecoveryGuide {
  readonly place: RecoveryPlace;
  phase(phase: RecoveryPhase): void;
  /** Sets what is in progress, for a user who looks. */
  doing(words: string): void;
  /** The same for what takes long enough to be announced. It is called again and again during a wait. */
  announce(words: string): Promise<void>;
  /** What the running change waits for now. */
  progress(words: string): void;
  tell(kind: RecoveryNoteKind, ...lines: readonly SaidLine[]): Promise<void>;
  /** Resolves once the word was typed. @param purpose - starts with a verb */
  confirm(word: string, purpose: string): Promise<void>;
  /** Shows the change, and resolves once its word was typed. */
  confirmChange(change: RecoveryChange): Promise<void>;
  /** Asks whether to restore the snapshot that the user named, or newer data that was saved from a control plane. */
  chooseData(): Promise<'mine' | 'newest'>;
}

/** What the talosconfig and the context must allow. */
export const guardOfTask = {
  backup: 'etcd snapshot',
  restore: 'bootstrap',
  replace: 'etcd remove member',
} as const satisfies Record<RecoveryTask, GuardedCommand>;
