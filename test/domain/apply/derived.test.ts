import { describe, expect, it } from 'vitest';
import {
  type DerivedValuesByPath,
  describeDerivedChanges,
  listAffectedResourceTypes,
} from '../../../source/domain/apply/derived.ts';
import { collectDerivedValues } from '../../../source/domain/apply/derived-values.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';

describe('the resource types affected by a change', () => {
  const typesOf = (folder: string, version: string | null) =>
    listAffectedResourceTypes(compareConfigurations(documentsOf(folder), [], publicKeyOf), version).join(' ');

  it.each([
    ['machine: {sysctls: {a: 1}}', 'v1.10.0', 'kernelparamstatuses'],
    ['kind: SysctlConfig\nname: a', 'v1.14.0', 'kernelparamstatuses'],
    ['machine: {kernel: {modules: [{name: a}]}}', 'v1.10.0', 'kernelmodulespecs'],
    ['machine: {kernel: {modules: [{name: a}]}}', 'v1.13.3', 'loadedkernelmodules'],
    ['kind: KernelModuleConfig\nname: a', 'v1.14.0', 'kernelmodulestatuses'],
    ['machine: {network: {hostname: a, nameservers: [b]}}', null, 'hostnamestatuses nodenames resolverstatuses'],
    ['kind: VLANConfig\nname: a', 'v1.14.0', 'linkstatuses nodeaddresses routestatuses'],
    ['machine: {kubelet: {image: a}, nodeLabels: {b: c}}', 'v1.13.3', 'kubeletspecs nodelabelspecs'],
    ['cluster: {apiServer: {image: a}}', 'v1.13.3', 'staticpods controllermanagerconfigs schedulerconfigs'],
    ['kind: KubePrismConfig\nport: 1', 'v1.14.0', 'staticpods controllermanagerconfigs schedulerconfigs'],
    ['cluster: {inlineManifests: [{name: a}]}', 'v1.13.3', 'manifests'],
    ['machine: {install: {disk: a}}', 'v1.13.3', ''],
  ])('%j on %s: %s', (folder, version, types) => {
    expect(typesOf(folder, version)).toBe(types);
  });
});

describe('the description of derived changes', () => {
  const none: DerivedValuesByPath = new Map();
  const changes = (type: string, before: readonly [id: string, spec: unknown][], now: typeof before) => {
    const [was, is] = [before, now].map((list) =>
      collectDerivedValues(
        type,
        list.map(([id, spec]) => ({ id, spec })),
      ),
    );
    return describeDerivedChanges([was ?? none, was ?? none], is ?? none);
  };
  const pod = (image: string, command: readonly string[], version: string) => ({
    metadata: { annotations: { 'talos.dev/config-version': version } },
    spec: { containers: [{ name: 'api', image, command, env: [{ name: 'PIN', value: version }] }] },
  });

  it('uses the default of a kernel parameter as its value when unset', () => {
    const set = { current: '10', default: '60', unsupported: false };
    expect(changes('kernelparamstatuses', [], [['proc.sys.vm.swappiness', set]])).toEqual(['vm.swappiness: 60 → 10']);
    expect(changes('kernelparamstatuses', [['proc.sys.vm.swappiness', set]], [])).toEqual(['vm.swappiness: 10 → 60']);
  });

  it('compares a static pod argument by argument, ignoring version counters', () => {
    const before = pod('api:1', ['api', '--a=1', '--b=1'], '3');
    expect(changes('staticpods', [['api', before]], [['api', pod('api:2', ['api', '--b=2'], '4')]])).toEqual([
      'static pod api spec.containers[api].image: api:1 → api:2',
      'static pod api spec.containers[api].command --a: 1 → none',
      'static pod api spec.containers[api].command --b: 1 → 2',
    ]);
    expect(changes('staticpods', [], [['api', before]])).toEqual(['static pod api: new']);
    expect(changes('staticpods', [['api', before]], [])).toEqual(['static pod api: removed']);
  });

  it("reports a restart when only a static pod's files change, e.g. the audit policy", () => {
    const [before, after] = ['3', '4'].map((version) => ({ ...pod('api:1', [], version), spec: {} }));
    expect(changes('staticpods', [['api', before]], [['api', after]])).toEqual([
      'static pod api: restarts with new configuration files or secrets',
    ]);
  });

  it('omits values that were already fluctuating, and pod network links', () => {
    const values = ['up', 'down', 'up'].map((state) =>
      collectDerivedValues('linkstatuses', [{ id: 'enp5s0', spec: { operationalState: state, mtu: 1500 } }]),
    ) as [DerivedValuesByPath, DerivedValuesByPath, DerivedValuesByPath];
    expect(describeDerivedChanges([values[0], values[1]], values[2])).toEqual([]);
    expect(changes('linkstatuses', [], [['veth1', { kind: 'veth', mtu: 1 }]])).toEqual([]);
    expect(changes('routestatuses', [], [['inet4/a', { outLinkName: 'cali1', table: 'main' }]])).toEqual([]);
  });

  it('holds no secrets', () => {
    const secret = 'hunter2';
    const object = (kind: string, value: string) => ({
      kind,
      metadata: { name: 'a', namespace: 'b' },
      data: { value },
      spec: { value },
    });
    const found = [
      ...collectDerivedValues('manifests', [
        { id: '1', spec: [object('Secret', secret), object('ConfigMap', secret)] },
      ]),
      ...collectDerivedValues('staticpods', [{ id: 'api', spec: pod('a', ['--token', secret], secret) }]),
      ...collectDerivedValues('staticpods', [{ id: 'api', spec: pod('a', [`--token=${secret}`], secret) }]),
      ...collectDerivedValues('kernelparamstatuses', [{ id: 'net.tcp_fastopen_key', spec: { current: secret } }]),
      ...collectDerivedValues('registryconfigs', [{ id: 'r', spec: { auths: { a: { password: secret } } } }]),
    ];
    expect(found.length).toBeGreaterThan(5);
    expect(JSON.stringify(found)).not.toContain(secret);
    expect(changes('manifests', [['1', [object('ConfigMap', 'a')]]], [['1', [object('ConfigMap', 'b')]]])).toEqual([
      'manifest 1 ConfigMap b/a: changed',
    ]);
    expect(changes('manifests', [], [['1', [object('ConfigMap', 'a')]]])).toEqual(['manifest 1 ConfigMap b/a: new']);
  });

  it('is short, however long the values are', () => {
    const long = (end: string) => `${'x '.repeat(5000)}${end}`;
    const [line = ''] = changes('resolverstatuses', [['r', { a: long('1') }]], [['r', { a: long('2') }]]);
    expect(line).toBe('r a: changed');
    const [first = ''] = changes('resolverstatuses', [['r', { a: 'y' }]], [['r', { a: long('2') }]]);
    expect(first).toMatch(/^r a: y → (x )+…$/);
  });
});
