import { describe, expect, it } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import {
  findingsAbout,
  planTask,
  planUpgradeTo,
  rollback,
  statusesAbout,
  summarize,
  type TalosScene,
} from '../../helpers/changing-talos.ts';
import { denied, ok } from '../../helpers/nodes.ts';
import { controlPlanes } from '../../helpers/plans.ts';

const withKubelet = (tag: string) => ({ configuration: ok(summarize([], { kubelet: { image: `kubelet${tag}` } })) });

describe('the range of Kubernetes', () => {
  const about = /works with/;

  it('blocks a rollback to a Talos that would load no configuration', () => {
    const plan = planTask(rollback, { running: 'v1.15.0', other: 'v1.14.9', read: withKubelet(':v1.38.0') });
    expect(findingsAbout(about, plan)).toEqual([
      expect.stringMatching(
        /^blocked: Talos v1.14.9 works with Kubernetes 1.\d+ to 1.37, but w-1 has v1.38.0, so it would never respond again$/,
      ),
    ]);
  });

  it.each<[string, Partial<TalosScene>, string]>([
    ['a version in the range', { other: 'v1.14.9', read: withKubelet(':v1.37.2') }, ''],
    ['a target of the same minor', { running: 'v1.15.1', other: 'v1.15.0', read: withKubelet(':v1.38.0') }, ''],
    ['an unknown target', { read: withKubelet(':v1.38.0') }, 'overridable'],
    ['an unknown target that is too old only after a skipped minor', { read: withKubelet(':v1.37.2') }, 'warning'],
    ['an unknown target that fits in any case', { read: withKubelet(':v1.36.3') }, ''],
    [
      'an older minor that boots, but is not made for it',
      { running: 'v1.14.9', other: 'v1.13.9', read: withKubelet(':v1.37.2') },
      'blocked',
    ],
    ['an unknown target that boots in any case', { running: 'v1.14.9', read: withKubelet(':v1.37.2') }, 'warning'],
    ['a newer target', { running: 'v1.13.9', other: 'v1.15.0', read: withKubelet(':v1.31.0') }, 'blocked'],
    [
      'an unreadable configuration',
      { other: 'v1.14.9', read: { configuration: denied }, facts: { kubernetesVersion: 'v1.38.0' } },
      'blocked',
    ],
    [
      'an image without a tag',
      { other: 'v1.14.9', read: withKubelet('@sha256:0'), facts: { kubernetesVersion: 'v1.38.0' } },
      'blocked',
    ],
    [
      'a newer version only on other nodes',
      { other: 'v1.14.9', controlPlaneFacts: { kubernetesVersion: 'v1.38.0' } },
      '',
    ],
  ])('judges %s', (_, scene, expected) => {
    expect(statusesAbout(about, planTask(rollback, { running: 'v1.15.0', ...scene }))).toBe(expected);
  });

  it.each([
    ['v1.38.0', 'blocked'],
    ['v1.37.2', ''],
  ])('counts an API server of %s that is ahead of the kubelets, also in a downgrade', (tag, expected) => {
    const kubernetesImages = [{ part: 'kube-apiserver', tag }] as const;
    const scene = {
      running: 'v1.15.0',
      other: 'v1.14.9',
      read: { configuration: ok({ ...summarize(), kubernetesImages }) },
    };
    expect(statusesAbout(about, planTask(rollback, scene))).toBe(expected);
    expect(statusesAbout(about, planUpgradeTo('v1.14.9', scene))).toBe(expected);
  });
});

it.each<[string, string | undefined, string, string]>([
  ['3.7.0', 'v1.13.9', '10.0.0.2', 'blocked'],
  ['3.7.0', undefined, '10.0.0.2', 'overridable'],
  ['3.7.0', 'v1.14.8', '10.0.0.2', ''],
  ['3.6.0', 'v1.13.9', '10.0.0.2', ''],
  ['3.7.0', 'v1.13.9', '10.0.1.1', ''],
])("checks etcd's storage %s before a rollback to %s of %s", (storageVersion, other, address, expected) => {
  const status = getLastValue(controlPlanes(1)[0]?.facts.etcdStatus ?? expect.unreachable()) ?? expect.unreachable();
  const scene = {
    running: 'v1.14.9',
    ...(other && { other }),
    controlPlaneFacts: { etcdStatus: { ...status, storageVersion } },
  };
  expect(statusesAbout(/cannot read the storage/, planTask(rollback, scene, address))).toBe(expected);
});
