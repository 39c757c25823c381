import { expect, it } from 'vitest';
import { findNoSpaceStep } from '../../../source/domain/doctor/etcd/etcd-space.ts';
import { etcdStatusOf } from '../../helpers/nodes.ts';

const megabyte = 1024 ** 2;

it.each([
  ['far below the quota', 59, 2048 * megabyte, 'disarm'],
  ['at the quota', 2048, 2048 * megabyte, 'defragment'],
  ['small, but its quota is unknown', 59, null, 'defragment'],
])('if a database with free pages is %s (%i MiB of %s), the next step is to %s', (_case, size, quotaBytes, step) => {
  const status = { ...etcdStatusOf('ryzen'), dbBytes: size * megabyte, inUseBytes: 21 * megabyte };
  expect(findNoSpaceStep(status, quotaBytes)).toBe(step);
});
