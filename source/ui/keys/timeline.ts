import type { TimelineEntry } from '../../domain/timeline/types.ts';
import { reachesInto } from '../../views/timeline/words.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { openLogAt } from '../logs/open-at.ts';
import { viewRowAtCursor } from '../pages/view-table.ts';

const entryAtCursor = (screen: Screen) => viewRowAtCursor(screen, 'timeline') as TimelineEntry | undefined;

/** A narrow footer shows the key only if something went wrong since the user last opened the timeline. */
export function isTimelineOffered(screen: Screen): boolean {
  const { entries, lastLookedAt } = screen.sources.timeline.getState();
  const isNews = (entry: TimelineEntry) => entry.gravity !== 'calm' && reachesInto(entry, lastLookedAt ?? 0);
  return screen.layout().side > 0 || entries.some(isNews);
}

export const timelineBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['timeline'],
    footer: 'log',
    footerNow: (screen) => (entryAtCursor(screen)?.log?.isBeforeBoot ? 'log before the reboot' : 'log'),
    description: 'open the log at that moment, or the last lines before the reboot',
    ...planned((screen) => {
      const { log, nodes: [node] = [] } = entryAtCursor(screen) ?? {};
      if (!log || !node) return 'this event has no log';
      if (!screen.cluster().nodes.byId[node.address]) return `${node.name} is no longer among the nodes`;
      return () => openLogAt(screen, node.address, log);
    }),
  },
];
