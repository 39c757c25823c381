import { joinFirst } from '../base/count-text.ts';
import { createAppNamer, parseWorkloadKey } from '../kubernetes/workload.ts';
import type { Interruption } from './interruptions.ts';
import { harmWeights } from './types.ts';

const startsFirstLabel = 'starts elsewhere first';

type Outcome = Interruption['outcome'] | typeof startsFirstLabel;

const getShownOutcome = ({ outcome, startsFirst }: Interruption): Outcome =>
  startsFirst && outcome === 'keeps running' ? startsFirstLabel : outcome;

/** The reason of what keeps running is about a spare replica, and of no interest. */
export const getShownReason = ({ outcome, reason, caveat }: Interruption): string | null =>
  [outcome === 'keeps running' || outcome === 'interrupted briefly' ? null : reason, caveat]
    .filter(Boolean)
    .join('; ') || null;

const harmfulOutcomes: readonly Outcome[] = ['lost', 'down', 'stops', 'unknown'];
const briefOutcomes: readonly Outcome[] = ['interrupted briefly', 'restarts elsewhere'];
const harmlessOutcomes: readonly Outcome[] = [startsFirstLabel, 'keeps running'];

/** An app that starts elsewhere first is not interrupted, unless there is a caveat. */
export const isBriefInterruption = ({ outcome, startsFirst, caveat }: Interruption): boolean =>
  briefOutcomes.includes(outcome) || (outcome === 'keeps running' && Boolean(startsFirst && caveat));

export interface InterruptionGroup {
  readonly label: string;
  readonly isHarmful: boolean;
  readonly isNoticed: boolean;
  readonly workloads: readonly Interruption[];
}

const getBareName = (key: string): string => parseWorkloadKey(key).name;

/** Returns the names that users see for a workload. A name that occurs twice in `all` gets its namespace. */
export function createNamer(all: readonly Interruption[]): (interruption: Interruption) => readonly string[] {
  const name = createAppNamer(all.flatMap(({ key, clients = [] }) => [key, ...clients]));
  return ({ key, services = [] }) => {
    if (services.length === 0) return [name(key)];
    return name(key) === getBareName(key) ? services.map(getBareName) : services;
  };
}

const maxServerNames = 2;

/** Each server gets a group. The last group takes all that are left. */
function groupClients(all: readonly Interruption[], maxGroups: number): readonly InterruptionGroup[] {
  const servers = all.filter(({ clients }) => clients);
  if (servers.length === 0) return [];
  const listNames = createNamer(all);
  return [...Map.groupBy(servers, (_, index) => Math.min(index, maxGroups - 1)).values()].map((some) => ({
    label: `may go down with ${joinFirst(some.flatMap(listNames), maxServerNames)}`,
    isHarmful: some.some(({ outcome }) => harmfulOutcomes.includes(outcome)),
    isNoticed: true,
    workloads: [...new Set(some.flatMap(({ clients = [] }) => clients))].map((key) => ({
      key,
      outcome: 'unknown',
      reason: null,
      pods: [],
    })),
  }));
}

/** The worst come first. Clients follow the last outcome that can take them down. */
export function groupInterruptions(
  all: readonly Interruption[] | null,
  node: string,
  maxClientGroups = Infinity,
): readonly InterruptionGroup[] {
  const labels: Partial<Record<Outcome, string>> = {
    down: `down until ${node} is back`,
    stops: `not evicted, stops with ${node}`,
    unknown: 'unknown if it can move',
  };
  const isDaemon = ({ weight, outcome }: Interruption): boolean =>
    weight === harmWeights.storageDaemon && outcome !== 'lost';
  const toGroup = (outcome: Outcome): InterruptionGroup => ({
    label: labels[outcome] ?? outcome,
    isHarmful: harmfulOutcomes.includes(outcome),
    isNoticed: outcome !== 'keeps running',
    workloads: (all ?? []).filter(
      (interruption) => getShownOutcome(interruption) === outcome && !isDaemon(interruption),
    ),
  });
  const daemons = {
    label: 'storage daemons',
    isHarmful: false,
    isNoticed: false,
    workloads: (all ?? []).filter(isDaemon),
  };
  return [
    ...[...harmfulOutcomes, ...briefOutcomes].map(toGroup),
    ...groupClients(all ?? [], maxClientGroups),
    ...harmlessOutcomes.map(toGroup),
    daemons,
  ].filter(({ workloads }) => workloads.length > 0);
}

/** Returns e.g. "restarts elsewhere: immich and 6 more". */
export function formatInterruptionGroup(
  { label, workloads }: InterruptionGroup,
  all: readonly Interruption[],
  maxNames: number,
): string {
  const listNames = createNamer(all);
  const names = workloads.flatMap((interruption) => {
    const reason = getShownReason(interruption);
    return listNames(interruption).map((name) => (reason === null ? name : `${name} (${reason})`));
  });
  return `${label}: ${joinFirst(names, maxNames)}`;
}

const maxMildNames = 3;
const maxClientLines = 3;

/** Returns a line for the apps whose new pods start first, if there are any. */
export const describeStartingFirst = (all: readonly Interruption[], node: string): readonly string[] =>
  groupInterruptions(
    all.filter((workload) => getShownOutcome(workload) === startsFirstLabel),
    node,
  ).map((group) => formatInterruptionGroup(group, all, Infinity));

/** Returns a line for each outcome, and names every workload that is interrupted. */
export const describeInterruptions = (all: readonly Interruption[] | null, node: string): readonly string[] =>
  groupInterruptions(all, node, maxClientLines).map((group) =>
    formatInterruptionGroup(group, all ?? [], group.isNoticed ? Infinity : maxMildNames),
  );
