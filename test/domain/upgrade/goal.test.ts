import { describe, expect, it } from 'vitest';
import { defaultUpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import { builtInReleases, findLatestKubernetesPatch } from '../../../source/domain/talos/releases.ts';
import {
  canSkipPatchRound,
  countReboots,
  describeWayBack,
  findOpenPart,
  suggestNewestGoal,
  toUpgradeGoal,
} from '../../../source/domain/upgrade/goal.ts';
import { computeUpgradePath } from '../../../source/domain/upgrade/path.ts';

const latest = (minor: string): string => findLatestKubernetesPatch(builtInReleases, minor) ?? '';
const running = (talos: readonly (string | null)[], ...kubernetes: (string | null)[]) => ({ talos, kubernetes });

const computeWay = (talos: string, kubernetes: string | null, target: string, more: object = {}) =>
  computeUpgradePath({
    talosVersions: [talos],
    kubernetesVersions: [kubernetes],
    target,
    releases: builtInReleases,
    ...more,
  });
const listStops = (...args: Parameters<typeof computeWay>) => computeWay(...args).steps.map(({ to }) => to);

it.each([
  ['both', running(['v1.13.3'], 'v1.34.1'), { version: 'v1.15.0', image: null, kubernetes: latest('1.38') }],
  ['only Talos', running(['v1.14.9'], latest('1.38')), { version: 'v1.15.0', image: null }],
  ['an unknown Kubernetes', running(['v1.14.9'], null), { version: 'v1.15.0', image: null }],
  ['the newest Talos', running(['v1.15.0'], 'v1.34.1'), null],
  ['no known node', running([null], null), null],
])('the newest goal for %s', (_, versions, goal) => {
  expect(suggestNewestGoal(versions, builtInReleases)).toEqual(goal);
});

describe('the way', () => {
  const kubernetes = latest('1.36');

  it('has each minor of Talos, and then each of Kubernetes', () => {
    const { steps } = computeWay('v1.13.3', 'v1.34.1', 'v1.15.0', { kubernetes });
    expect(steps.map(({ from, to, why }) => [from, to, why])).toEqual([
      ['v1.13.3', 'v1.13.14', 'latest patch'],
      ['v1.13.14', 'v1.14.9', 'next minor'],
      ['v1.14.9', 'v1.15.0', 'target'],
      ['v1.34.1', latest('1.35'), 'next minor'],
      [latest('1.35'), kubernetes, 'the target'],
    ]);
    expect(steps.map((step) => countReboots(step, ['v1.13.3', 'v1.14.9', null]))).toEqual([1, 1, 2, 0, 0]);
    expect(describeWayBack(steps)).toEqual([
      'after step 2, going back needs a downgrade of etcd',
      'no way back after step 4, Kubernetes 1.35',
    ]);
  });

  it('goes on from the Kubernetes that a Talos step has needed, which is also where the way back ends', () => {
    const way = ['v1.13.14', 'v1.31.2', 'v1.15.0', { kubernetes: latest('1.34') }] as const;
    expect(listStops(...way)).toEqual([latest('1.32'), 'v1.14.9', latest('1.33'), 'v1.15.0', latest('1.34')]);
    expect(describeWayBack(computeWay(...way).steps)).toEqual(['no way back after step 1, Kubernetes 1.32']);
  });

  it('ends where its Talos supports no newer Kubernetes, or where that is unknown', () => {
    expect(listStops('v1.13.3', 'v1.35.0', 'v1.13.14', { kubernetes: latest('1.38') })).toEqual([
      'v1.13.14',
      kubernetes,
    ]);
    expect(listStops('v1.13.3', null, 'v1.13.14', { kubernetes })).toEqual(['v1.13.14']);
  });

  it('can be undone if only patches change, and names a new etcd', () => {
    expect(describeWayBack(computeWay('v1.13.3', 'v1.36.0', 'v1.13.14', { kubernetes }).steps)).toEqual([]);
    expect(describeWayBack(computeWay('v1.13.14', 'v1.36.0', 'v1.14.9').steps)).toEqual([
      'after step 1, going back needs a downgrade of etcd',
    ]);
  });

  it('leaves out the round to the latest patch if asked, but never a target', () => {
    expect(listStops('v1.13.3', 'v1.34.1', 'v1.15.0', { skipsPatchRound: true })).toEqual(['v1.14.9', 'v1.15.0']);
    expect(listStops('v1.13.3', 'v1.34.1', 'v1.13.14', { skipsPatchRound: true })).toEqual(['v1.13.14']);
  });

  it.each([
    ['v1.13.3', 'v1.14.9', true],
    ['v1.13.14', 'v1.15.0', false],
    ['v1.13.3', 'v1.13.14', false],
  ])('from %s to %s has a round to skip: %s', (from, to, canSkip) => {
    expect(canSkipPatchRound(computeWay(from, 'v1.34.1', to), builtInReleases)).toBe(canSkip);
  });

  it('has no round to skip if the next installer is unknown', () => {
    const releases = builtInReleases.releases.map((release) => ({ ...release, oldestSource: null }));
    expect(canSkipPatchRound(computeWay('v1.13.3', 'v1.34.1', 'v1.14.9'), { ...builtInReleases, releases })).toBe(
      false,
    );
  });
});

const goal = { version: 'v1.15.0', kubernetes: 'v1.36.3' };

it.each([
  [goal, running(['v1.15.0', 'v1.14.9', null], 'v1.34.1'), 'talos'],
  [goal, running(['v1.15.0'], 'v1.36.3', 'v1.35.0-fat'), 'kubernetes'],
  [goal, running(['v1.15.0', null], 'v1.34.1'), 'unknown'],
  [goal, running(['v1.15.0'], 'v1.36.3', null), 'unknown'],
  [goal, running([]), 'unknown'],
  [goal, running(['v1.15.1'], 'v1.36.3-slim'), null],
  [{ version: 'v1.15.0' }, running(['v1.15.0'], null), null],
  [{ ...goal, version: null }, running([null], 'v1.34.1'), 'kubernetes'],
])('of %j, with %j, %s is open', (wanted, versions, part) => {
  expect(findOpenPart(wanted, versions)).toBe(part);
});

it('a goal is kept only for several steps on all nodes, with their own images', () => {
  const target = { ...goal, image: null, skipsPatchRound: true };
  const choices = { ...defaultUpgradeChoices, target };
  expect(toUpgradeGoal(choices, 2)).toEqual({ ...goal, skipsPatchRound: true });
  expect([
    toUpgradeGoal(choices, 1),
    toUpgradeGoal({ ...choices, leftOut: ['10.0.0.1'] }, 2),
    toUpgradeGoal({ ...choices, target: { ...target, image: 'a/installer:v1.15.0' } }, 2),
    toUpgradeGoal({ ...choices, target: { ...target, schematics: [] } }, 2),
  ]).toEqual([null, null, null, null]);
});
