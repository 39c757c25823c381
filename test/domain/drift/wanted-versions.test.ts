import { assert, expect, it } from 'vitest';
import { findWantedVersions } from '../../../source/domain/drift/drift-state.ts';
import { computeNodeDrift } from '../../../source/domain/drift/node-drift.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import { suggestTargets } from '../../../source/domain/upgrade/targets.ts';
import { documentsOf, publicKeyOf } from '../../helpers/configurations.ts';

it.each([
  ['Talos', 'v1.13.9', 'v1.13.1', { Talos: 'v1.13.9' }],
  ['Kubernetes', '1.36.3', 'v1.35.10', { Kubernetes: 'v1.36.3' }],
  ['Talos', 'v1.13.9', 'v1.13.10', {}],
  ['Talos', 'latest', 'v1.13.1', {}],
  ['schematic', 'b', 'a', {}],
])('with %s %s in the folder and %s on the node, wants %j', (name, folder, node, wanted) => {
  const versions = [{ kind: 'running', name: null, path: [name], folder, node, isSecret: false }] as const;
  const nodes = {
    a: { kind: 'compared', file: 'a.yaml', drift: { differences: [], versions, pending: null, isThisCluster: true } },
  } as const;
  expect(findWantedVersions({ nodes })).toEqual(wanted);
});

it('wants the Kubernetes version of a folder whose kubelet image was raised', () => {
  const config = (tag: string) =>
    `version: v1alpha1\nmachine: { kubelet: { image: 'ghcr.io/siderolabs/kubelet:${tag}' } }`;
  const active = { documents: documentsOf(config('v1.36.1')), updatedAt: 0 };
  const running = { talos: 'v1.13.3', kubernetes: 'v1.36.1', schematic: null };
  const drift = computeNodeDrift(documentsOf(config('v1.36.4')), { active, disk: null }, running, publicKeyOf);
  assert(drift);
  expect(drift.differences).toHaveLength(1);
  const nodes = { a: { kind: 'compared', file: 'a.yaml', drift } } as const;
  expect(findWantedVersions({ nodes })).toEqual({ Kubernetes: 'v1.36.4' });
});

it("offers the folder's version first", () => {
  expect(suggestTargets(['v1.13.1'], builtInReleases, 'v1.13.3')[0]).toMatchObject({
    version: 'v1.13.3',
    note: 'in your folder',
  });
});
