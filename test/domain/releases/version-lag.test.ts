import { expect, it } from 'vitest';
import { buildReleaseNotice, shouldShowNotice } from '../../../source/domain/releases/notices.ts';
import {
  describeReleaseListDate,
  describeVersionLag,
  getKubernetesVersionLag,
  getTalosVersionLag,
  listClusterVersionLags,
} from '../../../source/domain/releases/version-lag.ts';
import { builtInKubernetesReleases } from '../../../source/domain/talos/kubernetes-releases.ts';
import { extendReleases, type ReleaseTable } from '../../../source/domain/talos/releases.ts';
import { releases } from '../../helpers/releases.ts';

const now = Date.parse('2026-09-01T12:00:00Z');
const table: ReleaseTable = {
  ...releases,
  withdrawn: ['v1.13.1'],
  kubernetes: {
    date: '2026-08-31',
    releases: [
      { minor: '1.33', latest: 'v1.33.13', endOfLife: '2026-06-28' },
      { minor: '1.34', latest: 'v1.34.11', endOfLife: '2026-10-27' },
      { minor: '1.36', latest: 'v1.36.2', endOfLife: null },
    ],
  },
};

it.each([
  ['v1.13.1', 'Talos v1.13.1 was withdrawn and is at least 8 patches behind v1.13.9', true],
  ['v1.13.0', 'Talos v1.13.0 is at least 8 patches behind v1.13.9', true],
  ['v1.13.0-beta.1', 'Talos v1.13.0-beta.1 is at least 9 patches behind v1.13.9', true],
  ['v1.13.8', 'Talos v1.13.8 is at least 1 patch behind v1.13.9', true],
  ['v1.13.9', 'Talos v1.13.9 has no known newer patch', false],
  ['v1.13.20', 'Talos v1.13.20 has no known newer patch', false],
  ['v1.12.11', 'Talos v1.12.11 has no known newer patch; community support has ended for 1.12', true],
  ['v1.2.0', 'Talos v1.2.0 has no known newer patch; community support has ended for 1.2', true],
  ['v1.14.0-rc.1', 'Talos v1.14.0-rc.1 has no known newer patch', false],
])('says how far Talos %s is behind', (version, text, is) => {
  const behind = getTalosVersionLag(version, table, now);
  expect(behind && [describeVersionLag(behind), shouldShowNotice(buildReleaseNotice(behind, []))]).toEqual([text, is]);
});

it('reports an exact patch count only if the release list was fetched recently', () => {
  const listed = { ...table, source: 'factory.lan' };
  const found = [table, listed, { ...listed, date: '2026-08-25' }].flatMap(
    (one) => getTalosVersionLag('v1.13.8', one, now) ?? [],
  );
  expect(found.map((one) => [one.isAtLeast, describeReleaseListDate(one)])).toEqual([
    [true, 'built-in list of 2026-08-31'],
    [false, 'list of 2026-08-31 from factory.lan'],
    [true, 'list of 2026-08-25 from factory.lan'],
  ]);
});

it('does not count a withdrawn release as newer', () => {
  const next = extendReleases(table, [{ minor: '1.14', latest: 'v1.14.0' }]);
  expect(getTalosVersionLag('v1.13.9', next, now)?.isUnsupported).toBe(true);
  expect(getTalosVersionLag('v1.13.8', { ...next, withdrawn: ['v1.13.9', 'v1.14.0'] }, now)).toMatchObject({
    ...{ patches: 0, latest: 'v1.13.8', newest: 'v1.13.8', isUnsupported: false },
  });
});

it.each([
  ['v1.34.1-fat', 10, false],
  ['v1.33.13', 0, true],
  // The default of Talos 1.13 is newer than the list.
  ['v1.36.1', 2, false],
  ['v1.20.0', 0, true],
  ['v1.40.0', 0, false],
])('says how far Kubernetes %s is behind', (version, patches, isUnsupported) => {
  expect(getKubernetesVersionLag(version, table, now)).toMatchObject({ patches, isUnsupported });
});

it('supports a Kubernetes minor up to its last day', () => {
  const on = (day: string) => getKubernetesVersionLag('v1.34.11', table, Date.parse(day))?.isUnsupported;
  expect([on('2026-10-27T23:00:00Z'), on('2026-10-28')]).toEqual([false, true]);
});

it('lists each running version once, and skips unknown versions', () => {
  const running = {
    talos: ['v1.13.10', null, 'v1.13.2', 'v1.13.10', 'dev'],
    kubernetes: ['v1.34.1-slim', 'v1.34.1', null],
  };
  expect(listClusterVersionLags(running, table, now).map(({ version }) => version)).toEqual([
    'v1.13.2',
    'v1.13.10',
    'v1.34.1',
  ]);
});

it('has a built-in patch of the right minor for every Kubernetes minor', () => {
  for (const [index, { minor, latest }] of builtInKubernetesReleases.releases.entries()) {
    expect(minor).toBe(`1.${24 + index}`);
    expect(latest.startsWith(`v${minor}.`)).toBe(true);
  }
});
