import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import type { PendingConfigKind } from '../../../source/domain/drift/node-drift.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import {
  describeManifestsFailure,
  getBootstrapImages,
  listOutdatedImages,
  manifestsAdviceLines,
  planManifestsCommand,
} from '../../../source/domain/upgrade-k8s/manifests.ts';
import { toActionOutcome } from '../../../source/talosctl/action-client.ts';
import { toTerminationFailure } from '../../../source/talosctl/runner.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { on } from '../../helpers/fault-actions.ts';
import { inSource } from '../../helpers/in-source.ts';
import { simulate } from '../../helpers/simulate.ts';

const node = (
  name: string,
  proxy: string,
  pending: PendingConfigKind | 'unknown' | null = null,
  running: string | null = null,
) => ({
  name,
  pending,
  proxy: running,
  documents: documentsOf(`cluster: { proxy: { image: "${proxy}" } }`),
});
const old = 'registry.k8s.io/kube-proxy:v1.35.4';

const inputOf = (
  nodes: readonly ReturnType<typeof node>[],
  talosctl = 'v1.14.8',
  unread: readonly string[] = [],
  hasFailed = false,
  older: readonly string[] = [],
  talos = 'v1.12.4',
) => ({
  talos,
  hasFailed,
  older,
  controlPlanes: nodes,
  unread,
  version: 'v1.36.3',
  talosctl,
  releases: builtInReleases,
  shown: (words: readonly string[]) => `talosctl ${words.join(' ')}`,
});
const lines = (...given: Parameters<typeof inputOf>) => manifestsAdviceLines(inputOf(...given), formatUnboundStep);

describe('the manifests after an upgrade of Kubernetes', () => {
  it('get a dry-run command, then an update command that keeps custom registries', () => {
    const said = lines([node('intel', 'mirror.lan/kube-proxy:v1.35.4')]);
    expect(said[2]).toMatch(/^talosctl upgrade-k8s .*--proxy-image mirror\.lan\/kube-proxy .*--dry-run$/);
    expect(said[4]).toBe(said[2]?.replace('--dry-run', '--manifests-no-prune'));
  });

  it('are left alone while a configuration is staged or in try mode anywhere', () => {
    const nodes = [node('intel', old), node('m1mac', old, 'trial'), node('mini', old, 'staged')];
    const said = lines(nodes, 'v1.14.8', ['ryzen']).join('\n');
    expect(said).toMatch(
      /Do not run .* in try mode on m1mac would become .* staged on mini would be lost; unknown .* ryzen/,
    );
    expect(said).not.toMatch(/--pre-pull-images/);
  });

  it('require a talosctl that supports the Kubernetes version', () => {
    expect(lines([node('intel', old)], 'v1.12.4').join(' ')).toMatch(/v1\.12\.4 knows Kubernetes up to 1\.35/);
  });

  it('require a talosctl that supports the Talos version', () => {
    const said = lines([node('intel', old)], 'v1.13.9', [], false, [], 'v1.14.8');
    expect(said.join(' ')).toMatch(/v1\.13\.9 cannot do this for Talos v1\.14\.8: install talosctl 1\.14 first/);
  });

  it('are updated by hand if one command cannot be right for all control planes', () => {
    const digest = `${old}@sha256:${'a'.repeat(64)}`;
    expect(lines([node('intel', digest)]).at(-1)).toMatch(/by hand, because .* digest/);
    const other = node('m1mac', 'mirror.lan/kube-proxy:v1.35.4');
    expect(lines([node('intel', old), other]).at(-1)).toMatch(/by hand, because .* different registries/);
  });

  const updated = 'registry.k8s.io/kube-proxy:v1.36.3';

  it('need nothing once talosctl has updated them', () => {
    expect(lines([node('intel', updated)])).toEqual([]);
    expect(lines([node('intel', updated, null, updated)])).toEqual([]);
  });

  it('still need updating if talosctl failed after writing the kube-proxy image', () => {
    expect(lines([node('intel', updated)], 'v1.14.8', [], true)[1]).toMatch(/can update them now/);
    const half = node('intel', updated, null, old);
    expect(lines([half])[1]).toMatch(/can update them now/);
    // Its pods are somebody else's then.
    const own = documentsOf(`cluster: { proxy: { disabled: true, image: "${updated}" } }`);
    expect(lines([{ ...half, documents: own }])).toEqual([]);
  });

  it('need updating when Talos ships a newer CoreDNS or Flannel, even if kube-proxy is current', () => {
    const named = getBootstrapImages({
      coreDNSEnabled: true,
      coreDNSImage: 'registry.k8s.io/coredns/coredns:v1.14.6',
      flannelEnabled: true,
      flannelImage: 'ghcr.io/siderolabs/flannel:0.28.9',
    });
    const running = ['mirror.lan/coredns/coredns:v1.14.6', 'ghcr.io/siderolabs/flannel:v0.27.4', updated];
    const older = listOutdatedImages([named, named], running);
    expect(older).toEqual(['Flannel v0.27.4 → 0.28.9']);
    const said = lines([node('intel', updated)], 'v1.14.8', [], false, older);
    expect(said.slice(0, 2)).toEqual([
      'This Talos has newer manifests than Kubernetes: Flannel v0.27.4 → 0.28.9.',
      expect.stringMatching(/can update them now/),
    ]);
    // An upgrade of Talos is not finished, or the network is somebody else's.
    expect(listOutdatedImages([named, []], running)).toEqual([]);
    expect(listOutdatedImages([getBootstrapImages({ flannelEnabled: false, flannelImage: '' })], running)).toEqual([]);
  });

  it('are updated with --manifests-no-prune, unless talosctl is known to be older than 1.13', () => {
    const command = (talosctl: string | null, talos: string) =>
      planManifestsCommand(
        { ...inputOf([node('intel', old)]), version: 'v1.35.5', talosctl, talos },
        formatUnboundStep,
      );
    expect(command('v1.13.0', 'v1.12.4')).toContain('--manifests-no-prune');
    expect(command(null, 'v1.13.3')).toContain('--manifests-no-prune');
    expect(command('v1.12.4', 'v1.12.4')).toContain('upgrade-k8s');
    expect(command('v1.12.4', 'v1.12.4')).not.toContain('--manifests-no-prune');
  });

  it('come with a caution if Talos does not report whether a configuration is staged', () => {
    const said = lines([node('intel', old, 'unknown')]).join('\n');
    expect(said).toMatch(/does not report .* Continue only if none is on intel/);
    expect(said).not.toContain(inSource('Nothing is staged'));
  });
});

/** What talosctl says if it cannot update them, and what helps. */
const failures = [
  ['manifests-conflict', /conflict with "kubectl-edit".*\. Somebody else has changed .* Undo that change/],
  ['manifests-immutable', /"kube-proxy" is invalid: .*: field is immutable\. .* Delete the object/],
  ['manifests-dns-address', /may not change once set\. .*serviceSubnets.* do not delete the Service/],
  ['manifests-old-talosctl', /unsupported upgrade path 1\.34->1\.34 .*\. .* Install a newer one/],
  ['manifests-unexpected', /unexpected object ClusterRole.*\. .* Install its latest patch/],
] as const;

it.each(failures)('explains the cause and remedy of the failure %s', async (name, words) => {
  const { stdout, stderr, exitCode } = await simulate('upgrade-k8s -n 192.168.1.101 --to 1.34.1', {
    actions: [on(name)],
  });
  const end = toActionOutcome({ stdout, stderr, exitCode: Number(exitCode), durationMs: 0, failure: null });
  expect(end.kind === 'refused' && describeManifestsFailure(end.failure)).toMatch(words);
});

it('explains a talosctl timeout as a lost connection to Kubernetes', async () => {
  const lab = { actions: [on('manifests-hang')] };
  expect((await simulate('upgrade-k8s -n 192.168.1.101 --to 1.34.1', lab)).exitCode).toBe('never ends');
  expect(describeManifestsFailure(toTerminationFailure('timeout', 1_800_000))).toMatch(
    /lost its connection to Kubernetes.* Run it again/,
  );
});
