import { joinFirst, limitLines } from '../../base/count-text.ts';
import { type Comparison, type Difference, formatDifferences, groupByCause } from '../../comparison/findings.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { Downtime } from '../report/report-downtime.ts';
import type { TimedEvent } from '../report/report-history.ts';
import { formatCause } from '../stop/diagnosis.ts';
import { isGoingOn, isUndoing } from '../stop/remedies.ts';
import type { NodeCondition, RunState, StopCause } from '../types.ts';

/** One thing that has stopped a run. */
export interface Breakage {
  readonly text: string;
  /** When it was last recorded, in ms since the epoch. */
  readonly at: number | undefined;
  /** These share one cause. Empty unless the text is the comparison's. */
  readonly differences: readonly Difference[];
}

/** A node in one of these conditions has tried the new version, and failed with it. */
const brokenConditions: readonly NodeCondition[] = ['not well', 'rolled back', 'does not answer'];

function getComparison({ event }: TimedEvent): Comparison | undefined {
  if (event.type === 'compared') return event.comparison;
  return event.type === 'observed' ? event.observation.workloads?.comparison : undefined;
}

const isStopLeft = ({ event }: TimedEvent): boolean =>
  event.type === 'continued' ||
  (event.type === 'chosen' && (isGoingOn(event.choice) || event.choice === 'accept' || event.choice === 'accept all'));

/** The doctor's cause of the stop that the entry at `index` belongs to, as it was before anything was undone. */
function findCause(entries: readonly TimedEvent[], index: number): StopCause | undefined {
  const ofStop = entries.slice(entries.slice(0, index).findLastIndex(isStopLeft) + 1);
  const undoneAt = ofStop.findIndex(({ event }) => event.type === 'chosen' && isUndoing(event.choice));
  return (undoneAt < 0 ? ofStop : ofStop.slice(0, undoneAt))
    .flatMap(({ event }) => (event.type === 'diagnosed' && event.diagnosis.cause) || [])
    .at(-1);
}

/** The pods that belong to a broken node only follow from that. */
function describeBreakage(
  differences: readonly Difference[],
  cause: StopCause | undefined,
  at: number | undefined,
): readonly Breakage[] {
  const toBreakages = (all: readonly Difference[]): readonly Breakage[] =>
    groupByCause(all).map((same) => ({ text: formatDifferences(same).join('; '), at, differences: same }));
  if (!cause) return toBreakages(differences);
  const isEffect = ({ node, subject }: Difference): boolean =>
    cause.nodes.includes(node ?? '') && ['DaemonSet pod', 'static pod'].includes(subject.kind);
  return [
    { text: formatCause(cause), at, differences: [] },
    ...toBreakages(differences.filter((difference) => !isEffect(difference))),
  ];
}

/**
 * Lists what stopped a run that then ended early. Moving pods back or a rollback heals it, and so only the journal knows.
 * @param lastSuccessAt - what broke before a node was verified has not kept the run from going on
 */
export function listBreakages(
  state: RunState,
  entries: readonly TimedEvent[],
  lastSuccessAt: number,
): readonly Breakage[] {
  if (state.outcome !== 'aborted') return [];
  const isBreakage = ({ verdict, key, subject }: Difference): boolean =>
    verdict !== 'fine' &&
    subject.kind !== 'unread' &&
    !state.acceptedDifferences?.some((difference) => difference.key === key);
  const recent = entries.filter(({ at }) => at > lastSuccessAt);
  const breakages = recent.map((entry) => getComparison(entry)?.differences.filter(isBreakage) ?? []);
  const last = breakages.findLastIndex((all) => all.some(({ verdict }) => verdict === 'worse'));
  if (last >= 0) return describeBreakage(breakages[last] ?? [], findCause(recent, last), recent[last]?.at);
  const cause = findCause(recent, recent.length);
  const at = recent.findLast(({ event }) => event.type === 'observed' || event.type === 'diagnosed')?.at;
  return state.nodes.flatMap(({ state: how, condition, reasons }, index) => {
    const name = state.plan.nodes[index]?.name ?? '';
    if (how !== 'failed' || !brokenConditions.includes(condition)) return [];
    const isDiagnosed = condition === 'not well' && cause?.nodes.includes(name);
    return { text: `${name}: ${isDiagnosed ? cause?.text : (reasons[0] ?? condition)}`, at, differences: [] };
  });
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
