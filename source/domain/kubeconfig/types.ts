export interface AdminKubeconfigInfo {
  readonly cluster: string;
  readonly user: string;
  /** Talos names the context `admin@CLUSTER`. */
  readonly context: string;
  readonly server: string;
  /** The client certificate's expiry in epoch milliseconds, or null if there is no certificate. */
  readonly certificateNotAfter: number | null;
}

/** A cluster entry of a kubeconfig file, without secrets. */
export interface KubeconfigCluster {
  readonly name: string;
  readonly server: string | null;
  /** Whether the entry is identical to the one in the cluster's admin kubeconfig. */
  readonly isSame: boolean;
}

export interface KubeconfigUser {
  readonly name: string;
  readonly isSame: boolean;
}

export interface KubeconfigContext {
  readonly name: string;
  readonly cluster: string;
  readonly user: string;
}

export interface KubeconfigSummary {
  readonly clusters: readonly KubeconfigCluster[];
  readonly users: readonly KubeconfigUser[];
  readonly contexts: readonly KubeconfigContext[];
  readonly current: string | null;
}

/** Another file in KUBECONFIG. kubectl merges all these files, and the first one that defines a value wins. */
export interface OtherKubeconfigFile extends KubeconfigSummary {
  readonly path: string;
  /** Whether kubectl reads this file before the one that is written. */
  readonly isEarlier: boolean;
}

export interface KubeconfigWriteOptions {
  /** `own` writes a separate file with only this cluster. */
  readonly mode: 'merge' | 'own';
  /** If this is null, the name from Talos is used. */
  readonly contextName: string | null;
  readonly makesCurrent: boolean;
  /** If true, existing entries with the same names may be replaced. */
  readonly overwrites: boolean;
}

export type KubeconfigEntryKind = 'cluster' | 'user' | 'context';

/** `renewed` means new credentials for the same cluster. */
export type KubeconfigChange = 'added' | 'renewed' | 'replaced' | 'unchanged';

export interface EntryPlan {
  readonly kind: KubeconfigEntryKind;
  readonly name: string;
  readonly change: KubeconfigChange;
}

export interface KubeconfigPlan {
  readonly entries: Readonly<Record<KubeconfigEntryKind, EntryPlan>>;
  /** The context that kubectl uses by default, across all files in KUBECONFIG, or null if there is none. */
  readonly currentBefore: string | null;
  readonly currentAfter: string | null;
  /** Whether the new context becomes the file's current context. */
  readonly writesCurrent: boolean;
  /** The number of the file's contexts that stay unchanged. */
  readonly kept: number;
  /** Other contexts that change too, because they use the same cluster or user. */
  readonly affected: readonly string[];
  /** The other contexts that point to the same server. */
  readonly sameServer: readonly string[];
  /** If true, existing entries are lost, so the write needs a confirmation and keeps a backup. */
  readonly replaces: boolean;
  /** The reason why the file cannot be written, or null if it can. */
  readonly blocked: string | null;
  /** An unused context name, or null if the requested one is unused. */
  readonly freeName: string | null;
  /** Another file in KUBECONFIG that has a context with this name, or null if there is none. */
  readonly takenIn: string | null;
}

/** The secrets stay inside this object until a file is written. */
export interface AdminKubeconfig {
  readonly offered: AdminKubeconfigInfo;
  /** @throws AppError `configuration` if the file's content cannot be parsed */
  summarise(file: string): KubeconfigSummary;
  /**
   * Returns the whole file after applying the plan. `before` is its current content, or null for a new file.
   * @throws AppError `configuration` if writing would cause damage
   */
  merged(before: string | null, plan: KubeconfigPlan): string;
}
