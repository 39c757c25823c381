import type { DoctorFinding } from '../domain/doctor/finding.ts';
import { findingRulesByName } from '../domain/finding-kinds.ts';

const signs = {
  bad: { glyph: '✖', tone: 'bad' },
  warning: { glyph: '▲', tone: 'warning' },
  notice: { glyph: '–', tone: 'plain' },
} as const;

type Sign = (typeof signs)[keyof typeof signs];
type Signed = Pick<DoctorFinding, 'name' | 'key' | 'gravity'>;

/** A state gets the same glyph and tone as in the live view, however severely the doctor ranks it. */
export function getFindingStyle({ name, key, gravity }: Signed): Sign {
  const isDegrading = key.startsWith('service:') || findingRulesByName[name].health === 'degraded';
  return signs[gravity === 'bad' && isDegrading ? 'warning' : gravity];
}

export const gravestSign = (problems: readonly Signed[]): Sign =>
  problems.some((one) => getFindingStyle(one) === signs.bad) ? signs.bad : signs.warning;
