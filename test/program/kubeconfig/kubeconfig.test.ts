import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listKubeconfigPaths } from '../../../source/config/kubectl-context.ts';
import { findUserKubeconfig } from '../../../source/program/kubeconfig/kubeconfig.ts';
import { put, temporaryPlaces } from '../../config/temporary-places.ts';

it('writes to the first file of KUBECONFIG that exists, else to the last, as kubectl does', async () => {
  const places = await temporaryPlaces();
  const { workingDirectory, homeDirectory, environment } = places;
  expect(findUserKubeconfig(places)).toBe(join(homeDirectory, '.kube/config'));
  environment.KUBECONFIG = 'a::b:c:a';
  const [a, b, c] = ['a', 'b', 'c'].map((name) => join(workingDirectory, name));
  expect(listKubeconfigPaths(places)).toEqual([a, b, c]);
  expect(findUserKubeconfig(places)).toBe(c);
  await put(b ?? '', '');
  expect(findUserKubeconfig(places)).toBe(b);
});
