import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { Check } from '../../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../../source/domain/upgrade/make-plan.ts';
import { homelabNode } from '../../../helpers/nodes.ts';
import { checkOf, controlPlanes, type InputOptions, makeInput } from '../../../helpers/plans.ts';

const pathCheck = (options: InputOptions): Check => checkOf(buildUpgradePlan(makeInput(options)), 'path');

const version = (talosVersion: string) => ({ talosVersion, architecture: 'amd64', platform: 'metal' });
const to = (target: string | null) => ({ target: { version: target, image: null } });

describe('path', () => {
  it('passes for a single-step path', () => {
    expect(pathCheck({})).toMatchObject({ status: 'passed', summary: 'v1.13.1 → v1.13.9' });
  });

  it('shows the step number for a multi-step path', () => {
    const nodes = controlPlanes(3, { version: version('v1.11.2'), kubernetesVersion: 'v1.34.1' });
    const check = pathCheck({ nodes });
    expect(check.status).toBe('passed');
    expect(check.summary).toMatch(/^v1\.11\.2 → v1\.11\.6: step 1 of 3$/);
  });

  it('passes with nothing to do', () => {
    expect(pathCheck({ choices: to('v1.13.1') })).toMatchObject({
      status: 'passed',
      summary: 'every node is at the target',
    });
  });

  it.each([
    [null, 'blocked'],
    ['v1.11.6', 'blocked'],
    ['v1.12.11', 'warning'],
    ['v2.0.0', 'blocked'],
    ['v1.13.0', 'warning'],
    ['v1.13.99', 'warning'],
    ['v1.14.0-rc.1', 'warning'],
  ] as const)('reports the problems of the upgrade path to %s', (target, status) => {
    const check = pathCheck({ choices: to(target) });
    expect(check.status).toBe(status);
    expect(check.findings.length).toBeGreaterThan(0);
  });

  it("waits without findings while a node's version is loading", () => {
    const nodes = [homelabNode('ryzen', { version: loadingState }), homelabNode('intel')];
    const check = pathCheck({ nodes, choices: to('v1.13.1') });
    expect(check).toMatchObject({ status: 'reading', summary: 'reading the version of ryzen', findings: [] });
  });

  it('warns if an excluded node would fall two minors behind', () => {
    const behind = homelabNode('ryzen', { version: version('v1.11.6') });
    const nodes = [behind, homelabNode('intel'), homelabNode('m1mac')];
    expect(pathCheck({ nodes, choices: { leftOut: [behind.address] } })).toMatchObject({
      status: 'warning',
      findings: [{ address: behind.address, remedy: 'include it and upgrade it first' }],
    });
  });

  it('allows excluding a node that is one minor behind', () => {
    const behind = homelabNode('ryzen', { version: version('v1.12.11') });
    const nodes = [behind, homelabNode('intel'), homelabNode('m1mac')];
    expect(pathCheck({ nodes, choices: { leftOut: [behind.address] } }).status).toBe('passed');
  });
});
