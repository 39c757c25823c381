import { compareMinors } from '../../source/domain/talos/minor-versions.ts';
import { builtInReleases, type ReleaseTable, type TalosRelease } from '../../source/domain/talos/releases.ts';

const inAugust: Readonly<Record<string, Partial<TalosRelease>>> = {
  '1.12': { latest: 'v1.12.11', tagged: '2026-08-05', kubernetes: 'v1.35.4' },
  '1.13': { latest: 'v1.13.9', tagged: '2026-08-18', kubernetes: 'v1.36.3' },
  '1.14': { latest: 'v1.14.0-rc.1', tagged: '2026-08-14', kubernetes: 'v1.37.0-rc.0' },
};

/**
 * The release table as of August 2026, when there was only a pre-release of 1.14: a new release in the table of the
 * program changes no test.
 */
export const releases: ReleaseTable = {
  date: '2026-08-31',
  // Most recordings are of the withdrawn v1.13.1.
  withdrawn: [],
  regressions: [],
  // So the Talos defaults are the newest patches of later minors.
  kubernetes: {
    date: '2026-08-31',
    releases: builtInReleases.kubernetes.releases.filter(({ minor }) => minor <= '1.28'),
  },
  releases: builtInReleases.releases
    .filter(({ minor }) => compareMinors(minor, '1.14') <= 0)
    .map((release) => ({ ...release, ...inAugust[release.minor] })),
};
