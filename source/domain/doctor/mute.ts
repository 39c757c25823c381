import type { DoctorFinding } from './finding.ts';

/** Identifies one finding on one node. The severity is included, so a muted finding returns if it gets worse. */
export const getMuteId = ({ name, key, subject = '', severity, mutedAs, node }: DoctorFinding): string =>
  JSON.stringify([name, key, subject, mutedAs ?? severity, node]);

/** @param muted - the names from config.json, and the IDs of single findings */
export const isFindingMuted = (finding: DoctorFinding, muted: readonly string[]): boolean =>
  !finding.cannotBeMuted && (muted.includes(finding.name) || muted.includes(getMuteId(finding)));
