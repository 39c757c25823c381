import { minuteMs } from '../duration.ts';
import { type Absence, isPlanned, leavingStage } from './absences.ts';
import { type EntryDraft, entryNodes, joinSeries, type TimelineContext } from './drafts.ts';
import type { KnownBoot } from './known-boots.ts';
import { machineKey } from './notes.ts';
import { forHowLong, type JoinedSpell, lengthText, stillLasts, timesOfSpell } from './spells.ts';

/** A planned reboot that takes longer than this counts as a problem. */
const overdueMs = 15 * minuteMs;

export const nextTimeAdvice =
  'To see the cause next time, send the kernel log to another machine (KmsgLogConfig) or attach a serial console.';

type EntryDescription = Pick<EntryDraft, 'kind' | 'gravity' | 'text' | 'details' | 'series'>;

const ofStage: Readonly<Record<string, string>> = {
  'shutting down': 'shutdown',
  resetting: 'reset',
  upgrading: 'upgrade',
};

const done: Readonly<Record<string, string>> = {
  shutdown: 'shut down',
  reset: 'reset',
  rollback: 'Talos rolled back',
  upgrade: 'Talos upgraded',
  install: 'installed',
};

export const describeCompletedOperation = (deed: string): string => done[deed] ?? 'rebooted';

function getAbsenceOperation(absence: Absence): string {
  const { ours, boot } = absence;
  if (boot?.cause === 'upgrade' || ours.some(({ kind }) => kind === 'upgrade')) return 'upgrade';
  const logged = boot?.cause === 'requested' ? boot.detail : null;
  return ours.at(-1)?.kind ?? logged ?? ofStage[leavingStage(absence) ?? ''] ?? 'reboot';
}

function byWhom({ ours, boot }: Absence): string {
  if (ours.length > 0) return ', by you';
  if (boot?.cause !== 'requested') return '';
  return boot.detail === 'Ctrl+Alt+Del' ? ' with Ctrl+Alt+Del' : ' through the Talos API';
}

const calm = (kind: EntryDescription['kind'], text: string, details: readonly string[] = []): EntryDescription => ({
  kind,
  gravity: 'calm',
  text,
  details,
  series: { name: text, withinMs: 30 * minuteMs },
});

export const failedBootAdvice = 'Check its kernel log from before this boot for the task that failed.';

function plannedBoot(absence: Absence, boot: KnownBoot, down: readonly string[]): EntryDescription {
  if (boot.cause === 'failed') {
    const text = `Talos rebooted itself: ${boot.detail}`;
    return { kind: 'outage', gravity: 'bad', text, details: [...down, failedBootAdvice] };
  }
  const { from, ours } = absence;
  const [deed, by] = [getAbsenceOperation(absence), byWhom(absence)];
  const requested = ours.findLast((one) => one.kind === 'upgrade')?.version;
  const target = requested ?? (boot.cause === 'upgrade' ? boot.detail : null);
  if (target !== null && boot.version !== null && boot.version !== target && boot.version === from) {
    return {
      kind: 'upgrade',
      gravity: 'warning',
      text: `came back with ${from} after its upgrade to ${target}`,
      details: down,
    };
  }
  const to = boot.version ?? target;
  if (from !== null && to !== null && from !== to) return calm('upgrade', `Talos ${from} → ${to}${by}`, down);
  if (deed === 'upgrade') return calm('upgrade', `Talos upgraded${to === null ? '' : ` to ${to}`}${by}`, down);
  if (boot.cause === 'power-button' && ours.length === 0) {
    return calm('boot', 'shut down with the power button', [
      ...down,
      'The host of a virtual machine sends the same signal.',
    ]);
  }
  return calm('boot', `${describeCompletedOperation(deed)}${by}`, down);
}

/**
 * An orderly reboot may leave the old reset reason in place, so the reason explains only a stop that is known to be
 * unexpected.
 */
const lastReset = ({ hardware }: KnownBoot): readonly string[] =>
  hardware === null ? [] : [`Last hardware reset, which may be older: ${hardware}.`];

const stopsTogether: NonNullable<EntryDescription['series']> = {
  name: 'stopped',
  withinMs: minuteMs,
  // A reboot whose reason is unknown may have been planned.
  text: (count, all) =>
    `${count} machines ${all.every(({ gravity }) => gravity === 'bad') ? 'stopped unexpectedly' : 'rebooted'} within a minute`,
  advice: 'Check what they share: the power supply, the UPS, or the host of virtual machines.',
};

function unexpectedStop({ hardware, detail }: KnownBoot, down: string | null): EntryDescription {
  const reasons = [detail, hardware].filter((one) => one !== null);
  const unknown = 'The cause is unknown: a power loss, a freeze, a panic and a watchdog all look like this.';
  return {
    kind: 'outage',
    gravity: 'bad',
    text: `${down ?? 'stopped unexpectedly'}: ${['no clean shutdown', ...reasons].join(', ')}`,
    details: reasons.length === 0 ? [unknown, nextTimeAdvice] : [],
    series: stopsTogether,
  };
}

/** @param down - the downtime as text, e.g. "down for 4 min", or null if it is unknown */
function unplannedBoot({ from, isFirst, spell }: Absence, boot: KnownBoot, down: string | null): EntryDescription {
  const versions =
    from !== null && boot.version !== null && from !== boot.version ? `Talos ${from} → ${boot.version}` : null;
  if (boot.cause === 'unexpected') {
    const description = unexpectedStop(boot, down);
    return versions === null ? description : { ...description, details: [versions, ...description.details] };
  }
  if (versions !== null) return calm('upgrade', versions, down === null ? [] : [`It was ${down}.`]);
  if (isFirst && spell === null)
    return calm('boot', 'started', ['Nothing is known of an earlier boot.', ...lastReset(boot)]);
  const logStatus = boot.isLogged ? 'has no lines from before this boot' : 'from before this boot has not been read';
  return {
    kind: 'outage',
    gravity: 'warning',
    text: `rebooted${down === null ? '' : `, ${down}`}: reason unknown`,
    details: [`Its kernel log ${logStatus}.`, ...lastReset(boot), nextTimeAdvice],
    series: stopsTogether,
  };
}

function withBoot(absence: Absence, boot: KnownBoot, { now, spans }: TimelineContext) {
  const { spell } = absence;
  const log = { id: 'kernel', at: boot.at, isBeforeBoot: !absence.isFirst || spell !== null };
  const planned = isPlanned(absence);
  if (spell) {
    const isBack = spell.sawEnd || spell.until > boot.at;
    const whole = isBack ? spell : { ...spell, until: boot.at, sawEnd: true };
    const { details, ...times } = timesOfSpell(whole, spans, now);
    const down = `down${forHowLong(whole, now)}`;
    const description = planned ? plannedBoot(absence, boot, [`It was ${down}.`]) : unplannedBoot(absence, boot, down);
    return { ...times, ...description, log, details: [...description.details, ...details] };
  }
  const { previousEndedAt: last, at } = boot;
  const moment = { at, endedAt: null, isOngoing: false, log };
  if (last === null || last >= at) {
    return { ...moment, ...(planned ? plannedBoot(absence, boot, []) : unplannedBoot(absence, boot, null)) };
  }
  if (boot.cause !== 'unexpected' && boot.cause !== 'unknown') {
    return {
      ...moment,
      at: last,
      endedAt: at,
      ...plannedBoot(absence, boot, [`It was down for about ${lengthText(at - last)}.`]),
    };
  }
  if (planned) return { ...moment, ...plannedBoot(absence, boot, []) };
  // A quiet kernel logs nothing for hours, so its last line gives only the earliest possible stop time.
  const down = at - last < 60 * minuteMs ? `down for up to ${lengthText(at - last)}` : null;
  return { ...moment, notBefore: last, ...unplannedBoot(absence, boot, down) };
}

/** Returns null if the machine is overdue. */
function plannedAbsence(
  absence: Absence,
  spell: JoinedSpell,
  now: number,
  details: readonly string[],
): EntryDescription | null {
  const [deed, by] = [getAbsenceOperation(absence), byWhom(absence)];
  if (deed === 'shutdown' || deed === 'reset') return calm('boot', `${describeCompletedOperation(deed)}${by}`, details);
  if (spell.until - spell.at > overdueMs) return null;
  const [kind, lasting] = deed === 'upgrade' ? (['upgrade', 'upgrading'] as const) : (['boot', 'rebooting'] as const);
  return calm(kind, `${stillLasts(spell, now) ? lasting : `${deed} started`}${by}`, details);
}

function withoutBoot(absence: Absence, spell: JoinedSpell, { now, spans }: TimelineContext) {
  const { details, ...times } = timesOfSpell(spell, spans, now);
  const planned = isPlanned(absence) ? plannedAbsence(absence, spell, now, details) : null;
  if (planned) return { ...times, ...planned };
  const silence = spell.parts.find(({ what }) => what === 'silent');
  const after = isPlanned(absence) ? ` after its ${getAbsenceOperation(absence)} began` : '';
  const again = spell.times > 1 && after === '' ? `, ${spell.times} times` : '';
  const what = silence ? 'not responding' : 'not back';
  const description: EntryDescription = {
    kind: 'outage',
    gravity: 'bad',
    text: `${what}${forHowLong(spell, now)}${after}${again}`,
    details: [
      ...(silence?.reason ? [silence.reason] : []),
      ...(spell.sawEnd ? ['It came back without a reboot.'] : []),
      ...details,
    ],
  };
  const series = {
    name: `silent ${times.isOngoing} ${spell.sawStart}`,
    withinMs: minuteMs,
    text: (count: number) =>
      `${count} machines ${spell.sawStart ? 'stopped responding within a minute' : 'not responding'}`,
    advice: 'Check what they share: the network, the power supply, or the host of virtual machines.',
  };
  return { ...times, ...description, series, log: { id: 'kernel', at: spell.at, isBeforeBoot: false } };
}

/** Builds the entry for one absence, before it is merged with those of other machines. */
export function absenceDraft(absence: Absence, context: TimelineContext): EntryDraft | null {
  const { machine, boot, spell } = absence;
  const rest = boot ? withBoot(absence, boot, context) : spell && withoutBoot(absence, spell, context);
  return (
    rest && {
      key: `away ${machineKey(machine)} ${spell?.at ?? boot?.at}`,
      nodes: entryNodes(machine),
      ...rest,
    }
  );
}

/** Merges the repeated stops of one machine into a single incident. */
export function joinBootLoops(drafts: readonly EntryDraft[]): readonly EntryDraft[] {
  const stops = drafts.filter(({ series }) => series?.name === 'stopped');
  const seriesByKey = new Map(stops.map(({ key, series }) => [key, series]));
  const loops = joinSeries(
    stops.map((one) => ({
      ...one,
      series: {
        name: one.nodes[0]?.address ?? '',
        withinMs: 15 * minuteMs,
        text: (count) => `rebooted ${count} times in a row`,
      },
    })),
  );
  return [
    ...drafts.filter(({ key }) => !seriesByKey.has(key)),
    ...loops.map((one) => {
      const series = seriesByKey.get(one.key);
      return series ? { ...one, series } : one;
    }),
  ];
}
