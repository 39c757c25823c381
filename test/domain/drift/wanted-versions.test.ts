import { expect, it } from 'vitest';
import { findWantedVersions } from '../../../source/domain/drift/drift-state.ts';
import { builtInReleases } from '../../../source/domain/releases.ts';
import { suggestTargets } from '../../../source/domain/upgrade/targets.ts';

it.each([
  ['Talos', 'v1.13.9', 'v1.13.1', { Talos: 'v1.13.9' }],
  ['Kubernetes', '1.36.3', 'v1.35.10', { Kubernetes: 'v1.36.3' }],
  ['Talos', 'v1.13.9', 'v1.13.10', {}],
  ['Talos', 'latest', 'v1.13.1', {}],
  ['schematic', 'b', 'a', {}],
])('with %s %s in the folder and %s on the node, wants %j', (name, folder, node, wanted) => {
  const differences = [{ kind: 'running', name: null, path: [name], folder, node, isSecret: false }] as const;
  const nodes = {
    a: { kind: 'compared', file: 'a.yaml', drift: { differences, pending: null, isThisCluster: true } },
  } as const;
  expect(findWantedVersions({ nodes })).toEqual(wanted);
});

it("offers the folder's version first", () => {
  expect(suggestTargets(['v1.13.1'], builtInReleases, 'v1.13.3')[0]).toMatchObject({
    version: 'v1.13.3',
    note: 'in your folder',
  });
});
