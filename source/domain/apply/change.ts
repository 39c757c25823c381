import type { ConfigDifference } from '../drift/difference.ts';
import type { UpgradeTarget } from '../talos/image-reference.ts';

// - The modes are `try`, `staged` and `no-reboot`. `--mode=auto` is never used, because up to Talos 1.13 it may
//   reboot without a drain. Talos 1.14 accepts some values that only take effect after a reboot; a table for each
//   version decides to stage them.
// - `--kubernetes` or an edit may change the patch release, or go back one minor with a warning. Any other minor is
//   blocked unless all other control planes run it.
// - If someone applies another configuration during a trial, Talos stops the timer ("on trial, without an end"). Keep
//   it, or reboot to get the previous one back.
// - Before Talos 1.10, a node does not show what is on its disk, so a staged configuration is known only from
//   talosctl's output.

/**
 * `trial` applies immediately and reverts unless it is confirmed. `staged` applies with a reboot. `written` applies
 * immediately without a trial, and is for settings that have no effect until the next installation or upgrade.
 */
export type ApplyMethod = 'trial' | 'staged' | 'written';

/** The paths of settings that exist only on the node and are retained, e.g. "machine.nodeLabels.gpu". */
type RetainedPaths = readonly string[];

/** Talos accepts the change, and its harm shows only when try mode can no longer undo it. */
export interface ChangeBlocker {
  /** This is what `--override` takes. */
  readonly key: 'boot-failure' | 'cluster-network' | 'ca-change';
  /** It follows the node's name. */
  readonly reason: string;
  readonly remedy: string;
}

/** The changes that a new configuration makes on one node. They contain no secrets and are safe to show. */
export interface NodeConfigChange {
  /** In each difference, `folder` is the new value and `node` is the current one. */
  readonly differences: readonly ConfigDifference[];
  readonly lines: readonly string[];
  /** `differences` plus the settings that only move to new documents, if any. Such a move can also restart a pod. */
  readonly withMoves?: readonly ConfigDifference[] | undefined;
  /** Each note is a sentence about a risk, or about a setting that is not applied and how to apply it. */
  readonly notes: readonly string[];
  readonly blockers?: readonly ChangeBlocker[];
  readonly stays?: RetainedPaths | undefined;
  readonly method: ApplyMethod;
  /** The target of an upgrade, if some differences need one instead of a new configuration. */
  readonly upgrade?: UpgradeTarget | undefined;
}

/** The talosctl command that updates the manifests after a Kubernetes upgrade, or the reason there is none. */
export type ManifestsCommandResult = { readonly command: readonly string[] } | { readonly problem: string };

export type ConfigChangeStatus =
  | { readonly kind: 'reading' }
  /** The node needs no new configuration, or there is none for it. */
  | {
      readonly kind: 'left out';
      readonly reason: string;
      readonly stays?: RetainedPaths | undefined;
      readonly upgrade?: UpgradeTarget | undefined;
    }
  | {
      readonly kind: 'blocked';
      readonly reason: string;
      readonly remedy: string | null;
      /** True if the folder or the node could not be read fully, so the desired configuration is unknown. */
      readonly isUnread?: boolean;
      /** The talosconfig's role may not read the node's configuration. */
      readonly isForbidden?: boolean;
    }
  | { readonly kind: 'ready'; readonly change: NodeConfigChange };

/**
 * talosctl reads the configuration from an unnamed file that no other process can open. It is full of secrets, so it
 * must not appear in any folder or argument.
 */
export const configDescriptorPath = '/dev/fd/3';

const talosctlModeByMethod: Readonly<Record<Exclude<ApplyMethod, 'trial'>, string>> = {
  staged: 'staged',
  written: 'no-reboot',
};

/**
 * The mode is always explicit, because by default Talos 1.13 and older reboots immediately if necessary, without a
 * drain.
 * @param trial - the duration of a trial, in seconds
 */
export function buildApplyConfigCommand(method: ApplyMethod, trial: number): readonly string[] {
  const mode = method === 'trial' ? ['try', '--timeout', `${trial}s`] : [talosctlModeByMethod[method]];
  return ['apply-config', '--file', configDescriptorPath, '--mode', ...mode];
}

export const permanentApplyArgs: readonly string[] = buildApplyConfigCommand('written', 0);

/** A new Kubernetes image may take this long to become healthy. */
export const imageTrialSeconds = 300;

/** Extends the trial to `imageTrialSeconds` if a static pod changes, so that the pod has time to become healthy. */
export const getTrialSeconds = (trial: number, changedPods: readonly string[] = []): number =>
  changedPods.length === 0 ? trial : Math.max(trial, imageTrialSeconds);
