import { expect, it } from 'vitest';
import { listBootFailures, listPathsToCheck, type PathContent } from '../../../source/domain/apply/boot-failures.ts';
import { documentsOf } from '../../helpers/configurations.ts';

const plain = 'machine: {}';
const files = (...entries: readonly (readonly [op: string, path: string])[]) =>
  `machine: {files: [${entries.map(([op, path]) => `{op: ${op}, path: ${path}, content: a}`).join(', ')}]}`;
const file = (op: string, path: string) => files([op, path]);

const onNode: Readonly<Record<string, PathContent>> = {
  '/etc/nfsmount.conf': 'file',
  '/var/lib': 'other',
  '/var/unread': { problem: 'timed out' },
};

function check(before: string, after: string) {
  const paths = listPathsToCheck(documentsOf(before), documentsOf(after));
  const contents = new Map(paths.map((path) => [path, onNode[path] ?? 'nothing']));
  return listBootFailures(documentsOf(before), documentsOf(after), contents);
}

it.each([
  '/data/traefik/.keep',
  '/variant/a',
  '/opt/var/a',
  '/etc/cri/conf.d/10-registries.part',
  '/etc/cri/conf.d/20-customization.part.old',
  '/etc/kubernetes/manifests/more/pod.yaml',
])('foresees that Talos will not create %s', (path) => {
  expect(check(plain, file('create', path))).toEqual([
    {
      key: 'boot-failure',
      reason: `would not finish its next boot: Talos creates no file outside /var, such as ${path}`,
      remedy: 'move it to /var',
    },
  ]);
});

it('advises to overwrite only a file that exists', () => {
  expect(check(plain, file('create', '/etc/nfsmount.conf'))[0]?.remedy).toContain('op: overwrite');
});

it.each([
  [file('overwrite', '/etc/multipath.conf'), 'which does not exist'],
  [file('append', '/var/etc/a'), 'which does not exist'],
  [files(['append', '/var/a'], ['create', '/var/a']), 'which does not exist'],
  [file('create', '/var/lib'), 'is not a regular file'],
  [file('replace', '/var/a'), 'does not know "op: replace"'],
  [file('overwrite', '/var/unread'), 'could not be checked: timed out'],
])('blocks %s', (after, reason) => {
  expect(check(plain, after)).toMatchObject([{ reason: expect.stringContaining(reason) }]);
});

it.each([
  ['a new file in /var', plain, file('create', '/var/etc/a')],
  ['a new file at a path that could not be read', plain, file('create', '/var/unread')],
  ['a static pod', plain, file('create', '/etc/kubernetes/manifests/pod.yaml')],
  ["containerd's settings", plain, file('create', '/etc/cri/conf.d/20-customization.part')],
  ['a file that is overwritten', plain, file('overwrite', '/etc/nfsmount.conf')],
  ['appending to a file that an earlier entry creates', plain, files(['create', '/var/a'], ['append', '/var/a'])],
  ['a file that the node already has', file('create', '/data/a'), file('create', '/data/a')],
])('allows %s', (_, before, after) => {
  expect(check(before, after)).toEqual([]);
});
