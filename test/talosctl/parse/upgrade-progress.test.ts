import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type CommandTraits,
  getCommandTraits,
  inferInstallStatus,
  type ProgressState,
  type ReportedProgress,
} from '../../../source/domain/run/machine/progress.ts';
import { createUpgradeProgressParser } from '../../../source/talosctl/parse/upgrade-progress.ts';
import { cases } from '../../helpers/property-seed.ts';
import { type Recording, readRecordings, recordedScenarios, recordedVersions } from '../../helpers/recordings.ts';

const node = '192.168.1.103';
const upgrade: CommandTraits = { action: 'upgrade', generation: 'client-driven', isDrained: true };
const legacy: CommandTraits = { action: 'upgrade', generation: 'legacy', isDrained: false };

/** What is told when these pieces come one a second, and talosctl goes on. */
function reported(command: CommandTraits, ...pieces: readonly string[]): ReportedProgress {
  const following = createUpgradeProgressParser(command, 0);
  pieces.forEach((piece, index) => {
    following.push('stderr', piece, (index + 1) * 1000);
  });
  return following.progress();
}

const lines = (...all: readonly string[]) => all.map((line) => `${line}\n`);
const statesOf = ({ steps }: ReportedProgress) => steps.map(({ name, state }) => `${name} ${state}`).join(', ');
const stepOf = ({ steps }: ReportedProgress, name: string) => steps.find((step) => step.name === name);

function commandOf(version: string, { argv }: Recording): CommandTraits {
  const [action] = argv;
  if (action === 'shutdown' || action === 'reset') return getCommandTraits(action, argv);
  const isUpgrade = argv[0] === 'upgrade';
  const isClientDriven = Number(version.split('.')[1]) >= 13;
  return {
    action: isUpgrade ? 'upgrade' : 'reboot',
    generation: isClientDriven ? 'client-driven' : 'legacy',
    isDrained: isClientDriven && (isUpgrade ? !argv.includes('--drain=false') : argv.includes('--drain')),
  };
}

const followed = ['upgrade', 'reboot', 'shutdown', 'reset', 'rollback'];
const all = recordedVersions().flatMap((version) =>
  recordedScenarios(version)
    .filter((scenario) => /^(upgrade|power|role-reader)/.test(scenario))
    .flatMap((scenario) => readRecordings(version, scenario).map((recording) => ({ version, scenario, recording })))
    .filter(({ recording: { argv } }) => followed.includes(argv[0] ?? '')),
);

/** The whole recording, and then the end of talosctl. */
function toldBy(version: string, scenario: string, flag: string): ReportedProgress {
  const found = all.find(
    (one) => one.version === version && one.scenario === scenario && one.recording.argv.join(' ').includes(flag),
  );
  if (!found) throw new Error(`no ${flag} in ${version}/${scenario}`);
  const following = createUpgradeProgressParser(commandOf(version, found.recording), 0);
  following.push('stderr', found.recording.stderr, 1000);
  following.push('stdout', found.recording.stdout, 1000);
  following.end(2000);
  return following.progress();
}

const back = 'reboot done, down done, boot done, services done';
const ahead = 'reboot waiting, down waiting, boot waiting, services waiting';
const installed = 'pull done, install done, drain done';

describe.each([
  ['v1.13.3', 'upgrade-ok', 'upgrade', `${installed}, ${back}, uncordon done`],
  ['v1.13.3', 'upgrade-rolled-back', 'upgrade', `${installed}, ${back}, uncordon done`],
  ['v1.13.3', 'upgrade-no-drain', 'upgrade', `pull done, install done, ${back}`],
  ['v1.13.3', 'upgrade-no-drain', 'reboot -n 192.168.1.103 --drain', `drain done, ${back}, uncordon done`],
  ['v1.13.3', 'upgrade-no-drain', 'reboot -n 192.168.1.103 --progress', back],
  ['v1.6.4', 'upgrade-ok', '--preserve', `pull done, drain done, stop done, install done, ${back}`],
  ['v1.9.5', 'upgrade-ok', '--preserve', `pull done, drain done, stop done, install done, ${back}`],
  ['v1.6.4', 'upgrade-rolled-back', 'upgrade', `pull done, drain done, stop done, install done, ${back}`],
  ['v1.9.5', 'upgrade-rolled-back', 'upgrade', `pull done, drain done, stop done, install done, ${back}`],
  ['v1.6.4', 'power', 'reboot', back],
  ['v1.9.5', 'power', 'reboot', back],
] as const)('%s, %s, %s', (version, scenario, flag, states) => {
  it('reports every step as completed, without problems', () => {
    const progress = toldBy(version, scenario, flag);
    expect(statesOf(progress)).toBe(states);
    expect(progress).toMatchObject({ problems: [], evictions: [], isPostCheckPassed: true });
  });
});

describe('commands that leave the node down', () => {
  it.each(['v1.6.4', 'v1.9.5'])(
    'a reset with %s completes, although talosctl keeps waiting until it is stopped',
    (version) => {
      const progress = toldBy(version, 'power', 'reset');
      expect(statesOf(progress)).toBe('drain done, leave done, stop done, wipe done, down not seen');
      expect(progress).toMatchObject({
        isSequenceDone: true,
        isPostCheckPassed: false,
        problems: [{ kind: 'aborted', isRefusal: false }],
      });
    },
  );

  it('a shutdown with v1.13.3 completes, and talosctl exits by itself', () => {
    const progress = toldBy('v1.13.3', 'power', 'shutdown');
    expect(statesOf(progress)).toBe('drain done, stop done, down not seen');
    expect(progress).toMatchObject({ isSequenceDone: true, isPostCheckPassed: false, problems: [] });
  });

  it('a reset with v1.13.3 that hits an unknown CA is a connection problem, not a refusal', () => {
    const progress = toldBy('v1.13.3', 'power', 'reset');
    expect(progress).toMatchObject({
      isSequenceDone: false,
      problems: [{ kind: 'connection', isRefusal: false }],
    });
    expect(statesOf(progress)).not.toContain('done');
  });

  it.each(['v1.6.4', 'v1.9.5', 'v1.13.3'])(
    'a chunked recording of %s is not reported as done before its completion line',
    (version) => {
      for (const { recording } of all.filter((one) => one.version === version && one.scenario === 'power')) {
        if (!['reset', 'shutdown'].includes(recording.argv[0] ?? '')) continue;
        const following = createUpgradeProgressParser(commandOf(version, recording), 0);
        const met = recording.stderr.indexOf('events check condition met\n');
        for (let at = 0; at < recording.stderr.length; at += 7) {
          following.push('stderr', recording.stderr.slice(at, at + 7), at);
          const isSaid = met >= 0 && at + 7 >= met + 'events check condition met\n'.length;
          expect(following.progress().isSequenceDone, `${at}`).toBe(isSaid);
        }
      }
    },
  );
});

describe.each([
  ...(['v1.13.3', 'v1.14.9', 'v1.15.0'] as const).map(
    (version) =>
      [
        version,
        'upgrade-install-fails',
        `pull done, install failed, drain waiting, ${ahead}, uncordon waiting`,
        [
          {
            kind: 'install',
            message: 'failed to install to /dev/vda: no space left on device',
            isRefusal: false,
          },
        ],
      ] as const,
  ),
  [
    'v1.13.3',
    'upgrade-drain-blocked',
    `pull done, install done, drain failed, ${ahead}, uncordon waiting`,
    [{ kind: 'drain', isRefusal: false }],
  ],
  [
    'v1.13.3',
    'upgrade-killed-in-drain',
    `pull done, install done, drain not seen, ${ahead}, uncordon waiting`,
    [{ kind: 'aborted', isRefusal: false }],
  ],
  [
    'v1.13.3',
    'upgrade-killed-in-reboot',
    `${installed}, reboot done, down not seen, boot waiting, services waiting, uncordon waiting`,
    [{ kind: 'aborted', isRefusal: false }],
  ],
  [
    'v1.13.3',
    'upgrade-never-comes-back',
    `${installed}, reboot done, down not seen, boot waiting, services waiting, uncordon not seen`,
    [{ kind: 'given up', isRefusal: false }],
  ],
  [
    'v1.13.3',
    'upgrade-not-ready-after',
    `${installed}, reboot done, down done, boot done, services not seen, uncordon not seen`,
    [{ kind: 'given up', isRefusal: false }],
  ],
  ...(['v1.13.3', 'v1.14.9', 'v1.15.0'] as const).map(
    (version) =>
      [
        version,
        'upgrade-pull-fails',
        `pull failed, install waiting, drain waiting, ${ahead}, uncordon waiting`,
        [
          {
            kind: 'image',
            message: expect.stringMatching(/^cannot pull factory\S+:v9.9.9: not found$/),
            isRefusal: true,
          },
        ],
      ] as const,
  ),
  [
    'v1.13.3',
    'upgrade-legacy-fallback',
    `pull not seen, install waiting, drain waiting, ${ahead}, uncordon waiting`,
    [
      {
        kind: 'connection',
        message: 'x509: certificate signed by unknown authority',
        isRefusal: false,
      },
    ],
  ],
  ...(['v1.6.4', 'v1.9.5'] as const).map(
    (version) =>
      [
        version,
        'upgrade-pull-fails',
        `pull failed, drain waiting, stop waiting, install waiting, ${ahead}`,
        [
          {
            kind: 'image',
            message: 'cannot pull ghcr.io/siderolabs/installer:v9.9.9: not found',
            isRefusal: true,
          },
        ],
      ] as const,
  ),
  ...(
    [
      ['v1.6.4', 'upgrade-etcd-refuses'],
      ['v1.9.5', 'upgrade-etcd-refuses'],
      ['v1.13.3', 'upgrade-legacy-etcd-refuses'],
    ] as const
  ).map(
    ([version, scenario]) =>
      [
        version,
        scenario,
        `pull not seen, drain waiting, stop waiting, install waiting, ${ahead}`,
        [
          {
            kind: 'etcd',
            message: expect.stringMatching(/^etcd member [0-9a-f]+ is not healthy/),
            isRefusal: true,
          },
        ],
      ] as const,
  ),
] as const)('%s, %s', (version, scenario, states, problems) => {
  it('reports the steps reached and the cause of the failure', () => {
    const progress = toldBy(version, scenario, 'upgrade');
    expect(statesOf(progress)).toBe(states);
    expect(progress.problems).toMatchObject(problems);
    expect(progress.isPostCheckPassed).toBe(false);
  });
});

describe('a drain that does not end', () => {
  it('is reported as a timeout, with its pod and without the rate limiter', () => {
    expect(toldBy('v1.13.3', 'upgrade-drain-blocked', 'upgrade').problems).toMatchObject([
      { message: 'the drain timed out waiting for default/web-6d4cf56db6-00002' },
    ]);
  });

  it.each([
    ['upgrade-drain-blocked', /would exceed context deadline$/],
    ['upgrade-killed-in-drain', null],
  ])('names the pod in %s', (scenario, reason) => {
    expect(toldBy('v1.13.3', scenario, 'upgrade').evictions).toEqual([
      {
        namespace: 'default',
        name: 'web-6d4cf56db6-00002',
        since: 1000,
        reason: reason && expect.stringMatching(reason),
      },
    ]);
  });

  it('lists the remaining pods while it runs, with the time their eviction began', () => {
    const begun = lines(`${node}: pulled image i`, `${node}: upgrade completed`, 'm1: draining node');
    const asked = lines('m1: evicting pod a/one', 'm1: evicting pod b/two', 'm1: evicting pod b/two');
    const refused = 'm1: failed to evict pod b/two: Cannot evict pod: disruption budget\n';
    const progress = reported(upgrade, ...begun, ...asked, 'm1: evicted pod a/one\n', refused);
    expect(progress.evictions).toEqual([
      { namespace: 'b', name: 'two', since: 5000, reason: 'Cannot evict pod: disruption budget' },
    ]);
    expect(stepOf(progress, 'drain')).toMatchObject({ state: 'running', startedAt: 2000 });
  });

  it('may be followed by an uncordon, which does not mark the reboot as done', () => {
    const progress = reported(
      upgrade,
      ...lines(`${node}: pulled image i`, `${node}: upgrade completed`, 'm1: cordoning node'),
      ...lines('m1: uncordoning node', 'm1: node uncordoned', 'error draining node "m1": context deadline exceeded'),
    );
    expect(statesOf(progress)).toBe(`pull done, install done, drain failed, ${ahead}, uncordon done`);
  });
});

describe('the times of the steps', () => {
  it('are those at which their lines were read', () => {
    const progress = reported(
      upgrade,
      ...lines(
        `${node}: pulled image i`,
        `${node}: 2026/11/23 04:34:26 probing bootloader`,
        `${node}: upgrade completed`,
      ),
    );
    expect(progress.steps.slice(0, 3)).toEqual([
      { name: 'pull', state: 'done', text: 'pulled image i', startedAt: 0, endedAt: 1000 },
      { name: 'install', state: 'done', text: 'probing bootloader', startedAt: 1000, endedAt: 3000 },
      { name: 'drain', state: 'running', text: null, startedAt: 3000, endedAt: null },
    ]);
  });
});

describe('parsing node events', () => {
  const down = lines(
    `"${node}": actor ID: 1`,
    `"${node}": phase: drain action: START`,
    `"${node}": phase: cleanup action: START`,
    `"${node}": phase: upgrade action: START`,
    `"${node}": phase: upgrade action: STOP`,
    `"${node}": error: stopAllServices task completed`,
  );
  const away = `"${node}": unavailable, retrying...\n`;

  it('does not start the boot step before the node has gone down', () => {
    const progress = reported(legacy, ...down, `"${node}": phase: reboot action: START\n`);
    expect(stepOf(progress, 'boot')?.state).toBe('waiting');
  });

  it('counts the storeShutdown phase as part of the drain step', () => {
    const first = lines(`"${node}": phase: storeShutdown action: START`, `"${node}": phase: drain action: START`);
    expect(statesOf(reported(getCommandTraits('shutdown', ['shutdown']), ...first))).toBe(
      'drain running, stop waiting, down waiting',
    );
  });

  it('ignores messages that only look like errors', () => {
    const progress = reported(legacy, ...down);
    expect(progress.problems).toEqual([]);
    expect(stepOf(progress, 'down')).toMatchObject({
      state: 'running',
      text: 'stopAllServices task completed',
    });
  });

  it('ignores boot and completion events before the reboot has been requested', () => {
    const again = lines(
      `"${node}": unavailable, retrying...`,
      `"${node}": sequence: boot action: START`,
      `"${node}": stage: BOOTING ready: false unmetCond: []`,
      `"${node}": events check condition met`,
    );
    const progress = reported(legacy, ...down.slice(0, 3), ...again);
    expect(statesOf(progress)).toBe(
      'pull done, drain done, stop running, install waiting, reboot waiting, down waiting, boot waiting, services waiting',
    );
  });

  it('summarizes the unmet conditions of a booting machine', () => {
    const stage = `"${node}": stage: BOOTING ready: false unmetCond: [name:"services"  reason:"etcd not running" name:"nodeReady" reason:"node \\"m1mac\\" is not ready"]\n`;
    expect(stepOf(reported(legacy, ...down, away, stage), 'boot')).toMatchObject({
      state: 'running',
      text: 'BOOTING, waiting for: etcd not running; node "m1mac" is not ready',
    });
  });

  it('fails the current step if a sequence fails', () => {
    const failed = `"${node}": sequence: upgrade action: NOOP error: [code: task 1/1: failed to unmount message: INTERNAL]\n`;
    const progress = reported(legacy, ...down.slice(0, 3), failed);
    expect(stepOf(progress, 'stop')?.state).toBe('failed');
    expect(progress.problems).toMatchObject([{ kind: 'other', message: 'task 1/1: failed to unmount' }]);
  });

  it('detects an installer failure reported after the upgrade phase has ended', () => {
    const ended = `"${node}": phase: upgrade action: STOP\n`;
    const error =
      'sequence failed: error running phase 9 in upgrade sequence: task 1/1: failed, task "upgrade" failed: exit code 1';
    const failed = `"${node}": sequence: upgrade action: NOOP error: [code: ${error} message: FATAL]\n`;
    const progress = reported(legacy, ...down.slice(0, 3), ended, failed);
    expect(stepOf(progress, 'install')?.state).toBe('failed');
    expect(inferInstallStatus(progress, 'upgrade', { kind: 'code', code: 0 })).toBe('no');
    expect(progress.problems).toMatchObject([
      {
        kind: 'install',
        message: 'the installer failed: exit code 1',
        hint: expect.stringContaining('kernel log'),
      },
    ]);
  });

  it.each([
    ['with words behind its exit code', 'upgrade failed with exit code 7 (installation error)'],
    ['without', 'upgrade failed with exit code 1'],
  ])('extracts why the installer failed (%s)', (_, end) => {
    const reason = 'failed to install to /dev/vda: no such device';
    const progress = reported(
      upgrade,
      `${node}: pulled image x\n`,
      // One message of several lines: only the first has the node's name.
      `${node}: 2026/12/19 22:18:24 probing bootloader\n2026/12/19 22:18:25 ${reason}\n`,
      `${node}: Exit code: 7\n${node}: ${end}\nerror during upgrade: node ${node}: ${end}\n`,
    );
    expect(stepOf(progress, 'install')).toMatchObject({ state: 'failed', text: reason });
    expect(progress.problems).toMatchObject([{ kind: 'install', message: reason }]);
  });

  it('marks skipped earlier steps as "not seen"', () => {
    const progress = reported(legacy, ...down.slice(0, 1), ...down.slice(3));
    expect(statesOf(progress)).toMatch(/^pull done, drain not seen, stop not seen, install done, reboot done/);
  });
});

describe('the legacy fallback message for an older node', () => {
  const fallback = 'New upgrade API is not available, falling back to legacy\n';

  it('switches to the node-driven upgrade steps', () => {
    const progress = reported(upgrade, fallback);
    expect(progress.generation).toBe('legacy');
    expect(statesOf(progress)).toMatch(/^pull running, drain waiting, stop waiting, install waiting/);
  });

  it('is ignored once a client-driven install has begun', () => {
    expect(reported(upgrade, `${node}: pulled image i\n`, fallback).generation).toBe('client-driven');
  });
});

describe.each(recordedVersions())('a permission error in %s', (version) => {
  it.each(['upgrade', 'reboot'])('is a refusal: %s', (command) => {
    expect(toldBy(version, 'role-reader', command).problems).toMatchObject([
      { kind: 'permission', hint: expect.stringContaining('os:admin'), isRefusal: true },
    ]);
  });
});

describe('an upgrade with --wait=false', () => {
  it.each(['v1.6.4', 'v1.9.5'])('is acknowledged on standard output, in %s', (version) => {
    const progress = toldBy(version, 'upgrade-ok', '--wait=false');
    expect(statesOf(progress)).toMatch(/^pull done, drain waiting/);
  });
});

describe('installer output', () => {
  it("does not advance the steps, even if it looks like talosctl's own messages", () => {
    const progress = reported(
      upgrade,
      ...lines(
        `${node}: pulled image i`,
        `${node}: node drained`,
        `${node}: evicting pod a/b`,
        `${node}: node uncordoned`,
      ),
    );
    expect(statesOf(progress)).toBe(`pull done, install running, drain waiting, ${ahead}, uncordon waiting`);
    expect(progress.evictions).toEqual([]);
  });
});

describe('control sequences', () => {
  it('are stripped from step texts, pod names and error messages', () => {
    const dirty = '\u001b[31m\u202e\u001b]0;x\u0007';
    const progress = reported(
      upgrade,
      ...lines(`${node}: pulled image i`, `${node}: ${dirty}probing`, `${node}: upgrade completed`),
      ...lines(`m1: evicting pod a/${dirty}b`, `error draining node "m1": ${dirty}no`),
    );
    expect(stepOf(progress, 'install')?.text).toBe('probing');
    expect(progress.evictions).toMatchObject([{ name: 'b' }]);
    expect(progress.problems).toMatchObject([{ message: 'no' }]);
  });
});

/** Pieces between these places. */
function cutAt(text: string, cuts: readonly number[]): readonly string[] {
  const places = [0, ...cuts.toSorted((a, b) => a - b), text.length];
  return places.slice(1).map((end, index) => text.slice(places[index], end));
}

/** All of one moment: only then does it not matter which piece completed a line. */
function atOnce(command: CommandTraits, pieces: readonly string[]): ReportedProgress {
  const following = createUpgradeProgressParser(command, 0);
  for (const piece of pieces) following.push('stderr', piece, 1000);
  return following.progress();
}

const nameOf = ({ version, scenario, recording }: (typeof all)[number]) =>
  `${version} ${scenario} ${recording.argv.slice(0, 3).join(' ')} ${recording.argv.slice(4).join(' ').length}`;

it('finds at least 31 recordings', () => {
  expect(all.length).toBeGreaterThanOrEqual(31);
});

describe.each(all.map((one) => ({ ...one, name: nameOf(one) })))('$name', ({ version, recording }) => {
  const command = commandOf(version, recording);
  const text = recording.stderr;

  it('gives the same progress however it is chunked', async () => {
    const whole = atOnce(command, [text]);
    await fc.assert(
      fc.property(fc.array(fc.nat(text.length), { maxLength: 40 }), (cuts) => {
        expect(atOnce(command, cutAt(text, cuts))).toEqual(whole);
      }),
      { numRuns: cases(15) },
    );
  });

  it('never reports progress that later output reverts, wherever it is split', async () => {
    await fc.assert(
      fc.property(fc.nat(text.length), (end) => {
        expectForward(command, [text.slice(0, end), text.slice(end)]);
      }),
      { numRuns: cases(30) },
    );
  });
});

const ranks: Readonly<Record<ProgressState, number>> = {
  waiting: 0,
  running: 1,
  done: 2,
  failed: 2,
  'not seen': 2,
};

/** No step goes back, nor ends in two ways; and at most two run: the uncordon, and what it did not wait for. */
function expectForward(command: CommandTraits, pieces: readonly string[]): void {
  const following = createUpgradeProgressParser(command, 0);
  let before = following.progress();
  pieces.forEach((piece, index) => {
    following.push('stderr', piece, index);
    const now = following.progress();
    for (const step of now.generation === before.generation ? now.steps : []) {
      const earlier = stepOf(before, step.name)?.state ?? 'waiting';
      expect(ranks[step.state]).toBeGreaterThanOrEqual(ranks[earlier]);
      if (ranks[earlier] === 2) expect(step.state).toBe(earlier);
    }
    const running = now.steps.filter(({ state }) => state === 'running').map(({ name }) => name);
    expect(running.filter((name) => name !== 'uncordon').length).toBeLessThanOrEqual(1);
    before = now;
  });
  following.end(pieces.length);
  expect(following.progress().steps.filter(({ state }) => state === 'running')).toEqual([]);
}

describe('lines in any order, with garbage among them', () => {
  const known = [...new Set(all.flatMap(({ recording }) => recording.stderr.split('\n')))];
  const line = fc.oneof(fc.constantFrom(...known), fc.string({ unit: 'binary', maxLength: 60 }));
  const commands = fc.record({
    action: fc.constantFrom('upgrade' as const, 'reboot' as const),
    generation: fc.constantFrom('client-driven' as const, 'legacy' as const),
    isDrained: fc.boolean(),
  });

  it('never move a step backward', async () => {
    await fc.assert(
      fc.property(commands, fc.array(line, { maxLength: 60 }), (command, some) => {
        expectForward(command, lines(...some));
      }),
      { numRuns: cases(1000) },
    );
  });
});

describe('endless output', () => {
  it('keeps the number of evictions and problems and the total size bounded', () => {
    const following = createUpgradeProgressParser(upgrade, 0);
    const begun = lines(`${node}: pulled image i`, `${node}: upgrade completed`, 'm1: draining node');
    for (const one of begun) following.push('stderr', one, 0);
    for (let i = 0; i < 2000; i++) {
      following.push('stderr', `m1: evicting pod a/pod-${i}\nerror draining node "m1": ${i}\n`, i);
    }
    for (let i = 0; i < 300; i++) following.push('stderr', `error ${'x'.repeat(10_000)}`, i);
    following.push('stderr', '\n', 300);
    const { evictions, problems } = following.progress();
    expect(evictions.length).toBeLessThanOrEqual(500);
    expect(problems.length).toBeLessThanOrEqual(20);
    expect(JSON.stringify(following.progress()).length).toBeLessThan(100_000);
  });
});

describe('truncated output', () => {
  it('reports a partial error, but not a partial pod name', () => {
    const following = createUpgradeProgressParser(upgrade, 0);
    const begun = lines(`${node}: pulled image i`, `${node}: upgrade completed`, 'm1: draining node');
    for (const one of begun) following.push('stderr', one, 0);
    following.push('stdout', 'm1: evicting pod default/web-6d4', 1);
    following.push('stderr', 'error draining node "m1": error when evi', 1);
    following.end(2);
    expect(following.progress()).toMatchObject({ evictions: [], problems: [{ kind: 'drain' }] });
  });
});

it('tracks the pod deletions that talosctl 1.14 prints for a drain without the eviction API', () => {
  const said = [
    'pulled image a',
    'upgrade completed',
    'deleting pod a/b',
    'deleting pod a/c',
    'deleted pod a/b',
    'failed to delete pod a/c: no',
  ];
  const { evictions } = reported(upgrade, ...lines(...said.map((line) => `${node}: ${line}`)));
  expect(evictions).toMatchObject([{ name: 'c', reason: 'no' }]);
});

it('unrecognized output marks no step as done', () => {
  const progress = reported(upgrade, ...lines('something new', `${node}: something new`, `"${node}": something new`));
  expect(progress.steps.filter(({ state }) => state === 'done')).toEqual([]);
  expect(progress.isPostCheckPassed).toBe(false);
});
