import type { DoctorFinding } from './finding.ts';

/** Names one finding on one node. With its gravity, so that a muted finding comes back if it gets worse. */
export const muteIdOf = ({ name, key, subject = '', gravity, node }: DoctorFinding): string =>
  JSON.stringify([name, key, subject, gravity, node]);

/** @param muted - the names from config.json, and the IDs of single findings */
export const isMuted = (finding: DoctorFinding, muted: readonly string[]): boolean =>
  !finding.cannotBeMuted && (muted.includes(finding.name) || muted.includes(muteIdOf(finding)));
