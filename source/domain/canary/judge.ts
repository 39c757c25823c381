import { sortDifferences } from '../compare/compare.ts';
import type { Difference } from '../compare/types.ts';
import { formatNameList, joinFirst } from '../count-text.ts';
import { hourMs } from '../duration.ts';
import { getNamespacePrefix } from './disruptions.ts';
import {
  type CanaryContext,
  createOccurrenceLister,
  getUsualRates,
  isUsual,
  type RunOccurrence,
  sumOccurrences,
  type UsualRates,
} from './evidence.ts';
import { getLastOccurrence, judgePattern, listIncidents, patternSizeByKind, sortOccurrences } from './patterns.ts';
import { type SignalSeries, signalKinds } from './signals.ts';

// One rule for all signals: what is new or much more frequent on the new nodes, and goes on, is worse. While it may
// still stop, the run waits. docs/dev/canary.md has the reasons.

export interface JudgeInput extends CanaryContext {
  readonly signals: readonly SignalSeries[];
  /** The subjects that the user has muted or accepted. */
  readonly ignored: readonly string[];
}

/** One occurrence each of this many subjects is a pattern, too. */
const minSubjects = 3;
const memoryMs = hourMs;

function describeCount(all: readonly RunOccurrence[]): string {
  const count = Math.round(sumOccurrences(all));
  return ['never', 'once'][count] ?? `${count} times`;
}

/** E.g. "apps/orders: crashed with OOMKilled, exit code 137 (2 times on intel; never on other nodes, never before)" */
function toDifference(
  key: string,
  verdict: Difference['verdict'],
  found: readonly RunOccurrence[],
  usual: readonly RunOccurrence[],
  { newNodes }: JudgeInput,
): Difference {
  const subjects = [...new Set(found.map(({ series }) => series.subject))].filter(Boolean);
  const failsOn = [...new Set(found.flatMap(({ series }) => newNodes.get(series.node ?? '')?.name ?? []))];
  const count = (group: RunOccurrence['group']): string => describeCount(usual.filter((one) => one.group === group));
  const where = failsOn.length > 0 ? `on ${formatNameList(failsOn)}` : 'since the first node';
  const usually = `${failsOn.length > 0 ? `${count('old')} on other nodes, ` : ''}${count('before')} before`;
  // While the run waits, a rising count would print a new line each time.
  const counts =
    verdict === 'settling'
      ? `${found.length > 1 ? 'repeatedly' : 'once'} ${where}`
      : `${describeCount(found)} ${where}; ${usually}`;
  const text = `${subjects.length > 0 ? `${joinFirst(subjects, 3)}: ` : ''}${getLastOccurrence(found).series.text} (${counts})`;
  const difference = { key, node: null, verdict, text, extent: 1, endsByItself: true };
  if (subjects.length === 0 && failsOn.length === 1) return { ...difference, node: String(failsOn[0]) };
  return failsOn.length > 0 ? { ...difference, failsOn } : difference;
}

const countSubjects = (all: readonly RunOccurrence[]): number => new Set(all.map(({ series }) => series.subject)).size;

/** Returns a function that says whether other subjects show that a warning has nothing to do with the change. */
function createSharedCheck(
  all: readonly RunOccurrence[],
  anywhere: UsualRates,
  input: JudgeInput,
): (found: readonly RunOccurrence[]) => boolean {
  const chronic = new Set(all.flatMap(({ group, series }) => (group === 'before' ? series.subject : [])));
  const warnings = all.filter(({ series }) => series.kind === 'warning');
  const begun = warnings.filter(({ group, series }) => group === 'old' && !chronic.has(series.subject));
  const onOldNodes = getUsualRates(listIncidents(begun).length > 1 ? begun : [], input);
  const before = warnings.filter(({ group, series }) => group === 'before' && series.node !== null);
  const beforeByNode = new Map(
    [...Map.groupBy(before, ({ series }) => series.node)]
      .filter(([, own]) => countSubjects(own) > 1)
      .map(([node, own]) => [node, getUsualRates(own, input)]),
  );
  return (found) => {
    const { node } = getLastOccurrence(found).series;
    // Nobody knows what a node reported before an earlier run upgraded it.
    const hasNoBefore = input.newNodes.get(node ?? '')?.since !== undefined;
    const candidates = [hasNoBefore ? anywhere : onOldNodes, beforeByNode.get(node)];
    return candidates.some((rates) => rates && isUsual(found, rates));
  };
}

/** @param all - the occurrences of one signature, oldest first */
function judgeSignature(
  signature: string,
  all: readonly RunOccurrence[],
  isIgnored: (subject: string) => boolean,
  getProbeFailures: (subject: string) => readonly RunOccurrence[],
  input: JudgeInput,
): readonly Difference[] {
  const isFound = ({ group, series, at }: RunOccurrence): boolean =>
    group === 'new' && series.kind !== 'starting' && input.now - at < memoryMs && !isIgnored(series.subject);
  if (!all.some(isFound)) return [];
  const isNovel = all.every(({ group, excuse }) => group === 'new' || excuse !== null);
  const anywhere = getUsualRates(all, input);
  const isShared = createSharedCheck(all, anywhere, input);
  const unusual = [...Map.groupBy(all, ({ series }) => series.subject)].flatMap(([subject, own]) =>
    [...Map.groupBy(own.filter(isFound), ({ series }) => series.kind)].flatMap(([kind, found]) => {
      const usual = kind === 'unready' ? [...own, ...getProbeFailures(subject)] : own;
      const isFine = (kind === 'warning' && isShared(found)) || isUsual(found, getUsualRates(usual, input));
      return isFine ? [] : { subject, kind, found, usual: own };
    }),
  );
  const each = unusual.flatMap(({ subject, kind, found, usual }) => {
    const verdict = judgePattern(found, { minSize: patternSizeByKind[kind], isNovel }, input);
    return verdict ? toDifference(`signal ${subject || signature}`, verdict, found, usual, input) : [];
  });
  if (each.some(({ verdict }) => verdict === 'worse')) return each;
  const together = [...Map.groupBy(unusual, ({ kind }) => kind).values()]
    .filter((same) => same.length >= minSubjects)
    .map((same) => sortOccurrences(same.flatMap(({ found }) => found)))
    .filter((found) => listIncidents(found).length >= minSubjects && !isUsual(found, anywhere))
    .flatMap((found) => {
      const verdict = judgePattern(found, { minSize: minSubjects, isNovel: false }, input);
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
  const listOccurrences = createOccurrenceLister(input);
  const toOccurrences = (all: readonly SignalSeries[]): readonly RunOccurrence[] =>
    sortOccurrences(all.flatMap(listOccurrences));
  // Kubernetes does not keep when a pod was unready, but it keeps the events that came with it.
  const getProbeFailures = (subject: string) =>
    toOccurrences(bySubject.get(subject) ?? []).filter(({ group }) => group === 'before');
  const mayCount = ({ kind, node }: SignalSeries): boolean =>
    kind !== 'starting' && (node === null || input.newNodes.has(node));
  const heaviestFirst = input.signals.toSorted(
    (a, b) => signalKinds.indexOf(b.kind) - signalKinds.indexOf(a.kind) || Number(a.times[0]) - Number(b.times[0]),
  );
  const found = [...Map.groupBy(heaviestFirst, ({ signature }) => signature)].flatMap(([signature, all]) =>
    all.some(mayCount) ? judgeSignature(signature, toOccurrences(all), isIgnored, getProbeFailures, input) : [],
  );
  // A crash comes with warnings and a failed probe, but the user reads and accepts one line for each subject.
  return [...Map.groupBy(sortDifferences(found), ({ key }) => key).values()].flatMap(([worst]) => worst ?? []);
}
