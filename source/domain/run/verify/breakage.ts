import { joinFirst, limitLines } from '../../base/count-text.ts';
import { type Comparison, type Difference, formatDifferences } from '../../judge/findings.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { Downtime } from '../report/report-downtime.ts';
import type { TimedEvent } from '../report/report-history.ts';
import type { NodeCondition, RunState } from '../types.ts';

/** A node in one of these conditions has tried the new version, and failed with it. */
const brokenConditions: readonly NodeCondition[] = ['not well', 'rolled back', 'does not answer'];

function getComparison({ event }: TimedEvent): Comparison | undefined {
  if (event.type === 'compared') return event.comparison;
  return event.type === 'observed' ? event.observation.workloads?.comparison : undefined;
}

/**
 * Lists what stopped a run that then ended early. Moving pods back or a rollback heals it, and so only the journal knows.
 * @param lastSuccessAt - what broke before a node was verified has not kept the run from going on
 */
export function listBreakages(
  state: RunState,
  entries: readonly TimedEvent[],
  lastSuccessAt: number,
): readonly string[] {
  if (state.outcome !== 'aborted') return [];
  const isBreakage = ({ verdict, key, subject }: Difference): boolean =>
    verdict !== 'fine' && subject.kind !== 'unread' && !state.acceptedDifferences?.some((one) => one.key === key);
  const last = entries
    .filter(({ at }) => at > lastSuccessAt)
    .map((entry) => getComparison(entry)?.differences.filter(isBreakage) ?? [])
    .findLast((all) => all.some(({ verdict }) => verdict === 'worse'));
  if (last) return formatDifferences(last);
  return state.nodes.flatMap(({ state: how, condition, reasons }, index) =>
    how === 'failed' && brokenConditions.includes(condition)
      ? `${state.plan.nodes[index]?.name}: ${reasons[0] ?? condition}`
      : [],
  );
}

/** A summary and a report begin with these lines. */
export function describeDamage(
  { broke = [], downtime = [] }: { readonly broke?: readonly string[]; readonly downtime?: readonly Downtime[] },
  maxLines: number,
): readonly string[] {
  // A Service often has the name of its workload.
  const down = [...new Set(downtime.flatMap(({ workload, last }) => (last === 'down' ? getAppName(workload) : [])))];
  return [
    ...limitLines(
      broke.map((text) => `what stopped the run: ${text}`),
      maxLines,
    ),
    ...(down.length > 0 ? [`still down: ${joinFirst(down, 2 * maxLines)}`] : []),
  ];
}
