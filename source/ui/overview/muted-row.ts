import { formatTimeSince } from '../../domain/base/age.ts';
import { formatWithSubject } from '../../domain/problems/problems.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectProblems } from '../../state/problems.ts';
import { memoizeStable } from '../../state/selectors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import type { ClusterRow } from './cluster-rows.ts';

interface MutedProblem {
  readonly text: string;
  readonly age: string;
}

export const selectMutedProblems = memoizeStable((state: ClusterState): readonly MutedProblem[] =>
  selectProblems(state)
    .filter(({ mutedBy }) => mutedBy)
    .map(({ subject, short, knownSince, since }) => ({
      text: sanitizeLine(formatWithSubject({ subject, text: short })),
      age: formatTimeSince(knownSince ?? since, state.clock),
    })),
);

/** Counts those that do not fit. The first one is cut if need be, but keeps its age. */
function fitProblems(problems: readonly MutedProblem[], width: number): string {
  const countRest = (shown: number): string => (shown < problems.length ? `, +${problems.length - shown}` : '');
  const texts = problems.map(
    ({ text, age }) => `${truncate(text, width - ` (${age})${countRest(1)}`.length)} (${age})`,
  );
  const join = (count: number): string => texts.slice(0, count).join(', ') + countRest(count);
  let count = 1;
  while (count < texts.length && displayWidth(join(count + 1)) <= width) count += 1;
  return join(count);
}

export function toMutedRow(problems: readonly MutedProblem[], key: string | null, columns: number): ClusterRow | null {
  const label = 'muted: ';
  const text = label + fitProblems(problems, columns - displayWidth(`${key} ${label}`));
  return problems.length === 0 ? null : { key: key ?? '', mood: 'plain', text };
}
