import { expect, it } from 'vitest';
import type { ConfigDifference } from '../../../source/domain/drift/difference.ts';
import { createEmptyEntry } from '../../../source/folder/complete-configs.ts';
import { checkFolderForRemovals } from '../../../source/program/upgrade-k8s/checks.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const old = documentsOf('machine: { kubelet: { extraArgs: { container-hints: /etc/hints } } }');

it('reports a removed flag in the config folder once, listing every file that sets it', () => {
  const entries = [
    {
      ...createEmptyEntry({ file: 'intel.yaml' }),
      documents: old,
      locate: ({ path }: ConfigDifference) => ({ file: 'intel.yaml', line: path.length }),
    },
    createEmptyEntry({ file: 'patches/all.yaml', layers: [old, old] }),
  ];
  const folder = { kind: 'read', path: '/talos', entries, fileErrors: [], given: [] } as const;
  expect(checkFolderForRemovals(folder, ['1.36', '1.37'])).toMatchObject([
    {
      status: 'warning',
      reason:
        'your folder, intel.yaml:4, patches/all.yaml: kubelet 1.37 does not know this flag: machine.kubelet.extraArgs.container-hints',
    },
  ]);
  expect(checkFolderForRemovals(folder, ['1.35', '1.36'])).toEqual([]);
});

it('reports an unreadable or partially read folder instead of passing the check', () => {
  const error = { kind: 'configuration', message: 'the folder cannot be read: EACCES', hint: null } as const;
  const read = { kind: 'read', path: '/talos', entries: [], fileErrors: [], given: [] } as const;
  const mistake = { file: 'a.yaml', line: 3, reason: 'no YAML' };
  const reasons = (folder: Parameters<typeof checkFolderForRemovals>[0]) =>
    checkFolderForRemovals(folder, ['1.36', '1.37']).map(({ reason }) => reason.split(': ').slice(1).join(': '));
  expect(reasons({ kind: 'failed', path: '/talos', error })).toEqual([error.message]);
  expect(reasons({ kind: 'untrusted', path: '/talos', command: ['make'] })).toEqual(['its program is not allowed yet']);
  expect(reasons({ ...read, fileErrors: [mistake] })).toEqual(['a.yaml: no YAML']);
  expect(reasons(read)).toEqual([]);
  expect(reasons({ kind: 'none' })).toEqual([]);
});
