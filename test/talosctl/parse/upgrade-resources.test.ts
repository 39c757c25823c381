import { describe, expect, it } from 'vitest';
import type { TalosResource } from '../../../source/talosctl/parse/resources.ts';
import {
  readBootSecurity,
  readBootVolumes,
  readClusterId,
  readFactorySchematic,
} from '../../../source/talosctl/parse/upgrade-resources.ts';

const of = (...specs: readonly unknown[]): readonly TalosResource[] =>
  specs.map((spec) => ({ metadata: { id: 'x', version: 1 }, spec }));
const volume = (parent: string, label: string, size: number) => ({ parent, partition_label: label, size });

describe('boot volumes', () => {
  it('are those of the disk that Talos is on', () => {
    const volumes = of(
      volume('sda', 'EFI', 1),
      volume('sdb', 'EFI', 100),
      volume('sdb', 'BOOT', 200),
      volume('sdb', 'META', 3),
      { size: 5 },
    );
    expect(readBootVolumes(volumes)).toEqual([
      { label: 'EFI', bytes: 100 },
      { label: 'BOOT', bytes: 200 },
    ]);
  });

  it('come from all disks if the system disk cannot be identified', () => {
    expect(readBootVolumes(of(volume('sda', 'EFI', 1)))).toEqual([{ label: 'EFI', bytes: 1 }]);
    expect(readBootVolumes([])).toEqual([]);
  });
});

it('bootedWithUki is null if the security state does not mention UKI', () => {
  expect(readBootSecurity(of({ secureBoot: false }))).toEqual({ secureBoot: false, bootedWithUki: null });
});

it('reads the id, flavor and API URL of an Image Factory schematic', () => {
  expect(
    readFactorySchematic(of({ schematicId: 'ab', flavor: 'metal-installer', apiUrl: 'https://factory.talos.dev' })),
  ).toEqual({ id: 'ab', flavor: 'metal-installer', apiUrl: 'https://factory.talos.dev' });
  expect(readFactorySchematic(of({ schematicId: 'a\u001bb', flavor: '' }))).toMatchObject({
    flavor: null,
    apiUrl: null,
  });
  expect(readFactorySchematic([])).toBeNull();
  expect(() => readFactorySchematic(of({ flavor: 'x' }))).toThrow('schematicId');
});

it('throws on an empty cluster id', () => {
  expect(() => readClusterId(of({ clusterId: '' }))).toThrow('no id');
});
