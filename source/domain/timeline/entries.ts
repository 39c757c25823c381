import { minuteMs } from '../duration.ts';
import type { PastChange } from '../history.ts';
import type { NodeRecord } from '../node.ts';
import { absenceDraft, joinBootLoops } from './absence-entries.ts';
import { findAbsences, isPlanned } from './absences.ts';
import { commandDrafts, leaderChanges, machineDrafts, memberDrafts } from './change-entries.ts';
import { type EntryDraft, entryNodes, joinSeries, momentAt, type TimelineContext } from './drafts.ts';
import type { KnownBoot } from './known-boots.ts';
import {
  filterNotesByKind,
  type MachineNotes,
  machineKey,
  type NotedMachine,
  type NoteOfKind,
  notedMachine,
  noteKey,
  notesByMachine,
  type TimelineNote,
  timelineMs,
} from './notes.ts';
import { watchGapMs } from './observe.ts';
import {
  forHowLong,
  type JoinedSpell,
  joinSpells,
  lengthText,
  timesOfSpell,
  unseenSince,
  watchedSpans,
} from './spells.ts';
import type { TimelineEntry } from './types.ts';

export interface TimelineInput {
  readonly notes: readonly TimelineNote[];
  readonly nodes: readonly NodeRecord[];
  /** The changes are sorted oldest first, and have been through `placeChanges`. */
  readonly changes: readonly PastChange[];
  /** This is the time of the last observation. */
  readonly now: number;
}

/** Services and etcd need this long to recover after a machine is back, or after a command. */
const recoveryMs = 5 * minuteMs;
/** An election, or a member that lags briefly, takes less time than this and is ignored. */
const flickerMs = 15_000;

const entryTemplateByKind = {
  service: { kind: 'service', gravity: 'warning', log: null },
  problem: { kind: 'problem', gravity: 'warning', log: 'kubelet' },
  member: { kind: 'etcd', gravity: 'warning', log: 'etcd', text: 'etcd member unhealthy' },
  quorum: { kind: 'etcd', gravity: 'bad', log: null, text: 'etcd had no quorum' },
  unreachable: { kind: 'outage', gravity: 'warning', log: null, text: 'cluster unreachable from here' },
} as const;

type Lesser = keyof typeof entryTemplateByKind;

function spellDraft(
  what: Lesser,
  spell: JoinedSpell,
  machine: NotedMachine | null,
  { spans, now }: TimelineContext,
): EntryDraft {
  const { details, ...times } = timesOfSpell(spell, spans, now);
  const template = entryTemplateByKind[what];
  const name = 'text' in template ? template.text : what === 'problem' ? spell.reason : `${spell.subject} failed`;
  const lasting = what === 'quorum' && times.isOngoing ? 'etcd has no quorum' : name;
  const text =
    spell.times > 1 && (what === 'service' || !times.isOngoing)
      ? `${name} ${spell.times} times`
      : `${lasting}${forHowLong(spell, now)}`;
  return {
    ...times,
    key: `${what} ${machineKey(machine)} ${spell.subject} ${spell.at}`,
    kind: template.kind,
    gravity: template.gravity,
    nodes: entryNodes(machine),
    text,
    details: [...(spell.reason === '' || spell.reason === name ? [] : [spell.reason]), ...details],
    ...(machine && {
      log: { id: template.log ?? spell.subject, at: spell.at, isBeforeBoot: false },
      series: { name: `${name} ${times.isOngoing}`, withinMs: minuteMs, text: () => name },
    }),
  };
}

/** Matches the last event of a service that has started but has not passed a health check yet. */
const startEvent = /^Started task |started with PID|^Service started as goroutine/;

/** A service counts as unhealthy from its start until a check passes, which takes up to a minute. */
const isStarting = ({ what, reason, at, until }: NoteOfKind<'spell'>): boolean =>
  what === 'service' && until - at < minuteMs && startEvent.test(reason);

function spellDrafts(
  what: Lesser,
  { machine, notes }: { machine: NotedMachine | null; notes: MachineNotes['notes'] },
  context: TimelineContext,
) {
  const spells = filterNotesByKind(notes, 'spell').filter(
    (spell) => spell.what === what && !isStarting(spell) && (machine !== null || spell.machine === null),
  );
  const boots = filterNotesByKind(notes, 'boot').map(({ at }) => at);
  return [...Map.groupBy(spells, ({ subject }) => subject).values()]
    .flatMap((same) => joinSpells(same, recoveryMs, context.spans, boots))
    .filter(
      ({ at, until, pausedMs, sawStart }) =>
        what === 'service' || until - at - pausedMs >= flickerMs || (!sawStart && until >= context.now),
    )
    .map((spell) => spellDraft(what, spell, machine, context));
}

const getEntryEnd = ({ at, endedAt, isOngoing }: TimelineEntry, now: number): number =>
  isOngoing ? now : (endedAt ?? at);

/** Checks whether the part started during the incident and did not outlast it by much. */
const isDuring = (part: TimelineEntry, whole: TimelineEntry, now: number): boolean =>
  part.at >= whole.at - minuteMs && getEntryEnd(part, now) <= getEntryEnd(whole, now) + recoveryMs;

const isOnIncidentNode = (part: TimelineEntry, whole: TimelineEntry): boolean =>
  whole.nodes.some(({ address }) => address === part.nodes[0]?.address);

/** A service that fails for a minute, well after the machine is back, is not just starting. But etcd waits for its peers. */
const isLaterFailure = (part: TimelineEntry, whole: TimelineEntry, now: number): boolean =>
  part.kind === 'service' &&
  part.log?.id !== 'etcd' &&
  part.at - getEntryEnd(whole, now) > minuteMs / 2 &&
  getEntryEnd(part, now) - part.at >= minuteMs;

/** An election belongs to an incident only near its start or end, since the incident may last for days. */
const isAtIncidentEdge = (part: TimelineEntry, whole: TimelineEntry, now: number): boolean =>
  isDuring(part, whole, now) &&
  [whole.at, whole.endedAt ?? whole.at].some((at) => Math.abs(part.at - at) <= recoveryMs);

/** If the only endpoint reboots, the whole cluster becomes unreachable. */
function explainsSilence(part: TimelineEntry, whole: TimelineEntry, now: number): boolean {
  if (whole.gravity === 'calm' && isDuring(part, whole, now)) return true;
  const bootAt = whole.log?.isBeforeBoot ? whole.log.at : null;
  return bootAt !== null && !part.isOngoing && bootAt >= part.at && bootAt <= getEntryEnd(part, now);
}

/** Adds each part to the details of its incident. Returns the incidents and the parts that belong to none. */
function absorb(
  incidents: readonly EntryDraft[],
  parts: readonly EntryDraft[],
  belongs: (part: EntryDraft, whole: EntryDraft) => boolean,
): readonly [readonly EntryDraft[], readonly EntryDraft[]] {
  const sorted = Map.groupBy(parts, (part) => incidents.findLast((whole) => belongs(part, whole)));
  const formatPart = (part: EntryDraft, whole: EntryDraft): string =>
    part.nodes[0] && !isOnIncidentNode(part, whole) ? `${part.nodes[0].name}: ${part.text}` : part.text;
  const withParts = (whole: EntryDraft): EntryDraft => ({
    ...whole,
    details: [...new Set([...whole.details, ...(sorted.get(whole) ?? []).map((part) => formatPart(part, whole))])],
  });
  return [incidents.map(withParts), sorted.get(undefined) ?? []];
}

function unwatchedEntries({ spans, now }: TimelineContext): readonly EntryDraft[] {
  return spans.flatMap(({ until }, index): EntryDraft[] => {
    const next = spans[index + 1]?.at ?? null;
    if ((next ?? now) - until <= watchGapMs) return [];
    return [
      {
        key: `unwatched ${until}`,
        kind: 'unwatched',
        gravity: 'calm',
        at: until,
        endedAt: next,
        isOngoing: next === null,
        nodes: [],
        text: next === null ? 'not watched since then' : `not watched for ${lengthText(next - until)}`,
        details: [
          'For this time, the timeline has only what the machines remember. An outage without a reboot leaves no trace.',
        ],
      },
    ];
  });
}

const leaderDrafts = (notes: readonly TimelineNote[], { spans }: TimelineContext): readonly EntryDraft[] =>
  leaderChanges(notes).map((note) => ({
    ...momentAt(note.at),
    ...unseenSince(spans, note.at),
    key: noteKey(note),
    kind: 'etcd',
    gravity: 'calm',
    nodes: entryNodes(note.machine),
    text: 'became the etcd leader',
    log: { id: 'etcd', at: note.at, isBeforeBoot: false },
    series: {
      name: 'leader',
      withinMs: recoveryMs,
      text: (count) => `the etcd leader changed ${count} times`,
    },
  }));

const createTimelineContext = ({ notes, changes, now }: TimelineInput): TimelineContext => ({
  now,
  changes,
  spans: watchedSpans(filterNotesByKind(notes, 'watch')),
});

/** Maps each address to the boots that followed an unexpected stop or a Talos failure, oldest first. */
export function unexpectedBoots(input: TimelineInput): ReadonlyMap<string, readonly KnownBoot[]> {
  const context = createTimelineContext(input);
  const { of } = notesByMachine(input.notes, input.nodes);
  const findBoots = (node: NodeRecord): readonly KnownBoot[] =>
    findAbsences({ machine: notedMachine(node), notes: of(node) }, context).flatMap((one) =>
      one.boot?.cause === 'failed' || (one.boot?.cause === 'unexpected' && !isPlanned(one)) ? [one.boot] : [],
    );
  return new Map(input.nodes.map((node) => [node.address, findBoots(node)]));
}

/** Returns one entry for each incident or change of the last 30 days, oldest first. */
export function timelineEntries(input: TimelineInput): readonly TimelineEntry[] {
  const { notes, nodes, changes, now } = input;
  const context = createTimelineContext(input);
  const machines = notesByMachine(notes, nodes).all;
  const absences = machines.flatMap((machine) => findAbsences(machine, context));
  const ofAll = (what: Lesser) => machines.flatMap((machine) => spellDrafts(what, machine, context));
  const ofCluster = (what: Lesser) => spellDrafts(what, { machine: null, notes }, context);
  const isOwnPart = (part: EntryDraft, whole: EntryDraft) =>
    isOnIncidentNode(part, whole) && isDuring(part, whole, now);
  // A configuration change keeps its own entry, because the entry for its reboot does not mention it.
  const covered = new Set(absences.flatMap(({ ours }) => ours).filter(({ kind }) => kind !== 'configure'));
  const commands = commandDrafts(
    changes.filter((one) => !covered.has(one)),
    machines.map(({ machine }) => machine),
  );

  const away = absences.flatMap((one) => absenceDraft(one, context) ?? []).sort((a, b) => a.at - b.at);
  const [withOwn, unexplained] = absorb(
    away,
    [...ofAll('service'), ...ofAll('member'), ...ofAll('problem')],
    // Problems that a boot explains are never noted, so one that starts after the absence is a new incident.
    (part, whole) =>
      isOwnPart(part, whole) &&
      !isLaterFailure(part, whole, now) &&
      (part.kind !== 'problem' || part.at <= getEntryEnd(whole, now)),
  );
  const [ordered, left] = absorb(commands, unexplained, isOwnPart);
  const [services, members] = absorb(
    left.filter(({ kind }) => kind === 'service'),
    left.filter(({ kind }) => kind === 'etcd'),
    isOwnPart,
  );
  const [quorums, lone] = absorb(ofCluster('quorum'), members, (part, whole) => isDuring(part, whole, now));
  const [incidents, others] = absorb(
    [...withOwn, ...quorums],
    [...leaderDrafts(notes, context), ...ofCluster('unreachable')],
    (part, whole) => (part.kind === 'outage' ? explainsSilence(part, whole, now) : isAtIncidentEdge(part, whole, now)),
  );

  return joinSeries([
    ...joinBootLoops(incidents),
    ...others,
    ...ordered,
    ...services,
    ...left.filter(({ kind }) => kind === 'problem'),
    ...ofCluster('problem'),
    ...lone,
    ...machines.flatMap((machine) => machineDrafts(machine, context)),
    ...memberDrafts(notes, context),
    ...unwatchedEntries(context),
  ]).filter((entry) => now - getEntryEnd(entry, now) < timelineMs);
}
