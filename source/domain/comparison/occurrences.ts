import { minuteMs, secondMs } from '../base/duration.ts';
import { isNetworkWorkload } from '../doctor/pods/system-pods.ts';
import type { Disruptions, NodeStep, Outage } from './disruptions.ts';
import { listOccurrences, type SignalSeries } from './signals.ts';

export interface RunContext extends Disruptions {
  readonly now: number;
  /** When the run began. */
  readonly begunAt: number;
  /** `upgrade.patience`: for how long something may keep happening after a reboot or a move. */
  readonly patienceMs: number;
  /** The nodes that have the change, by their names in Kubernetes. `since` is set if no step shows when they got it. */
  readonly newNodes: ReadonlyMap<string, { readonly name: string; readonly since?: number | undefined }>;
}

/** One occurrence of a signal, with its place in the run. */
export interface RunOccurrence {
  readonly series: SignalSeries;
  readonly at: number;
  readonly count: number;
  /** `new`: on a node that has the change, or anywhere since the first node got it. */
  readonly group: 'before' | 'old' | 'new';
  /** When the last disruption that could explain it ended. That is later than `at` if it was still going on. */
  readonly calmFrom: number;
  /** The absence of a `node`, or the `outage` of an application, at that time or just before. */
  readonly excuse: 'node' | 'outage' | null;
}

/** Programs need this long to notice that a node or an application is back. */
const excuseMs = 30 * secondMs;
/** An application that stays down for longer has a problem of its own, and explains nothing. */
const maxOutageMs = 15 * minuteMs;
/** The record of applications learns of an outage a moment after its clients, and events have whole seconds. */
const leadMs = 2 * secondMs;

const getEnd = ({ to }: { readonly to: number | null }): number => to ?? Number.POSITIVE_INFINITY;

/** Returns the latest end of those that had begun by that time. */
const findEnd = (periods: readonly Pick<Outage, 'from' | 'to'>[] = [], at: number): number =>
  periods.reduce(
    (end, outage) => (outage.from - leadMs <= at ? Math.max(end, getEnd(outage)) : end),
    Number.NEGATIVE_INFINITY,
  );

/** The same, for periods that the thousands of warnings of a storm share. */
function createEndLookup(periods: readonly Pick<Outage, 'from' | 'to'>[]): (at: number) => number {
  const bySecond = new Map<number, number>();
  return (at) => {
    const second = Math.round(at / secondMs);
    return bySecond.getOrInsertComputed(second, () => findEnd(periods, second * secondMs));
  };
}

/** Null for what counts for neither side: a node's own step, and a node that had the change and lost it. */
function getGroup({ node, source }: SignalSeries, at: number, steps: readonly NodeStep[], context: RunContext) {
  const changedAt = steps.find(({ downAt }) => downAt !== null)?.from ?? Number.POSITIVE_INFINITY;
  if (node === null) return at < changedAt ? 'before' : 'new';
  // A log is not read during a step, so what it has from that time is of the new boot, and shows an error's rhythm.
  if (source !== 'log' && findEnd(steps, at) >= at) return null;
  const known = context.newNodes.get(node);
  if (at > (known?.since ?? changedAt)) return known ? 'new' : null;
  return at < context.begunAt ? 'before' : 'old';
}

/** Returns a function that places each occurrence of a series in the run. */
export function createOccurrenceLister(context: RunContext): (series: SignalSeries) => readonly RunOccurrence[] {
  const outages = context.outages.map((outage) => ({
    ...outage,
    to: Math.min(getEnd(outage), outage.from + maxOutageMs),
  }));
  const absences = context.steps.flatMap((step) => (step.downAt === null ? [] : { ...step, from: step.downAt }));
  const stepsByNode = Map.groupBy(context.steps, ({ node }): string | null => node);
  const outagesByNode = Map.groupBy(outages, ({ node }): string | null | undefined => node);
  const findAnyNodeBack = createEndLookup(absences);
  const findControlPlaneBack = createEndLookup(absences.filter(({ isControlPlane }) => isControlPlane));
  const findAllAppsBack = createEndLookup(outages.filter(({ isDown }) => isDown));

  /** Peers warn of any node that is away. But only an API server's absence makes other things fail. */
  function findOtherNodesBack({ kind }: SignalSeries, at: number): number {
    return kind === 'warning' || kind === 'notice' ? findAnyNodeBack(at) : findControlPlaneBack(at);
  }

  /** An agent of the pod network may need its operator. Other applications wait for the agent, behind the cordon. */
  function findHelpersBack(agent: string, at: number): number {
    const prefix = agent.slice(0, agent.indexOf('/') + 1);
    const helpers = outages.filter(({ subject, isDown }) => isDown && subject.startsWith(prefix));
    return findEnd(helpers, at);
  }

  /** A pod may need any application, or a pod that still starts on its node, such as the network's agent. A node needs none. */
  function findAppsBack({ subject, node }: SignalSeries, at: number): number {
    if (subject === '' && node !== null) return Number.NEGATIVE_INFINITY;
    const neededBackAt = isNetworkWorkload(subject) ? findHelpersBack(subject, at) : findAllAppsBack(at);
    return Math.max(neededBackAt, findEnd(outagesByNode.get(node), at));
  }

  function explain(series: SignalSeries, at: number): Pick<RunOccurrence, 'calmFrom' | 'excuse'> {
    // The run's own boots are no signals, and nothing excuses another.
    if (series.kind === 'boot') return { calmFrom: Number.NEGATIVE_INFINITY, excuse: null };
    const ownBackAt = findEnd(stepsByNode.get(series.node), at);
    const nodesBackAt = Math.max(ownBackAt, findOtherNodesBack(series, at));
    const calmFrom = Math.max(nodesBackAt, findAppsBack(series, at));
    // A program may exit without an API server, but nothing kills it for that.
    if (at <= (series.isKilled ? ownBackAt : nodesBackAt) + excuseMs) return { calmFrom, excuse: 'node' };
    return { calmFrom, excuse: at <= calmFrom + excuseMs ? 'outage' : null };
  }

  return (series) => {
    const steps = series.node === null ? context.steps : (stepsByNode.get(series.node) ?? []);
    return listOccurrences(series).flatMap(([at, count]) => {
      const group = getGroup(series, at, steps, context);
      return group === null ? [] : { series, at, count, group, ...explain(series, at) };
    });
  };
}

export const sumOccurrences = (all: readonly RunOccurrence[]): number => all.reduce((sum, { count }) => sum + count, 0);

/** Failing this many times as often as usual is still chance. */
const chanceFactor = 3;
/** So are a few more than that, if it usually happens within this time. */
const slack = { count: 3, ms: 30 * minuteMs };

/** @param all - oldest first */
const summarize = (all: readonly RunOccurrence[]) => ({
  count: sumOccurrences(all),
  nodes: Math.max(1, new Set(all.map(({ series }) => series.node)).size),
  /** From the first until the last, or until `end` if that is later. */
  getSpanMs: (end = 0): number => Math.max(minuteMs, Math.max(end, all.at(-1)?.at ?? 0) - (all[0]?.at ?? end)),
});

/**
 * Returns a function that says whether the time before or the old nodes show such signals about as often.
 * @param others - occurrences of any group, oldest first
 */
export function createUsualCheck(others: readonly RunOccurrence[], { begunAt }: RunContext) {
  const before = summarize(others.filter(({ group }) => group === 'before'));
  const old = summarize(others.filter(({ group, excuse }) => group === 'old' && excuse === null));
  return (found: readonly RunOccurrence[]): boolean => {
    const { count, nodes, getSpanMs } = summarize(found);
    // From then on, quiet on old nodes proves nothing, because the pod may simply have moved.
    const movedAt = Number(found[0]?.at);
    const rate = Math.max(
      before.count / before.getSpanMs(found[0]?.series.node === null ? movedAt : begunAt),
      (old.count / old.getSpanMs(movedAt)) * Math.max(1, nodes / old.nodes),
    );
    return count <= Math.ceil(chanceFactor * rate * getSpanMs() + Math.min(slack.count, rate * slack.ms));
  };
}
