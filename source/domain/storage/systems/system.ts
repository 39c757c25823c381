import type { LabelSelector } from '../../label-selector.ts';
import type { StorageState } from '../types.ts';
import type { ObjectField } from './field.ts';

/** One kind of object that a system needs. */
export interface ObjectList<T> {
  /** Only for a kind outside the system's API group, e.g. "/api/v1". */
  readonly api?: string;
  /** The rules can do without it: a list that cannot be read counts as empty. */
  readonly isOptional?: boolean;
  /** Picks what the rules need from one object. */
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

/** What Kubernetes itself says. */
export interface CoreObjects {
  readonly nodes: readonly { readonly name: string; readonly ready: boolean; readonly cordoned: boolean }[];
  /** At least those that the system's `pods` selects. */
  readonly pods: readonly StoragePod[];
  readonly budgets: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly selector: LabelSelector | null;
  }[];
  /** By the API server's clock, in ms since the epoch. */
  readonly now: number;
}

type Lists = Readonly<Record<string, ObjectList<unknown>>>;

/** The parsed objects of each list. */
export type ObjectsOf<L extends Lists> = { readonly [K in keyof L]: readonly ReturnType<L[K]['parse']>[] };

/** The declaration of a storage system or database operator. */
export interface StorageSystem<L extends Lists = Lists> {
  readonly id: string;
  readonly title: string;
  /** Its API group, and the version of it that the rules understand. */
  readonly group: string;
  readonly version: string;
  /** By resource name, e.g. "volumes". */
  readonly lists: L;
  /** It is in use if one of these lists has an object. Otherwise only its CRDs are left, and nothing more is read. */
  readonly foundBy: readonly string[];
  /** A label selector for the pods that the rules need; null if they need none. */
  readonly pods: string | null;
  /** Omitted parts of the state are empty. */
  judge(objects: ObjectsOf<L>, core: CoreObjects): Partial<StorageState>;
}

export const emptyStorageState: StorageState = {
  damages: [],
  hazards: [],
  copies: [],
  liftedBudgets: [],
  healingBudgets: [],
  busy: [],
  absentNodes: [],
  checkedAt: null,
};

export const isServing = ({ isReady, isTerminating }: StoragePod): boolean => isReady && !isTerminating;

/** Pods by the name of their node, without those that have none. */
export function podsByNode(pods: readonly StoragePod[]): readonly (readonly [string, readonly StoragePod[]])[] {
  return [...Map.groupBy(pods, ({ node }) => node ?? '')].filter(([node]) => node !== '');
}
