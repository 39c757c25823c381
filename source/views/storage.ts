import { formatNameList } from '../domain/base/count-text.ts';
import { getLastList, type Loaded } from '../domain/base/loaded.ts';
import { getStorageReadProblem } from '../domain/storage/blockers.ts';
import type { StorageReading } from '../domain/storage/types.ts';
import type { DetailLine } from './sheet.ts';

function describeData(system: StorageReading): string {
  const damages = 'state' in system ? system.state.damages.filter(({ problem }) => problem === undefined) : [];
  if (damages.some(({ severity }) => severity === 'unavailable')) return 'data is unavailable';
  if (damages.some(({ severity }) => severity === 'degraded')) return 'replicas are missing';
  return getStorageReadProblem(system) === null ? 'no data is missing' : 'unknown';
}

/** Says how the data of each installed storage system is. Systems in the same state share a line. */
export function listStorageDetails(storage: Loaded<readonly StorageReading[]>): readonly DetailLine[] {
  const byState = Map.groupBy(getLastList(storage), (system) =>
    storage.status === 'ok' ? describeData(system) : 'unknown',
  );
  return [...byState].map(([state, systems]) => ({
    label: 'storage',
    text: `${formatNameList(systems.map(({ title }) => title))}: ${state}`,
  }));
}

/** Like `listStorageDetails`, but also says if no system is installed. */
export function describeStorage(storage: Loaded<readonly StorageReading[]>): readonly DetailLine[] {
  if (storage.status !== 'ok' || storage.value.length > 0) return listStorageDetails(storage);
  return [{ label: 'storage', text: 'found no Longhorn, Rook-Ceph or CloudNativePG' }];
}
