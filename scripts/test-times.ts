/** Seconds by group of tests, and by test file. */
export type TestTimes = Readonly<Record<'groups' | 'files', Readonly<Record<string, number>>>>;

/** Quicker files are not stored, and less growth is noise. */
export const minSeconds = 1;
const maxListed = 10;

const formatRow = (name: string, seconds: number, stored: number | undefined): string =>
  `${seconds.toFixed(0).padStart(5)} s  ${name} (${stored === undefined ? 'not stored' : `stored: ${stored.toFixed(0)} s`})`;

/** How many times as long the typical file takes here, so that a slow machine does not look like growth. */
function getSlowdown(now: TestTimes, stored: TestTimes): number {
  const ratios = Object.entries(stored.files)
    .flatMap(([name, seconds]) => (name in now.files ? (now.files[name] ?? 0) / seconds : []))
    .sort((a, b) => a - b);
  return ratios[Math.floor(ratios.length / 2)] ?? 1;
}

export function describeTimes(now: TestTimes, stored: TestTimes): readonly string[] {
  const slowdown = getSlowdown(now, stored);
  const grown = Object.entries(now.files)
    .map(([name, seconds]) => ({ name, seconds, growth: seconds - slowdown * (stored.files[name] ?? minSeconds) }))
    .filter(({ growth }) => growth >= minSeconds)
    .sort((a, b) => b.growth - a.growth)
    .slice(0, maxListed);
  return [
    'The time of each group:',
    ...Object.entries(now.groups).map(([name, seconds]) => formatRow(name, seconds, stored.groups[name])),
    `A typical file took ${slowdown.toFixed(2)} times its stored time. ${grown.length > 0 ? 'These grew most:' : 'None grew more.'}`,
    ...grown.map(({ name, seconds }) => formatRow(name, seconds, stored.files[name])),
  ];
}
