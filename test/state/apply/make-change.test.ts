import { describe, expect, it } from 'vitest';
import { listAffectedStaticPods } from '../../../source/domain/apply/derived.ts';
import { prepareConfigChange } from '../../../source/state/apply/make-change.ts';
import { computeConfigDigest } from '../../../source/talosctl/parse/configuration-digest.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';
import { authorities, talosAuthorityByKind } from '../../helpers/talos-authority.ts';

const node = 'machine:\n  type: worker\n  token: FAKE-SECRET.a\n  sysctls: {vm.swappiness: "60"}\n';
const make = (text: string, { talosVersion = 'v1.13.3', notes = [] as string[] } = {}) =>
  prepareConfigChange({ text, kept: documentsOf(node), talosVersion, notes, publicKeyOf });

describe('a new configuration', () => {
  it('is ready to apply, with a line for each change and the old and new digests', () => {
    const text = node.replace('"60"', '"10"').replace('FAKE-SECRET.a', 'FAKE-SECRET.b');
    const made = make(text, { notes: ['Talos v1.13.1 → v1.13.3 needs an upgrade'] });
    expect(made).toMatchObject({
      status: {
        kind: 'ready',
        change: {
          lines: ['machine.token: changed, hidden', 'machine.sysctls["vm.swappiness"]: 60 → 10'],
          notes: ['Talos v1.13.1 → v1.13.3 needs an upgrade'],
          method: 'staged',
        },
      },
      text,
      replacement: {
        method: 'staged',
        from: computeConfigDigest(documentsOf(node)),
        to: computeConfigDigest(documentsOf(text)),
      },
    });
    if ('status' in made) expect(JSON.stringify(made.status)).not.toContain('FAKE-SECRET');
  });

  it.each([
    ['at once', 'machine: {sysctls: {a: "1"}}', 'v1.13.3', 'trial'],
    ['with a reboot', 'machine: {sysctls: {a: "1"}, env: {A: b}}', 'v1.13.3', 'staged'],
    ['with a reboot up to 1.13', 'machine: {udev: {rules: [a]}}', 'v1.13.3', 'staged'],
    ['at once since 1.14', 'machine: {udev: {rules: [a]}}', 'v1.14.0', 'trial'],
    ['with the next upgrade', 'machine: {install: {wipe: true}}', 'v1.13.3', 'written'],
  ])('takes effect %s', (_, added, talosVersion, method) => {
    const kept = documentsOf('machine: {}');
    expect(prepareConfigChange({ text: added, kept, talosVersion, notes: [], publicKeyOf })).toMatchObject({
      status: { change: { method } },
    });
  });

  it('shows the values of a new document instead of its header', () => {
    const made = make(
      `${node}---\napiVersion: v1alpha1\nkind: LinkConfig\nname: eth0\naddresses: [{address: 10.0.0.9/24}]\n`,
    );
    expect(made).toMatchObject({
      status: { change: { lines: ['LinkConfig eth0: {"addresses":[{"address":"10.0.0.9/24"}]} (new)'] } },
    });
  });

  it('lists removed fields and replaced list entries before other changes', () => {
    const there = documentsOf(`${node}  time: {servers: [a, own]}\n`);
    const text = 'machine:\n  type: worker\n  sysctls: {vm.swappiness: "10"}\n  time: {servers: [a, b]}\n';
    expect(prepareConfigChange({ text, kept: there, talosVersion: 'v1.13.3', notes: [], publicKeyOf })).toMatchObject({
      status: {
        change: {
          lines: [
            'machine.time.servers[1]: own → b',
            'machine.token: ●●● hidden (removed)',
            'machine.sysctls["vm.swappiness"]: 60 → 10',
          ],
        },
      },
    });
  });

  it('has a blocker if it gives the cluster another pod subnet', () => {
    expect(make(`${node}cluster: {network: {podSubnets: [10.42.0.0/16]}}\n`)).toMatchObject({
      status: { change: { notes: [], blockers: [{ key: 'cluster-network' }] } },
    });
  });

  it('has a blocker if it brings back the CA from before a rotation', () => {
    const withCa = ({ crt }: { crt: string }): string => `${node}  ca: {crt: ${crt}}\n`;
    const kept = documentsOf(withCa(talosAuthorityByKind.p384));
    const made = prepareConfigChange({
      text: withCa(authorities.os),
      kept,
      talosVersion: 'v1.15.0',
      notes: [],
      publicKeyOf,
    });
    expect(made).toMatchObject({
      status: { change: { blockers: [{ key: 'ca-change', reason: expect.stringContaining('an older Talos CA') }] } },
    });
  });

  it.each([
    ['v1.15.0', 'trial', ['etcd restarts with this change, and again if it reverts']],
    ['v1.14.9', 'staged', []],
  ])('with a new flag for etcd is applied on %s as %s', (talosVersion, method, notes) => {
    const withQuota = (bytes: number): string =>
      `machine: {type: controlplane}\ncluster: {etcd: {extraArgs: {quota-backend-bytes: "${bytes}"}}}`;
    const made = prepareConfigChange({
      text: withQuota(2),
      kept: documentsOf(withQuota(1)),
      talosVersion,
      notes: [],
      publicKeyOf,
    });
    expect(made).toMatchObject({ status: { change: { method, notes } } });
  });

  it('is skipped if it differs only in comments or formatting', () => {
    const notes = ['schematic aaaa → bbbb needs an upgrade'];
    expect(make(`# a comment\n${node.replace('"60"', '60')}`, { notes })).toEqual({
      kind: 'left out',
      reason: 'configuration already up to date; schematic aaaa → bbbb needs an upgrade',
    });
  });

  it.each([
    '***',
    'REDACTED',
    '<redacted>',
    'ENC[AES256_GCM,data:a]',
    '<secret machine.token>',
    '{{ .token }}',
    'azkv://attic/token',
    'TOKEN=op://attic/talos/token',
  ])('blocks if a value is only a placeholder: %s', (value) => {
    expect(make(node.replace('FAKE-SECRET.a', JSON.stringify(value)))).toMatchObject({
      kind: 'blocked',
      reason: 'machine.token is a placeholder, not a value',
    });
  });

  it('blocks if the name of a field is a placeholder', () => {
    expect(make(node.replace('vm.swappiness', `"vm.\${NAME}"`))).toMatchObject({
      kind: 'blocked',
      reason: expect.stringContaining('is a placeholder'),
    });
  });

  it('blocks if the node redacted its secrets, because they would be overwritten', () => {
    const hidden = node.replace('FAKE-SECRET.a', 'REDACTED');
    const text = hidden.replace('"60"', '"10"');
    expect(
      prepareConfigChange({ text, kept: documentsOf(hidden), talosVersion: 'v1.15.0', notes: [], publicKeyOf }),
    ).toMatchObject({
      kind: 'blocked',
      reason: expect.stringContaining('its secrets are hidden'),
    });
  });

  it("blocks if the node's Talos version does not support a new document kind", () => {
    const text = `${node}---\napiVersion: v1alpha1\nkind: SysctlConfig\n`;
    expect(make(text)).toMatchObject({ kind: 'blocked', reason: 'Talos v1.13.3 does not know SysctlConfig' });
    expect(make(text, { talosVersion: 'v1.14.0' })).toMatchObject({ status: { kind: 'ready' } });
  });

  it('blocks if it is invalid YAML, without quoting its content', () => {
    const made = make('machine:\n\ttoken: FAKE-SECRET.a\n');
    expect(made).toMatchObject({
      kind: 'blocked',
      reason: expect.stringMatching(/^the new configuration is not valid: a tab .*, line 2$/),
    });
    expect(JSON.stringify(made)).not.toContain('FAKE-SECRET');
  });
});

it('the digest depends on values, not on their order', () => {
  const digests = ['a: 1\nb: {c: 2, d: 3}', 'b:\n  d: 3 # three\n  c: 2\na: 1', 'a: 1\nb: {c: 3, d: 2}'].map((text) =>
    computeConfigDigest(documentsOf(text)),
  );
  expect(digests[1]).toBe(digests[0]);
  expect(digests[2]).not.toBe(digests[0]);
});

it.each([
  ['cluster: {apiServer: {image: a}}', 'kind: KubeAPIServerConfig\nimage: a', ['control plane']],
  ['cluster: {id: a}', 'kind: DiscoveryIdentityConfig\nclusterID: a', []],
])('a trial that only moves %s to a new document waits for any static pods that restart', (old, moved, pods) => {
  const text = `machine: {type: controlplane}\ncluster: {}\n---\napiVersion: v1alpha1\n${moved}\n`;
  const kept = documentsOf(`machine: {type: controlplane}\n${old}`);
  const inForm = documentsOf(text);
  const made = prepareConfigChange({ text, kept, inForm, talosVersion: 'v1.14.0', notes: [], publicKeyOf });
  const change = 'status' in made ? made.status.change : null;
  expect(change?.differences).toEqual([]);
  expect(change && listAffectedStaticPods(change, 'controlplane')).toEqual(pods);
});

it.each([
  ['feature-gates', '', 'v1.14.0', '3.7', 'Talos v1.14.0 does not allow --feature-gates'],
  ['experimental-memory-mlock', '', 'v1.14.0', '3.7', 'etcd 3.7 has removed --experimental-memory-mlock'],
  ['heartbeat-intervall', '', 'v1.13.3', '3.6', 'etcd 3.6 does not know --heartbeat-intervall'],
  ['heartbeat-interval', '', 'v1.13.3', '3.6', null],
  ['tls-min-version', '', 'v1.13.3', '3.6', null],
  ['log-level', 'feature-gates: a', 'v1.14.0', '3.7', null],
])(
  'blocks the new etcd flag %s beside "%s" only if it stops etcd on %s',
  (flag, before, talosVersion, bundledEtcd, reason) => {
    const withFlags = (flags: string) => `cluster: {etcd: {extraArgs: {${flags}}}}`;
    const text = withFlags(`${flag}: a, ${before}`);
    const made = prepareConfigChange({
      text,
      kept: documentsOf(withFlags(before)),
      talosVersion,
      bundledEtcd,
      notes: [],
      publicKeyOf,
    });
    expect(made).toMatchObject(reason ? { reason: `etcd would not start: ${reason}` } : { status: { kind: 'ready' } });
  },
);

it.each([
  ['v1.15.0', 'tpm: {}', [expect.stringContaining('every boot will wait for the new volume u-vault')]],
  ['v1.15.0', 'nodeID: {}', []],
  ['v1.14.8', 'tpm: {}', []],
])('on %s, a new volume with the key "%s" has the notes %j', (talosVersion, key, notes) => {
  const volume = `apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: vault\nencryption: {keys: [{slot: 0, ${key}}]}`;
  const input = { text: `machine: {}\n---\n${volume}\n`, talosVersion, notes: [], publicKeyOf };
  expect(prepareConfigChange({ ...input, kept: documentsOf('machine: {}') })).toMatchObject({
    status: { change: { notes } },
  });
});

it('blocks a new volume with a TPM key only together with a reboot', () => {
  const volume = 'apiVersion: v1alpha1\nkind: UserVolumeConfig\nname: vault\nencryption: {keys: [{slot: 0, tpm: {}}]}';
  const partition = 'apiVersion: v1alpha1\nkind: CPUPartitionConfig\nkubepods: {cpus: "1-3"}';
  const listBlockers = (before: readonly string[], after: readonly string[]) => {
    const join = (documents: readonly string[]) => ['machine: {}', ...documents].join('\n---\n');
    const input = {
      text: join(after),
      kept: documentsOf(join(before)),
      talosVersion: 'v1.15.0',
      notes: [],
      publicKeyOf,
    };
    const made = prepareConfigChange(input);
    return 'status' in made ? (made.status.change.blockers ?? []).map(({ key }) => key) : expect.unreachable();
  };
  expect(listBlockers([], [volume, partition])).toEqual(['boot-failure']);
  expect(listBlockers([], [volume])).toEqual([]);
  expect(listBlockers([volume], [volume, partition])).toEqual([]);
});
