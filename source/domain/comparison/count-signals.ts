import { formatNameList, joinFirst } from '../base/count-text.ts';
import { hourMs } from '../base/duration.ts';
import { getPatternKey } from '../logs/pattern-key.ts';
import { isFinalStop, type RunFinding, type Subject } from './findings.ts';
import {
  createOccurrenceLister,
  createUsualCheck,
  type RunContext,
  type RunOccurrence,
  sumOccurrences,
} from './occurrences.ts';
import type { SavedSignals } from './record.ts';
import { type SignalKind, type SignalSeries, signalKinds } from './signals.ts';
import { getLast, isThrottled, listBursts, type StreakSources, sortOccurrences, weighStreaks } from './streaks.ts';

// One rule for all signals: what is new or much more frequent on the new nodes, and goes on, stops the run. While it
// may go on, the run waits. What has ended, or does no harm, is a note.

export interface SignalInput extends RunContext, SavedSignals {
  /** The subjects that the user has muted or accepted. */
  readonly ignored: readonly string[];
}

type Occurrences = readonly RunOccurrence[];
type Outcome = Pick<RunFinding, 'verdict' | 'waitUntil'>;
type Scope = SignalInput & StreakSources;

/** One occurrence each of this many subjects is a pattern, too. */
const minSubjects = 3;
const memoryMs = hourMs;

function describeCount(all: Occurrences): string {
  const count = Math.round(sumOccurrences(all));
  return ['never', 'once'][count] ?? `${count} times`;
}

/** The kinds that do harm to an application's pods. */
const briefsByKind: Readonly<Partial<Record<SignalKind, string>>> = {
  crash: 'keeps crashing',
  failed: 'keeps failing',
  unready: 'keeps becoming unready',
};

const describePlace = (nodes: readonly string[]): string =>
  nodes.length > 0 ? `on ${formatNameList(nodes)}` : 'since the first node';

function describeCounts(found: Occurrences, others: Occurrences, nodes: readonly string[]): string {
  const [old, before] = ['old', 'before'].map((name) => describeCount(others.filter(({ group }) => group === name)));
  return `${describeCount(found)} ${describePlace(nodes)}; ${nodes.length > 0 ? `${old} on other nodes, ` : ''}${before} before`;
}

/** Until it stops the run, a rising count would print a new line each time. */
const describeRepeats = (found: Occurrences, nodes: readonly string[], scope: Scope): string =>
  [`${sumOccurrences(found) > 1 ? 'repeatedly' : 'once'} ${describePlace(nodes)}`, ...explain(found, scope)].join('; ');

/** @param others - what `found` was compared with */
function toFinding(found: Occurrences, others: Occurrences, outcome: Outcome, scope: Scope): RunFinding {
  const { signature, kind, source, subject, text, brief = briefsByKind[kind] } = getLast(found).series;
  const apps = [...new Set(found.map(({ series }) => series.subject))].filter(Boolean);
  const nodes = [...new Set(found.flatMap(({ series }) => scope.newNodes.get(series.node ?? '')?.name ?? []))];
  const isMany = apps.length > 1;
  const [node = null] = subject === '' && nodes.length === 1 ? nodes : [];
  return {
    ...outcome,
    key: `signal ${isMany ? `${signature} *` : subject || signature}`,
    subject: source === 'log' ? { kind: 'log' } : toAppSubject(kind, apps),
    node,
    ...(node === null && nodes.length > 0 && { failsOn: nodes }),
    text: [joinFirst(apps, 3), text].filter(Boolean).join(': '),
    brief: isMany
      ? `${apps.length} applications fail in the same way`
      : `${subject} ${brief ?? 'keeps failing'}`.trim(),
    reason: text,
    extent: 1,
    since: (found.find(({ excuse }) => excuse === null) ?? found[0])?.at,
    counts: isFinalStop(outcome) ? describeCounts(found, others, nodes) : describeRepeats(found, nodes, scope),
  };
}

const toAppSubject = (kind: SignalKind, [app, other]: readonly string[]): Subject => ({
  kind: app && kind in briefsByKind ? 'pods' : 'signal',
  ...(app && !other && { app }),
});

/** Says why an application's signals are not the upgrade's fault, whatever they are. */
function explain(found: Occurrences, { changed, failingJobs }: Scope): readonly string[] {
  const { subject } = getLast(found).series;
  if (failingJobs.includes(subject)) return ['it failed before the run too'];
  return changed.includes(subject) ? ['it was changed during the run'] : [];
}

function judgeFound(found: Occurrences, others: Occurrences, scope: Scope): RunFinding | [] {
  const { stops = false, dueAt = 0 } = explain(found, scope).length > 0 ? {} : weighStreaks(found, scope);
  if (stops) return toFinding(found, others, { verdict: 'stop' }, scope);
  const isOdd = found.some(({ excuse }) => excuse === null);
  if (dueAt === 0) return isOdd ? toFinding(found, others, { verdict: 'note' }, scope) : [];
  // The wait ends with the first reading after `dueAt`. Only if none comes does this time run out.
  const waitUntil = dueAt + scope.patienceMs;
  const finding = toFinding(found, others, { verdict: 'stop', waitUntil }, scope);
  if (scope.now < waitUntil) return finding;
  return { ...finding, subject: { kind: 'unread' }, text: `it is unknown whether this has ended: ${finding.text}` };
}

const patterns = new WeakMap<SignalSeries, string>();

function getPattern({ series }: RunOccurrence): string {
  if (!patterns.has(series)) patterns.set(series, getPatternKey(series.text));
  return String(patterns.get(series));
}

/** A warning on a node is also usual if other applications have the same one, such as all pods of that node. */
function createSharedCheck(all: Occurrences, scope: Scope): (found: Occurrences) => boolean {
  const isWarning = ({ series }: RunOccurrence) => series.node !== null && ['warning', 'notice'].includes(series.kind);
  const peers = Map.groupBy(
    all.filter((occurrence) => occurrence.group !== 'new' && isWarning(occurrence)),
    getPattern,
  );
  const checks = new Map([...peers].map(([pattern, same]) => [pattern, createUsualCheck(same, scope)]));
  return (found) => isWarning(getLast(found)) && checks.get(getPattern(getLast(found)))?.(found) === true;
}

/** @param all - the occurrences of one signature, oldest first */
function judgeSignature(all: Occurrences, scope: Scope): readonly RunFinding[] {
  const isFound = ({ group, series, at }: RunOccurrence): boolean =>
    group === 'new' && series.kind !== 'starting' && scope.now - at < memoryMs;
  const isShared = createSharedCheck(all, scope);
  const unusual = [...Map.groupBy(all, ({ series }) => series.subject).values()].flatMap((own) =>
    [...Map.groupBy(own.filter(isFound), ({ series }) => series.kind).values()]
      .filter((found) => !createUsualCheck(own, scope)(found) && !isShared(found))
      .map((found) => ({ found, own })),
  );
  const each = unusual.flatMap(({ found, own }) => judgeFound(found, own, scope));
  if (each.some(isFinalStop)) return each;
  const suspects = unusual.map(({ found }) => found).filter((found) => explain(found, scope).length === 0);
  const together = [...Map.groupBy(suspects, (found) => getLast(found).series.kind).values()]
    .filter((same) => same.length >= minSubjects)
    .map((same) => sortOccurrences(same.flat()))
    .filter((found) => listBursts(found).length >= minSubjects && !createUsualCheck(all, scope)(found))
    .filter((found) => weighStreaks(found, scope, minSubjects).stops);
  return [...together.map((found) => toFinding(found, all, { verdict: 'stop' }, scope)), ...each];
}

function createSources({ signals, knownUntil, logsReadAt, now }: SignalInput): StreakSources {
  const getSubjectId = ({ source, subject, node }: SignalSeries): string => `${source} ${subject} ${node}`;
  const bySubject = Map.groupBy(signals, getSubjectId);
  return {
    getReadAt: ({ series: { source, node } }) =>
      ({ pods: knownUntil, event: knownUntil, log: logsReadAt[node ?? ''] ?? 0, talos: now })[source],
    isHeldBack: (occurrence) =>
      occurrence.series.source === 'event' &&
      isThrottled(occurrence, bySubject.get(getSubjectId(occurrence.series)) ?? []),
  };
}

const getWeight = ({ kind }: SignalSeries): number => signalKinds.indexOf(kind);
const getRank = (finding: RunFinding): number => Number(finding.verdict === 'stop') + Number(isFinalStop(finding));

/** Compares the signals of the nodes that have the change with those of the others, and with the time before. */
export function countSignals(input: SignalInput): readonly RunFinding[] {
  if (input.newNodes.size === 0) return [];
  const scope = { ...input, ...createSources(input) };
  const place = createOccurrenceLister(input);
  const mayCount = ({ kind, node }: SignalSeries): boolean =>
    kind !== 'starting' && (node === null || input.newNodes.has(node));
  const heaviestFirst = input.signals
    .filter(({ subject }) => !input.ignored.includes(subject))
    .sort((a, b) => getWeight(b) - getWeight(a) || Number(a.times[0]) - Number(b.times[0]));
  const found = [...Map.groupBy(heaviestFirst, ({ signature }) => signature).values()]
    .flatMap((all) => (all.some(mayCount) ? judgeSignature(sortOccurrences(all.flatMap(place)), scope) : []))
    .sort((a, b) => getRank(b) - getRank(a));
  // A crash comes with warnings and a failed probe, but the user reads and accepts one line for each subject.
  return [...Map.groupBy(found, ({ key }) => key).values()].flatMap(([worst]) => worst ?? []);
}
