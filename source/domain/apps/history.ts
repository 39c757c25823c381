import type { TemplateDifference } from './template-differences.ts';

/** Something that a pod needs in order to start. */
export interface NeededObject {
  readonly kind: 'ConfigMap' | 'Secret' | 'PersistentVolumeClaim';
  readonly name: string;
}

/** A ReplicaSet or a ControllerRevision. Times are by this computer's clock. */
export interface Revision {
  readonly number: number;
  /** When it was rolled out. */
  readonly at: number;
  /** Only a ReplicaSet says so. */
  readonly hasReadyPods: boolean;
  /** What the newest revision has changed since this one. */
  readonly differences: readonly TemplateDifference[];
  /** What only its pods need, and is not known to exist still. Secrets are never read. */
  readonly doubts?: readonly (NeededObject & { readonly isGone: boolean })[];
}

/** A ConfigMap that a workload's pods use, or a network policy that selects them. */
export interface RelatedObject {
  readonly kind: 'ConfigMap' | 'NetworkPolicy' | 'CiliumNetworkPolicy' | 'CiliumClusterwideNetworkPolicy';
  readonly name: string;
  readonly createdAt: number;
  /** When its content was last written. */
  readonly changedAt: number;
  /** A policy that limits only what comes in. */
  readonly isIngressOnly?: true;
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
