import { describe, expect, it } from 'vitest';
import { describeRunChoice, listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { describeGoal } from '../../../../source/domain/run/choices/goals.ts';
import { getCurrentStep } from '../../../../source/domain/run/machine/transitions.ts';
import { describeRunPhase } from '../../../../source/domain/run/overview/run-text.ts';
import { describeRunLeftovers } from '../../../../source/domain/run/preflight/leftovers.ts';
import { buildRunReport } from '../../../../source/domain/run/report/report.ts';
import { formatReportMarkdown } from '../../../../source/domain/run/report/report-markdown.ts';
import type { NodeObservation } from '../../../../source/domain/run/types.ts';
import { saying } from '../../../helpers/reasons.ts';
import { replayRun } from '../../../helpers/replay-run.ts';
import { buildPage } from '../overview-lab.ts';
import { alternating, reboot, rollback, shutdown, stepsPlan } from '../power-lab.ts';
import { type Recorder, record } from '../recorder.ts';
import { before, exit, rolledBack, silent, unchanged, upgraded } from '../run-lab.ts';

/** The current step is checked, confirmed and over. */
function take(run: Recorder, seen: NodeObservation, now = before): void {
  run.check({ before: now });
  run.confirm();
  run.end(exit(0), 'not known');
  run.see(seen);
}

/** The first step of the first node fails. */
function failed(seen: NodeObservation = unchanged): Recorder {
  const run = record(alternating);
  run.check();
  run.confirm();
  run.end(exit(1), 'no');
  run.see(seen);
  // A cordon may still be removed.
  if (run.state().phase === 'working')
    run.send({ type: 'time is up', address: '10.0.0.3', ticket: run.state().step?.ticket ?? -1 });
  return run;
}

describe('steps that alternate between two nodes', () => {
  it('run in plan order, and each is verified according to its own task', () => {
    const run = record(alternating);
    take(run, rolledBack);
    take(run, rolledBack);
    expect(run.state()).toMatchObject({ phase: 'between', at: 2, action: 'rollback' });
    expect(describeRunPhase(run.state())).toBe('m1mac is next');
    take(run, upgraded);
    expect(run.state()).toMatchObject({ phase: 'ended', outcome: 'complete' });
    expect(run.state().nodes.map(({ condition }) => condition)).toEqual(['rebooted', 'rebooted', 'rolled back']);
    expect(describeRunPhase(run.state())).toBe('complete: 3 of 3 steps done');
  });

  it('resume from a journal that is cut off at any point', () => {
    const run = record(alternating);
    take(run, rolledBack);
    take(run, rolledBack);
    take(run, upgraded);
    const events = run.entries().map(({ event }) => event);
    for (let length = 0; length <= events.length; length += 1) {
      const resumed = replayRun(alternating, [...events.slice(0, length), { type: 'resumed' }]);
      const starts = resumed.nodes.map((own) => own.starts);
      expect(starts).toEqual(replayRun(alternating, events.slice(0, length)).nodes.map((own) => own.starts));
    }
    expect(replayRun(alternating, events)).toEqual(run.state());
  });

  it('are reported step by step, each with its own command and result', () => {
    const run = record(alternating);
    take(run, rolledBack);
    take(run, rolledBack);
    take(run, upgraded);
    const report = buildRunReport({
      state: run.state(),
      journal: '/j.jsonl',
      startedAt: 0,
      endedAt: 1000,
      entries: run.entries(),
      installImages: {},
      alsoLeft: [],
    });
    expect(report.nodes.map(({ name, task, commands }) => [name, task, commands.length])).toEqual([
      ['m1mac', 'reboot', 1],
      ['intel', 'reboot', 1],
      ['m1mac', 'rollback', 1],
    ]);
    expect(report.nodes.map(({ commands }) => commands[0]?.action)).toEqual(['reboot', 'reboot', 'rollback']);
    const text = formatReportMarkdown(report);
    expect(text).toContain('3 of 3 steps done and verified');
    expect(text).toContain('### m1mac, rollback');
  });
});

describe('a step that failed', () => {
  it("can be skipped, and the run then pauses before that node's next step", () => {
    const run = failed();
    const turn = getCurrentStep(run.state()) ?? expect.unreachable();
    expect(describeGoal('skip', run.state(), turn).goal).toBe('skip this step');
    run.choose('skip');
    expect(run.state()).toMatchObject({ phase: 'between', at: 1 });
    take(run, rolledBack);
    expect(run.state()).toMatchObject({
      phase: 'paused',
      at: 2,
      reasons: saying('the reboot of m1mac was skipped'),
      nodes: [{ state: 'skipped' }, { state: 'done' }, { state: 'waiting', starts: 0 }],
    });
    expect(listAvailableChoices(run.state())).toEqual(['skip', 'abort']);
    expect(buildPage(run.state()).nodes[0]?.status).toBe('reboot: skipped: untouched');
    run.send({ type: 'continued' });
    take(run, upgraded);
    expect(describeRunPhase(run.state())).toBe('ended: 2 of 3 steps done, 1 skipped');
  });

  it("keeps the same node's next step from starting automatically", () => {
    const plan = stepsPlan([
      ['intel', reboot],
      ['intel', rollback],
    ]);
    const run = record(plan);
    run.check();
    expect(describeRunChoice('skip', run.state())).toContain('its next step waits until you continue');
    run.choose('skip');
    expect(run.state()).toMatchObject({ phase: 'paused', at: 1 });
  });

  it("has its leftover cordon removed by the node's next step", () => {
    const run = failed({ ...unchanged, cordoned: true });
    run.choose('skip');
    take(run, rolledBack);
    run.send({ type: 'continued' });
    run.check({ before: { ...before, cordoned: true } });
    expect(run.state().pendingConfirmation?.before.cordoned).toBe(false);
    expect(describeRunLeftovers(run.state())).toContain('m1mac stays cordoned: kubectl uncordon m1mac');
    run.confirm();
    run.end(exit(0), 'not known');
    run.see({ ...upgraded, cordoned: true });
    expect(run.state().nodes[2]).toMatchObject({ condition: 'left cordoned' });
    run.see(upgraded);
    expect(run.state()).toMatchObject({ phase: 'ended' });
    expect(describeRunLeftovers(run.state())).toEqual([]);
  });
});

it('no response is success for a shutdown step, but not for the following reboot step', () => {
  const run = record(
    stepsPlan([
      ['pi', shutdown],
      ['intel', reboot],
    ]),
  );
  take(run, silent);
  take(run, silent);
  expect(run.state()).toMatchObject({
    phase: 'working',
    nodes: [{ condition: 'shut down' }, { condition: 'does not answer' }],
  });
});
