import { expect, it } from 'vitest';
import { withResult } from '../../source/domain/base/freshness.ts';
import { loadingState } from '../../source/domain/base/loaded.ts';
import { emptyStorageState } from '../../source/domain/storage/systems/system.ts';
import type { DataDamage, StorageReading } from '../../source/domain/storage/types.ts';
import { describeStorage, listStorageDetails } from '../../source/views/storage.ts';

function system(title: string, ...damages: readonly Partial<DataDamage>[]): StorageReading {
  const damage: DataDamage = { key: 'key', subject: 'media/photos', message: '', remedy: null, severity: 'degraded' };
  return { id: title, title, state: { ...emptyStorageState, damages: damages.map((one) => ({ ...damage, ...one })) } };
}

const loaded = (...value: readonly StorageReading[]) => ({ status: 'ok', value, at: 0 }) as const;
const listTexts = (storage: Parameters<typeof describeStorage>[0]) => describeStorage(storage).map(({ text }) => text);

it.each<[string, StorageReading]>([
  ['no data is missing', system('Ceph', { severity: 'notice' })],
  ['replicas are missing', system('Ceph', {})],
  ['data is unavailable', system('Ceph', {}, { severity: 'unavailable' })],
  ['unknown', system('Ceph', { problem: 'its status is old' })],
  ['unknown', { id: 'ceph', title: 'Ceph', problem: 'forbidden' }],
])('says "%s" of a system in that state', (text, reading) => {
  expect(listTexts(loaded(reading))).toEqual([`Ceph: ${text}`]);
});

it('calls the state unknown if the last reading failed', () => {
  const problem = { kind: 'unavailable', message: 'timed out', hint: null } as const;
  const stale = withResult<readonly StorageReading[]>(loaded(system('Ceph')), { problem }, 1, Object.is);
  expect(listTexts(stale)).toEqual(['Ceph: unknown']);
});

it('says that no system is installed only once that has been read', () => {
  expect(listTexts(loadingState)).toEqual([]);
  expect(listTexts(loaded())).toEqual(['found no Longhorn, Rook-Ceph or CloudNativePG']);
  expect(listStorageDetails(loaded())).toEqual([]);
});
