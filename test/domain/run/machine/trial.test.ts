import { describe, expect, it } from 'vitest';
import {
  describeTrialCountdown,
  findConfigChangeBlocker,
  getTrialDeadline,
  isTrialEndedExternally,
} from '../../../../source/domain/run/machine/trial.ts';
import type { ConfigReplacement, RunAction } from '../../../../source/domain/run/types.ts';
import { replayJournal } from '../../../../source/state/run/run-progress.ts';
import { beforeApply } from '../apply-lab.ts';
import type { Recorder } from '../recorder.ts';
import { silent } from '../run-lab.ts';
import { applied, applyPlan, onTrial } from '../trial-lab.ts';

const second = 1000;

/** How long the trial lasts after the last event, in seconds; null if nothing is on trial. */
function leftOf(run: Recorder): number | null {
  const entries = run.entries();
  const { state, appliedAt } = replayJournal(applyPlan, entries);
  const end = getTrialDeadline(state, appliedAt);
  return end === null ? null : (end - (entries.at(-1)?.at ?? 0)) / second;
}

describe('the trial countdown', () => {
  it('starts when talosctl exits', () => {
    const run = applied('trial');
    expect(leftOf(run)).toBe(60);
    run.see(onTrial);
    expect(leftOf(run)).toBe(50);
  });

  it('subtracts the time that passed while talos-tui was not running', () => {
    const run = applied('trial');
    const last = run.entries().at(-1);
    if (last?.event.type !== 'step ended') throw new Error('talosctl has not ended');
    const entries = [...run.entries().slice(0, -1), { ...last, event: { ...last.event, ago: 20 * second } }];
    const { state, appliedAt } = replayJournal(applyPlan, entries);
    expect(getTrialDeadline(state, appliedAt)).toBe(last.at + 40 * second);
  });

  it("runs even if talosctl's exit status is unknown", () => {
    const run = applied('trial', null);
    run.see(onTrial);
    expect(leftOf(run)).toBe(50);
  });

  it('runs if talosctl failed because the new configuration made the node unreachable', () => {
    const run = applied('trial', 1);
    expect(leftOf(run)).toBeNull();
    run.see(silent);
    expect(leftOf(run)).toBe(50);
    expect(describeTrialCountdown(run.state(), 50 * second)).toBe(
      'pi does not respond. Its configuration reverts automatically in 0:50.',
    );
  });

  it('continues if the command to keep the configuration never starts', () => {
    const run = applied('trial');
    run.see(onTrial);
    run.check({ before: beforeApply('trial') });
    run.confirm();
    expect(leftOf(run)).toBeNull();
    const ticket = run.state().step?.ticket ?? -1;
    run.send({ type: 'not started', reason: 'no room on the disk', address: '10.0.0.4', ticket });
    expect(leftOf(run)).toBe(20);
  });

  it('is null without a trial', () => {
    expect(leftOf(applied('written'))).toBeNull();
  });
});

const replacement: ConfigReplacement = { method: 'trial', from: 'old', to: 'new' };
const reason = (action: RunAction, active: string | null, disk: string | null) =>
  findConfigChangeBlocker(action, replacement, { active, disk });

const changed = 'somebody else has changed its configuration since it was checked';

it.each([
  ['nothing', 'new', 'old', false],
  ['the disk is unknown (before Talos 1.10)', 'new', null, false],
  ['somebody has written it to the disk', 'new', 'new', true],
  ['somebody has applied another one', 'theirs', 'theirs', true],
  ['it has reverted', 'old', 'old', true],
  ['it cannot be read', null, null, null],
])('detects whether a trial was ended externally: %s', (_, active, disk, expected) => {
  expect(isTrialEndedExternally(replacement, { active, disk })).toBe(expected);
});

describe('the last check before a configuration is applied or kept', () => {
  it("passes if the node's configuration has not changed", () => {
    expect(reason('apply', 'old', 'old')).toBeNull();
    expect(reason('keep', 'new', 'old')).toBeNull();
    expect(reason('reboot', 'old', 'new')).toBeNull();
  });

  it('assumes that an unreadable on-disk configuration (before Talos 1.10) is unchanged', () => {
    expect(reason('apply', 'old', null)).toBeNull();
    expect(reason('keep', 'new', null)).toBeNull();
  });

  it("blocks if someone else's change would be overwritten", () => {
    expect(reason('apply', 'theirs', 'theirs')).toBe(changed);
    expect(reason('apply', 'old', 'staged by them')).toBe(changed);
    expect(reason('keep', 'their trial', 'old')).toBe(changed);
  });

  it('blocks if the trial has already reverted', () => {
    expect(reason('keep', 'old', 'old')).toBe('the new configuration is no longer active');
  });

  it("blocks if the node's configuration cannot be read", () => {
    expect(findConfigChangeBlocker('apply', replacement, undefined)).toBe('its configuration cannot be read');
  });

  it('names the role if that is why', () => {
    const unread = { active: null, disk: null };
    expect(findConfigChangeBlocker('reboot', replacement, { ...unread, isForbidden: true })).toContain('role may not');
    expect(findConfigChangeBlocker('reboot', replacement, unread)).toBe('its configuration cannot be read');
  });
});
