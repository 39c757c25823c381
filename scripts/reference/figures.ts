import { readFileSync } from 'node:fs';

/** The rows of the results in docs/dev/benches.md that the README repeats, with its words for them. */
const labelsByRow = {
  "each node's stage": 'Time until the boot state is shown',
  "each node's verdict, with services": 'Time until health and services are shown',
  'CPU at idle': 'CPU at idle',
  'CPU in the 90 s after the start or a key': 'CPU while you use it',
  'private memory in that time (`Pss_Anon`)': 'Private memory',
};

export function figureTable(): string {
  const lines = readFileSync(new URL('../../docs/dev/benches.md', import.meta.url), 'utf8').split('\n');
  const rows = Object.entries(labelsByRow).map(([row, label]) => {
    const [, , ours, theirs] = lines.find((line) => line.startsWith(`| ${row} |`))?.split('|') ?? [];
    if (ours === undefined) throw new Error(`docs/dev/benches.md has no row "${row}"`);
    return `| ${label} | ${ours.trim()} | ${theirs?.trim() || 'not measured'} |`;
  });
  return [
    '| Three simulated nodes, on two cores | talos-tui | `talosctl dashboard` |',
    '| --- | --- | --- |',
    ...rows,
  ].join('\n');
}
