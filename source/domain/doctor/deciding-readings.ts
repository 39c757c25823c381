import type { ReadingName } from '../base/freshness.ts';
import { type FindingName, findingRulesByName, hasTrait } from '../cluster/status/finding-kinds.ts';
import { type DoctorFinding, type FindingSource, toSources } from './finding.ts';

export const isMachineFault = ({ name }: DoctorFinding): boolean => hasTrait(name, 'machine fault');

const logReadings: readonly ReadingName[] = ['kernelLog', 'etcdLog', 'serviceLog', 'containerLog'];

const listSourceLogs = ({ source }: DoctorFinding): readonly FindingSource[] =>
  source && logReadings.includes(source.reading) ? [source] : [];

const listKindReadings = (name: FindingName): readonly FindingSource[] =>
  toSources(...(findingRulesByName[name].readings ?? []));

/** The readings that show whether a finding still holds. Without any, it needs a whole examination. */
export function listDecidingReadings(finding: DoctorFinding): readonly FindingSource[] {
  const { name, source, restsOn } = finding;
  if (restsOn) return restsOn;
  const logs = listSourceLogs(finding);
  if (logs.length > 0 && isMachineFault(finding)) return logs;
  const ofKind = listKindReadings(name);
  return ofKind.length === 0 && source?.isUndated ? [source] : ofKind;
}

/** What to read at the first sign: the finding's own readings, and those of the causes that it names. */
export const listFirstReadings = (finding: DoctorFinding): readonly FindingSource[] => [
  ...listDecidingReadings(finding),
  ...(finding.causedBy ?? []).flatMap(listKindReadings),
];

/** What shows the end of an open problem. One log cannot confirm a finding, but it does show that its errors have stopped. */
export function listEvidenceReadings(finding: DoctorFinding): readonly FindingSource[] {
  const deciding = listDecidingReadings(finding);
  return deciding.length > 0 ? deciding : listSourceLogs(finding);
}
