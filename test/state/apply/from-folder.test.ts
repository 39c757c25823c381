import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { getConfigFacts } from '../../../source/domain/drift/configuration-facts.ts';
import type { ConfigDeletion, ConfigDifference } from '../../../source/domain/drift/difference.ts';
import type { FolderReading } from '../../../source/domain/drift/drift-state.ts';
import { findPendingConfigBlocker } from '../../../source/state/apply/current-config.ts';
import {
  buildConfigFromFolder,
  type CurrentNodeConfig,
  matchFolderToNodes,
  type ProposedConfig,
} from '../../../source/state/apply/from-folder.ts';
import { prepareConfigChange } from '../../../source/state/apply/make-change.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';
import { makeNode } from '../../helpers/nodes.ts';

const has = (text: string, updatedAt = 0) => ({ text, updatedAt, documents: documentsOf(text) });
const kept = (text: string): CurrentNodeConfig => ({ active: has(text), disk: has(text), kept: text });

const own = `machine:
    type: controlplane # as installed
    token: FAKE-SECRET.a
    network:
        hostname: ryzen
    sysctls:
        vm.swappiness: "60"
cluster:
    id: FAKE-SECRET-id
`;

const entry = (text: string, file = 'ryzen.yaml') => {
  const documents = documentsOf(text);
  return { ...getConfigFacts(documents), file, documents };
};
type Read = Extract<FolderReading, { kind: 'read' }>;
const folder = (...entries: Read['entries']): Read => ({
  ...{ kind: 'read', path: '/talos', fileErrors: [], given: [] },
  entries,
});

const node = makeNode('192.168.1.101', { hostname: 'ryzen' });
const from = (reading: FolderReading, task = { kubernetes: false, removes: false }) =>
  buildConfigFromFolder(
    {
      folder: matchFolderToNodes(reading, [node]),
      ...{ node, current: kept(own), task, publicKeyOf },
    },
    formatUnboundStep,
  );

describe('the config built from the folder for a node', () => {
  it("is the node's current config, updated with the folder's values", () => {
    const wanted = own.replace(' # as installed', '').replace('"60"', '"10"');
    expect(from(folder(entry(wanted)))).toEqual({ text: own.replace('"60"', '"10"'), notes: [], stays: [] });
  });

  it('moves settings into Talos 1.14 documents when the folder uses them', () => {
    const wanted = `machine:\n    type: controlplane\n---\napiVersion: v1alpha1\nkind: SysctlConfig\nparams:\n    vm.swappiness: "10"\n`;
    const version = { talosVersion: 'v1.14.2', architecture: 'amd64', platform: 'metal' };
    const modern = makeNode('192.168.1.101', { hostname: 'ryzen', version });
    const make = (one: typeof node) =>
      buildConfigFromFolder(
        {
          folder: matchFolderToNodes(folder(entry(wanted)), [one]),
          ...{ node: one, current: kept(own), task: { kubernetes: false, removes: false }, publicKeyOf },
        },
        formatUnboundStep,
      );
    const old = '    sysctls:\n        vm.swappiness: "60"\n';
    expect(make(modern)).toMatchObject({
      text: `${own.replace(old, '')}---\napiVersion: v1alpha1\nkind: SysctlConfig\nparams:\n    vm.swappiness: "10"\n`,
    });
    expect(make(node)).toMatchObject({ text: expect.stringContaining(old) });
    // What only changes its form is no removal.
    const there = { kept: documentsOf(own), talosVersion: 'v1.14.2', publicKeyOf };
    expect(prepareConfigChange({ ...(make(modern) as ProposedConfig), ...there })).toMatchObject({
      status: {
        change: {
          lines: [
            'SysctlConfig: params["vm.swappiness"]: 60 → 10',
            'settings move to 1 new document, with the same values',
          ],
        },
      },
    });
  });

  it('keeps and lists node-only settings, unless the user asks to remove them', () => {
    const wanted = own.replace('"60"', '"10"').replace('    token: FAKE-SECRET.a\n', '');
    const labelled = own.replace('    sysctls:', '    nodeLabels:\n        gpu: i915\n    sysctls:');
    const reading = folder(entry(wanted));
    const make = (removes: boolean, deletes: ConfigDeletion[] = []) =>
      buildConfigFromFolder(
        {
          folder: matchFolderToNodes({ ...reading, entries: [{ ...entry(wanted), deletes }] }, [node]),
          ...{ node, current: kept(labelled), task: { kubernetes: false, removes }, publicKeyOf },
        },
        formatUnboundStep,
      );
    expect(make(false)).toMatchObject({
      text: labelled.replace('"60"', '"10"'),
      stays: ['machine.nodeLabels.gpu'],
    });
    // No machine can do without the secrets of its cluster.
    expect(make(true)).toMatchObject({ text: own.replace('"60"', '"10"'), stays: [] });
    const deletes = [{ kind: 'v1alpha1', name: null, path: ['machine', 'nodeLabels', 'gpu'] }];
    expect(make(false, deletes)).toMatchObject({
      text: expect.not.stringContaining('gpu'),
      stays: [],
    });
  });

  it("keeps the node's value when the folder only has a talosctl default", () => {
    const subnets = (one: string) => `    network:\n        podSubnets:\n            - ${one}\n`;
    const current = kept(`${own}${subnets('10.42.0.0/16')}`);
    const taints = '---\nkind: KubeNodeConfig\ntaints:\n    control-plane: NoSchedule\n';
    const wanted = entry(`${own.replace('"60"', '"10"')}${subnets('10.244.0.0/16')}${taints}`);
    const locate = ({ path }: ConfigDifference) =>
      path.includes('sysctls') ? { file: 'patches/all.yaml', line: 1 } : null;
    const make = (removes: boolean) =>
      buildConfigFromFolder(
        {
          folder: matchFolderToNodes(folder({ ...wanted, hasDefaults: true, locate }), [node]),
          ...{ node, current, task: { kubernetes: false, removes }, publicKeyOf },
        },
        formatUnboundStep,
      );
    expect(make(false)).toMatchObject({
      text: current.kept.replace('"60"', '"10"'),
      notes: ['not applied, because only the defaults of talosctl have it: KubeNodeConfig'],
      stays: ['cluster.network.podSubnets: 10.42.0.0/16'],
    });
    expect(make(true)).toMatchObject({ text: expect.stringContaining('10.244.0.0/16') });
  });

  it('drops what a patch deletes, but keeps list entries beyond the default', () => {
    const subnets = '    network:\n        podSubnets:\n            - 10.244.0.0/16\n';
    const time = '    time:\n        servers:\n            - 10.0.0.1\n';
    const current = kept(`${own.replace('cluster:', `${time}cluster:`)}${subnets}            - fd00::/56\n`);
    const deletes = [{ kind: 'v1alpha1', name: null, path: ['machine', 'time'] }];
    const wanted = { ...entry(`${own}${subnets}`), hasDefaults: true, locate: () => null, deletes } as const;
    const matched = matchFolderToNodes(folder(wanted), [node]);
    const task = { kubernetes: false, removes: false };
    expect(
      buildConfigFromFolder({ folder: matched, node, current, task, publicKeyOf }, formatUnboundStep),
    ).toMatchObject({
      text: current.kept.replace(time, ''),
    });
  });

  it('is unchanged if the remaining differences need an upgrade', () => {
    const install = '    install:\n        image: ghcr.io/siderolabs/installer:';
    const current = kept(`${own.replace('cluster:', `${install}v1.14.0\ncluster:`)}`);
    const matched = matchFolderToNodes(folder(entry(current.kept)), [node]);
    expect(
      buildConfigFromFolder(
        { folder: matched, node, current, task: { kubernetes: false }, publicKeyOf },
        formatUnboundStep,
      ),
    ).toEqual({
      text: current.kept,
      notes: [expect.stringMatching(/^needs an upgrade \(Talos v1\.13\.1 → v1\.14\.0\): press u/)],
      stays: [],
      upgrade: { version: 'v1.14.0', image: 'ghcr.io/siderolabs/installer:v1.14.0' },
    });
  });

  it.each<[string, FolderReading, object]>([
    ['no folder', { kind: 'none' }, { kind: 'blocked', reason: 'there is no folder of configurations' }],
    [
      'a program that nobody has allowed',
      { kind: 'untrusted', path: '/talos', command: ['make'] },
      { kind: 'blocked', remedy: 'allow it: talos-tui trust --folder' },
    ],
    [
      'a value that the node does not have either',
      folder(entry(own.replace('"60"', '"60"\n        a: ENC[AES256_GCM,data:x]'))),
      { kind: 'blocked', isUnread: true, reason: expect.stringMatching(/sysctls/) },
    ],
    ['no file for it', folder(), { kind: 'left out', reason: 'no file in the folder' }],
    [
      'two files for it',
      folder(entry(own, 'a.yaml'), entry(own, 'b.yaml')),
      { kind: 'blocked', reason: 'several files match it: a.yaml, b.yaml' },
    ],
    [
      'a file that cannot be read',
      folder({ ...entry(own), documents: [], problem: 'ryzen.yaml, line 3: a tab' }),
      { kind: 'blocked', reason: 'ryzen.yaml, line 3: a tab' },
    ],
    [
      'the file of another cluster',
      folder(entry(own.replace('FAKE-SECRET-id', 'FAKE-SECRET-other'))),
      { kind: 'blocked', reason: 'ryzen.yaml has the configuration of another cluster' },
    ],
    [
      'what a program would add to the patches',
      folder({ ...entry(own), missing: { reason: 'topf is not allowed yet', next: 'Allow topf.' } }),
      {
        ...{ kind: 'blocked', isUnread: true, remedy: 'allow topf' },
        reason: expect.stringMatching(/^only part .*, so nothing is applied: topf is not allowed yet$/),
      },
    ],
  ])('cannot be built: %s', (_, reading, expected) => {
    expect(from(reading)).toMatchObject(expected);
  });
});

describe('findPendingConfigBlocker', () => {
  const other = own.replace('"60"', '"10"');
  it.each([
    ['nothing', kept(own), null],
    ['on trial', { active: has(other, 2), disk: has(own, 1) }, 'another configuration is on trial'],
    ['staged', { active: has(own, 1), disk: has(other, 2) }, 'a staged configuration would be lost'],
    ['unknown before Talos 1.10', { active: has(own, 1), disk: null }, null],
  ])('handles the pending config state: %s', (_, there, reason) => {
    expect(findPendingConfigBlocker(there)).toEqual(
      reason === null ? null : expect.objectContaining({ kind: 'blocked', reason }),
    );
  });
});

describe('the Kubernetes images of a node', () => {
  const image = 'ghcr.io/siderolabs/kubelet:v1.34.1';
  const old = own.replace('    sysctls:', `    kubelet:\n        image: ${image}\n$&`);
  const withProxy = `${old}    proxy:\n        image: registry.k8s.io/kube-proxy:v1.34.1\n`;
  const modern = `${own}---\napiVersion: v1alpha1\nkind: KubeletConfig\nimage: ${image}\n`;
  const make = (wanted: string, text: string, removes: boolean, kubernetes = false) =>
    buildConfigFromFolder(
      {
        folder: matchFolderToNodes(folder(entry(wanted)), [node]),
        ...{ node, current: kept(text), task: { kubernetes, removes }, publicKeyOf },
      },
      formatUnboundStep,
    );

  it.each([withProxy, modern])('are never removed, and never offered for removal (%#)', (text) => {
    expect(make(own, text, false)).toMatchObject({ text, stays: [] });
    expect(make(own, text, true)).toMatchObject({ text });
    expect(make(own, text, true, true)).toMatchObject({ text });
  });

  it('stay while the settings beside them are removed', () => {
    expect(make(own, `${modern}clusterDNS:\n    - 10.96.0.11\n`, true)).toMatchObject({ text: modern });
  });

  it('are added only on request, unless the node runs that version', () => {
    const newer = old.replace('v1.34.1', 'v1.36.1');
    expect(make(newer, own, false)).toMatchObject({ text: own });
    expect(make(newer, own, false, true)).toMatchObject({ text: expect.stringContaining('v1.36.1') });
  });
});
