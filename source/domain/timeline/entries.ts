import { minuteMs } from '../base/duration.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { isHealthTimeout } from '../cluster/status/flaps.ts';
import { notReadyFindingKeys } from '../cluster/status/planned-outage.ts';
import { draftAbsenceEntry, mergeBootLoopEntries } from './absence-entries.ts';
import { findAbsences, isPlannedAbsence } from './absences.ts';
import { draftCommandEntries, draftMachineEntries, draftMemberEntries, findLeaderChanges } from './change-entries.ts';
import { createInstantEntry, type EntryDraft, mergeDraftSeries, type TimelineContext, toEntryNodes } from './drafts.ts';
import {
  foldIntoEntries,
  foldIntoSoleControlPlaneAbsences,
  getEntryEnd,
  isDuringEntry,
  isNearStartOrEnd,
  isOnEntryNode,
  isOutageExplainedBy,
  isSeparateServiceFailure,
  recoveryGraceMs,
} from './fold-entries.ts';
import type { KnownBoot } from './known-boots.ts';
import {
  filterByKind,
  getMachineKey,
  getNoteKey,
  groupByMachine,
  type MachineNotes,
  type MachineSnapshot,
  maxTimelineAgeMs,
  type NoteOfKind,
  type TimelineNote,
  toMachineSnapshot,
} from './notes.ts';
import { maxWatchGapMs } from './observe.ts';
import {
  findEarliestPossibleStart,
  formatDurationSuffix,
  formatRoundedDuration,
  getPeriodTimes,
  type MergedPeriod,
  mergePeriods,
  mergeWatchedSpans,
} from './periods.ts';
import type { TimelineEntry } from './types.ts';
import { draftUpgradeResults, toVersionChange } from './upgrades.ts';

export interface TimelineInput {
  readonly notes: readonly TimelineNote[];
  readonly nodes: readonly NodeRecord[];
  /** The changes are sorted oldest first, and have been through `mapChangesToNodes`. */
  readonly changes: readonly PastChange[];
  /** The time of the last observation. */
  readonly now: number;
}

/** Problems shorter than this are ignored, e.g. an etcd election or a member that lags briefly. */
const minProblemDurationMs = 15_000;

const entryTemplateByKind = {
  service: { kind: 'service', severity: 'warning', log: null },
  problem: { kind: 'problem', severity: 'warning', log: 'kubelet' },
  app: { kind: 'problem', severity: 'bad', log: 'kubelet' },
  member: { kind: 'etcd', severity: 'warning', log: 'etcd', text: 'etcd member unhealthy' },
  quorum: { kind: 'etcd', severity: 'bad', log: null, text: 'etcd had no quorum' },
  unreachable: { kind: 'outage', severity: 'warning', log: null, text: 'cluster unreachable from here' },
} as const;

type ProblemPeriodKind = keyof typeof entryTemplateByKind;

/** A busy machine misses health checks although nothing has stopped. Its status then names them as a condition. */
const isBriefTimeout = ({ subject, reason, at, until }: NoteOfKind<'spell'>): boolean =>
  (isHealthTimeout(reason) || subject === 'condition:services') && until - at < minuteMs;

function namePeriod(what: ProblemPeriodKind, { subject, reason }: MergedPeriod): string {
  if (what === 'problem') return reason;
  if (what === 'app') return `${subject} down`;
  return `${subject} ${isHealthTimeout(reason) ? 'health check timed out' : 'failed'}`;
}

function draftPeriodEntry(
  what: ProblemPeriodKind,
  period: MergedPeriod,
  machine: MachineSnapshot | null,
  { spans, now }: TimelineContext,
): EntryDraft {
  const { details, ...times } = getPeriodTimes(period, spans, now);
  const template = entryTemplateByKind[what];
  const name = 'text' in template ? template.text : namePeriod(what, period);
  const lacksQuorumNow = what === 'quorum' && times.isOngoing;
  const isCounted = period.times > 1 && (what === 'service' || !times.isOngoing);
  const suffix = isCounted ? ` ${period.times} times` : formatDurationSuffix(period, now);
  const text = `${lacksQuorumNow ? 'etcd has no quorum' : name}${suffix}`;
  const isCovered = suffix === '' && !lacksQuorumNow;
  return {
    ...times,
    key: `${what} ${getMachineKey(machine)} ${period.subject} ${period.at}`,
    kind: template.kind,
    needsControlPlane: what === 'quorum' || (what === 'problem' && notReadyFindingKeys.includes(period.subject)),
    severity: template.severity,
    nodes: toEntryNodes(machine),
    text,
    details: [...(period.reason === '' || period.reason === name ? [] : [period.reason]), ...details],
    ...(machine && {
      log: { id: template.log ?? period.subject, at: period.at, isBeforeBoot: false },
      series: { name: `${name} ${times.isOngoing}`, withinMs: minuteMs, text: () => name, isCovered },
    }),
  };
}

/** Matches the last event of a service that has started but has not passed a health check yet. */
const serviceStartPattern = /^Started task |started with PID|^Service started as goroutine/;

/** A service counts as unhealthy from its start until a check passes, which takes up to a minute. */
const isServiceStarting = ({ what, reason, at, until }: NoteOfKind<'spell'>): boolean =>
  what === 'service' && until - at < minuteMs && serviceStartPattern.test(reason);

function draftPeriodEntries(
  what: ProblemPeriodKind,
  { machine, notes }: { machine: MachineSnapshot | null; notes: MachineNotes['notes'] },
  context: TimelineContext,
) {
  const periods = filterByKind(notes, 'spell').filter(
    (period) =>
      period.what === what &&
      !isServiceStarting(period) &&
      !isBriefTimeout(period) &&
      (machine !== null || period.machine === null),
  );
  const boots = filterByKind(notes, 'boot').map(({ at }) => at);
  // A member is down during every reboot, and each reboot's entry takes its own period as a detail.
  const findNearestBoot = (at: number) => boots.toSorted((a, b) => Math.abs(a - at) - Math.abs(b - at))[0];
  const groups = Map.groupBy(periods, ({ subject, until }) => (what === 'member' ? findNearestBoot(until) : subject));
  return [...groups.values()]
    .flatMap((same) => mergePeriods(same, recoveryGraceMs, context.spans, boots))
    .filter(
      ({ at, until, pausedMs, sawStart }) =>
        what === 'service' || until - at - pausedMs >= minProblemDurationMs || (!sawStart && until >= context.now),
    )
    .map((period) => draftPeriodEntry(what, period, machine, context));
}

function draftUnwatchedEntries({ spans, now }: TimelineContext): readonly EntryDraft[] {
  return spans.flatMap(({ until }, index): EntryDraft[] => {
    const next = spans[index + 1]?.at ?? null;
    if ((next ?? now) - until <= maxWatchGapMs) return [];
    return [
      {
        key: `unwatched ${until}`,
        kind: 'unwatched',
        severity: 'calm',
        at: until,
        endedAt: next,
        isOngoing: next === null,
        nodes: [],
        text: next === null ? 'not watched since then' : `not watched for ${formatRoundedDuration(next - until)}`,
        details: [
          'For this time, the timeline has only what the machines remember. An outage without a reboot leaves no trace.',
        ],
      },
    ];
  });
}

const draftLeaderEntries = (notes: readonly TimelineNote[], { spans }: TimelineContext): readonly EntryDraft[] =>
  findLeaderChanges(notes).map((note) => ({
    ...createInstantEntry(note.at),
    ...findEarliestPossibleStart(spans, note.at),
    key: getNoteKey(note),
    kind: 'etcd',
    severity: 'calm',
    nodes: toEntryNodes(note.machine),
    text: 'became the etcd leader',
    log: { id: 'etcd', at: note.at, isBeforeBoot: false },
    series: {
      name: 'leader',
      withinMs: recoveryGraceMs,
      text: (count) => `the etcd leader changed ${count} times`,
    },
  }));

export const createTimelineContext = ({ notes, changes, now }: TimelineInput): TimelineContext => ({
  now,
  changes,
  spans: mergeWatchedSpans(filterByKind(notes, 'watch')),
});

/** Maps each address to the boots that followed an unexpected stop or a Talos failure, oldest first. */
export function findUnexpectedBoots(input: TimelineInput): ReadonlyMap<string, readonly KnownBoot[]> {
  const context = createTimelineContext(input);
  const { of } = groupByMachine(input.notes, input.nodes);
  const findBoots = (node: NodeRecord): readonly KnownBoot[] =>
    findAbsences({ machine: toMachineSnapshot(node), notes: of(node) }, context).flatMap((absence) =>
      absence.boot?.cause === 'failed' || (absence.boot?.cause === 'unexpected' && !isPlannedAbsence(absence))
        ? [absence.boot]
        : [],
    );
  return new Map(input.nodes.map((node) => [node.address, findBoots(node)]));
}

/** Returns one entry for each fault or change of the last 30 days, oldest first. */
export function buildTimelineEntries(input: TimelineInput): readonly TimelineEntry[] {
  const { notes, nodes, changes, now } = input;
  const context = createTimelineContext(input);
  const machines = groupByMachine(notes, nodes).all;
  const absences = machines.flatMap((machine) => findAbsences(machine, context));
  const draftForMachines = (what: ProblemPeriodKind) =>
    machines.flatMap((machine) => draftPeriodEntries(what, machine, context));
  const draftForCluster = (what: ProblemPeriodKind) => draftPeriodEntries(what, { machine: null, notes }, context);
  const isOwnPart = (part: EntryDraft, parent: EntryDraft) =>
    isOnEntryNode(part, parent) && isDuringEntry(part, parent, now);
  // A configuration change keeps its own entry, because the entry for its reboot does not mention it.
  const covered = new Set(absences.flatMap(({ ours }) => ours).filter(({ kind }) => kind !== 'configure'));
  const commands = draftCommandEntries(
    changes.filter((change) => !covered.has(change)),
    machines.map(({ machine }) => machine),
  );

  const away = absences.flatMap((absence) => draftAbsenceEntry(absence, context) ?? []).sort((a, b) => a.at - b.at);
  const [withEffects, rest] = foldIntoSoleControlPlaneAbsences(
    away,
    [...draftForMachines('problem'), ...draftForCluster('quorum')],
    nodes,
    now,
  );
  const [withOwn, unexplained] = foldIntoEntries(
    withEffects,
    [
      ...draftForMachines('service'),
      ...draftForMachines('member'),
      ...rest.filter(({ kind }) => kind === 'problem'),
      ...draftForMachines('app'),
    ],
    // A problem that starts after the machine is back is an entry of its own, as problems caused by a boot are never noted.
    (part, parent) =>
      isOwnPart(part, parent) &&
      !isSeparateServiceFailure(part, parent, now) &&
      (part.kind !== 'problem' || part.at <= getEntryEnd(parent, now)),
  );
  const [ordered, left] = foldIntoEntries(commands, unexplained, isOwnPart);
  const [services, members] = foldIntoEntries(
    left.filter(({ kind }) => kind === 'service'),
    left.filter(({ kind }) => kind === 'etcd'),
    isOwnPart,
  );
  const [quorums, lone] = foldIntoEntries(
    rest.filter(({ kind }) => kind === 'etcd'),
    members,
    (part, parent) => isDuringEntry(part, parent, now),
  );
  const [parents, others] = foldIntoEntries(
    [...withOwn, ...quorums],
    [...draftLeaderEntries(notes, context), ...draftForCluster('unreachable')],
    (part, parent) =>
      part.kind === 'outage' ? isOutageExplainedBy(part, parent, now) : isNearStartOrEnd(part, parent, now),
  );

  return mergeDraftSeries([
    ...mergeBootLoopEntries(parents),
    ...others,
    ...ordered,
    ...services,
    ...left.filter(({ kind }) => kind === 'problem'),
    ...draftForCluster('problem'),
    ...draftForCluster('app'),
    ...lone,
    ...machines.flatMap((machine) => draftMachineEntries(machine, context)),
    ...draftMemberEntries(notes, context),
    ...draftUpgradeResults(
      notes,
      absences.flatMap((absence) => toVersionChange(absence) ?? []),
    ),
    ...draftUnwatchedEntries(context),
  ]).filter((entry) => now - getEntryEnd(entry, now) < maxTimelineAgeMs);
}
