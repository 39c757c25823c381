import { minuteMs } from '../base/duration.ts';
import { formatAuthor } from '../cluster/history/colleagues.ts';
import { maxPlannedRebootMs } from '../cluster/status/planned-outage.ts';
import { getShutdownStage, isPlannedAbsence, type MachineAbsence } from './absences.ts';
import { type EntryDraft, mergeDraftSeries, type TimelineContext, toEntryNodes } from './drafts.ts';
import type { KnownBoot } from './known-boots.ts';
import { getMachineKey } from './notes.ts';
import {
  formatDurationSuffix,
  formatRoundedDuration,
  getPeriodTimes,
  isPeriodOngoing,
  type MergedPeriod,
} from './periods.ts';

export const captureKernelLogHint =
  'To see the cause next time, send the kernel log to another machine (KmsgLogConfig) or attach a serial console.';

type EntryDescription = Pick<EntryDraft, 'kind' | 'severity' | 'text' | 'details' | 'series'>;

const operationByStage: Readonly<Record<string, string>> = {
  'shutting down': 'shutdown',
  resetting: 'reset',
  upgrading: 'upgrade',
};

const completedOperationLabels: Readonly<Record<string, string>> = {
  shutdown: 'shut down',
  reset: 'reset',
  rollback: 'Talos rolled back',
  upgrade: 'Talos upgraded',
  install: 'installed',
};

export const describeCompletedOperation = (operation: string): string =>
  completedOperationLabels[operation] ?? 'rebooted';

function getAbsenceOperation(absence: MachineAbsence): string {
  const { ours, boot } = absence;
  // A rollback undoes an upgrade before it, whose boot may have gone unseen.
  if (ours.at(-1)?.kind === 'rollback') return 'rollback';
  if (boot?.cause === 'upgrade' || absence.upgrader !== null || ours.some(({ kind }) => kind === 'upgrade'))
    return 'upgrade';
  const logged = boot?.cause === 'requested' ? boot.detail : null;
  return ours.at(-1)?.kind ?? logged ?? operationByStage[getShutdownStage(absence) ?? ''] ?? 'reboot';
}

function describeInitiator({ ours, boot, upgrader }: MachineAbsence): string {
  const last = ours.at(-1);
  if (last) return formatAuthor(last);
  if (upgrader !== null) return `, by ${upgrader}`;
  if (boot?.cause !== 'requested') return '';
  return boot.detail === 'Ctrl+Alt+Del' ? ' with Ctrl+Alt+Del' : ' through the Talos API';
}

const describeRoutineEvent = (
  kind: EntryDescription['kind'],
  text: string,
  details: readonly string[] = [],
): EntryDescription => ({
  kind,
  severity: 'calm',
  text,
  details,
  series: { name: text, withinMs: 30 * minuteMs },
});

export const failedBootHint = 'Check its kernel log from before this boot for the task that failed.';

/** The versions that the last upgrade or rollback was to leave and to boot. Where talos-tui did not log them, the boots tell. */
function getIntendedVersions({ ours, from }: MachineAbsence, boot: KnownBoot) {
  const step = ours.findLast((change) => change.kind === 'upgrade' || change.kind === 'rollback');
  // The boot's cause may be an upgrade that the rollback has undone.
  const logged = boot.cause === 'upgrade' && step?.kind !== 'rollback' ? boot.detail : null;
  return { kind: step?.kind ?? 'upgrade', from: step?.fromVersion ?? from, target: step?.version ?? logged };
}

function describePlannedBoot(absence: MachineAbsence, boot: KnownBoot, down: readonly string[]): EntryDescription {
  if (boot.cause === 'failed') {
    const text = `Talos rebooted itself: ${boot.detail}`;
    return { kind: 'outage', severity: 'bad', text, details: [...down, failedBootHint] };
  }
  const operation = getAbsenceOperation(absence);
  const by = describeInitiator(absence);
  const { kind, from, target } = getIntendedVersions(absence, boot);
  if (target !== null && boot.version !== null && boot.version !== target && boot.version === from) {
    return {
      kind: 'upgrade',
      severity: 'warning',
      text: `came back with ${from} after its ${kind} to ${target}`,
      details: down,
    };
  }
  const to = boot.version ?? boot.loggedVersion ?? target;
  if (from !== null && to !== null && from !== to)
    return describeRoutineEvent('upgrade', `Talos ${from} → ${to}${by}`, down);
  if (operation === 'upgrade')
    return describeRoutineEvent('upgrade', `Talos upgraded${to === null ? '' : ` to ${to}`}${by}`, down);
  if (boot.cause === 'power-button' && absence.ours.length === 0) {
    return describeRoutineEvent('boot', 'shut down with the power button', [
      ...down,
      'The host of a virtual machine sends the same signal.',
    ]);
  }
  return describeRoutineEvent('boot', `${describeCompletedOperation(operation)}${by}`, down);
}

/** The reset reason is marked as possibly older, because an orderly reboot may leave the previous reason in place. */
const hardwareResetLines = ({ hardware }: KnownBoot): readonly string[] =>
  hardware === null ? [] : [`Last hardware reset, which may be older: ${hardware}.`];

const simultaneousStopSeries: NonNullable<EntryDescription['series']> = {
  name: 'stopped',
  withinMs: minuteMs,
  // The text says "unexpectedly" only if that is known of every stop, as a reboot without a reason may have been
  // planned.
  text: (count, all) =>
    `${count} machines ${all.every(({ severity }) => severity === 'bad') ? 'stopped unexpectedly' : 'rebooted'} within a minute`,
  advice: 'Check what they share: the power supply, the UPS, or the host of virtual machines.',
};

function describeUnexpectedStop({ hardware, detail }: KnownBoot, down: string | null): EntryDescription {
  const reasons = [detail, hardware].filter((reason) => reason !== null);
  const unknown = 'The cause is unknown: a power loss, a freeze, a panic and a watchdog all look like this.';
  return {
    kind: 'outage',
    severity: 'bad',
    text: `${down ?? 'stopped unexpectedly'}: ${['no clean shutdown', ...reasons].join(', ')}`,
    details: reasons.length === 0 ? [unknown, captureKernelLogHint] : [],
    series: simultaneousStopSeries,
  };
}

/** @param down - the downtime as text, e.g. "down for 4 min", or null if it is unknown */
function describeUnplannedBoot(
  { from, isFirst, downtime: period }: MachineAbsence,
  boot: KnownBoot,
  down: string | null,
): EntryDescription {
  const versions =
    from !== null && boot.version !== null && from !== boot.version ? `Talos ${from} → ${boot.version}` : null;
  if (boot.cause === 'unexpected') {
    const description = describeUnexpectedStop(boot, down);
    return versions === null ? description : { ...description, details: [versions, ...description.details] };
  }
  if (versions !== null) return describeRoutineEvent('upgrade', versions, down === null ? [] : [`It was ${down}.`]);
  if (isFirst && period === null)
    return describeRoutineEvent('boot', 'started', [
      'Nothing is known of an earlier boot.',
      ...hardwareResetLines(boot),
    ]);
  const logStatus = boot.isLogged ? 'has no lines from before this boot' : 'from before this boot has not been read';
  return {
    kind: 'outage',
    severity: 'warning',
    text: `rebooted${down === null ? '' : `, ${down}`}: reason unknown`,
    details: [`Its kernel log ${logStatus}.`, ...hardwareResetLines(boot), captureKernelLogHint],
    series: simultaneousStopSeries,
  };
}

function draftAbsenceWithBoot(absence: MachineAbsence, boot: KnownBoot, { now, spans }: TimelineContext) {
  const { downtime: period } = absence;
  const log = { id: 'kernel', at: boot.at, isBeforeBoot: !absence.isFirst || period !== null };
  const planned = isPlannedAbsence(absence);
  if (period) {
    const isBack = period.sawEnd || period.until > boot.at;
    const whole = isBack ? period : { ...period, until: boot.at, sawEnd: true };
    const { details, ...times } = getPeriodTimes(whole, spans, now);
    const down = `down${formatDurationSuffix(whole, now)}`;
    const description = planned
      ? describePlannedBoot(absence, boot, [`It was ${down}.`])
      : describeUnplannedBoot(absence, boot, down);
    return { ...times, ...description, log, details: [...description.details, ...details] };
  }
  const { previousEndedAt: last, at } = boot;
  const moment = { at, endedAt: null, isOngoing: false, log };
  if (last === null || last >= at) {
    return {
      ...moment,
      ...(planned ? describePlannedBoot(absence, boot, []) : describeUnplannedBoot(absence, boot, null)),
    };
  }
  if (boot.cause !== 'unexpected' && boot.cause !== 'unknown') {
    return {
      ...moment,
      at: last,
      endedAt: at,
      ...describePlannedBoot(absence, boot, [`It was down for about ${formatRoundedDuration(at - last)}.`]),
    };
  }
  if (planned) return { ...moment, ...describePlannedBoot(absence, boot, []) };
  // A quiet kernel logs nothing for hours, so its last line gives only the earliest possible stop time.
  const down = at - last < 60 * minuteMs ? `down for up to ${formatRoundedDuration(at - last)}` : null;
  return { ...moment, notBefore: last, ...describeUnplannedBoot(absence, boot, down) };
}

/** Returns null if the machine has been down for longer than a planned reboot takes. */
function describePlannedAbsence(
  absence: MachineAbsence,
  period: MergedPeriod,
  now: number,
  details: readonly string[],
): EntryDescription | null {
  const operation = getAbsenceOperation(absence);
  const by = describeInitiator(absence);
  if (operation === 'shutdown' || operation === 'reset')
    return describeRoutineEvent('boot', `${describeCompletedOperation(operation)}${by}`, details);
  if (period.until - period.at > maxPlannedRebootMs) return null;
  const [kind, lasting] =
    operation === 'upgrade' ? (['upgrade', 'upgrading'] as const) : (['boot', 'rebooting'] as const);
  return describeRoutineEvent(kind, `${isPeriodOngoing(period, now) ? lasting : `${operation} started`}${by}`, details);
}

function draftAbsenceWithoutBoot(absence: MachineAbsence, period: MergedPeriod, { now, spans }: TimelineContext) {
  const { details, ...times } = getPeriodTimes(period, spans, now);
  const planned = isPlannedAbsence(absence) ? describePlannedAbsence(absence, period, now, details) : null;
  if (planned) return { ...times, ...planned };
  const silence = period.parts.find(({ what }) => what === 'silent');
  const after = isPlannedAbsence(absence) ? ` after its ${getAbsenceOperation(absence)} began` : '';
  const again = period.times > 1 && after === '' ? `, ${period.times} times` : '';
  const what = silence ? 'not responding' : 'not back';
  const description: EntryDescription = {
    kind: 'outage',
    severity: 'bad',
    text: `${what}${formatDurationSuffix(period, now)}${after}${again}`,
    details: [
      ...(silence?.reason ? [silence.reason] : []),
      ...(period.sawEnd ? ['It came back without a reboot.'] : []),
      ...details,
    ],
  };
  const series = {
    name: `silent ${times.isOngoing} ${period.sawStart}`,
    withinMs: minuteMs,
    text: (count: number) =>
      `${count} machines ${period.sawStart ? 'stopped responding within a minute' : 'not responding'}`,
    advice: 'Check what they share: the network, the power supply, or the host of virtual machines.',
  };
  return { ...times, ...description, series, log: { id: 'kernel', at: period.at, isBeforeBoot: false } };
}

export function draftAbsenceEntry(absence: MachineAbsence, context: TimelineContext): EntryDraft | null {
  const { machine, boot, downtime: period } = absence;
  const rest = boot
    ? draftAbsenceWithBoot(absence, boot, context)
    : period && draftAbsenceWithoutBoot(absence, period, context);
  return (
    rest && {
      key: `away ${getMachineKey(machine)} ${period?.at ?? boot?.at}`,
      nodes: toEntryNodes(machine),
      ...rest,
    }
  );
}

/** Merges the repeated stops of one machine into a single entry. */
export function mergeBootLoopEntries(drafts: readonly EntryDraft[]): readonly EntryDraft[] {
  const stops = drafts.filter(({ series }) => series?.name === 'stopped');
  const seriesByKey = new Map(stops.map(({ key, series }) => [key, series]));
  const loops = mergeDraftSeries(
    stops.map((draft) => ({
      ...draft,
      series: {
        name: draft.nodes[0]?.address ?? '',
        withinMs: 15 * minuteMs,
        text: (count) => `rebooted ${count} times in a row`,
      },
    })),
  );
  return [
    ...drafts.filter(({ key }) => !seriesByKey.has(key)),
    ...loops.map((draft) => {
      const series = seriesByKey.get(draft.key);
      return series ? { ...draft, series } : draft;
    }),
  ];
}
