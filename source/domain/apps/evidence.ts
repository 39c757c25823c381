import type { PodWarning } from '../tabs/pods.ts';
import type { AppOwner, AppPod, AppService, RecordedFailure } from './types.ts';

export interface Eviction {
  /** "NAMESPACE/NAME" */
  readonly pod: string;
  readonly at: number;
  readonly message: string;
}

/** Everything that is known of one workload at this moment. */
export interface AppEvidence {
  readonly key: string;
  readonly pods: readonly AppPod[];
  readonly owner: AppOwner | undefined;
  readonly wanted: number;
  readonly services: readonly AppService[];
  readonly emptyServices: readonly string[];
  readonly refusal: string | null;
  readonly failures: readonly RecordedFailure[];
  readonly evictions: readonly Eviction[];
  readonly downNodes: ReadonlySet<string>;
  /** Called only while something is wrong. */
  listEvents(): readonly PodWarning[];
}
