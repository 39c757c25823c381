import { limitLines } from '../words.ts';
import type { Damage, Hazard, StorageReading } from './types.ts';

/** A reason not to take a node down yet. */
export interface Obstacle {
  /** Stays the same while the reason lasts. */
  readonly key: string;
  /** Bigger is worse. */
  readonly extent: number;
  readonly message: string;
  readonly remedy: string | null;
}

/** An obstacle that the user knows about. */
export type Tolerated = Pick<Obstacle, 'key' | 'extent'>;

/** Accepting an obstacle does not cover a worse one. */
export const isKnownObstacle = (known: readonly Tolerated[], { key, extent }: Tolerated): boolean =>
  known.some((one) => one.key === key && one.extent >= extent);

export function damageObstacle({ key, gravity, extent = 0, message, remedy }: Damage): Obstacle {
  return { key: `${key} ${gravity}`, extent, message, remedy };
}

export function hazardObstacle({ key, node, message, remedy }: Hazard): Obstacle {
  return { key: `${key} on ${node}`, extent: 0, message, remedy };
}

export function unreadableObstacle(id: string, title: string, problem: string): Obstacle {
  const message = `the state of ${title} is unknown: ${problem}`;
  return { key: `${id} unreadable`, extent: 0, message, remedy: null };
}

/** Why the state of a system, or of a part of it, is unknown; null if all of it is known. */
export function storageProblem(reading: StorageReading): string | null {
  if ('problem' in reading) return reading.problem;
  return reading.state.damages.flatMap(({ problem }) => problem ?? []).join('; ') || null;
}

const mostShown = 3;

/** The first few sentences, and the number of the others. */
export function problemSummary(problems: readonly string[]): string {
  return limitLines(problems, mostShown).join('; ');
}

export const obstacleSummary = (obstacles: readonly Obstacle[]): string =>
  problemSummary(obstacles.map(({ message }) => message));

/** Which obstacles count. A system that cannot be read always does. */
export interface ObstacleScope {
  readonly hazards: (hazard: Hazard) => boolean;
  readonly damages: boolean;
  readonly absentNodes: boolean;
}

export function obstaclesIn(readings: readonly StorageReading[], scope: ObstacleScope): readonly Obstacle[] {
  return readings.flatMap((reading) => {
    const { id, title } = reading;
    if ('problem' in reading) return [unreadableObstacle(id, title, reading.problem)];
    const { damages, hazards, absentNodes } = reading.state;
    const absent = (node: string): Obstacle => ({
      key: `${id} absent ${node}`,
      extent: 0,
      message: `${title} does not report ${node} as ready yet`,
      remedy: null,
    });
    return [
      ...damages.filter(({ gravity }) => scope.damages && gravity !== 'notice').map(damageObstacle),
      ...(scope.absentNodes ? absentNodes.map(absent) : []),
      ...hazards.filter((one) => one.status === 'blocked' && scope.hazards(one)).map(hazardObstacle),
    ];
  });
}

/** For each status of each system: the first `checkedAt` that was read after the last node was back. */
export type StatusMarks = ReadonlyMap<string, number>;

/**
 * The systems whose status may be older than the return of the last node. The cluster's clock may differ from ours, so the time of a
 * status is only compared with an earlier one: once it has changed, the operator has checked again.
 */
export function outdatedStatuses(
  readings: readonly StorageReading[],
  before: StatusMarks,
): { readonly obstacles: readonly Obstacle[]; readonly marks: StatusMarks } {
  const marks = new Map(before);
  const obstacles = readings.flatMap((reading) => {
    const { id, title } = reading;
    const checkedAt = 'state' in reading ? reading.state.checkedAt : null;
    const times = typeof checkedAt === 'number' ? { '': checkedAt } : (checkedAt ?? {});
    return Object.entries(times).flatMap(([cluster, time]) => {
      const suffix = cluster && ` ${cluster}`;
      const status = `${id}${suffix}`;
      if (!marks.has(status)) marks.set(status, time);
      const message = `waiting for ${title}${suffix} to refresh its status`;
      return marks.get(status) === time ? [{ key: `${status} outdated`, extent: 0, message, remedy: null }] : [];
    });
  });
  return { obstacles, marks };
}
