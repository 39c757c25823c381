/** One try of `talosctl upgrade`. With tuppr, it is a pod of the node's Job. */
export interface UpgradeAttempt {
  readonly at: number;
  readonly failure?: { readonly at: number; readonly error: string };
}

/** How far somebody else's upgrade has come. Nodes are given by their host names. */
export interface OtherUpgrade {
  readonly by: 'tuppr' | 'talosctl';
  readonly version: string;
  readonly step:
    | ('checks' | 'checks timed out' | 'unreachable')
    | ('install' | 'drain' | 'reboot' | 'verify' | 'back-off')
    | ('completed' | 'failed');
  /** The first of these is in progress, or next. */
  readonly remaining: readonly string[];
  readonly completed: readonly string[];
  /** The tries on the node in progress. */
  readonly attempts: readonly UpgradeAttempt[];
}

/** Records that somebody else's upgrade has reached a step. */
export interface OtherUpgradeAction {
  readonly at: number;
  readonly node: null;
  readonly otherUpgrade: OtherUpgrade;
}
