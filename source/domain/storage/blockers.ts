import { formatNameList, limitLines } from '../base/count-text.ts';
import { getLastList, getLoadError, type Loaded } from '../base/loaded.ts';
import type { DataDamage, NodeHazard, StorageReading } from './types.ts';

/** A storage-related reason not to take a node down yet. */
export interface StorageBlocker {
  /** The key stays the same while the blocker lasts. */
  readonly key: string;
  /** This measures the size of the problem. A higher value is worse. */
  readonly extent: number;
  readonly message: string;
  readonly remedy: string | null;
}

export type AcceptedStorageBlocker = Pick<StorageBlocker, 'key' | 'extent'>;

const outdatedKeySuffix = ' outdated';

export const isOutdatedStatus = ({ key }: StorageBlocker): boolean => key.endsWith(outdatedKeySuffix);

/** An accepted blocker counts as accepted only while its extent has not grown. */
export const isBlockerAccepted = (
  accepted: readonly AcceptedStorageBlocker[],
  { key, extent }: AcceptedStorageBlocker,
): boolean => accepted.some((blocker) => blocker.key === key && blocker.extent >= extent);

export function damageToBlocker({ key, severity, extent = 0, message, remedy }: DataDamage): StorageBlocker {
  return { key: `${key} ${severity}`, extent, message, remedy };
}

export const toHazardBlockerKey = (key: string, node: string): string => `${key} on ${node}`;

export function hazardToBlocker({ key, node, message, remedy }: NodeHazard): StorageBlocker {
  return { key: toHazardBlockerKey(key, node), extent: 0, message, remedy };
}

export function makeUnreadableBlocker(id: string, title: string, problem: string): StorageBlocker {
  const message = `the state of ${title} is unknown: ${problem}`;
  return { key: `${id} unreadable`, extent: 0, message, remedy: null };
}

/** Explains why the state of a system is wholly or partly unknown. Returns null if it is fully known. */
export function getStorageReadProblem(reading: StorageReading): string | null {
  if ('problem' in reading) return reading.problem;
  return reading.state.damages.flatMap(({ problem }) => problem ?? []).join('; ') || null;
}

const maxListedProblems = 3;

/** Joins the first few sentences and adds a count of the rest. */
export function summarizeProblems(problems: readonly string[]): string {
  return limitLines(problems, maxListedProblems).join('; ');
}

export const summarizeBlockers = (blockers: readonly StorageBlocker[]): string =>
  summarizeProblems(blockers.map(({ message }) => message));

/** This selects which blockers count. A system that cannot be read always counts. */
export interface BlockerScope {
  readonly hazards: (hazard: NodeHazard) => boolean;
  readonly damages: boolean;
  readonly absentNodes: boolean;
}

export function listStorageBlockers(
  readings: readonly StorageReading[],
  scope: BlockerScope,
): readonly StorageBlocker[] {
  return readings.flatMap((reading) => {
    const { id, title } = reading;
    if ('problem' in reading) return [makeUnreadableBlocker(id, title, reading.problem)];
    const { damages, hazards, absentNodes } = reading.state;
    const absent = (node: string): StorageBlocker => ({
      key: `${id} absent ${node}`,
      extent: 0,
      message: `${title} does not report ${node} as ready yet`,
      remedy: null,
    });
    return [
      ...damages.filter(({ severity }) => scope.damages && severity !== 'notice').map(damageToBlocker),
      ...(scope.absentNodes ? absentNodes.map(absent) : []),
      ...hazards.filter((hazard) => hazard.status === 'blocked' && scope.hazards(hazard)).map(hazardToBlocker),
    ];
  });
}

/** Maps each storage system to the first status timestamp (`checkedAt`) that was read after the last node came back. */
export type StatusTimesAfterReturn = ReadonlyMap<string, number>;

/**
 * Finds systems whose status may predate the return of the last node. The cluster's clock may differ from the local
 * one, so a status counts as fresh only once its timestamp has changed.
 */
export function findOutdatedStatuses(
  readings: readonly StorageReading[],
  before: StatusTimesAfterReturn,
): { readonly blockers: readonly StorageBlocker[]; readonly marks: StatusTimesAfterReturn } {
  const marks = new Map(before);
  const blockers = readings.flatMap((reading) => {
    const { id, title } = reading;
    const checkedAt = 'state' in reading ? reading.state.checkedAt : null;
    const times = typeof checkedAt === 'number' ? { '': checkedAt } : (checkedAt ?? {});
    return Object.entries(times).flatMap(([cluster, time]) => {
      const suffix = cluster && ` ${cluster}`;
      const status = `${id}${suffix}`;
      if (!marks.has(status)) marks.set(status, time);
      const message = `waiting for ${title}${suffix} to refresh its status`;
      return marks.get(status) === time
        ? [{ key: `${status}${outdatedKeySuffix}`, extent: 0, message, remedy: null }]
        : [];
    });
  });
  return { blockers, marks };
}

/** Returns the titles of the storage systems that are known to be installed, but cannot be read. */
export const listUnreadStorage = (storage: Loaded<readonly StorageReading[]>): readonly string[] =>
  getLastList(storage)
    .filter((system) => getStorageReadProblem(system) !== null || getLoadError(storage) !== null)
    .map(({ title }) => title);

/** A copy cannot be restored on a cordoned node, so that is the remedy if no other is known. @param cordoned - the nodes' names */
export function withUncordonRemedy<Damage extends { readonly remedy?: string | null | undefined }>(
  damages: readonly Damage[],
  cordoned: readonly string[],
): readonly Damage[] {
  if (cordoned.length === 0) return damages;
  const remedy = `uncordon ${formatNameList(cordoned)}, because the storage's pods may be unable to start there`;
  return damages.map((damage) => (damage.remedy ? damage : { ...damage, remedy }));
}
