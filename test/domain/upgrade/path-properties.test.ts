import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { getMinorDistance, getMinorVersion, getNextMinor } from '../../../source/domain/talos/minor-versions.ts';
import { findRelease } from '../../../source/domain/talos/releases.ts';
import { compareVersions } from '../../../source/domain/talos/versions.ts';
import { computeUpgradePath } from '../../../source/domain/upgrade/path.ts';
import { cases } from '../../helpers/property-seed.ts';
import { releases } from '../../helpers/releases.ts';

/** The minors whose Kubernetes range is known, and that have a stable release. */
const minors = ['1.6', '1.7', '1.8', '1.9', '1.10', '1.11', '1.12', '1.13'];

interface Case {
  readonly talosVersions: readonly string[];
  readonly kubernetesVersions: readonly string[];
  readonly target: string;
}

const minorOfKnown = (version: string) => getMinorVersion(version) ?? '';

const journeys: fc.Arbitrary<Case> = fc
  .record({
    source: fc.nat(minors.length - 1),
    goal: fc.nat(minors.length - 1),
    talosPatches: fc.array(fc.nat(8), { minLength: 1, maxLength: 5 }),
    targetPatch: fc.nat(8),
    kubernetes: fc.nat(5),
    kubernetesPatches: fc.array(fc.nat(12), { minLength: 1, maxLength: 5 }),
  })
  .map(({ source, goal, talosPatches, targetPatch, kubernetes, kubernetesPatches }) => {
    const running = minors[Math.min(source, goal)] ?? '';
    const range = findRelease(releases, running)?.kubernetesRange;
    const kubernetesMinor = getNextMinor(range?.oldest ?? '', kubernetes) ?? '';
    return {
      talosVersions: talosPatches.map((patch) => `v${running}.${patch}`),
      kubernetesVersions: kubernetesPatches.map((patch) => `v${kubernetesMinor}.${patch}`),
      target: `v${minors[Math.max(source, goal)]}.${targetPatch}`,
    };
  });

/** Walks the steps as a run would, and holds every one of them against the rules. */
function walk({ talosVersions, kubernetesVersions, target }: Case): void {
  const path = computeUpgradePath({ talosVersions, kubernetesVersions, target, releases });
  const running = talosVersions.toSorted(compareVersions);
  const isBack = running.every((version) => compareVersions(version, target) >= 0);
  let talos = running.at(isBack ? -1 : 0) ?? '';
  let [kubernetes = ''] = [...kubernetesVersions].sort(compareVersions);
  for (const step of path.steps) {
    if (step.kind === 'talos') {
      expect(step.from).toBe(talos);
      const distance = getMinorDistance(minorOfKnown(talos), minorOfKnown(step.to));
      expect([0, 1]).toContain(distance);
      // Another minor is left only from its latest patch, as far as the table knows it.
      const latest = findRelease(releases, talos)?.latest ?? '';
      if (distance === 1) expect(compareVersions(talos, latest)).toBeGreaterThanOrEqual(0);
      talos = step.to;
    } else {
      expect(step.from).toBe(kubernetes);
      expect(getMinorDistance(minorOfKnown(kubernetes), minorOfKnown(step.to))).toBe(1);
      kubernetes = step.to;
    }
    const range = findRelease(releases, talos)?.kubernetesRange;
    expect(getMinorDistance(range?.oldest ?? '', minorOfKnown(kubernetes))).toBeGreaterThanOrEqual(0);
    expect(getMinorDistance(minorOfKnown(kubernetes), range?.newest ?? '')).toBeGreaterThanOrEqual(0);
  }
  expect(talos).toBe(target);
  expect(path.problems.filter(({ status }) => status === 'blocked')).toEqual([]);
}

describe('every path', () => {
  it('reaches the target one minor at a time, with Kubernetes always supported by Talos', async () => {
    await fc.assert(fc.property(journeys, walk), { numRuns: cases(500) });
  });
});
