import { describe, expect, it } from 'vitest';
import { findPermissionBlocker, type GuardedCommand } from '../../../source/domain/talos/roles.ts';

const all: readonly GuardedCommand[] = [
  'service',
  'etcd defragment',
  'etcd forfeit leadership',
  'etcd disarm',
  'etcd remove member',
  'etcd snapshot',
  'kubeconfig',
  'reboot',
  'shutdown',
  'rollback',
  'reset',
  'support',
  'delete node',
  'cordon',
  'drain',
  'uncordon',
];

const allowed = (roles: readonly string[] | null, readOnly = false) =>
  all.filter((what) => findPermissionBlocker({ readOnly, roles }, what) === null);

describe('role permissions', () => {
  it('allow everything for os:admin, or when the roles are unknown', () => {
    expect(allowed(['os:admin'])).toEqual(all);
    expect(allowed(null)).toEqual(all);
  });

  it('limit os:operator to services, etcd maintenance, reboot, shutdown and support bundles', () => {
    expect(allowed(['os:operator'])).toEqual([
      'service',
      'etcd defragment',
      'etcd disarm',
      'etcd snapshot',
      'reboot',
      'shutdown',
      'support',
    ]);
  });

  it('limit os:reader to support bundles, os:etcd:backup to snapshots, and no role to nothing', () => {
    expect(allowed(['os:reader'])).toEqual(['support']);
    expect(allowed(['os:etcd:backup'])).toEqual(['etcd snapshot']);
    expect(allowed([])).toEqual([]);
    expect(allowed(['os:reader', 'os:operator'])).toContain('reboot');
  });
});

it('read-only mode allows only actions that change nothing', () => {
  expect(allowed(['os:admin'], true)).toEqual(['etcd snapshot', 'kubeconfig', 'support']);
});

it('explains a denial with the missing role or the read-only context', () => {
  const reader = { readOnly: false, roles: ['os:reader'] };
  expect(findPermissionBlocker(reader, 'reboot')).toBe(
    'the talosconfig has os:reader, a reboot needs os:operator or os:admin',
  );
  expect(findPermissionBlocker(reader, 'reset')).toBe('the talosconfig has os:reader, a reset needs os:admin');
  expect(findPermissionBlocker({ readOnly: false, roles: [] }, 'etcd snapshot')).toBe(
    'the talosconfig has no role, an etcd snapshot needs os:etcd:backup, os:operator or os:admin',
  );
  expect(findPermissionBlocker({ readOnly: true, roles: ['os:reader'] }, 'reset')).toBe('this context is read-only');
});
