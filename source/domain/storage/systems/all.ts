import type { StorageReading } from '../types.ts';
import { ceph } from './ceph.ts';
import { longhorn } from './longhorn.ts';
import { postgres } from './postgres.ts';
import { type CoreObjects, emptyStorageState, type StorageSystem } from './system.ts';

/** To support another system, declare it in a file of its own and add it here. */
export const declaredSystems: readonly StorageSystem[] = [longhorn, ceph, postgres];

/** `objects` holds the parsed items of the system's lists, by resource name. */
export function judgeSystem(
  system: StorageSystem,
  objects: Readonly<Record<string, readonly unknown[]>>,
  core: CoreObjects,
): StorageReading {
  const { id, title } = system;
  return { id, title, state: { ...emptyStorageState, ...system.judge(objects, core) } };
}
