import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { NodeRole } from '../../../source/domain/cluster/nodes/node.ts';
import { planConversion } from '../../../source/domain/convert/plan.ts';
import { convertibleSubsystems } from '../../../source/domain/convert/rules.ts';
import { compareConfigurations } from '../../../source/domain/drift/compare.ts';
import { type ConfigDifference, formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { parseConfigDocuments } from '../../../source/talosctl/parse/configuration-documents.ts';
import { findRewriteBlocker, moveFieldsToDocuments } from '../../../source/talosctl/parse/converted-text.ts';
import { documentsOf, publicKeyOf, recorded } from '../../helpers/configurations.ts';
import { cases } from '../../helpers/property-seed.ts';

function converted(text: string, role: NodeRole = 'worker', only: readonly string[] | null = null): string {
  const read = parseConfigDocuments(text);
  if (!('documents' in read)) throw new Error(read.reason);
  const machine = { name: 'ryzen', role, version: 'v1.14.2', files: ['a.yaml'] };
  const [plan] = planConversion([{ file: 'a.yaml', documents: read.documents }], [machine], only);
  return plan ? moveFieldsToDocuments(text, plan) : '';
}

const whole = `# ryzen, under the stairs
version: v1alpha1
machine:
  type: worker
  token: 'abc.def'  # of the cluster
  # the router
  time:
    servers:
    - 192.168.1.1 # also DNS
  sysctls:
    vm.max_map_count: "262144" # elastic
    # many pods
    fs.inotify.max_user_watches: 0x100000
  logging:
    destinations: []
cluster:
  token: xyz
`;

describe('rewriting a file', () => {
  it('moves settings with their comments, quotes and indentation, and leaves all else as it is', () => {
    expect(converted(whole)).toBe(`# ryzen, under the stairs
version: v1alpha1
machine:
  type: worker
  token: 'abc.def'  # of the cluster
  logging:
    destinations: []
cluster:
  token: xyz
---
# the router
apiVersion: v1alpha1
kind: TimeSyncConfig
ntp:
  servers:
  - 192.168.1.1 # also DNS
---
apiVersion: v1alpha1
kind: SysctlConfig
params:
  vm.max_map_count: "262144" # elastic
  # many pods
  fs.inotify.max_user_watches: 0x100000
`);
  });

  it('changes nothing the second time', () => {
    expect(converted(converted(whole))).toBe(converted(whole));
  });

  it('keeps line ends', () => {
    expect(converted(whole.replaceAll('\n', '\r\n'))).toBe(converted(whole).replaceAll('\n', '\r\n'));
  });

  it('keeps each comment, wherever it is and whatever it says', () => {
    const lines = whole.trimEnd().split('\n');
    for (const [index, line] of lines.entries()) {
      for (const indent of [0, 2, 4, 6, 8]) {
        const text = lines.toSpliced(index, 0, `${' '.repeat(indent)}# on`).join('\n');
        expect(converted(text), text).toMatch(/# on$/m);
      }
      const text = lines.with(index, `${line.replace(/ *#.*/, '')} # on`).join('\n');
      expect(converted(text), text).toMatch(/# on$/m);
    }
    expect(converted('--- # on\nmachine:\n  sysctls:\n    a: b\n')).toContain('# on\n');
  });

  it('leaves no empty section behind in a patch', () => {
    const patch = '# for all nodes\nmachine:\n    network:\n        hostname: on\n';
    expect(converted(patch)).toBe('# for all nodes\napiVersion: v1alpha1\nkind: HostnameConfig\nhostname: on\n');
  });

  it('adds to a document that is there already', () => {
    const text = `machine:
  type: worker
  features:
    hostDNS: {enabled: true}
    rbac: true
---
apiVersion: v1alpha1
kind: ResolverConfig
nameservers:
  - address: 1.1.1.1
# the end`;
    expect(converted(text)).toBe(`machine:
  type: worker
  features:
    rbac: true
---
apiVersion: v1alpha1
kind: ResolverConfig
nameservers:
  - address: 1.1.1.1
hostDNS:
  enabled: true
# the end
`);
  });

  it.each([
    [
      'a comment at the end of a section',
      'cluster:\n  discovery:\n    enabled: false\n    registries:\n      service: {}\n      # a note\n  etcd: {}\nmachine:\n  sysctls: {a: b}\n',
      'cluster:\n  etcd: {}\n---\n# a note\nkind: SysctlConfig\nparams: {a: b}\n',
    ],
    [
      'aliases and merge keys that move',
      'machine:\n  type: worker\n  sysctls: &a\n    b: c\n    d: e\n  sysfs:\n    <<: *a\n    d: f\n',
      'machine:\n  type: worker\n---\nkind: SysctlConfig\nparams:\n  b: c\n  d: e\n---\nkind: SysfsConfig\nparams:\n  b: c\n  d: f\n',
    ],
    [
      'an alias whose anchor moves',
      'machine:\n  time:\n    servers: &a\n      - 10.0.0.1\n      - "fd00::1"\n  certSANs: *a # ours\n',
      'machine:\n  certSANs: [10.0.0.1, "fd00::1"] # ours\n---\nkind: TimeSyncConfig\nntp:\n  servers:\n    - 10.0.0.1\n    - "fd00::1"\n',
    ],
    [
      'an alias whose anchor stays',
      'machine:\n  certSANs: [&a ryzen]\n  network:\n    hostname: *a\n',
      'machine:\n  certSANs: [&a ryzen]\n---\nkind: HostnameConfig\nhostname: ryzen\n',
    ],
    [
      'fields between braces',
      'machine: {sysctls: {a: b}, type: worker, sysfs: {c: d}, network: {hostname: e}}\n',
      'machine: {type: worker}\n---\nkind: HostnameConfig\nhostname: e\n---\nkind: SysctlConfig\nparams: {a: b}\n---\nkind: SysfsConfig\nparams: {c: d}\n',
    ],
  ])('handles %s', (_, text, result) => {
    expect(findRewriteBlocker(text)).toBeNull();
    expect(converted(text).replaceAll('apiVersion: v1alpha1\n', '')).toBe(result);
  });

  it.each([
    ['{"machine": {"time": {"servers": ["a"]}, "type": "worker"}}', 'the file is written in one line, or as JSON'],
    [
      'machine:\n  network:\n    <<: {hostname: a}',
      'machine.network shares its fields through a YAML alias: write them out first',
    ],
    ['machine:\n  sysctls: &a {b: c}\n  sysfs: *a', null],
    ['machine: {}\n---\nmachine: {}', 'the file has two main documents'],
    ['{"machine": {"time": {"servers": ["a"]}}}', 'the file is written in one line, or as JSON'],
    ['machine:\r\n  type: worker\n', 'the file has mixed line endings'],
    ['machine:\n  sysctls:\n    vm.swappiness: {{ swappiness }}', 'the file has {{ … }} without quotes'],
    ['machine:\n  install:\n    image: "{{ image }}"\n    disk: /dev/{{ disk }}', null],
    ['machine:\n  kernel: {modules: [{name: zfs}]}', null],
    [whole, null],
  ])('returns the reason, if any, why %j cannot be rewritten', (text, reason) => {
    expect(findRewriteBlocker(text)).toBe(reason);
  });
});

describe('any part of a configuration', () => {
  const text = recorded('v1.13.3', 'controlplane.yaml')
    .split('\n')
    .map((line, index) => (/^ {4,8}\w+:/.test(line) && !line.includes('|') ? `${line} # note ${index}.` : line))
    .join('\n');
  const names = convertibleSubsystems.map(({ name }) => name);
  const comments = (of: string): readonly string[] => (of.match(/# note \d+\./g) ?? []).toSorted();

  it('is converted idempotently, keeping all comments and all other lines', async () => {
    await fc.assert(
      fc.property(fc.subarray(names), (only) => {
        const after = converted(text, 'controlplane', only);
        expect(converted(after, 'controlplane', only)).toBe(after);
        expect(new Set(comments(after))).toEqual(new Set(comments(text)));
        const lines = text.split('\n');
        const kept = after.split('\n---\napiVersion', 1)[0]?.split('\n') ?? [];
        let at = 0;
        for (const line of kept) {
          at = lines.indexOf(line, at) + 1;
          expect(at, line).toBeGreaterThan(0);
        }
      }),
      { numRuns: cases(40) },
    );
  });
});

it.each<readonly [NodeRole, readonly string[]]>([
  [
    'controlplane',
    [
      'KubeAPIServerConfig: startupProbes',
      'KubeAuthenticationConfig: configuration.anonymous.enabled',
      'KubeAuthenticationConfig: configuration.anonymous.conditions',
      'KubeAuthenticationConfig: configuration.jwt',
      'KubeEtcdEncryptionConfig: config.resources[0].providers[1]',
      'VolumeConfig EPHEMERAL',
      'FilesystemTrimConfig',
      'SecurityProfileConfig',
      'KubeCoreDNSConfig',
    ],
  ],
  ['worker', ['VolumeConfig EPHEMERAL', 'FilesystemTrimConfig', 'SecurityProfileConfig', 'KubeNodeConfig']],
])('converts a %s configuration from talosctl 1.13 to that of 1.14, except for new defaults', (role, places) => {
  const [after, generated] = [
    converted(recorded('v1.13.3', `${role}.yaml`), role),
    recorded('v1.14.0-rc.1', `${role}.yaml`),
  ].map(documentsOf);
  const found = compareConfigurations(after ?? [], generated ?? [], publicKeyOf);
  // The two have other secrets and versions.
  const isOwn = ({ isSecret, folder, path }: ConfigDifference): boolean =>
    isSecret || path.at(-1) === 'image' || /BEGIN CERT|^LS0t/.test(String(folder));
  expect(found.filter((one) => !isOwn(one)).map(formatConfigLocation)).toEqual(places);
});
