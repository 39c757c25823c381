import { expect, it } from 'vitest';
import { makeWarning } from '../../source/domain/preflight/finding.ts';
import type { Check } from '../../source/domain/preflight/plan.ts';
import { summarizeUpgradeCosts } from '../../source/views/cost-summary.ts';
import { buildPlanPage } from '../../source/views/plan-page.ts';
import { homelabNodes } from '../helpers/cluster.ts';
import { makeChoices } from '../helpers/plans.ts';
import { check, checksWith, planFor } from '../helpers/upgrade.ts';

const planWith = (...checks: readonly Check[]) => planFor(homelabNodes, makeChoices(), checksWith(...checks));

function listRisks(...checks: readonly Check[]): readonly string[] | undefined {
  const { facts } = buildPlanPage({ kind: 'talos', plan: planWith(...checks), duration: null });
  return facts.find(({ label }) => label === 'risk')?.items;
}

const space = check('space', [makeWarning('low', 'little space is left', null)]);

it('shows a warning as a risk only if it is about an outage, the quorum or data', () => {
  expect(listRisks(space, check('drain', [makeWarning('last', 'a pod is lost', null)]))).toEqual(['a pod is lost']);
});

it('shows a cordon as a risk, because pods may have nowhere to go', () => {
  expect(listRisks(check('cordons', [makeWarning('cordoned', 'intel is cordoned', null)]))).toEqual([
    'intel is cordoned',
  ]);
});

it('shows what a wipe destroys before the other risks', () => {
  const quorum = check('quorum', [makeWarning('margin', 'etcd cannot lose another', null)]);
  const wipe = { ...quorum, id: 'wipe' as never, findings: [makeWarning('local', 'a volume is destroyed', null)] };
  const plan = { ...planWith(), checks: [quorum, wipe] };
  const { facts } = buildPlanPage({ kind: 'talos', plan, duration: null });
  expect(facts[0]?.items).toEqual(['a volume is destroyed', 'etcd cannot lose another']);
});

it('keeps the other warnings in the costs of a printed plan', () => {
  expect(summarizeUpgradeCosts(planWith(space)).risks).toContain('little space is left');
});

it('keeps the outage of the cluster endpoint as a risk, but not the other warnings about endpoints', () => {
  const warnings = [makeWarning('cluster-endpoint/a', 'kubectl fails', null), makeWarning('tunnel', 'a tunnel', null)];
  expect(listRisks(check('endpoint', warnings))).toEqual(['kubectl fails']);
});

it('joins a risk that several nodes share', () => {
  const warnings = homelabNodes.map(({ address }) => makeWarning('last', 'a pod is lost', null, { address }));
  expect(listRisks(check('drain', warnings))).toEqual(['ryzen, intel, m1mac: a pod is lost']);
});

const unhealthy = ['intel', 'm1mac', 'ryzen'].map((name) => ({ name, address: name, problem: 'memory is low' }));

it.each([
  [0, undefined],
  [1, ['intel is not OK (memory is low), but that does not block this plan']],
  [3, ['intel, m1mac and 1 more are not OK, but that does not block this plan']],
])('explains why it is ready although %i nodes are not OK', (count, items) => {
  const { facts } = buildPlanPage({ kind: 'talos', plan: planWith(), duration: null }, unhealthy.slice(0, count));
  expect(facts.find(({ label }) => label === 'now')?.items).toEqual(items);
});
