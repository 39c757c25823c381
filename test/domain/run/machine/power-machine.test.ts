import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { stepDefinitionByKind } from '../../../../source/domain/run/kinds.ts';
import { advanceRun, initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { getTaskAt } from '../../../../source/domain/run/machine/transitions.ts';
import { describeCondition } from '../../../../source/domain/run/overview/condition-text.ts';
import {
  describeRunPhase,
  describeVerification,
  getRunConfirmationText,
} from '../../../../source/domain/run/overview/run-text.ts';
import { describeOtherCordons } from '../../../../source/domain/run/preflight/leftovers.ts';
import { buildRunReport } from '../../../../source/domain/run/report/report.ts';
import { formatReportMarkdown } from '../../../../source/domain/run/report/report-markdown.ts';
import type { RunEvent, RunState } from '../../../../source/domain/run/types.ts';
import { cases } from '../../../helpers/property-seed.ts';
import { replayRun } from '../../../helpers/replay-run.ts';
import { getFirstStep } from '../overview-lab.ts';
import { alternating, powerPlan, reboot, reset, resetVar, rollback, shutdown } from '../power-lab.ts';
import { draws, eventOf } from '../random-events.ts';
import { drive, exit, rolledBack, silent, unchanged, upgraded } from '../run-lab.ts';

const tasks: readonly PowerTask[] = [reboot, shutdown, rollback, reset, resetVar];
const plans = [...tasks.map((task) => powerPlan(task)), alternating, alternating];

function hold(claim: boolean, rule: string): void {
  if (!claim) throw new Error(rule);
}

/** What holds after each event, whatever happens. */
function holdAll(previous: RunState, event: RunEvent, now: ReturnType<typeof advanceRun>): void {
  const { state, effects } = now;
  const started = effects.filter(({ type }) => type === 'start');
  hold(started.length <= 1, 'one start at a time');
  if (started.length === 1) {
    hold(previous.phase === 'confirming' && event.type === 'confirmed', 'only a confirmation starts');
    hold(
      previous.step === null || previous.step.end !== null || previous.nodes[previous.at]?.starts === 0,
      'nothing else runs',
    );
  }
  hold(state.nodes.filter((own) => own.state === 'working').length <= 1, 'one node at work');
  state.nodes.forEach((own, index) => {
    hold(own.starts <= own.confirmations, 'no start without its confirmation');
    const was = previous.nodes[index]?.state;
    if (own.state !== 'done' || was === 'done') return;
    const { kind } = getTaskAt(state.plan, index);
    hold(own.condition === stepDefinitionByKind[kind].wanted, 'done in the condition that was wanted');
    hold(own.observation !== null, 'only by what was seen');
    const isAway = own.observation?.answers === false;
    hold(kind !== 'shutdown' || isAway, 'shut down is away');
    hold(kind !== 'reboot' || own.observation?.version === own.before?.version, 'rebooted is as before');
  });
}

it('no event sequence starts two commands at once, or an unconfirmed one', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...plans), draws, (plan, events) => {
      let now = initRunState(plan);
      const past: RunEvent[] = [];
      for (const draw of events) {
        const event = eventOf(draw, now.state, past);
        const next = advanceRun(now.state, event);
        holdAll(now.state, event, next);
        past.push(event);
        now = next;
      }
      expect(replayRun(plan, past)).toEqual(now.state);
      if (now.state.phase === 'failed') hold(listAvailableChoices(now.state).length > 0, 'a way on');
      hold(describeRunPhase(now.state) !== '', 'words for where it stands');
    }),
    { numRuns: cases(2500) },
  );
});

describe('a reboot of three nodes', () => {
  it('asks for confirmation per node, and needs no snapshot or image pull', () => {
    const run = drive(powerPlan(reboot));
    expect(run.effects()).toEqual([expect.objectContaining({ type: 'check', action: 'reboot' })]);
    for (const name of ['m1mac', 'intel', 'pi']) {
      run.toQuestion();
      expect(getRunConfirmationText(run.state())?.word).toBe(name === 'pi' ? 'y' : name);
      run.confirm();
      run.end(exit(0), 'not known');
      run.see(rolledBack);
    }
    expect(run.state()).toMatchObject({ phase: 'ended', outcome: 'complete' });
    expect(describeRunPhase(run.state())).toBe('complete: 3 of 3 nodes rebooted');
    expect(describeVerification(getFirstStep(run.state()))).toBe(
      'verified: version, boot id, services, etcd in sync, Ready',
    );
  });

  it('fails soon after talosctl is killed during the drain, even if the node was already unhealthy', () => {
    const run = drive(powerPlan(reboot));
    run.toQuestion();
    run.confirm();
    run.end({ kind: 'unknown' }, 'not known');
    const ill = { ...unchanged, ready: false, cordoned: true };
    run.see(ill);
    expect(run.effects()).toEqual([expect.objectContaining({ type: 'grace' })]);
    run.timeIsUp();
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'not well' }, {}, {}] });
    // One that has rebooted may still get well.
    run.choose('watch');
    run.see({ ...ill, bootId: 'boot-2' });
    expect(run.effects()).toEqual([]);
  });

  it('fails if the node comes back with a different version, and can be retried', () => {
    const run = drive(powerPlan(reboot));
    run.toQuestion();
    run.confirm();
    run.end(exit(0), 'not known');
    run.see(upgraded);
    expect(run.state()).toMatchObject({ phase: 'failed' });
    expect(listAvailableChoices(run.state())).toEqual(['retry', 'skip', 'abort']);
    run.choose('retry');
    expect(run.effects()).toEqual([expect.objectContaining({ type: 'check', action: 'reboot' })]);
  });
});

it.each([
  ['reboot', reboot, rolledBack],
  ['rollback', rollback, upgraded],
] as const)('a %s that succeeds after its timeout is verified, not repeated', (_, task, now) => {
  const run = drive(powerPlan(task));
  run.toQuestion();
  run.confirm();
  run.end(exit(0), 'not known');
  run.timeIsUp();
  expect(run.state()).toMatchObject({ phase: 'failed' });
  run.see(now);
  expect(listAvailableChoices(run.state())).toEqual(['watch', 'abort']);
  run.choose('watch');
  run.see(now);
  expect(run.state().nodes[0]).toMatchObject({
    state: 'done',
    condition: stepDefinitionByKind[run.state().plan.task.kind].wanted,
  });
});

describe('a reset', () => {
  const stays = { address: '10.0.0.3', words: 'the Node object stays' };
  const snapshot = { ...reset, snapshot: true } as PowerTask;

  it('takes the requested snapshot first, but only if a control plane is reset', () => {
    expect(initRunState(powerPlan(snapshot)).effects).toEqual([{ type: 'prepare', ticket: 1 }]);
    const workers = powerPlan(snapshot).nodes.filter(({ role }) => role === 'worker');
    expect(initRunState(powerPlan(snapshot, { nodes: workers })).effects[0]?.type).toBe('check');
  });

  it('of the last control plane requires typing the cluster name', () => {
    const [node] = powerPlan(reset).nodes;
    if (!node) throw new Error('no node');
    const run = drive(powerPlan(reset, { nodes: [{ ...node, confirmation: 'cluster' }] }));
    run.toQuestion();
    expect(getRunConfirmationText(run.state())).toMatchObject({
      word: 'homelab',
      prompt: 'Type homelab to wipe the whole system disk',
    });
    run.confirm('m1mac');
    expect(run.state().phase).toBe('confirming');
    run.confirm('homelab');
    expect(run.state().phase).toBe('working');
  });

  it('is done once the sequence has finished and the node is offline, even if talosctl hangs', () => {
    const run = drive(powerPlan(reset, { afterwards: [stays] }));
    run.toQuestion();
    run.confirm();
    const { step } = run.state();
    run.send({ type: 'sequence done', address: '10.0.0.3', ticket: step?.ticket ?? 0 });
    expect(run.state().step?.isSequenceDone).toBe(true);
    run.see({ ...silent, member: 'gone' });
    expect(run.effects().map(({ type }) => type)).toContain('grace');
    run.timeIsUp();
    expect(run.state().nodes[0]).toMatchObject({ state: 'done', condition: 'reset', isTalosctlLeft: true });
    expect(describeVerification(getFirstStep(run.state()))).toBe('its talosctl was left running');
  });

  it('does not report the cordon that Talos has set, but one on any other node', () => {
    const run = drive(powerPlan(reset));
    run.toQuestion();
    run.confirm();
    run.send({ type: 'sequence done', address: '10.0.0.3', ticket: run.state().step?.ticket ?? 0 });
    run.see({ ...silent, member: 'gone' });
    run.timeIsUp();
    const cordoned = [
      { address: '10.0.0.3', name: 'm1mac' },
      { address: '10.0.0.2', name: 'intel' },
    ];
    expect(describeOtherCordons(run.state(), cordoned, [])).toEqual([
      'intel is cordoned, not by this run: kubectl uncordon intel',
    ]);
  });

  it.each([
    [{}, 'Outcome: ended early, 1 of 3 nodes reset (1 not verified)', true],
    [{ unwiped: [] }, 'Outcome: ended early, 1 of 3 nodes reset and verified', false],
  ])('calls a wipe verified only with its proof: %j', (proof, outcome, isInDoubt) => {
    const run = drive(powerPlan(resetVar));
    run.toQuestion();
    run.confirm();
    run.end(exit(0), 'not known');
    run.see({ ...rolledBack, ...proof });
    run.choose('abort');
    const times = { startedAt: 0, endedAt: 1000, entries: [] };
    const report = buildRunReport({ state: run.state(), journal: '/j', ...times, installImages: {}, alsoLeft: [] });
    expect(formatReportMarkdown(report)).toContain(outcome);
    expect(describeVerification(getFirstStep(run.state()))?.includes('its wipe is not verified')).toBe(isInDoubt);
  });

  it('reports what was done, and what is left to do', () => {
    const run = drive(powerPlan(reset, { afterwards: [stays] }));
    run.toQuestion();
    run.confirm();
    run.choose('abort');
    const report = buildRunReport({
      state: run.state(),
      journal: '/state/j.jsonl',
      startedAt: 0,
      endedAt: 1000,
      entries: [],
      installImages: {},
      alsoLeft: [],
    });
    expect(report).toMatchObject({ task: 'reset', from: null, to: null });
    expect(report.left).toContain('This applies only if m1mac was wiped, so check that first. the Node object stays');
    expect(formatReportMarkdown(report)).toContain('# Reset of 3 nodes in homelab, ended early');
    expect(formatReportMarkdown(report)).not.toContain('Image:');
  });

  it('does not advise removing the etcd members of untouched nodes', () => {
    const remove = (address: string) => ({ address, words: `remove the member of ${address}` });
    const afterwards = ['10.0.0.3', '10.0.0.2'].map(remove);
    const left = (run: ReturnType<typeof drive>) =>
      buildRunReport({
        state: run.state(),
        journal: '/j',
        startedAt: 0,
        endedAt: 1,
        entries: [],
        installImages: {},
        alsoLeft: [],
      }).left;
    const run = drive(powerPlan(reset, { afterwards }));
    run.toQuestion();
    run.confirm();
    run.end(exit(1), 'no');
    run.see(unchanged);
    expect(run.state().nodes[0]).toMatchObject({ state: 'failed', condition: 'untouched' });
    expect(left(run)).toEqual([]);
    run.choose('retry');
    run.toQuestion();
    run.confirm();
    run.end(exit(0), 'not known');
    run.see({ ...silent, member: 'gone' });
    run.choose('abort');
    expect(run.state()).toMatchObject({ phase: 'ended', at: 1 });
    expect(left(run)).toEqual(['remove the member of 10.0.0.3']);
  });
});

it('describes each node condition in terms of the task', () => {
  const [node] = powerPlan(reboot).nodes;
  if (!node) throw new Error('no node');
  const words = (condition: 'untouched' | 'not as planned' | 'rolled back', task: PowerTask['kind']) =>
    describeCondition(condition, node, { action: task, task });
  expect(words('untouched', 'shutdown').explanation).toBe('It has not rebooted.');
  expect(words('not as planned', 'reboot').heading).toContain('the reboot did not have the planned result');
  expect(words('rolled back', 'rollback').heading).toBe('Rolled back: it runs v1.13.1, verified.');
});
