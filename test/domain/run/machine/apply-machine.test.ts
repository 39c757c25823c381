import { describe, expect, it } from 'vitest';
import { describeRunChoice, listAvailableChoices } from '../../../../source/domain/run/choices/choices.ts';
import { advanceRun } from '../../../../source/domain/run/machine/state-machine.ts';
import { getTrialDeadline, withMissedTrial } from '../../../../source/domain/run/machine/trial.ts';
import { describeRunLeftovers } from '../../../../source/domain/run/preflight/leftovers.ts';
import { saying } from '../../../helpers/reasons.ts';
import { beforeApply, has } from '../apply-lab.ts';
import type { Recorder } from '../recorder.ts';
import { silent } from '../run-lab.ts';
import { applied, onTrial } from '../trial-lab.ts';

const address = '10.0.0.4';

/** The user is asked whether to keep what is on trial. */
function asked(): Recorder {
  const run = applied('trial');
  run.see(onTrial);
  run.check({ before: beforeApply('trial') });
  return run;
}

it('says that the configuration of a silent node is unknown, and how to find out', () => {
  const run = applied('staged');
  run.see(silent);
  expect(describeRunLeftovers(run.state())).toContain(
    'pi may have its new configuration in use, on trial or staged for its next reboot; check: talos-tui drift pi',
  );
});

it.each([
  ['until it reverts', [], ['during the trial: it did not respond, so the new configuration may have cut it off']],
  ['only for a moment', [onTrial], []],
])('blames a configuration for a silence only if that lasts: %s', (_, between, reasons) => {
  const run = applied('trial');
  run.see(silent);
  for (const observation of between) {
    run.see(observation);
    run.choose('revert');
  }
  run.see(has('old', 'old'));
  expect(run.state().nodes[0]).toMatchObject({ condition: 'reverted', reasons });
});

it('says that a trial has run out only because talos-tui was closed', () => {
  const state = withMissedTrial(asked().state());
  expect(state.step?.missedTrial).toBe('away');
});

it.each(['trial over', 'trial changed'] as const)(
  'says that nobody answered if the question ends with "%s"',
  (type) => {
    const run = asked();
    run.send({ type, address, ticket: run.state().step?.ticket ?? -1 });
    run.see(has('old', 'old'));
    expect(run.state().nodes[0]?.reasons).toEqual(['nobody confirmed the new configuration in time']);
  },
);

it('says what kept a trial from being kept, once that has reverted', () => {
  const run = applied('trial');
  run.see(onTrial);
  run.send({ type: 'checked', address, ticket: run.state().ticket, blocked: ['etcd lags'], found: null });
  run.see(has('old', 'old'));
  expect(run.state().nodes[0]?.reasons).toEqual(['during the trial: etcd lags']);
});

describe('when someone else ends a configuration trial, the run', () => {
  it("cancels the prompt to keep it, and reports the node's actual state", () => {
    const run = asked();
    expect(run.state().phase).toBe('confirming');
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    expect(run.state()).toMatchObject({ phase: 'working', pendingConfirmation: null });
    run.see(has('theirs', 'theirs'));
    expect(run.state()).toMatchObject({ phase: 'failed' });
    expect(run.state().nodes[0]).toMatchObject({ condition: 'not as planned' });
  });

  it('reports that the new configuration became permanent, and lets the user accept it', () => {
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

  it('no longer shows a revert deadline, even after the other trial ends', () => {
    const run = asked();
    run.send({ type: 'trial changed', address, ticket: run.state().step?.ticket ?? -1 });
    run.see(has('theirs', 'old'));
    run.see(onTrial);
    expect(run.state().nodes[0]).toMatchObject({ condition: 'on trial, without an end' });
    expect(getTrialDeadline(run.state(), 0)).toBeNull();
  });

  it('stops the countdown even while paused', () => {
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
  it('is still watched until it reverts automatically', () => {
    const run = asked();
    run.confirm();
    const { step } = run.state();
    const event = { type: 'not started', reason: 'why', address, ticket: step?.ticket ?? -1 } as const;
    const { state, effects } = advanceRun(run.state(), event);
    expect(state).toMatchObject({ phase: 'failed', reasons: saying('why'), step: { action: 'apply' } });
    expect(effects).toEqual([{ type: 'watch', address, ticket: state.step?.ticket }]);
    run.send(event);
    run.see(has('old', 'old'));
    expect(run.state().nodes[0]).toMatchObject({ state: 'failed', condition: 'reverted' });
  });
});

describe('the choices for a configuration that is not permanent', () => {
  it('explain which configuration the node has after a reboot', () => {
    const endless = applied('trial');
    endless.see(onTrial);
    const ticket = endless.state().step?.ticket ?? -1;
    endless.send({ type: 'trial over', address, ticket });
    endless.see(onTrial);
    expect(endless.state().nodes[0]).toMatchObject({ condition: 'on trial, without an end' });
    expect(listAvailableChoices(endless.state())).toContain('reboot');
    expect(describeRunChoice('abort', endless.state())).toMatch(
      / are configured\. pi has its new configuration on trial until its next reboot\.$/,
    );
  });
});

describe('when talosctl disappears without an exit code, the run', () => {
  it('fails after a grace period if the node still has its previous configuration', () => {
    const run = applied('trial', null);
    const ticket = run.state().step?.ticket ?? -1;
    const event = { type: 'observed', observation: has('old', 'old'), address, ticket } as const;
    expect(advanceRun(run.state(), event).effects).toEqual([{ type: 'grace', address, ticket }]);
    run.send(event);
    run.send({ type: 'time is up', address, ticket });
    expect(run.state().phase).toBe('failed');
    expect(run.state().nodes[0]).toMatchObject({ condition: 'untouched' });
  });

  it('fails after a grace period if a node with a staged configuration has not rebooted', () => {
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
  it.each([null, 1])('is detected after talosctl exits with code %s', (code) => {
    const run = applied('trial', code);
    run.see(code === null ? onTrial : silent);
    const ticket = run.state().step?.ticket ?? -1;
    run.send({ type: 'trial over', address, ticket });
    run.see(has('old', 'old'));
    expect(run.state().phase).toBe('failed');
    expect(run.state().nodes[0]).toMatchObject({ condition: 'reverted' });
  });
});
