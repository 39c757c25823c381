import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { toValueChanges, type ValueChange } from '../../../source/domain/apply/differences.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { type ConfigDifference, formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { applyConfigurationChanges } from '../../../source/talosctl/parse/changed-configuration.ts';
import { documentsOf, publicKeyOf, recorded } from '../../helpers/configurations.ts';
import { cases } from '../../helpers/property-seed.ts';

const set = (path: string, value: unknown, kind = 'v1alpha1', name: string | null = null): ValueChange => ({
  kind,
  name,
  path: path === '' ? [] : path.split('.'),
  value,
});

const node = `version: v1alpha1 # of the API
machine:
    type: worker
    # Given by hand.
    token: "FAKE-SECRET.a"
    files:
        - path: /etc/a
          permissions: 0600
          content: |
              #!/bin/sh
              exit 0
    sysctls:
        vm.swappiness: "60" # as before
`;
const host = 'apiVersion: v1alpha1\nkind: HostnameConfig\nhostname: a # its name\n';
const link = (name: string) => `apiVersion: v1alpha1\nkind: LinkConfig\nname: ${name}\nmtu: 1500\n`;

describe('a changed configuration', () => {
  it("differs from the node's original text only in the changed line", () => {
    const path = ['machine', 'sysctls', 'vm.swappiness'];
    expect(applyConfigurationChanges(node, [{ ...set('', '10'), path }])).toBe(
      node.replace('"60" # as before', '"10" # as before'),
    );
  });

  it.each<[string, string, readonly ValueChange[], string]>([
    [
      'a new map below a field that is missing',
      'machine:\n    type: worker\n',
      [set('machine.kubelet.extraArgs', { v: '2' })],
      'machine:\n    type: worker\n    kubelet:\n        extraArgs:\n            v: "2"\n',
    ],
    [
      'a new list below a field without a value',
      'machine:\n    network:\n',
      [set('machine.network.nameservers', ['1.1.1.1', '9.9.9.9'])],
      'machine:\n    network:\n        nameservers:\n            - 1.1.1.1\n            - 9.9.9.9\n',
    ],
    [
      'texts that look like something else',
      'machine: {}\n',
      [set('machine.env', { A: 'on', B: '0600', C: '1', D: 'two\nlines\n' })],
      'machine: { env: { A: "on", B: "0600", C: "1", D: "two\\nlines\\n" } }\n',
    ],
    [
      'no section that a removed field leaves empty',
      'cluster:\n    controlPlane:\n        endpoint: a\n    token: b\n',
      [{ ...set('cluster.controlPlane.endpoint', undefined), kept: 1 }],
      'cluster:\n    token: b\n',
    ],
    ['a removed field', 'a: 1 # one\nb: 0o17\n', [set('a', undefined)], 'b: 0o17\n'],
    ['a field that is removed twice', 'b: 1\n', [set('a', undefined), set('a.c', undefined)], 'b: 1\n'],
    ['a new document', host, [set('', { kind: 'A', b: 1 }, 'A')], `${host}---\nkind: A\nb: 1\n`],
    ['a removed document', `${host}---\n${link('a')}`, [set('', undefined, 'HostnameConfig')], link('a')],
    [
      'one of two documents of a kind',
      `${link('a')}---\n${link('b')}`,
      [set('mtu', 9000, 'LinkConfig', 'b')],
      `${link('a')}---\n${link('b').replace('1500', '9000')}`,
    ],
    [
      'an alias: the other place stays',
      'one: &all\n    a: 1\ntwo: *all\n',
      [set('two.a', 2)],
      'one:\n    a: 1\ntwo:\n    a: 2\n',
    ],
    ['line ends of Windows', 'a: 1 # one\r\nb: 2\r\n', [set('b', 3)], 'a: 1 # one\nb: 3\n'],
  ])('%s', (_, text, changes, wanted) => {
    expect(applyConfigurationChanges(text, changes)).toBe(wanted);
  });

  it('keeps unchanged documents byte for byte', () => {
    const odd = "# odd\nkind: Odd\nlist: [ 'a',   b ]\n";
    const changed = applyConfigurationChanges(`---\n${odd}---\n${host}`, [set('hostname', 'b', 'HostnameConfig')]);
    expect(changed).toBe(`${odd}---\n${host.replace('hostname: a', 'hostname: b')}`);
  });
});

type FcValue<Of> = Of extends fc.Arbitrary<infer Value> ? Value : never;

/** The innermost field that is no entry of a list. */
function fieldOf({ path, ...difference }: ConfigDifference): string {
  const end = path.findIndex((step) => typeof step !== 'string');
  return formatConfigLocation({ ...difference, path: end === -1 ? path : path.slice(0, end) });
}

const compare = (wanted: string, there: string) =>
  compareConfigurations(documentsOf(wanted), documentsOf(there), publicKeyOf);

/** Parts of a configuration, each with two values: what stands in either text is drawn. */
const parts: readonly (readonly [string, unknown, unknown])[] = [
  ['machine.sysctls', { 'vm.swappiness': '60' }, { 'vm.swappiness': '10', 'net.core.somaxconn': '1024' }],
  ['machine.certSANs', ['a.example', '10.0.0.1'], ['a.example']],
  ['machine.nodeLabels', { gpu: '' }, { gpu: 'yes', 'example.com/rack': '007' }],
  ['machine.kubelet.extraArgs', { v: '2' }, { 'feature-gates': 'A=true,B=false' }],
  ['machine.network.hostname', 'ryzen', 'on'],
  ['machine.network.nameservers', ['1.1.1.1', '9.9.9.9'], ['9.9.9.9', '1.1.1.1']],
  ['machine.network.interfaces', [{ interface: 'eth0', dhcp: true }], [{ interface: 'eth0', mtu: 9000 }]],
  ['machine.files', [{ path: '/a', permissions: 0o600, content: 'a\nb\n' }], [{ path: '/b', content: ' x' }]],
  ['cluster.etcd.extraArgs', { 'election-timeout': '5000' }, { 'election-timeout': '1e3' }],
  ['cluster.token', 'FAKE-SECRET.one', 'FAKE-SECRET.two'],
];
const others = [
  set('', { apiVersion: 'v1alpha1', kind: 'KmsgLogConfig', name: 'a', url: 'tcp://1.1.1.1:5' }),
  set('', { apiVersion: 'v1alpha1', kind: 'WatchdogTimerConfig', device: '/dev/watchdog0', timeout: '2m' }),
].map((one) => {
  const { kind, name = null } = one.value as { readonly kind: string; readonly name?: string };
  return { ...one, kind, name };
});

/** What a text has beyond a recorded one; 0: the part stays as it is. */
const drafts = fc.record({
  drawn: fc.tuple(...parts.map(() => fc.nat(2))),
  documents: fc.subarray([...others]),
});

const written = (recording: string, { drawn, documents }: FcValue<typeof drafts>): string =>
  applyConfigurationChanges(recording, [
    ...parts.flatMap(([path, ...values], at) => (drawn[at] ? [set(path, values[drawn[at] - 1])] : [])),
    ...documents,
  ]);

it.each(['v1.13.3', 'v1.14.0-rc.1'])(
  'applied differences are gone, and nothing else has changed (%s)',
  async (version) => {
    const recording = recorded(version, 'worker.yaml');
    const selections = fc.array(fc.boolean(), { minLength: 20, maxLength: 20 });
    const property = fc.property(drafts, drafts, selections, (one, other, isChosen) => {
      const wanted = written(recording, one);
      const there = written(recording, other);
      const all = compare(wanted, there);
      const applied = all.filter((_, at) => isChosen[at % isChosen.length]);
      const changed = applyConfigurationChanges(there, toValueChanges(applied, documentsOf(wanted)));
      // A list is replaced as a whole.
      const done = new Set(applied.map(fieldOf));
      expect(compare(wanted, changed)).toEqual(all.filter((difference) => !done.has(fieldOf(difference))));
    });
    await fc.assert(property, { numRuns: cases(30) });
  },
);
