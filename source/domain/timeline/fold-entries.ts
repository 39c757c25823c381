import { minuteMs } from '../base/duration.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { findSoleControlPlane } from '../cluster/status/planned-outage.ts';
import type { EntryDraft } from './drafts.ts';
import type { TimelineEntry } from './types.ts';

/** Services and etcd need this long to recover after a machine is back, or after a command. */
export const recoveryGraceMs = 5 * minuteMs;

export const getEntryEnd = ({ at, endedAt, isOngoing }: TimelineEntry, now: number): number =>
  isOngoing ? now : (endedAt ?? at);

/** Checks whether the entry `part` started during the parent and did not outlast it by much. */
export const isDuringEntry = (part: TimelineEntry, parent: TimelineEntry, now: number): boolean =>
  part.at >= parent.at - minuteMs && getEntryEnd(part, now) <= getEntryEnd(parent, now) + recoveryGraceMs;

export const isOnEntryNode = (part: TimelineEntry, parent: TimelineEntry): boolean =>
  parent.nodes.some(({ address }) => address === part.nodes[0]?.address);

/**
 * A service that fails for a minute, well after the machine is back, is a new failure. etcd is exempt, as it waits for
 * peers.
 */
export const isSeparateServiceFailure = (part: TimelineEntry, parent: TimelineEntry, now: number): boolean =>
  part.kind === 'service' &&
  part.log?.id !== 'etcd' &&
  part.at - getEntryEnd(parent, now) > minuteMs / 2 &&
  getEntryEnd(part, now) - part.at >= minuteMs;

/** An election belongs to a parent only near its start or end, since the parent may last for days. */
export const isNearStartOrEnd = (part: TimelineEntry, parent: TimelineEntry, now: number): boolean =>
  isDuringEntry(part, parent, now) &&
  [parent.at, parent.endedAt ?? parent.at].some((at) => Math.abs(part.at - at) <= recoveryGraceMs);

/** Whether the parent explains why the cluster was unreachable, e.g. because its only endpoint rebooted. */
export function isOutageExplainedBy(part: TimelineEntry, parent: TimelineEntry, now: number): boolean {
  if (parent.severity === 'calm' && isDuringEntry(part, parent, now)) return true;
  const bootAt = parent.log?.isBeforeBoot ? parent.log.at : null;
  return bootAt !== null && !part.isOngoing && bootAt >= part.at && bootAt <= getEntryEnd(part, now);
}

/** Adds each part to the details of its parent. Returns the parents and the parts that belong to none. */
export function foldIntoEntries(
  parents: readonly EntryDraft[],
  parts: readonly EntryDraft[],
  belongs: (part: EntryDraft, parent: EntryDraft) => boolean,
): readonly [readonly EntryDraft[], readonly EntryDraft[]] {
  const sorted = Map.groupBy(parts, (part) => parents.findLast((parent) => belongs(part, parent)));
  const formatPart = (part: EntryDraft, parent: EntryDraft): string =>
    part.nodes[0] && !isOnEntryNode(part, parent)
      ? `${part.nodes[0].name}${part.series?.name === 'leader' ? '' : ':'} ${part.text}`
      : part.text;
  const withParts = (parent: EntryDraft): EntryDraft => ({
    ...parent,
    details: [...new Set([...parent.details, ...(sorted.get(parent) ?? []).map((part) => formatPart(part, parent))])],
  });
  return [parents.map(withParts), sorted.get(undefined) ?? []];
}

/** A planned absence of the only control plane takes the quorum with it, and leaves the workers NotReady. */
export function foldIntoSoleControlPlaneAbsences(
  absences: readonly EntryDraft[],
  parts: readonly EntryDraft[],
  nodes: readonly NodeRecord[],
  now: number,
) {
  const sole = findSoleControlPlane(nodes)?.address;
  return foldIntoEntries(
    absences,
    parts,
    (part, parent) =>
      part.needsControlPlane === true &&
      parent.severity === 'calm' &&
      parent.nodes.some(({ address }) => address === sole) &&
      !isOnEntryNode(part, parent) &&
      isDuringEntry(part, parent, now),
  );
}
