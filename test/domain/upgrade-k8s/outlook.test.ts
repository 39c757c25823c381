import { expect, it } from 'vitest';
import { builtInKubernetesReleases } from '../../../source/domain/talos/kubernetes-releases.ts';
import { buildKubernetesOverview, kubernetesOverviewLines } from '../../../source/domain/upgrade-k8s/outlook.ts';
import { releases } from '../../helpers/releases.ts';

const table = { ...releases, kubernetes: builtInKubernetesReleases };
const lines = (talos: (string | null)[], ...kubernetes: (string | null)[]) =>
  kubernetesOverviewLines(buildKubernetesOverview({ talos, kubernetes }, table, Date.parse('2026-12-26')));

it('says which version runs, and which minors the oldest Talos allows', () => {
  expect(lines(['v1.14.0', 'v1.13.1'], 'v1.34.1', 'v1.34.1')).toEqual([
    'Kubernetes v1.34.1 is at least 11 patches behind v1.34.12; community support has ended for 1.34 (built-in list of 2026-09-15)',
    'Newer minors for --to: 1.35 (v1.35.9), 1.36 (v1.36.6)',
    'After a Talos upgrade: 1.37 (v1.37.4), 1.38 (v1.38.0)',
  ]);
});

it('qualifies the suggestions if the Talos version is unknown, and omits them if Kubernetes is', () => {
  expect(lines([null], 'v1.36.6').slice(1)).toEqual([
    'Newer minors, if your Talos supports them: 1.37 (v1.37.4), 1.38 (v1.38.0)',
  ]);
  expect(lines(['v1.13.1'], null)).toEqual([]);
});
