import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

/** The whole kernel log of a real worker that booted well. */
export const recordedBoot: readonly string[] = gunzipSync(
  readFileSync(new URL('../fixtures/real-vm/worker-boot-dmesg.txt.gz', import.meta.url)),
)
  .toString()
  .trimEnd()
  .split('\n');

const timePattern = /(?<=: \[)20[^\]]+Z(?=\]:)/;
const start = Date.parse(timePattern.exec(recordedBoot[0] ?? '')?.[0] ?? '');
const bootsByTime = new Map<number, readonly string[]>();

/** Returns the recorded boot as if it had begun at this time. */
export function realBootAt(at: number): readonly string[] {
  const move = (time: string): string => new Date(Date.parse(time) - start + at).toISOString();
  const lines = bootsByTime.get(at) ?? recordedBoot.map((line) => line.replace(timePattern, move));
  bootsByTime.set(at, lines);
  return lines;
}

/** Puts the recorded boot before a test's lines, unless they have a boot of their own. It ends before `now`. */
export function withRealBoot(lines: readonly string[], bootedAt: number, now: number): readonly string[] {
  if (lines.some((line) => line.includes('Linux version'))) return lines;
  const first = Date.parse(timePattern.exec(lines[0] ?? '')?.[0] ?? '') || now;
  const boot = realBootAt(Math.min(bootedAt, first - 3 * 60_000));
  // The doctor parses the same array only once.
  return lines.length === 0 ? boot : [...boot, ...lines];
}
