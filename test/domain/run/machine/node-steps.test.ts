import { describe, expect, it } from 'vitest';
import { buildNodeStepRows, type NodeMilestoneTimes } from '../../../../source/domain/run/machine/node-steps.ts';
import type { CommandTraits, ReportedProgress } from '../../../../source/domain/run/machine/progress.ts';
import type { RunState } from '../../../../source/domain/run/types.ts';
import { createUpgradeProgressParser } from '../../../../source/talosctl/parse/upgrade-progress.ts';
import { readRecordings } from '../../../helpers/recordings.ts';
import { powerPlan, reset } from '../power-lab.ts';
import { type Recorder, record } from '../recorder.ts';
import { before, exit, rolledBack, runNode, runPlan, silent, unchanged, upgraded } from '../run-lab.ts';

const address = '10.0.0.3';
const nothingSeen: NodeMilestoneTimes = { address, downAt: null, bootedAt: null, runningAt: null, verifiedAt: null };
const drained = ['upgrade', '--image', 'i', '--drain-timeout', '300s'];
const undrained = ['upgrade', '--image', 'i', '--drain=false'];
const legacyCommand = ['upgrade', '--image', 'i', '--wait'];

/** A run at its first node, which is being upgraded. */
function atWork(command: readonly string[] = drained): Recorder {
  const base = runNode('m1mac', address);
  const node = { ...base, command: { ...base.command, command } };
  const run = record(runPlan({ nodes: [node, runNode('intel', '10.0.0.2')] }));
  run.prepare(null);
  run.check();
  run.confirm();
  run.started();
  return run;
}

const client: CommandTraits = { action: 'upgrade', generation: 'client-driven', isDrained: true };
const legacy: CommandTraits = { action: 'upgrade', generation: 'legacy', isDrained: false };

/** What a recorded upgrade tells up to the line with these words; the whole of it, and its end, without. */
function recorded(version: string, scenario: string, command: CommandTraits, until?: string): ReportedProgress {
  const recording = readRecordings(version, scenario)
    .filter(({ argv }) => argv[0] === 'upgrade')
    .toSorted((a, b) => b.stderr.length - a.stderr.length)[0];
  const all = `${recording?.stderr ?? ''}${recording?.stdout ?? ''}`;
  const end = until === undefined ? all.length : all.indexOf(until);
  if (!recording || end < 0) throw new Error(`not in ${version}/${scenario}: ${until}`);
  const following = createUpgradeProgressParser(command, 0);
  following.push('stderr', all.slice(0, end), 1000);
  if (until === undefined) following.end(2000);
  return following.progress();
}

const followed = (state: RunState, reported: ReportedProgress) => ({
  ticket: state.step?.ticket ?? -1,
  reported,
});

function shown(
  state: RunState,
  reported: ReportedProgress | null,
  seen: Partial<NodeMilestoneTimes> | null = null,
): string {
  const rows = buildNodeStepRows({
    state,
    step: reported && followed(state, reported),
    milestones: seen && { ...nothingSeen, ...seen },
  });
  return rows.map(({ name, state: how }) => `${name} ${how}`).join(', ');
}

const ahead = 'reboot waiting, down waiting, boot waiting, services waiting';

describe('the progress rows before any talosctl output', () => {
  it.each([
    [drained, `pull waiting, install waiting, drain waiting, ${ahead}, uncordon waiting, verify waiting`],
    [undrained, `pull waiting, install waiting, ${ahead}, verify waiting`],
    [
      legacyCommand,
      `pull waiting, drain waiting, stop waiting, install waiting, ${ahead}, uncordon waiting, verify waiting`,
    ],
  ])('are derived from the command %j', (command, rows) => {
    expect(shown(atWork(command).state(), null)).toBe(rows);
  });

  it('list only the boot steps for a reboot', () => {
    const run = atWork();
    run.end(exit(1), 'yes');
    run.see(unchanged);
    run.choose('reboot');
    const { command } = runNode('m1mac', address);
    run.check({ command: { ...command, command: ['reboot', '--wait'] } });
    run.confirm();
    expect(shown(run.state(), null)).toBe(`${ahead}, verify waiting`);
  });

  it('are empty if nothing was started on the node', () => {
    expect(buildNodeStepRows({ state: record(runPlan()).state(), step: null, milestones: null })).toEqual([]);
  });

  it('omit the uncordon of a legacy upgrade if the node was already cordoned', () => {
    const base = runNode('m1mac', address);
    const run = record(runPlan({ nodes: [{ ...base, command: { ...base.command, command: legacyCommand } }] }));
    run.prepare(null);
    run.check({ before: { ...before, cordoned: true } });
    run.confirm();
    expect(shown(run.state(), null)).not.toContain('uncordon');
  });
});

describe('progress from talosctl output', () => {
  it('is shown as it arrives', () => {
    const reported = recorded('v1.13.3', 'upgrade-ok', client, 'node drained');
    expect(shown(atWork().state(), reported, {})).toBe(
      `pull done, install done, drain running, ${ahead}, uncordon waiting, verify waiting`,
    );
  });

  it('is ignored if it belongs to an earlier step', () => {
    const run = atWork();
    const reported = recorded('v1.13.3', 'upgrade-ok', client);
    const rows = buildNodeStepRows({ state: run.state(), step: { ticket: -7, reported }, milestones: null });
    expect(rows.every(({ state }) => state === 'waiting')).toBe(true);
  });

  it.each([
    ['v1.13.3', drained, client, ', uncordon done'],
    ['v1.9.5', legacyCommand, legacy, ', uncordon done'],
    ['v1.6.4', legacyCommand, legacy, ', uncordon done'],
  ] as const)(
    'ends with verification after a successful upgrade on %s',
    (version, command, followedCommand, uncordon) => {
      const run = atWork(command);
      const reported = recorded(version, 'upgrade-ok', followedCommand);
      run.see(upgraded);
      expect(run.state().nodes[0]?.condition).toBe('upgraded');
      const seen = { downAt: 5, bootedAt: 40, runningAt: 60, verifiedAt: 90 };
      const text = shown(run.state(), reported, seen);
      expect(text).toContain(`reboot done, down done, boot done, services done${uncordon}, verify done`);
      const verify = buildNodeStepRows({
        state: run.state(),
        step: followed(run.state(), reported),
        milestones: { ...nothingSeen, ...seen },
      }).at(-1);
      expect(verify).toMatchObject({ name: 'verify', startedAt: 40, endedAt: 90 });
    },
  );

  it('has no uncordon if the node was never drained', () => {
    const run = atWork();
    const reported = recorded('v1.13.3', 'upgrade-ok', client, 'node drained');
    const steps = reported.steps.map((step) =>
      step.name === 'drain' ? { ...step, state: 'waiting' as const, startedAt: null } : step,
    );
    run.see(upgraded);
    const text = shown(run.state(), { ...reported, steps }, { bootedAt: 40, runningAt: 60 });
    expect(text).not.toContain('uncordon');
  });

  it('shows a failed verification if the node boots the old version again', () => {
    const run = atWork();
    const reported = recorded('v1.13.3', 'upgrade-rolled-back', client);
    run.end(exit(0), 'yes');
    run.see(rolledBack);
    expect(run.state().phase).toBe('failed');
    const rows = buildNodeStepRows({
      state: run.state(),
      step: followed(run.state(), reported),
      milestones: { ...nothingSeen, bootedAt: 40 },
    });
    expect(rows.at(-1)).toMatchObject({ name: 'verify', state: 'failed', text: 'runs v1.13.1 again' });
  });

  it('leaves all later rows waiting after a failed install', () => {
    const run = atWork();
    const reported = recorded('v1.13.3', 'upgrade-install-fails', client);
    run.end(exit(1), 'no');
    expect(shown(run.state(), reported, {})).toBe(
      `pull done, install failed, drain waiting, ${ahead}, uncordon waiting, verify waiting`,
    );
  });
});

describe('progress from observing the node', () => {
  it('fills in down, boot and services if talosctl was killed during the reboot', () => {
    const run = atWork();
    const reported = recorded('v1.13.3', 'upgrade-killed-in-reboot', client);
    run.end({ kind: 'unknown' }, 'yes');
    run.see(silent);
    const start = 'pull done, install done, drain done, reboot done';
    expect(shown(run.state(), reported, { downAt: 1500 })).toBe(
      `${start}, down running, boot waiting, services waiting, uncordon waiting, verify waiting`,
    );
    run.see({ ...upgraded, stage: 'booting', ready: false, servicesDown: ['etcd'], kubernetesReady: false });
    expect(shown(run.state(), reported, { downAt: 1500, bootedAt: 9000 })).toBe(
      `${start}, down done, boot running, services waiting, uncordon waiting, verify waiting`,
    );
    run.see({ ...upgraded, ready: false, servicesDown: ['etcd'], kubernetesReady: false });
    expect(shown(run.state(), reported, { downAt: 1500, bootedAt: 9000, runningAt: 9500 })).toBe(
      `${start}, down done, boot done, services running, uncordon waiting, verify waiting`,
    );
    run.see({ ...upgraded, ready: false, kubernetesReady: false, cordoned: true });
    expect(shown(run.state(), reported, { downAt: 1500, bootedAt: 9000, runningAt: 9500 })).toBe(
      `${start}, down done, boot done, services done, uncordon running, verify waiting`,
    );
    run.see({ ...upgraded, ready: false });
    expect(shown(run.state(), reported, { downAt: 1500, bootedAt: 9000, runningAt: 9500 })).toBe(
      `${start}, down done, boot done, services done, uncordon done, verify running`,
    );
  });

  it('provides the times of steps that talosctl did not report', () => {
    const run = atWork(legacyCommand);
    run.see({ ...upgraded, ready: false });
    const rows = buildNodeStepRows({
      state: run.state(),
      step: null,
      milestones: { ...nothingSeen, downAt: 1000, bootedAt: 2000, runningAt: 3000 },
    });
    expect(rows).toContainEqual(expect.objectContaining({ name: 'down', startedAt: 1000, endedAt: 2000 }));
    expect(rows).toContainEqual(expect.objectContaining({ name: 'boot', startedAt: 2000, endedAt: 3000 }));
    expect(rows).toContainEqual(expect.objectContaining({ name: 'services', startedAt: 3000 }));
    expect(rows[0]).toMatchObject({ name: 'pull', state: 'not seen' });
  });

  it('treats no response during the drain as a network problem, not as the reboot', () => {
    const run = atWork();
    run.see(silent);
    const reported = recorded('v1.13.3', 'upgrade-ok', client, 'node drained');
    expect(shown(run.state(), reported, { downAt: 50 })).toContain('drain running, reboot waiting, down waiting');
  });

  it('sees the node go down while talosctl hangs in the reboot', () => {
    const run = atWork();
    run.see(silent);
    const reported = recorded('v1.13.3', 'upgrade-killed-in-reboot', client, 'phase: cleanup action: START');
    expect(shown(run.state(), reported, { downAt: 1700 })).toContain('reboot done, down running, boot waiting');
  });

  it('ignores observations of another node', () => {
    const run = atWork();
    run.see(silent);
    expect(shown(run.state(), null, { address: '10.0.0.2', downAt: 50 })).not.toContain('running');
  });

  it('shows a requested rollback as verified', () => {
    const run = atWork();
    run.end(exit(0), 'yes');
    run.see({ ...upgraded, ready: false });
    run.send({ type: 'time is up', address, ticket: run.state().step?.ticket ?? -1 });
    run.choose('rollback');
    const now = { ...before, version: 'v1.13.3', bootId: 'boot-2', bootMarker: 'marker-2' };
    const { command } = runNode('m1mac', address);
    run.check({ before: now, command: { ...command, command: ['rollback'] } });
    run.confirm();
    run.started();
    run.end(exit(0), 'not known');
    expect(shown(run.state(), null)).toBe(
      'reboot running, down waiting, boot waiting, services waiting, verify waiting',
    );
    run.see({ ...unchanged, bootId: 'boot-3', bootMarker: 'marker-3' });
    expect(shown(run.state(), null, { downAt: 1, bootedAt: 2, runningAt: 3, verifiedAt: 4 })).toMatch(
      /down done, boot done, services done, verify done$/,
    );
  });
});

describe.each(['upgrade-ok', 'upgrade-never-comes-back', 'upgrade-killed-in-drain', 'upgrade-rolled-back'])(
  'at every output line of the recording %s',
  (scenario) => {
    const recording = readRecordings('v1.13.3', scenario).find(({ argv }) => argv[0] === 'upgrade');
    const following = createUpgradeProgressParser(client, 0);
    const tolds = (recording?.stderr.split('\n') ?? []).map((line, index) => {
      following.push('stderr', `${line}\n`, index);
      return following.progress();
    });
    const occurrences = [{}, { downAt: 1 }, { downAt: 1, bootedAt: 2 }, { bootedAt: 2, runningAt: 3 }];

    it.each([
      ['silent', silent],
      ['unchanged', unchanged],
      ['upgraded', upgraded],
      ['rolled back', rolledBack],
      ['ill', { ...upgraded, servicesDown: ['etcd'] }],
    ])('at most one row is running, and none after the step ends: %s', (_name, observation) => {
      const run = atWork();
      run.see(observation);
      const max = run.state().nodes[0]?.state === 'working' ? 1 : 0;
      const texts = tolds.flatMap((reported) => occurrences.map((seen) => shown(run.state(), reported, seen)));
      expect(texts.length).toBeGreaterThan(10);
      expect(texts.filter((text) => (text.match(/running/g)?.length ?? 0) > max)).toEqual([]);
    });
  },
);

it('the verify row reports a leftover etcd member after a reset node goes offline', () => {
  const run = record(powerPlan(reset));
  run.check();
  run.confirm();
  run.started();
  run.end(exit(0), 'not known');
  run.see({ ...silent, member: 'healthy' });
  const milestones = { ...nothingSeen, downAt: 1000 };
  const verify = () => buildNodeStepRows({ state: run.state(), step: null, milestones }).at(-1);
  expect(verify()).toMatchObject({
    name: 'verify',
    state: 'waiting',
    text: 'its etcd member is still listed and must be removed',
  });
  run.send({ type: 'time is up', address, ticket: run.state().step?.ticket ?? -1 });
  expect(verify()).toMatchObject({ state: 'failed' });
});

it.each([
  { name: 'drain', ms: 1000, isDrainedFirst: true, isTimed: false },
  { name: 'drain', ms: 1000, isDrainedFirst: false, isTimed: true },
  { name: 'boot', ms: 20, isDrainedFirst: false, isTimed: false },
  { name: 'boot', ms: 9000, isDrainedFirst: true, isTimed: true },
])('a row has a duration only if talosctl saw the work: %j', ({ name, ms, isDrainedFirst, isTimed }) => {
  const started = atWork().state();
  const nodes = started.nodes.map((one) => ({ ...one, before: one.before && { ...one.before, isDrainedFirst } }));
  const reported = createUpgradeProgressParser(client, 0).progress();
  const steps = reported.steps.map((one) => ({ ...one, state: 'done' as const, startedAt: 0, endedAt: ms }));
  const step = followed(started, { ...reported, steps });
  const rows = buildNodeStepRows({ state: { ...started, nodes }, step, milestones: null });
  expect(rows.find((row) => row.name === name)).toMatchObject({ state: 'done', startedAt: isTimed ? 0 : null });
});
