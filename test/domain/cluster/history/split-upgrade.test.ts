import { expect, it } from 'vitest';
import { hourMs, minuteMs } from '../../../../source/domain/base/duration.ts';
import { isUpgradeReboot } from '../../../../source/domain/cluster/history/history.ts';
import { inferInstallations, predictNextBoot } from '../../../../source/domain/cluster/history/installations.ts';
import { listAuditedChanges } from '../../../../source/domain/doctor/differences/of-records.ts';
import { draftCommandEntries } from '../../../../source/domain/timeline/change-entries.ts';
import { homelabNodes } from '../../../helpers/cluster.ts';
import { failed, installOnly, pastChanges, succeeded } from '../../../helpers/history.ts';

const node = homelabNodes[1].address;
const install = [minuteMs, node, installOnly, { ...succeeded, fromVersion: 'v1.13.1' }] as const;
const reboot = (minutes: number, end = succeeded, of = node) =>
  [minutes * minuteMs, of, 'reboot --drain', end] as const;

it('takes an installation for no restart', () => {
  expect(pastChanges(install)).toMatchObject([{ restarts: false, waits: false }]);
});

it.each([
  ['up to the first that succeeds', [install, reboot(2, failed), reboot(3), reboot(9)], [2, 3]],
  ['not of another node', [install, reboot(2, succeeded, '10.0.0.9')], []],
  ['not days later', [install, reboot(3000)], []],
  ['not after a rollback', [install, [minuteMs, node, 'rollback', succeeded], reboot(9)], []],
  ['not after a failure', [[0, node, installOnly, failed], reboot(2)], []],
] as const)("counts reboots as the upgrade's: %s", (_, commands, minutes) => {
  expect(
    pastChanges(...commands)
      .filter(isUpgradeReboot)
      .map(({ at }) => at / minuteMs),
  ).toEqual(minutes);
});

it.each([
  [0, 'v1.13.1', 'installed'],
  [3 * minuteMs, 'v1.13.9', undefined],
  [48 * hourMs, 'v1.13.1', 'default unknown'],
])('predicts the next boot with GRUB after a boot at %d into %s', (at, version, state) => {
  const installations = inferInstallations(pastChanges(install), [], { at, version });
  expect(predictNextBoot(version, null, installations)?.state).toBe(state);
});

it('knows the version to go back to', () => {
  const current = { at: 3 * minuteMs, version: 'v1.13.9' };
  expect(inferInstallations(pastChanges(install, reboot(2)), [], current)).toEqual({ other: 'v1.13.1', upgrade: null });
});

it.each([
  [[], 'Talos v1.13.9 installed for the next boot, by you', false],
  [[reboot(2)], 'Talos upgraded to v1.13.9, by you', true],
  [[reboot(2, failed)], 'Talos upgrade to v1.13.9 failed', false],
])('is one change for the timeline and the doctor: %j', (reboots, text, hasUndo) => {
  const changes = pastChanges(install, ...reboots);
  expect(draftCommandEntries(changes, [])).toMatchObject([{ text }]);
  expect(listAuditedChanges(changes).some(({ wayBack }) => wayBack)).toBe(hasUndo);
});
