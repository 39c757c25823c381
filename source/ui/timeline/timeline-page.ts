import type { TimelineEntry } from '../../domain/timeline/types.ts';
import { isActiveSince } from '../../views/timeline/format.ts';
import { bindKeys, defineKeyAction, type Screen } from '../core/screen.ts';
import { minWideColumns } from '../format/layout.ts';
import { openAllLogsAt, openLogAt } from '../logs/open-at.ts';
import { getViewRowAtCursor } from '../pages/view-table.ts';
import { createViewPage } from '../views/view-page.ts';
import { timelineStripLines } from './strips.ts';

const getSelectedEntry = (screen: Screen) => getViewRowAtCursor(screen, 'timeline') as TimelineEntry | undefined;

/** A narrow footer shows the key only if something went wrong since the user last opened the timeline. */
function shouldShowTimelineKey(screen: Screen): boolean {
  const { entries, lastLookedAt } = screen.sources.timeline.getState();
  const isNewProblem = (entry: TimelineEntry) => entry.severity !== 'calm' && isActiveSince(entry, lastLookedAt ?? 0);
  return screen.layout().needs.columns >= minWideColumns || entries.some(isNewProblem);
}

const timelineBindings = bindKeys('timeline', [
  {
    keys: ['enter'],
    footer: 'log',
    footerNow: (screen) => (getSelectedEntry(screen)?.log?.isBeforeBoot ? 'log before the reboot' : 'log'),
    description: 'open the log at that moment, or the last lines before the reboot',
    ...defineKeyAction((screen) => {
      const { log, nodes: [node] = [] } = getSelectedEntry(screen) ?? {};
      if (!log || !node) return 'this event has no log';
      if (!screen.cluster().nodes.byId[node.address]) return `${node.name} is no longer among the nodes`;
      return () => openLogAt(screen, node.address, log);
    }),
  },
  {
    name: 'logs',
    keys: ['L'],
    footer: 'all logs',
    description: 'open what all nodes logged around that moment',
    ...defineKeyAction((screen) => {
      const entry = getSelectedEntry(screen);
      if (!entry) return 'no event is selected';
      const addresses = entry.nodes.map(({ address }) => address);
      // A crash that nobody watched is dated by the next boot, but its cause is near the node's last line.
      const at = entry.log?.isBeforeBoot ? (entry.notBefore ?? entry.at) : entry.at;
      return () => openAllLogsAt(screen, at, addresses);
    }),
  },
]);

export const timelinePage = createViewPage('timeline', {
  source: ({ sources }) => ({ store: sources.timeline, refresh: sources.timeline.again }),
  bindings: timelineBindings,
  head: timelineStripLines,
  isOffered: shouldShowTimelineKey,
});
