import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ApplyMethod } from '../../../../source/domain/apply/change.ts';
import { listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { advanceRun, initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import { describeRunPhase } from '../../../../source/domain/run/overview/run-text.ts';
import type {
  NodeObservation,
  RunAction,
  RunEvent,
  RunState,
  StateBeforeStep,
} from '../../../../source/domain/run/types.ts';
import { cases } from '../../../helpers/property-seed.ts';
import { saying } from '../../../helpers/reasons.ts';
import { replayRun } from '../../../helpers/replay-run.ts';
import { applyPlan, beforeApply, bootedWith, has, replacement } from '../apply-lab.ts';
import { type Draw, draws, eventOf } from '../random-events.ts';
import { type Recorder, record } from '../recorder.ts';
import { exit, silent } from '../run-lab.ts';

const onTrial = has('new', 'old');
const asBefore = has('old', 'old');
const configured = has('new', 'new');

/** A worker alone. */
function open(method: ApplyMethod, patch: Partial<StateBeforeStep> = {}): Recorder {
  const run = record(applyPlan({ nodes: applyPlan().nodes.filter(({ role }) => role === 'worker') }));
  run.check({ before: { ...beforeApply(method), ...patch } });
  return run;
}

/** Confirms what is asked; talosctl ends with this code, and the node is seen so. */
function step(run: Recorder, code: number, now: NodeObservation): void {
  run.confirm();
  run.started();
  run.end(exit(code), 'not known');
  run.see(now);
}

const trialOver = (run: Recorder): void => {
  const { state } = run;
  run.send({ type: 'trial over', address: '10.0.0.4', ticket: state().step?.ticket ?? -1 });
};

/** What was started, by the commands that were confirmed. */
function started(run: Recorder): readonly RunAction[] {
  const events = run.entries().map(({ event }) => event);
  return events.flatMap((event, at) => {
    const { state, effects } = advanceRun(replayRun(run.state().plan, events.slice(0, at)), event);
    return effects.some(({ type }) => type === 'start') ? [state.step?.action ?? 'apply'] : [];
  });
}

const ends = (state: 'done' | 'skipped', condition: string) => ({
  phase: 'ended',
  nodes: [{ state, condition }],
});

describe('a configuration on trial', () => {
  it('needs a separate confirmation to become permanent', () => {
    const run = open('trial');
    step(run, 0, onTrial);
    expect(run.state()).toMatchObject({ phase: 'checking', action: 'keep' });
    run.check();
    expect(run.state()).toMatchObject({ phase: 'confirming', action: 'keep' });
    expect(listAvailableChoices(run.state())).toEqual(['revert', 'abort']);
    step(run, 0, configured);
    expect(run.state()).toMatchObject(ends('done', 'configured'));
    expect(describeRunPhase(run.state())).toBe('complete: 1 node configured');
    expect(started(run)).toEqual(['apply', 'keep']);
  });

  it('reverts when the user chooses to, without another prompt', () => {
    const run = open('trial');
    step(run, 0, onTrial);
    run.check();
    run.choose('revert');
    run.see(onTrial);
    expect(run.state().phase).toBe('working');
    run.see(asBefore);
    expect(run.state()).toMatchObject(ends('skipped', 'reverted'));
    expect(started(run)).toEqual(['apply']);
  });

  it.each(['checking', 'confirming', 'paused'])('reverts if the user does not answer in time (%s)', (phase) => {
    const run = open('trial');
    step(run, 0, onTrial);
    if (phase === 'confirming') run.check();
    if (phase === 'paused') run.send({ type: 'paused' });
    expect(run.state().phase).toBe(phase);
    trialOver(run);
    run.see(asBefore);
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'reverted' }] });
    expect(listAvailableChoices(run.state())).toEqual(['retry', 'skip', 'abort']);
  });

  it('reverts automatically if it makes the node unreachable', () => {
    const run = open('trial');
    step(run, 0, { ...silent, configuration: undefined });
    expect(run.state()).toMatchObject({ phase: 'working', nodes: [{ condition: 'does not answer' }] });
    trialOver(run);
    run.see(asBefore);
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'reverted' }] });
  });

  it('is not made permanent while a check fails', () => {
    const run = open('trial');
    step(run, 0, onTrial);
    const { ticket } = run.state();
    run.send({ type: 'checked', address: '10.0.0.4', ticket, blocked: ['etcd 1/3'], found: null });
    expect(run.state()).toMatchObject({ phase: 'working', reasons: saying('etcd 1/3') });
    run.see(onTrial);
    expect(run.state()).toMatchObject({ phase: 'checking', action: 'keep' });
  });

  it("can be kept or undone by a reboot if someone else's trial stops it from expiring", () => {
    const run = open('trial');
    step(run, 0, onTrial);
    run.check();
    trialOver(run);
    run.see(onTrial);
    expect(run.state()).toMatchObject({
      phase: 'failed',
      nodes: [{ condition: 'on trial, without an end' }],
    });
    expect(listAvailableChoices(run.state())).toEqual(['keep', 'reboot', 'skip', 'abort']);
    run.choose('keep');
    run.check();
    step(run, 0, configured);
    expect(run.state()).toMatchObject(ends('done', 'configured'));
  });

  it('fails as "not as planned" if the node runs a different configuration', () => {
    const run = open('trial');
    step(run, 0, has('other', 'old'));
    expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'not as planned' }] });
  });
});

describe('a staged configuration', () => {
  it('takes effect after a separately confirmed reboot', () => {
    const run = open('staged');
    step(run, 0, has('old', 'new'));
    expect(run.state()).toMatchObject({ phase: 'checking', action: 'reboot' });
    run.check();
    step(run, 0, bootedWith('new', 'new'));
    expect(run.state()).toMatchObject(ends('done', 'configured'));
    expect(started(run)).toEqual(['apply', 'reboot']);
  });

  it('stays staged if its reboot is skipped', () => {
    const run = open('staged');
    step(run, 0, has('old', 'new'));
    run.check();
    expect(listAvailableChoices(run.state())).toEqual(['skip', 'abort']);
    run.choose('skip');
    expect(run.state()).toMatchObject(ends('skipped', 'staged'));
    expect(started(run)).toEqual(['apply']);
  });

  it("restores the node's earlier cordon if the reboot with drain removed it", () => {
    const run = open('staged', { cordoned: true });
    step(run, 0, { ...has('old', 'new'), cordoned: true });
    run.check();
    run.confirm();
    run.end(exit(0), 'not known');
    const about = { address: '10.0.0.4', ticket: run.state().step?.ticket ?? -1 };
    const observation = bootedWith('new', 'new');
    const { effects } = advanceRun(run.state(), { type: 'observed', ...about, observation });
    expect(effects).toEqual([{ type: 'cordon', ...about }]);
  });
});

it('a configuration that only an upgrade uses needs neither trial nor reboot', () => {
  const run = open('written');
  step(run, 0, configured);
  expect(run.state()).toMatchObject(ends('done', 'configured'));
});

it('a node that refuses its configuration is untouched, and can be tried again', () => {
  const run = open('trial');
  step(run, 1, asBefore);
  expect(run.state()).toMatchObject({ phase: 'failed', nodes: [{ condition: 'untouched' }] });
  expect(listAvailableChoices(run.state())).toEqual(['retry', 'skip', 'abort']);
});

/** Runs to the end of each way, as events. */
const ways: Readonly<Record<string, (run: Recorder) => void>> = {
  trial: (run) => {
    step(run, 0, onTrial);
    run.check();
    step(run, 0, configured);
  },
  staged: (run) => {
    step(run, 0, has('old', 'new'));
    run.check();
    step(run, 0, bootedWith('new', 'new'));
  },
};

it.each(['trial', 'staged'] as const)(
  'a run that is killed and resumed at any point never restarts a command (%s)',
  (method) => {
    const run = open(method);
    ways[method]?.(run);
    const events = run.entries().map(({ event }) => event);
    for (const at of events.keys()) {
      const state = replayRun(run.state().plan, events.slice(0, at));
      const { state: resumed, effects } = advanceRun(state, { type: 'resumed' });
      const types = effects.map(({ type }) => type);
      expect(types, `${at}`).not.toContain('start');
      expect(types.length, `${at}`).toBeGreaterThan(0);
      expect(resumed).toMatchObject({ action: state.action, at: state.at });
      const isRunning = state.step !== null && state.step.end === null && state.phase === 'working';
      expect(types.includes('attach'), `${at}`).toBe(isRunning);
    }
  },
);

const pickDigest = (nth: number) => ['old', 'new', 'new', 'old', 'other', null][nth % 6] ?? null;

/** A random event, as a run that applies configurations has it. */
function applyEvent(draw: Draw, state: RunState, past: readonly RunEvent[]): RunEvent {
  const event = eventOf(draw, state, past);
  const active = pickDigest(draw.nth);
  const disk = pickDigest(draw.nth >> 2);
  if (event.type === 'observed') {
    const isUnread = draw.nth % 11 === 0;
    const observation = { ...event.observation, ...(!isUnread && { configuration: { active, disk } }) };
    return { ...event, observation };
  }
  if (event.type === 'step ended') return { ...event, end: draw.nth % 4 === 0 ? event.end : exit(0) };
  if (event.type === 'checked' && event.found) {
    const method = (['trial', 'staged', 'written'] as const)[draw.nth % 3] ?? 'trial';
    const before = { ...event.found.before, configuration: replacement(method) };
    return { ...event, found: { ...event.found, before } };
  }
  if (event.type === 'gate failed' || event.type === 'cordon failed') {
    const { address = '' } = state.plan.nodes[state.at] ?? {};
    return { type: 'trial over', address, ticket: state.step?.ticket ?? -1 };
  }
  if (event.type !== 'chosen' || draw.nth % 2 === 0) return event;
  const offered = listAvailableChoices(state).filter((choice) => choice !== 'abort');
  return { ...event, choice: offered[draw.nth % offered.length] ?? 'retry' };
}

function hold(claim: boolean, rule: string): void {
  if (!claim) throw new Error(rule);
}

/** What holds after each event, whatever happens. */
function holdAll(previous: RunState, event: RunEvent, { state, effects }: ReturnType<typeof advanceRun>): void {
  const starts = effects.filter(({ type }) => type === 'start');
  hold(starts.length <= 1, 'one start at a time');
  if (starts.length > 0) {
    hold(event.type === 'confirmed' && previous.phase === 'confirming', 'only a confirmation starts');
    const isOver = previous.step === null || previous.step.end !== null;
    hold(isOver || previous.nodes[previous.at]?.state === 'failed', 'nothing else runs');
  }
  state.nodes.forEach((own, index) => {
    hold(own.starts <= own.confirmations, 'no start without its confirmation');
    if (own.state === 'done') hold(own.condition === 'configured', 'done is configured');
    const isLeft = own.state === 'skipped' || own.state === 'failed';
    hold(!isLeft || own.condition !== 'configured' || index === state.at, 'what is configured is done');
  });
  if (state.phase === 'failed') hold(listAvailableChoices(state).length > 1, 'a way on');
  hold(describeRunPhase(state) !== '', 'words for where it stands');
}

it('no event sequence leaves a node in an undefined state or starts an unconfirmed command', async () => {
  const reached = new Set<string>();
  const plan = applyPlan();
  const property = fc.property(draws, (sequence) => {
    let { state } = initRunState(plan);
    const past: RunEvent[] = [];
    for (const draw of sequence) {
      const event = applyEvent(draw, state, past);
      const next = advanceRun(state, event);
      holdAll(state, event, next);
      for (const { type } of next.effects) if (type === 'start') reached.add(`start ${next.state.step?.action}`);
      past.push(event);
      ({ state } = next);
      for (const own of state.nodes) reached.add(own.condition);
    }
    expect(replayRun(plan, past)).toEqual(state);
  });
  await fc.assert(property, { numRuns: cases(1000) });
  for (const what of [
    ...['start apply', 'start keep', 'start reboot', 'on trial', 'on trial, without an end'],
    ...['reverted', 'staged', 'configured', 'not as planned', 'untouched', 'not well'],
  ]) {
    expect(reached).toContain(what);
  }
});
