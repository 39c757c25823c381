import { describe, expect, it } from 'vitest';
import { auditOutcomes, listPastChanges, type PastChange } from '../../../../source/domain/cluster/history/history.ts';
import { inferInstallations, predictNextBoot } from '../../../../source/domain/cluster/history/installations.ts';
import { getBootTime } from '../../../../source/domain/cluster/status/transitions.ts';
import { buildPowerPlan } from '../../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../../source/domain/power/types.ts';
import { checkNextBoot } from '../../../../source/domain/preflight/next-boot.ts';
import type { PlanInput } from '../../../../source/domain/preflight/plan.ts';
import type { Finding } from '../../../../source/domain/preflight/survey.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { addresses, doctorInput } from '../../../helpers/doctor.ts';
import { failed, pastChange, succeeded } from '../../../helpers/history.ts';
import { homelabNode, ok, schematic } from '../../../helpers/nodes.ts';
import { makeInput, readSurvey } from '../../../helpers/plans.ts';

const address = addresses.intel;
const older = 'v1.13.0';
const running = 'v1.13.1';
const newer = 'v1.13.3';
/** So many minutes after the node's current boot. */
const at = (minutes: number): number => (getBootTime(homelabNode('intel')) ?? 0) + minutes * 60_000;
const upgrade = (minutes: number, version: string, end = succeeded) =>
  pastChange(at(minutes), address, `upgrade --image factory.talos.dev/metal-installer/b8e8:${version}`, end);
const editImage = (minutes: number, id = 'ab'.repeat(32)) =>
  pastChange(at(minutes), address, `upgrade --image factory.talos.dev/metal-installer/${id}:${running}`, succeeded);
const rollback = (minutes: number) => pastChange(at(minutes), address, 'rollback', succeeded);
const boot = (minutes: number, version: string) => ({ at: at(minutes), version });
const known = (changes: readonly PastChange[], ...boots: readonly ReturnType<typeof boot>[]) =>
  inferInstallations(changes, boots, boot(0, running));

describe('the inactive installation', () => {
  it('is the version that ran before the last upgrade or rollback', () => {
    expect(known([upgrade(-5, running)], boot(-60, older)).other).toBe(older);
    expect(known([upgrade(-30, newer), rollback(-2)]).other).toBe(newer);
    expect(known([], boot(-60, running), boot(-30, newer)).other).toBe(newer);
  });

  it('is unknown without records, after a wipe, and after unobserved upgrades', () => {
    const install = pastChange(at(-5), address, 'apply-config --insecure', succeeded);
    expect(known([]).other).toBeNull();
    expect(known([install], boot(-60, older)).other).toBeNull();
    expect(known([upgrade(-30, older), upgrade(-5, running)], boot(-60, 'v1.12.9')).other).toBeNull();
    expect(known([upgrade(5, newer, failed)], boot(-60, older)).other).toBeNull();
  });
});

it('an unknown default boot entry matters only on the first boot after a failed upgrade', () => {
  const stateOf = (...what: Parameters<typeof known>) => predictNextBoot(running, null, known(...what))?.state;
  expect(stateOf([upgrade(-5, newer)])).toBe('default unknown');
  expect(stateOf([upgrade(-30, newer)], boot(-20, running))).toBeUndefined();
  expect(stateOf([upgrade(-30, newer), rollback(-2)])).toBeUndefined();
  expect(stateOf([upgrade(-5, running)])).toBeUndefined();
  expect(stateOf([upgrade(-5, older)])).toBeUndefined();
});

function inputWith(defaultVersion: string | null, ...changes: readonly PastChange[]): PlanInput {
  const input = makeInput({ surveys: { [address]: readSurvey({ defaultVersion: ok(defaultVersion) }) } });
  return { ...input, survey: { ...input.survey, past: { changes, boots: {} } } };
}
const planOf = (task: PowerTask, input: PlanInput) =>
  buildPowerPlan(input, { task, addresses: [address], overrides: [] });
const said = ({ checks }: { readonly checks: readonly { readonly findings: readonly Finding[] }[] }) =>
  checks.flatMap(({ findings }) => findings.map(({ status, reason }) => `${status}: ${reason}`));
const reboot = { kind: 'reboot', mode: 'default', drain: true } as const;

describe('a plan', () => {
  const broken = inputWith(newer, upgrade(-5, newer));
  const blocked = 'blocked: v1.13.3 did not boot on intel, but is still the default';

  it.each<PowerTask>([reboot, { kind: 'shutdown', force: false }])(
    'blocks a $kind if the default boot entry failed to boot',
    (task) => {
      expect(said(planOf(task, broken))).toContain(`${blocked}: its next boot starts v1.13.3, not v1.13.1`);
    },
  );

  it('blocks an upgrade that would delete the working installation', () => {
    expect(said(buildUpgradePlan(broken))).toContain(
      `${blocked}: an upgrade deletes v1.13.1, which runs, and keeps v1.13.3`,
    );
  });

  it('blocks an upgrade after another image of the running version did not boot', () => {
    const entry = 'Talos-v1.13.1~1.efi';
    expect(said(buildUpgradePlan(inputWith(entry, editImage(-5))))).toContain(
      `blocked: ${entry} did not boot on intel, but is still the default: an upgrade deletes the current image, which runs, and keeps ${entry}`,
    );
  });

  it("only warns if the target's installer keeps the booted entry", () => {
    const statusFor = (to: string) => checkNextBoot(broken, homelabNode('intel'), 'intel', to)[0]?.status;
    expect(['v1.14.0-rc.1', 'v1.14.0'].map(statusFor)).toEqual(['blocked', 'warning']);
  });

  it('warns of an unknown default boot entry only once it has been read', () => {
    const input = inputWith(null, upgrade(-5, newer));
    const nodes = { [address]: readSurvey({ defaultVersion: { status: 'loading' } }) };
    const check = (one: PlanInput) => checkNextBoot(one, homelabNode('intel'), 'intel');
    expect(check(input)).toHaveLength(1);
    expect(check({ ...input, survey: { ...input.survey, nodes } })).toEqual([]);
  });

  it('allows the rollback that repairs the default boot entry', () => {
    const plan = planOf({ kind: 'rollback' }, broken);
    expect(said(plan).join()).not.toMatch(/blocked|unknown which|forward/);
    expect(plan.nodes[0]?.does).toContain('It boots v1.13.1 again, which replaces v1.13.3 as the default.');
  });

  it('only warns about a default version that has not booted yet or has no history', () => {
    expect(said(planOf(reboot, inputWith(newer, upgrade(5, newer))))).toContain(
      'warning: intel has v1.13.3 installed: its next boot starts v1.13.3, not v1.13.1',
    );
    expect(said(planOf(reboot, inputWith(newer))).join()).toContain('warning: v1.13.3 is the default on intel');
  });

  it('does not mention the default boot entry of a healthy node, known or not', () => {
    for (const version of [running, null])
      expect(said(planOf(reboot, inputWith(version))).join()).not.toContain('default');
  });

  it('warns that a second rollback returns to the newer version', () => {
    expect(said(planOf({ kind: 'rollback' }, inputWith(running, upgrade(-30, newer), rollback(-2))))).toContain(
      'warning: this rollback goes forward: intel runs v1.13.1, and its other installation is v1.13.3',
    );
  });
});

describe('a new upgrade of a node that has not rebooted since the last one', () => {
  const notInstalled = { outcome: auditOutcomes.notInstalled(failed.outcome) };
  const refused = { outcome: auditOutcomes.notStarted('no quorum') };

  it.each<[string, string | null, readonly PastChange[], string | undefined]>([
    ['installed', newer, [upgrade(5, newer, failed)], 'blocked'],
    ['installed from another computer', newer, [], 'blocked'],
    ['flashed with a newer image', older, [], 'warning'],
    ['still the default', running, [upgrade(5, newer, failed)], undefined],
    ['GRUB, interrupted', null, [upgrade(5, newer, failed)], 'blocked'],
    ['GRUB, without a result', null, [upgrade(5, newer, { outcome: 'its result is unknown' })], 'blocked'],
    ['GRUB, interrupted, then failed', null, [upgrade(5, newer, failed), upgrade(6, newer, notInstalled)], 'blocked'],
    ['GRUB, nothing installed', null, [upgrade(5, newer, notInstalled)], undefined],
    ['GRUB, never started', null, [upgrade(5, newer, refused)], undefined],
    ['GRUB, upgraded, with a clock that is behind', null, [upgrade(5, running)], undefined],
  ])('%s', (_, entry, changes, status) => {
    expect(checkNextBoot(inputWith(entry, ...changes), homelabNode('intel'), 'intel', newer)[0]?.status).toBe(status);
  });

  it('allows the reboot that it asks for', () => {
    const input = inputWith(null, upgrade(5, newer, failed));
    expect(checkNextBoot(input, homelabNode('intel'), 'intel', newer)[0]?.remedy).toContain('talos-tui reboot intel');
    expect(checkNextBoot(input, homelabNode('intel'), 'intel')[0]?.status).toBe('warning');
  });

  it('is safe before Talos 1.13', () => {
    expect(predictNextBoot('v1.12.9', null, known([upgrade(5, newer, failed)]))).toBeNull();
  });

  it('remembers the interruption after a later attempt was refused', () => {
    const line = { at: at(5), cluster: 'lab', node: address, what: ['talosctl', 'upgrade', '--image', `a:${newer}`] };
    const lines = [{ outcome: auditOutcomes.begun }, failed, refused].map((end) => ({ ...line, ...end }));
    const changes = listPastChanges(lines, { clusterKey: null, names: ['lab'] });
    expect(predictNextBoot(running, null, known(changes))?.state).toBe('perhaps installed');
  });
});

describe('the doctor', () => {
  function found(entry: string, ...changes: readonly PastChange[]) {
    const intel = { bootedEntry: `talos-${running}.efi`, defaultEntry: `Talos-${entry}.efi` };
    const { cluster, viewState } = doctorInput({ read: { intel }, changes });
    return selectDiagnosis(cluster, viewState).groups.map(({ cause }) => `${cause.severity} ${cause.name}`);
  }

  it('reports a default entry that failed to boot, without advising another upgrade', () => {
    expect(found(newer, upgrade(-5, newer))).toEqual(['bad boot-default']);
    expect(found(newer)).toEqual(['warning boot-default']);
  });

  it('distinguishes two images of the same version', () => {
    expect(found(`${running}~1`, editImage(-5))).toEqual(['bad boot-default']);
    expect(found(`${running}~1`, editImage(-5, schematic))).toEqual(['warning boot-default']);
    expect(found(`${running}~1`, editImage(5))).toEqual([]);
    expect(found(running, editImage(-5))).toEqual([]);
  });

  it('ignores an older default entry as left over from flashing, unless talos-tui downgraded', () => {
    expect(found(older)).toEqual([]);
    expect(found(older, upgrade(-5, older))).toEqual(['bad boot-default']);
  });

  it('finds nothing if the default entry is running or awaiting its first boot', () => {
    expect(found(running)).toEqual([]);
    expect(found(newer, upgrade(5, newer))).toEqual([]);
  });
});

it('knows the other installation from the audit log alone, if that names the version before the upgrade', () => {
  const command = `upgrade --image factory.talos.dev/metal-installer/b8e8:${running}`;
  const changes = [{ fromVersion: older }, {}].map((more) =>
    pastChange(at(-5), address, command, { ...succeeded, ...more }),
  );
  expect(changes.map((change) => known([change]).other)).toEqual([older, null]);
});
