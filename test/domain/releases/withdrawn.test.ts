import { expect, it } from 'vitest';
import { parseVersionInput, type ReleaseTable } from '../../../source/domain/talos/releases.ts';
import { computeUpgradePath } from '../../../source/domain/upgrade/path.ts';
import { chooseDefaultTarget, suggestTargets } from '../../../source/domain/upgrade/targets.ts';
import { planUpgradeStages } from '../../../source/domain/upgrade-k8s/path.ts';
import { releases as known } from '../../helpers/releases.ts';

const releases: ReleaseTable = { ...known, withdrawn: ['v1.12.11', 'v1.13.8', 'v1.13.9'] };
const pathTo = (from: string, target: string) =>
  computeUpgradePath({ talosVersions: [from], kubernetesVersions: ['v1.34.1'], target, releases });

it('suggests the latest patch that is not withdrawn, as target and as intermediate step', () => {
  expect(suggestTargets(['v1.12.1'], releases).map(({ version }) => version)).toEqual(['v1.12.10', 'v1.13.7']);
  expect(parseVersionInput('1.13', releases)).toEqual({ version: 'v1.13.7' });
  expect(pathTo('v1.11.6', 'v1.13.7').steps.map(({ to }) => to)).toEqual(['v1.12.10', 'v1.13.7']);
  const stages = planUpgradeStages('v1.36.3', { talos: ['v1.12.1'], kubernetes: ['v1.35.4'] }, releases);
  expect(stages.map(({ to }) => to)).toEqual(['v1.13.7', 'v1.36.3']);
});

it('does not default to a withdrawn release just because some nodes run it', () => {
  expect(chooseDefaultTarget(['v1.13.7', 'v1.13.9'], releases)?.version).toBe('v1.13.7');
  expect(chooseDefaultTarget(['v1.13.8', 'v1.13.9'], releases)?.version).toBe('v1.13.8');
});

it('warns when the requested target is withdrawn', () => {
  expect(pathTo('v1.13.2', 'v1.13.9').problems).toMatchObject([
    {
      status: 'warning',
      reason: 'Sidero has withdrawn Talos v1.13.9 as broken',
      remedy: 'use v1.13.7 instead',
    },
  ]);
});
