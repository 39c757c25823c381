import { limitLines } from '../base/count-text.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { MachineSnapshot } from './notes.ts';
import type { WatchedSpan } from './periods.ts';
import type { TimelineEntry } from './types.ts';

/** Holds what every timeline rule needs besides the notes. */
export interface TimelineContext {
  /** The time of the last observation. */
  readonly now: number;
  readonly spans: readonly WatchedSpan[];
  /** The changes are sorted oldest first, and have been through `mapChangesToNodes`. */
  readonly changes: readonly PastChange[];
}

/** A draft is an entry that may still be merged with others. */
export interface EntryDraft extends TimelineEntry {
  /** True for a problem that the absence of the only control plane causes. */
  readonly needsControlPlane?: boolean;
  /** Drafts with the same `name` that follow each other within `withinMs` become one entry. */
  readonly series?: {
    readonly name: string;
    readonly withinMs: number;
    /** Builds the text of the merged entry. Without it, the first draft's text is used. */
    readonly text?: (count: number, all: readonly TimelineEntry[]) => string;
    /** True if this draft's text says no more than the merged one, so the details need not list it. */
    readonly isCovered?: boolean;
    readonly advice?: string;
  };
}

export const toEntryNodes = (machine: MachineSnapshot | null): TimelineEntry['nodes'] =>
  machine ? [{ name: machine.name, address: machine.address }] : [];

export const createInstantEntry = (at: number) => ({ at, endedAt: null, isOngoing: false, details: [] }) as const;

const severityOrder: readonly TimelineEntry['severity'][] = ['bad', 'warning', 'calm'];
const maxDetailLines = 20;

function mergeDrafts(first: EntryDraft, drafts: readonly EntryDraft[]): EntryDraft {
  const { series, needsControlPlane: _needsControlPlane, ...entry } = first;
  if (drafts.length === 1) return entry;
  const nodes = [...new Map(drafts.flatMap((draft) => draft.nodes).map((node) => [node.address, node])).values()];
  const isOngoing = drafts.some((draft) => draft.isOngoing);
  const text = series?.text?.(drafts.length, drafts) ?? first.text;
  const withNodeName = (draft: EntryDraft, line: string): string =>
    nodes.length > 1 && draft.nodes[0] ? `${draft.nodes[0].name}: ${line}` : line;
  const isCommon = (line: string): boolean => drafts.every(({ details }) => details.includes(line));
  const own = drafts.flatMap((draft) => {
    const hasOwnText = draft.series?.text !== undefined && !draft.series.isCovered;
    const ownDetails = draft.details.filter((line) => !isCommon(line));
    return (hasOwnText ? [draft.text, ...ownDetails] : ownDetails).map((line) => withNodeName(draft, line));
  });
  const lines = [...new Set(own)];
  const end = drafts.reduce((latest, draft) => Math.max(latest, draft.endedAt ?? draft.at), first.at);
  return {
    ...entry,
    ...(!isPlannedChange(first) && { lastAt: Math.max(...drafts.map((draft) => draft.lastAt ?? draft.at)) }),
    nodes,
    text,
    isOngoing,
    severity: severityOrder.find((severity) => drafts.some((draft) => draft.severity === severity)) ?? first.severity,
    endedAt: isOngoing || end === first.at ? null : end,
    details: [
      ...(series?.advice ? [series.advice] : []),
      ...limitLines(lines, maxDetailLines),
      ...first.details.filter(isCommon),
    ],
  };
}

const isPlannedChange = ({ kind, severity }: EntryDraft): boolean =>
  severity === 'calm' && (kind === 'upgrade' || kind === 'boot');

/** Merges each series into one entry, and returns the entries oldest first. */
export function mergeDraftSeries(drafts: readonly EntryDraft[]): readonly EntryDraft[] {
  const groups: EntryDraft[][] = [];
  const latest = new Map<string, EntryDraft[]>();
  /** Maps each address to the start of the entry that holds the machine's last planned change. */
  const changedAt = new Map<string, number>();
  for (const draft of drafts.toSorted((a, b) => a.at - b.at)) {
    const { name, withinMs } = draft.series ?? { name: draft.key, withinMs: -1 };
    const group = latest.get(name) ?? [];
    const last = group.at(-1);
    const start = group[0]?.at ?? draft.at;
    const changed = isPlannedChange(draft) ? draft.nodes.map(({ address }) => address) : [];
    // A second change to the same machine starts a new entry, because merging would hide it or show it out of order.
    const isInOrder = changed.every((address) => (changedAt.get(address) ?? -Infinity) < start);
    const joins = last !== undefined && draft.at - last.at <= withinMs && isInOrder;
    for (const address of changed) changedAt.set(address, joins ? start : draft.at);
    if (joins) group.push(draft);
    else {
      const newGroup = [draft];
      groups.push(newGroup);
      latest.set(name, newGroup);
    }
  }
  return groups.flatMap((group) => (group[0] ? [mergeDrafts(group[0], group)] : []));
}
