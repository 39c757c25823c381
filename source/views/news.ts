import { formatClockTime, formatDayAndTime } from '../domain/base/clock-time.ts';
import { formatNameList } from '../domain/base/count-text.ts';
import type { News } from '../domain/incidents/news.ts';
import { getSubjectId, getSubjectName, hasSameSubject } from '../domain/incidents/problem-parts.ts';
import { describeNames, describeProblems } from '../domain/problems/explain/describe-problems.ts';
import type { ClusterProblem, ProblemSubject } from '../domain/problems/problems.ts';
import type { Message } from '../state/incidents/send-news.ts';

/** A lock screen shows about 110 characters, and the cluster's name comes first. */
const maxSentenceLength = 90;
/** What is left matters more than what was wrong. */
const maxPastLength = 40;

/** The end of one problem makes its subject healthy only if it has no other. */
export function getNewsLabel({ kind, problem }: News, problems: readonly ClusterProblem[]) {
  if (kind !== 'end') return problem.severity;
  const parts = problems.flatMap((clusterProblem) => [
    clusterProblem,
    ...clusterProblem.effects,
    ...clusterProblem.reasons,
  ]);
  const hasOthers = parts.some((part) => problem.subject.kind === 'cluster' || hasSameSubject(part, problem));
  return hasOthers ? 'resolved' : 'healthy';
}

const toProblems = (news: readonly News[]): readonly ClusterProblem[] => news.map(({ problem }) => problem);

/** The text of a lost link is a question. */
function describeInSentence(problems: readonly ClusterProblem[]): string {
  const { text } = describeProblems(problems, maxSentenceLength);
  return text.endsWith('?') ? text : `${text}.`;
}

function describeAlarms(alarms: readonly News[]): string {
  const prefix = alarms.every(({ kind }) => kind === 'update') ? 'Update: ' : '';
  const sentence = prefix + describeInSentence(toProblems(alarms));
  const flapping = toProblems(alarms.filter(({ kind }) => kind === 'flapping'));
  if (flapping.length === 0) return sentence;
  const who = alarms.length === 1 ? 'It is' : describeNames(flapping, 'is', 'are');
  return `${sentence} ${who} flapping; no more messages until that is steady.`;
}

/** Says what was wrong, if that is one short thing, and when, if the receiver has missed it. */
function describePast([end, ...others]: readonly News[]): string {
  if (!end || others.length > 0 || end.problem.short.length > maxPastLength) return '';
  const { problem, missedSince, at } = end;
  const period =
    missedSince === undefined ? '' : `, from ${formatDayAndTime(missedSince, at)} to ${formatClockTime(at)}`;
  return ` (was: ${problem.short}${period})`;
}

function describeEnds(ends: readonly News[], { problems, open }: Message): readonly string[] {
  const sentences: string[] = [];
  const ofCluster = ends.filter(({ problem }) => problem.subject.kind !== 'link');
  if (ofCluster.length < ends.length) sentences.push('This computer reaches the cluster again.');
  const isHealthy = (end: News): boolean =>
    getNewsLabel(end, problems) === 'healthy' && !open.some((subject) => hasSameSubject({ subject }, end.problem));
  const healthy = ofCluster.filter(isHealthy);
  const better = ofCluster.filter((end) => !isHealthy(end));
  if (healthy.length > 0)
    sentences.push(`${describeNames(toProblems(healthy), 'is', 'are')} healthy again${describePast(healthy)}.`);
  if (better.length > 0)
    sentences.push(`${describeNames(toProblems(better), 'has', 'have')} one problem less${describePast(better)}.`);
  return sentences;
}

/** A subject may be open without a problem on the list, while it is starting, flapping or not read. */
function describeRest({ news, problems, open }: Message): string | null {
  const told = toProblems(news.filter(({ kind }) => kind !== 'end'));
  const alarms = problems.filter(({ key, excuse }) => excuse === null && !told.some((other) => other.key === key));
  const listedIds = new Set([...told, ...alarms].flatMap((problem) => [problem, ...problem.effects]).map(getSubjectId));
  const toName = (subject: ProblemSubject): string => getSubjectName({ subject });
  const unsure = open.filter((subject) => !listedIds.has(getSubjectId({ subject }))).map(toName);
  const sentences: string[] = [];
  if (alarms.length > 0) sentences.push(`Still open: ${describeInSentence(alarms)}`);
  if (unsure.length > 0) sentences.push(`No all-clear yet for ${formatNameList(unsure)}.`);
  if (sentences.length > 0) return sentences.join(' ');
  return told.length === 0 ? 'No alarm is left.' : null;
}

/** Bad news comes first, in the words of row 2. Good news says what is left. It quotes no logs. */
export function describeMessage(message: Message): string {
  const alarms = message.news.filter(({ kind }) => kind !== 'end');
  const ends = message.news.filter(({ kind }) => kind === 'end');
  if (ends.length === 0) return describeAlarms(alarms);
  const sentences = [
    alarms.length > 0 && describeAlarms(alarms),
    ...describeEnds(ends, message),
    describeRest(message),
  ];
  return sentences.filter(Boolean).join(' ');
}
