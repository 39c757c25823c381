import { formatNameList } from '../base/count-text.ts';
import { getLastList, getLoadError, type Loaded } from '../base/loaded.ts';
import { getStorageReadProblem, makeUnreadableBlocker } from '../storage/blockers.ts';
import type { DataDamage, StorageReading } from '../storage/types.ts';
import { createHealthCheck, type HealthCheck, healthFinding } from './types.ts';

type LoadedStorage = Loaded<readonly StorageReading[]>;

const listDamages = (storage: LoadedStorage): readonly DataDamage[] =>
  getLastList(storage).flatMap((system) => ('state' in system ? system.state.damages : []));

export const listUnavailableData = (storage: LoadedStorage): readonly DataDamage[] =>
  listDamages(storage).filter(({ severity }) => severity === 'unavailable');

/** Returns a sentence for each system whose state is unknown, or a single one if the last reading failed. */
export function describeUnknownStorage(storage: LoadedStorage): readonly string[] {
  const error = getLoadError(storage);
  if (error) return [makeUnreadableBlocker('storage', 'the storage', error.message).message];
  return getLastList(storage).flatMap((system) => {
    const problem = getStorageReadProblem(system);
    return problem === null ? [] : [makeUnreadableBlocker(system.id, system.title, problem).message];
  });
}

/** Only unavailable data fails the check, because missing replicas are normal after every reboot. */
export function checkStorageHealth(storage: LoadedStorage): readonly HealthCheck[] {
  const titles = getLastList(storage).map(({ title }) => title);
  const degraded = listDamages(storage).filter(
    (damage) => damage.severity === 'degraded' && damage.problem === undefined,
  );
  const findings = [
    ...listUnavailableData(storage).map(({ message, remedy }) => healthFinding('failed', message, null, remedy)),
    ...describeUnknownStorage(storage).map((reason) => healthFinding('warning', reason)),
    ...degraded.map(({ message, remedy }) => healthFinding('warning', message, null, remedy)),
  ];
  if (titles.length + findings.length === 0) return [];
  return [
    createHealthCheck({ id: 'storage', title: 'storage', passed: formatNameList(titles), findings, reading: null }),
  ];
}
