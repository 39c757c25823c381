import { freshStatus } from '../etcd.ts';
import { type EtcdEntry, etcdEntries, listCurrentPeerErrors } from './etcd-log.ts';
import { buildNodeCheck, type DoctorCheck, type DoctorFinding } from './finding.ts';
import type { DiagnosedNode } from './patient.ts';

/** Single pauses are normal in a healthy cluster, e.g. during a snapshot or a defragmentation. */
const slow = { tookMs: 500, pauses: 5, withinMs: 10 * 60_000 };

const units: Readonly<Record<string, number>> = { µs: 0.001, ms: 1, s: 1000, m: 60_000 };

/** Parses a Go duration such as "181.2ms" or "1.5s". Returns 0 for anything else. */
function milliseconds(text: string): number {
  const [, size = '', unit = ''] = /^([\d.]+)(µs|ms|s|m)/.exec(text) ?? [];
  return Number(size) * (units[unit] ?? 0) || 0;
}

const isSlowWrite = ({ message }: EtcdEntry): boolean => message.includes('slow fdatasync');

/** Requests that waited for an election end shortly after it. */
const afterElectionMs = 2000;

const listElectionTimes = (diagnosed: DiagnosedNode): readonly number[] =>
  etcdEntries(diagnosed).flatMap(({ message, at }) => (message.includes('elected leader') ? (at ?? []) : []));

/** Ignores requests that waited for a leader or other members, because they say nothing about the disk. */
function slowEntries(diagnosed: DiagnosedNode): readonly EtcdEntry[] {
  const { node, now, etcd } = diagnosed;
  const entries = etcdEntries(diagnosed);
  const isLed = (freshStatus(node)?.leaderId ?? null) !== null && etcd.quorum?.held !== false;
  const isInTouch = isLed && listCurrentPeerErrors(diagnosed).length === 0;
  const elections = listElectionTimes(diagnosed);
  return entries.flatMap((entry) => {
    const { at, message } = entry;
    const took = milliseconds(entry.took);
    if (at === null || now - at >= slow.withinMs || took < slow.tookMs) return [];
    const hasWaited = elections.some((one) => one >= at - took - afterElectionMs && one <= at + took);
    return isSlowWrite(entry) || (message.includes('took too long') && isInTouch && !hasWaited) ? [entry] : [];
  });
}

/** Every request that waits during a pause logs a line, so overlapping requests count as one pause. */
function pausesIn(entries: readonly EtcdEntry[]): number {
  const ends: number[] = [];
  for (const { at, took } of entries.toSorted((a, b) => (a.at ?? 0) - (b.at ?? 0))) {
    if ((at ?? 0) - milliseconds(took) >= (ends.at(-1) ?? 0)) ends.push(at ?? 0);
  }
  return ends.length;
}

function slowFindings(diagnosed: DiagnosedNode): readonly Omit<DoctorFinding, 'node'>[] {
  const all = slowEntries(diagnosed);
  const writes = all.filter(isSlowWrite);
  // A busy processor and a slow network delay requests too, so only slow writes are the disk's fault.
  const isDisk = pausesIn(writes) >= slow.pauses;
  const entries = isDisk ? writes : all;
  const [slowest] = entries.toSorted((a, b) => milliseconds(b.took) - milliseconds(a.took));
  if (!slowest || pausesIn(entries) < slow.pauses) return [];
  // Each election stops all requests.
  const elections = listElectionTimes(diagnosed).filter((at) => diagnosed.now - at < slow.withinMs);
  return [
    {
      name: 'etcd-slow',
      key: 'etcd:slow',
      gravity: isDisk || elections.length > 1 ? 'warning' : 'notice',
      text: isDisk ? 'its disk is too slow for etcd' : 'etcd keeps responding slowly',
      next: isDisk
        ? 'Move pods that write a lot to another disk. If there are none, give etcd a faster disk.'
        : 'Check the load on the processors and disks of the control planes, and the network between them.',
      opens: { log: 'etcd' },
      evidenceLogs: [],
      since: entries[0]?.at ?? null,
      evidence: [
        { label: 'etcd log', text: `${slowest.message}: ${slowest.took}` },
        { label: 'etcd log', text: `${pausesIn(entries)} pauses of over ${slow.tookMs} ms` },
      ],
    },
  ];
}

export const slowEtcdCheck = (diagnosed: DiagnosedNode): DoctorCheck =>
  buildNodeCheck(diagnosed.node, {
    name: 'speed of etcd',
    command: 'logs etcd',
    loaded: diagnosed.getDetail('etcdLog'),
    findings: () => slowFindings(diagnosed),
    fine: () => 'fast enough',
  });
