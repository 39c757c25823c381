import { expect, it } from 'vitest';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { listDeletions, withPatchLayers, withPlaceholderFields } from '../../../source/domain/drift/merge-patches.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const onNode = documentsOf(`machine:
  sysctls: {a: "1", b: "2"}
  certSANs: [one, two]
  time: {servers: [10.90.0.28, pool.ntp.org]}
  network: {interfaces: [{interface: eth0, mtu: 1500, dhcp: true}]}
cluster:
  network: {podSubnets: [10.244.0.0/16]}
  apiServer: {extraArgs: {feature-gates: [A=true, B=true]}}
---
apiVersion: v1alpha1
kind: NetworkRuleConfig
name: api
ingress: [{subnet: 10.0.0.0/8}, {subnet: 192.168.0.0/16}]
`);

/** Where the patches, in this order, say something else than the node has: "place: folder / node". */
const differences = (...patches: (string | typeof onNode)[]): readonly string[] => {
  const layers = patches.map((one) => (typeof one === 'string' ? documentsOf(one) : one));
  return compareConfigurations(withPatchLayers(onNode, layers), onNode, () => null).map(
    (one) =>
      `${formatConfigLocation(one)}: ${[one.folder, one.node].map((value) => JSON.stringify(value) ?? '–').join(' / ')}`,
  );
};

it('patches that match the node produce no difference', () => {
  expect(
    differences(
      'machine: {sysctls: {b: "2"}, certSANs: [two], time: {servers: [pool.ntp.org, 10.90.0.28]}}',
      'machine: {network: {interfaces: [{interface: eth0}]}}',
    ),
  ).toEqual([]);
});

it('the last patch wins, interfaces are merged by their name, and entries of other lists are added', () => {
  expect(
    differences(
      'machine: {sysctls: {a: "5"}, certSANs: [three]}',
      'machine: {sysctls: {a: "6", b: {$patch: delete}}, network: {interfaces: [{interface: eth0, mtu: 9000}]}}',
    ),
  ).toEqual([
    'machine.sysctls.a: "6" / "1"',
    'machine.sysctls.b: – / "2"',
    'machine.certSANs[2]: "three" / –',
    'machine.network.interfaces[eth0].mtu: 9000 / 1500',
  ]);
});

it('extra entries in a patch-only list are differences, unless an unread patch may add them', () => {
  const patch = 'machine: {certSANs: [two], time: {servers: [10.90.0.28]}}';
  const found = (text: string, ...others: readonly string[]) =>
    compareConfigurations(withPatchLayers(onNode, [documentsOf(text)], new Set(others)), onNode, () => null).map(
      formatConfigLocation,
    );
  expect(found(patch)).toEqual(['machine.time.servers[1]']);
  expect(found(patch, 'servers')).toEqual([]);
  expect(found('machine: {time: {servers: ["ENC[AES256_GCM,data:a]"]}}')).toEqual([]);
  expect(found('machine: {sysctls: {a: "1"}}')).toEqual([]);
});

it('a patch-only list keeps duplicates added by two patches, as the node does', () => {
  const node = documentsOf(`machine:
  time: {servers: [pool.ntp.org, pool.ntp.org]}
  network: {extraHostEntries: [{ip: 10.0.0.1, aliases: [a]}, {ip: 10.0.0.1, aliases: [b]}]}
`);
  const layers = ['a', 'b'].map((name) =>
    documentsOf(
      `machine: {time: {servers: [pool.ntp.org]}, network: {extraHostEntries: [{ip: 10.0.0.1, aliases: [${name}]}]}}`,
    ),
  );
  expect(compareConfigurations(withPatchLayers(node, layers, new Set()), node, () => null)).toEqual([]);
});

it('subnets, firewall rules and arguments are replaced, not added', () => {
  const subnets = 'cluster: {network: {podSubnets: [10.42.0.0/16]}}';
  expect(differences(subnets)).toEqual(['cluster.network.podSubnets[0]: "10.42.0.0/16" / "10.244.0.0/16"']);
  expect(differences(subnets, 'cluster: {network: {podSubnets: [10.244.0.0/16]}}')).toEqual([]);
  expect(
    differences('{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: api, ingress: [{subnet: 10.0.0.0/8}]}'),
  ).toEqual(['NetworkRuleConfig api: ingress[1]: – / {"subnet":"192.168.0.0/16"}']);
  expect(differences('cluster: {apiServer: {extraArgs: {feature-gates: [A=true]}}}')).toEqual([
    'cluster.apiServer.extraArgs.feature-gates[1]: – / "B=true"',
  ]);
});

it('an entry of a list is deleted by its first field', () => {
  expect(differences('machine: {network: {interfaces: [{interface: eth0, $patch: delete}]}}')).toEqual([
    'machine.network.interfaces[eth0]: – / {"interface":"eth0","mtu":1500,"dhcp":true}',
  ]);
  expect(differences('machine: {network: {interfaces: [{interface: eth9, $patch: delete}]}}')).toEqual([]);
});

it("encrypted or templated values produce no difference, even over an earlier patch's value", () => {
  expect(differences('machine: {sysctls: {a: "5"}}', 'machine: {sysctls: {a: "ENC[AES256_GCM,data:x]"}}')).toEqual([]);
  const opened = withPlaceholderFields(documentsOf('machine: {sysctls: {a: "5", b: "2"}}'), new Set(['a']));
  expect(differences(opened)).toEqual([]);
  expect(differences('cluster: {network: {podSubnets: ["{{ .Data.cidr }}"]}}')).toEqual([]);
});

it('lists the paths that patches delete', () => {
  const patch = `machine: {sysctls: {b: {$patch: delete}}, network: {interfaces: [{interface: eth0, $patch: delete}]}}
---
{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, $patch: delete}
`;
  expect(listDeletions(documentsOf(patch))).toEqual([
    { kind: 'v1alpha1', name: null, path: ['machine', 'sysctls', 'b'] },
    { kind: 'v1alpha1', name: null, path: ['machine', 'network', 'interfaces', 'eth0'] },
    { kind: 'LinkConfig', name: 'eth1', path: [] },
  ]);
});
