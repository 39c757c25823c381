import { describe, expect, it } from 'vitest';
import type { ApplyMethod } from '../../../../source/domain/apply/change.ts';
import { type ApplyCommandStatus, assessApply } from '../../../../source/domain/run/kinds/apply.ts';
import type { NodeObservation, StateBeforeStep, TalosctlExit } from '../../../../source/domain/run/types.ts';
import { beforeApply, bootedWith, has } from '../apply-lab.ts';
import { exit, silent } from '../run-lab.ts';

const unknown: TalosctlExit = { kind: 'unknown' };
const applied: ApplyCommandStatus = { action: 'apply', end: exit(0), isTrialOver: false };
const applying: ApplyCommandStatus = { ...applied, end: null };
const refused: ApplyCommandStatus = { ...applied, end: exit(1) };
const lost: ApplyCommandStatus = { ...applied, end: unknown };
const over: ApplyCommandStatus = { ...applied, isTrialOver: true };
const kept: ApplyCommandStatus = { ...applied, action: 'keep' };
const notKept: ApplyCommandStatus = { ...kept, end: exit(1) };
const rebooted: ApplyCommandStatus = { ...applied, action: 'reboot' };
const notRebooted: ApplyCommandStatus = { ...rebooted, end: exit(1) };

const verdict = (now: NodeObservation, step: ApplyCommandStatus, before: StateBeforeStep) =>
  assessApply({ before, now, isMember: true, step });

describe('the node condition by active and on-disk configuration', () => {
  it.each([
    ['trial', 'new', 'old', applying, 'on its way', false],
    ['trial', 'new', 'old', applied, 'on trial', false],
    ['trial', 'new', 'old', lost, 'on trial', false],
    ['trial', 'new', 'old', over, 'on trial, without an end', true],
    ['trial', 'new', 'old', notKept, 'on trial, without an end', true],
    ['trial', 'new', 'new', kept, 'configured', true],
    ['trial', 'new', 'new', applied, 'not as planned', true],
    ['trial', 'old', 'old', over, 'reverted', true],
    ['trial', 'old', 'old', kept, 'reverted', true],
    ['trial', 'old', 'old', refused, 'untouched', true],
    ['trial', 'old', 'old', lost, 'untouched', false],
    ['trial', 'old', 'old', applying, 'on its way', false],
    ['trial', 'other', 'old', applied, 'not as planned', true],
    ['trial', 'other', 'old', applying, 'not as planned', false],
    ['written', 'new', 'new', applied, 'configured', true],
    ['staged', 'old', 'new', applied, 'staged', true],
    ['staged', 'old', 'other', applied, 'not as planned', true],
    ['staged', 'old', 'new', rebooted, 'on its way', false],
    ['staged', 'old', 'new', notRebooted, 'staged', true],
    // Before Talos 1.10 the disk is not known.
    ['trial', 'new', null, applied, 'on trial', false],
    ['trial', 'new', null, kept, 'configured', true],
    ['staged', 'old', null, applied, 'staged', true],
    ['written', 'old', null, refused, 'untouched', true],
    ['trial', null, null, applied, 'on its way', false],
  ] as const)(
    'method %s, active %s, on disk %s, after step %o is "%s"',
    (method, active, disk, step, condition, isFinal) => {
      expect(verdict(has(active, disk), step, beforeApply(method))).toMatchObject({ condition, isFinal });
    },
  );
});

describe('the node condition by health', () => {
  it.each([
    ['is away', { ...silent, configuration: { active: 'new', disk: 'new' } }, 'does not answer'],
    ['a service is down', { ...has('new', 'new'), servicesDown: ['kubelet'] }, 'not well'],
    ['is cordoned by somebody', { ...has('new', 'new'), cordoned: true }, 'configured'],
  ] as const)('is assessed after a kept trial when the node %s', (_, now, condition) => {
    expect(verdict(now as NodeObservation, kept, beforeApply('trial')).condition).toBe(condition);
  });

  it.each([
    ['well', {}, 'configured'],
    ['still cordoned by the drain', { cordoned: true }, 'left cordoned'],
    ['still booting', { stage: 'booting' }, 'not well'],
  ] as const)('is assessed after rebooting into a staged configuration: %s', (_, patch, condition) => {
    const now = { ...bootedWith('new', 'new'), ...patch };
    expect(verdict(now, rebooted, beforeApply('staged')).condition).toBe(condition);
  });

  it('is unhealthy if the drain removed an existing cordon', () => {
    const was = (method: ApplyMethod) => ({ ...beforeApply(method), cordoned: true });
    expect(verdict(bootedWith('new', 'new'), rebooted, was('staged')).condition).toBe('not well');
    expect(verdict(has('new', 'new'), kept, was('trial')).condition).toBe('configured');
  });
});

it('a reboot that does not activate the staged configuration is "not as planned"', () => {
  expect(verdict(bootedWith('old', 'new'), rebooted, beforeApply('staged'))).toEqual({
    condition: 'not as planned',
    reasons: ['it has rebooted, but not with the new configuration'],
    isFinal: true,
  });
});

it.each([
  ['v1.14.0', 'on trial, without an end'],
  ['v1.14.1', 'not as planned'],
])('a refused command stops the timer of a trial only on an older Talos (%s)', (version, condition) => {
  expect(verdict(has('new', 'old'), notKept, { ...beforeApply('trial'), version }).condition).toBe(condition);
});
