import type { RunOverview } from '../../domain/run/overview/overview.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';

/** What the lines below the run's nodes are made from. */
export interface RunBodyInput {
  readonly screen: Screen;
  readonly run: RunProgress;
  readonly overview: RunOverview;
  readonly columns: number;
  readonly now: number;
  /** The usual text would not fit. */
  readonly isBrief?: boolean;
  /** The rows in which a question needs no scrolling. */
  readonly questionRows?: number;
}

const minRowsForGaps = 34;

export const hasSpaceForGaps = (screen: Screen): boolean => screen.layout().page >= minRowsForGaps;
