import { expect, it } from 'vitest';
import { isKubeProxyBehind } from '../../../source/domain/drift/meaning.ts';

it.each([
  ['proxy', 'v1.35.9', 'v1.34.1', true],
  ['proxy', 'v1.34.1', 'v1.35.9', false],
  ['scheduler', 'v1.35.9', 'v1.34.1', false],
])('with the %s at %s in the folder and at %s on the node, the manifests are due: %s', (part, folder, node, isDue) => {
  const image = `registry.k8s.io/kube-${part}`;
  const place = { kind: 'v1alpha1', name: null, path: ['cluster', part, 'image'], isSecret: false };
  expect(isKubeProxyBehind({ ...place, folder: `${image}:${folder}`, node: `${image}:${node}` })).toBe(isDue);
});
