import { minuteMs, parseGoDuration } from '../base/duration.ts';
import { parseKernelHead } from '../logs/format-system.ts';
import type { LogMoment } from '../logs/source.ts';

/** Holds one line of /var/log/kernel.log. */
export interface KernelLogLine {
  /** The raw line. */
  readonly text: string;
  /** Null for a line that continues the previous one, or whose header was cut off. */
  readonly writer: 'kernel' | 'talos' | 'other' | null;
  readonly message: string;
  /** The time is in ms since the epoch, or null if unknown. It is corrected if the clock was set later. */
  readonly at: number | null;
}

export interface BootLog {
  readonly lines: readonly KernelLogLine[];
  /** False if the first lines of the boot were lost to log rotation. */
  readonly hasStart: boolean;
  readonly startedAt: number | null;
}

const talosMessagePrefix = '[talos] ';

function parseKernelLogLine(text: string): KernelLogLine {
  const head = parseKernelHead(text);
  if (head === null) return { text, writer: null, message: text, at: null };
  const message = text.slice(head.from);
  if (text.startsWith('kern:')) return { text, writer: 'kernel', message, at: head.time };
  if (!message.startsWith(talosMessagePrefix)) return { text, writer: 'other', message, at: head.time };
  return { text, writer: 'talos', message: message.slice(talosMessagePrefix.length), at: head.time };
}

/** A crash can leave half a line, to which Talos appends the first line of the next boot. */
const bootStartPattern =
  /kern: {1,8}[a-z]{3,7}: \[[\d:.TZ+-]{20,40}\]: (?:Linux version|Booting Linux on physical CPU) /g;

function parseKernelLogLines(text: string): readonly KernelLogLine[] {
  // After a power loss, the file system may have filled the end of the file with zeros.
  const lines = text.replace(/\0+/g, '\n').replace(bootStartPattern, '\n$&').split('\n');
  return lines.flatMap((line) => (line.trim() === '' ? [] : parseKernelLogLine(line)));
}

const isKernelLineMatching = (line: KernelLogLine | undefined, pattern: RegExp): boolean =>
  line?.writer === 'kernel' && pattern.test(line.message);

/** An arm64 kernel prints this line before its version. */
const armBootStartPattern = /^Booting Linux on physical CPU /;

const isBootStart = (line: KernelLogLine, before: KernelLogLine | undefined): boolean =>
  isKernelLineMatching(line, armBootStartPattern) ||
  (isKernelLineMatching(line, /^Linux version /) && !isKernelLineMatching(before, armBootStartPattern));

/** No Talos version that saves its logs is older than this, so an earlier time comes from an unset clock. */
const minPlausibleTimestampMs = Date.UTC(2025, 0);

/** Returns how far the first time sync moved the clock. Go prints a duration as "-491234h5m6.7s". */
function parseClockJumpMs({ message }: KernelLogLine): number {
  const [, sign, duration = ''] = /^adjusting time \(jump\) by (-?)([\d.hms]{1,40}) /.exec(message) ?? [];
  const ms = parseGoDuration(duration) ?? 0;
  return sign ? -ms : ms;
}

/** A clock jump below this size is ignored, because it cannot be told apart from the time that a boot takes. */
const minClockJumpMs = 120_000;

/** Returns a function that gives the offset to add to a line's time if the machine booted with a wrong clock. */
function createClockCorrection(lines: readonly KernelLogLine[]): (at: number, index: number) => number {
  const start = lines.find(({ at }) => at !== null)?.at ?? 0;
  const synced = lines.findIndex((line) => line.writer === 'talos' && /^adjusting time /.test(line.message));
  const sync = lines[synced];
  const jump = sync ? parseClockJumpMs(sync) : 0;
  if (sync && Math.abs(jump) >= minClockJumpMs) {
    const isOld = (at: number): boolean => Math.abs(at - start) <= Math.abs(at - start - jump);
    // Some Talos versions keep using the wrong clock in this log after the sync, so all lines then need the correction.
    const staysOld = isOld(sync.at ?? start);
    return (at, index) => (staysOld || (index < synced && isOld(at)) ? jump : 0);
  }
  const set = lines.findIndex(({ at }) => at !== null && at >= minPlausibleTimestampMs);
  const lastUnset = lines.slice(0, Math.max(0, set)).findLast(({ at }) => at !== null)?.at ?? null;
  const step = lastUnset === null ? 0 : (lines[set]?.at ?? 0) - lastUnset;
  return (_, index) => (index < set ? step : 0);
}

function buildBootLog(written: readonly KernelLogLine[], isCorrect: boolean): BootLog {
  const hasStart = written[0] !== undefined && isBootStart(written[0], undefined);
  const correction = hasStart && !isCorrect ? createClockCorrection(written) : () => 0;
  const lines = written.map((line, index) => {
    const at = line.at === null ? 0 : line.at + correction(line.at, index);
    return { ...line, at: at < minPlausibleTimestampMs ? null : Math.round(at) };
  });
  return { lines, hasStart, startedAt: hasStart ? (lines[0]?.at ?? null) : null };
}

/** Talos knows the time of the boot only to the second. */
const isSameBootTime = (a: number | null | undefined, b: number | null | undefined): boolean =>
  typeof a === 'number' && typeof b === 'number' && Math.abs(a - b) <= 2000;

/** Splits a saved kernel log into its boots, oldest first. The lines are not sanitised. */
export function splitKernelLogByBoot(text: string): readonly BootLog[] {
  const groups: KernelLogLine[][] = [];
  for (const line of parseKernelLogLines(text)) {
    const group = groups.at(-1);
    if (group && !isBootStart(line, group.at(-1))) group.push(line);
    else groups.push([line]);
  }
  const boots: BootLog[] = [];
  for (const group of groups) {
    const before = boots.at(-1)?.startedAt;
    const boot = buildBootLog(group, isSameBootTime(group[0]?.at, before));
    // Drops a duplicate boot. Talos writes the whole boot again if the controller that saves the log restarts.
    if (isSameBootTime(boot.startedAt, before)) boots.pop();
    boots.push(boot);
  }
  return boots;
}

/** Two sources may disagree by this much about when a machine booted. */
const bootTimeToleranceMs = 10 * minuteMs;

/**
 * Finds the boot that was running at `moment.at`. With `isBeforeBoot`, it finds the boot that ended just before that
 * time. Without `moment`, it returns the boot before the current one.
 */
export function findBootLogAt(boots: readonly BootLog[], moment: LogMoment | undefined): BootLog | undefined {
  if (!moment) return boots.at(-2);
  const { at, isBeforeBoot } = moment;
  if (!isBeforeBoot) {
    return boots.findLast(({ lines }) => (lines.find((line) => line.at !== null)?.at ?? Infinity) <= at);
  }
  const distances = boots.map(({ startedAt }) => Math.abs((startedAt ?? Infinity) - at));
  const nearest = distances.reduce((min, distance) => Math.min(min, distance), Infinity);
  return nearest <= bootTimeToleranceMs ? boots[distances.indexOf(nearest) - 1] : undefined;
}
