import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodePlan } from '../../../../source/domain/preflight/plan.ts';
import type { BootVolume, DedicatedVolumeName, NodeSurvey } from '../../../../source/domain/preflight/survey.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';
import { failedWith, imageWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const GB = 1e9;
const MB = 1e6;

function check(node: Partial<NodeSurvey>, plan: Partial<NodePlan> = {}) {
  const input = makeInput({ nodes: [homelabNode('ryzen')], survey: surveyWith(node) });
  return runUpgradeCheck(
    'space',
    input,
    makeDraft(input, () => plan),
  );
}
const room = (availableBytes: number, totalBytes: number) => check({ ephemeral: ok({ availableBytes, totalBytes }) });

describe('the EPHEMERAL space check', () => {
  it.each([
    // The doctor's limit: 85 % used.
    [3.1 * GB, 20 * GB, 'passed'],
    [151 * GB, 1000 * GB, 'passed'],
    [149 * GB, 1000 * GB, 'warning'],
    [1.5 * GB, 5 * GB, 'passed'],
    [2.9 * GB, 20 * GB, 'warning'],
    [1 * GB, 20 * GB, 'warning'],
    [0.99 * GB, 20 * GB, 'blocked'],
    [0, 20 * GB, 'blocked'],
  ])('with %d of %d bytes free has status %s', (free, total, status) => {
    expect(room(free, total).status).toBe(status);
  });

  it('reports the free and total space', () => {
    expect(said(room(1.5 * GB, 20 * GB))[1]).toBe(
      'warning: 1.5 GB of 20.0 GB free on EPHEMERAL of ryzen: the kubelet evicts pods and removes images [192.168.1.101]',
    );
    expect(said(room(900 * MB, 998 * GB))[1]).toBe(
      'blocked: 900 MB of 998 GB free on EPHEMERAL of ryzen: the installer image may not fit [192.168.1.101]',
    );
  });

  it('accounts for the dedicated volumes of Talos 1.14', () => {
    const large = { availableBytes: 50 * GB, totalBytes: 100 * GB };
    const withVolumes = (own: Partial<Record<DedicatedVolumeName, number>>, ephemeral = large) => {
      const volumes = Object.entries(own).map(([name, free]) => ({
        name: name as DedicatedVolumeName,
        availableBytes: free,
        totalBytes: 10 * GB,
      }));
      return said(check({ ephemeral: ok({ ...ephemeral, volumes }) }));
    };
    expect(withVolumes({ ETCD: 2 * GB, CRI: 3 * GB, KUBELET: 2 * GB, LOG: 2 * GB })).toEqual(['passed']);
    expect(withVolumes({ ETCD: 0.1 * GB, CRI: 0.5 * GB })).toEqual([
      'blocked',
      'warning: 100 MB of 10.0 GB free on ETCD of ryzen: etcd stops when it is full [192.168.1.101]',
      'blocked: 500 MB of 10.0 GB free on CRI of ryzen: the installer image may not fit [192.168.1.101]',
    ]);
    // The image is not on EPHEMERAL then.
    const full = { availableBytes: 0.5 * GB, totalBytes: 100 * GB };
    expect(withVolumes({ CRI: 5 * GB }, full)[0]).toBe('warning');
    expect(withVolumes({ LOG: 5 * GB }, full)[0]).toBe('blocked');
  });

  it('warns if the volume is not mounted', () => {
    expect(said(check({ ephemeral: ok(null) }))).toEqual([
      'warning',
      'warning: could not check the free space of ryzen: EPHEMERAL is not mounted [192.168.1.101]',
    ]);
  });
});

describe('the boot volume check', () => {
  const efi = (bytes: number): BootVolume => ({ label: 'EFI', bytes });
  const boot = (bytes: number): BootVolume => ({ label: 'BOOT', bytes });
  const grub = ok({ secureBoot: false, bootedWithUki: false });
  const uki = ok({ secureBoot: false, bootedWithUki: true });
  const untold = ok({ secureBoot: false, bootedWithUki: null });

  it('warns if 1000 MiB must hold two versions with large extensions', () => {
    const withExtension = (bytes: number, extension: string) =>
      said(
        check({ security: grub, bootVolumes: ok([boot(bytes)]) }, { image: imageWith({ extensions: [extension] }) }),
      );
    expect(withExtension(1049 * MB, 'nonfree-kmod-nvidia-lts 580.1')).toEqual([
      'warning',
      'warning: BOOT of ryzen is only 1.0 GB: two installations with nonfree-kmod-nvidia-lts may not fit [192.168.1.101]',
    ]);
    expect(withExtension(2097 * MB, 'nonfree-kmod-nvidia-lts 580.1')).toEqual(['passed']);
    expect(withExtension(1049 * MB, 'iscsi-tools v0.2.0')).toEqual(['passed']);
  });

  it.each([
    { name: 'EFI with a UKI', security: uki, volumes: [efi(105 * MB)], label: 'EFI', size: '105 MB' },
    {
      name: 'BOOT with GRUB',
      security: grub,
      volumes: [efi(105 * MB), boot(299 * MB)],
      label: 'BOOT',
      size: '299 MB',
    },
    {
      name: 'BOOT, where it is not told',
      security: untold,
      volumes: [efi(105 * MB), boot(200 * MB)],
      label: 'BOOT',
      size: '200 MB',
    },
    {
      name: 'EFI, where it is not told and there is no BOOT',
      security: failedWith('x'),
      volumes: [efi(105 * MB)],
      label: 'EFI',
      size: '105 MB',
    },
  ])('warns of a small volume: $name', ({ security, volumes, label, size }) => {
    expect(said(check({ security, bootVolumes: ok(volumes) }))).toEqual([
      'warning',
      `warning: ${label} of ryzen is only ${size}: kernel and initramfs of two versions may not fit [192.168.1.101]`,
    ]);
  });

  it('ignores a small EFI partition if the node boots with GRUB', () => {
    expect(check({ security: grub, bootVolumes: ok([efi(105 * MB), boot(1000 * MB)]) }).status).toBe('passed');
  });

  it('warns if no boot volume is reported, as before Talos 1.8', () => {
    expect(said(check({ bootVolumes: ok([]) }, { from: 'v1.7.7' }))).toEqual([
      'warning',
      'warning: could not check the boot volume of ryzen: not reported by Talos before 1.8 [192.168.1.101]',
    ]);
    expect(said(check({ bootVolumes: ok([]) }))).toEqual([
      'warning',
      'warning: could not check the boot volume of ryzen: it reports none [192.168.1.101]',
    ]);
  });
});

it('waits while free space or boot volumes are loading, and warns if loading fails', () => {
  expect(check({ ephemeral: loadingState }).summary).toBe('reading the free space of ryzen');
  expect(check({ bootVolumes: loadingState }).summary).toBe('reading the boot volume of ryzen');
  expect(said(check({ ephemeral: failedWith('a'), bootVolumes: failedWith('b') }))).toEqual([
    'warning',
    'warning: could not check the free space of ryzen: a [192.168.1.101]',
    'warning: could not check the boot volume of ryzen: b [192.168.1.101]',
  ]);
});

it('gives one warning for all nodes whose Talos does not report the boot volume', () => {
  const input = makeInput({ survey: surveyWith({ bootVolumes: ok([]) }) });
  const draft = makeDraft(input, () => ({ from: 'v1.6.4' }));
  expect(said(runUpgradeCheck('space', input, draft))).toEqual([
    'warning',
    'warning: could not check the boot volume of ryzen, intel, m1mac: not reported by Talos before 1.8',
  ]);
});
