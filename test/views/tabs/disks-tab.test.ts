import { describe, expect, it } from 'vitest';
import type { VolumeStatus } from '../../../source/domain/cluster/nodes/disks.ts';
import type { Mount } from '../../../source/domain/talos/file-systems.ts';
import { readDiskHealth } from '../../../source/talosctl/parse/disks.ts';
import { disksTab } from '../../../source/views/tabs/disks-tab.ts';
import { getReadingRequestKey, readingRequest } from '../../../source/views/tabs/reading-requests.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { readRecordings, recordedVersions } from '../../helpers/recordings.ts';
import {
  notTold,
  partValue,
  type Readings,
  recordedReadings,
  reported,
  ryzen,
  sheetOf,
  sheetText,
  tabInput,
} from '../../helpers/tabs.tsx';

const stateOf = (talosVersion: string) =>
  clusterOf([homelabNode('ryzen', { version: { talosVersion, architecture: 'amd64', platform: 'metal' } })]);

describe.each(recordedVersions())('disks with talosctl %s', (version) => {
  const state = stateOf(version);
  const readings = recordedReadings(version, 'disks', { state });

  it('are shown as a tree, with their mounts', () => {
    expect(sheetText(sheetOf('disks', readings, { state }))).toMatchSnapshot();
  });

  it('are output as JSON with their volumes and mounts', () => {
    const json = disksTab.json?.(tabInput(readings, { state }));
    const isOld = version === 'v1.6.4';
    expect(json).toMatchObject({
      disks: [{ id: 'nvme0n1', isSystem: true, volumes: isOld ? null : [{}, {}, {}, { name: 'EPHEMERAL' }] }],
      troubledVolumes: isOld ? null : [],
      mounts: [{ device: expect.any(String), places: ['/var'], fullness: null }, {}, {}, {}],
    });
  });
});

describe('the requested disk data', () => {
  const partsOf = (talosVersion: string) =>
    disksTab
      .readings(tabInput({}).choices, stateOf(talosVersion).nodes.byId['192.168.1.101'] ?? null)
      .map(({ reading }) => reading);

  it('depends on the Talos version, and covers both variants if the version is unknown', () => {
    expect(partsOf('v1.7.9')).toEqual(['mounts', 'diskTable']);
    expect(partsOf('v1.8.0')).toEqual(['mounts', 'disks', 'systemDisk', 'partitions', 'volumes']);
    expect(disksTab.readings(tabInput({}).choices, null)).toHaveLength(6);
  });
});

describe('disk problems', () => {
  const mounts: readonly Mount[] = [
    { device: '/dev/sda4', place: '/var', totalBytes: 1e11, availableBytes: 1.3e10, usedPercent: 87.2 },
    { device: 'tmpfs', place: '/tmp', totalBytes: 1e9, availableBytes: 1e7, usedPercent: 99 },
  ];
  const volume = { type: 'partition', path: null, device: null, bytes: null, encryption: null } as const;
  const volumes: readonly VolumeStatus[] = [
    { ...volume, name: 'EPHEMERAL', phase: 'ready', path: '/dev/sda4', encryption: 'luks2', error: null },
    { ...volume, name: 'u-data', phase: 'failed', error: 'no disk matches' },
    { ...volume, name: 'u-more', phase: 'waiting', error: null },
  ];
  const sheet = sheetOf('disks', {
    [getReadingRequestKey('mounts')]: reported(mounts),
    [getReadingRequestKey('volumes')]: reported(volumes),
  });

  it('are shown at the top: full file systems, then volumes, each worst first', () => {
    expect(sheet.notes.map(({ text, tone }) => [text, tone])).toEqual([
      ['✖ /tmp is nearly full: 99 % used, 10 MB of 1.0 GB free', 'blocked'],
      ['▲ /var is filling up: 87 % used, 13 GB of 100 GB free', 'warning'],
      ['✖ volume u-data: failed, no disk matches', 'blocked'],
      ['▲ volume u-more: waiting', 'warning'],
    ]);
    expect(sheet.summary).toBe('/var 87 % used, 13 GB of 100 GB free');
  });

  it('sort the affected volumes first', () => {
    const rows = sheet.sections.find(({ key }) => key === 'volumes')?.rows ?? [];
    expect(rows.map(({ cells }) => cells.join(' '))).toEqual([
      'u-data ✖ failed – – partition no disk matches',
      'u-more ▲ waiting – – partition –',
      'EPHEMERAL ready – luks2 partition /dev/sda4',
    ]);
  });
});

it('shows disk health from Talos 1.15 on, with a failing disk flagged at the top', () => {
  const state = stateOf('v1.15.0');
  const [node = null] = Object.values(state.nodes.byId);
  expect(disksTab.readings(tabInput({}).choices, node)).toContainEqual(readingRequest('diskHealth'));
  const disk = {
    path: '/dev/sda',
    model: 'SSD',
    serial: null,
    wwid: null,
    busPath: null,
    bytes: 1e12,
    transport: 'sata',
    rotational: false,
    readOnly: false,
    madeOf: [],
  };
  const spec = { device_type: 'sata', healthy: true, temperature: 38, power_on_hours: 9840 };
  const resourceOf = (id: string, changes: object) => ({
    metadata: { id, version: 1 },
    spec: { ...spec, ...changes },
  });
  const health = readDiskHealth([
    resourceOf('sda', {}),
    resourceOf('sdb', { healthy: false, message: 'Reallocated_Sector_Ct is failing', percent_used: 'n/a' }),
    resourceOf('sdc', { healthy: 'unknown' }),
  ]);
  const disks = [
    { ...disk, id: 'sda' },
    { ...disk, id: 'sdb' },
  ];
  const sheet = sheetOf(
    'disks',
    { [getReadingRequestKey('disks')]: reported(disks), [getReadingRequestKey('diskHealth')]: reported(health) },
    { state },
  );
  expect(sheet.notes.map(({ text }) => text)).toEqual([
    '✖ disk sdb reports that it is failing (SMART): Reallocated_Sector_Ct is failing',
  ]);
  const rows = sheet.sections.find(({ key }) => key === 'disks')?.rows ?? [];
  const texts = rows.map((row) => row.details?.().find(({ label }) => label === 'health')?.text);
  expect(texts).toEqual([
    'healthy, 38 °C, on for 410 d',
    '✖ failing, Reallocated_Sector_Ct is failing, 38 °C, on for 410 d',
  ]);
});

it('shows no counts or notes when the disks cannot be read', () => {
  const sheet = sheetOf('disks', { [getReadingRequestKey('disks')]: notTold('permission', 'not authorized') });
  expect(sheet).toMatchObject({ summary: 'disks', notes: [] });
});

it('distinguishes disk contents that are loading, denied, or unsupported by an old Talos', () => {
  const onDisk = (talosVersion: string, more: Readings = {}) => {
    const spec = { dev_path: '/dev/sda', size: 5 };
    const disk = JSON.stringify({ node: '192.168.1.101', metadata: { id: 'sda', version: 1 }, spec });
    const disks = partValue(readingRequest('disks'), disk);
    const readings = { [getReadingRequestKey('disks')]: reported(disks), ...more };
    const [row] = sheetOf('disks', readings, { state: stateOf(talosVersion) }).sections[0]?.rows ?? [];
    return row?.details?.().find(({ label }) => label === 'on it')?.text;
  };
  const refused = { [getReadingRequestKey('partitions')]: notTold('permission', 'not authorized') };
  expect(onDisk('v1.13.1')).toBe('… loading');
  expect(onDisk('v1.13.1', refused)).toBe('– not allowed: not authorized');
  expect(onDisk('v1.7.9')).toContain('before Talos 1.8');
});

it('sanitizes hostile text to a single line', () => {
  const stdout = JSON.stringify({
    node: '192.168.1.101',
    metadata: { id: 'sd\u0007b', version: 1 },
    spec: { dev_path: '/dev/sdb', model: 'a\u001b[31m\nb', size: 5, rotational: true },
  });
  expect(partValue(readingRequest('disks'), stdout)).toMatchObject([{ id: 'sdb', model: 'a b', rotational: true }]);
  const table = 'NODE   FILESYSTEM   SIZE(GB)   MOUNTED ON\nx      \u001b[1mtmpfs   many       /a\u0007b\n';
  expect(partValue(readingRequest('mounts'), table)).toMatchObject([{ totalBytes: null, usedPercent: null }]);
});

it('excludes a RAID device from the total size, as its member disks are already counted', () => {
  const disk = (id: string, more: object) => ({
    ...{ id, path: `/dev/${id}`, model: null, serial: null, wwid: null, busPath: null, bytes: 4e12 },
    ...{ transport: 'sata', rotational: true, readOnly: false, madeOf: [], ...more },
  });
  const disks = [
    disk('sda', {}),
    disk('sdb', {}),
    disk('md0', { transport: null, rotational: false, madeOf: ['sda', 'sdb'] }),
    disk('sr0', { bytes: 0 }),
  ];
  const sheet = sheetOf('disks', { [getReadingRequestKey('disks')]: reported(disks) });
  expect(sheet.summary).toBe('2 disks, 8.0 TB');
  expect(sheetText(sheet)).toContain('md0 | 4.0 TB |  | of sda and 1 more | –');
});

it('gives no size of 0 for a file system that talosctl rounds away', () => {
  const { stdout = '' } = readRecordings('v1.15.0', 'real-readings').find(({ argv }) => argv[0] === 'mounts') ?? {};
  const mounts = partValue(
    { reading: 'mounts', args: [] },
    stdout.replaceAll('10.77.0.2', ryzen).replace('NODE', 'NODE    '),
  );
  const rows = sheetOf('disks', { [getReadingRequestKey('mounts')]: reported(mounts) }).sections.flatMap(
    ({ rows }) => rows,
  );
  expect(rows.find(({ cells }) => cells.includes('efivarfs'))?.cells.slice(1, 4)).toEqual(['12 %', '<5 MB', '<5 MB']);
  expect(rows.find(({ cells }) => cells.includes('/dev/loop0'))?.cells.slice(2, 4)).toEqual(['120 MB', '0 B']);
});
