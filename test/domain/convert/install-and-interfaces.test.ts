import { describe, expect, it } from 'vitest';
import { planConversion } from '../../../source/domain/convert/plan.ts';
import { applyConversionPlan, planToMatchFolder } from '../../../source/domain/convert/result.ts';
import { convertibleSubsystems } from '../../../source/domain/convert/rules.ts';
import { documentsOf } from '../../helpers/configurations.ts';

/** What becomes of the last of these files. */
function last(only: readonly string[], ...texts: readonly string[]) {
  const files = texts.map((text, at) => ({ file: `${at}.yaml`, documents: documentsOf(text) }));
  const names = files.map(({ file }) => file);
  const machine = { name: 'ryzen', role: 'controlplane', version: 'v1.14.0', files: names } as const;
  const plan = planConversion(files, [machine], only).at(-1);
  const documents = applyConversionPlan([], plan ?? { moves: [] }).map(({ value }) => value);
  return { documents, reason: plan?.stays[0]?.reason };
}

describe('install', () => {
  const install = (...fields: readonly string[]) =>
    last(['install'], ...fields.map((one) => `machine: {install: {${one}}}`));

  it.each([
    [['disk: /dev/sda', 'grubUseUKICmdline: true']],
    [['disk: /dev/sda, image: factory.talos.dev/metal-installer-secureboot/abc:v1.14.0']],
  ])('is converted if the kernel arguments stay the same: %j', (files) => {
    expect(install(...files).documents).toMatchObject([
      { provisioning: { diskSelector: { match: 'disk.dev_path == "/dev/sda"' } } },
    ]);
  });

  it.each([
    [['disk: /dev/sda'], 'boots with GRUB'],
    [['disk: /dev/sda, grubUseUKICmdline: true', 'grubUseUKICmdline: false'], 'boots with GRUB'],
    [['disk: /dev/sda, extraKernelArgs: [quiet]'], 'schematic'],
  ])('is not converted if the kernel arguments would change: %j', (files, reason) => {
    expect(install(...files).reason).toContain(reason);
  });

  const documents = documentsOf('machine: {install: {disk: /dev/sda}}');
  const machine = { name: 'ryzen', role: 'worker', version: 'v1.14.0', files: ['all.yaml'] } as const;

  it.each([
    [[true, true], 1],
    [[true, false], 0],
    [[true, undefined], 0],
  ])('needs no grubUseUKICmdline if all machines boot with systemd-boot: %j', (boots, count) => {
    const machines = boots.map((bootsWithUki) => ({ ...machine, bootsWithUki }));
    expect(planConversion([{ file: 'all.yaml', documents }], machines, null)[0]?.moves).toHaveLength(count);
  });

  it('is converted to match a folder that was converted without grubUseUKICmdline', () => {
    const folder = documentsOf('apiVersion: v1alpha1\nkind: UnattendedInstallConfig\n');
    expect(planToMatchFolder(folder, documents, machine)?.moves).toMatchObject([{ subsystem: 'install' }]);
  });
});

describe('interfaces', () => {
  const links = (...entries: readonly string[]) =>
    last(['interfaces'], ...entries.map((one) => `machine: {network: {interfaces: [{${one}}]}}`));

  it('adds to the bond of an earlier file', () => {
    const { documents } = links(
      'interface: bond0, bond: {interfaces: [eth0]}',
      'interface: bond0, vip: {ip: 10.0.0.9}',
    );
    expect(documents.map(({ kind }) => kind)).toEqual(['BondConfig', 'Layer2VIPConfig']);
  });

  it.each([
    ['deviceSelector: {physical: true}', 'may match several'],
    ['deviceSelector: {busPath: "0*"}', 'may match several'],
    ['deviceSelector: {hardwareAddr: "AA:00:00:00:00:01"}', 'lowercase'],
    ['deviceSelector: {busPath: "0000:01:00.0"}, vlans: [{vlanId: 5}]', 'different interface names'],
    ['interface: eth0, vlans: [{vlanId: 5, addresses: [10.5.0.2]}]', 'prefix length'],
    ['interface: enx001122334455, vlans: [{vlanId: 5}]', 'different names'],
    ['interface: bond0, bond: {deviceSelectors: [{hardwareAddr: "aa:00:00:00:00:01"}]}', 'permanentAddr'],
    ['interface: bond0, bond: {interfaces: [eth0], primary: eth0}', 'bond.primary'],
    ['interface: eth0, routes: [{network: 0.0.0.0/1, gateway: 10.0.0.1}]', 'default route'],
  ])('does not convert %s', (entry, reason) => {
    expect(links(entry).reason).toContain(reason);
  });
});

describe('KubeClusterConfig, which crashes Talos 1.14.0 beside the old service account', () => {
  const cluster = 'cluster: {clusterName: lab, controlPlane: {endpoint: "https://10.0.0.9:6443"}}';
  const account = 'cluster: {serviceAccount: {key: "op://vault/talos/key"}}';

  it.each([[['cluster']], [convertibleSubsystems.map(({ name }) => name)]])(
    'is not created while cluster.serviceAccount remains',
    (only) => {
      expect(last(only, account, cluster)).toEqual({
        documents: [],
        reason: expect.stringContaining('cluster.serviceAccount'),
      });
    },
  );

  it('is not created for a control plane whose service account cannot be found', () => {
    expect(last(['cluster'], cluster).reason).toContain('was not found');
    expect(last(['cluster'], 'kind: KubeServiceAccountConfig', cluster).documents).toHaveLength(1);
  });
});
