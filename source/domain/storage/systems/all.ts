import type { StorageReading } from '../types.ts';
import { cephSystem } from './ceph.ts';
import { longhornSystem } from './longhorn.ts';
import { postgresSystem } from './postgres.ts';
import { type CoreObjects, emptyStorageState, type ResponsesByPod, type StorageSystem } from './system.ts';

/** To support another system, declare it in a file of its own and add it here. */
export const supportedStorageSystems: readonly StorageSystem[] = [longhornSystem, cephSystem, postgresSystem];

/** `objects` holds the parsed items of the system's lists, by resource name. */
export function evaluateStorageSystem(
  system: StorageSystem,
  objects: Readonly<Record<string, readonly unknown[]>>,
  core: CoreObjects,
  responses: ResponsesByPod,
): StorageReading {
  const { id, title } = system;
  return { id, title, state: { ...emptyStorageState, ...system.judge(objects, core, responses) } };
}
