import { describe, expect, it } from 'vitest';
import { buildUpgradeArgs } from '../../../../source/domain/preflight/planned-commands.ts';
import {
  type CommandTraits,
  getCommandTraits,
  inferInstallStatus,
  isInterruptedInDrain,
} from '../../../../source/domain/run/machine/progress.ts';
import type { InstallStatus, RunAction, TalosctlExit } from '../../../../source/domain/run/types.ts';
import { createUpgradeProgressParser } from '../../../../source/talosctl/parse/upgrade-progress.ts';
import { readRecordings, recordedScenarios, recordedVersions } from '../../../helpers/recordings.ts';
import { exit } from '../run-lab.ts';

const drain = { timeoutSeconds: 300 };
const base = { nodeVersion: 'v1.13.1', talosctlVersion: 'v1.13.3', image: 'i', drain, isLegacyForced: false };
const led = { action: 'upgrade', generation: 'client-driven', isDrained: true };
const byNode = { action: 'upgrade', generation: 'legacy', isDrained: false };

it.each([
  ['talosctl that drains', base, led],
  ['talosctl that drains nothing', { ...base, drain: null }, { ...led, isDrained: false }],
  ['the older way, forced', { ...base, isLegacyForced: true }, byNode],
  ['an older talosctl', { ...base, talosctlVersion: 'v1.12.8' }, byNode],
  ['an older node', { ...base, nodeVersion: 'v1.12.4' }, byNode],
  ['a node that would wipe itself', { ...base, nodeVersion: 'v1.6.4' }, byNode],
])('derives from the arguments how to track an upgrade by %s', (_, input, followed) => {
  expect(getCommandTraits('upgrade', buildUpgradeArgs(input) ?? [])).toEqual(followed);
});

it('tracks a rollback like a reboot', () => {
  const reboot = { action: 'reboot', generation: 'legacy', isDrained: false };
  expect(getCommandTraits('rollback', ['rollback'])).toEqual(reboot);
  expect(getCommandTraits('reboot', ['reboot', '--wait', '--timeout', '30m'])).toEqual(reboot);
});

const upgrade: CommandTraits = { action: 'upgrade', generation: 'client-driven', isDrained: true };
const legacy: CommandTraits = { action: 'upgrade', generation: 'legacy', isDrained: false };
const reboot: CommandTraits = { action: 'reboot', generation: 'legacy', isDrained: false };
const unknown: TalosctlExit = { kind: 'unknown' };

function installedBy(
  command: CommandTraits,
  output: string,
  end: TalosctlExit,
  action: RunAction = 'upgrade',
): InstallStatus {
  const following = createUpgradeProgressParser(command, 0);
  following.push('stderr', output, 1);
  following.end(2);
  return inferInstallStatus(following.progress(), action, end);
}

/** Every recorded upgrade, with what it left on the disk. */
const expected: Readonly<Record<string, InstallStatus>> = {
  'v1.13.3/upgrade-drain-blocked': 'yes',
  'v1.13.3/upgrade-install-fails': 'no',
  'v1.13.3/upgrade-killed-in-drain': 'yes',
  'v1.13.3/upgrade-killed-in-reboot': 'yes',
  'v1.13.3/upgrade-legacy-etcd-refuses': 'no',
  // It could not even connect.
  'v1.13.3/upgrade-legacy-fallback': 'no',
  'v1.13.3/upgrade-never-comes-back': 'yes',
  'v1.13.3/upgrade-no-drain': 'yes',
  'v1.13.3/upgrade-not-ready-after': 'yes',
  'v1.13.3/upgrade-ok': 'yes',
  'v1.13.3/upgrade-pull-fails': 'no',
  'v1.13.3/upgrade-rolled-back': 'yes',
  'v1.14.9/upgrade-drain-blocked': 'yes',
  'v1.14.9/upgrade-install-fails': 'no',
  'v1.14.9/upgrade-ok': 'yes',
  'v1.14.9/upgrade-pull-fails': 'no',
  'v1.14.9/upgrade-rolled-back': 'yes',
  'v1.15.0/upgrade-drain-blocked': 'yes',
  'v1.15.0/upgrade-install-fails': 'no',
  'v1.15.0/upgrade-ok': 'yes',
  'v1.15.0/upgrade-pull-fails': 'no',
  'v1.15.0/upgrade-rolled-back': 'yes',
  'v1.6.4/upgrade-etcd-refuses': 'no',
  'v1.6.4/upgrade-ok': 'yes',
  // Only that the node has taken it on is told.
  'v1.6.4/upgrade-ok --wait=false': 'not known',
  'v1.6.4/upgrade-pull-fails': 'no',
  'v1.6.4/upgrade-rolled-back': 'yes',
  'v1.9.5/upgrade-etcd-refuses': 'no',
  'v1.9.5/upgrade-ok': 'yes',
  'v1.9.5/upgrade-ok --wait=false': 'not known',
  'v1.9.5/upgrade-pull-fails': 'no',
  'v1.9.5/upgrade-rolled-back': 'yes',
};

const recorded = recordedVersions().flatMap((version) =>
  recordedScenarios(version)
    .filter((scenario) => scenario.startsWith('upgrade-'))
    .flatMap((scenario) => readRecordings(version, scenario).map((recording) => ({ version, scenario, recording })))
    .filter(({ recording: { argv } }) => argv[0] === 'upgrade')
    .map(({ version, scenario, recording }) => {
      const suffix = recording.argv.includes('--wait=false') ? ' --wait=false' : '';
      const isDrained = !recording.argv.includes('--drain=false');
      const command = version.startsWith('v1.1') ? { ...upgrade, isDrained } : legacy;
      return { title: `${version}/${scenario}${suffix}`, command, recording };
    }),
);

describe('the install status of a recorded upgrade', () => {
  it('has an expected value for every recording', () => {
    expect(recorded.map(({ title }) => title).toSorted()).toEqual(Object.keys(expected).toSorted());
  });

  it.each(recorded)('is detected for $title', ({ title, command, recording }) => {
    const end = recording.exitCode === null ? unknown : exit(recording.exitCode);
    expect(installedBy(command, recording.stderr, end)).toBe(expected[title]);
  });

  it.each(recorded)('never changes once known, wherever the output of $title is cut off', ({ command, recording }) => {
    const lines = recording.stderr.split('\n');
    const whole = installedBy(command, recording.stderr, unknown);
    let last: InstallStatus = 'not known';
    for (let count = 0; count <= lines.length; count++) {
      const now = installedBy(command, lines.slice(0, count).join('\n'), unknown);
      // What was told once stays told: the end of the output takes nothing back.
      if (last !== 'not known') expect(now).toBe(last);
      last = now;
    }
    expect(last).toBe(whole);
  });
});

it.each([
  ['upgrade-killed-in-drain', true],
  ['upgrade-killed-in-reboot', false],
  ['upgrade-no-drain', false],
  ['upgrade-ok', false],
])(
  'detects whether talosctl 1.13 was killed during the drain, before requesting the reboot: %s',
  (scenario, isLost) => {
    const one = recorded.find(({ title }) => title === `v1.13.3/${scenario}`);
    if (!one) throw new Error(`no recording of ${scenario}`);
    const following = createUpgradeProgressParser(one.command, 0);
    following.push('stderr', one.recording.stderr, 1);
    following.end(2);
    expect(isInterruptedInDrain(following.progress(), unknown)).toBe(isLost);
    expect(isInterruptedInDrain(following.progress(), exit(1))).toBe(false);
  },
);

const pulled = '10.0.0.1: pulled image i\n';
const completed = `${pulled}10.0.0.1: upgrade completed\n`;

describe('the install status of an upgrade', () => {
  it.each([
    ['nothing told, ended by itself', upgrade, '', exit(1), 'no'],
    ['nothing told, nobody knows how it ended', upgrade, '', unknown, 'not known'],
    ['nothing told, and all well', upgrade, '', exit(0), 'not known'],
    ['pulled, then ended', upgrade, pulled, exit(1), 'not known'],
    ['installed, then gone', upgrade, completed, unknown, 'yes'],
    ['drained, in words for the installation that are not known', upgrade, 'm1: cordoning node\n', exit(1), 'yes'],
    ['nothing told by the node', legacy, '', exit(1), 'not known'],
  ] satisfies readonly (readonly [string, CommandTraits, string, TalosctlExit, InstallStatus])[])(
    '%s',
    (_, command, output, end, installed) => {
      expect(installedBy(command, output, end)).toBe(installed);
    },
  );

  it('is "no" if the node aborted before installing', () => {
    const output = [
      '"10.0.0.1": actor ID: 1',
      '"10.0.0.1": phase: drain action: START',
      '"10.0.0.1": phase: cleanup action: START',
      '"10.0.0.1": sequence: upgrade action: NOOP error: [code: task 1/1: failed to unmount message: INTERNAL]',
    ].join('\n');
    expect(installedBy(legacy, `${output}\n`, exit(1))).toBe('no');
  });
});

describe('the install status of other actions', () => {
  const refused = 'rpc error: code = PermissionDenied desc = not authorized\n';

  it.each(['reboot', 'rollback', 'shutdown', 'reset'] as const)(
    'is "no" if the %s was refused, and otherwise unknown',
    (action) => {
      expect(installedBy(reboot, '', exit(0), action)).toBe('not known');
      expect(installedBy(reboot, refused, exit(1), action)).toBe('no');
      expect(installedBy(reboot, '', unknown, action)).toBe('not known');
    },
  );
});
