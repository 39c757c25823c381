import type { Interruption } from '../../domain/forecast/interruptions.ts';
import { formatInterruptionGroup, getShownReason, groupInterruptions } from '../../domain/forecast/text.ts';
import { type Line, statusGlyphs, wrapHanging } from './lines.ts';

const wrapSummary = (text: string, isHarmful: boolean, columns: number): readonly Line[] =>
  isHarmful ? wrapHanging(` ${statusGlyphs.warning} `, text, columns, 'warning') : wrapHanging(' · ', text, columns);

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
      const details = reason === null ? services.map((service) => `Service ${service}`) : [reason];
      return wrapHanging('   ', details.length > 0 ? `${key} (${details.join(', ')})` : key, columns);
    }),
  ]);
