import type { LabelSelector } from '../../kubernetes/label-selector.ts';
import type { PodRequest, PodResponse } from '../../kubernetes/pod-request.ts';
import type { StorageState } from '../types.ts';
import type { ObjectField } from './field.ts';

/** Describes how to read one kind of Kubernetes object that a storage system needs. */
export interface ObjectListSpec<T> {
  /** Set only for a kind outside the system's API group, e.g. "/api/v1". */
  readonly api?: string;
  /** If true, a list that cannot be read counts as empty. */
  readonly isOptional?: boolean;
  readonly parse: (object: ObjectField) => T;
}

export interface StoragePod {
  readonly namespace: string;
  readonly name: string;
  readonly node: string | null;
  readonly labels: Readonly<Record<string, string>>;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
}

export interface CoreObjects {
  readonly nodes: readonly { readonly name: string; readonly ready: boolean; readonly cordoned: boolean }[];
  /** This includes at least the pods that match the system's `pods` selector. */
  readonly pods: readonly StoragePod[];
  readonly budgets: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly selector: LabelSelector | null;
  }[];
  /** The time comes from the API server's clock, in ms since the epoch. */
  readonly now: number;
}

type ObjectListSpecs = Readonly<Record<string, ObjectListSpec<unknown>>>;

export type ParsedObjects<L extends ObjectListSpecs> = {
  readonly [K in keyof L]: readonly ReturnType<L[K]['parse']>[];
};

/** The keys have the form NAMESPACE/NAME. */
export type ResponsesByPod = ReadonlyMap<string, PodResponse>;

/** Declares how to read and evaluate a storage system or database operator. */
export interface StorageSystem<L extends ObjectListSpecs = ObjectListSpecs> {
  readonly id: string;
  readonly title: string;
  /** `group` is the system's API group, and `version` is the API version that the rules understand. */
  readonly group: string;
  readonly version: string;
  /** The keys are resource names, e.g. "volumes". */
  readonly lists: L;
  /**
   * The system is in use if one of these lists has an object. If all are empty, only its CRDs are left and its other
   * lists are not read.
   */
  readonly detectedBy: readonly string[];
  /** This label selector matches the pods that the rules need. It is null if they need none. */
  readonly pods: string | null;
  /** Asks pods for what the objects do not show, with at most one request for each pod. */
  listPodRequests?(objects: ParsedObjects<L>, core: CoreObjects): readonly PodRequest[];
  /** Any part of the state that the result omits counts as empty. */
  judge(objects: ParsedObjects<L>, core: CoreObjects, responses: ResponsesByPod): Partial<StorageState>;
}

export const emptyStorageState: StorageState = {
  damages: [],
  hazards: [],
  copies: [],
  liftedBudgets: [],
  healingBudgets: [],
  primaries: [],
  quickPods: [],
  busy: [],
  absentNodes: [],
  checkedAt: null,
};

export const isPodServing = ({ isReady, isTerminating }: StoragePod): boolean => isReady && !isTerminating;

/** Pods that have no node are left out. */
export function groupPodsByNode(pods: readonly StoragePod[]): readonly (readonly [string, readonly StoragePod[]])[] {
  return [...Map.groupBy(pods, ({ node }) => node ?? '')].filter(([node]) => node !== '');
}
