import { getAppName } from '../apps/summary.ts';
import { joinFirst } from '../count-text.ts';
import type { Interruption } from './interruptions.ts';
import { harmWeights } from './types.ts';

const startsFirstLabel = 'starts elsewhere first';

type Outcome = Interruption['outcome'] | typeof startsFirstLabel;

const getShownOutcome = ({ outcome, startsFirst }: Interruption): Outcome =>
  startsFirst && outcome === 'keeps running' ? startsFirstLabel : outcome;

/** The reason of what keeps running is about a spare replica, and of no interest. */
export const getShownReason = ({ outcome, reason }: Interruption): string | null =>
  outcome === 'keeps running' || outcome === 'interrupted briefly' ? null : reason;

const harmfulOutcomes: readonly Outcome[] = ['lost', 'down', 'stops', 'unknown'];
const mildOutcomes: readonly Outcome[] = [
  'interrupted briefly',
  'restarts elsewhere',
  startsFirstLabel,
  'keeps running',
];

export interface InterruptionGroup {
  readonly label: string;
  readonly isHarmful: boolean;
  readonly isNoticed: boolean;
  readonly workloads: readonly Interruption[];
}

/** The worst come first. */
export function groupInterruptions(all: readonly Interruption[] | null, node: string): readonly InterruptionGroup[] {
  const labels: Partial<Record<Outcome, string>> = {
    down: `down until ${node} is back`,
    stops: `not evicted, stops with ${node}`,
    unknown: 'unknown if it can move',
  };
  const isDaemon = ({ weight, outcome }: Interruption): boolean =>
    weight === harmWeights.storageDaemon && outcome !== 'lost';
  const groups = [...harmfulOutcomes, ...mildOutcomes].map((outcome) => ({
    label: labels[outcome] ?? outcome,
    isHarmful: harmfulOutcomes.includes(outcome),
    isNoticed: outcome !== 'keeps running',
    workloads: (all ?? []).filter((one) => getShownOutcome(one) === outcome && !isDaemon(one)),
  }));
  const daemons = {
    label: 'storage daemons',
    isHarmful: false,
    isNoticed: false,
    workloads: (all ?? []).filter(isDaemon),
  };
  return [...groups, daemons].filter(({ workloads }) => workloads.length > 0);
}

const getBareName = (key: string): string => key.slice(key.indexOf('/') + 1);

/** Returns e.g. "restarts elsewhere: immich and 6 more". A name that occurs twice in `all` gets its namespace. */
export function formatInterruptionGroup(
  { label, workloads }: InterruptionGroup,
  all: readonly Interruption[],
  maxNames: number,
): string {
  if (maxNames === 0 && workloads.length > 1) return `${label}: ${workloads.length} applications`;
  const byName = Map.groupBy(all, ({ key }) => getBareName(key));
  const names = workloads.flatMap((one) => {
    const { key, services = [] } = one;
    const reason = getShownReason(one);
    const isAmbiguous = byName.get(getBareName(key))?.length !== 1;
    if (services.length > 0) return isAmbiguous ? services : services.map(getBareName);
    const name = isAmbiguous ? getAppName(key) : getBareName(key);
    return reason === null ? name : `${name} (${reason})`;
  });
  return `${label}: ${joinFirst(names, Math.max(1, maxNames))}`;
}

const maxMildNames = 3;

/** Returns a line for each outcome, and by default names every workload that is interrupted. */
export const describeInterruptions = (
  all: readonly Interruption[] | null,
  node: string,
  maxNames = Infinity,
): readonly string[] =>
  groupInterruptions(all, node).map((group) =>
    formatInterruptionGroup(group, all ?? [], group.isNoticed ? maxNames : maxMildNames),
  );
