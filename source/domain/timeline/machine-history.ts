import { getLastList } from '../base/loaded.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { hasServiceFailed } from '../cluster/nodes/service-state.ts';
import { formatLastEvent } from '../cluster/status/health.ts';
import { duplicateKillWindowMs } from './change-entries.ts';
import { filterByKind, maxTimelineAgeMs, type NoteOfKind, type TimelineNote } from './notes.ts';
import type { MemoryKill, PastBoot } from './types.ts';

/** Describes a machine whose own records are being read for the timeline. */
export interface MachineHistoryContext {
  readonly node: NodeRecord;
  readonly boot: NoteOfKind<'boot'>;
  readonly notes: readonly TimelineNote[];
  readonly now: number;
}

/** For this long after a boot, a machine is still reading its configuration and starting its services. */
const startupDurationMs = 120_000;

/** Boots and kills per log are limited, so that a boot loop or a crash loop cannot fill the timeline's store. */
const maxRecordsPerLog = 200;

const toLocalClock = ({ node }: MachineHistoryContext, at: number): number => at - node.clockDifferenceMs;

export function createLogNote(context: MachineHistoryContext, boots: readonly PastBoot[]): NoteOfKind<'log'> {
  const { boot, now } = context;
  const toLocal = (at: number | null) => (at === null ? null : toLocalClock(context, at));
  const recent = boots
    .map(({ startedAt, previousEndedAt, cause, detail, hardware, loggedVersion }) => ({
      startedAt: toLocal(startedAt),
      previousEndedAt: toLocal(previousEndedAt),
      cause,
      detail,
      hardware,
      ...(loggedVersion && { loggedVersion }),
    }))
    .filter(({ startedAt }, index) => index === boots.length - 1 || now - (startedAt ?? 0) < maxTimelineAgeMs);
  return {
    kind: 'log',
    machine: boot.machine,
    at: now,
    marker: boot.marker,
    boots: recent.slice(-maxRecordsPerLog),
  };
}

/** Returns notes for the kills that are not recorded yet. Pod names are not filled in. */
export function findNewMemoryKills(
  context: MachineHistoryContext,
  kills: readonly MemoryKill[],
): readonly NoteOfKind<'kill'>[] {
  const noted = filterByKind(context.notes, 'kill');
  const machine = context.boot.machine;
  return kills
    .slice(-maxRecordsPerLog)
    .map(
      ({ at, podUid, process }) =>
        ({ kind: 'kill', machine, at: toLocalClock(context, at), podUid, process, pod: null }) as const,
    )
    .filter(({ at }) => context.now - at < maxTimelineAgeMs)
    .filter(
      ({ at, podUid }) =>
        !noted.some((note) => Math.abs(note.at - at) <= duplicateKillWindowMs && note.podUid === podUid),
    );
}

/**
 * Returns NAMESPACE/NAME, or null if the pod is gone.
 * @param directories - the entries of /var/log/pods, which the kubelet names NAMESPACE_NAME_UID
 */
export function findPodNameByUid(directories: readonly string[], uid: string | null): string | null {
  const [namespace, name] =
    directories.map((directory) => directory.split('_')).find((parts) => uid !== null && parts[2] === uid) ?? [];
  return namespace === undefined ? null : `${namespace}/${name}`;
}

/** @param changedAt - when the machine config was last changed, by the machine's clock */
export function findNewConfigChange(context: MachineHistoryContext, changedAt: number | null): readonly TimelineNote[] {
  if (changedAt === null) return [];
  const { boot, notes, now } = context;
  const at = toLocalClock(context, changedAt);
  const isOld = at - boot.at < startupDurationMs || now - at > maxTimelineAgeMs;
  const isNoted = filterByKind(notes, 'configured').some((note) => Math.abs(note.at - at) < 60_000);
  return isOld || isNoted ? [] : [{ kind: 'configured', machine: boot.machine, at }];
}

/** Returns the services whose state changed both after startup and after `since`. */
export const listChangedServices = ({ node, boot }: MachineHistoryContext, since: number): readonly string[] =>
  getLastList(node.facts.services)
    .filter(({ changedAt }) => changedAt !== null && changedAt > Math.max(since, boot.at + startupDurationMs))
    .map(({ id }) => id);

export interface PastServiceEvent {
  readonly state: string;
  readonly message: string;
  readonly at: number | null;
}

/** Returns the failures that have ended and are not noted yet. `events` must be sorted newest first. */
export function findPastServiceFailures(
  { boot, notes }: MachineHistoryContext,
  id: string,
  events: readonly PastServiceEvent[],
): readonly TimelineNote[] {
  const noted = filterByKind(notes, 'spell').filter(({ what, subject }) => what === 'service' && subject === id);
  const periods: NoteOfKind<'spell'>[] = [];
  let failed: { readonly at: number; readonly reason: string } | null = null;
  for (const event of events.toReversed()) {
    if (event.at === null) continue;
    if (hasServiceFailed(event)) failed ??= { at: event.at, reason: formatLastEvent(event) };
    else if (failed && event.state === 'Running') {
      const observed = { sawStart: true, sawEnd: true, until: event.at };
      periods.push({ kind: 'spell', machine: boot.machine, what: 'service', subject: id, ...failed, ...observed });
      failed = null;
    }
  }
  // If a failure was still open when the live view closed, it is taken to end with the next passed health check.
  for (const open of noted.filter(({ sawEnd, until }) => !sawEnd && until >= boot.at)) {
    const end = events.findLast(({ message, at }) => message === 'Health check successful' && (at ?? 0) > open.until);
    if (end?.at) periods.push({ ...open, at: open.until, until: end.at, sawStart: false, sawEnd: true });
  }
  // The times of events are only accurate to a few seconds.
  const isNoted = ({ at, until }: NoteOfKind<'spell'>) =>
    noted.some((note) => note.sawEnd && note.at - 5000 <= at && until <= note.until + 5000);
  return periods.filter((period) => !isNoted(period));
}
