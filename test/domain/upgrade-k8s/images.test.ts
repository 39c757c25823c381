import { describe, expect, it } from 'vitest';
import type { StaticPod } from '../../../source/domain/tabs/containers.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import {
  buildManifestsCommand,
  isKubernetesDowngrade,
  listUnmetUpgradeConditions,
  planImageChanges,
  resolveKubernetesTarget,
} from '../../../source/domain/upgrade-k8s/images.ts';
import type { KubernetesPart } from '../../../source/domain/upgrade-k8s/pods.ts';

const main = (machine: object, cluster: object = {}) => ({
  kind: 'v1alpha1',
  name: null,
  value: { machine, cluster },
});
const kubelet = (image: string) => main({ kubelet: { image } });
const pod = (part: string, version: string, isReady = true): StaticPod => ({
  id: `kube-system/${part}-intel`,
  phase: 'Running',
  isReady,
  unmet: [],
  restarts: 0,
  images: [`registry.k8s.io/${part}:${version}`],
});
const pods = (server: string, isReady = true) => [
  pod('kube-apiserver', server, isReady),
  pod('kube-controller-manager', 'v1.36.1'),
];

describe('the new images', () => {
  it('keep their registry and variant', () => {
    const documents = [kubelet('mirror.lan:5000/kubelet:v1.36.1-fat')];
    expect(planImageChanges(documents, 'worker', { to: 'v1.36.3' })).toEqual([
      {
        kind: 'v1alpha1',
        name: null,
        path: ['machine', 'kubelet', 'image'],
        value: 'mirror.lan:5000/kubelet:v1.36.3-fat',
      },
    ]);
  });

  it("are written to the component's own document if there is one", () => {
    const own = {
      kind: 'KubeAPIServerConfig',
      name: null,
      value: { image: 'registry.k8s.io/kube-apiserver:v1.36.1' },
    };
    const changes = planImageChanges([kubelet('ghcr.io/siderolabs/kubelet:v1.36.1'), own], 'controlplane', {
      to: 'v1.36.3',
      part: 'kube-apiserver',
    });
    expect(changes).toMatchObject([{ kind: 'KubeAPIServerConfig', path: ['image'] }]);
  });

  it('are set for components that use the Talos default, unless that is new enough', () => {
    const documents = [kubelet('ghcr.io/siderolabs/kubelet:v1.36.1')];
    expect(planImageChanges(documents, 'controlplane', { to: 'v1.36.1' })).toEqual([]);
    expect(planImageChanges(documents, 'controlplane', { to: 'v1.36.3' })).toHaveLength(4);
  });

  it('fall back to the running version if none is configured, with variants only for the kubelet', () => {
    const bare = [main({})];
    const values = (documents: Parameters<typeof planImageChanges>[0], running: string | null) => {
      const changes = planImageChanges(documents, 'controlplane', { to: 'v1.36.3' }, running);
      return 'reason' in changes ? changes.reason : changes.map(({ value }) => value);
    };
    expect(values(bare, 'v1.36.1')).toHaveLength(4);
    expect(values(bare, 'v1.34.1')).toMatch(/cannot skip a minor version/);
    expect(values(bare, null)).toMatch(/is unknown/);
    expect(values([kubelet('ghcr.io/siderolabs/kubelet:v1.36.1-fat')], null)).toEqual([
      'registry.k8s.io/kube-apiserver:v1.36.3',
      'registry.k8s.io/kube-controller-manager:v1.36.3',
      'registry.k8s.io/kube-scheduler:v1.36.3',
      'ghcr.io/siderolabs/kubelet:v1.36.3-fat',
    ]);
  });

  it.each([
    ['v1.34.1', /cannot skip a minor version/],
    ['v1.37.0', /is newer than v1\.36\.3/],
    [`v1.36.1@sha256:${'a'.repeat(64)}`, /is pinned to a digest/],
    ['latest', /has no version/],
  ])('are refused for %s', (tag, reason) => {
    const changes = planImageChanges([kubelet(`ghcr.io/siderolabs/kubelet:${tag}`)], 'worker', { to: 'v1.36.3' });
    expect(changes).toMatchObject({ reason: expect.stringMatching(reason) });
  });
});

describe('a step of an upgrade', () => {
  const upgrade = { to: 'v1.36.3', part: 'kube-apiserver' } as const;

  it('is not done while the status is still that of the old container', () => {
    const lacks = (server: string, isReady?: boolean) =>
      listUnmetUpgradeConditions(upgrade, { pods: pods(server, isReady), kubelet: 'v1.36.1' });
    expect(lacks('v1.36.1')).toEqual(['kube-apiserver does not run v1.36.3 yet']);
    expect(lacks('v1.36.3', false)).toEqual(['not ready: kube-apiserver-intel']);
    expect(lacks('v1.36.3')).toEqual([]);
    expect(lacks('v1.36.30')).toHaveLength(1);
  });

  it('accepts a kubelet image variant such as -fat', () => {
    const lacks = (kubelet: string) =>
      listUnmetUpgradeConditions({ to: 'v1.36.3', part: 'kubelet' }, { pods: [], kubelet });
    expect(lacks('v1.36.3-fat')).toEqual([]);
    expect(lacks('v1.36.1-fat')).toHaveLength(1);
  });
});

describe('a patch downgrade', () => {
  const back = (part: KubernetesPart) => ({ to: 'v1.36.1', part });

  it('is detected from the changed image tags', () => {
    const change = (from: string, to: string) => ({
      kind: 'v1alpha1',
      name: null,
      path: ['machine', 'kubelet', 'image'],
      node: `ghcr.io/siderolabs/kubelet:${from}`,
      folder: `ghcr.io/siderolabs/kubelet:${to}`,
      isSecret: false,
    });
    expect(isKubernetesDowngrade([change('v1.36.3', 'v1.36.1')])).toBe(true);
    expect(isKubernetesDowngrade([change('v1.36.1', 'v1.36.3')])).toBe(false);
  });

  it('does not wait for components that have not been downgraded yet', () => {
    const lacks = (scheduler: string) =>
      listUnmetUpgradeConditions(back('kubelet'), {
        pods: [pod('kube-scheduler', scheduler, false)],
        kubelet: 'v1.36.1',
      });
    expect(lacks('v1.36.3')).toEqual([]);
    expect(lacks('v1.36.1')).toEqual(['not ready: kube-scheduler-intel']);
  });
});

it('allows downgrading an image to an older patch', () => {
  expect(planImageChanges([kubelet('ghcr.io/siderolabs/kubelet:v1.36.3')], 'worker', { to: 'v1.36.1' })).toMatchObject([
    { value: 'ghcr.io/siderolabs/kubelet:v1.36.1' },
  ]);
});

describe('the version to upgrade to', () => {
  it('is the latest patch of the running or the requested minor', () => {
    expect(resolveKubernetesTarget(null, ['v1.36.1', null, 'v1.36.0'], builtInReleases)).toEqual({ to: 'v1.36.6' });
    expect(resolveKubernetesTarget('1.37', ['v1.36.1'], builtInReleases)).toEqual({ to: 'v1.37.4' });
    expect(resolveKubernetesTarget('1.36.2', [], builtInReleases)).toEqual({ to: 'v1.36.2' });
    expect(resolveKubernetesTarget(null, ['v1.36.9'], builtInReleases)).toEqual({ to: 'v1.36.9' });
    expect(resolveKubernetesTarget('1.99', [], builtInReleases)).toHaveProperty('problem');
  });
});

describe('buildManifestsCommand', () => {
  it('passes non-default images, and rejects an image pinned to a digest', () => {
    const proxy = (image: string) => [main({}, { proxy: { image } })];
    expect(buildManifestsCommand(proxy('mirror.lan/kube-proxy:v1.36.1'), 'v1.36.3')).toEqual({
      command: [
        ...['upgrade-k8s', '--from', '1.36.3', '--to', '1.36.3', '--upgrade-kubelet=false'],
        '--pre-pull-images=false',
        ...['--proxy-image', 'mirror.lan/kube-proxy', '--with-docs=false', '--with-examples=false'],
      ],
    });
    const digest = `registry.k8s.io/kube-proxy:v1.36.1@sha256:${'a'.repeat(64)}`;
    expect(buildManifestsCommand(proxy(digest), 'v1.36.3')).toHaveProperty('problem');
  });
});
