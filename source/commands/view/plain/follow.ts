import { compareNodes } from '../../../domain/cluster/inventory/node-changes.ts';
import { plainTiming } from '../../../domain/incidents/decide-message.ts';
import { openOwnLog } from '../../../state/incidents/delivery-logs.ts';
import type { IncidentKeeper } from '../../../state/incidents/incident-keeper.ts';
import { sendNews } from '../../../state/incidents/send-news.ts';
import { selectNodes } from '../../../state/selectors.ts';
import type { ClusterStore } from '../../../state/store.ts';
import { newsLines, nodeChangeLines } from './change-lines.ts';

type LinePrinter = (lines: readonly string[]) => void;

/** Prints when a problem begins or ends. Returns a function that stops this. */
export const printNews = (incidents: IncidentKeeper, print: LinePrinter): (() => void) =>
  sendNews({
    incidents,
    log: openOwnLog(incidents, null),
    knowsPresent: true,
    timing: plainTiming,
    findOwnWork: () => null,
    async send({ news, problems }) {
      print(newsLines(news, problems));
      return true;
    },
  });

/** Prints new versions, cordons, and nodes that come or go. Returns a function that stops this. */
export function printNodeChanges(cluster: ClusterStore, print: LinePrinter): () => void {
  let { known } = compareNodes([], selectNodes(cluster.getState().nodes), {});
  let timer: NodeJS.Timeout | undefined;
  function compare(): void {
    timer = undefined;
    const { nodes, moved } = cluster.getState();
    const result = compareNodes(known, selectNodes(nodes), moved);
    known = result.known;
    if (result.changes.length > 0) print(nodeChangeLines(result.changes, Date.now()));
  }
  const unsubscribe = cluster.subscribe((now, before) => {
    if (now.nodes !== before.nodes) timer ??= setTimeout(compare, plainTiming.waitsMs.alarm);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}
