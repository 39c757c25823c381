import { findingRulesByName } from '../domain/cluster/status/finding-kinds.ts';
import { isAbout } from '../domain/cluster/status/finding-subject.ts';
import type { DoctorFinding } from '../domain/doctor/finding.ts';

const styleBySeverity = {
  bad: { glyph: '✖', tone: 'blocked' },
  warning: { glyph: '▲', tone: 'warning' },
  notice: { glyph: '–', tone: 'plain' },
} as const;

type FindingStyle = (typeof styleBySeverity)[keyof typeof styleBySeverity];
type StyleableFinding = Pick<DoctorFinding, 'name' | 'subject' | 'severity'>;

/** A finding that only degrades health is styled as a warning, as in the live view, even if the doctor ranks it as bad. */
export function getFindingStyle({ name, subject, severity }: StyleableFinding): FindingStyle {
  const isDegrading = isAbout({ subject }, 'service') || findingRulesByName[name].health === 'degraded';
  return styleBySeverity[severity === 'bad' && isDegrading ? 'warning' : severity];
}

export const getMostSevereStyle = (problems: readonly StyleableFinding[]): FindingStyle =>
  problems.some((finding) => getFindingStyle(finding) === styleBySeverity.bad)
    ? styleBySeverity.bad
    : styleBySeverity.warning;
