import { describe, expect, it } from 'vitest';
import type { ApplyTask, PowerTask } from '../../../../source/domain/power/types.ts';
import { assessPowerTask, type PowerCommandStatus } from '../../../../source/domain/run/kinds/power.ts';
import type { NodeObservation, TalosctlExit } from '../../../../source/domain/run/types.ts';
import { reboot, reset, resetVar, rollback, shutdown } from '../power-lab.ts';
import { before, exit, newVersion, rolledBack, silent, unchanged, upgraded } from '../run-lab.ts';

const unknown: TalosctlExit = { kind: 'unknown' };
const ended: PowerCommandStatus = { end: exit(0), isRefused: false, isSequenceDone: false };
const running: PowerCommandStatus = { ...ended, end: null };
const reported: PowerCommandStatus = { ...running, isSequenceDone: true };
const lost: PowerCommandStatus = { ...ended, end: unknown };
const refused: PowerCommandStatus = { ...ended, end: exit(1), isRefused: true };

/** With another boot, and all well. */
const back: NodeObservation = rolledBack;
const gone: NodeObservation = { ...silent, member: 'gone' };

function verdict(task: PowerTask, now: NodeObservation, step: PowerCommandStatus, was = before) {
  return assessPowerTask(
    { ...(task as Exclude<PowerTask, ApplyTask>), overrides: [] },
    { before: was, now, isMember: true, step },
  );
}

describe('assessing a reboot', () => {
  it.each([
    ['back and well', back, ended, 'rebooted', true],
    ['back, while talosctl hangs', back, running, 'rebooted', true],
    ['back, with another version', upgraded, ended, 'not as planned', true],
    ['back, and a service is down', { ...back, servicesDown: ['kubelet'] }, ended, 'not well', false],
    ['back, and its member is behind', { ...back, member: 'behind' }, ended, 'not well', false],
    ['back, and cordoned', { ...back, cordoned: true }, ended, 'left cordoned', false],
    ['back, its version not told', { ...back, version: null }, ended, 'not well', false],
    ['away', silent, running, 'does not answer', false],
    ['still there', unchanged, running, 'on its way', false],
    ['still there, turned down', unchanged, refused, 'untouched', true],
    ['still there, talosctl is lost', unchanged, lost, 'untouched', false],
    ['still there, talosctl has ended well', unchanged, ended, 'not as planned', false],
    ['cordoned, the drain failed', { ...unchanged, cordoned: true }, { ...lost, end: exit(1) }, 'untouched', false],
  ] as const)('%s', (_, now, step, condition, isFinal) => {
    expect(verdict(reboot, now as NodeObservation, step)).toMatchObject({ condition, isFinal });
  });
});

describe('assessing a shutdown', () => {
  it.each([
    ['away, as talosctl has told', silent, reported, 'shut down', true],
    ['away, talosctl has ended well', silent, ended, 'shut down', true],
    ['away, nobody has told anything yet', silent, running, 'on its way', false],
    ['away, talosctl is lost', silent, lost, 'does not answer', false],
    ['still there', unchanged, running, 'on its way', false],
    ['still there, turned down', unchanged, refused, 'untouched', true],
    ['booted again', back, ended, 'not as planned', true],
  ] as const)('%s', (_, now, step, condition, isFinal) => {
    expect(verdict(shutdown, now, step)).toMatchObject({ condition, isFinal });
  });

  it('reports that the node did shut down, even if it was powered on again before the check', () => {
    const words = 'was shut down, but has booted since: someone powered it on, or it starts on its own';
    for (const step of [ended, reported]) expect(verdict(shutdown, back, step).reasons).toEqual([words]);
    expect(verdict(shutdown, back, lost).reasons).toEqual(['has rebooted and is still a node of this cluster']);
  });
});

describe('assessing a rollback', () => {
  it('succeeds if the node runs a different version or schematic', () => {
    expect(verdict(rollback, upgraded, ended)).toMatchObject({ condition: 'rolled back', isFinal: true });
    const other = { ...back, schematic: 'bbbb' };
    expect(verdict(rollback, other, ended)).toMatchObject({ condition: 'rolled back', isFinal: true });
  });

  it('fails if the node boots the same system again', () => {
    expect(verdict(rollback, back, ended)).toEqual({
      condition: 'not as planned',
      reasons: [`still runs ${before.version}: the other installation did not boot, or has the same version`],
      isFinal: true,
    });
  });

  it('compares schematics only if both are known', () => {
    const unread = { ...before, schematic: null };
    expect(verdict(rollback, back, ended, unread)).toEqual({
      condition: 'not as planned',
      reasons: [`still runs ${before.version}: unknown whether it is a different system`],
      isFinal: true,
    });
    const untold = { ...back, schematic: null, extensions: null };
    expect(verdict(rollback, untold, ended)).toMatchObject({ condition: 'not well', isFinal: false });
    const stock = { ...back, schematic: null, extensions: [] };
    expect(verdict(rollback, stock, ended)).toMatchObject({ condition: 'rolled back', isFinal: true });
  });

  it('reports the node as unhealthy until its etcd member is back', () => {
    const ill: NodeObservation = { ...upgraded, member: 'gone' };
    expect(verdict(rollback, ill, ended)).toMatchObject({ condition: 'not well', isFinal: false });
  });
});

describe('assessing a reset', () => {
  it.each([
    ['away, and its member left', gone, reported, 'reset', true],
    ['away, its member still listed', { ...silent, member: 'behind' }, reported, 'not well', false],
    ['away, its member not known', { ...silent, member: 'not known' }, reported, 'not well', false],
    ['away before talosctl told it', gone, running, 'on its way', false],
    ['away, talosctl is lost', gone, lost, 'does not answer', false],
    ['a node of this cluster again', back, reported, 'not as planned', true],
    ['still there, turned down', unchanged, refused, 'untouched', true],
  ] as const)('%s', (_, now, step, condition, isFinal) => {
    expect(verdict(reset, now as NodeObservation, step)).toMatchObject({ condition, isFinal });
  });

  it('accepts a leftover etcd member if the reset was not graceful', () => {
    const task: PowerTask = { ...reset, kind: 'reset', graceful: false } as PowerTask;
    const listed: NodeObservation = { ...silent, member: 'behind' };
    expect(verdict(task, listed, reported)).toMatchObject({ condition: 'reset', isFinal: true });
  });

  const marked = { ...before, wipeMarks: [{ name: 'EPHEMERAL', uuid: 'a' }] };

  it.each([
    ['back with its old file system', resetVar, { ...back, unwiped: ['EPHEMERAL'] }, reported, 'not as planned'],
    ['back, its volumes unread', resetVar, back, reported, 'on its way'],
    ['back with a new file system', resetVar, { ...back, unwiped: [] }, reported, 'reset'],
    ['back with a new file system, talosctl is lost', resetVar, { ...back, unwiped: [] }, lost, 'reset'],
    ['just gone silent', reset, gone, reported, 'on its way'],
    ['silent for long', reset, { ...gone, hasStayedAway: true }, reported, 'reset'],
    ['in maintenance mode', reset, { ...gone, hasLostIdentity: true }, reported, 'reset'],
  ] as const)('needs proof of the wipe: %s', (_, task, now, step, condition) => {
    expect(verdict(task, now, step, marked).condition).toBe(condition);
  });

  it('waits for the node to come back healthy if the configuration is kept', () => {
    expect(verdict(resetVar, back, reported)).toMatchObject({ condition: 'reset', isFinal: true });
    expect(verdict(resetVar, { ...back, member: 'gone' }, reported)).toMatchObject({ condition: 'not well' });
    expect(verdict(resetVar, back, running)).toMatchObject({ condition: 'on its way' });
    expect(verdict(resetVar, back, lost)).toMatchObject({ condition: 'not as planned', isFinal: true });
    expect(verdict(resetVar, { ...back, version: newVersion }, reported).condition).toBe('reset');
  });
});

it('keeps waiting when it is unknown whether the node rebooted', () => {
  const blind = { ...before, bootId: null, bootMarker: null };
  expect(verdict(reboot, { ...unchanged, bootId: null, bootMarker: null }, ended, blind)).toMatchObject({
    condition: 'not as planned',
    reasons: ['unknown whether it rebooted'],
    isFinal: false,
  });
});

describe('a node whose command failed partway', () => {
  const failed: PowerCommandStatus = { ...ended, end: exit(1) };

  it.each([
    ['its member has left', { ...unchanged, member: 'gone' }, reset, 'its etcd member is gone'],
    ['its services were stopped', { ...unchanged, servicesDown: ['kubelet'] }, shutdown, 'kubelet'],
    ['it is not ready', { ...unchanged, ready: false }, reboot, 'not ready'],
  ] as const)('is reported as unhealthy, not untouched, if %s', (_, now, task, words) => {
    const reported = verdict(task, now as NodeObservation, failed);
    expect(reported).toMatchObject({ condition: 'not well', isFinal: false });
    expect(reported.reasons.join()).toContain(words);
  });

  it('is reported as untouched if it is healthy or the request was rejected', () => {
    expect(verdict(reset, unchanged, failed)).toMatchObject({ condition: 'untouched', isFinal: true });
    const ill: NodeObservation = { ...unchanged, servicesDown: ['kubelet'] };
    expect(verdict(reboot, ill, refused)).toMatchObject({ condition: 'untouched', isFinal: true });
  });
});
