import { sortDifferences } from '../compare/compare.ts';
import type { Difference } from '../compare/types.ts';
import { formatNameList, joinFirst } from '../count-text.ts';
import { hourMs, minuteMs, secondMs } from '../duration.ts';
import { getNamespacePrefix } from './disruptions.ts';
import {
  type CanaryContext,
  countSightings,
  createSightingLister,
  getUsualRates,
  isUsual,
  type Sighting,
} from './evidence.ts';
import { type SignalKind, type SignalSeries, signalKinds } from './signals.ts';

// One rule for all signals: what is new or much more frequent on the new nodes, and goes on, is worse. While it may
// still stop, the run waits. docs/dev/canary.md has the reasons.

export interface JudgeInput extends CanaryContext {
  readonly signals: readonly SignalSeries[];
  /** `upgrade.patience`: for how long something may keep happening after a reboot or a move. */
  readonly patienceMs: number;
  /** The subjects that the user has muted or accepted. */
  readonly ignored: readonly string[];
}

/** How many occurrences without an excuse are a pattern. For warnings, a whole streak is one. */
const patternSizeByKind: Readonly<Record<SignalKind, number>> = {
  boot: 1,
  crash: 2,
  failed: 3,
  unready: 3,
  warning: 3,
  starting: Number.POSITIVE_INFINITY,
};

/** One occurrence each of this many subjects is a pattern, too. */
const minSubjects = 3;
/** Occurrences this close together are one incident. */
const sameIncidentMs = 5 * secondMs;
/** A longer pause ends a streak. Kubernetes retries most things at least every two minutes. */
const maxStreakGapMs = 150 * secondMs;
const repeatWaitsMs = { min: 15 * secondMs, single: minuteMs, max: 5 * minuteMs };
const memoryMs = hourMs;

type Streak = readonly Sighting[];

const getLast = (all: readonly Sighting[]): Sighting => all.at(-1) as Sighting;
const getSpanMs = (all: readonly Sighting[]): number => getLast(all).at - Number(all[0]?.at);

const listIncidents = (all: readonly Sighting[]): readonly Sighting[] =>
  all.reduce<Sighting[]>((kept, one) => {
    if (one.at - (kept.at(-1)?.at ?? Number.NEGATIVE_INFINITY) >= sameIncidentMs) kept.push(one);
    return kept;
  }, []);

/** Splits sightings by node and at pauses. A node that goes down in between also starts a new streak. */
function listStreaks(all: readonly Sighting[], { steps }: JudgeInput): readonly Streak[] {
  const streaks: Sighting[][] = [];
  for (const [node, own] of Map.groupBy(all, ({ series }) => series.node)) {
    for (const [index, one] of own.entries()) {
      const lastAt = own[index - 1]?.at ?? Number.NEGATIVE_INFINITY;
      const isSplit = steps.some(
        (step) => (node === null || step.node === node) && lastAt < Number(step.downAt) && Number(step.downAt) < one.at,
      );
      // A sighting stands for all since the one before it.
      if (isSplit || (one.at - lastAt) / Math.max(1, one.count) > maxStreakGapMs) streaks.push([one]);
      else streaks.at(-1)?.push(one);
    }
  }
  return streaks;
}

/** Until when the next one of a streak can be expected. Twice the gap allows for a back-off. */
function getNextDueAt(streak: Streak): number {
  const incidents = listIncidents(streak).slice(-3);
  if (incidents.length < 2) return 0;
  const gapMs = Math.max(...incidents.slice(1).map(({ at }, index) => at - Number(incidents[index]?.at)));
  return getLast(streak).at + Math.min(repeatWaitsMs.max, Math.max(repeatWaitsMs.min, 2 * gapMs + sameIncidentMs));
}

/** What has failed after some time may do so again after as long. */
function getRetrialEnd({ at, series }: Sighting, { steps }: JudgeInput): number {
  if (series.kind === 'warning') return at + repeatWaitsMs.single;
  const backAt = steps.findLast(({ node, to }) => node === series.node && to !== null && to <= at)?.to ?? 0;
  const uptimeMs = Math.min(series.uptimeMs ?? Number.POSITIVE_INFINITY, at - backAt);
  return at + Math.min(repeatWaitsMs.max, repeatWaitsMs.single + 1.5 * uptimeMs);
}

interface Weighing {
  /** The sightings that count. */
  readonly evidence: readonly Sighting[];
  /** How many separate times it has happened. */
  readonly size: number;
  /** It has outlasted the patience, and has not stopped. */
  readonly isEndless: boolean;
  /** Until when it is worth waiting for another. */
  readonly waitUntil: number;
}

/** A container that worked and then crashed has no start to finish, so each crash is judged by itself. */
function weighCrashes(all: readonly Sighting[], input: JudgeInput): Weighing {
  // A client may crash with its database, but that is no proof that it would have gone on working.
  const isSuspect = ({ excuse, series }: Sighting): boolean =>
    excuse === null || excuse === 'outage' || (excuse === 'control plane' && series.isKilled === true);
  const suspects = all.filter(isSuspect);
  const evidence = suspects.slice(0, suspects.findLastIndex(({ excuse }) => excuse === null) + 1);
  const waitUntil = Math.max(0, ...suspects.map((one) => getRetrialEnd(one, input)));
  return { evidence, size: countSightings(evidence), isEndless: false, waitUntil };
}

/** Warnings, failed probes and refused pods may go on for a while after a reboot or a move, if they then stop. */
function weighStreaks(all: readonly Sighting[], kind: SignalKind, isNovel: boolean, input: JudgeInput): Weighing {
  const streaks = listStreaks(
    all.filter(({ isDuring }) => !isDuring),
    input,
  );
  const unexcused = streaks.filter(([first]) => first?.excuse === null);
  const evidence = unexcused.flat().sort((a, b) => a.at - b.at);
  const active = streaks.filter((streak) => input.now < getNextDueAt(streak));
  const endless = active.filter(
    (streak) => getSpanMs(streak) >= input.patienceMs && countSightings(streak) >= patternSizeByKind[kind],
  );
  const separate =
    kind === 'warning' ? unexcused.flatMap((streak) => streak.slice(0, 1)).sort((a, b) => a.at - b.at) : evidence;
  const retrials =
    isNovel || kind !== 'warning' ? unexcused.filter((streak) => kind !== 'warning' || getNextDueAt(streak) === 0) : [];
  return {
    evidence: endless.length > 0 ? endless.flat().sort((a, b) => a.at - b.at) : evidence,
    size: kind === 'failed' ? countSightings(evidence) : listIncidents(separate).length,
    isEndless: endless.length > 0,
    waitUntil: Math.max(
      0,
      ...active.map(getNextDueAt),
      ...retrials.map((streak) => getRetrialEnd(getLast(streak), input)),
    ),
  };
}

/** A pattern has not ended while its next occurrence is not overdue. */
function isGoingOn({ evidence, size }: Weighing, now: number): boolean {
  return now - getLast(evidence).at <= Math.max(repeatWaitsMs.max, (2 * getSpanMs(evidence)) / Math.max(1, size - 1));
}

/** @param found - the sightings on new nodes of one signature and kind, oldest first */
function decide(
  found: readonly Sighting[],
  minSize: number,
  isNovel: boolean,
  input: JudgeInput,
): Difference['verdict'] | null {
  const { kind } = getLast(found).series;
  const weighing =
    kind === 'crash' || kind === 'boot' ? weighCrashes(found, input) : weighStreaks(found, kind, isNovel, input);
  if (weighing.isEndless || (weighing.size >= minSize && isGoingOn(weighing, input.now))) return 'worse';
  if (input.now < weighing.waitUntil) return 'settling';
  return weighing.evidence.length > 0 ? 'fine' : null;
}

function describeCount(all: readonly Sighting[]): string {
  const count = Math.round(countSightings(all));
  return ['never', 'once'][count] ?? `${count} times`;
}

/** E.g. "apps/orders: crashed with OOMKilled, exit code 137 (2 times on intel; never on other nodes, never before)" */
function toDifference(
  key: string,
  verdict: Difference['verdict'],
  found: readonly Sighting[],
  usual: readonly Sighting[],
  { newNodes }: JudgeInput,
): Difference {
  const subjects = [...new Set(found.map(({ series }) => series.subject))].filter(Boolean);
  const failsOn = [...new Set(found.flatMap(({ series }) => newNodes.get(series.node ?? '')?.name ?? []))];
  const count = (group: Sighting['group']): string => describeCount(usual.filter((one) => one.group === group));
  const counts =
    failsOn.length > 0
      ? `${describeCount(found)} on ${formatNameList(failsOn)}; ${count('old')} on other nodes, ${count('before')} before`
      : `${describeCount(found)} since the first node; ${count('before')} before`;
  const text = `${subjects.length > 0 ? `${joinFirst(subjects, 3)}: ` : ''}${getLast(found).series.text} (${counts})`;
  const difference = { key, node: null, verdict, text, extent: 1, endsByItself: true };
  if (subjects.length === 0 && failsOn.length === 1) return { ...difference, node: String(failsOn[0]) };
  return failsOn.length > 0 ? { ...difference, failsOn } : difference;
}

const countSubjects = (all: readonly Sighting[]): number => new Set(all.map(({ series }) => series.subject)).size;

/** Returns a function that says whether other subjects show that a warning has nothing to do with the change. */
function createSharedCheck(all: readonly Sighting[], input: JudgeInput): (found: readonly Sighting[]) => boolean {
  const chronic = new Set(all.flatMap(({ group, series }) => (group === 'before' ? series.subject : [])));
  const warnings = all.filter(({ series }) => series.kind === 'warning');
  const begun = warnings.filter(({ group, series }) => group === 'old' && !chronic.has(series.subject));
  const onOldNodes = getUsualRates(listIncidents(begun).length > 1 ? begun : [], input);
  const anywhere = getUsualRates(all, input);
  const before = warnings.filter(({ group, series }) => group === 'before' && series.node !== null);
  const beforeByNode = new Map(
    [...Map.groupBy(before, ({ series }) => series.node)]
      .filter(([, own]) => countSubjects(own) > 1)
      .map(([node, own]) => [node, getUsualRates(own, input)]),
  );
  return (found) => {
    const { node } = getLast(found).series;
    // Nobody knows what a node reported before an earlier run upgraded it.
    const hasNoBefore = input.newNodes.get(node ?? '')?.since !== undefined;
    const candidates = [hasNoBefore ? anywhere : onOldNodes, beforeByNode.get(node)];
    return candidates.some((rates) => rates && isUsual(found, rates, input.now));
  };
}

/** @param all - the sightings of one signature, oldest first */
function judgeSignature(
  signature: string,
  all: readonly Sighting[],
  isIgnored: (subject: string) => boolean,
  getProbeFailures: (subject: string) => readonly Sighting[],
  input: JudgeInput,
): readonly Difference[] {
  const isFound = ({ group, series, at }: Sighting): boolean =>
    group === 'new' && series.kind !== 'starting' && input.now - at < memoryMs && !isIgnored(series.subject);
  if (!all.some(isFound)) return [];
  const isNovel = all.every(({ group, excuse }) => group === 'new' || excuse !== null);
  const isShared = createSharedCheck(all, input);
  const unusual = [...Map.groupBy(all, ({ series }) => series.subject)].flatMap(([subject, own]) =>
    [...Map.groupBy(own.filter(isFound), ({ series }) => series.kind)].flatMap(([kind, found]) => {
      const usual = kind === 'unready' ? [...own, ...getProbeFailures(subject)] : own;
      const isFine = (kind === 'warning' && isShared(found)) || isUsual(found, getUsualRates(usual, input), input.now);
      return isFine ? [] : { subject, kind, found, usual: own };
    }),
  );
  const each = unusual.flatMap(({ subject, kind, found, usual }) => {
    const verdict = decide(found, patternSizeByKind[kind], isNovel, input);
    return verdict ? toDifference(`signal ${subject || signature}`, verdict, found, usual, input) : [];
  });
  if (each.some(({ verdict }) => verdict === 'worse')) return each;
  const together = [...Map.groupBy(unusual, ({ kind }) => kind).values()]
    .filter((same) => same.length >= minSubjects)
    .map((same) => same.flatMap(({ found }) => found).sort((a, b) => a.at - b.at))
    .filter(
      (found) => listIncidents(found).length >= minSubjects && !isUsual(found, getUsualRates(all, input), input.now),
    )
    .flatMap((found) => {
      const verdict = decide(found, minSubjects, false, input);
      const isNews = verdict === 'worse' || (verdict === 'settling' && each.every((one) => one.verdict === 'fine'));
      return isNews ? toDifference(`signal ${signature} *`, verdict, found, all, input) : [];
    });
  return [...together, ...each];
}

/** Compares the signals of the nodes that have the change with those of the others, and with the time before. */
export function judgeSignals(input: JudgeInput): readonly Difference[] {
  if (input.newNodes.size === 0) return [];
  const ignored = new Set([...input.ignored, ...input.changed]);
  const isIgnored = (subject: string): boolean => ignored.has(subject) || ignored.has(getNamespacePrefix(subject));
  const bySubject = Map.groupBy(input.signals, ({ subject }) => subject);
  const listSightings = createSightingLister(input);
  const toSightings = (all: readonly SignalSeries[]): readonly Sighting[] =>
    all.flatMap(listSightings).sort((a, b) => a.at - b.at);
  // Kubernetes does not keep when a pod was unready, but it keeps the events that came with it.
  const getProbeFailures = (subject: string) =>
    toSightings(bySubject.get(subject) ?? []).filter(({ group }) => group === 'before');
  const mayCount = ({ kind, node }: SignalSeries): boolean =>
    kind !== 'starting' && (node === null || input.newNodes.has(node));
  const weightiestFirst = input.signals.toSorted((a, b) => signalKinds.indexOf(b.kind) - signalKinds.indexOf(a.kind));
  const found = [...Map.groupBy(weightiestFirst, ({ signature }) => signature)].flatMap(([signature, all]) =>
    all.some(mayCount) ? judgeSignature(signature, toSightings(all), isIgnored, getProbeFailures, input) : [],
  );
  // A crash comes with warnings and a failed probe, but the user reads and accepts one line for each subject.
  return [...Map.groupBy(sortDifferences(found), ({ key }) => key).values()].flatMap(([worst]) => worst ?? []);
}
