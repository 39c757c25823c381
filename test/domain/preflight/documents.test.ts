import { expect, it } from 'vitest';
import { findUnsupportedKinds } from '../../../source/domain/preflight/documents.ts';
import { nodeConfigurations } from '../../helpers/configurations.ts';

const kindsOf = (version: string): readonly string[] =>
  (nodeConfigurations(version, 'configuration').persistent?.documents ?? []).flatMap(({ kind }) =>
    kind === 'v1alpha1' ? [] : kind,
  );

it('finds the documents of a freshly installed node that a Talos version does not support', () => {
  const old = kindsOf('v1.13.3');
  const current = kindsOf('v1.14.0-rc.1');
  expect(old).toEqual(['HostnameConfig']);
  expect(findUnsupportedKinds(old, 'v1.12.0')).toEqual([]);
  expect(findUnsupportedKinds(old, 'v1.11.6')).toEqual(['HostnameConfig']);
  expect(findUnsupportedKinds(current, 'v1.14.0-rc.1')).toEqual([]);
  expect(findUnsupportedKinds(current, 'v1.13.14')).toContain('KubeletConfig');
  expect(findUnsupportedKinds(current, 'v1.13.14')).not.toContain('ResolverConfig');
});

it('assumes that an unknown document kind needs a newer Talos', () => {
  expect(findUnsupportedKinds(['FutureConfig'], 'v1.14.8')).toEqual(['FutureConfig']);
  expect(findUnsupportedKinds(['FutureConfig'], 'v1.99.0')).toEqual([]);
  expect(findUnsupportedKinds(['FutureConfig'], null)).toEqual([]);
});
