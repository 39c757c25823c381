import { describe, expect, it } from 'vitest';
import { describeRunChoice } from '../../../source/domain/run/choice-text.ts';
import { listAvailableChoices } from '../../../source/domain/run/choices.ts';
import { advanceRun } from '../../../source/domain/run/state-machine.ts';
import { getTrialDeadline } from '../../../source/domain/run/trial.ts';
import { beforeApply, has } from './apply-lab.ts';
import type { Recorder } from './recorder.ts';
import { silent } from './run-lab.ts';
import { applied, onTrial } from './trial-lab.ts';

const address = '10.0.0.4';

/** The user is asked whether to keep what is on trial. */
function asked(): Recorder {
  const run = applied('trial');
  run.see(onTrial);
  run.check({ before: beforeApply('trial') });
  return run;
}

describe('a trial that somebody else ends', () => {
  it('withdraws the question whether to keep it, and says what the node has', () => {
    const run = asked();
    expect(run.state().phase).toBe('confirming');
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    expect(run.state()).toMatchObject({ phase: 'working', pendingConfirmation: null });
    run.see(has('theirs', 'theirs'));
    expect(run.state()).toMatchObject({ phase: 'failed' });
    expect(run.state().nodes[0]).toMatchObject({ condition: 'not as planned' });
  });

  it('says so if the new configuration has become permanent, and lets the user accept it', () => {
    const run = asked();
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    run.see(has('new', 'new'));
    const { nodes } = run.state();
    expect(nodes[0]?.reasons[0]).toMatch(/^somebody else .* made the new one permanent: it does not revert/);
    expect(listAvailableChoices(run.state())).toEqual(['keep', 'skip', 'abort']);
    expect(getTrialDeadline(run.state(), 0)).toBeNull();
    run.choose('keep');
    run.check({ before: beforeApply('trial') });
    run.confirm();
    run.started();
    run.end({ kind: 'code', code: 0 }, 'not known');
    run.see(has('new', 'new'));
    expect(run.state().nodes[0]).toMatchObject({ state: 'done', condition: 'configured' });
  });

  it('promises no end of the trial any more, also once theirs is over', () => {
    const run = asked();
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    run.see(has('theirs', 'old'));
    run.see(onTrial);
    expect(run.state().nodes[0]).toMatchObject({ condition: 'on trial, without an end' });
    expect(getTrialDeadline(run.state(), 0)).toBeNull();
  });

  it('ends the countdown also while the run is paused', () => {
    const run = asked();
    run.send({ type: 'paused' });
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    run.see(has('theirs', 'theirs'));
    expect(run.state()).toMatchObject({ phase: 'failed' });
    expect(getTrialDeadline(run.state(), 0)).toBeNull();
  });

  it('asks again if it was a false alarm', () => {
    const run = asked();
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    run.see(onTrial);
    expect(run.state()).toMatchObject({ phase: 'checking', action: 'keep' });
  });
});

describe('a configuration that could not be kept, because talosctl never started', () => {
  it('is looked at further: it reverts by itself', () => {
    const run = asked();
    run.confirm();
    const { step } = run.state();
    const event = { type: 'not started', reason: 'why', address, ticket: step?.ticket ?? -1 } as const;
    const { state, effects } = advanceRun(run.state(), event);
    expect(state).toMatchObject({ phase: 'failed', reasons: ['why'], step: { action: 'apply' } });
    expect(effects).toEqual([{ type: 'watch', address, ticket: state.step?.ticket }]);
    run.send(event);
    run.see(has('old', 'old'));
    expect(run.state().nodes[0]).toMatchObject({ state: 'failed', condition: 'reverted' });
  });
});

describe('the choices for a configuration that is not permanent', () => {
  it('say what a reboot brings', () => {
    const endless = applied('trial');
    endless.see(onTrial);
    const ticket = endless.state().step?.ticket ?? -1;
    endless.send({ type: 'trial over', address, ticket });
    endless.see(onTrial);
    expect(endless.state().nodes[0]).toMatchObject({ condition: 'on trial, without an end' });
    expect(describeRunChoice('reboot', endless.state()).does).toBe(
      'Checks pi and asks for confirmation; then drains and reboots it. It has its previous configuration after that.',
    );
    expect(describeRunChoice('abort', endless.state()).does).toMatch(
      / are configured\. pi has its new configuration on trial until its next reboot\.$/,
    );
  });
});

describe('a talosctl that is gone without an exit code', () => {
  it('is not waited for long if the node has its previous configuration', () => {
    const run = applied('trial', null);
    const ticket = run.state().step?.ticket ?? -1;
    const event = { type: 'observed', observation: has('old', 'old'), address, ticket } as const;
    expect(advanceRun(run.state(), event).effects).toEqual([{ type: 'grace', address, ticket }]);
    run.send(event);
    run.send({ type: 'time is up', address, ticket });
    expect(run.state().phase).toBe('failed');
    expect(run.state().nodes[0]).toMatchObject({ condition: 'untouched' });
  });

  it('is not waited for long either if it was to reboot a node with a staged configuration', () => {
    const run = applied('staged');
    run.see(has('old', 'new'));
    run.check({ before: beforeApply('staged') });
    run.confirm();
    run.started();
    run.end({ kind: 'unknown' }, 'not known');
    const ticket = run.state().step?.ticket ?? -1;
    const observation = { ...has('old', 'new'), cordoned: true };
    const event = { type: 'observed', observation, address, ticket } as const;
    expect(advanceRun(run.state(), event).effects).toEqual([{ type: 'grace', address, ticket }]);
    run.send(event);
    run.send({ type: 'time is up', address, ticket });
    expect(run.state().phase).toBe('failed');
    expect(run.state().nodes[0]).toMatchObject({ condition: 'staged' });
    expect(listAvailableChoices(run.state())).toContain('reboot');
  });
});

describe('the end of a trial', () => {
  it.each([null, 1])('is seen if talosctl ended with %s', (code) => {
    const run = applied('trial', code);
    run.see(code === null ? onTrial : silent);
    const ticket = run.state().step?.ticket ?? -1;
    run.send({ type: 'trial over', address, ticket });
    run.see(has('old', 'old'));
    expect(run.state().phase).toBe('failed');
    expect(run.state().nodes[0]).toMatchObject({ condition: 'reverted' });
  });
});
