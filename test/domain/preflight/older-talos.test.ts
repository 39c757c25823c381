import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { getLastValue, type Loaded, loadingState } from '../../../source/domain/base/loaded.ts';
import type { FolderConfig } from '../../../source/domain/drift/drift-state.ts';
import {
  checkConfigForOlderTalos,
  checkUnprovenRollback,
  listFieldPlaces,
  type NodeGoingBack,
} from '../../../source/domain/preflight/older-talos.ts';
import { createEmptySurvey, type MachineConfigSummary } from '../../../source/domain/preflight/survey.ts';
import { fieldsOf } from '../../helpers/config-fields.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { denied, ok } from '../../helpers/nodes.ts';
import { readSurvey } from '../../helpers/plans.ts';

const address = '10.0.0.1';
const list = 'machine: {kubelet: {extraArgs: {a: [secret]}}}';
const plain = 'machine: {type: worker}';
const later = 'machine: {later: 1}';

const read = (text: string, more: Partial<MachineConfigSummary> = {}) =>
  ok({
    ...(getLastValue(readSurvey().configuration) as MachineConfigSummary),
    digest: 'now',
    ...fieldsOf(text),
    ...more,
  });

function check(configuration: Loaded<MachineConfigSummary>, node: Partial<NodeGoingBack> = {}, places = {}) {
  const nodes = { [address]: readSurvey({ configuration }) };
  const survey = { ...createEmptySurvey([]), nodes, fieldPlaces: { [address]: places } };
  return checkConfigForOlderTalos(survey, { name: 'ryzen', address, from: 'v1.13.9', to: 'v1.12.6', ...node });
}

/** Only what is unknown can be overridden. */
const judge = (...args: Parameters<typeof check>): string =>
  check(...args)
    .map(({ status, canOverride }) => (canOverride ? 'unknown' : status))
    .join();

it('quotes a field that the older Talos lacks, and never its value', () => {
  const configuration = read(list);
  expect(JSON.stringify(configuration)).not.toMatch(/secret/);
  expect(check(configuration)).toMatchObject([
    {
      address,
      quotesField: true,
      reason:
        'ryzen has a list in machine.kubelet.extraArgs.a, which Talos v1.12.6 does not accept: it would never respond again',
      remedy: 'first apply a configuration without it',
    },
  ]);
  expect(check(read(`${list}\n---\n{kind: VRFConfig, name: red}`), { isInstalled: true })).toMatchObject([
    {
      reason: expect.stringMatching(/^ryzen has the document VRFConfig red, a list .* would refuse it$/),
      remedy: expect.stringMatching(/them$/),
    },
  ]);
});

it('quotes the file and line only if the folder has that field, at whatever place in a list', () => {
  const quote = (folder: string) => {
    const config: Partial<FolderConfig> = {
      documents: documentsOf(folder),
      locate: () => ({ file: 'a.yaml', line: 7 }),
    };
    const node = read('machine: {network: {interfaces: [{mtu: 1}, {bridgePort: {}}]}}');
    return check(node, { to: 'v1.8.4' }, listFieldPlaces(config as FolderConfig))[0]?.reason;
  };
  expect(quote('machine: {network: {interfaces: [{bridgePort: {}}]}}')).toMatch(/bridgePort \(a\.yaml:7\),/);
  expect(quote(list)).toMatch(/bridgePort, which/);
});

it('gives each key of a map its own line', () => {
  const both = 'machine: {kubelet: {extraArgs: {a: [x], b: [y]}}}';
  const locate: FolderConfig['locate'] = ({ path }) => (path.at(-1) === 'b' ? { file: 'a.yaml', line: 2 } : null);
  const places = listFieldPlaces({ documents: documentsOf(both), locate } as FolderConfig);
  expect(check(read(both), {}, places)[0]?.reason).toMatch(/\.a, .*\.b \(a\.yaml:2\)/);
});

it.each<[string, string, Partial<NodeGoingBack>, string]>([
  ['nothing new', plain, {}, ''],
  ['a newer field', list, {}, 'blocked'],
  ['a field of a later patch', '{kind: OOMConfig, strictCgroupClassOrdering: true}', { to: 'v1.13.3' }, 'blocked'],
  ['a newer field, and an unknown target', list, { isAssumed: true }, 'unknown'],
  ['nothing new, and an unknown target', plain, { isAssumed: true }, ''],
  ['a field beyond the table', later, { from: 'v1.14.2', to: 'v1.13.9' }, 'blocked'],
  ['a field and a patch beyond the table', later, { from: 'v1.14.99', to: 'v1.14.98' }, 'unknown'],
  ['a newer document, and a patch beyond the table', 'kind: KubeletConfig', { to: 'v1.13.99' }, 'blocked'],
  ['known fields, and a patch beyond the table', list, { from: 'v1.14.99', to: 'v1.14.98' }, ''],
  ['a minor beyond the table', plain, { from: 'v1.99.1', to: 'v1.99.0' }, 'unknown'],
  ['a configuration that has run with the target', later, { to: 'v1.99.0', provenDigest: 'now' }, ''],
  ['another configuration than the proven one', list, { provenDigest: 'before' }, 'blocked'],
  ['a Talos that hides a staged configuration', plain, { from: 'v1.9.6', to: 'v1.8.4' }, 'warning'],
  ['such a Talos, and a patch with the same fields', plain, { from: 'v1.9.6', to: 'v1.9.5' }, ''],
])('judges a way back with %s', (_, text, node, verdict) => {
  expect(judge(read(text), node)).toBe(verdict);
});

it('takes no missing digest as proof', () => {
  const { digest: _, ...summary } = getLastValue(read(list)) as MachineConfigSummary;
  expect(judge(ok(summary))).toBe('blocked');
});

it.each(['staged', 'trial'] as const)('blocks even a proven way back while a configuration is %s', (pending) => {
  expect(check(read(plain, { pending }), { provenDigest: 'now' })).toMatchObject([
    { status: 'blocked', canOverride: false, address, reason: expect.stringContaining('differs from the active one') },
  ]);
});

it('does not know about an unread configuration, unless both versions have the same fields', () => {
  expect([denied, loadingState].map((one) => check(one)[0]?.reason)).toEqual([
    expect.stringMatching(/^unknown whether Talos v1.12.6 can read the configuration of ryzen: (?!it is not read)/),
    expect.stringMatching(/it is not read yet$/),
  ]);
  expect([judge(denied), judge(denied, { to: 'v1.13.8' })]).toEqual(['unknown', '']);
});

it('keeps the block of an outdated reading, and takes no proof from one', () => {
  const stale = (text: string) => ({ ...denied, ...read(text), status: 'stale' }) as Loaded<MachineConfigSummary>;
  expect([judge(stale(list)), judge(stale(plain), { provenDigest: 'now' })]).toEqual(['blocked', 'unknown']);
});

const volume = (tpm: string) => `{kind: VolumeConfig, name: STATE, encryption: {keys: [{static: {}}, {tpm: ${tpm}}]}}`;
const to111 = { from: 'v1.12.6', to: 'v1.11.6' };

it('lets no warning about a TPM key hide that the reading is outdated', () => {
  const stale = { ...denied, ...read(volume('{}')), status: 'stale' } as Loaded<MachineConfigSummary>;
  expect(judge(stale, to111)).toBe('unknown');
});

it.each<[string, Partial<NodeGoingBack>, string]>([
  [volume('{options: {pcrs: [7, 8]}}'), to111, 'blocked,blocked'],
  [volume('{options: {}}'), to111, 'blocked,blocked'],
  [volume('{options: {pcrs: []}}'), { ...to111, isAssumed: true }, 'unknown,unknown'],
  [volume('{options: {pcrs: [7]}}'), to111, 'warning,blocked'],
  [volume('{}'), to111, 'warning'],
  ['machine: {systemDiskEncryption: {state: {keys: [{tpm: {}}]}}}', to111, 'warning'],
  [volume('{}'), { ...to111, provenDigest: 'now' }, ''],
  [volume('null'), to111, ''],
  [volume('{options: {pcrs: []}}'), {}, ''],
  [volume('{}'), { from: 'v1.11.6', to: 'v1.11.5' }, ''],
])('judges the TPM key of %s on the way %j', (text, node, verdict) => {
  expect(judge(read(text), node)).toBe(verdict);
});

it.each([
  ['{kind: UserVolumeConfig, name: two, mount: {}}', 'the field mount of UserVolumeConfig two'],
  ['machine: {later: 1}', 'the field machine.later'],
  ['{kind: HostnameConfig, auto: off}', 'auto: off without a hostname in HostnameConfig'],
  [
    '{kind: VolumeConfig, name: EPHEMERAL, provisioning: {maxSize: -17GiB}}',
    'a negative size in provisioning.maxSize of VolumeConfig EPHEMERAL',
  ],
])('says what is new in %s', (text, words) => {
  expect(check(read(text))[0]?.reason).toContain(`ryzen has ${words}, which`);
  expect(JSON.stringify(read(text))).not.toContain('17GiB');
});

it.each<[string, Partial<NodeGoingBack>, readonly object[]]>([
  ['the proven configuration', { provenDigest: 'now' }, []],
  ['a changed one, within the minor', { provenDigest: 'before', to: 'v1.13.3' }, []],
  [
    'a changed one',
    { provenDigest: 'before' },
    [{ status: 'blocked', canOverride: true, remedy: expect.stringContaining('upgrade --to v1.12.6') }],
  ],
  ['no record', {}, [{ status: 'warning', remedy: expect.stringContaining('upgrade --to v1.12.6') }]],
  ['no known target', { isAssumed: true }, [{ status: 'warning', remedy: expect.stringContaining('--to VERSION') }]],
])('judges what no table proves about a rollback with %s', (_, more, findings) => {
  const survey = { ...createEmptySurvey([]), nodes: { [address]: readSurvey({ configuration: read(plain) }) } };
  const node = { name: 'ryzen', address, from: 'v1.13.9', to: 'v1.12.6', ...more };
  expect(checkUnprovenRollback(survey, node, formatUnboundStep)).toMatchObject(findings);
});
