import { describe, expect, it } from 'vitest';
import type { Loaded } from '../../../../source/domain/base/loaded.ts';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import type { DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import {
  followErrorToSettings,
  listNodesToLocate,
  withSettingRemedy,
} from '../../../../source/domain/doctor/leads/error-settings.ts';
import { listNamedSettings, mentions } from '../../../../source/domain/doctor/leads/setting-names.ts';
import { settingsReader } from '../../../../source/talosctl/configuration-client.ts';
import { addresses } from '../../../helpers/doctor.ts';
import { denied, failingContact, homelabNode, ok, readAt } from '../../../helpers/nodes.ts';

const { intel } = addresses;

/** As the doctor reads it from a node, without secrets. */
function read(config: object, ...documents: readonly object[]) {
  const spec = [{ version: 'v1alpha1', ...config }, ...documents].map((one) => JSON.stringify(one)).join('\n---\n');
  const printed = `node: ${intel}\nmetadata: {id: v1alpha1}\nspec: ${JSON.stringify(spec)}\n`;
  return settingsReader.parse(printed, [intel], () => true, 0).values.get(intel) ?? expect.unreachable();
}

const nodeWith = (settings: Loaded<unknown>, node = homelabNode('intel')) =>
  ({ node, now: readAt, getReading: () => settings }) as unknown as DiagnosedNode;

const failing = (error: string, more: Partial<DoctorFinding> = {}) =>
  ({ name: 'service', key: '', node: intel, text: 'fails', evidence: [{ text: error }], ...more }) as DoctorFinding;

const follow = (error: string, documents: ReturnType<typeof read>, more?: Partial<DoctorFinding>) =>
  followErrorToSettings(failing(error, more), { diagnosedNodes: [nodeWith(ok(documents))] }).map(({ text }) => text);

const mirror = { machine: { registries: { mirrors: { a: { endpoints: ['https://cache.lan:5000/v2'] } } } } };
const lookupError = 'lookup cache.lan: no such host';

it.each([
  [lookupError, mirror, 'machine.registries.mirrors.a.endpoints[0]: https://cache.lan:5000/v2'],
  ['read udp 10.0.0.9:53', { machine: { network: { nameservers: ['10.0.0.9'] } } }, 'nameservers[0]: 10.0.0.9'],
  ['dial 10.0.0.9:443', { cluster: { controlPlane: { endpoint: 'https://10.0.0.9' } } }, 'endpoint: https://10.0.0.9'],
  ['dial 10.0.0.9:80', { cluster: { extraManifests: ['http://10.0.0.9'] } }, '[0]: http://10.0.0.9'],
  ['lstat /dev/sdb: no such file', { machine: { install: { disk: '/dev/sdb' } } }, 'machine.install.disk: /dev/sdb'],
  ['open /var/keys/a.pem', { machine: { files: [{ path: '/var/keys/' }] } }, 'path: /var/keys/'],
  ['unknown flag: --foo', { machine: { kubelet: { extraArgs: { foo: '' } } } }, 'extraArgs.foo: ""'],
  ['open /proc/sys/net/core/x', { machine: { sysctls: { 'net.core.x': '1' } } }, ': 1'],
  ['link enp2s0 not found', { machine: { network: { interfaces: [{ interface: 'enp2s0' }] } } }, 'interface: enp2s0'],
  ['pull ghcr.io/a/b:v2', { machine: { kubelet: { image: 'ghcr.io/a/b:v1' } } }, 'image: ghcr.io/a/b:v1'],
  [
    'cri.ImageCacheConfigController',
    { machine: { features: { imageCache: { localEnabled: true } } } },
    'imageCache: {"localEnabled":true}',
  ],
])('follows "%s" to its setting', (error, config, setting) => {
  expect(follow(error, read(config)).map((text) => text.slice(-setting.length))).toEqual([setting]);
});

it.each([
  ['the port of another service', 'dial 10.0.0.9:2379', { cluster: { extraManifests: ['https://10.0.0.9:6443'] } }],
  [
    'loopback',
    'dial localhost:7445 127.0.0.1',
    { cluster: { extraManifests: ['https://localhost:7445', '127.0.0.1'] } },
  ],
  ['a name that is only accepted', 'lookup a.lan', { machine: { certSANs: ['a.lan'] } }],
  ['a plain word', 'no data in machine', { cluster: { inlineManifests: [{ name: 'data' }] } }],
  ['a key that is no name', 'zone eth0', { machine: { nodeLabels: { zone: 'eth0' } } }],
])('does not follow %s', (_, error, config) => expect(follow(error, read(config))).toEqual([]));

it.each([
  ['a 10.0.0.1:53', '10.0.0.1', true],
  ['a 10.0.0.10', '10.0.0.1', false],
  ['a.cache.lan', 'cache.lan', false],
  ['my-cache.lan', 'cache.lan', false],
  ['cache.lan.example', 'cache.lan', false],
  ['no cache.lan.', 'cache.lan', true],
  ['--max-pods-x', 'max-pods', false],
])('finds in "%s" the whole name %s: %s', (text, name, expected) => expect(mentions(text, name)).toBe(expected));

it('shows no secret', () => {
  const registries = { config: { 'cache.lan': { auth: { username: 'u', password: 'hunter2' } } } };
  const env = { https_proxy: 'http://u:hunter2@proxy.lan:3128' };
  const quotes = follow('cache.lan: proxyconnect proxy.lan', read({ machine: { registries, env } }));
  expect(quotes.join()).toContain('cache.lan');
  expect(quotes.join()).not.toContain('hunter2');
});

it('quotes two settings at most, the longest names first, and a document once', () => {
  const machine = { time: { servers: ['a.lan', 'bbb.lan'] } };
  const document = {
    apiVersion: 'v1alpha1',
    kind: 'RegistryMirrorConfig',
    name: 'docker.io',
    endpoints: [{ url: 'https://cache.example' }],
  };
  expect(follow('docker.io a.lan bbb.lan cache.example', read({ machine }, document))).toEqual([
    expect.stringContaining('url: https://cache.example'),
    'machine.time.servers[1]: bbb.lan',
  ]);
});

it('looks at a responding control plane for the whole cluster, and at no setting for worn hardware', () => {
  const worker = nodeWith(ok(read({})), homelabNode('ryzen', { machineType: 'worker' }));
  const silent = nodeWith(ok(read({})), homelabNode('m1mac', {}, { contact: failingContact(3) }));
  const diagnosedNodes = [worker, silent, nodeWith(ok(read(mirror)))];
  expect(followErrorToSettings(failing(lookupError, { node: null }), { diagnosedNodes })).toHaveLength(1);
  expect(followErrorToSettings(failing(lookupError, { node: addresses.ryzen }), { diagnosedNodes })).toEqual([]);
  expect(follow(lookupError, read(mirror), { name: 'disk' })).toEqual([]);
});

describe('a name that a setting must hold', () => {
  const hostPath = (path: string) => `hostPath type check failed: ${path} is not a directory`;
  const mounting = (destination: string) => ({ machine: { kubelet: { extraMounts: [{ destination }] } } });
  const allowing = (name: string) => ({ machine: { kubelet: { extraConfig: { allowedUnsafeSysctls: [name] } } } });
  const apiServer = { key: 'static-pod:kube-apiserver' };
  const listMissing = (error: string, config: object, more?: Partial<DoctorFinding>) =>
    follow(error, read(config), more).filter((text) => text.includes(' lacks '));

  it.each([
    [
      hostPath('/var/data/a'),
      mounting('/var/dat'),
      mounting('/var/data'),
      'machine.kubelet.extraMounts lacks /var/data/a',
    ],
    ['Module nbd not found', {}, { machine: { kernel: { modules: [{ name: 'nbd' }] } } }, 'kernel.modules lacks nbd'],
    ['forbidden sysctl: "net.a"', allowing('net.b'), allowing('net.a'), 'extraConfig lacks net.a'],
    ['forbidden sysctl: "net.a"', allowing('kernel.*'), allowing('net.*'), 'extraConfig lacks net.a'],
    [
      'open /etc/audit/a.yaml: no such file',
      {},
      { cluster: { apiServer: { extraVolumes: [{ mountPath: '/etc/audit/' }] } } },
      'cluster.apiServer.extraVolumes lacks /etc/audit/a.yaml',
    ],
  ])('is missed after "%s"', (error, without, holding, text) => {
    expect(listMissing(error, without, apiServer)).toEqual([expect.stringContaining(text)]);
    expect(listMissing(error, holding, apiServer)).toEqual([]);
  });

  it('becomes the remedy of a finding that has no cause', () => {
    const adviceFor = (label: string, more: Partial<DoctorFinding>) =>
      withSettingRemedy(
        failing('', { next: 'Look.', evidence: ['event', label].map((one) => ({ label: one, text: '' })), ...more }),
      ).next;
    expect(adviceFor('missing', { isCauseUnknown: true })).toMatch(/^Add what is missing/);
    expect(adviceFor('setting', { isCauseUnknown: true })).toMatch(/^Look\. If the setting .* is new, undo it/);
    expect(adviceFor('exited', { isCauseUnknown: true })).toBe('Look.');
    expect([adviceFor('setting', {}), adviceFor('missing', {})]).toEqual(['Look.', 'Look.']);
  });

  it('is not missed if Talos provides it, or if another program needs it', () => {
    expect(listMissing(hostPath('/var/mnt/a'), {})).toEqual([]);
    expect(listMissing('open /system/secrets/a: no such file', {}, apiServer)).toEqual([]);
    expect(listMissing('open /etc/audit/a.yaml: no such file', {})).toEqual([]);
  });
});

describe('the folder', () => {
  const folder = listNamedSettings(read({ machine: { time: { servers: ['cache.lan'] }, ...mirror.machine } })).map(
    (one, at) => ({
      ...one,
      place: { file: 'patch.yaml', line: at + 1 },
    }),
  );
  const followWith = (settings: Loaded<unknown>) =>
    followErrorToSettings(failing(lookupError), {
      diagnosedNodes: [nodeWith(settings)],
      folderSettings: new Map([[intel, folder]]),
    });

  it('gives the file and line of the same setting', () => {
    expect(followWith(ok(read(mirror)))).toEqual([
      { label: 'setting', text: expect.stringMatching(/ \(patch.yaml:2\)$/) },
    ]);
  });

  it('stands in for a configuration that cannot be read', () => {
    expect(followWith(denied)[0]).toEqual({
      label: 'in your folder',
      text: 'machine.time.servers[0]: cache.lan (patch.yaml:1)',
    });
  });

  it('is read only if it can add something', () => {
    const locate = (settings: Loaded<unknown>) => listNodesToLocate([failing(lookupError)], [nodeWith(settings)]);
    expect([ok(read(mirror)), denied, ok(read({}))].map(locate)).toEqual([[intel], [intel], []]);
  });
});

describe('with the documents of Talos 1.14', () => {
  it('advises a user volume, because the kubelet has no extra mounts', () => {
    const finding = failing('hostPath type check failed: /var/notes is not a directory', { isCauseUnknown: true });
    const diagnosedNodes = [nodeWith(ok(read({}, { kind: 'KubeletConfig' })))];
    const evidence = followErrorToSettings(finding, { diagnosedNodes });
    expect(withSettingRemedy({ ...finding, evidence })).toMatchObject({
      next: expect.stringContaining('UserVolumeConfig'),
      evidence: [{ text: 'the container lacks /var/notes, so the kubelet cannot see it' }],
    });
  });

  it('finds a sysctl by its path', () => {
    const documents = read({}, { kind: 'SysctlConfig', params: { 'vm.odd': '1' } });
    expect(follow('write /proc/sys/vm/odd: invalid', documents)).toEqual(['SysctlConfig: params["vm.odd"]: 1']);
  });
});
