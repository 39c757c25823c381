import { expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import {
  findDocumentBlocker,
  findDowngradeConfigBlocker,
  findUnsupportedKinds,
} from '../../../source/domain/preflight/documents.ts';
import { nodeConfigurations } from '../../helpers/configurations.ts';
import { denied } from '../../helpers/nodes.ts';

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
  expect(findUnsupportedKinds(['DiskSMARTConfig'], 'v1.14.8')).toEqual(['DiskSMARTConfig']);
  expect(findUnsupportedKinds(['DiskSMARTConfig'], 'v1.15.0')).toEqual([]);
  expect(findUnsupportedKinds(['DiskSMARTConfig'], null)).toEqual([]);
});

it('explains that an unsupported document would leave the node unreachable', () => {
  expect(findDocumentBlocker('ryzen', ['VolumeConfig'], 'v1.13.3')).toBeNull();
  expect(findDocumentBlocker('ryzen', ['VolumeConfig', 'KubeletConfig'], 'v1.13.3')).toBe(
    'Talos 1.13 would never respond again on ryzen: it does not know KubeletConfig',
  );
});

it('blocks a downgrade to an older minor if the configuration has not been read', () => {
  const against = (configuration: typeof loadingState, to: string) =>
    findDowngradeConfigBlocker('ryzen', configuration, 'v1.14.1', to);
  const unknown = 'unknown whether Talos 1.13 can read the configuration of ryzen';
  expect(against(loadingState, 'v1.13.3')).toBe(`${unknown}: it is not read yet`);
  expect(against(denied, 'v1.13.3')).toContain(`${unknown}: `);
  expect(against(loadingState, 'v1.14.0')).toBeNull();
});
