import { expect, it } from 'vitest';
import type { TalosKeyPair } from '../../../source/config/client-certificate.ts';
import { listNewerFields, listUnknownFields } from '../../../source/domain/preflight/config-fields.ts';
import { newerValues } from '../../../source/domain/preflight/newer-values.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { talosAuthorityByKind } from '../../helpers/talos-authority.ts';

const count = (text: string, version: string): number =>
  listUnknownFields(listNewerFields(documentsOf(text)), version).length;

const size = '{kind: VolumeConfig, name: EPHEMERAL, provisioning: {maxSize: $}}';
const selector = '{kind: VolumeConfig, name: EPHEMERAL, provisioning: {diskSelector: {match: $}}}';
const volume = '{kind: VolumeConfig, name: $}';
const roles = 'machine: {features: {kubernetesTalosAPIAccess: {allowedRoles: [os:reader, $]}}}';
const access = 'machine: {features: {kubernetesTalosAPIAccess: {enabled: true}, $}}';
const hostname = '{kind: HostnameConfig, auto: off, hostname: $}';

it.each([
  ['{kind: NetworkRuleConfig, portSelector: {protocol: $}}', 'TCP', 'tcp', 'v1.6.8', 'v1.7.0'],
  ['{kind: NetworkDefaultActionConfig, ingress: $}', 'Block', 'block', 'v1.6.8', 'v1.7.0'],
  [volume, 'IMAGECACHE', 'EPHEMERAL', 'v1.8.4', 'v1.9.0'],
  [volume, 'STATE', 'IMAGECACHE', 'v1.10.9', 'v1.11.0'],
  [volume, 'ETCD', 'STATE', 'v1.13.9', 'v1.14.0'],
  [selector, `'glob("a*", disk.model)'`, 'disk.model == "glob"', 'v1.8.4', 'v1.9.0'],
  [selector, 'disk.uuid == "a"', 'disk.wwid == "a"', 'v1.9.2', 'v1.9.3'],
  [selector, 'size(disk.symlinks) > 0', 'system_disk', 'v1.9.6', 'v1.10.0'],
  [selector, 'disk.firmware_version == "a"', 'disk.serial == "a"', 'v1.13.9', 'v1.14.0'],
  [size, '50%', '50GiB', 'v1.11.6', 'v1.12.0'],
  [size, '-10GiB', '10GiB', 'v1.12.11', 'v1.13.0'],
  [size, '-25%', '25%', 'v1.12.11', 'v1.13.0'],
  [access, 'rbac: null', 'rbac: true', 'v1.11.6', 'v1.12.0'],
  [roles, 'os:meta:writer', 'os:admin', 'v1.12.11', 'v1.13.0'],
  [roles, 'os:image:verifier', 'os:etcd:backup', 'v1.12.11', 'v1.13.0'],
  ['{kind: BondConfig, failOverMac: $}', 'active', '1', 'v1.12.1', 'v1.12.2'],
  [
    '{kind: OOMConfig, triggerExpression: $}',
    'size(qos_memory_max) > 0',
    'memory_full_avg10 > 1.0',
    'v1.12.1',
    'v1.12.2',
  ],
  [hostname, 'null', 'a', 'v1.12.8', 'v1.12.9'],
  [hostname, '""', 'a', 'v1.13.2', 'v1.13.3'],
  ['{kind: UserVolumeConfig, filesystem: {type: $}}', 'btrfs', 'ext4', 'v1.13.9', 'v1.14.0'],
  [
    '{kind: RAIDArrayConfig, provisioning: {volumeSelector: {match: $}}}',
    'volume_id == "a"',
    'disk.size > 1u',
    'v1.14.0',
    'v1.14.1',
  ],
  ['{kind: EtcFileConfig, name: $}', 'iscsi/iscsid.conf', 'exports', 'v1.14.7', 'v1.14.8'],
  ['{kind: UserVolumeConfig, volumeType: $}', 'tmpfs', 'directory', 'v1.14.9', 'v1.15.0'],
  ['{kind: UserVolumeConfig, volumeType: $, provisioning: {grow: true}}', 'disk', 'partition', 'v1.14.9', 'v1.15.0'],
  [
    '{kind: ExistingVolumeConfig, discovery: {volumeSelector: {match: $}}}',
    'boot_disk.orValue(true)',
    'disk.cdrom',
    'v1.14.9',
    'v1.15.0',
  ],
  [selector, 'disk.device_mapper_kind == "mpath"', 'system_disk', 'v1.14.9', 'v1.15.0'],
  ['{kind: ContainerConfig, dependsOn: {containers: [$]}}', '{name: a}', 'a', 'v1.14.9', 'v1.15.0'],
])('finds in %s that %s is newer than %s', (text, newer, older, before, since) => {
  const [withNewer = '', withOlder = ''] = [newer, older].map((value) => text.replace('$', value));
  expect([count(withNewer, before), count(withNewer, since), count(withOlder, before)]).toEqual([1, 0, 0]);
});

it('reports no value of a document that is unknown itself', () => {
  expect(count('{kind: UserVolumeConfig, provisioning: {maxSize: 50%}}', 'v1.9.6')).toBe(1);
});

it.each(newerValues)('reaches the field of $id', ({ field }) => {
  const [kind = '', ...path] = field.split('.');
  const value = path.reduceRight<Record<string, unknown>>((inner, key) => ({ [key]: inner }), {});
  expect(listUnknownFields(listNewerFields([{ kind, name: null, value }]), 'v1.14.0')).toEqual([]);
});

it('knows that only Talos 1.15 reads a post-quantum CA', () => {
  const withCa = ({ crt }: TalosKeyPair): string => `machine: {ca: {crt: ${crt}}}`;
  expect(count(withCa(talosAuthorityByKind.pqc), 'v1.14.9')).toBe(1);
  expect(count(withCa(talosAuthorityByKind.pqc), 'v1.15.0')).toBe(0);
  expect(count(withCa(talosAuthorityByKind.p384), 'v1.14.9')).toBe(0);
});
