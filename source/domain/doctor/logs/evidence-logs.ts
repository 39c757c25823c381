import { formatWholeUnit, minuteMs } from '../../base/duration.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { isAbout } from '../../cluster/status/finding-subject.ts';
import type { DoctorRead } from '../declaration.ts';
import { getReadTime, type NodeContext } from '../diagnosed-node.ts';
import { type DoctorFinding, type EvidenceLog, forEachNodeFinding } from '../finding.ts';
import { onlyFrom } from '../node-filters.ts';
import { findKeyErrorLines } from './log-errors.ts';

const logReadingByKind = { service: 'serviceLog', container: 'containerLog' } as const;

/** Returns the logs that may explain a finding, the most promising first. */
function listEvidenceLogs(
  { evidenceLogs, opens, subject }: DoctorFinding,
  { node }: NodeContext,
): readonly EvidenceLog[] {
  if (evidenceLogs) return evidenceLogs;
  const services = getLastList(node.facts.services);
  // machined logs why a service never started. A failed service is skipped, because its last event has the reason.
  const starter = services
    .filter(({ id, state }) => isAbout({ subject }, 'service', id) && state !== 'Failed')
    .map(({ id }): EvidenceLog => ({ kind: 'service', name: 'machined', about: id }));
  if (!opens || !('log' in opens)) return starter;
  const hasExited = services.some(({ id, state }) => id === opens.log && state !== 'Running');
  return [{ kind: 'service', name: opens.log, hasExited }];
}

function readErrorLines(
  log: EvidenceLog,
  { since }: DoctorFinding,
  { node, now, getReading }: NodeContext,
): readonly string[] {
  const loaded = getReading(logReadingByKind[log.kind], log.name);
  const lines = getLastValue(loaded);
  const clockOffsetMs = node.clockDifferenceMs;
  return lines
    ? findKeyErrorLines(lines, {
        ...log,
        now: getReadTime(loaded, now) + clockOffsetMs,
        since: since && since + clockOffsetMs,
      })
    : [];
}

const getLogLabel = ({ kind, name }: EvidenceLog): string => (kind === 'service' ? `${name} log` : 'log');

function withLogQuotes(finding: DoctorFinding, diagnosed: NodeContext): DoctorFinding {
  const { evidence = [] } = finding;
  const logs = listEvidenceLogs(finding, diagnosed);
  for (const log of logs) {
    const errorLines = readErrorLines(log, finding, diagnosed);
    if (errorLines.length === 0) continue;
    const quotes = errorLines
      .filter((text) => !evidence.some((item) => item.text.includes(text)))
      .map((text) => ({ label: getLogLabel(log), text }));
    // The last words of a program that has exited say why. A running one logs errors about all kinds of things.
    return {
      ...finding,
      evidence: [...quotes, ...evidence],
      ...(log.hasExited && !log.wasKilled && { quotesError: true }),
    };
  }
  const read = logs.find(
    ({ kind, name, about }) => !about && diagnosed.getReading(logReadingByKind[kind], name).status === 'ok',
  );
  return read ? { ...finding, cleanLog: getLogLabel(read) } : finding;
}

/** Adds the key error lines of a log as the first evidence of each finding. */
export const withLogEvidence = forEachNodeFinding((finding, diagnosed) =>
  withAge(withLogQuotes(finding, diagnosed), diagnosed.now),
);

/** A log that is read from all of these nodes in one call. */
export interface LogToRead {
  readonly reading: (typeof logReadingByKind)[EvidenceLog['kind']];
  readonly name: string;
  readonly addresses: readonly string[];
}

export const toLogRead = ({ reading, name, addresses }: LogToRead): DoctorRead => ({
  reading,
  argument: name,
  from: onlyFrom(addresses),
});

/** A finding refers to at most this many logs. */
export const maxEvidenceLogs = 3;
/** Logs are read from at most this many nodes per problem. The other nodes are assumed to have the same cause. */
const maxNodesPerProblem = 3;
/** At most this many logs are read per round, because each one needs its own process. */
const maxLogsPerRound = 12;

/**
 * Returns each finding's first evidence log or, in later rounds, its next one if the earlier ones had no errors.
 * `findings` must be sorted with the most important first.
 */
export function planLogReads(
  findings: readonly DoctorFinding[],
  diagnosedNodes: readonly NodeContext[],
  round: number,
): readonly LogToRead[] {
  const byAddress = new Map<string | null, NodeContext>(
    diagnosedNodes.map((diagnosed) => [diagnosed.node.address, diagnosed]),
  );
  const requests = [...Map.groupBy(findings, ({ key, text }) => `${key} ${text}`).values()]
    .flatMap((group) => group.slice(0, maxNodesPerProblem))
    .flatMap((finding) => {
      const diagnosed = byAddress.get(finding.node);
      if (diagnosed?.node.contact.state !== 'answering') return [];
      const logs = listEvidenceLogs(finding, diagnosed);
      const next = logs[round];
      const isExplained = logs.slice(0, round).some((log) => readErrorLines(log, finding, diagnosed).length > 0);
      return next && !isExplained ? [{ ...next, address: diagnosed.node.address }] : [];
    });
  return [...Map.groupBy(requests, ({ kind, name }) => `${kind} ${name}`).values()]
    .flatMap((group) => {
      const addresses = [...new Set(group.map(({ address }) => address))];
      return group.slice(0, 1).map(({ kind, name }) => ({ reading: logReadingByKind[kind], name, addresses }));
    })
    .slice(0, maxLogsPerRound);
}

function withAge(finding: DoctorFinding, now: number): DoctorFinding {
  const { staleSince, evidence = [] } = finding;
  if (staleSince === undefined) return finding;
  const age = formatWholeUnit(Math.max(minuteMs, now - staleSince));
  return {
    ...finding,
    evidence: [...evidence, { label: 'may be over', text: `it could not be read again for ${age}` }],
  };
}
