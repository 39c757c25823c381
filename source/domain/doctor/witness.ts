import { lastValue } from '../loaded.ts';
import type { DoctorCheck, DoctorFinding, Witness } from './finding.ts';
import type { Patient } from './patient.ts';
import { findKeyErrorLines } from './witness-words.ts';

type NodeContext = Pick<Patient, 'node' | 'now' | 'exam'>;

const parts = { service: 'serviceLog', container: 'containerLog' } as const;

/** Returns the logs that may explain a finding, the most promising first. */
function witnessesOf({ witness, opens, key }: DoctorFinding, { node }: NodeContext): readonly Witness[] {
  if (witness) return witness;
  const services = lastValue(node.facts.services) ?? [];
  // A service that never ran has no log, but machined logs why. A failed one has the reason in its event.
  const starter = services
    .filter(({ id, state }) => key === `service:${id}` && state !== 'Failed')
    .map(({ id }): Witness => ({ kind: 'service', name: 'machined', about: id }));
  if (!('log' in opens)) return starter;
  const hasExited = services.some(({ id, state }) => id === opens.log && state !== 'Running');
  return [{ kind: 'service', name: opens.log, hasExited }];
}

function readErrorLines(
  witness: Witness,
  { since }: DoctorFinding,
  { node, now, exam }: NodeContext,
): readonly string[] {
  const lines = lastValue(exam(parts[witness.kind], witness.name));
  const ahead = node.clockDifferenceMs;
  return lines ? findKeyErrorLines(lines, { ...witness, now: now + ahead, since: since && since + ahead }) : [];
}

const labelOf = ({ kind, name }: Witness): string => (kind === 'service' ? `${name} log` : 'log');

function quoted(finding: DoctorFinding, patient: NodeContext): DoctorFinding {
  const { evidence = [] } = finding;
  const witnesses = witnessesOf(finding, patient);
  for (const witness of witnesses) {
    const errorLines = readErrorLines(witness, finding, patient);
    if (errorLines.length === 0) continue;
    const quotes = errorLines
      .filter((text) => !evidence.some((one) => one.text.includes(text)))
      .map((text) => ({ label: labelOf(witness), text }));
    return { ...finding, evidence: [...quotes, ...evidence] };
  }
  const read = witnesses.find(({ kind, name, about }) => !about && patient.exam(parts[kind], name).status === 'ok');
  return read ? { ...finding, cleanLog: labelOf(read) } : finding;
}

/** Adds the key error lines of a log as the first evidence of each finding. */
export function withWitnesses(
  checks: readonly DoctorCheck[],
  patients: readonly NodeContext[],
): readonly DoctorCheck[] {
  const byAddress = new Map<string | null, NodeContext>(patients.map((one) => [one.node.address, one]));
  return checks.map((check) => {
    if (check.findings.length === 0) return check;
    const findings = check.findings.map((finding) => {
      const patient = byAddress.get(finding.node);
      return patient ? quoted(finding, patient) : finding;
    });
    return { ...check, findings };
  });
}

/** A log that is read from all of these nodes in one call. */
export interface LogToRead {
  readonly part: (typeof parts)[Witness['kind']];
  readonly name: string;
  readonly addresses: readonly string[];
}

/** A finding refers to at most this many logs. */
export const maxEvidenceLogs = 3;
/** The same problem on further nodes is assumed to have the same cause. */
const maxNodesPerProblem = 3;
/** Each log is read by a separate process. */
const maxLogsPerRound = 12;

/**
 * Returns each finding's first evidence log or, in later rounds, its next one if the earlier ones had no errors.
 * `findings` must be sorted with the most important first.
 */
export function logsToRead(
  findings: readonly DoctorFinding[],
  patients: readonly NodeContext[],
  round: number,
): readonly LogToRead[] {
  const byAddress = new Map<string | null, NodeContext>(patients.map((one) => [one.node.address, one]));
  const requests = [...Map.groupBy(findings, ({ key, text }) => `${key} ${text}`).values()]
    .flatMap((same) => same.slice(0, maxNodesPerProblem))
    .flatMap((finding) => {
      const patient = byAddress.get(finding.node);
      if (patient?.node.contact.state !== 'answering') return [];
      const witnesses = witnessesOf(finding, patient);
      const next = witnesses[round];
      const isExplained = witnesses.slice(0, round).some((one) => readErrorLines(one, finding, patient).length > 0);
      return next && !isExplained ? [{ ...next, address: patient.node.address }] : [];
    });
  return [...Map.groupBy(requests, ({ kind, name }) => `${kind} ${name}`).values()]
    .flatMap((same) => {
      const addresses = [...new Set(same.map(({ address }) => address))];
      return same.slice(0, 1).map(({ kind, name }) => ({ part: parts[kind], name, addresses }));
    })
    .slice(0, maxLogsPerRound);
}
