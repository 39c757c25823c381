import { expect, it } from 'vitest';
import { parseEndpointSlice } from '../../../source/kubernetes/apps/endpoint-slices.ts';
import { sliceObject } from '../../helpers/slices.ts';

// The first three are as Kubernetes 1.34 writes them.
it.each([
  ['a ready pod', { ready: true, serving: true, terminating: false }, true],
  ['an unready pod that its Service publishes anyway', { ready: true, serving: false, terminating: false }, false],
  ['an address that is mirrored from Endpoints', { ready: true }, true],
  ['a terminating pod that fails its probe', { ready: false, serving: false, terminating: true }, false],
  ['a pod without conditions', undefined, true],
])('reads whether the endpoint of %s is ready', (_, conditions, isReady) => {
  const slice = sliceObject('db-rw', ['db-1']);
  const endpoints = slice.endpoints.map((one) => ({ ...one, conditions }));
  expect(parseEndpointSlice({ ...slice, endpoints })?.endpoints).toEqual([{ pod: 'default/db-1', node: '', isReady }]);
});

it('reads that a terminating pod is not ready, but still serves', () => {
  const slice = sliceObject('db-rw', ['db-1']);
  const conditions = { ready: false, serving: true, terminating: true };
  const endpoints = slice.endpoints.map((one) => ({ ...one, conditions }));
  expect(parseEndpointSlice({ ...slice, endpoints })?.endpoints).toMatchObject([
    { isReady: false, isStillServing: true },
  ]);
});
