import { getLoadError, type Loaded, lastValue } from '../loaded.ts';
import { makeUnreadableBlocker, storageProblem } from '../storage/obstacles.ts';
import type { Damage, StorageReading } from '../storage/types.ts';
import { listed } from '../words.ts';
import { concludeCheck, type HealthCheck, healthFinding } from './types.ts';

type Storage = Loaded<readonly StorageReading[]>;

const damagesIn = (storage: Storage): readonly Damage[] =>
  (lastValue(storage) ?? []).flatMap((system) => ('state' in system ? system.state.damages : []));

export const unavailableDamages = (storage: Storage): readonly Damage[] =>
  damagesIn(storage).filter(({ gravity }) => gravity === 'unavailable');

/** Returns a sentence for each system whose state is unknown, or a single one if the last reading failed. */
export function unknownStorage(storage: Storage): readonly string[] {
  const error = getLoadError(storage);
  if (error) return [makeUnreadableBlocker('storage', 'the storage', error.message).message];
  return (lastValue(storage) ?? []).flatMap((system) => {
    const problem = storageProblem(system);
    return problem === null ? [] : [makeUnreadableBlocker(system.id, system.title, problem).message];
  });
}

/**
 * Only unavailable data fails the check, because missing replicas are normal after every reboot. If the user has muted
 * that finding (`isMuted`), it is only a warning.
 */
export function storageHealthChecks(storage: Storage, isMuted: boolean): readonly HealthCheck[] {
  const titles = (lastValue(storage) ?? []).map(({ title }) => title);
  const degraded = damagesIn(storage).filter((one) => one.gravity === 'degraded' && one.problem === undefined);
  const findings = [
    ...unavailableDamages(storage).map(({ message, remedy }) =>
      healthFinding(isMuted ? 'warning' : 'failed', message, null, remedy),
    ),
    ...unknownStorage(storage).map((reason) => healthFinding('warning', reason)),
    ...degraded.map(({ message, remedy }) => healthFinding('warning', message, null, remedy)),
  ];
  if (titles.length + findings.length === 0) return [];
  return [concludeCheck({ id: 'storage', title: 'storage', passed: listed(titles), findings, reading: null })];
}
