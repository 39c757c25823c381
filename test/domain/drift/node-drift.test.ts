import { describe, expect, it } from 'vitest';
import { buildFixPatch, type ConfigDifference, formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { explainDifference } from '../../../source/domain/drift/meaning.ts';
import { computeNodeDrift } from '../../../source/domain/drift/node-drift.ts';
import { documentsOf, nodeConfigurations, publicKeyOf, recorded } from '../../helpers/configurations.ts';

const running = { talos: 'v1.13.3', kubernetes: 'v1.36.1', schematic: null };
const configuration = (text: string, updatedAt = 0) => ({ documents: documentsOf(text), updatedAt });
const drift = (folder: string, node: string, runs = running) =>
  computeNodeDrift(documentsOf(folder), { active: configuration(node), disk: null }, runs, publicKeyOf);

describe('a node', () => {
  it('is in a trial if its active configuration differs from the one on disk (recorded)', () => {
    const { persistent = null, v1alpha1 = null } = nodeConfigurations('v1.13.3', 'configuration');
    const found = computeNodeDrift(
      persistent?.documents ?? [],
      { active: v1alpha1, disk: persistent },
      running,
      publicKeyOf,
    );
    expect(found).toMatchObject({ pending: 'trial', differences: [], isThisCluster: true });
  });

  it('with a newer configuration on its disk has it staged for the next boot', () => {
    const found = computeNodeDrift(
      documentsOf('machine: {type: worker}'),
      {
        active: configuration('machine: {type: worker, sysctls: {a: 1}}', 1),
        disk: configuration('machine: {type: worker}', 2),
      },
      running,
      publicKeyOf,
    );
    expect(found).toMatchObject({ pending: 'staged', differences: [] });
  });

  it('of another cluster is not compared value by value', () => {
    const [folder, node] = ['v1.13.3', 'v1.14.0-rc.1'].map((version) => recorded(version, 'controlplane.yaml')) as [
      string,
      string,
    ];
    expect(drift(folder, node)).toEqual({ differences: [], pending: null, isThisCluster: false });
  });

  it('that was upgraded is reported as running newer versions than the folder', () => {
    const text = 'machine: {install: {image: "ghcr.io/siderolabs/installer:v1.13.1"}, kubelet: {image: "k:v1.36.0"}}';
    const found = drift(text, text)?.differences ?? [];
    expect(found.map((one) => [formatConfigLocation(one), one.folder, one.node])).toEqual([
      ['running: Talos', 'v1.13.1', 'v1.13.3'],
      ['running: Kubernetes', 'v1.36.0', 'v1.36.1'],
    ]);
    expect(explainDifference(found[0] as ConfigDifference, 'v1.13.3')).toEqual([
      'the folder still has the version from before the upgrade',
      'takes effect with the next upgrade',
    ]);
  });
});

describe('the patch', () => {
  const patch = (folder: string, node: string) => drift(folder, node)?.differences.map(buildFixPatch);

  it("changes the node's values to match the folder", () => {
    expect(patch('machine: {sysctls: {a: 1, b: 2}}', 'machine: {sysctls: {a: 2, b: 2, c: 3}}')).toEqual([
      { machine: { sysctls: { a: '1' } } },
      { machine: { sysctls: { c: { $patch: 'delete' } } } },
    ]);
    expect(patch('kind: KubePrismConfig\nport: 1', 'kind: LinkConfig\nname: eth0\nup: true')).toEqual([
      { kind: 'KubePrismConfig', port: 1 },
      { apiVersion: 'v1alpha1', kind: 'LinkConfig', name: 'eth0', $patch: 'delete' },
    ]);
    expect(patch('machine: {certSANs: [a, b]}', 'machine: {certSANs: [a]}')).toEqual([
      { machine: { certSANs: ['b'] } },
    ]);
  });

  it('is not offered for secrets or for removing a list entry', () => {
    expect(patch('machine: {token: a}', 'machine: {token: b}')).toEqual([
      { reason: expect.stringContaining('secret') },
    ]);
    expect(patch('machine: {certSANs: [a]}', 'machine: {certSANs: [a, b]}')).toEqual([
      { reason: expect.stringContaining('appends') },
    ]);
  });
});
