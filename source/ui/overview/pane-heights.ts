import { fullCardHeight, type ScreenLayout, smallCardHeight } from '../format/layout.ts';

/** Each includes its title, and is 0 if the pane is hidden. */
export interface PaneHeights {
  readonly card: number;
  readonly cluster: number;
  readonly timeline: number;
}

const clusterHeight = 6;
/** Beside the card, some rows wrap. */
const sideClusterHeight = 8;
const minTimelineHeight = 3;

/**
 * Divides the rows between the table and the log. A small card gives way to the cluster's rows, because the table
 * has most of its figures.
 * @param isCalm - nothing is wrong, and the card has nothing to explain
 */
export function dividePanes({ card: rows, side, timeline = 0 }: ScreenLayout, isCalm: boolean): PaneHeights {
  if (side > 0) {
    const height = rows >= sideClusterHeight + minTimelineHeight ? sideClusterHeight : 0;
    const cluster = isCalm ? height : 0;
    return { card: rows, cluster, timeline: rows - cluster };
  }
  const card = rows - timeline;
  if (isCalm && card >= fullCardHeight + clusterHeight)
    return { card: card - clusterHeight, cluster: clusterHeight, timeline };
  if (!isCalm || card !== smallCardHeight) return { card, cluster: 0, timeline };
  if (timeline >= clusterHeight + minTimelineHeight)
    return { card, cluster: clusterHeight, timeline: timeline - clusterHeight };
  const cluster = Math.min(rows, clusterHeight);
  return { card: 0, cluster, timeline: rows - cluster };
}
