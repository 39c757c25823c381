import { describe, expect, it } from 'vitest';
import {
  buildDefaultChoices,
  type ClusterChoices,
  type ClusterToJoin,
  describeFaultTolerance,
  getChosenEndpointUrl,
  withOtherRole,
} from '../../../source/domain/deploy/choices.ts';
import { buildControlPlanePatch, buildMachinePatch } from '../../../source/domain/deploy/patches.ts';
import { validateDeployChoices } from '../../../source/domain/deploy/problems.ts';
import { extractSharedSettings } from '../../../source/domain/deploy/shared-settings.ts';
import { builtInReleases } from '../../../source/domain/releases.ts';
import { diskOf, machineOf, partitionOf } from '../../helpers/machines.ts';

const machines = (count: number) =>
  Array.from({ length: count }, (_, index) => machineOf({ address: `192.168.1.${101 + index}` }));

describe('choices', () => {
  it.each([
    [1, ['controlplane'], true],
    [2, ['controlplane', 'worker'], false],
    [3, ['controlplane', 'controlplane', 'controlplane'], true],
    [5, ['controlplane', 'controlplane', 'controlplane', 'worker', 'worker'], false],
  ])('for %i machines work without a change', (count, roles, schedules) => {
    const all = machines(count);
    const choices = buildDefaultChoices(all, builtInReleases);
    expect(choices.machines.map(({ role }) => role)).toEqual(roles);
    expect(choices.cluster.schedules).toBe(schedules);
    expect(validateDeployChoices(choices, all)).toEqual([]);
  });

  it.each([
    ['partitions', 'dhcp', ['disk']],
    ['extensions', 'dhcp', ['extensions']],
    ['routes', 'static', ['network']],
    ['routes', 'dhcp', []],
    ['cards', 'static', []],
  ] as const)('with unread %s and %s are blocked by %j', (part, network, blocked) => {
    const all = [machineOf({ unread: [{ part, problem: 'no response' }] })];
    const choices = buildDefaultChoices(all, builtInReleases);
    const chosen = { ...choices, machines: choices.machines.map((one) => ({ ...one, network })) };
    expect(validateDeployChoices(chosen, all).map(({ what }) => what)).toEqual(blocked);
  });

  it('take the newest patch of the image that the machines were booted from', () => {
    const { talos, kubernetes } = buildDefaultChoices([machineOf({ talos: 'v1.13.3' })], builtInReleases).cluster;
    expect([talos, kubernetes]).toEqual(['v1.13.14', 'v1.36.3']);
    expect(buildDefaultChoices([machineOf({ talos: 'v1.13.99' })], builtInReleases).cluster.talos).toBe('v1.13.99');
  });

  it('never install a withdrawn release', () => {
    const table = { ...builtInReleases, withdrawn: ['v1.13.14'] };
    const all = [machineOf({ talos: 'v1.13.14' })];
    const choices = buildDefaultChoices(all, table);
    expect(choices.cluster.talos).toBe('v1.13.13');
    const typed = { ...choices, cluster: { ...choices.cluster, talos: 'v1.13.14' } };
    expect(validateDeployChoices(typed, all, null, table)).toMatchObject([{ what: 'talos' }]);
  });

  it('keep a name that the network gave, but none that Talos made up', () => {
    const names = ['ryzen.lan', 'talos-abc-def', null].map((hostname, index) =>
      machineOf({ hostname, address: `10.0.0.${index}` }),
    );
    expect(buildDefaultChoices(names, builtInReleases).machines.map(({ hostname }) => hostname)).toEqual([
      'ryzen',
      'control-2',
      'control-3',
    ]);
  });

  it('for a running cluster keep the names of the folder, and take none of its nodes', () => {
    const disk = (serial: string) => [diskOf({ serial, wwid: null })];
    const [first = machineOf(), ...others] = machines(3);
    const all = [
      { ...first, disks: disk('S2') },
      // Its name is that of a node.
      ...others.map((one) => ({ ...one, disks: disk('S9'), hostname: 'control-1' })),
    ];
    const patches = [
      { name: 'control-1', text: 'serial: S1' },
      { name: 'ryzen', text: 'serial: S2' },
    ];
    const running: ClusterToJoin = {
      ...{ name: 'Home_Lab', endpoint: 'https://10.0.0.1:6443', contract: 'v1.13.3', talos: 'v1.13.3' },
      ...{ kubernetes: 'v1.36.3', controlPlanes: 3, nodes: ['control-1', 'worker-1'], isInFolder: true },
    };
    const choices = buildDefaultChoices(all, builtInReleases, running, patches);
    expect(choices.machines.map(({ hostname }) => hostname)).toEqual(['ryzen', 'worker-2', 'worker-3']);
    expect(validateDeployChoices(choices, all, running)).toEqual([]);
    const planesOf = (count: number): number =>
      buildDefaultChoices(all.slice(0, count), builtInReleases, { ...running, controlPlanes: 1 }).machines.filter(
        ({ role }) => role === 'controlplane',
      ).length;
    // Never two.
    expect([1, 2, 3].map(planesOf)).toEqual([0, 2, 2]);
    const older = all.map((one) => ({ ...one, talos: 'v1.12.4' }));
    expect(validateDeployChoices(choices, older, running).map(({ text }) => text)).toEqual([
      expect.stringContaining('boot it from Talos 1.13 or newer'),
    ]);
    const old = { ...choices, cluster: { ...choices.cluster, contract: 'v1.11' } };
    expect(validateDeployChoices(old, older, running).map(({ text }) => text)).toEqual([
      expect.stringContaining('does not support its Kubernetes v1.36.3: boot it from Talos 1.13 or newer'),
    ]);
    const same = choices.machines.map((one, index) => (index === 0 ? { ...one, hostname: 'worker-1' } : one));
    expect(validateDeployChoices({ ...choices, machines: same }, all, running).map(({ what }) => what)).toEqual([
      'hostname',
    ]);
  });

  it.each([
    ['the same name', 'm1mac', 2],
    ['another name', 'spare', 2],
    ['a larger cluster', 'spare', 4],
  ])('the successor of a dead control plane becomes one, and shares the virtual IP: %s', (_, hostname, left) => {
    const nodes = ['ryzen', 'intel', 'worker-1', 'worker-2'];
    const running: ClusterToJoin = {
      ...{ name: 'homelab', endpoint: 'https://192.168.1.50:6443', contract: 'v1.13.3', talos: 'v1.13.3' },
      ...{ kubernetes: 'v1.36.3', controlPlanes: left, nodes, isInFolder: true },
      shared: { ...extractSharedSettings([], 'v1.13.3'), virtualAddress: '192.168.1.50' },
    };
    const successor = machineOf({ hostname });
    const choices = buildDefaultChoices([successor], builtInReleases, running);
    expect(choices.machines).toMatchObject([{ hostname, role: 'controlplane' }]);
    expect(choices.cluster).toMatchObject({ joins: true, isVirtual: true, endpoint: '192.168.1.50' });
    expect(validateDeployChoices(choices, [successor], running)).toEqual([]);
    // Joining, it would remove the etcd member of that name.
    const living = { ...choices, machines: choices.machines.map((one) => ({ ...one, hostname: 'intel' })) };
    expect(validateDeployChoices(living, [successor], running)).toMatchObject([{ what: 'hostname' }]);
  });

  it('a machine beside a single control plane is a worker, unless it replaces another one', () => {
    const running: ClusterToJoin = {
      ...{ name: 'homelab', endpoint: 'https://192.168.1.50:6443', contract: 'v1.13.3', talos: 'v1.13.3' },
      ...{ kubernetes: 'v1.36.3', controlPlanes: 1, nodes: ['ryzen'], isInFolder: true },
    };
    const roles = (replacesControlPlane: boolean) =>
      buildDefaultChoices([machineOf({ hostname: 'spare' })], builtInReleases, {
        ...running,
        replacesControlPlane,
      }).machines.map(({ role }) => role);
    expect([roles(false), roles(true)]).toEqual([['worker'], ['controlplane']]);
  });

  it.each([
    [{ name: 'Home Lab' }, 'name'],
    [{ endpoint: 'https://x' }, 'endpoint'],
    [{ endpoint: '192.168.1.101', isVirtual: true }, 'endpoint'],
    [{ talos: '1.13' }, 'talos'],
    // The image that runs would not understand its configuration.
    [{ talos: 'v1.14.7' }, 'talos'],
    [{ kubernetes: '' }, 'kubernetes'],
    [{ kubernetes: 'v1.37.1' }, 'kubernetes'],
  ] as const)('refuse %j', (change: Partial<ClusterChoices>, what) => {
    const all = machines(3);
    const choices = buildDefaultChoices(all, builtInReleases);
    const problems = validateDeployChoices({ ...choices, cluster: { ...choices.cluster, ...change } }, all);
    expect(problems.map((problem) => problem.what)).toEqual([what]);
  });

  it('refuse two machines of one name, a cluster of workers, and a machine without a disk', () => {
    const all = [machineOf(), machineOf({ address: '192.168.1.102', disks: [] })];
    const { cluster, machines: both } = buildDefaultChoices(all, builtInReleases);
    const same = both.map((one) => ({ ...one, hostname: 'a', role: 'worker' as const }));
    expect(validateDeployChoices({ cluster, machines: same }, all).map(({ what }) => what)).toEqual([
      'role',
      'hostname',
      'hostname',
      'disk',
    ]);
  });

  it('refuse a machine whose Talos version is unknown, also if it joins a cluster', () => {
    const all = [machineOf({ talos: null, architecture: null })];
    const { cluster, machines: chosen } = buildDefaultChoices(all, builtInReleases);
    const textsOf = (joins: boolean) =>
      validateDeployChoices({ cluster: { ...cluster, joins }, machines: chosen }, all).map(({ text }) => text);
    expect([textsOf(false), textsOf(true)]).toEqual([
      [expect.stringContaining('boot it from a newer image')],
      [expect.stringContaining('boot it from a newer image')],
    ]);
  });

  it('refuse a machine that is in the list with two of its addresses, and a worker as endpoint', () => {
    const [first = machineOf(), second = machineOf()] = machines(2);
    const both = [first, { ...second, addresses: [...first.addresses, ...second.addresses] }];
    const choices = buildDefaultChoices(both, builtInReleases);
    expect(validateDeployChoices(choices, both).map(({ about, text }) => `${about} ${text}`)).toEqual([
      expect.stringContaining('192.168.1.101 this is the same machine as 192.168.1.102'),
    ]);
    const { cluster } = choices;
    const toWorker = { ...choices, cluster: { ...cluster, endpoint: second.address } };
    expect(validateDeployChoices(toWorker, [first, second]).map(({ text }) => text)).toEqual([
      expect.stringContaining('is a worker'),
    ]);
  });

  it('give a machine of another role another number, but keep a name of its own', () => {
    const all = [machineOf(), machineOf({ address: '10.0.0.2' }), machineOf({ hostname: 'ryzen' })];
    const choices = buildDefaultChoices(all, builtInReleases);
    const [first, , named] = choices.machines;
    const patches = [{ name: 'worker-1', text: '' }];
    const changed = [first, named].map((one) => {
      const after = one && withOtherRole(choices, one, { nodes: [], patches });
      return after?.machines.map(({ hostname, role }) => `${hostname} ${role}`);
    });
    expect(changed[0]?.[0]).toBe('worker-2 worker');
    expect(changed[1]?.[2]).toBe('ryzen worker');
  });

  it('say what control planes tolerate', () => {
    expect([1, 2, 3, 4, 5].map(describeFaultTolerance)).toEqual([
      '1 control plane: if it fails, the cluster stops',
      '2 control planes: if one fails, the cluster stops; use 1 or 3',
      '3 control planes: one may fail',
      '4 control planes: one may fail, as with 3',
      '5 control planes: 2 may fail',
    ]);
  });
});

describe('patches', () => {
  const used = machineOf({ disks: [diskOf({ volumes: [partitionOf('ext4')] })] });
  const choose = (change: Partial<ClusterChoices>) => {
    const { cluster, machines } = buildDefaultChoices([used], builtInReleases);
    const fixed = machines.map((one) => ({ ...one, network: 'static' as const }));
    const choices = { cluster: { ...cluster, ...change }, machines: fixed };
    return { choices, patch: fixed.flatMap((one) => buildMachinePatch(choices, one, used, 'factory/ID:v1')) };
  };

  it('name disk and image as Talos 1.13 wants it', () => {
    const { choices, patch } = choose({ endpoint: '192.168.1.20', isVirtual: true });
    expect(patch).toEqual([
      {
        machine: {
          install: {
            disk: '/dev/nvme0n1',
            diskSelector: { serial: 'S5GXNF0R' },
            image: 'factory/ID:v1',
            wipe: true,
          },
        },
      },
      { apiVersion: 'v1alpha1', kind: 'HostnameConfig', auto: 'off', hostname: 'control-1' },
      {
        apiVersion: 'v1alpha1',
        kind: 'LinkConfig',
        name: 'enp5s0',
        addresses: [{ address: '192.168.1.101/24' }],
        routes: [{ gateway: '192.168.1.1' }],
      },
      { apiVersion: 'v1alpha1', kind: 'ResolverConfig', nameservers: [{ address: '192.168.1.1' }] },
      { apiVersion: 'v1alpha1', kind: 'Layer2VIPConfig', name: '192.168.1.20', link: 'enp5s0' },
    ]);
    expect(getChosenEndpointUrl(choices)).toBe('https://192.168.1.20:6443');
    expect(buildControlPlanePatch(choices)).toEqual([{ cluster: { allowSchedulingOnControlPlanes: true } }]);
  });

  it.each(['v1.11', 'v1.9.5', '1.11'])('have the form of the cluster that was made with %s', (contract) => {
    const { patch } = choose({ contract, endpoint: '192.168.1.20', isVirtual: true });
    const install = { disk: '/dev/nvme0n1', diskSelector: { serial: 'S5GXNF0R' }, image: 'factory/ID:v1' };
    expect(patch).toEqual([
      {
        machine: {
          install: { ...install, wipe: true },
          network: {
            hostname: 'control-1',
            nameservers: ['192.168.1.1'],
            interfaces: [
              {
                interface: 'enp5s0',
                addresses: ['192.168.1.101/24'],
                routes: [{ network: '0.0.0.0/0', gateway: '192.168.1.1' }],
                vip: { ip: '192.168.1.20' },
              },
            ],
          },
        },
      },
    ]);
  });

  it('have documents of their own from Talos 1.14 on', () => {
    const { choices, patch } = choose({ contract: 'v1.14.7' });
    expect(patch[0]).toEqual({
      apiVersion: 'v1alpha1',
      kind: 'UnattendedInstallConfig',
      installer: { image: 'factory/ID:v1' },
      provisioning: { diskSelector: { match: 'disk.serial == "S5GXNF0R"' }, wipe: true },
    });
    expect(buildControlPlanePatch(choices)).toEqual([
      { apiVersion: 'v1alpha1', kind: 'KubeNodeConfig', taints: { $patch: 'delete' } },
    ]);
  });
});
