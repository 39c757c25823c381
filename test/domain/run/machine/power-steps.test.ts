import { describe, expect, it } from 'vitest';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { buildNodeStepRows } from '../../../../source/domain/run/machine/node-steps.ts';
import { getCommandTraits, type ReportedProgress } from '../../../../source/domain/run/machine/progress.ts';
import type { NodeObservation } from '../../../../source/domain/run/types.ts';
import { createUpgradeProgressParser } from '../../../../source/talosctl/parse/upgrade-progress.ts';
import { readRecordings } from '../../../helpers/recordings.ts';
import { powerPlan, reboot, reset, shutdown } from '../power-lab.ts';
import { type Recorder, record } from '../recorder.ts';
import { exit, rolledBack, silent, unchanged } from '../run-lab.ts';

const address = '10.0.0.3';
const met = 'events check condition met\n';

/** A run at its first node, with the command of the recording. */
function atWork(task: PowerTask, command: readonly string[], plan = powerPlan(task)): Recorder {
  const run = record(plan);
  run.check({ command: { program: 'talosctl', command, endpoint: '10.0.0.9', node: address } });
  run.confirm();
  run.started();
  return run;
}

/** What the recording tells up to the end of these words; with the end of talosctl where that is all of it. */
function recorded(version: string, action: 'reboot' | 'shutdown' | 'reset', until?: string) {
  const recording = readRecordings(version, 'power').find(({ argv }) => argv[0] === action);
  if (!recording) throw new Error(`no ${action} in ${version}`);
  const { stderr, argv } = recording;
  const end = until === undefined ? stderr.length : stderr.indexOf(until) + until.length;
  const following = createUpgradeProgressParser(getCommandTraits(action, argv), 0);
  following.push('stderr', stderr.slice(0, end), 1000);
  if (until === undefined) following.end(2000);
  return { reported: following.progress(), argv };
}

function shown(run: Recorder, reported: ReportedProgress, isAway: boolean): string {
  const state = run.state();
  const downAt = isAway ? 1500 : null;
  const milestones = { address, downAt, bootedAt: null, runningAt: null, verifiedAt: null };
  const rows = buildNodeStepRows({ state, step: { ticket: state.step?.ticket ?? -1, reported }, milestones });
  return rows.map(({ name, state: how }) => `${name} ${how}`).join(', ');
}

const gone: NodeObservation = { ...silent, member: 'gone' };

describe.each([
  ['v1.13.3', 'shutdown', shutdown, 'drain done, stop done'],
  ['v1.6.4', 'reset', reset, 'drain done, leave done, stop done, wipe done'],
  ['v1.9.5', 'reset', reset, 'drain done, leave done, stop done, wipe done'],
] as const)('on Talos %s, a %s', (version, action, task, before) => {
  it('shows the drain as running and all later steps as waiting', () => {
    const { reported, argv } = recorded(version, action, 'action: START');
    const rows = shown(atWork(task, argv), reported, false);
    expect(rows).toMatch(
      /^drain running, (leave waiting, )?stop waiting, (wipe waiting, )?down waiting, verify waiting$/,
    );
  });

  it('shows "down" after the sequence, and is done once talosctl exits and the node is offline', () => {
    const { reported, argv } = recorded(version, action, met);
    const run = atWork(task, argv);
    run.send({ type: 'sequence done', address, ticket: run.state().step?.ticket ?? -1 });
    expect(shown(run, reported, false)).toBe(`${before}, down running, verify waiting`);
    run.see(gone);
    expect(run.state().nodes[0]).toMatchObject({ state: 'working' });
    run.end(exit(0), 'not known');
    run.see(gone);
    expect(run.state().nodes[0]).toMatchObject({ state: 'done' });
  });

  it('is not marked done just because talosctl reports success', () => {
    const { reported, argv } = recorded(version, action);
    const run = atWork(task, argv);
    expect(reported.isSequenceDone).toBe(true);
    run.send({ type: 'sequence done', address, ticket: run.state().step?.ticket ?? -1 });
    run.end(exit(0), 'not known');
    run.see(unchanged);
    expect(run.state().nodes[0]).toMatchObject({ state: 'working' });
    expect(shown(run, reported, false)).toMatch(/, verify (waiting|running)$/);
  });

  it('is verified once the node is down, unless a reset leaves its etcd membership unknown', () => {
    const { reported, argv } = recorded(version, action);
    const run = atWork(task, argv);
    run.send({ type: 'sequence done', address, ticket: run.state().step?.ticket ?? -1 });
    run.see(gone);
    run.send({
      type: 'step ended',
      end: exit(0),
      installed: 'not known',
      address,
      ticket: run.state().step?.ticket ?? -1,
    });
    const working = shown(run, reported, true);
    expect(working).toContain(before);
    run.see({ ...gone, member: 'not known' });
    expect(run.state().nodes[0]?.state).toBe(action === 'reset' ? 'working' : 'done');
  });
});

it('a worker reset has no step for leaving etcd', () => {
  const { reported, argv } = recorded('v1.9.5', 'reset', 'action: START');
  const { nodes } = powerPlan(reset);
  const workers = nodes.map((node) => ({ ...node, role: 'worker' as const }));
  const run = atWork(reset, argv, powerPlan(reset, { nodes: workers }));
  expect(shown(run, reported, false)).toBe('drain running, stop waiting, wipe waiting, down waiting, verify waiting');
});

it.each(['v1.6.4', 'v1.9.5'])('a reboot on %s shows every step up to verification', (version) => {
  const { reported, argv } = recorded(version, 'reboot');
  const run = atWork(reboot, argv);
  run.end(exit(0), 'not known');
  run.see({ ...rolledBack, ready: false });
  expect(shown(run, reported, false)).toBe('reboot done, down done, boot done, services done, verify running');
});

it('a reset on v1.13.3 that fails with a CA mismatch leaves the node untouched', () => {
  const { reported, argv } = recorded('v1.13.3', 'reset');
  const run = atWork(reset, argv);
  run.end(exit(1), 'not known');
  run.see(unchanged);
  expect(run.state().nodes[0]).toMatchObject({ state: 'failed', condition: 'untouched' });
  expect(shown(run, reported, false)).not.toContain('done');
});
