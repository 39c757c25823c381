import { describe, expect, it } from 'vitest';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import {
  findRebootBlocker,
  hasInstalled,
  isBeforeReboot,
  joinProgress,
  resolveInstallStatus,
  shouldDrainForRepair,
  withRebootAhead,
} from '../../../../source/domain/run/machine/installation.ts';
import { getCommandTraits, inferInstallStatus, interpretExit } from '../../../../source/domain/run/machine/progress.ts';
import { advanceRun, replayRunEvent } from '../../../../source/domain/run/machine/state-machine.ts';
import { getCurrentStep } from '../../../../source/domain/run/machine/transitions.ts';
import { describeStepCondition } from '../../../../source/domain/run/overview/condition-text.ts';
import type { InstallStatus, NodeObservation, RunPlanNode } from '../../../../source/domain/run/types.ts';
import { createUpgradeProgressParser } from '../../../../source/talosctl/parse/upgrade-progress.ts';
import { getFirstStep } from '../overview-lab.ts';
import {
  before,
  exit,
  newVersion,
  nodesOfLab,
  oldVersion,
  rolledBack,
  runPlan,
  unchanged,
  working,
} from '../run-lab.ts';

describe('a talosctl that is cut off', () => {
  // As talosctl 1.13.3 printed them for a real machine.
  const begun =
    '10.77.0.14: pulled image 10.77.0.1:5000/metal-installer/3765@sha256:59c0\n10.77.0.14: 2026/12/29 01:38:14 running Talos installer v1.13.4\n';
  const signal = 'Signal received, aborting, press Ctrl+C once again to abort immediately...\n';
  const rpcError = 'error during upgrade: error from node 10.77.0.14: rpc error: code =';
  function parse(text: string) {
    const parser = createUpgradeProgressParser(getCommandTraits('upgrade', ['--drain=false']), 0);
    parser.push('stderr', begun + text, 1);
    return parser.progress();
  }

  it.each([
    ['a signal', 'not known', `${signal}${rpcError} Canceled desc = context canceled`],
    ['a lost connection', 'not known', `${rpcError} Unavailable desc = error reading from server: EOF`],
    ['a missing role', 'no', `${rpcError} PermissionDenied desc = not authorized`],
    ["the installer's failure", 'no', 'error during upgrade: node 10.77.0.14: upgrade failed with exit code 1'],
  ])('by %s has installed: %s', (_, status, text) => {
    expect(inferInstallStatus(parse(`${text}\n`), 'upgrade', exit(1))).toBe(status);
  });

  it('by our kill leaves the result open only if it may have requested the reboot', () => {
    const killed = { ...exit(137), isStopped: true };
    const open = { kind: 'unknown', isStopped: true };
    expect(interpretExit(parse(''), killed)).toEqual(killed);
    expect(interpretExit(parse('10.77.0.14: upgrade completed\n'), killed)).toEqual(open);
    for (const action of ['upgrade', 'reboot', 'shutdown', 'apply'] as const) {
      const drivenByNode = createUpgradeProgressParser(getCommandTraits(action, []), 0).progress();
      expect(interpretExit(drivenByNode, killed)).toEqual(open);
    }
  });

  it('has not succeeded, although it exits with 0', () => {
    expect(interpretExit(parse(signal), exit(0))).toEqual({ kind: 'unknown' });
    expect(interpretExit(parse(signal), exit(1))).toEqual(exit(1));
    expect(interpretExit(parse(''), exit(0))).toEqual(exit(0));
  });
});

describe('what is installed', () => {
  it.each<[InstallStatus, Partial<NodeObservation>, InstallStatus]>([
    ['not known', { defaultVersion: newVersion }, 'yes'],
    ['not known', { defaultVersion: `Talos-${newVersion}~1.efi` }, 'yes'],
    ['no', { defaultVersion: newVersion }, 'yes'],
    ['no', { defaultVersion: 'v1.13.9' }, 'not known'],
    ['not known', { defaultVersion: oldVersion, isInstalling: false }, 'no'],
    ['not known', { defaultVersion: oldVersion }, 'not known'],
    ['not known', { isInstalling: false }, 'not known'],
    ['no', {}, 'no'],
    ['yes', { defaultVersion: oldVersion, isInstalling: false }, 'yes'],
  ])('talosctl says %s, the node says %o: %s', (reported, seen, status) => {
    expect(resolveInstallStatus(reported, newVersion, before, { ...unchanged, ...seen })).toBe(status);
  });

  it.each(['no', 'not known'] as const)('stays "%s" if the default is from before the step', (reported) => {
    const old = { defaultVersion: newVersion };
    expect(resolveInstallStatus(reported, newVersion, { ...before, ...old }, { ...unchanged, ...old })).toBe(reported);
  });
});

const interrupted = (seen: Partial<NodeObservation>, planned: Partial<RunPlanNode> = {}) =>
  working(
    (run) => {
      run.end(exit(1), 'not known');
      run.see({ ...unchanged, ...seen });
      run.timeIsUp();
    },
    runPlan({ nodes: nodesOfLab.map((node) => ({ ...node, ...planned })) }),
  );

describe('the repair of an interrupted installation', () => {
  it.each([
    ['still runs', { isInstalling: true, defaultVersion: newVersion }, ['watch', 'abort']],
    ['has finished', { isInstalling: false, defaultVersion: newVersion }, ['watch', 'reboot', 'skip', 'abort']],
    ['has failed', { isInstalling: false, defaultVersion: oldVersion }, ['retry', 'skip', 'abort']],
    ['has left no trace that can be read', { isInstalling: false }, ['watch', 'reboot', 'skip', 'abort']],
  ])('if the installer %s', (_, seen, choices) => {
    expect(listAvailableChoices(interrupted(seen).state())).toEqual(choices);
  });

  it('is never a retry, except in the replay of an older journal', () => {
    const state = interrupted({}).state();
    const retry = { type: 'chosen', choice: 'retry', address: '10.0.0.3' } as const;
    expect(advanceRun(state, retry).state).toBe(state);
    expect(replayRunEvent(state, retry).state).toMatchObject({ phase: 'checking', action: 'upgrade' });
  });

  it('is a retry before Talos 1.13, which would have rebooted by itself', () => {
    expect(listAvailableChoices(interrupted({}, { fromVersion: 'v1.12.9' }).state())).toEqual([
      'retry',
      'watch',
      'skip',
      'abort',
    ]);
  });

  it.each([
    [{}, 'was not installed, or did not boot'],
    [{ defaultVersion: newVersion }, 'the new system did not boot'],
  ])('is a retry once a reboot has brought back the old version: %o', (seen, heading) => {
    const run = interrupted(seen);
    run.choose('reboot');
    run.toQuestion();
    run.confirm();
    run.end(exit(0), 'not known');
    run.see(rolledBack);
    expect(listAvailableChoices(run.state())).toEqual(['retry', 'skip', 'abort']);
    expect(describeStepCondition(run.state(), 0).heading).toContain(heading);
  });

  it.each([
    [['--drain-timeout', '300s'], false, true],
    [['--drain-timeout', '300s'], true, false],
    [['--drain-timeout', '300s'], null, false],
    [['--drain=false'], false, false],
  ])('planned with %j, cordoned %s, drains: %s', (flags, cordoned, isDrained) => {
    const command = { program: 'talosctl', command: ['upgrade', ...flags], endpoint: '', node: '' };
    expect(shouldDrainForRepair(getFirstStep(interrupted({ cordoned }, { command }).state()))).toBe(isDrained);
  });
});

describe('an installation apart from its reboot', () => {
  const lost = { kind: 'unknown' } as const;

  it.each([
    [exit(0), 'yes', true],
    [lost, 'yes', true],
    [exit(1), 'yes', false],
    [null, 'yes', false],
    [exit(0), 'not known', false],
  ] as const)('that ends with %j and "%s" may be followed by the reboot: %s', (end, installed, may) => {
    expect(hasInstalled({ end, installed })).toBe(may);
  });

  it.each<[string, NodeObservation, string | null]>([
    ['runs as before', unchanged, null],
    ['is stuck booting', { ...unchanged, stage: 'booting' }, null],
    ['has an unknown stage', { ...unchanged, stage: null }, null],
    ['is going down', { ...unchanged, stage: 'rebooting' }, 'is rebooting'],
    ['has booted since', rolledBack, 'rebooted by somebody else'],
  ])('decides on the reboot of a node that %s', (_, now, blocker) => {
    const turn = getCurrentStep(working().state()) ?? expect.unreachable();
    expect(findRebootBlocker(turn, now)).toEqual(blocker && expect.stringContaining(blocker));
  });

  it('lasts from its start until that of the reboot', () => {
    const step = working().state().step ?? expect.unreachable();
    const install = { end: null, installed: 'not known' } as const;
    const steps = [
      null,
      { ...step, isStarted: false },
      { ...step, install, isStarted: false },
      { ...step, install, isStarted: true },
    ];
    expect(steps.map(isBeforeReboot)).toEqual([false, false, true, false]);
  });

  it('shows the steps of both calls as one list', () => {
    const open = (action: 'upgrade' | 'reboot') =>
      createUpgradeProgressParser(getCommandTraits(action, ['--drain']), 0);
    const parser = open('upgrade');
    parser.push('stderr', '10.0.0.1: pulled image a@sha256:59c0\n10.0.0.1: upgrade completed\n', 5);
    const install = withRebootAhead(parser.progress());
    const list = ({ steps }: typeof install) =>
      steps.slice(0, 3).map(({ name, state, endedAt }) => `${name} ${state} ${endedAt}`);
    expect(list(install)).toEqual(['pull done 5', 'install done 5', 'drain waiting null']);
    expect(list(joinProgress(install, open('reboot').progress()))).toEqual([
      'pull done 5',
      'install done 5',
      'drain running null',
    ]);
    expect(list(joinProgress(undefined, open('reboot').progress()))[1]).toBe('install done null');
  });
});
