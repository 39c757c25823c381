import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  compareMinors,
  getMinorDistance,
  getMinorVersion,
  isStableVersion,
} from '../../../source/domain/talos/minor-versions.ts';
import {
  builtInReleases,
  describeReleaseTableAge,
  extendReleases,
  findLatestKubernetesPatch,
  findLatestStablePatch,
  findRelease,
} from '../../../source/domain/talos/releases.ts';
import { releases } from '../../helpers/releases.ts';

describe('the release table', () => {
  it('has every minor once, without gaps, the oldest first', () => {
    const minors = builtInReleases.releases.map(({ minor }) => minor);
    const distances = minors.slice(1).map((minor, index) => getMinorDistance(minors[index] ?? '', minor));
    expect(minors[0]).toBe('1.5');
    expect(new Set(distances)).toEqual(new Set([1]));
  });

  it.each(['README.md', 'docs/install.md'])('ends with the newest minor that %s names', (file) => {
    const text = readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');
    expect(/ 1\.6 to (1\.\d+)/.exec(text)?.[1]).toBe(builtInReleases.releases.at(-1)?.minor);
  });

  it.each(builtInReleases.releases)('has consistent versions and dates for $minor', (release) => {
    const { minor, latest, tagged, kubernetes, kubernetesRange, oldestSource } = release;
    expect(getMinorVersion(latest)).toBe(minor);
    if (tagged !== null) expect(tagged).toMatch(/^\d{4}-\d{2}-\d{2}$/);
    expect((tagged ?? '') <= builtInReleases.date).toBe(true);
    if (minor === '1.5') return;
    // By default the newest Kubernetes that it works with; six minors in all.
    expect(getMinorVersion(kubernetes ?? '')).toBe(kubernetesRange?.newest);
    expect(getMinorDistance(kubernetesRange?.oldest ?? '', kubernetesRange?.newest ?? '')).toBe(5);
    expect(compareMinors(oldestSource ?? '', minor)).toBe(-1);
  });

  it('has a stable patch of every minor but the newest', () => {
    expect(builtInReleases.releases.slice(0, -1).filter(({ latest }) => !isStableVersion(latest))).toEqual([]);
  });

  it('returns no stable patch for a minor that has only a pre-release', () => {
    expect(releases.releases.filter(({ latest }) => !isStableVersion(latest)).map(({ minor }) => minor)).toEqual([
      '1.14',
    ]);
    expect(findLatestStablePatch(releases, '1.14')).toBeNull();
    expect(findLatestStablePatch(releases, '1.13')).toBe('v1.13.9');
    expect(findLatestStablePatch(releases, '1.15')).toBeNull();
  });

  it('records a new etcd minor in Talos 1.11 and 1.14', () => {
    const etcd = releases.releases.map((release) => `${release.minor}: ${release.etcd ?? '?'}`);
    expect(etcd.slice(5)).toEqual(['1.10: 3.5', '1.11: 3.6', '1.12: 3.6', '1.13: 3.6', '1.14: 3.7']);
  });

  it.each([
    ['v1.13.1', '1.13'],
    ['1.13', '1.13'],
    ['v1.14.0-rc.0', '1.14'],
    ['v1.15.0', undefined],
    ['latest', undefined],
  ])('maps version %s to release %s', (asked, minor) => {
    expect(findRelease(releases, asked)?.minor).toBe(minor);
  });

  it.each([
    ['1.28', 'v1.28.15'],
    ['1.30', 'v1.30.5'],
    ['1.36', 'v1.36.3'],
    ['1.37', null],
    ['1.23', null],
  ])('resolves Kubernetes %s to the latest patch %s', (minor, patch) => {
    expect(findLatestKubernetesPatch(releases, minor)).toBe(patch);
  });
});

describe('a release entry in config.json', () => {
  it("adds a newer patch, and keeps the minor's other fields except the tag date", () => {
    const extended = extendReleases(releases, [{ minor: '1.13', latest: 'v1.13.11' }]);
    expect(findRelease(extended, '1.13')).toEqual({
      ...findRelease(releases, '1.13'),
      latest: 'v1.13.11',
      tagged: null,
    });
    expect(extended.releases).toHaveLength(releases.releases.length);
    expect(extended.date).toBe(releases.date);
  });

  it('adds a new minor in sorted order', () => {
    const kubernetesRange = { oldest: '1.33', newest: '1.38' };
    const extended = extendReleases(releases, [
      { minor: '1.16', latest: 'v1.16.0', etcd: '3.7' },
      { minor: '1.15', latest: 'v1.15.2', kubernetesRange, oldestSource: '1.13', tagged: '2027-01-05' },
    ]);
    expect(extended.releases.slice(-2)).toEqual([
      {
        minor: '1.15',
        latest: 'v1.15.2',
        tagged: '2027-01-05',
        etcd: null,
        kubernetes: null,
        kubernetesRange,
        oldestSource: '1.13',
      },
      {
        minor: '1.16',
        latest: 'v1.16.0',
        tagged: null,
        etcd: '3.7',
        kubernetes: null,
        kubernetesRange: null,
        oldestSource: null,
      },
    ]);
  });

  it('replaces a pre-release with a stable release, and updates the latest Kubernetes patch', () => {
    const extended = extendReleases(releases, [{ minor: '1.14', latest: 'v1.14.2', kubernetes: 'v1.37.1' }]);
    expect(findLatestStablePatch(extended, '1.14')).toBe('v1.14.2');
    expect(findLatestKubernetesPatch(extended, '1.37')).toBe('v1.37.1');
  });

  it('overrides fields of a patch that is already in the table', () => {
    const kubernetesRange = { oldest: '1.33', newest: '1.37' };
    const extended = extendReleases(releases, [{ minor: '1.14', latest: 'v1.14.0-rc.1', kubernetesRange }]);
    expect(findRelease(extended, '1.14')).toEqual({ ...findRelease(releases, '1.14'), kubernetesRange });
  });

  it('is ignored if the built-in table has a newer patch', () => {
    expect(extendReleases(releases, [{ minor: '1.13', latest: 'v1.13.4', kubernetes: null }])).toEqual(releases);
  });
});

it.each([
  ['2026-09-01', 'releases as of 2026-08-31'],
  ['2026-09-30', 'releases as of 2026-08-31'],
  ['2026-11-23', 'releases as of 2026-08-31, 84 days ago: newer patches may be out'],
])('describes the age of the release table on %s', (today, text) => {
  expect(describeReleaseTableAge(releases, Date.parse(today))).toBe(text);
});
