import { displayWidth, fitToWidth, maxWidth, padEnd, truncate, truncateMiddle } from '../../text/width.ts';
import { formatAppOutage } from '../../views/plan-costs.ts';
import type { PlanPage } from '../../views/plan-page.ts';
import type { PlanRow } from '../../views/plan-rows.ts';
import { type Line, span, wrapText } from '../text/lines.ts';

export interface PlanTable {
  readonly heading: Line;
  /** The lines of each node. */
  readonly rows: readonly (readonly Line[])[];
}

const nameWidths = { min: 8, max: 24 };
const gap = 2;

function getHeadings({ kind, hasReboot }: PlanPage): readonly [down: string, restarts: string] {
  if (kind === 'kubernetes') return ['DOWN', 'RESTARTS'];
  if (hasReboot) return ['DOWN WHILE IT REBOOTS', 'RESTARTS ELSEWHERE'];
  return kind === 'apply' ? ['DOWN', ''] : ['DOWN WITH IT', 'RESTARTS ELSEWHERE'];
}

/** Counts the names that do not fit. */
function wrapNames(names: readonly string[], width: number, maxLines: number): readonly string[] {
  for (let count = Math.min(names.length, Math.ceil((width * maxLines) / 3)); ; count--) {
    const rest = count < names.length ? [`+${names.length - count}`] : [];
    const lines = wrapText([...names.slice(0, count), ...rest].join(', '), width);
    if (lines.length <= maxLines || count === 0) return lines;
  }
}

function listDown({ down, skipReason }: PlanRow, hasReasons: boolean): readonly string[] {
  if (skipReason) return [skipReason];
  if (down === null) return ['unknown'];
  return down.length === 0 ? ['nothing'] : down.map((outage) => formatAppOutage(outage, hasReasons));
}

/** @param maxLines - for each node. Outages lose their reasons before any of them is left out. */
export function buildPlanTable(page: PlanPage, columns: number, maxLines = Infinity): PlanTable {
  const { nodes } = page;
  const [downHeading, restartsHeading] = getHeadings(page);
  const digits = String(nodes.length).length;
  const nameWidth = Math.min(nameWidths.max, Math.max(nameWidths.min, maxWidth(nodes.map(({ name }) => name))));
  const labelWidth = digits + 1 + nameWidth + gap;
  const room = Math.max(2, columns - labelWidth - gap);
  const wantedDown = maxWidth([downHeading, ...nodes.map((node) => listDown(node, true).join(', '))]);
  const wantedRestarts = maxWidth([restartsHeading, ...nodes.map(({ restarts }) => restarts.join(', '))]);
  const downWidth = Math.min(wantedDown, Math.max(room - wantedRestarts, Math.floor(room * 0.6)));
  const restartsWidth = Math.max(1, Math.min(wantedRestarts, room - downWidth));
  const hasNotes = nodes.every(({ note = '' }) => displayWidth(note) + gap <= room - downWidth - restartsWidth);
  const rows = nodes.map((node, index) => {
    const withReasons = wrapText(listDown(node, true).join(', '), downWidth);
    const down = withReasons.length <= maxLines ? withReasons : wrapNames(listDown(node, false), downWidth, maxLines);
    const restarts = wrapNames(node.restarts, restartsWidth, maxLines);
    const place = node.skipReason ? '–' : String(index + 1);
    const start = [
      node.isBlocked
        ? span('✖'.padStart(digits), 'blocked')
        : span(place.padStart(digits), node.skipReason ? 'dim' : 'plain'),
      span(padEnd(` ${truncateMiddle(node.name, nameWidth)}`, labelWidth - digits), node.skipReason ? 'dim' : 'plain'),
    ];
    return Array.from({ length: Math.max(down.length, restarts.length) }, (_, line) => [
      ...(line === 0 ? start : [span(' '.repeat(labelWidth))]),
      span(padEnd(down[line] ?? '', downWidth + gap), node.down?.length ? 'warning' : 'dim'),
      span(padEnd(restarts[line] ?? '', restartsWidth)),
      span(hasNotes && line === 0 && node.note ? `  ${node.note}` : '', 'dim'),
    ]);
  });
  const headings = [
    padEnd('NODE', nameWidth),
    fitToWidth(downHeading, downWidth),
    truncate(restartsHeading, restartsWidth),
  ];
  return { heading: [span(' '.repeat(digits + 1) + headings.join('  '), 'dim')], rows };
}
