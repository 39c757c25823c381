import { type ReactElement, useRef, useSyncExternalStore } from 'react';
import { memoizeStable } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { maxWidth, padEnd } from '../../text/width.ts';
import { PaneLines } from '../components/lines.tsx';
import type { PaneSize } from '../components/pane.tsx';
import { FramedPane } from '../components/pane.tsx';
import type { PageSources } from '../core/data-sources.ts';
import { useCluster } from '../core/stores.tsx';
import { sectionLine, stylesByMood } from '../text/frame-lines.ts';
import { asideSpan, type Line, span, toLine, wrapToRows } from '../text/lines.ts';
import { timelinePaneLines } from '../timeline/pane-lines.ts';
import { type ClusterRow, listClusterRows } from './cluster-rows.ts';

const stabilizeRows = memoizeStable((rows: readonly ClusterRow[]) => rows);

/** Each row gets one line, and the first ones wrap into those that are left. */
function clusterLines(rows: readonly ClusterRow[], columns: number, height: number): readonly Line[] {
  const indent = maxWidth(rows.map(({ key }) => key)) + 1;
  const hasMarks = rows.some(({ mood }) => mood !== 'plain');
  let spare = Math.max(0, height - rows.length);
  return rows.slice(0, height).flatMap(({ key, mood, text }) => {
    const { mark, tone } = stylesByMood[mood];
    const wrapped = wrapToRows(
      (mark || (hasMarks ? '· ' : '')) + sanitizeLine(text),
      Math.max(1, columns - indent),
      1 + spare,
    );
    spare -= wrapped.length - 1;
    return wrapped.map((row, index) => [span(padEnd(index === 0 ? key : '', indent), 'accent'), span(row, tone)]);
  });
}

interface ClusterPaneProps extends PaneSize {
  readonly sources: Pick<PageSources, 'drift' | 'files' | 'timeline'>;
  /** The row of the muted problems. */
  readonly muted: ClusterRow | null;
}

/** A title and one event. */
const minTimelineRows = 2;

/** Shows what is worth a look, and below that the timeline. What is fine takes no row. */
export function ClusterPane({ sources, muted, columns, rows }: ClusterPaneProps): ReactElement {
  const timeline = useSyncExternalStore(sources.timeline.subscribe, sources.timeline.getState);
  const now = useCluster(({ clock }) => clock);
  const drift = useSyncExternalStore(sources.drift.subscribe, sources.drift.getState);
  // Asking polls the disk, so it is done once per round. A page that makes a backup mounts this pane anew.
  const backupAt = useRef<number | null | undefined>(undefined);
  const askedInRound = useRef<number | undefined>(undefined);
  const clusterRows = useCluster((state) => {
    if (backupAt.current === undefined || askedInRound.current !== state.round?.fullCheck?.at) {
      askedInRound.current = state.round?.fullCheck?.at;
      const snapshot = sources.files.newestSnapshot();
      backupAt.current = snapshot === null ? null : snapshot?.at;
    }
    return stabilizeRows(listClusterRows(state, drift, backupAt.current));
  });
  const all = muted ? [...clusterRows, muted] : clusterRows;
  const width = columns - 4;
  const lines = all.length === 0 ? [toLine('nothing', 'dim')] : clusterLines(all, width, rows - 2);
  const spare = rows - 2 - lines.length;
  const hidden = all.length > rows - 2 ? `+${all.length - (rows - 2)}` : '';
  return (
    <FramedPane title={sectionLine('worth a look')} foot={[asideSpan(hidden)]} columns={columns} rows={rows}>
      <PaneLines
        lines={spare < minTimelineRows ? lines : [...lines, ...timelinePaneLines(timeline, now, width, spare)]}
      />
    </FramedPane>
  );
}
