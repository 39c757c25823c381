import { describe, expect, it } from 'vitest';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput, workers } from '../../../helpers/plans.ts';

function versionCheck(from: string, to: string, options: Pick<InputOptions, 'choices'> = {}): Check {
  const version = { talosVersion: from, architecture: 'amd64', platform: 'metal' };
  const facts = { version, kubernetesVersion: 'v1.33.6' };
  const nodes = [...controlPlanes(3, facts), ...workers(2, facts)];
  const choices = { target: { version: to, image: null }, ...options.choices };
  return checkOf(buildUpgradePlan(makeInput({ nodes, choices })), 'etcd-version');
}

describe('etcd-version', () => {
  it.each([
    ['v1.12.11', 'v1.13.9', 'etcd 3.6 before and after'],
    ['v1.13.1', 'v1.13.9', 'etcd 3.6 before and after'],
    ['v1.10.3', 'v1.10.9', 'etcd 3.5 before and after'],
  ])('passes from %s to %s', (from, to, summary) => {
    expect(versionCheck(from, to)).toMatchObject({ status: 'passed', summary });
  });

  it.each([
    ['v1.10.9', 'v1.11.6', 'etcd goes from 3.5 to 3.6: once cp-1 is upgraded, going back needs an etcd downgrade'],
    ['v1.13.9', 'v1.14.0', 'etcd goes from 3.6 to 3.7: once cp-1 is upgraded, going back needs an etcd downgrade'],
  ])('warns on the last control plane from %s to %s', (from, to, summary) => {
    expect(versionCheck(from, to)).toMatchObject({
      status: 'warning',
      summary,
      findings: [{ address: '10.0.0.1', canOverride: false }],
    });
  });

  it('passes from an older 1.10 patch, because the first step stays within 1.10', () => {
    expect(versionCheck('v1.10.3', 'v1.11.6').status).toBe('passed');
  });

  it('names the excluded control plane that keeps a rollback possible', () => {
    const check = versionCheck('v1.10.9', 'v1.11.6', { choices: { leftOut: ['10.0.0.2'] } });
    expect(check.summary).toBe(
      'etcd goes from 3.5 to 3.6: once you also upgrade cp-2, going back needs an etcd downgrade',
    );
  });

  it('does not rely for a rollback on an excluded node that already runs the new etcd', () => {
    const facts = (from: string) => ({
      version: { talosVersion: from, architecture: 'amd64', platform: 'metal' },
      kubernetesVersion: 'v1.33.6',
    });
    const [first, , third] = controlPlanes(3, facts('v1.10.9'));
    const second = controlPlanes(3, facts('v1.11.1'))[1];
    const nodes = [first, second, third].filter((node) => node !== undefined);
    const choices = { target: { version: 'v1.11.6', image: null }, leftOut: ['10.0.0.2'] };
    expect(checkOf(buildUpgradePlan(makeInput({ nodes, choices })), 'etcd-version').summary).toBe(
      'etcd goes from 3.5 to 3.6: once cp-1 is upgraded, going back needs an etcd downgrade',
    );
  });

  it('passes if only workers still run the old Talos', () => {
    const version = (talosVersion: string) => ({ talosVersion, architecture: 'amd64', platform: 'metal' });
    const nodes = [
      ...controlPlanes(3, { version: version('v1.14.0'), kubernetesVersion: 'v1.33.6' }),
      ...workers(1, { version: version('v1.13.9'), kubernetesVersion: 'v1.33.6' }),
    ];
    const target = { version: 'v1.14.1', image: null };
    const plan = buildUpgradePlan(makeInput({ nodes, choices: { target } }));
    expect(plan.step).toMatchObject({ from: 'v1.13.9', to: 'v1.14.1', etcd: null });
    expect(checkOf(plan, 'etcd-version')).toMatchObject({ status: 'passed' });
  });

  it('is skipped if there is no node to upgrade', () => {
    expect(versionCheck('v1.13.9', 'v1.13.9')).toMatchObject({
      status: 'skipped',
      summary: 'no node to upgrade',
    });
  });

  it('passes if all control planes are excluded', () => {
    const leftOut = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
    expect(versionCheck('v1.10.9', 'v1.11.6', { choices: { leftOut } }).status).toBe('passed');
    expect(versionCheck('v1.14.9', 'v1.15.0', { choices: { leftOut } })).toMatchObject({
      status: 'passed',
      summary: 'etcd is not upgraded',
    });
  });

  it("warns if a release's etcd version is unknown", () => {
    expect(versionCheck('v1.14.9', 'v1.15.0')).toMatchObject({
      status: 'warning',
      summary: 'could not check: unknown which etcd comes with v1.14.9 and v1.15.0',
    });
  });
});
