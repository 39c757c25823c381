import { expect, it } from 'vitest';
import { readArguments } from '../../../source/commands/all.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import type { UpgradeArgs } from '../../../source/program/program-options.ts';
import { buildUpgradeChoices } from '../../../source/program/upgrade/choices.ts';
import { makeInput } from '../../helpers/plans.ts';

type Configured = Partial<Parameters<typeof buildUpgradeChoices>[2]>;

function planWith(flags: readonly string[], configured: Configured) {
  const input = makeInput();
  const typed = readArguments(['upgrade', ...flags]).request as UpgradeArgs;
  const choices = buildUpgradeChoices(input.choices.target, typed, { ...input.choices, ...configured }, []);
  return buildUpgradePlan({ ...input, choices });
}

it.each<[string[], Configured, string]>([
  [[], {}, ''],
  [['--reboot-mode', 'powercycle'], {}, 'intel,m1mac,ryzen'],
  [[], { rebootMode: 'powercycle' }, 'intel,m1mac,ryzen'],
  [[], { powercycleNodes: ['intel', '192.168.1.103'] }, 'intel,m1mac'],
  [['--reboot-mode', 'default'], { rebootMode: 'powercycle', powercycleNodes: ['intel'] }, ''],
])('with %j and the settings %j, power-cycles "%s"', (flags, configured, names) => {
  const cycled = planWith(flags, configured).nodes.filter(({ command }) =>
    command?.command.join(' ').endsWith('--reboot-mode powercycle'),
  );
  expect(
    cycled
      .map(({ name }) => name)
      .sort()
      .join(),
  ).toBe(names);
});

it('warns of a name that no node has', () => {
  const statusWith = (name: string) =>
    planWith([], { powercycleNodes: [name] }).checks.find(({ id }) => id === 'boot-loader')?.status;
  expect(['intel', 'intle'].map(statusWith)).toEqual(['passed', 'warning']);
});

it('refuses an unknown mode', () => {
  expect(() => readArguments(['extensions', 'add', 'zfs', '--reboot-mode', 'force'])).toThrow(
    'takes default, powercycle',
  );
});
