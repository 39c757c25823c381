import { lookWithTalosTui } from '../../domain/advice/steps.ts';
import { formatDateAndTime, formatDayAndTime } from '../../domain/base/clock-time.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { nodeName } from '../../domain/cluster/nodes/node.ts';
import type { Timeline, TimelineEntry } from '../../domain/timeline/types.ts';
import { selectAdvise } from '../../state/advice.ts';
import { selectNodes } from '../../state/selectors.ts';
import { exitCodes } from '../../text/errors.ts';
import type { DetailLine, SheetRow, SheetSection } from '../sheet.ts';
import type { CommandReport, ViewDefinition, ViewInput } from '../view.ts';
import { entrySubjectText, formatEntryTime, isActiveSince, timelineEntryGlyph, timelineEntryText } from './format.ts';

type TimelineInput = ViewInput<Timeline>;

/** Returns the entries about the requested nodes or the whole cluster, oldest first. */
function listRequestedEntries({ viewState, nodes, cluster }: TimelineInput): readonly TimelineEntry[] {
  // If all nodes are requested, also include the nodes that have left the cluster.
  if (nodes.length >= cluster.nodes.ids.length) return viewState.entries;
  return viewState.entries.filter(
    (entry) => entry.nodes.length === 0 || entry.nodes.some(({ address }) => nodes.includes(address)),
  );
}

function timeRangeText({ at, endedAt, notBefore, isOngoing }: TimelineEntry): string {
  const start =
    notBefore === undefined
      ? formatDateAndTime(at)
      : `between ${formatDateAndTime(notBefore)} and ${formatDateAndTime(at)}`;
  if (isOngoing) return `${start}, ongoing`;
  if (endedAt === null || formatDateAndTime(endedAt) === formatDateAndTime(at)) return start;
  const [day = '', minute] = formatDateAndTime(endedAt).split(' ');
  return `${start}, until ${formatDateAndTime(at).startsWith(day) ? minute : `${day} ${minute}`}`;
}

const explanationDetails = ({ nodes, details }: TimelineEntry): readonly DetailLine[] => [
  ...(nodes.length > 2 ? [{ label: null, text: `Nodes: ${nodes.map(({ name }) => name).join(', ')}` }] : []),
  ...details.map((text) => ({ label: null, text })),
];

const toneBySeverity = { bad: 'blocked', warning: 'warning', calm: 'plain' } as const;

const toPageRow = (entry: TimelineEntry, now: number): SheetRow => ({
  key: entry.key,
  cells: [
    formatEntryTime(entry, (at) => formatDayAndTime(at, now)),
    entrySubjectText(entry),
    `${timelineEntryGlyph(entry)} ${timelineEntryText(entry)}`,
  ],
  tone: entry.kind === 'unwatched' ? 'dim' : toneBySeverity[entry.severity],
  text: [entry.kind, ...entry.nodes.flatMap(({ name, address }) => [name, address])].join(' '),
  title: 'details',
  details: () => [
    { label: null, text: timelineEntryText(entry), cell: 2 },
    ...(entry.notBefore === undefined && entry.endedAt === null ? [] : [{ label: 'when', text: timeRangeText(entry) }]),
    ...explanationDetails(entry),
  ],
});

const buildEntriesSection = (rows: readonly SheetRow[]): SheetSection => ({
  key: 'entries',
  columns: [
    { title: 'TIME', align: 'right' },
    { title: 'NODE', max: 28, isName: true },
    { title: 'EVENT', grows: true, min: 30, hasTone: true },
  ],
  rows,
});

const listNewestFirst = (input: TimelineInput): readonly TimelineEntry[] => listRequestedEntries(input).toReversed();

function summaryText(input: TimelineInput): string {
  const { lastLookedAt, isReading } = input.viewState;
  if (isReading) return 'Asking the nodes for their events …';
  const events = listRequestedEntries(input).filter(({ kind }) => kind !== 'unwatched');
  if (lastLookedAt === null) return `The last 30 days had ${pluralize(events.length, 'event')}.`;
  const { length } = events.filter((entry) => isActiveSince(entry, lastLookedAt));
  return `${pluralize(length, 'event')} happened since you last looked (${formatDayAndTime(lastLookedAt, input.now)}).`;
}

const noEventsText = 'no events recorded';

/** This view shows what happened in the cluster, newest first. */
export const timelineView: ViewDefinition<TimelineEntry, Timeline> = {
  title: 'Timeline',
  key: 't',
  keyName: 'timeline',
  description: 'show the timeline: outages, reboots and their reasons, upgrades, memory kills',
  searchNames: ['timeline', 'history', 'outages'],
  refresh: 'ask the nodes for new events',
  filter: 'filter events by node, kind or text',
  rows: listNewestFirst,
  getKey: ({ key }) => key,
  // The page opens on the newest event, whichever node is selected.
  getNodes: () => [],
  getTitle: (entry) => entrySubjectText(entry) || 'cluster',
  table: (input) => buildEntriesSection(listNewestFirst(input).map((entry) => toPageRow(entry, input.now))),
  verdict: (input) => ({ text: summaryText(input), mood: 'plain' }),
  remarks: ({ viewState }) => viewState.missing.map((text) => ({ label: 'note', text, tone: 'dim' })),
  none: noEventsText,
  waiting: () => [],
  actions: [],
};

/** `logs --previous` shows only the boot before the current one, so only a node's latest reboot gets this hint. */
function previousLogHint(entry: TimelineEntry, { cluster, viewState }: TimelineInput): readonly DetailLine[] {
  const [node] = entry.nodes;
  if (!node || !entry.log?.isBeforeBoot || entry.severity === 'calm') return [];
  const lastBoot = viewState.entries.findLast(
    ({ log, nodes }) => log?.isBeforeBoot && nodes.some(({ address }) => address === node.address),
  );
  const text = `To see its last lines, run: ${selectAdvise(cluster)(lookWithTalosTui('logs', node.address, '--previous'))}`;
  return lastBoot === entry ? [{ label: null, text, kind: 'value' }] : [];
}

function toReportRow(entry: TimelineEntry, input: TimelineInput): SheetRow {
  const what = [entrySubjectText(entry), timelineEntryText(entry)].filter(Boolean).join(': ');
  const range = entry.notBefore === undefined ? [] : [{ label: null, text: `Time: ${timeRangeText(entry)}.` }];
  return {
    key: entry.key,
    cells: [formatEntryTime(entry, formatDateAndTime), `${timelineEntryGlyph(entry)} ${what}`],
    details: () =>
      entry.kind === 'unwatched' ? [] : [...range, ...explanationDetails(entry), ...previousLogHint(entry, input)],
  };
}

const toIsoString = (at: number | null = null): string | null => (at === null ? null : new Date(at).toISOString());

const isAnyNodeResponding = ({ cluster }: TimelineInput): boolean =>
  selectNodes(cluster.nodes).some(({ contact }) => contact.state === 'answering');

/** What happened on these nodes is known only as far as it was recorded earlier. */
const listSilentNodes = ({ cluster, nodes }: TimelineInput): readonly string[] =>
  nodes.flatMap((address) => {
    const node = cluster.nodes.byId[address];
    if (!node || node.contact.state === 'answering') return [];
    return `${nodeName(node)}: could not be read: ${node.contact.error?.message ?? 'not responding'}`;
  });

const listMissingParts = (input: TimelineInput): readonly string[] => [
  ...(isAnyNodeResponding(input) ? listSilentNodes(input) : []),
  ...input.viewState.missing,
];

/** `talos-tui timeline` prints the same entries oldest first, like a log. */
export const timelineReport: CommandReport<Timeline> = {
  head: (input) => (listRequestedEntries(input).length === 0 ? [noEventsText] : []),
  sections: (input) => [
    { ...buildEntriesSection(listRequestedEntries(input).map((entry) => toReportRow(entry, input))), isList: true },
  ],
  foot: (input) => listMissingParts(input).map((text) => `note: ${text}`),
  warnings: (input) => (isAnyNodeResponding(input) ? [] : ['no node responds; showing only what was recorded earlier']),
  json: (input) => ({
    lastLookedAt: toIsoString(input.viewState.lastLookedAt),
    entries: listRequestedEntries(input).map((entry) => ({
      id: entry.key,
      kind: entry.kind,
      gravity: entry.severity,
      at: toIsoString(entry.at),
      notBefore: toIsoString(entry.notBefore),
      endedAt: toIsoString(entry.endedAt),
      isOngoing: entry.isOngoing,
      nodes: entry.nodes.map(({ address }) => address),
      names: entry.nodes.map(({ name }) => name),
      text: entry.text,
      details: entry.details,
    })),
    missing: listMissingParts(input),
  }),
  exitCode(input) {
    if (!isAnyNodeResponding(input)) return exitCodes.nothingRead;
    return listSilentNodes(input).length > 0 ? exitCodes.notHealthy : exitCodes.healthy;
  },
};
