import { pluralize } from '../../base/count-text.ts';
import { findingRulesByName } from '../../cluster/status/finding-kinds.ts';
import { hasTopic } from '../../doctor/finding.ts';
import { createAppNamer } from '../../kubernetes/workload.ts';
import type { ClusterProblem, ProblemPart } from '../problems.ts';

// One sentence for a list of problems. Row 2, the window's title and notifications all use it.

/** Longer names are counted, so that the end of the sentence fits 80 columns. */
const maxNamesLength = 30;

/** A sentence, or a part of one. It lists what it says, so that the rows below it can leave that out. */
export interface Headline {
  readonly text: string;
  /** The keys of the problems whose subject and cause it gives. A count or a mere label does not do that. */
  readonly statedKeys: readonly string[];
  /** The applications that it names as down, as NAMESPACE/NAME. */
  readonly downApps: readonly string[];
}

export const noHeadline: Headline = { text: '', statedKeys: [], downApps: [] };

const joinClauses = (clauses: readonly Headline[], separator: string): Headline => ({
  text: clauses.map(({ text }) => text).join(separator),
  statedKeys: clauses.flatMap(({ statedKeys }) => statedKeys),
  downApps: clauses.flatMap(({ downApps }) => downApps),
});

type Group<T> = readonly [T, ...T[]];

const groupBy = <T>(items: readonly T[], getKey: (item: T) => string): readonly Group<T>[] =>
  [...Map.groupBy(items, getKey).values()].flatMap(([first, ...others]) => (first ? [[first, ...others]] : []));

const canNameAll = (names: readonly string[]): boolean =>
  names.length <= 1 || (names.length === 2 && names.join(' and ').length <= maxNamesLength);

const nameOrCount = (names: readonly string[], noun: string): string =>
  canNameAll(names) ? names.join(' and ') : pluralize(names.length, noun);

const withoutNamespaces = (apps: readonly string[]): readonly string[] => apps.map(createAppNamer(apps));

const listNames = (parts: readonly ProblemPart[], kind: 'node' | 'app'): readonly string[] => [
  ...new Set(parts.flatMap(({ subject }) => (subject.kind === kind ? subject.name : []))),
];

const otherSubjectNames = {
  etcd: 'etcd',
  storage: 'storage',
  link: 'the link',
  cluster: 'the cluster',
  run: 'the run',
};

/** Returns e.g. "intel is", or "3 nodes and postgres are". */
export function describeNames(parts: readonly ProblemPart[], singular: string, plural: string): string {
  const nodes = listNames(parts, 'node');
  const apps = withoutNamespaces(listNames(parts, 'app'));
  const names: string[] = [];
  if (nodes.length > 0) names.push(nameOrCount(nodes, 'node'));
  if (apps.length > 0) names.push(nameOrCount(apps, 'app'));
  const others = new Set(parts.flatMap(({ subject }) => ('name' in subject ? [] : otherSubjectNames[subject.kind])));
  const isOne = nodes.length + apps.length + others.size === 1;
  return `${[...names, ...others].join(' and ')} ${isOne ? singular : plural}`;
}

const listDownApps = (problems: readonly ClusterProblem[]): readonly string[] => [
  ...new Set(problems.flatMap(({ takesDown }) => takesDown.apps)),
];

/** Returns no names if the headline has them all. */
export function listUnnamedDownApps(problems: readonly ClusterProblem[], { downApps }: Headline): readonly string[] {
  const apps = listDownApps(problems);
  return apps.every((app) => downApps.includes(app)) ? [] : withoutNamespaces(apps);
}

/** Names the worst loss, if there is one. */
export function describeLoss(problems: readonly ClusterProblem[]): Headline | null {
  if (problems.some(({ subject, takesDown }) => subject.kind !== 'storage' && takesDown.data.length > 0))
    return { ...noHeadline, text: 'data is unavailable' };
  const apps = listDownApps(problems);
  if (apps.length === 0) return null;
  const names = withoutNamespaces(apps);
  const text = `${nameOrCount(names, 'app')} ${apps.length === 1 ? 'is' : 'are'} down`;
  return { ...noHeadline, text, downApps: canNameAll(names) ? apps : [] };
}

/** Names those that fail like the worst one, and counts the others. */
export function describeFailingApps(worst: ProblemPart, apps: readonly ProblemPart[]): string {
  const alike = Map.groupBy(apps, ({ short }) => short).get(worst.short) ?? [];
  const others = apps.length - alike.length;
  const rest = others === 0 ? '' : `, and ${others} more ${others === 1 ? 'is' : 'are'} failing`;
  return `${describeNames(alike, 'is', 'are')} ${worst.short}${rest}`;
}

/** A label replaces a text that is too long, or that does not fit all nodes of the group. */
function findBetterLabel(group: Group<ClusterProblem>, isBrief: boolean): string | null {
  const [{ short, finding }] = group;
  if (isBrief && finding?.name === 'extension') return 'an extension is not running';
  const label = (finding && findingRulesByName[finding.name].label) ?? null;
  const isAlike = groupBy(group, (problem) => problem.short).length === 1;
  if (!isAlike || (group.length > 1 && finding?.beginsWithVerb)) return label;
  return isBrief && label && label.length < short.length ? label : null;
}

/** Returns null unless its kind has words of its own here, which say all that the doctor's do. */
function describeKnownKind(group: Group<ClusterProblem>, isBrief: boolean): string | null {
  const [{ finding }] = group;
  const who = nameOrCount(listNames(group, 'node'), 'node');
  if (finding?.key === 'etcd:alarm:NOSPACE')
    return `etcd is full on ${who}${isBrief ? '' : ', so Kubernetes cannot write'}`;
  if (finding?.name === 'not-responding') return `${describeNames(group, 'is', 'are')} not responding`;
  const stage = hasTopic(finding, 'shutdown') && finding?.reasons?.[0]?.compact;
  if (stage && group.length === 1) return `${who} is ${stage}`;
  if (finding?.name === 'maintenance') return `${describeNames(group, 'is', 'are')} in maintenance mode`;
  return finding?.name === 'cni' ? `${describeNames(group, 'has', 'have')} no pod network` : null;
}

const toKeys = (problems: readonly ClusterProblem[]): readonly string[] => problems.map(({ key }) => key);

/** @param before - the group of the clause before, whose node need not be named again */
function describeNodes(group: Group<ClusterProblem>, isBrief: boolean, before: readonly ClusterProblem[]): Headline {
  const [{ short, finding, excuse, severity }] = group;
  const names = listNames(group, 'node');
  const who = nameOrCount(names, 'node');
  const summarize = (text: string): Headline => ({ ...noHeadline, text });
  const state = (text: string, stated: readonly ClusterProblem[]): Headline => ({
    ...summarize(text),
    statedKeys: canNameAll(names) ? toKeys(stated) : [],
  });
  if (excuse === 'starting') return summarize(`${describeNames(group, 'is', 'are')} starting`);
  const known = describeKnownKind(group, isBrief);
  if (known) return state(known, group);
  if (severity === 'unknown' && names.length > 1) return summarize(`${who}: health unknown`);
  const prefix = names.length === 1 && listNames(before, 'node').join() === who ? '' : `${who}: `;
  const label = findBetterLabel(group, isBrief);
  if (label) return summarize(prefix + label);
  const alike = group.filter((problem) => problem.short === short);
  return state(finding?.beginsWithVerb && names.length === 1 ? `${who} ${short}` : prefix + short, alike);
}

function describeApps(group: Group<ClusterProblem>): Headline {
  const named = canNameAll(withoutNamespaces(listNames(group, 'app'))) ? group : [];
  // A CronJob's name, such as "backup", would be taken for the thing itself.
  const kind = group.length === 1 && group[0].isRecurring ? 'the CronJob ' : '';
  return {
    text: `${kind}${describeNames(group, 'is', 'are')} ${group[0].short}`,
    statedKeys: toKeys(named.filter(({ appCause }) => !appCause)),
    downApps: listDownApps(named),
  };
}

/** Returns e.g. "postgres is down: its volume is full", if the problem hits one application for a known reason. */
function describeAppAndCause([problem, ...others]: Group<ClusterProblem>): Headline | null {
  if (!problem.appCause || others.length > 0) return null;
  const [app, ...otherApps] = [problem, ...problem.effects].filter(({ subject }) => subject.kind === 'app');
  if (!app || otherApps.length > 0 || app.isSinceUpgrade) return null;
  const text = `${describeFailingApps(app, [app])}: ${problem.appCause}`;
  return { text, statedKeys: [problem.key], downApps: listDownApps([problem]) };
}

function describeGroup(
  group: Group<ClusterProblem>,
  isBrief: boolean,
  before: readonly ClusterProblem[] = [],
): Headline {
  const [{ subject, short, key }] = group;
  if (subject.kind === 'node') return describeNodes(group, isBrief, before);
  return subject.kind === 'app' ? describeApps(group) : { ...noHeadline, text: short, statedKeys: [key] };
}

/** Nodes with the same kind of fault share a clause, as do applications in the same state. */
function getGroupKey({ subject, key, short, finding, excuse }: ClusterProblem): string {
  if (subject.kind !== 'node') return subject.kind === 'app' ? `app ${short}` : key;
  if (excuse === 'starting') return excuse;
  // A node that is silent and one in maintenance mode have the same key.
  return finding ? `node ${finding.name} ${finding.key}` : `node ${short}`;
}

const isQuorumOrDataLost = ({ finding }: ClusterProblem): boolean =>
  finding?.name === 'etcd-quorum' || finding?.name === 'data-unavailable';

/** Says what broke and what that costs, in as many words as it takes. */
function describeInFull(groups: readonly Group<ClusterProblem>[]): Headline {
  const clauses = groups.map((group, index) => {
    const before = groups[index - 1] ?? [];
    const cause = describeGroup(group, false, describeLoss(before) ? [] : before);
    const loss = group[0].subject.kind === 'app' ? null : describeLoss(group);
    return describeAppAndCause(group) ?? (loss ? joinClauses([cause, loss], ', and ') : cause);
  });
  return joinClauses(clauses, '; ');
}

/** Returns the clauses by importance. One of them is for all applications that are down, whatever the cause. */
function listClauses(groups: readonly Group<ClusterProblem>[], isBrief: boolean): readonly Headline[] {
  const loss = describeLoss(groups.flat());
  const isInLoss = ([{ subject, takesDown, isSinceUpgrade }]: Group<ClusterProblem>): boolean =>
    subject.kind === 'app' && takesDown.apps.length > 0 && !isSinceUpgrade;
  // Problems of one node may share their brief label.
  const getLabelKey = (group: Group<ClusterProblem>): string =>
    group[0].subject.kind === 'node'
      ? `${listNames(group, 'node')} ${findBetterLabel(group, isBrief) ?? group[0].short}`
      : group[0].key;
  const named = groupBy(
    groups.filter((group) => !isInLoss(group)),
    getLabelKey,
  ).map(([first]) => first);
  const clauses = named.map((group, index) => describeGroup(group, isBrief, named[index - 1]));
  const isLossNamed = groups.every((group) => group[0].subject.kind === 'app' && !isInLoss(group));
  if (!loss || isLossNamed) return clauses;
  return clauses.toSpliced(groups.filter(([first]) => isQuorumOrDataLost(first)).length, 0, loss);
}

/**
 * A lost quorum and lost data come first. Two problems are always named; of more, those that do not fit are counted.
 * @param problems - the worst first
 */
export function describeProblems(problems: readonly ClusterProblem[], maxLength: number): Headline {
  const sorted = problems.toSorted((a, b) => Number(isQuorumOrDataLost(b)) - Number(isQuorumOrDataLost(a)));
  const groups = groupBy(sorted, getGroupKey);
  const brief = listClauses(groups, true);
  const candidates = [describeInFull(groups), joinClauses(listClauses(groups, false), '; '), joinClauses(brief, '; ')];
  for (let count = brief.length - 1; count >= (brief.length > 2 ? 1 : 2); count -= 1) {
    const rest = { ...noHeadline, text: pluralize(brief.length - count, 'more problem') };
    candidates.push(joinClauses([...brief.slice(0, count), rest], '; '));
  }
  return candidates.find(({ text }) => text.length <= maxLength) ?? candidates.at(-1) ?? noHeadline;
}
