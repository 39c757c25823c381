import type { DoctorFinding } from '../domain/doctor/finding.ts';
import { findingRulesByName } from '../domain/finding-kinds.ts';

const styleBySeverity = {
  bad: { glyph: '✖', tone: 'bad' },
  warning: { glyph: '▲', tone: 'warning' },
  notice: { glyph: '–', tone: 'plain' },
} as const;

type FindingStyle = (typeof styleBySeverity)[keyof typeof styleBySeverity];
type StyleableFinding = Pick<DoctorFinding, 'name' | 'key' | 'gravity'>;

/** A state gets the same glyph and tone as in the live view, however severely the doctor ranks it. */
export function getFindingStyle({ name, key, gravity }: StyleableFinding): FindingStyle {
  const isDegrading = key.startsWith('service:') || findingRulesByName[name].health === 'degraded';
  return styleBySeverity[gravity === 'bad' && isDegrading ? 'warning' : gravity];
}

export const getMostSevereStyle = (problems: readonly StyleableFinding[]): FindingStyle =>
  problems.some((one) => getFindingStyle(one) === styleBySeverity.bad) ? styleBySeverity.bad : styleBySeverity.warning;
