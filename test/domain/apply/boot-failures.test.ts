import { expect, it } from 'vitest';
import { listBootFailures } from '../../../source/domain/apply/boot-failures.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const plain = 'machine: {}';
const file = (op: string, path: string) => `machine: {files: [{op: ${op}, path: ${path}, content: a}]}`;
const old = (volume: string) => `machine: {systemDiskEncryption: {${volume}: {provider: luks2}}}`;
const document = (name: string, fields = 'encryption: {provider: luks2}') =>
  `${plain}\n---\n{apiVersion: v1alpha1, kind: VolumeConfig, name: ${name}, ${fields}}`;
const reasons = (before: string, after: string) =>
  listBootFailures(documentsOf(before), documentsOf(after)).map(({ reason }) => reason);

it.each([
  '/data/traefik/.keep',
  '/variant/a',
  '/opt/var/a',
  '/etc/cri/conf.d/10-registries.part',
  '/etc/cri/conf.d/20-customization.part.old',
  '/etc/kubernetes/manifests/more/pod.yaml',
])('foresees that Talos will not create %s', (path) => {
  expect(reasons(plain, file('create', path))).toEqual([`Talos creates no file outside /var, such as ${path}`]);
});

it.each([
  [plain, old('ephemeral'), 'encrypt EPHEMERAL'],
  [old('ephemeral'), `${old('ephemeral')}${document('STATE').slice(plain.length)}`, 'encrypt STATE'],
  [old('state'), plain, 'decrypt STATE'],
  [document('EPHEMERAL'), document('EPHEMERAL', 'encryption: {}'), 'decrypt EPHEMERAL'],
])('foresees the failure if %j becomes %j', (before, after, what) => {
  expect(reasons(before, after)).toEqual([`Talos cannot ${what} while it holds data`]);
});

it.each([
  ['a new file in /var', plain, file('create', '/var/etc/a')],
  ['a static pod', plain, file('create', '/etc/kubernetes/manifests/pod.yaml')],
  ["containerd's settings", plain, file('create', '/etc/cri/conf.d/20-customization.part')],
  ['a file that is overwritten', plain, file('overwrite', '/etc/nfsmount.conf')],
  ['a file that the node already has', file('create', '/data/a'), file('create', '/data/a')],
  ['encryption that moves to a document', old('state'), document('STATE')],
  ['the size of a volume', plain, document('EPHEMERAL', 'provisioning: {maxSize: 40GB}')],
  ['the encryption of another volume', plain, document('IMAGECACHE')],
])('allows %s', (_, before, after) => {
  expect(reasons(before, after)).toEqual([]);
});
