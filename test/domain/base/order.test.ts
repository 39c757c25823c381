import { describe, expect, it } from 'vitest';
import { compareNames, sortByKey } from '../../../source/domain/base/order.ts';
import { compareVersions } from '../../../source/domain/talos/versions.ts';

const byNumber = (a: number, b: number) => a - b;

describe('sorting', () => {
  const items = [
    { name: 'a', load: 2 },
    { name: 'b', load: null },
    { name: 'c', load: 1 },
    { name: 'd', load: 2 },
    { name: 'e', load: null },
  ];
  const names = (descending: boolean) =>
    sortByKey(items, ({ load }) => load, byNumber, descending).map(({ name }) => name);

  it('is stable and puts unknown values last in both directions', () => {
    expect(names(false)).toEqual(['c', 'a', 'd', 'b', 'e']);
    expect(names(true)).toEqual(['a', 'd', 'c', 'b', 'e']);
  });

  it('orders names naturally, so worker-9 comes before worker-10', () => {
    expect(['worker-10', 'worker-9', 'control-1'].sort(compareNames)).toEqual(['control-1', 'worker-9', 'worker-10']);
  });

  it('orders versions by semver, with non-versions last', () => {
    const versions = ['latest', 'v1.13.10', 'v1.13.9', 'v1.14.0-rc.1', 'v1.14.0', 'abc', 'v1.9.6'];
    expect(versions.sort(compareVersions)).toEqual([
      'v1.9.6',
      'v1.13.9',
      'v1.13.10',
      'v1.14.0-rc.1',
      'v1.14.0',
      'abc',
      'latest',
    ]);
  });
});
