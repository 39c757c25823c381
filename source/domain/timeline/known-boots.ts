import { notesOf, type TimelineNote } from './notes.ts';
import type { PastBoot } from './types.ts';

/** A boot of a machine, from everything that was noted about it. */
export interface KnownBoot extends Omit<PastBoot, 'startedAt' | 'memoryKills'> {
  readonly at: number;
  /** The Talos that it ran; null if nobody saw it. */
  readonly version: string | null;
  /** Whether the machine's log file was read for it. */
  readonly isLogged: boolean;
}

/** Two readings of the same log agree this closely, in ms. */
const sameLineMs = 3000;
/** Talos sets the boot marker at most this long after the kernel has started, in ms. */
const markerMs = 120_000;

function loggedBoots(notes: readonly TimelineNote[]): KnownBoot[] {
  const all = notesOf(notes, 'log')
    .flatMap(({ boots }) => boots)
    .flatMap(({ startedAt, ...boot }) =>
      startedAt === null ? [] : [{ ...boot, at: startedAt, version: null, isLogged: true }],
    )
    .sort((a, b) => a.at - b.at);
  const boots: KnownBoot[] = [];
  for (const boot of all) {
    const last = boots.at(-1);
    if (!last || boot.at - last.at > sameLineMs) boots.push(boot);
    // In a later reading, the boot before it may have been rotated away.
    else if (last.cause === 'unknown' && boot.cause !== 'unknown') boots[boots.length - 1] = boot;
  }
  return boots;
}

/** The boots of one machine, oldest first. @param notes - its own */
export function knownBoots(notes: readonly TimelineNote[]): readonly KnownBoot[] {
  const boots = loggedBoots(notes);
  const logs = notesOf(notes, 'log');
  const resets = notesOf(notes, 'reset');
  for (const { at, marker, version } of notesOf(notes, 'boot')) {
    const free = boots.filter((boot) => boot.version === null);
    const [near] = free
      .filter((boot) => Math.abs(boot.at - at) < markerMs)
      .sort((a, b) => Math.abs(a.at - at) - Math.abs(b.at - at));
    // The marker is off if the clock was wrong at the boot, but the log that was read in a boot ends with that boot.
    const started = logs.find((log) => log.marker === marker)?.boots.at(-1)?.startedAt ?? Number.NaN;
    const logged = near ?? free.find((boot) => Math.abs(boot.at - started) <= sameLineMs);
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
