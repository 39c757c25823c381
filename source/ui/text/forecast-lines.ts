import type { Interruption } from '../../domain/forecast/interruptions.ts';
import { formatInterruptionGroup, getShownReason, groupInterruptions } from '../../domain/forecast/text.ts';
import { type Line, statusGlyphs, wrapHanging } from './lines.ts';

const maxSummaryLines = 3;
const maxNames = 8;

const wrapSummary = (text: string, isHarmful: boolean, columns: number): readonly Line[] =>
  isHarmful ? wrapHanging(` ${statusGlyphs.warning} `, text, columns, 'warning') : wrapHanging(' · ', text, columns);

/** Sums up what a step interrupts in three lines, with as many names as fit. */
export function forecastSummaryLines(
  all: readonly Interruption[] | null,
  node: string,
  columns: number,
): readonly Line[] {
  const groups = groupInterruptions(all, node, 1);
  function fitLines(isHarmful: boolean, maxLines: number): readonly Line[] {
    const own = groups.filter((group) => group.isHarmful === isHarmful);
    if (own.length === 0 || maxLines <= 0) return [];
    for (let names = maxNames; ; names -= 1) {
      const text = own
        .map((group) => formatInterruptionGroup(group, all ?? [], group.isNoticed || names === maxNames ? names : 0))
        .join(' · ');
      const lines = wrapSummary(text, isHarmful, columns);
      // One name for each kind of harm matters more than the line about the rest.
      const allowed = isHarmful && names === 1 ? maxSummaryLines : maxLines;
      if (lines.length <= allowed || names === 0) return lines;
    }
  }
  const harmful = fitLines(true, maxSummaryLines - 1);
  return [...harmful, ...fitLines(false, Math.min(2, maxSummaryLines - harmful.length))];
}

/** Names every workload once, with a line for each outcome. Users notice nothing of the `rest`. */
export function splitForecastLines(
  all: readonly Interruption[] | null,
  node: string,
  columns: number,
): { readonly noticed: readonly Line[]; readonly rest: readonly Line[] } {
  const groups = groupInterruptions(all, node);
  const toLines = (isNoticed: boolean): readonly Line[] =>
    groups
      .filter((group) => group.isNoticed === isNoticed)
      .flatMap((group) => wrapSummary(formatInterruptionGroup(group, all ?? [], Infinity), group.isHarmful, columns));
  return { noticed: toLines(true), rest: toLines(false) };
}

/** Lists every workload under its outcome. */
export const forecastListLines = (
  all: readonly Interruption[] | null,
  node: string,
  columns: number,
): readonly Line[] =>
  groupInterruptions(all, node).flatMap(({ label, isHarmful, workloads }) => [
    ...wrapHanging(' ', `${label}:`, columns, isHarmful ? 'warning' : 'bold'),
    ...workloads.flatMap((workload) => {
      const { key, services = [] } = workload;
      const reason = getShownReason(workload);
      const details = reason === null ? services.map((one) => `Service ${one}`) : [reason];
      return wrapHanging('   ', details.length > 0 ? `${key} (${details.join(', ')})` : key, columns);
    }),
  ]);
