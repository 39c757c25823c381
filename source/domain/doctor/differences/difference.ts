import type { PastChange } from '../../cluster/history/history.ts';
import type { Remedy } from '../finding.ts';
import type { FactKind } from './facts.ts';

export type DifferenceKind =
  | FactKind
  | PastChange['kind']
  | 'setting'
  | 'log'
  | 'event'
  | 'boot'
  | 'configured elsewhere'
  | 'upgraded elsewhere'
  | 'rollout'
  | 'application';

/** Something that sets a failing subject apart from how it was, or from its healthy peers. It claims no cause. */
export interface FoundDifference {
  readonly kind: DifferenceKind;
  /** The key is the same on every node that has this difference. */
  readonly key: string;
  /** The node's address, or null if it concerns several or none. */
  readonly node: string | null;
  /** The observation, without the node's name. */
  readonly what: string;
  /** When it was there at the latest. It is null if only the peers show it. */
  readonly at: number | null;
  /** The last reading without the difference. The change happened between this time and `at`. */
  readonly after?: number;
  /** `what` already names the time, so do not append it. */
  readonly hasTimeInText?: true;
  /** The words by which an error can name it. */
  readonly names?: readonly string[];
  /** The peers have another network card (driver or offloads), so this is no recent change. */
  readonly isCardModelDifference?: boolean;
  /** Something is gone, or down. */
  readonly isLoss?: boolean;
  readonly wayBack?: Remedy | undefined;
  /** Set if talos-tui has made the change. */
  readonly past?: PastChange;
}

/** How well a difference fits one problem. */
export interface RankedDifference extends FoundDifference {
  /** The error names the thing itself, or only uses words that go with its kind. */
  readonly mention: 'name' | 'words' | null;
  /** The difference can cause this problem, and its time, the error or the peers point to it. */
  readonly isSuspect: boolean;
  readonly score: number;
}
