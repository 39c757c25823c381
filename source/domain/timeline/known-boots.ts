import { filterByKind, type TimelineNote } from './notes.ts';
import type { PastBoot } from './types.ts';

export interface KnownBoot extends Omit<PastBoot, 'startedAt' | 'memoryKills'> {
  readonly at: number;
  /** The Talos version of the boot, or null if it was never observed. */
  readonly version: string | null;
  /** True if the boot was read from the machine's log file. */
  readonly isLogged: boolean;
}

/** The times in two readings of the same log differ by at most this much. */
const logTimeToleranceMs = 3000;
/** Talos usually sets the boot marker within this time after the kernel has started. Emulated machines took 138 s. */
const maxBootMarkerDelayMs = 120_000;
const maxSlowBootMs = 900_000;

function listLoggedBoots(notes: readonly TimelineNote[]): KnownBoot[] {
  const all = filterByKind(notes, 'log')
    .flatMap(({ boots }) => boots)
    .flatMap(({ startedAt, ...boot }) =>
      startedAt === null ? [] : [{ ...boot, at: startedAt, version: null, isLogged: true }],
    )
    .sort((a, b) => a.at - b.at);
  const boots: KnownBoot[] = [];
  for (const boot of all) {
    const last = boots.at(-1);
    if (!last || boot.at - last.at > logTimeToleranceMs) boots.push(boot);
    // For the same boot, keep the reading that knows its cause. Log rotation may have removed the evidence from the
    // other.
    else if (last.cause === 'unknown' && boot.cause !== 'unknown') boots[boots.length - 1] = boot;
  }
  return boots;
}

/** Takes the notes of one machine and returns its boots, oldest first. */
export function listKnownBoots(notes: readonly TimelineNote[]): readonly KnownBoot[] {
  const boots = listLoggedBoots(notes);
  const logs = filterByKind(notes, 'log');
  const resets = filterByKind(notes, 'reset');
  for (const { at, marker, version } of filterByKind(notes, 'boot')) {
    const free = boots.filter((boot) => boot.version === null);
    const [near] = free
      .filter((boot) => Math.abs(boot.at - at) < maxBootMarkerDelayMs)
      .sort((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at));
    // If a wrong clock skewed the marker's time, the boot is matched as the last one in a log that was read during it.
    const started = logs.find((log) => log.marker === marker)?.boots.at(-1)?.startedAt ?? Number.NaN;
    // A log that was read after the marker has every boot until then, however slowly the last of them came up.
    const slow = logs.some((log) => log.at >= at)
      ? boots.findLast((boot) => boot.isLogged && boot.at <= at && at - boot.at < maxSlowBootMs)
      : undefined;
    const logged =
      near ??
      free.find((boot) => Math.abs(boot.at - started) <= logTimeToleranceMs) ??
      free.find((boot) => boot === slow);
    const hardware = resets.find((reset) => reset.at === at)?.hardware ?? null;
    if (logged) boots[boots.indexOf(logged)] = { ...logged, version };
    else
      boots.push({
        at,
        version,
        hardware,
        previousEndedAt: null,
        cause: 'unknown',
        detail: null,
        isLogged: false,
      });
  }
  return boots.sort((a, b) => a.at - b.at);
}
