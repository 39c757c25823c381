import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { denied, failingContact } from '../../../helpers/nodes.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput, talosctl, workers } from '../../../helpers/plans.ts';

const rangeCheck = (options: InputOptions): Check => checkOf(buildUpgradePlan(makeInput(options)), 'kubernetes-range');

const version = (talosVersion: string) => ({ talosVersion, architecture: 'amd64', platform: 'metal' });

describe('kubernetes-range', () => {
  it('passes within the range', () => {
    expect(rangeCheck({})).toMatchObject({
      status: 'passed',
      summary: 'Talos v1.13.9 works with Kubernetes 1.31 to 1.36',
    });
  });

  const old = { version: version('v1.11.6'), kubernetesVersion: 'v1.29.7' };

  it('blocks if Kubernetes must be upgraded first, and suggests upgrade-k8s', () => {
    const options = { nodes: controlPlanes(3, old), cluster: { programs: [talosctl('v1.11.2')] } };
    const check = rangeCheck(options);
    expect(check.status).toBe('blocked');
    expect(check.summary).toMatch(/^upgrade Kubernetes v1\.29\.7 to v1\.30\.\d+ first: /);
    expect(check.findings[0]?.remedy).toMatch(/^run talos-tui upgrade-k8s --to v1\.30\.\d+, then plan again$/);
  });

  it('suggests upgrade-k8s even if no control plane responds', () => {
    const nodes = controlPlanes(3, old).map((node) => ({ ...node, contact: failingContact(4) }));
    const [first] = rangeCheck({ nodes }).findings;
    expect(first?.remedy).toMatch(/^run talos-tui upgrade-k8s --to v1\.30\.\d+, then plan again$/);
  });

  it('blocks for a single kubelet that is too new', () => {
    const talos = version('v1.12.11');
    const newer = workers(1, { version: talos, kubernetesVersion: 'v1.38.0' });
    const check = rangeCheck({ nodes: [...controlPlanes(3, { version: talos }), ...newer] });
    expect(check).toMatchObject({
      status: 'blocked',
      findings: [{ reason: 'Talos v1.13.9 works with Kubernetes 1.31 to 1.36, but the cluster runs v1.38.0' }],
    });
  });

  it.each([
    ['tells none', null],
    ['may not tell', denied],
  ])('warns of an unknown Kubernetes version when a node %s', (_, kubernetesVersion) => {
    const nodes = [...controlPlanes(3), ...workers(1, { kubernetesVersion })];
    expect(rangeCheck({ nodes })).toMatchObject({
      status: 'warning',
      summary: 'could not check: the Kubernetes version of w-1 is unknown',
      findings: [{ address: '10.0.1.1' }],
    });
  });

  it("waits while a node's Kubernetes version is loading", () => {
    const nodes = [...controlPlanes(3), ...workers(1, { kubernetesVersion: loadingState })];
    expect(rangeCheck({ nodes }).status).toBe('reading');
  });

  it('warns where the range is not known', () => {
    const nodes = controlPlanes(3, { version: version('v1.14.0') });
    const choices = { target: { version: 'v1.15.0', image: null } };
    expect(rangeCheck({ nodes, choices })).toMatchObject({
      status: 'warning',
      summary: 'could not check: unknown which Kubernetes versions Talos v1.15.0 works with',
    });
  });
});

it('only warns if Kubernetes is too new for a patch upgrade within the running Talos minor', () => {
  const nodes = controlPlanes(3, { version: version('v1.12.3'), kubernetesVersion: 'v1.36.1' });
  const plan = buildUpgradePlan(makeInput({ nodes }));
  expect(plan.step).toMatchObject({ from: 'v1.12.3', to: 'v1.12.11' });
  expect(checkOf(plan, 'kubernetes-range')).toMatchObject({
    status: 'warning',
    summary: 'Talos v1.12.11 works with Kubernetes 1.30 to 1.35, but the cluster runs v1.36.1',
  });
  expect(plan.verdict).toBe('ready');
});

it('blocks if Kubernetes is too new for the next Talos minor', () => {
  const nodes = controlPlanes(3, { version: version('v1.12.11'), kubernetesVersion: 'v1.37.1' });
  expect(buildUpgradePlan(makeInput({ nodes })).verdict).toBe('blocked');
});
