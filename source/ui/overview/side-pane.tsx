import { Box } from 'ink';
import { memo, type ReactElement, useSyncExternalStore } from 'react';
import { PaneLines, Rule } from '../components/lines.tsx';
import type { TimelineSource } from '../core/data-sources.ts';
import { useCluster } from '../core/stores.tsx';
import { timelineLines } from '../timeline/pane-lines.ts';

interface SidePaneProps {
  readonly timeline: TimelineSource;
  readonly columns: number;
  /** The height includes the title line. */
  readonly rows: number;
}

/** Shows the cluster's timeline beside the card. */
export const SidePane = memo(function SidePane({ timeline, columns, rows }: SidePaneProps): ReactElement {
  const state = useSyncExternalStore(timeline.subscribe, timeline.getState);
  const now = useCluster(({ clock }) => clock);
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <Rule title="timeline" columns={columns} />
      <PaneLines lines={timelineLines(state, now, columns - 2, rows - 1)} columns={columns} />
    </Box>
  );
});
