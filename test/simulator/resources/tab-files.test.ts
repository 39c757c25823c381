import { describe, expect, it } from 'vitest';
import type { DiskUsageTree, FolderListing } from '../../../source/domain/tabs/files.ts';
import { createAgedScenario, createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { parseDiskUsage, parseFolderListing } from '../../../source/talosctl/parse/files.ts';
import { practised } from '../../helpers/practised.ts';
import { simulate, start } from '../../helpers/simulate.ts';

const scenarios: Readonly<Record<string, Scenario>> = {
  homelab: { ...createHomelabScenario(start), hasVaryingLoad: true },
  fleet: { ...createFleetWithFaults(start), hasVaryingLoad: true },
  aged: { ...createAgedScenario(start), hasVaryingLoad: true },
};

async function list(path: string, scenario: Scenario, now = start): Promise<FolderListing | undefined> {
  const node = scenario.nodes[0]?.address ?? '';
  const { stdout } = await simulate(`list -l ${path} -n ${node}`, { scenario, now });
  return parseFolderListing(stdout, [node], () => true, now).values.get(node);
}

async function usage(path: string, scenario: Scenario): Promise<DiskUsageTree | undefined> {
  const node = scenario.nodes[0]?.address ?? '';
  const { stdout } = await simulate(`usage -d 4 ${path} -n ${node}`, { scenario });
  return parseDiskUsage(stdout, [node], () => true, start).values.get(node);
}

describe.each(Object.entries(scenarios))('in the practice cluster %s', (_, scenario) => {
  it('directories can be listed and files read', async () => {
    const node = scenario.nodes[0]?.address ?? '';
    for (const path of ['/', '/var', '/var/log/pods', '/etc', '/system/state']) {
      expect((await list(path, scenario))?.entries.length, path).toBeGreaterThan(2);
    }
    const { stdout } = await simulate(`read /etc/hostname -n ${node}`, { scenario });
    expect(stdout).toBe(`${scenario.nodes[0]?.hostname}\n`);
  });

  it('the usage of /var matches the used disk space', async () => {
    const reported = await usage('/var', scenario);
    const { totalBytes = 0, availableBytes = 0 } = scenario.nodes[0]?.installation.ephemeral ?? {};
    const all = reported?.folders.find(({ name }) => name === '.')?.bytes ?? 0;
    expect(all / (totalBytes - availableBytes)).toBeCloseTo(1, 3);
    const largest = reported?.folders
      .filter(({ name }) => !name.includes('/') && name !== '.')
      .toSorted((a, b) => b.bytes - a.bytes);
    expect(largest?.map(({ name }) => name)).toEqual(['lib', 'log', 'mnt']);
  });

  it('the modification times of logs advance', async () => {
    const path = '/var/log/pods';
    const before = await list(path, scenario);
    const after = await list(path, scenario, start + 60_000);
    expect(after?.entries[0]?.modifiedAt).toBe((before?.entries[0]?.modifiedAt ?? 0) + 60_000);
  });
});

it('a missing path or a non-regular file fails with the real Talos error', async () => {
  const said = async (command: string) => {
    const { stderr, exitCode } = await simulate(`${command} -n 192.168.1.101`);
    return [exitCode, stderr];
  };
  const missing = 'no such file or directory\n';
  expect(await said('list -l /nope')).toEqual([
    1,
    `1 error occurred:\n rpc error: code = Unknown desc = lstat /nope: ${missing}`,
  ]);
  expect(await said('usage -d 4 /nope')).toEqual([1, `1 error occurred:\n lstat /nope: ${missing}`]);
  expect(await said('list -l /var/mnt/data/gone')).toMatchObject([1, expect.stringContaining(missing)]);
  expect(await said('read /etc')).toEqual([
    1,
    'error reading: rpc error: code = Unknown desc = path must be a regular file\n',
  ]);
});

it('os:reader may run list and usage, but not read', async () => {
  const { run, break: fault } = practised();
  fault({ fault: 'role-reader', node: null });
  expect((await run('list -l /var -n 192.168.1.101')).exitCode).toBe(0);
  expect((await run('usage -d 4 /var -n 192.168.1.101')).exitCode).toBe(0);
  expect((await run('read /etc/hosts -n 192.168.1.101')).stderr).toContain('PermissionDenied');
});
