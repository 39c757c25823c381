import { describe, expect, it } from 'vitest';
import { listLockedVolumes } from '../../../source/domain/apply/locked-volumes.ts';
import { withNodeValues } from '../../../source/domain/apply/node-values.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const plain = 'machine: {}';
const nodeId = '{slot: 0, nodeID: {}}';
const passphrase = (text: string) => `{slot: 0, static: {passphrase: ${text}}}`;
const encryption = (keys: string) => `{provider: luks2, keys: [${keys}]}`;
const old = (volume: string, keys = nodeId) => `machine: {systemDiskEncryption: {${volume}: ${encryption(keys)}}}`;
const document = (name: string, fields: string, kind = 'VolumeConfig') =>
  `${plain}\n---\n{apiVersion: v1alpha1, kind: ${kind}, name: ${name}, ${fields}}`;
const provisioning = 'provisioning: {maxSize: 40GB}';
const locked = (name: string, keys = nodeId, kind?: string) =>
  document(name, `${provisioning}, encryption: ${encryption(keys)}`, kind);
const reasons = (before: string, after: string) =>
  listLockedVolumes(documentsOf(before), documentsOf(after)).map(({ reason }) => reason);

it.each([
  [plain, old('ephemeral'), 'encrypt EPHEMERAL'],
  [old('state'), plain, 'decrypt STATE'],
  [locked('EPHEMERAL'), document('EPHEMERAL', 'encryption: {}'), 'decrypt EPHEMERAL'],
  [document('ETCD', provisioning), locked('ETCD'), 'encrypt ETCD'],
])('foresees the failure if %j becomes %j', (before, after, what) => {
  expect(reasons(before, after)).toEqual([`would not finish its next boot: Talos cannot ${what} while it holds data`]);
});

it.each([
  ['another kind of key', nodeId, '{slot: 0, tpm: {}}'],
  ['another passphrase', passphrase('a'), passphrase('b')],
  ['another slot', nodeId, '{slot: 1, nodeID: {}}'],
  ['a key that is now locked to STATE', nodeId, '{slot: 0, nodeID: {}, lockToState: true}'],
  ['another key server', '{slot: 0, kms: {endpoint: a}}', '{slot: 0, kms: {endpoint: b}}'],
])('blocks %s', (_, before, after) => {
  expect(reasons(locked('LOG', before), locked('LOG', after))).toEqual([
    'would not finish its next boot: none of the keys that open LOG stays as it is',
  ]);
});

it('blocks replacing the only key of a user volume', () => {
  expect(
    reasons(locked('photos', nodeId, 'UserVolumeConfig'), locked('photos', passphrase('a'), 'UserVolumeConfig')),
  ).toEqual(['would lose a volume at its next boot: none of the keys that open photos stays as it is']);
});

const twoKeys = `${nodeId}, {slot: 1, tpm: {}}`;

it.each([
  ['encryption that moves to a document', old('state'), locked('STATE')],
  ['a second key', old('state'), old('state', twoKeys)],
  ['removing one of two keys', old('state', twoKeys), old('state', '{slot: 1, tpm: {}}')],
  ["a TPM's options", locked('STATE', '{tpm: {}}'), locked('STATE', '{slot: 0, tpm: {options: {pcrs: []}}}')],
  ['the size of a volume', plain, document('EPHEMERAL', provisioning)],
  ['the encryption of the image cache', plain, locked('IMAGECACHE')],
  ['a new user volume', plain, locked('photos', nodeId, 'UserVolumeConfig')],
])('allows %s', (_, before, after) => {
  expect(reasons(before, after)).toEqual([]);
});

describe.each([
  ['v1alpha1', (keys: string) => old('ephemeral', keys)],
  ['a VolumeConfig', (keys: string) => locked('EPHEMERAL', keys)],
  ['a UserVolumeConfig', (keys: string) => locked('photos', keys, 'UserVolumeConfig')],
])('a folder with the keys in %s', (_, withKeys) => {
  const moved = '{slot: 1, nodeID: {}}';
  const tpm = '{slot: 2, tpm: {}}';

  it.each([
    ['moves the only key', nodeId, moved, true],
    ['moves it to the default slot', moved, '{nodeID: {}}', true],
    ['moves it from the default slot', '{nodeID: {}}', moved, true],
    ['moves the only passphrase', passphrase('a'), '{slot: 3, static: {passphrase: a}}', true],
    ['moves it, and adds another', nodeId, `${moved}, ${tpm}`, true],
    ['moves both keys', `${nodeId}, ${tpm}`, `${moved}, {slot: 3, tpm: {}}`, true],
    ['copies it to a second slot', nodeId, `${nodeId}, ${moved}`, false],
    ['moves one of two', `${nodeId}, ${tpm}`, `${moved}, ${tpm}`, false],
    ['names only a new key', nodeId, tpm, false],
    ['names only a new passphrase', passphrase('a'), '{slot: 1, static: {passphrase: b}}', false],
    ['writes out the default slot', '{nodeID: {}}', nodeId, false],
  ])('%s', (__, onNode, inFolder, isLocked) => {
    const node = documentsOf(withKeys(onNode));
    const applied = withNodeValues(documentsOf(withKeys(inFolder)), node, [], () => null);
    expect(listLockedVolumes(node, applied).map(({ key }) => key)).toEqual(isLocked ? ['boot-failure'] : []);
  });
});
