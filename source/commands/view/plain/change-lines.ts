import { formatClockTime, formatDayAndTime } from '../../../domain/base/clock-time.ts';
import { joinFirst } from '../../../domain/base/count-text.ts';
import type { NodeChange } from '../../../domain/cluster/inventory/node-changes.ts';
import type { News } from '../../../domain/incidents/news.ts';
import { getSubjectName, hasSameSubject } from '../../../domain/incidents/problem-parts.ts';
import { type ClusterProblem, formatWithSubject } from '../../../domain/problems/problems.ts';
import { getNewsLabel } from '../../../views/news.ts';

interface SubjectMessage {
  readonly name: string;
  readonly text: string;
}

/** With more changes than this, short reasons are used, so that nodes with the same text can share a line. */
const maxDetailedLines = 10;
const maxReasonsPerLine = 3;
const maxNamesPerLine = 30;

/** Gives what the subject itself shows, then what shows elsewhere, then the applications that are down. */
function describeProblem(problem: ClusterProblem, isShort: boolean): string {
  if (isShort) return problem.short;
  const { subject, reasons, takesDown } = problem;
  const own = reasons.filter((reason) => hasSameSubject(reason, problem));
  const repeatsEtcd = own.some(({ origin }) => origin === 'member');
  const texts = [
    ...(own.length > 0 ? own : [problem]).map(({ text }) => text),
    ...reasons
      .filter((reason) => !own.includes(reason) && !(repeatsEtcd && reason.origin === 'etcd'))
      .map(formatWithSubject),
  ];
  const down = subject.kind === 'app' ? '' : joinFirst(takesDown.apps, maxReasonsPerLine);
  return `${joinFirst([...new Set(texts)], maxReasonsPerLine)}${down && `; down: ${down}`}`;
}

function mergeIdenticalMessages(lines: readonly SubjectMessage[]): readonly string[] {
  const namesBy = Map.groupBy(lines, ({ text }) => text);
  return [...namesBy].map(([text, own]) => {
    const names = joinFirst([...new Set(own.map(({ name }) => name))], maxNamesPerLine);
    return `${names}: ${text}`;
  });
}

/** Returns one line for each problem that began or ended, with its subject and since when. */
export const newsLines = (news: readonly News[], problems: readonly ClusterProblem[]): readonly string[] =>
  mergeIdenticalMessages(
    news.map((item) => {
      const label = getNewsLabel(item, problems);
      const isShort = item.kind === 'end' || news.length > maxDetailedLines;
      const reason = label === 'healthy' ? '' : `: ${describeProblem(item.problem, isShort)}`;
      return {
        name: getSubjectName(item.problem),
        text: `${label} since ${formatDayAndTime(item.problem.knownSince ?? item.at, item.at)}${reason}`,
      };
    }),
  );

export const problemLines = (problems: readonly ClusterProblem[]): readonly string[] =>
  mergeIdenticalMessages(
    problems.map((problem) => ({
      name: getSubjectName(problem),
      text: `${problem.severity}${problem.excuse ? ` (${problem.excuse})` : ''}: ${describeProblem(problem, problems.length > maxDetailedLines)}`,
    })),
  );

const nodeChangeLabels = {
  added: 'listed',
  removed: 'no longer listed',
  cordoned: 'cordoned',
  uncordoned: 'no longer cordoned',
};

export function nodeChangeLines(changes: readonly NodeChange[], at: number): readonly string[] {
  const since = `since ${formatClockTime(at)}`;
  return mergeIdenticalMessages(
    changes.map((change) => ({
      name: change.name,
      text:
        change.kind === 'version'
          ? `Talos ${change.to} ${since}, was ${change.from}`
          : `${nodeChangeLabels[change.kind]} ${since}`,
    })),
  );
}
