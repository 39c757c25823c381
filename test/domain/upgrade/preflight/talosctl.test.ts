import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import type { TalosctlProgram } from '../../../../source/domain/preflight/survey.ts';
import { builtInReleases } from '../../../../source/domain/talos/releases.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { findTalosctlProblem } from '../../../../source/domain/upgrade/other-talosctl.ts';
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
    ['v1.13.3', 'passed', `talosctl v1.13.3 can make every call; ${advice}`],
    ['v1.13.7', 'passed', 'talosctl v1.13.7 can make every call'],
    ['v1.12.8', 'passed', `talosctl v1.12.8 can make every call; ${advice}`],
    ['v1.15.0', 'passed', 'talosctl v1.15.0 can make every call'],
    [
      'v1.11.2',
      'warning',
      'talosctl v1.11.2 on this computer is untested with Talos 1.13, though no call is known to fail',
    ],
  ] as const)('judges client %s for Talos 1.13', (client, status, summary) => {
    expect(talosctlCheck([talosctl(client)])).toMatchObject({ status, summary });
  });

  const older = { nodes: controlPlanes(3, { version: version('v1.12.11') }) };

  it('blocks one that cannot pull, and says how to get another on this computer', () => {
    const { status, findings } = talosctlCheck([talosctl('v1.15.0')], older);
    expect(status).toBe('blocked');
    expect(findings).toMatchObject([{ address: null, canOverride: false }]);
    expect(findings[0]?.reason).toBe('talosctl v1.15.0 on this computer cannot pull an image on Talos 1.12');
    expect(findings[0]?.remedy).toMatch(
      /^get talosctl v1.13.9 on this computer, then pass --talosctl ~\/talosctl-v1.13.9\/talosctl\. .*download\/v1.13.9\//,
    );
  });

  it('names the jump host and its setting if talosctl runs there', () => {
    const input = makeInput({ ...older, cluster: { programs: [talosctl('v1.15.0')] } });
    const [finding] = checkOf(buildUpgradePlan({ ...input, remoteHost: 'me@bastion' }), 'talosctl').findings;
    expect(finding?.reason).toContain('v1.15.0 on me@bastion cannot');
    expect(finding?.remedy).toContain("on the jump host me@bastion, then set the jump host's talosctlPath to ~/");
    expect(finding?.remedy).not.toContain('--talosctl');
  });

  it('judges the pull by the default talosctl, which makes it', () => {
    const statusOf = (standard: string, ofMinor: string) =>
      talosctlCheck([talosctl(standard), talosctl(ofMinor, '1.12', '/opt/1.12')], older).status;
    expect(statusOf('v1.15.0', 'v1.12.11')).toBe('blocked');
    expect(statusOf('v1.14.9', 'v1.12.11')).toBe('passed');
    expect(statusOf('v1.14.9', 'v1.15.0')).toBe('warning');
  });

  it("names the minor's entry if that is the talosctl to replace", () => {
    expect(talosctlCheck([talosctl('v1.13.9'), talosctl('v1.9.5', '1.12', '/opt/old')], older).findings).toMatchObject([
      { remedy: expect.stringContaining('set talosctl.perMinor to {"1.12": "~/talosctl-v1.13.9/talosctl"}') },
    ]);
  });

  it('does not block a rollback, which pulls nothing, and names the talosctl of the newer side', () => {
    const input = makeInput({ cluster: { programs: [talosctl('v1.15.0')] } });
    expect(findTalosctlProblem(input, { from: 'v1.12.3', to: 'v1.11.5', isRollback: true })).toMatchObject({
      status: 'warning',
      remedy: expect.stringContaining('get talosctl v1.12.11 '),
    });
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
      summary: expect.stringContaining('untested with Talos 1.12 to 1.13'),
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

it.each([
  [
    'v1.13.9',
    [expect.stringMatching(/^for step 3, talosctl v1.13.9 on this computer is untested with Talos 1.14 to 1.15/)],
  ],
  ['v1.15.0', []],
])('a way of several minors says at its start whether talosctl %s will do', (client, reasons) => {
  const input = makeInput({
    releases: builtInReleases,
    cluster: { programs: [talosctl(client)] },
    choices: { target: { version: 'v1.15.0', image: null } },
  });
  const later = checkOf(buildUpgradePlan(input), 'path').findings.filter(({ remedy }) =>
    remedy?.includes('get talosctl v1.15.0'),
  );
  expect(later.map(({ reason }) => reason)).toEqual(reasons);
});
