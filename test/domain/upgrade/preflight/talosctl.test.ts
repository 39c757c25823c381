import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import type { TalosctlProgram } from '../../../../source/domain/preflight/survey.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { denied, readAt } from '../../../helpers/nodes.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput, talosctl, workers } from '../../../helpers/plans.ts';

const version = (talosVersion: string) => ({ talosVersion, architecture: 'amd64', platform: 'metal' });

function talosctlCheck(programs: readonly TalosctlProgram[], options: InputOptions = {}): Check {
  return checkOf(buildUpgradePlan(makeInput({ ...options, cluster: { programs } })), 'talosctl');
}

const advice =
  'talosctl 1.13.7 or newer is safer: an older one cannot wait for a check between installing and rebooting';

describe('talosctl', () => {
  it.each([
    ['v1.13.3', 'passed', `talosctl v1.13.3: the same minor; ${advice}`],
    ['v1.13.7', 'passed', 'talosctl v1.13.7: the same minor'],
    ['v1.12.8', 'passed', `talosctl v1.12.8: at most one minor apart; ${advice}`],
    ['v1.14.0', 'passed', 'talosctl v1.14.0: at most one minor apart'],
    ['v1.11.2', 'blocked', 'talosctl v1.11.2 and Talos v1.13.1 on intel are more than one minor apart'],
    ['v1.15.0', 'blocked', 'talosctl v1.15.0 and Talos v1.13.1 on intel are more than one minor apart'],
  ] as const)('checks the version skew of client %s', (client, status, summary) => {
    expect(talosctlCheck([talosctl(client)])).toMatchObject({ status, summary });
  });

  it.each([
    [null, 'pass --talosctl PATH, or '],
    ['1.13', ''],
  ])('names the talosctl to use, and how, if the one for minor %s is too new', (minor, flag) => {
    expect(talosctlCheck([talosctl('v1.15.0', minor)]).findings[0]?.remedy).toBe(
      `download talosctl v1.13.9 from GitHub; then ${flag}set talosctl.perMinor to {"1.13": "PATH"} in config.json`,
    );
  });

  it('can be overridden, node by node', () => {
    const programs = [talosctl('v1.11.2')];
    const of = (numbers: readonly number[]) =>
      numbers.map((number) => ({ check: 'talosctl', address: `10.0.0.${number}` }) as const);
    const nodes = controlPlanes(3);
    expect(talosctlCheck(programs, { nodes, choices: { overrides: of([1, 2]) } }).status).toBe('blocked');
    expect(talosctlCheck(programs, { nodes, choices: { overrides: of([1, 2, 3]) } }).status).toBe('warning');
  });

  it("checks the binary configured for the node's minor, and only for nodes being upgraded", () => {
    const nodes = [...controlPlanes(3), ...workers(1, { version: version('v1.12.3') })];
    const one = talosctl('v1.12.5', '1.12', '/opt/1.12');
    expect(talosctlCheck([talosctl('v1.10.0'), one], { nodes }).status).toBe('passed');
  });

  it('warns if it is more than one minor away from the target version', () => {
    const nodes = controlPlanes(3, { version: version('v1.12.11') });
    expect(talosctlCheck([talosctl('v1.11.2')], { nodes })).toMatchObject({
      status: 'warning',
      summary: expect.stringContaining('more than one minor away from v1.13.9'),
    });
  });

  it('waits while its version is loading', () => {
    const program = { path: '/usr/bin/talosctl', minor: null, version: loadingState };
    expect(talosctlCheck([program])).toMatchObject({
      status: 'reading',
      summary: 'reading the version of /usr/bin/talosctl',
    });
  });

  it('blocks where its version cannot be read', () => {
    const hint = 'install talosctl';
    const error = { kind: 'talosctl-missing', message: 'not found', hint } as const;
    const program = {
      path: 'talosctl',
      minor: null,
      version: { status: 'failed', at: readAt, error },
    } as const;
    expect(talosctlCheck([program], { nodes: controlPlanes(5) })).toMatchObject({
      status: 'blocked',
      summary: 'the version of talosctl, for cp-2, cp-3, cp-4 and 2 more, is unknown: not found',
      findings: [{ remedy: hint, canOverride: false }],
    });
    expect(talosctlCheck([{ ...program, version: denied }]).findings[0]?.remedy).toBe('check that it can be started');
  });

  it('is skipped if there is no node to upgrade', () => {
    const choices = { target: { version: 'v1.13.1', image: null } };
    expect(talosctlCheck([talosctl('v1.6.4')], { choices })).toMatchObject({
      status: 'skipped',
      summary: 'no node to upgrade',
    });
  });
});

it('blocks if talosctl reports an invalid version', () => {
  expect(talosctlCheck([talosctl('master')])).toMatchObject({
    status: 'blocked',
    summary: 'the version of talosctl, for intel, m1mac, ryzen, is unknown: it reports master',
  });
});
