import { describe, expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import { listStageCommands, planUpgradeStages } from '../../../source/domain/upgrade-k8s/path.ts';

const way = (target: string, talos: string, ...kubernetes: readonly (string | null)[]): readonly string[] =>
  planUpgradeStages(target, { talos: [null, talos], kubernetes }, builtInReleases).map(
    ({ kind, to }) => `${kind} ${to}`,
  );

describe('the upgrade path to a Kubernetes version', () => {
  it('goes one minor at a time, with the required Talos upgrades in between', () => {
    expect(way('v1.37.1', 'v1.12.4', 'v1.34.1')).toEqual([
      'kubernetes v1.35.9',
      'talos v1.13.14',
      'kubernetes v1.36.6',
      'talos v1.14.9',
      'kubernetes v1.37.1',
    ]);
  });

  it('begins with Talos if the next minor needs a newer one', () => {
    expect(way('v1.36.2', 'v1.12.12', 'v1.35.8')).toEqual(['talos v1.13.14', 'kubernetes v1.36.2']);
  });

  it('first completes a partial Kubernetes upgrade', () => {
    expect(way('v1.36.3', 'v1.13.9', 'v1.35.9', 'v1.34.1')).toEqual(['kubernetes v1.35.9', 'kubernetes v1.36.3']);
  });

  it('is empty if the target already runs or the current version is unknown', () => {
    expect(way('v1.36.3', 'v1.13.9', 'v1.36.3')).toEqual([]);
    expect(way('v1.36.3', 'v1.13.9', null)).toEqual([]);
  });

  it('ends if no known Talos supports the next minor', () => {
    const newest = builtInReleases.releases.at(-1);
    expect(way('v1.99.0', newest?.latest ?? '', newest?.kubernetes ?? null)).toEqual([]);
    expect(way('v2.0.0', 'v1.99.0', 'v1.37.1')).toEqual([]);
  });

  it('has the commands up to the next upgrade of Kubernetes', () => {
    const stages = planUpgradeStages('v1.37.1', { talos: ['v1.12.4'], kubernetes: ['v1.34.1'] }, builtInReleases);
    expect(listStageCommands(stages, 'v1.37.1', formatUnboundStep)).toEqual(['talos-tui upgrade-k8s --to v1.37.1']);
    expect(listStageCommands(stages.slice(1), 'v1.37.1', formatUnboundStep)).toEqual([
      'talos-tui upgrade --to v1.13.14',
      'talos-tui upgrade-k8s --to v1.37.1',
    ]);
    expect(listStageCommands([], 'v1.37.1', formatUnboundStep)).toEqual([]);
  });
});
