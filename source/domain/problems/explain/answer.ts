import { formatDayAndTime } from '../../base/clock-time.ts';
import type { Answer } from '../../base/frame.ts';
import { capitalizeUnlessName } from '../../base/sentence.ts';
import { type ClusterProblem, type ProblemPart, stopsAllWrites } from '../problems.ts';
import { describeFailingApps, describeLoss, describeProblems, type Headline, noHeadline } from './describe-problems.ts';
import { answerWithoutAlarm, type HealthyAnswerSources } from './healthy-answer.ts';

const moodsBySeverity = { unhealthy: 'failure', degraded: 'warning', unknown: 'unknown' } as const;
/** Row 2 has room for this much at 80 columns. */
const maxSentenceLength = 75;

/** @param apps - the worst first */
export function answerForApps(apps: readonly ProblemPart[]): Answer | null {
  const [worst] = apps;
  return worst ? { mood: moodsBySeverity[worst.severity], text: `${describeFailingApps(worst, apps)}.` } : null;
}

/** A sentence about a node does not name the upgrade that has broken an application, which matters more than the time. */
function describeStart(worst: ClusterProblem, problems: readonly ClusterProblem[], now: number): string | null {
  const blamed = problems
    .flatMap((problem) => [problem, ...problem.effects])
    .filter(({ isSinceUpgrade }) => isSinceUpgrade);
  if (blamed[0] && problems.some(({ subject }) => subject.kind !== 'app'))
    return describeFailingApps(blamed[0], blamed);
  const since = worst.knownSince ?? worst.since;
  return since === null ? null : `since ${formatDayAndTime(since, Math.max(since, now))}`;
}

const findWorst = (problems: readonly ClusterProblem[]): ClusterProblem | undefined =>
  problems.find(({ severity }) => severity === 'unhealthy') ?? problems[0];

/** Row 2 is about these. */
export function listHeadlineProblems(problems: readonly ClusterProblem[]): readonly ClusterProblem[] {
  const heard = problems.filter(({ excuse, isOld }) => excuse !== 'muted' && !isOld);
  const known = heard.filter(({ severity }) => severity !== 'unknown');
  return known.length > 0 ? known : heard;
}

/** Returns what row 2 says of these problems. A sentence that it has to cut may have lost anything. */
export function getHeadline(problems: readonly ClusterProblem[]): Headline {
  const headline = describeProblems(listHeadlineProblems(problems), maxSentenceLength);
  return headline.text.length <= maxSentenceLength ? headline : noHeadline;
}

/** Answers "Is everything all right?" with what broke and what that costs. */
export function answerForCluster(sources: HealthyAnswerSources): Answer {
  const problems = listHeadlineProblems(sources.problems);
  const worst = findWorst(problems);
  if (!worst) return answerWithoutAlarm(sources);
  const olderCount = sources.problems.filter(({ isOld }) => isOld).length;
  const older = olderCount > 0 ? `${olderCount} older` : null;
  const lead = problems[0] && stopsAllWrites(problems[0]) ? problems[0] : worst;
  const aside = [describeStart(lead, problems, sources.now), older].filter(Boolean).join(' · ');
  return {
    mood: describeLoss(problems) ? 'failure' : moodsBySeverity[worst.severity],
    text: `${capitalizeUnlessName(describeProblems(problems, maxSentenceLength).text)}.`,
    ...(aside && { aside }),
  };
}
