import { describe, expect, it } from 'vitest';
import { extendReleases } from '../../../source/domain/talos/releases.ts';
import { chooseDefaultTarget, suggestTargets } from '../../../source/domain/upgrade/targets.ts';
import { releases } from '../../helpers/releases.ts';

const offered = (versions: readonly (string | null)[], table = releases) =>
  suggestTargets(versions, table).map(({ version, steps, note }) => `${version}, ${steps}, ${note}`);

describe('the default upgrade target', () => {
  it.each([
    [['v1.13.1'], { version: 'v1.13.9', isNewer: true }],
    [['v1.11.6', 'v1.13.9'], { version: 'v1.13.9', isNewer: true }],
    [['v1.13.9', null], { version: 'v1.13.9', isNewer: false }],
    [['v1.13.12', 'v1.13.9'], { version: 'v1.13.12', isNewer: true }],
    [[null], null],
  ])('for %j is %j', (versions, expected) => {
    expect(chooseDefaultTarget(versions, releases)).toEqual(expected);
  });
});

describe('the suggested upgrade targets', () => {
  it.each([
    [['v1.6.4'], ['v1.6.8, 1, latest patch of 1.6', 'v1.7.7, 2, next minor', 'v1.13.9, 8, latest stable release']],
    [['v1.11.6'], ['v1.12.11, 1, next minor', 'v1.13.9, 2, latest stable release']],
    [['v1.12.3'], ['v1.12.11, 1, latest patch of 1.12', 'v1.13.9, 2, next minor']],
    [['v1.13.1'], ['v1.13.9, 1, latest patch of 1.13']],
    [['v1.13.9'], []],
    [['v1.13.12'], []],
    [['v1.14.0-rc.0'], []],
    [['v1.13.9', null, 'v1.13.3'], ['v1.13.9, 1, finish it: 1 node left']],
    [
      ['v1.13.5', 'v1.13.3', 'v1.13.3'],
      ['v1.13.5, 1, finish it: 2 nodes left', 'v1.13.9, 1, latest patch of 1.13'],
    ],
    [[null], []],
    [[], []],
  ])('for %j are %j', (versions, expected) => {
    expect(offered(versions)).toEqual(expected);
  });

  it('include releases added to the built-in table', () => {
    const table = extendReleases(releases, [
      { minor: '1.13', latest: 'v1.13.10' },
      { minor: '1.14', latest: 'v1.14.1' },
    ]);
    expect(offered(['v1.13.9'], table)).toEqual(['v1.13.10, 1, latest patch of 1.13', 'v1.14.1, 2, next minor']);
  });

  it('exclude versions without a known upgrade path', () => {
    const table = extendReleases(releases, [{ minor: '1.15', latest: 'v1.15.0' }]);
    expect(offered(['v1.13.1'], table)).toEqual(['v1.13.9, 1, latest patch of 1.13']);
  });
});
