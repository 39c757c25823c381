import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodePlan } from '../../../../source/domain/preflight/plan.ts';
import type { MachineConfigSummary, NodeSurvey } from '../../../../source/domain/preflight/survey.ts';
import { emptyNodeSurvey } from '../../../../source/domain/preflight/survey.ts';
import { getRunningImage } from '../../../../source/domain/upgrade/running-image.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';
import { commandWith, failedWith, imageWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

function check(node: Partial<NodeSurvey>, plan: Partial<NodePlan> = {}) {
  const input = makeInput({ nodes: [homelabNode('ryzen')], survey: surveyWith(node) });
  return runUpgradeCheck(
    'boot-loader',
    input,
    makeDraft(input, () => plan),
  );
}
const extraArguments: MachineConfigSummary = {
  installImage: null,
  extraKernelArguments: ['net.ifnames=0', 'console=ttyS1'],
  clusterEndpoint: null,
  virtualAddresses: [],
};
const extra = ok(extraArguments);
const grub = ok({ secureBoot: false, bootedWithUki: false });
const untold = ok({ secureBoot: false, bootedWithUki: null });
const legacy = { command: commandWith('--legacy') };

it.each<{ name: string; node: Partial<NodeSurvey>; plan: Partial<NodePlan> }>([
  { name: 'a UKI', node: { configuration: extra }, plan: {} },
  {
    name: 'secure boot, where a UKI is not told',
    node: { configuration: extra, security: ok({ secureBoot: true, bootedWithUki: null }) },
    plan: {},
  },
  { name: 'GRUB without arguments', node: { security: grub }, plan: {} },
  { name: 'GRUB below 1.13', node: { configuration: extra, security: grub }, plan: { from: 'v1.12.11' } },
])('passes: $name', ({ node, plan }) => {
  expect(check(node, plan)).toMatchObject({ status: 'passed', summary: 'kernel arguments are kept' });
});

describe('extraKernelArgs together with grubUseUKICmdline', () => {
  const both = ok({ ...extraArguments, grubUsesImageArguments: true });
  const refused = 'ryzen has both extraKernelArgs and grubUseUKICmdline: true, which the installer rejects';

  it.each([
    ['with GRUB', grub, 'v1.13.9'],
    ['with a UKI', ok({ secureBoot: false, bootedWithUki: true }), 'v1.13.9'],
    ['of Talos 1.12', grub, 'v1.12.0'],
    ['of Talos 1.14', grub, 'v1.14.7'],
  ])('block an upgrade %s', (_, security, to) => {
    const { status, findings } = check({ configuration: both, security }, { from: 'v1.12.0', to });
    expect({ status, findings }).toMatchObject({
      status: 'blocked',
      findings: [{ reason: refused, canOverride: false }],
    });
    expect(findings[0]?.remedy).toContain('set grubUseUKICmdline to false');
  });

  it('pass if the installer does not check them: before 1.12, or on a cloud platform', () => {
    expect(check({ configuration: both }, { from: 'v1.11.1', to: 'v1.11.6' }).status).toBe('passed');
    const version = { talosVersion: 'v1.13.1', architecture: 'amd64', platform: 'aws' } as const;
    const input = makeInput({
      nodes: [homelabNode('ryzen', { version })],
      survey: surveyWith({ configuration: both }),
    });
    expect(runUpgradeCheck('boot-loader', input, makeDraft(input)).status).toBe('passed');
  });
});

it('is skipped if the node is already at the target', () => {
  expect(check({ configuration: extra, security: grub }, { part: 'at target' })).toMatchObject({
    status: 'skipped',
    summary: 'no node to upgrade',
    findings: [],
  });
});

it.each([
  {
    name: 'GRUB',
    security: grub,
    plan: legacy,
    words: 'boots with GRUB',
    how: 'upgraded with --legacy, which keeps them',
  },
  {
    name: 'Talos omits that it is GRUB',
    security: untold,
    plan: legacy,
    words: 'boots with GRUB',
    how: 'upgraded with --legacy, which keeps them',
  },
  {
    name: 'GRUB through talosctl 1.12',
    security: grub,
    plan: { command: commandWith('--wait') },
    words: 'boots with GRUB',
    how: 'this talosctl uses the older upgrade API, which keeps them',
  },
  {
    name: 'GRUB through the new API',
    security: grub,
    plan: { command: commandWith('--drain=false') },
    words: 'boots with GRUB',
    how: 'the upgrade removes them',
  },
])('warns how the upgrade affects extraKernelArgs: $name', ({ security, plan, words, how }) => {
  expect(said(check({ configuration: extra, security }, plan))).toEqual([
    'warning',
    `warning: ryzen ${words} and has extraKernelArgs (net.ifnames=0 console=ttyS1): ${how} [192.168.1.101]`,
  ]);
});

it('warns when a single-board computer on Talos 1.6 gets a user-specified 1.7 image', () => {
  const kernelArguments = ok(['talos.platform=metal', 'talos.board=rpi_generic']);
  const plan = { from: 'v1.6.8', to: 'v1.7.7', image: imageWith({ how: 'given' }) };
  expect(said(check({ kernelArguments }, plan))).toEqual([
    'warning',
    "warning: ryzen is a board (rpi_generic): since Talos 1.7 it boots only if its image has the board's overlay [192.168.1.101]",
  ]);
  expect(check({ kernelArguments }, { ...plan, to: 'v1.6.9' }).status).toBe('passed');
  expect(check({ kernelArguments }, { ...plan, from: 'v1.7.0' }).status).toBe('passed');
  expect(check({ kernelArguments: ok(['talos.board=none']) }, plan).status).toBe('passed');
  // Any other image is refused by the check `images`.
  expect(check({ kernelArguments }, { ...plan, image: imageWith({}) }).status).toBe('passed');
});

it('waits while data is loading, and warns once if loading fails', () => {
  expect(check({ security: loadingState })).toMatchObject({
    status: 'reading',
    summary: 'reading the boot loader of ryzen',
  });
  const failed = failedWith('not authorized', 'permission');
  expect(said(check({ security: failed, configuration: failed }))).toEqual([
    'warning',
    'warning: could not check the boot loader of ryzen: not authorized [192.168.1.101]',
  ]);
});

it('does not wait for data that is irrelevant to the version step', () => {
  const unasked = { security: loadingState, configuration: loadingState } as const;
  expect(check(unasked, { from: 'v1.11.1', to: 'v1.11.6' }).status).toBe('passed');
  expect(check({ kernelArguments: loadingState }).status).toBe('passed');
  expect(check({ kernelArguments: loadingState }, { from: 'v1.6.8', to: 'v1.7.7' }).status).toBe('reading');
});

it('warns that Talos 1.15 does not load the IPVS modules, unless they are configured', () => {
  const ipvs = { ...extraArguments, extraKernelArguments: [], usesIpvs: true };
  const step = { from: 'v1.14.8', to: 'v1.15.0' };
  expect(check({ configuration: ok(ipvs) }, step).summary).toBe(
    'kube-proxy uses IPVS, but Talos v1.15.0 does not load its kernel modules on ryzen: Services would fail',
  );
  expect(check({ configuration: ok({ ...ipvs, kernelModules: ['ip_vs'] }) }, step).status).toBe('passed');
  expect(check({ configuration: ok(ipvs) }, { from: 'v1.13.9', to: 'v1.14.8' }).status).toBe('passed');
});

it('warns of settings for containerd and of GPU pods that fail with Talos 1.15', () => {
  const list = [{ name: 'nvidia-container-toolkit-lts', version: '580.95.05' }];
  const nodes = [homelabNode('ryzen', { extensions: ok({ schematic: null, list }) })];
  const configuration = ok({ ...extraArguments, extraKernelArguments: [], oldContainerd: ['[metrics]'] });
  const input = makeInput({ nodes, survey: surveyWith({ configuration }) });
  const findings = (from: string, to: string) =>
    runUpgradeCheck(
      'boot-loader',
      input,
      makeDraft(input, () => ({ from, to })),
    ).findings.map(({ reason }) => reason);
  expect(findings('v1.14.8', 'v1.15.0')).toEqual([
    'ryzen has settings for containerd that Talos v1.15.0 no longer supports: [metrics]',
    'ryzen has nvidia-container-toolkit-lts, but Talos v1.15.0 has no runtime "nvidia": pods with that RuntimeClass would fail',
  ]);
  expect(findings('v1.13.9', 'v1.14.8')).toEqual([]);
});

it('assumes GRUB if bootedWithUKI is missing and there is a BOOT partition', () => {
  const security = ok({ secureBoot: false, bootedWithUki: null });
  const withVolume = (label: 'BOOT' | 'EFI') =>
    getRunningImage(homelabNode('ryzen'), { ...emptyNodeSurvey, security, bootVolumes: ok([{ label, bytes: 2e9 }]) });
  expect([withVolume('BOOT').mayBootUki, withVolume('EFI').mayBootUki]).toEqual([false, true]);
});
