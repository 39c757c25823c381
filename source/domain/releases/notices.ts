import { type Behind, behindText, listDateText } from './behind.ts';

/** These are also the names that `doctor.muted` accepts. */
export const releaseFacts = ['withdrawn', 'unsupported', 'behind'] as const;

type ReleaseFact = (typeof releaseFacts)[number];

/** A notice is only informative. It affects neither the health status nor any exit code. */
export interface ReleaseNotice extends Behind {
  /** These kinds apply and are not muted, most important first. If there are none, the notice is hidden. */
  readonly notices: readonly ReleaseFact[];
  /** These kinds apply but are muted. */
  readonly muted: readonly ReleaseFact[];
  readonly text: string;
}

export function buildReleaseNotice(behind: Behind, muted: readonly string[]): ReleaseNotice {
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

/** Returns the texts that may follow the version, longest first, from "withdrawn ↑ v1.13.14" down to "↑". */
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
