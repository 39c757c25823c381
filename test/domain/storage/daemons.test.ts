import { expect, it } from 'vitest';
import { isStorageDaemon } from '../../../source/domain/storage/daemons.ts';

it.each([
  [{ 'longhorn.io/component': 'instance-manager' }, true],
  [{ app: 'rook-ceph-osd' }, true],
  [{ app: 'rook-ceph-mon' }, true],
  [{ app: 'instance-manager' }, false],
  [{}, false],
])('tells by the labels %j whether a pod is a storage daemon', (labels, expected) => {
  expect(isStorageDaemon(labels)).toBe(expected);
});
