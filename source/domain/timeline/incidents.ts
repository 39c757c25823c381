import { minuteMs } from '../base/duration.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { findSoleControlPlane } from '../cluster/status/planned-outage.ts';
import type { EntryDraft } from './drafts.ts';
import type { TimelineEntry } from './types.ts';

/** Services and etcd need this long to recover after a machine is back, or after a command. */
export const recoveryGraceMs = 5 * minuteMs;

export const getEntryEnd = ({ at, endedAt, isOngoing }: TimelineEntry, now: number): number =>
  isOngoing ? now : (endedAt ?? at);

/** Checks whether the entry `part` started during the incident and did not outlast it by much. */
export const isDuringIncident = (part: TimelineEntry, incident: TimelineEntry, now: number): boolean =>
  part.at >= incident.at - minuteMs && getEntryEnd(part, now) <= getEntryEnd(incident, now) + recoveryGraceMs;

export const isOnIncidentNode = (part: TimelineEntry, incident: TimelineEntry): boolean =>
  incident.nodes.some(({ address }) => address === part.nodes[0]?.address);

/**
 * A service that fails for a minute, well after the machine is back, is a new failure. etcd is exempt, as it waits for
 * peers.
 */
export const isSeparateServiceFailure = (part: TimelineEntry, incident: TimelineEntry, now: number): boolean =>
  part.kind === 'service' &&
  part.log?.id !== 'etcd' &&
  part.at - getEntryEnd(incident, now) > minuteMs / 2 &&
  getEntryEnd(part, now) - part.at >= minuteMs;

/** An election belongs to an incident only near its start or end, since the incident may last for days. */
export const isNearIncidentStartOrEnd = (part: TimelineEntry, incident: TimelineEntry, now: number): boolean =>
  isDuringIncident(part, incident, now) &&
  [incident.at, incident.endedAt ?? incident.at].some((at) => Math.abs(part.at - at) <= recoveryGraceMs);

/** Whether the incident explains why the cluster was unreachable, e.g. because its only endpoint rebooted. */
export function isOutageExplainedBy(part: TimelineEntry, incident: TimelineEntry, now: number): boolean {
  if (incident.gravity === 'calm' && isDuringIncident(part, incident, now)) return true;
  const bootAt = incident.log?.isBeforeBoot ? incident.log.at : null;
  return bootAt !== null && !part.isOngoing && bootAt >= part.at && bootAt <= getEntryEnd(part, now);
}

/** Adds each part to the details of its incident. Returns the incidents and the parts that belong to none. */
export function foldIntoIncidents(
  incidents: readonly EntryDraft[],
  parts: readonly EntryDraft[],
  belongs: (part: EntryDraft, incident: EntryDraft) => boolean,
): readonly [readonly EntryDraft[], readonly EntryDraft[]] {
  const sorted = Map.groupBy(parts, (part) => incidents.findLast((incident) => belongs(part, incident)));
  const formatPart = (part: EntryDraft, incident: EntryDraft): string =>
    part.nodes[0] && !isOnIncidentNode(part, incident)
      ? `${part.nodes[0].name}${part.series?.name === 'leader' ? '' : ':'} ${part.text}`
      : part.text;
  const withParts = (incident: EntryDraft): EntryDraft => ({
    ...incident,
    details: [
      ...new Set([...incident.details, ...(sorted.get(incident) ?? []).map((part) => formatPart(part, incident))]),
    ],
  });
  return [incidents.map(withParts), sorted.get(undefined) ?? []];
}

/** A planned absence of the only control plane takes the quorum with it, and leaves the workers NotReady. */
export function foldIntoSoleControlPlaneAbsences(
  absences: readonly EntryDraft[],
  parts: readonly EntryDraft[],
  nodes: readonly NodeRecord[],
  now: number,
) {
  const sole = findSoleControlPlane(nodes)?.address;
  return foldIntoIncidents(
    absences,
    parts,
    (part, incident) =>
      part.needsControlPlane === true &&
      incident.gravity === 'calm' &&
      incident.nodes.some(({ address }) => address === sole) &&
      !isOnIncidentNode(part, incident) &&
      isDuringIncident(part, incident, now),
  );
}
