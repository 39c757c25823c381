import { describe, expect, it } from 'vitest';
import {
  extractFolderUsage,
  type FileEntry,
  findMountForPath,
  isWithinUsageDepth,
  joinFolderPath,
  mayHoldSecrets,
  resolveTypedPath,
  sortFileEntries,
  splitParentPath,
} from '../../../source/domain/tabs/files.ts';
import type { Mount } from '../../../source/domain/talos/file-systems.ts';

describe('a path', () => {
  it.each([
    ['/var', '/etc/hosts', '/etc/hosts'],
    ['/var', 'log', '/var/log'],
    ['/var/log', '../lib/./cni//', '/var/lib/cni'],
    ['/', '../../..', '/'],
    ['/var', '', '/var'],
  ])('typed in %s as %j resolves to %s', (folder, typed, path) => {
    expect(resolveTypedPath(folder, typed)).toBe(path);
  });

  it('has a parent folder unless it is the root', () => {
    expect(splitParentPath('/var/log')).toEqual({ folder: '/var', name: 'log' });
    expect(splitParentPath('/var')).toEqual({ folder: '/', name: 'var' });
    expect(splitParentPath('/')).toBeNull();
    expect([joinFolderPath('/', 'var'), joinFolderPath('/var', 'log')]).toEqual(['/var', '/var/log']);
  });

  it('belongs to the longest matching mount point', () => {
    const mount = (place: string, device = 'a'): Mount => ({
      device,
      place,
      totalBytes: 1,
      availableBytes: 1,
      usedPercent: 0,
    });
    const mounts = [mount('/'), mount('/var'), mount('/var', 'above'), mount('/var/lib/kubelet')];
    expect(findMountForPath('/var/lib/kubelet/pods', mounts)?.place).toBe('/var/lib/kubelet');
    expect(findMountForPath('/var/log', mounts)?.device).toBe('above');
    expect(findMountForPath('/variable', mounts)?.place).toBe('/');
    expect(findMountForPath('/var', [])).toBeNull();
  });
});

describe('the disk usage of a folder', () => {
  const usage = {
    folders: [
      { name: 'lib/containerd/blobs', bytes: 5 },
      { name: 'lib/containerd', bytes: 6 },
      { name: 'lib', bytes: 7 },
      { name: 'lib2', bytes: 8 },
      { name: '.', bytes: 20 },
    ],
    mayBeIncomplete: false,
  };

  it('includes the sizes of its subfolders', () => {
    expect(extractFolderUsage(usage, '/var', '/var')).toEqual({
      totalBytes: 20,
      folders: new Map([
        ['lib', 7],
        ['lib2', 8],
      ]),
    });
    expect(extractFolderUsage(usage, '/var', '/var/lib')).toEqual({
      totalBytes: 7,
      folders: new Map([['containerd', 6]]),
    });
    expect(extractFolderUsage(usage, '/var', '/var/gone')).toEqual({ totalBytes: null, folders: new Map() });
    expect(extractFolderUsage(usage, '/', '/lib').totalBytes).toBe(7);
  });

  it('covers subfolders only down to the requested depth', () => {
    expect(isWithinUsageDepth('/var', '/var')).toBe(true);
    expect(isWithinUsageDepth('/var', '/var/a/b/c')).toBe(true);
    expect(isWithinUsageDepth('/var', '/var/a/b/c/d')).toBe(false);
    expect(isWithinUsageDepth('/', '/var/a/b')).toBe(true);
    expect(isWithinUsageDepth('/var', '/variable')).toBe(false);
  });
});

it('sorts entries by name, size or time, with unknown values last', () => {
  const entry = (name: string, bytes: number | null, modifiedAt: number | null) => ({
    entry: { name, modifiedAt } as FileEntry,
    bytes,
  });
  const all = [entry('b', null, 3), entry('a', 5, null), entry('c', 9, 1), entry('B', 9, 2)];
  const names = (sort: 'name' | 'size' | 'time') =>
    sortFileEntries(all, sort)
      .map((one) => one.entry.name)
      .join('');
  expect([names('name'), names('size'), names('time')]).toEqual(['Babc', 'Bcab', 'bBca']);
});

describe('mayHoldSecrets', () => {
  it.each([
    '/system/state/config.yaml',
    '/system/state/node-identity.yaml',
    '/system/secrets/kubelet/kubelet.key',
    '/etc/kubernetes/kubeconfig-kubelet',
    '/var/lib/kubelet/pki/kubelet-client-current.pem',
    '/var/lib/kubelet/pods/1/volumes/kubernetes.io~secret/db/value',
    '/var/lib/kubelet/pods/1/volumes/kubernetes.io~projected/kube-api-access/token',
    '/var/lib/etcd/member/snap/db',
    '/proc/1/environ',
    '/var/mnt/data/id_ed25519',
    '/var/mnt/data/Admin-KubeConfig',
    '/var/mnt/data/.env',
  ])('is true for %s', (path) => expect(mayHoldSecrets(path)).toBe(true));

  it.each(['/etc/hosts', '/etc/os-release', '/var/log/pods/default_web/web/0.log', '/proc/loadavg', '/usr/bin/keys'])(
    'is false for %s',
    (path) => expect(mayHoldSecrets(path)).toBe(false),
  );
});
