import { describe, expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../../../source/domain/base/loaded.ts';
import type {
  ClusterSurvey,
  KubernetesReport,
  MachineConfigSummary,
  NodeSurvey,
} from '../../../../source/domain/preflight/survey.ts';
import { buildUpgradeRunPlan } from '../../../../source/domain/run/plan-run.ts';
import type { SchematicEdit } from '../../../../source/domain/talos/schematic-change.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { addArgument, addExtension, removed } from '../../../helpers/extensions.ts';
import { homelabNode, ok, schematic } from '../../../helpers/nodes.ts';
import { makeChoices } from '../../../helpers/plans.ts';
import { failedWith, imageWith, makeDraft, makeInput, readNode, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const configured = (more: Partial<MachineConfigSummary>): Partial<NodeSurvey> => ({
  configuration: ok({ ...(getLastValue(readNode.configuration) as MachineConfigSummary), ...more }),
});
const kubernetes = (more: Partial<KubernetesReport>): Partial<ClusterSurvey> => ({
  kubernetes: ok({ nodes: [], evictable: {}, blocked: [], ...more }),
});

/** The status of the check, then the keys of its blockers. */
function check(
  edits: readonly SchematicEdit[],
  node: Partial<NodeSurvey> = {},
  cluster: Partial<ClusterSurvey> = {},
  extensions: readonly string[] = [],
  versions: { from?: string; to?: string } = {},
) {
  const input = makeInput({ nodes: [homelabNode('ryzen')], survey: surveyWith(node, cluster) });
  const { status, findings } = runUpgradeCheck(
    'extensions',
    input,
    makeDraft(input, () => ({ image: imageWith({ edits, extensions }), ...versions })),
  );
  return [status, ...findings.flatMap(({ key }) => key ?? [])];
}

describe('the extension requirements check', () => {
  it("blocks if the extension's ExtensionServiceConfig is missing", () => {
    const edits = [addExtension('tailscale')];
    expect(check(edits, configured({ serviceConfigs: ['nut-client'] }))).toEqual(['blocked', 'tailscale/config']);
    expect(check(edits, configured({ serviceConfigs: ['tailscale'] }))).toEqual(['passed']);
  });

  it('blocks on a missing kernel module only if the boot would wait for it', () => {
    expect(check([addExtension('zfs')])).toEqual(['blocked', 'zfs/modules']);
    expect(check([addExtension('btrfs')])).toEqual(['warning']);
    expect(check([addExtension('binfmt-misc')], configured({ kernelModules: ['binfmt-misc'] }))).toEqual(['passed']);
  });

  it('blocks if a required driver extension is missing or being removed', () => {
    const toolkit = 'nvidia-container-toolkit-lts';
    const driver = 'nonfree-kmod-nvidia-lts';
    const node = configured({ kernelModules: ['nvidia', 'nvidia_uvm', 'nvidia_drm', 'nvidia_modeset'] });
    expect(check([addExtension(toolkit)], node)).toEqual(['blocked', `${toolkit}/driver`]);
    expect(check([addExtension(toolkit), addExtension(driver)], node)).toEqual(['warning']);
    expect(check([removed(addExtension(driver))], node, {}, [`${toolkit} 1`, `${driver} 1`])).toEqual([
      'blocked',
      `${toolkit}/driver`,
    ]);
  });
});

describe('extension requirements in the target version', () => {
  const kernelModules = ['dm_multipath', 'cachefiles'];
  const add = (name: string, more: Partial<MachineConfigSummary>, version = 'v1.14.1') =>
    check([addExtension(name)], configured({ kernelModules, ...more }), {}, [], { from: version, to: version });

  it('block the upgrade if an installed extension gains an unmet one', () => {
    const upgrade = (to: string) => check([], {}, {}, ['multipath-tools 1'], { to });
    expect(upgrade('v1.14.0')).toEqual(['blocked', 'multipath-tools/file']);
    expect(upgrade('v1.13.9')).toEqual(['skipped']);
    expect(check([], {}, {}, ['tailscale 1'], { from: 'v1.6.8', to: 'v1.7.7' })).toEqual([
      'blocked',
      'tailscale/config',
    ]);
  });

  it('only warn if they are already unmet in the running version', () => {
    expect(check([], {}, {}, ['tailscale 1'])).toEqual(['warning']);
    expect(check([], configured({ serviceConfigs: ['tailscale'] }), {}, ['tailscale 1'])).toEqual(['skipped']);
  });

  it('include files and volumes', () => {
    expect(add('multipath-tools', {}, 'v1.13.9')).toEqual(['passed']);
    expect(add('multipath-tools', { serviceConfigs: ['multipathd'] })).toEqual(['blocked', 'multipath-tools/file']);
    expect(add('multipath-tools', { etcFiles: ['multipath.conf'] })).toEqual(['passed']);
    expect(add('libvirtd', { etcFiles: ['passwd'] })).toEqual(['blocked', 'libvirtd/file']);
    expect(add('libvirtd', { etcFiles: ['passwd', 'group'] })).toEqual(['passed']);
    expect(add('nfs-server', { etcFiles: ['exports'], kernelModules: [] })).toEqual([
      'blocked',
      'nfs-server/file',
      'nfs-server/modules',
      'nfs-server/driver',
    ]);
    expect(add('cachefilesd', { kernelModules: [] })).toEqual([
      'blocked',
      'cachefilesd/file',
      'cachefilesd/volume',
      'cachefilesd/modules',
    ]);
    expect(add('cachefilesd', { etcFiles: ['cachefilesd.conf'], userVolumes: ['fscache'] })).toEqual(['passed']);
  });
});

it.each([
  ['v1.10.9', 'v1.10.9', true, 'warning'],
  ['v1.10.9', 'v1.10.9', null, 'passed'],
  ['v1.10.8', 'v1.10.9', true, 'passed'],
  ['v1.11.0', 'v1.11.0', true, 'passed'],
])('checks for a fallback image when going from %s to %s with UKI %s: %s', (from, to, bootedWithUki, status) => {
  const input = makeInput({ survey: surveyWith({ security: ok({ secureBoot: false, bootedWithUki }) }) });
  expect(
    runUpgradeCheck(
      'boot-loader',
      input,
      makeDraft(input, () => ({ from, to })),
    ).status,
  ).toBe(status);
});

describe('removing a driver or firmware', () => {
  const remove = (name: string, node: Partial<NodeSurvey>, ...more: readonly SchematicEdit[]) =>
    check([removed(addExtension(name)), ...more], node, {}, [`${name} 1`]);
  const linked = (driver: string, isUp = true) => ({
    links: ok([{ name: 'eno1', driver, operationalState: isUp ? 'up' : 'down', hasCarrier: isUp } as never]),
  });

  it('is blocked if a connected link needs it, or if that is unknown', () => {
    expect(remove('bnx2-bnx2x', linked('bnx2x'))).toEqual(['blocked', 'bnx2-bnx2x/device']);
    expect(remove('bnx2-bnx2x', { links: failedWith('refused') })).toEqual(['blocked', 'bnx2-bnx2x/device-unknown']);
    expect(remove('bnx2-bnx2x', { links: loadingState })).toEqual(['reading']);
    expect(remove('bnx2-bnx2x', linked('bnx2x', false))).toEqual(['passed']);
    expect(remove('bnx2-bnx2x', linked('igb'))).toEqual(['passed']);
  });

  it('warns of optional firmware, and of a graphics card that gets no other driver', () => {
    const cards = ok([{ kind: 'Display controller', vendor: 'Intel Corporation', product: 'Iris Xe' }]);
    expect(remove('realtek-firmware', linked('r8169'))).toEqual(['warning']);
    expect(remove('i915', { cards })).toEqual(['warning']);
    expect(remove('i915', { cards }, addExtension('xe'))).toEqual(['passed']);
    expect(remove('amdgpu', { cards })).toEqual(['passed']);
  });
});

it('blocks removing an extension that storage needs, or might need', () => {
  const removal = (cluster: Partial<ClusterSurvey>) => check([removed(addExtension('iscsi-tools'))], {}, cluster);
  const storage = [{ id: 'longhorn', title: 'Longhorn', problem: 'forbidden' }];
  expect(removal(kubernetes({ storage }))).toEqual(['blocked', 'iscsi-tools/storage']);
  expect(removal(kubernetes({ drivers: ['csi.san.synology.com'] }))).toEqual(['blocked', 'iscsi-tools/storage']);
  expect(removal(kubernetes({ drivers: ['nfs.csi.k8s.io'] }))).toEqual(['passed']);
  expect(removal({ kubernetes: failedWith('refused') })).toEqual(['blocked', 'iscsi-tools/storage-unknown']);
  expect(removal({ kubernetes: loadingState })).toEqual(['reading']);
});

it('blocks kernel arguments that GRUB would ignore', () => {
  const edits = [addArgument('nomodeset')];
  const security = ok({ secureBoot: false, bootedWithUki: false });
  expect(check(edits, { security })).toEqual(['blocked', 'arguments']);
  expect(check(edits, { security, ...configured({ grubUsesImageArguments: true }) })).toEqual(['passed']);
  expect(check(edits)).toEqual(['passed']);
});

it.each([
  ['v1.14.0', ['passed']],
  ['v1.13.9', ['blocked', 'arguments']],
])('knows whether %s gives GRUB the arguments of its image without machine.install', (to, expected) => {
  const node = { security: ok({ secureBoot: false, bootedWithUki: false }), ...configured({ lacksInstall: true }) };
  expect(check([addArgument('nomodeset')], node, {}, [], { to })).toEqual(expected);
});

describe('a plan with a changed schematic', () => {
  const next = 'ab'.repeat(32);
  const edits = [addExtension('iscsi-tools')];
  function planned(from: string, to: string, version = 'v1.13.1', node: Partial<NodeSurvey> = {}) {
    const target = { version, image: null, schematics: [{ from, to, edits }] };
    const input = makeInput({ choices: makeChoices({ target }), survey: surveyWith(node) });
    return { input, plan: buildUpgradePlan(input) };
  }

  it.each(['v1.13.1', 'v1.13.9'])(
    "uses the new schematic's image for %s, and verifies the added extension",
    (version) => {
      const { input, plan } = planned(schematic, next, version);
      expect(buildUpgradeRunPlan(plan, input, { soak: 0, gateCommand: null, gateRetries: 0 })?.nodes[0]).toMatchObject({
        image: `factory.talos.dev/metal-installer/${next}:${version}`,
        schematic: next,
        extensions: ['amd-ucode', 'iscsi-tools'],
      });
    },
  );

  it('keeps the registry and Secure Boot', () => {
    const node = {
      ...configured({ installImage: `factory.lan/metal-installer-secureboot/${schematic}:v1.13.1` }),
      security: ok({ secureBoot: true, bootedWithUki: true }),
    };
    expect(planned(schematic, next, 'v1.13.1', node).plan.nodes[0]?.image?.image).toBe(
      `factory.lan/metal-installer-secureboot/${next}:v1.13.1`,
    );
  });

  it('has nothing to do for nodes that already run the new schematic', () => {
    expect(planned(next, schematic).plan.verdict).toBe('nothing to do');
  });

  it('is blocked by a node that runs an unknown schematic', () => {
    const { plan } = planned(next, 'cd'.repeat(32));
    expect([plan.verdict, plan.nodes[0]?.command]).toEqual(['blocked', null]);
  });
});
