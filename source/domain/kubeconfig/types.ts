/** The cluster's admin kubeconfig, without its secrets. */
export interface Offered {
  readonly cluster: string;
  readonly user: string;
  /** Named by Talos: `admin@CLUSTER`. */
  readonly context: string;
  readonly server: string;
  /** When its client certificate expires, in ms since the epoch; null if it has none. */
  readonly certificateNotAfter: number | null;
}

/** A cluster entry of a file, without secrets. */
export interface FileCluster {
  readonly name: string;
  readonly server: string | null;
  /** Identical to what the cluster offers. */
  readonly isSame: boolean;
}

export interface FileUser {
  readonly name: string;
  readonly isSame: boolean;
}

export interface FileContext {
  readonly name: string;
  readonly cluster: string;
  readonly user: string;
}

/** What an existing kubeconfig contains. */
export interface FileSummary {
  readonly clusters: readonly FileCluster[];
  readonly users: readonly FileUser[];
  readonly contexts: readonly FileContext[];
  readonly current: string | null;
}

/** Another file of KUBECONFIG. kubectl merges them: the first file with an entry or a current context wins. */
export interface ListedKubeconfig extends FileSummary {
  readonly path: string;
  /** kubectl reads it before the file we write. */
  readonly isEarlier: boolean;
}

/** What the user asked for. */
export interface Wishes {
  /** `own`: a separate file with only this cluster. */
  readonly way: 'merge' | 'own';
  /** null for the name Talos gives. */
  readonly contextName: string | null;
  readonly makesCurrent: boolean;
  /** Existing entries with the same names may be replaced. */
  readonly overwrites: boolean;
}

export type EntryKind = 'cluster' | 'user' | 'context';

/** `renewed`: same cluster, new credentials. `unchanged`: identical entry. */
export type KubeconfigChange = 'added' | 'renewed' | 'replaced' | 'unchanged';

export interface EntryPlan {
  readonly kind: EntryKind;
  readonly name: string;
  readonly change: KubeconfigChange;
}

export interface KubeconfigPlan {
  readonly entries: Readonly<Record<EntryKind, EntryPlan>>;
  /** The context kubectl uses by default, from all files of KUBECONFIG; null if none. */
  readonly currentBefore: string | null;
  readonly currentAfter: string | null;
  /** True if this context becomes the file's current context. */
  readonly writesCurrent: boolean;
  /** How many contexts of the file stay unchanged. */
  readonly kept: number;
  /** Other contexts that change too, because they use the same cluster or user. */
  readonly affected: readonly string[];
  /** Contexts of the file that lead to the same server. */
  readonly sameServer: readonly string[];
  /** True if existing entries are lost. Needs a confirmation and keeps a backup of the file. */
  readonly replaces: boolean;
  /** Why it cannot be written; null if it can. */
  readonly blocked: string | null;
  /** A free context name; null if the requested one is free. */
  readonly freeName: string | null;
  /** Another file of KUBECONFIG with a context of this name; null if none. */
  readonly takenIn: string | null;
}

/** The cluster's kubeconfig. Its secrets stay inside until a file is written. */
export interface KubeconfigOffer {
  readonly offered: Offered;
  /**
   * What a file already contains.
   * @throws AppError `configuration` if it cannot be parsed
   */
  summarise(file: string): FileSummary;
  /**
   * The whole file after applying the plan.
   *
   * @param before - the current content; null for a new file
   * @throws AppError `configuration` if writing would cause damage
   */
  merged(before: string | null, plan: KubeconfigPlan): string;
}
