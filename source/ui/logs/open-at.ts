import { getBootTime } from '../../domain/cluster/status/transitions.ts';
import {
  createEarlierBootLogSource,
  createEventLogSource,
  createKernelLogSource,
  createServiceLogSource,
  type LogMoment,
  type LogSource,
} from '../../domain/logs/source.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Screen } from '../core/screen.ts';
import { closeAllPages } from '../pages/commands.ts';
import { resumeFollowing, updateLogView } from './commands.ts';
import { goToLogTime } from './fields.ts';
import { listNodeLogs, maxNodesForAllLogs } from './picker.ts';

export const isEarlierBootShown = (screen: Screen): boolean =>
  screen.log().sources.some(({ source }) => source.kind === 'earlier-boot');

/** Switches the shown nodes between the kernel log of the previous boot and that of the current one. */
export function togglePreviousBoot(screen: Screen): void {
  const addresses = new Set(screen.log().sources.map(({ source }) => source.address));
  const createSource = isEarlierBootShown(screen) ? createKernelLogSource : createEarlierBootLogSource;
  updateLogView(screen, { picked: [...addresses].map((address) => createSource(address)), isFull: true });
}

function getLogSourceForTime(screen: Screen, address: string, id: string, moment: LogMoment): LogSource {
  const node = screen.cluster().nodes.byId[address];
  const booted = node ? getBootTime(node) : null;
  if (moment.isBeforeBoot || (['kernel', 'events'].includes(id) && booted !== null && moment.at < booted))
    return createEarlierBootLogSource(address, moment);
  const source =
    id === 'kernel'
      ? createKernelLogSource(address)
      : id === 'events'
        ? createEventLogSource(address)
        : createServiceLogSource(address, id);
  return { ...source, moment };
}

const seekRetryDelayMs = 200;
/** Only attempts made while lines are arriving are counted. After this many, all past lines should have arrived. */
const maxSeekAttempts = 15;

/** Jumps to the given time as soon as its line has arrived, unless the user has paused or switched the log. */
function seekToTime(screen: Screen, source: LogSource, at: number, attempts = 0): void {
  screen.later(seekRetryDelayMs, () => {
    const { picked, pause } = screen.view.getState().log;
    if (picked?.[0] !== source || pause !== null) return;
    if (screen.loadEarlierLines()) return seekToTime(screen, source, at, attempts);
    const problem = goToLogTime(screen, at);
    if (problem === null) return;
    const status = screen.log().sources[0]?.status;
    if (status !== 'ended' && attempts < maxSeekAttempts)
      seekToTime(screen, source, at, attempts + Number(status === 'following'));
    else if (screen.reader.archive.rings.some(({ next }) => next > 0)) screen.showNote(problem);
  });
}

function showOverTimeline(screen: Screen, sources: readonly LogSource[]): void {
  closeAllPages(screen);
  screen.view.setState(({ node }) => ({ pane: 'log', node: { ...node, behindLog: { page: 'timeline' } } }));
  resumeFollowing(screen);
  // An earlier filter could hide the lines that matter.
  updateLogView(screen, { picked: sources, isFull: true, filter: '', level: 0 });
}

/**
 * Opens a node's log full screen, either at a given time or at the last lines before the boot that started then.
 * Leaving the log returns to the timeline.
 * @param log - its `id` is "kernel", "events" or a service
 */
export function openLogAt(screen: Screen, address: string, log: LogMoment & { readonly id: string }): void {
  const { id, at, isBeforeBoot } = log;
  const source = getLogSourceForTime(screen, address, id, { at, isBeforeBoot });
  screen.view.setState({ selected: address });
  showOverTimeline(screen, [source]);
  if (!isBeforeBoot) seekToTime(screen, source, at);
}

/** Opens all logs of all nodes at this time. A large cluster shows only those of the nodes in `involved`. */
export function openAllLogsAt(screen: Screen, at: number, involved: readonly string[]): void {
  const all = selectNodes(screen.cluster().nodes);
  const nodes =
    all.length > maxNodesForAllLogs
      ? all.filter(({ address }) => involved.includes(address)).slice(0, maxNodesForAllLogs)
      : all;
  const sources = nodes.flatMap(listNodeLogs).map((source) => ({ ...source, moment: { at, isBeforeBoot: false } }));
  if (nodes.length < all.length)
    screen.showNote(`more than ${maxNodesForAllLogs} nodes, so only this event’s nodes are read`);
  if (!sources[0]) return;
  showOverTimeline(screen, sources);
  seekToTime(screen, sources[0], at);
}
