import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import { findRollbackChange } from '../../../source/domain/power/rollback.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import type { Validation } from '../../../source/domain/preflight/survey.ts';
import { findValidationRequest, type TalosSwitch } from '../../../source/domain/preflight/validation.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { listVersionChanges } from '../../../source/domain/upgrade/preflight/check.ts';
import {
  findingsAbout,
  inputOf,
  rollback,
  statusesAbout,
  summarize,
  type TalosScene,
  withTarget,
  workerAddress,
} from '../../helpers/changing-talos.ts';
import { ok } from '../../helpers/nodes.ts';
import { talosctl } from '../../helpers/plans.ts';

const accepted: Validation = { kind: 'accepted' };
const refused: Validation = { kind: 'refused', reasons: ['ExtensionServiceConfig/nut-client: bad mount path'] };

/** Gives this verdict on whatever the plan asks for. Null leaves it open. */
function withVerdict(base: PlanInput, changes: readonly TalosSwitch[], verdict: Validation | null): PlanInput {
  const input = { ...base, survey: { ...base.survey, validations: {} } };
  const keys = changes.flatMap((change) => findValidationRequest(input, change)?.key ?? []);
  const validations = verdict ? Object.fromEntries(keys.map((key) => [key, verdict])) : {};
  return { ...input, survey: { ...input.survey, validations } };
}

function planUpgrade(target: string, scene: TalosScene, verdict: Validation | null) {
  const input = withTarget(inputOf(scene), target);
  return buildUpgradePlan(withVerdict(input, listVersionChanges(buildUpgradePlan(input)), verdict));
}

function planRollback(scene: TalosScene, verdict: Validation | null) {
  const input = inputOf(scene);
  const changes = input.nodes.flatMap((node) => findRollbackChange(input, node) ?? []);
  return buildPowerPlan(withVerdict(input, changes, verdict), {
    task: rollback,
    addresses: [workerAddress],
    overrides: [],
  });
}

describe('an upgrade', () => {
  const scene = { running: 'v1.14.9', talosctl: 'v1.15.0' };

  it("is blocked by the refusal of the target's talosctl", () => {
    expect(findingsAbout(/refuses/, planUpgrade('v1.15.0', scene, refused))).toEqual([
      'blocked: talosctl v1.15.0 refuses the configuration of w-1: ExtensionServiceConfig/nut-client: bad mount path; its installer would refuse',
    ]);
  });

  it('says that a refused configuration that is only staged would strand the node', () => {
    const [finding] = findingsAbout(/refuses/, planUpgrade('v1.15.0', scene, { ...refused, isStaged: true }));
    expect(finding).toMatch(/the staged configuration of w-1: .*never respond again$/);
  });

  it('waits for the verdict, and is ready with a good one', () => {
    expect(planUpgrade('v1.15.0', scene, null).verdict).toBe('reading');
    const { verdict, checks } = planUpgrade('v1.15.0', scene, accepted);
    expect(verdict).toBe('ready');
    expect(checks.at(-1)?.summary).toBe('talosctl v1.15.0 accepts the configuration of 1 of 4 nodes');
  });

  it('only warns if talosctl could not run', () => {
    const plan = planUpgrade('v1.15.0', scene, { kind: 'failed', problem: 'timed out' });
    expect(plan.verdict).toBe('ready');
    expect(statusesAbout(/could not check whether the target accepts/, plan)).toBe('warning');
  });

  it.each([
    ['of another patch', 'v1.14.2', 'v1.14.5', 'v1.14.9', 'overridable'],
    ['of another minor', 'v1.14.9', 'v1.14.9', 'v1.15.0', ''],
    ['that is older than the node', 'v1.14.5', 'v1.14.2', 'v1.14.9', ''],
    ['that is newer than a node that goes back', 'v1.14.5', 'v1.14.9', 'v1.14.2', ''],
  ])('weighs the refusal of a talosctl %s', (_, running, program, target, expected) => {
    expect(statusesAbout(/refuses/, planUpgrade(target, { running, talosctl: program }, refused))).toBe(expected);
  });

  it('names a conflict of kernel arguments once, with or without talosctl', () => {
    const read = { configuration: ok(summarize([], { install: { extraKernelArgs: ['a'], grubUseUKICmdline: true } })) };
    expect(statusesAbout(/refuses|rejects/, planUpgrade('v1.15.0', { ...scene, read }, refused))).toBe('blocked');
    expect(statusesAbout(/refuses|rejects/, planUpgrade('v1.15.0', { running: 'v1.14.9', read }, null))).toBe(
      'blocked',
    );
  });
});

describe('going back', () => {
  const read = { configuration: ok(summarize([{ kind: 'KindThatNoTableHas', name: 'a' }])) };
  const scene = { running: 'v1.14.9', other: 'v1.13.9', talosctl: 'v1.13.9', read };

  it("believes the target's talosctl instead of the table of fields", () => {
    expect(planRollback(scene, accepted).verdict).toBe('ready');
    expect(findingsAbout(/does not validate/, planRollback(scene, accepted))).toEqual([]);
    expect(findingsAbout(/KindThatNoTableHas/, planUpgrade('v1.13.9', scene, accepted))).toEqual([]);
  });

  it('is blocked once by its refusal', () => {
    expect(findingsAbout(/refuses|KindThat/, planRollback(scene, refused))).toEqual([
      expect.stringMatching(/^blocked: talosctl v1.13.9 refuses .*never respond again$/),
    ]);
  });

  it('waits for the verdict', () => {
    expect(planRollback(scene, null).verdict).toBe('reading');
  });

  it.each<[string, TalosScene, Validation]>([
    ['no such talosctl is at hand', { ...scene, talosctl: 'v1.14.9' }, accepted],
    ['talosctl is of a later patch, which may know more fields', { ...scene, talosctl: 'v1.13.14' }, accepted],
    ['the target is unknown', { running: 'v1.14.9', talosctl: 'v1.13.0', read }, accepted],
    ['talosctl could not run', scene, { kind: 'failed', problem: 'timed out' }],
  ])('keeps to the table if %s', (_, changed, verdict) => {
    expect(findingsAbout(/KindThatNoTableHas/, planRollback(changed, verdict))).toHaveLength(1);
  });
});

describe('the talosctl that validates', () => {
  const change = { name: 'w-1', address: workerAddress, from: 'v1.14.9', to: 'v1.15.0', isInstalled: true };
  const requestWith = (survey: NonNullable<TalosScene['survey']>, isInstalled = true) => {
    const input = inputOf({ running: 'v1.14.9', survey: { validations: {}, ...survey } });
    const programs = [talosctl('v1.15.1'), talosctl('v1.15.0', '1.15', '/opt/talosctl')];
    return findValidationRequest(
      { ...input, survey: { ...input.survey, cluster: { ...input.survey.cluster, programs } } },
      { ...change, isInstalled },
    );
  };

  it('is that of the very release, in the mode of the installer or of the boot', () => {
    expect(requestWith({})).toMatchObject({ program: { path: '/opt/talosctl' }, platform: 'metal' });
    expect(requestWith({}, false)?.platform).toBe('installed');
  });

  it('is never one on a jump host', () => {
    expect(requestWith({ localPrograms: [talosctl('v1.14.9')] })).toBeNull();
    expect(requestWith({ localPrograms: [{ path: 'talosctl', minor: null, version: loadingState }] })).toBeNull();
  });
});
