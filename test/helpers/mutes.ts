import type { Fault } from '../../source/domain/base/mutes.ts';
import { type DoctorFinding, toFindingFault } from '../../source/domain/doctor/finding.ts';
import { emptyIncidentRecord, type IncidentRecord } from '../../source/domain/incidents/incidents.ts';
import { muteFaultAlways } from '../../source/domain/incidents/muting.ts';

const muting = (faults: readonly Fault[]): IncidentRecord => ({
  ...emptyIncidentRecord,
  mutes: faults.map((fault) => ({ ...muteFaultAlways(fault, fault.key), at: 0 })),
});

export const mutingFindings = (findings: readonly DoctorFinding[]) => muting(findings.map(toFindingFault));
export const mutingApp = (key: string) => muting([{ key: `app ${key}`, level: 'bad' }]);
