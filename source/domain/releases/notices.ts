import { type Behind, behindText, listDateText } from './behind.ts';

/** What there is to say about a running version, by the names for `doctor.muted`. */
export const releaseFacts = ['withdrawn', 'unsupported', 'behind'] as const;

type ReleaseFact = (typeof releaseFacts)[number];

/** A running version compared with the known releases. It changes neither health nor an exit code. */
export interface ReleaseNotice extends Behind {
  /** What applies and is not muted, the most important first. If empty, the notice is not shown. */
  readonly notices: readonly ReleaseFact[];
  /** What applies and is muted. */
  readonly muted: readonly ReleaseFact[];
  readonly text: string;
}

export function releaseNoticeOf(behind: Behind, muted: readonly string[]): ReleaseNotice {
  const applies = {
    withdrawn: behind.isWithdrawn,
    unsupported: behind.isUnsupported,
    behind: behind.patches > 0,
  };
  const facts = releaseFacts.filter((fact) => applies[fact]);
  return {
    ...behind,
    notices: facts.filter((fact) => !muted.includes(fact)),
    muted: facts.filter((fact) => muted.includes(fact)),
    text: `${behindText(behind)} (${listDateText(behind)})`,
  };
}

export const isDue = ({ notices }: ReleaseNotice): boolean => notices.length > 0;

/** What may follow the version in one line, the longest first, e.g. "withdrawn ↑ v1.13.14" down to "↑". */
export function releaseMarks({ notices, version, patches, latest, newest }: ReleaseNotice): readonly string[] {
  const [fact] = notices;
  if (fact === undefined) return [];
  // No patch makes an unsupported minor supported again.
  const target = patches > 0 && fact !== 'unsupported' ? latest : newest;
  if (target === null || target === version) return [fact];
  const arrows = [`↑ ${target}`, `↑ ${target.slice(1)}`, '↑'];
  if (fact === 'behind') return arrows;
  return [`${fact} ↑ ${target}`, ...(fact === 'withdrawn' ? [fact, '↑'] : arrows)];
}
