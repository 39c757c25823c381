import type { TemplateDifference } from './template-differences.ts';

/** A ReplicaSet or a ControllerRevision. Times are by this computer's clock. */
export interface Revision {
  readonly number: number;
  /** When it was rolled out. */
  readonly at: number;
  /** Only a ReplicaSet says so. */
  readonly hasReadyPods: boolean;
  /** What the newest revision has changed since this one. */
  readonly differences: readonly TemplateDifference[];
}

/** A ConfigMap that a workload's pods use, or a NetworkPolicy that selects them. */
export interface RelatedObject {
  readonly kind: 'ConfigMap' | 'NetworkPolicy';
  readonly name: string;
  readonly createdAt: number;
  /** When its content was last written. */
  readonly changedAt: number;
}

/** What applies a workload's manifest, and would overwrite a change by hand. */
export interface WorkloadManager {
  readonly tool: 'Flux' | 'Argo CD' | 'Helm' | 'operator';
  /** E.g. "HelmRelease web". */
  readonly source: string;
}

/** What the cluster remembers of a workload's changes. */
export interface WorkloadHistory {
  /** Oldest first. */
  readonly revisions: readonly Revision[];
  readonly related: readonly RelatedObject[];
  readonly manager: WorkloadManager | null;
}
