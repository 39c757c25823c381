import { Box } from 'ink';
import { memo, type ReactElement, useSyncExternalStore } from 'react';
import { PaneLines, TitleRule } from '../components/lines.tsx';
import type { TimelineSource } from '../core/data-sources.ts';
import { useCluster } from '../core/stores.tsx';
import { timelinePaneLines } from '../timeline/pane-lines.ts';

interface TimelinePaneProps {
  readonly timeline: TimelineSource;
  readonly columns: number;
  /** The height includes the title line. */
  readonly rows: number;
}

/** Shows the cluster's timeline beside the card. */
export const TimelinePane = memo(function SidePane({ timeline, columns, rows }: TimelinePaneProps): ReactElement {
  const state = useSyncExternalStore(timeline.subscribe, timeline.getState);
  const now = useCluster(({ clock }) => clock);
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <TitleRule title="timeline" columns={columns} />
      <PaneLines lines={timelinePaneLines(state, now, columns - 2, rows - 1)} columns={columns} />
    </Box>
  );
});
