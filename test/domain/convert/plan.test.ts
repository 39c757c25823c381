import { describe, expect, it } from 'vitest';
import type { ConvertibleFile } from '../../../source/domain/convert/convert-file.ts';
import { type MachineToConvert, planConversion } from '../../../source/domain/convert/plan.ts';

/** A file with this main document, and perhaps others. */
const file = (name: string, value: object, more: Partial<ConvertibleFile> = {}): ConvertibleFile => ({
  file: name,
  documents: [{ kind: 'v1alpha1', name: null, value: value as Record<string, unknown> }],
  ...more,
});

const machine = (name: string, files: readonly string[], more: Partial<MachineToConvert> = {}): MachineToConvert => ({
  name,
  role: 'worker',
  version: 'v1.14.2',
  files,
  ...more,
});

/** What moves in each file, and why the rest stays. */
const planned = (
  files: readonly ConvertibleFile[],
  machines: readonly MachineToConvert[],
  only: readonly string[] | null = null,
) =>
  Object.fromEntries(
    planConversion(files, machines, only).map(({ file: name, moves, stays }) => [
      name,
      [...moves.map(({ subsystem }) => subsystem), ...stays.map((one) => `${one.subsystem}: ${one.reason}`)],
    ]),
  );

const kubelet = (more: object = {}) => ({
  machine: { kubelet: { image: 'kubelet:v1.36.1', disableManifestsDirectory: true, ...more } },
});
const longhorn = kubelet({ extraMounts: [{ source: '/var/lib/longhorn' }] });
const noMounts = 'kubelet: machine.kubelet.extraMounts has no equivalent in the new form';

describe('converting to the new form', () => {
  it.each([
    ['iscsi/iscsid.conf', 'v1.14.8', 'files'],
    [
      'iscsi/iscsid.conf',
      'v1.14.7',
      'files: a runs Talos v1.14.7, whose EtcFileConfig refuses a file in iscsi/ or nvme/',
    ],
    ['nvme/hostid', 'v1.15.0', expect.stringContaining('has no equivalent')],
  ])('decides on /etc/%s for Talos %s', (name, version, result) => {
    const files = [{ op: 'create', path: `/etc/${name}`, content: 'a', permissions: 0o644 }];
    const plan = planned([file('all', { machine: { files } })], [machine('a', ['all'], { version })]);
    expect(plan).toEqual({ all: [result] });
  });

  it("converts a subsystem in all of a machine's files or in none", () => {
    const files = [file('all.yaml', kubelet()), file('a.yaml', longhorn), file('b.yaml', kubelet())];
    const a = machine('a', ['all.yaml', 'a.yaml']);
    const b = machine('b', ['b.yaml']);
    expect(planned(files, [a, b])).toEqual({
      'all.yaml': [`${noMounts} (a.yaml)`],
      'a.yaml': [noMounts],
      'b.yaml': ['kubelet'],
    });
  });

  it('skips a subsystem if a machine sharing the file runs a Talos too old for it', () => {
    const files = [file('all.yaml', { machine: { time: { servers: ['a'] }, sysctls: { a: 'b' } } })];
    const machines = [machine('a', ['all.yaml']), machine('b', ['all.yaml'], { version: 'v1.13.3' })];
    expect(planned(files, machines)).toEqual({
      'all.yaml': ['time', 'sysctls: b runs Talos 1.13, which does not know SysctlConfig'],
    });
  });

  it.each([
    [[], 'sysctls: no machine uses this file, so the Talos version is unknown'],
    [
      [machine('a', ['a.yaml'], { version: null })],
      'sysctls: the Talos version of a is unknown: --offline VERSION sets it',
    ],
  ])('skips a subsystem if the Talos version is unknown', (machines, reason) => {
    expect(planned([file('a.yaml', { machine: { sysctls: { a: 'b' } } })], machines)).toEqual({
      'a.yaml': [reason],
    });
  });

  it('skips a subsystem whose new document conflicts with a remaining field', () => {
    const files = [
      file('a.yaml', {
        machine: {
          nodeLabels: { a: 'b' },
          kubelet: { ...longhorn.machine.kubelet, nodeIP: { validSubnets: ['10.0.0.0/8'] } },
        },
      }),
    ];
    // The settings of the node leave the section of the kubelet.
    expect(planned(files, [machine('a', ['a.yaml'])])).toEqual({ 'a.yaml': ['node', noMounts] });
    expect(planned(files, [machine('a', ['a.yaml'])], ['kubelet'])).toEqual({ 'a.yaml': [noMounts] });
    const old = [file('a.yaml', kubelet({ registerWithFQDN: true }))];
    expect(planned(old, [machine('a', ['a.yaml'])], ['kubelet'])).toEqual({
      'a.yaml': ['kubelet: KubeletConfig excludes machine.kubelet.registerWithFQDN, which stays: it is not in --only'],
    });
  });

  it('skips a subsystem also set in an unchangeable file, unless Talos merges both forms', () => {
    const value = { machine: { time: { servers: ['a'] }, sysctls: { a: 'b' } } };
    const files = [file('base.yaml', value, { fixed: 'it is encrypted' }), file('a.yaml', value)];
    expect(planned(files, [machine('a', ['base.yaml', 'a.yaml'])])['a.yaml']).toEqual([
      'sysctls',
      'time: it is encrypted (base.yaml)',
    ]);
    // The new form wins, so it must not be in the file that is merged first.
    expect(planned(files, [machine('a', ['a.yaml', 'base.yaml'])])['a.yaml']).toEqual([
      'time: it is encrypted (base.yaml)',
      'sysctls: it is encrypted (base.yaml)',
    ]);
  });

  it('does not put control plane documents in files that workers use', () => {
    const files = [file('all.yaml', { cluster: { coreDNS: { disabled: true } } })];
    const worker = machine('a', ['all.yaml']);
    const other = machine('b', ['all.yaml'], { role: 'controlplane' });
    expect(planned(files, [other])).toEqual({ 'all.yaml': ['core-dns'] });
    expect(planned(files, [worker])).toEqual({ 'all.yaml': ['core-dns: it has no effect on workers'] });
    expect(planned(files, [worker, other])).toEqual({
      'all.yaml': [
        'core-dns: workers also use this file, and refuse its documents: move it to a file for control planes',
      ],
    });
  });

  it('converts cluster and service account only together, or Talos 1.14.0 would crash', () => {
    const value = {
      machine: { type: 'controlplane' },
      cluster: {
        clusterName: 'attic',
        controlPlane: { endpoint: 'https://10.0.0.1:6443' },
        serviceAccount: { key: 'ENC[AES256_GCM,data:abc]' },
      },
    };
    const machines = [machine('a', ['a.yaml'], { role: 'controlplane' })];
    const reason = 'cluster.serviceAccount.key is not readable here, and the new form needs it as PEM';
    expect(planned([file('a.yaml', value)], machines)).toEqual({
      'a.yaml': [
        `cluster: KubeClusterConfig excludes cluster.serviceAccount, which stays: ${reason}`,
        `service-account: ${reason}`,
      ],
    });
  });
});

describe('implicit defaults of the old form', () => {
  const documentsOf = (files: readonly ConvertibleFile[], machines: readonly MachineToConvert[]) =>
    planConversion(files, machines, null).map(({ moves }) =>
      moves.flatMap((move) => move.documents.map(({ kind, name, content }) => [name ?? kind, content])),
    );
  const server = { cluster: { apiServer: { image: 'kube-apiserver:v1.36.1' } } };

  it('are written only to the first file that has the subsystem', () => {
    const files = [file('all.yaml', { machine: { type: 'controlplane' } }), file('a.yaml', server)];
    const more = file('b.yaml', { cluster: { apiServer: { certSANs: ['attic'] } } });
    const machines = [machine('a', ['all.yaml', 'a.yaml', 'b.yaml'], { role: 'controlplane' })];
    const [, first, second] = documentsOf([...files, more], machines);
    expect(first?.map(([name]) => name)).toEqual(['KubeAPIServerConfig', 'KubeAuthenticationConfig', 'node', 'rbac']);
    expect(second?.map(([name]) => name)).toEqual(['KubeAPIServerConfig']);
  });

  it('block converting the API server if only some of their documents exist', () => {
    const half = file('all.yaml', { machine: { type: 'controlplane' } });
    const policy = { kind: 'KubeAuditPolicyConfig', name: null, value: {} };
    const files = [{ ...half, documents: [...half.documents, policy] }, file('a.yaml', server)];
    expect(planned(files, [machine('a', ['all.yaml', 'a.yaml'], { role: 'controlplane' })])['a.yaml']).toEqual([
      'api-server: KubeAPIServerConfig needs KubeAuthenticationConfig: write that by hand first',
    ]);
  });
});

describe('a patch that deletes an old part', () => {
  const deletion = file('own.yaml', { cluster: { scheduler: { $patch: 'delete' } } });
  const replacement = { kind: 'KubeSchedulerConfig', name: null, value: { extraArgs: { v: '2' } } };
  const replacing = { ...deletion, documents: [...deletion.documents, replacement] };
  const old = file('old.yaml', { cluster: { scheduler: { image: 'kube-scheduler:v1.36.1' } } });
  const plan = (...files: readonly ConvertibleFile[]) =>
    planned(files, [
      machine(
        'a',
        files.map(({ file: name }) => name),
        { role: 'controlplane' },
      ),
    ]);

  it('is done if it or another file has the new document', () => {
    expect(plan(replacing)).toEqual({ 'own.yaml': [] });
    expect(plan(deletion, { file: 'new.yaml', documents: [replacement] })).toEqual({ 'own.yaml': [], 'new.yaml': [] });
  });

  it('keeps an earlier file from being converted, which would bring its values back', () => {
    expect(plan(old, replacing)).toEqual({
      'old.yaml': ['scheduler: cluster.scheduler is deleted in favour of a new document (own.yaml)'],
      'own.yaml': [],
    });
  });

  it('is still to be rewritten without a new document, or if it deletes only a field', () => {
    const stays = [expect.stringContaining('scheduler: cluster.scheduler has a $patch')];
    const field = file('own.yaml', { cluster: { scheduler: { extraArgs: { $patch: 'delete' } } } });
    expect(plan(deletion)).toEqual({ 'own.yaml': stays });
    expect(plan({ file: 'base', documents: [replacement], isGenerated: true }, deletion)['own.yaml']).toEqual(stays);
    expect(plan({ ...field, documents: [...field.documents, replacement] })).toEqual({ 'own.yaml': stays });
  });
});
