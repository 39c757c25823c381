import { minuteMs } from '../base/duration.ts';
import type { PastChange } from '../cluster/history/history.ts';
import type { TimelineContext } from './drafts.ts';
import { type KnownBoot, listKnownBoots } from './known-boots.ts';
import { filterByKind, type MachineNotes, type MachineSnapshot, type NoteOfKind } from './notes.ts';
import { type MergedPeriod, mergePeriods } from './periods.ts';

/** Describes one occasion on which a machine was down. It has a boot, an observed period, or both. */
export interface MachineAbsence {
  readonly machine: MachineSnapshot;
  /** This boot ended the absence. It is null if the machine did not reboot or is still down. */
  readonly boot: KnownBoot | null;
  /** The downtime as a live view observed it. */
  readonly downtime: MergedPeriod | null;
  /** These commands of talos-tui caused the absence. The oldest comes first. */
  readonly ours: readonly PastChange[];
  /** The Talos version that the machine ran before, or null if it is unknown. */
  readonly from: string | null;
  /** The controller that reported this boot as its upgrade. */
  readonly upgrader: string | null;
  /** True if no earlier boot is known. */
  readonly isFirst: boolean;
}

/** A live view may take this long to notice that a machine has gone down or come back. */
export const maxDetectionDelayMs = 90_000;

export const isDisruptiveChange = ({ restarts, kind }: PastChange): boolean =>
  restarts || kind === 'shutdown' || kind === 'reset';

/**
 * Finds the commands that caused the downtime.
 * @param since - the time of the previous boot; earlier commands had taken effect by then
 */
function findCausingChanges(
  { boot, downtime: period }: Pick<MachineAbsence, 'boot' | 'downtime'>,
  changes: readonly PastChange[],
  since: number,
): readonly PastChange[] {
  const at = period?.at ?? boot?.at ?? 0;
  const until = boot?.at ?? period?.until ?? 0;
  const recent = changes.filter((change) => change.at > since && change.at < until && change.end !== 'failed');
  const isCause = (change: PastChange): boolean => {
    if (!isDisruptiveChange(change) || change.at > at + (period?.sawStart ? minuteMs / 2 : 0)) return false;
    if (!change.restarts) return !period?.sawStart || at - change.at < 30 * minuteMs;
    return at < (change.endedAt === null ? change.at + 30 * minuteMs : change.endedAt + 10 * minuteMs);
  };
  // An upgrade may be installed long before the reboot that activates it.
  return recent.some(isCause) ? recent.filter((change) => isCause(change) || change.kind === 'upgrade') : [];
}

export const getBootedVersion = ({ version, loggedVersion, cause, detail }: KnownBoot): string | null =>
  version ?? loggedVersion ?? (cause === 'upgrade' ? detail : null);

/** A boot's time moves once the machine's log has been read. */
const sameBootMs = 15 * minuteMs;

const findUpgrader = (notes: MachineNotes['notes'], boot: KnownBoot): string | null =>
  filterByKind(notes, 'upgraded').find(
    ({ at, version }) => version === getBootedVersion(boot) && Math.abs(at - boot.at) < sameBootMs,
  )?.program ?? null;

/**
 * Silence is noticed late, often after the next kernel has started. If the machine's last response said that it was
 * going down, the silence is part of that shutdown.
 */
function findAbsenceStart(period: NoteOfKind<'spell'>, away: readonly NoteOfKind<'spell'>[]): number {
  if (period.what !== 'silent') return period.at;
  const shutdown = away.findLast(({ what, at, until }) => what === 'leaving' && at <= period.at && period.at <= until);
  return shutdown?.at ?? period.at - minuteMs / 2;
}

/** Finds each time that the machine was down. Those that ended with a boot are listed first. */
export function findAbsences(
  { machine, notes }: MachineNotes,
  { spans, changes }: TimelineContext,
): readonly MachineAbsence[] {
  const boots = listKnownBoots(notes);
  const own = changes.filter(({ node }) => node === machine.address);
  const away = filterByKind(notes, 'spell').filter(({ what }) => what === 'silent' || what === 'leaving');
  const times = boots.map(({ at }) => at);
  // Periods on opposite sides of a boot are separate absences, however close they are.
  const byBoot = Map.groupBy(away, (period) => {
    const startedAt = findAbsenceStart(period, away);
    return times.findLast((boot) => boot < startedAt);
  });
  const unmatched = new Set([...byBoot.values()].flatMap((some) => mergePeriods(some, minuteMs, spans)));
  const absences: MachineAbsence[] = [];
  let from: string | null = null;
  for (const [index, boot] of boots.entries()) {
    const endsWith = ({ at, until, sawEnd }: MergedPeriod): boolean => {
      // Downtime that was noticed just after a boot belongs to that boot only if it ended before the next boot.
      if (at > boot.at) return at <= boot.at + maxDetectionDelayMs && sawEnd && (times[index + 1] ?? Infinity) > until;
      if (boot.at <= until + maxDetectionDelayMs) return !sawEnd || until >= boot.at - minuteMs / 2;
      // The downtime does not belong to this boot if the machine's log shows that it was still running afterwards.
      const keptRunning = (boot.previousEndedAt ?? 0) > until;
      return (
        !sawEnd && !keptRunning && !spans.some((span) => span.at > until && span.at < boot.at - maxDetectionDelayMs)
      );
    };
    const period = [...unmatched].find(endsWith) ?? null;
    if (period) unmatched.delete(period);
    const ours = findCausingChanges({ boot, downtime: period }, own, times[index - 1] ?? 0);
    absences.push({
      machine,
      boot,
      downtime: period,
      ours,
      from,
      upgrader: findUpgrader(notes, boot),
      isFirst: index === 0 && boot.previousEndedAt === null,
    });
    from = getBootedVersion(boot) ?? (boot.cause === 'upgrade' ? null : from);
  }
  for (const period of unmatched) {
    const before = boots.findLast(({ at }) => at < period.at);
    const ours = findCausingChanges({ boot: null, downtime: period }, own, before?.at ?? 0);
    absences.push({
      machine,
      boot: null,
      downtime: period,
      ours,
      from: before?.version ?? null,
      upgrader: null,
      isFirst: false,
    });
  }
  return absences;
}

/** Returns the stage in which the machine was observed going down, or null if it was not observed. */
export const getShutdownStage = ({ downtime: period }: MachineAbsence): string | null =>
  period?.parts.find(({ what }) => what === 'leaving')?.subject ?? null;

/** Our own commands and observations take precedence over the kernel log, whose shutdown lines may have been lost. */
export const isPlannedAbsence = (absence: MachineAbsence): boolean =>
  absence.ours.length > 0 ||
  absence.upgrader !== null ||
  getShutdownStage(absence) !== null ||
  !['unexpected', 'unknown'].includes(absence.boot?.cause ?? 'unknown');
