import { expect, it } from 'vitest';
import type { KubernetesReport } from '../../../../source/domain/preflight/survey.ts';
import { withDrainFirst } from '../../../../source/domain/run/drain/drain-first.ts';
import { initRunState } from '../../../../source/domain/run/machine/state-machine.ts';
import type { RunAction, StateBeforeStep } from '../../../../source/domain/run/types.ts';
import { powerPlan, shutdown } from '../power-lab.ts';
import { foundAt, runPlan } from '../run-lab.ts';

const node = (name: string) => ({ name, cordoned: false, ready: true });
const others = [node('intel'), node('pi')];
const bare: KubernetesReport = { nodes: [node('m1mac'), ...others], evictable: {}, blocked: [] };
const attached: KubernetesReport = { ...bare, nodes: [{ ...node('m1mac'), hasVolumes: true }, ...others] };

function asked(line: string, report: KubernetesReport | null, before: Partial<StateBeforeStep> = {}, plan = runPlan()) {
  const command = line.split(' ');
  const found = foundAt('10.0.0.3', before);
  const given = { ...found, command: { ...found.command, command } };
  return withDrainFirst(initRunState(plan).state, command[0] as RunAction, given, report, 'm1mac');
}

it.each([
  ['upgrade --drain-timeout 300s', true],
  ['upgrade --legacy', true],
  ['upgrade --drain=false', false],
  ['reboot --drain', true],
  ['reboot', false],
  ['shutdown', true],
  ['shutdown --force', false],
  ['reset --graceful=true', true],
  ['reset --graceful=false', false],
  ['rollback', false],
  ['apply', false],
])('decides whether to drain a node with volumes before "%s": %s', (line, isDrained) => {
  expect(asked(line, attached).before.isDrainedFirst ?? false).toBe(isDrained);
});

it('adds no drain without storage or Kubernetes, on a cordoned node, or if no node remains', () => {
  const all = [
    asked('upgrade', bare),
    asked('upgrade', null),
    asked('upgrade --drain=false', attached, { cordoned: true }),
    asked('upgrade', { ...attached, nodes: attached.nodes.slice(0, 1) }),
    asked('shutdown', attached, {}, powerPlan(shutdown)),
  ];
  expect(all.flatMap(({ before, does }) => [...does, ...(before.isDrainedFirst ? ['drained'] : [])])).toEqual([]);
});

it.each([
  ['upgrade --legacy', {}, true],
  ['shutdown', {}, true],
  ['reset --graceful=true', { cordoned: true }, true],
  ['upgrade --drain-timeout 300s', {}, false],
])('decides whether to drain pods before "%s" %j so that budgets are respected: %s', (line, before, isDrained) => {
  expect(asked(line, { ...bare, evictable: { m1mac: 1 } }, before).before.isDrainedFirst ?? false).toBe(isDrained);
});

it('explains that the drain waits for backups, volumes and storage operators', () => {
  const state = {
    ...{
      damages: [],
      hazards: [],
      copies: [],
      healingBudgets: [],
      primaries: [],
      quickPods: [],
      busy: [],
      absentNodes: [],
      checkedAt: null,
    },
    liftedBudgets: ['db/pg-primary'],
  };
  const blocked = [
    { node: 'm1mac', pod: 'db/pg-1', budget: 'db/pg-primary' },
    { node: 'm1mac', pod: 'shop/web', budget: 'shop/web' },
  ];
  const storage = [{ id: 'postgres', title: 'CloudNativePG', state }];
  expect(asked('upgrade', { ...bare, blocked, storage }).does).toEqual([
    'talos-tui drains it, and waits up to 2 min each for backups and volumes.',
    'The drain waits until CloudNativePG allows the eviction of db/pg-1.',
  ]);
});

it.each([
  ['nothing has failed since the upgrade', [], 3, true],
  ['pods have failed', ['Deployment shop/web'], 3, false],
  ['there is no other node', [], 1, false],
])('decides whether to drain before the rollback of a downgrade if %s', (_, failing, count, isDrained) => {
  const step = { kind: 'talos', from: 'v1.13.3', to: 'v1.13.1', why: 'target', etcd: null } as const;
  const report = { ...bare, nodes: bare.nodes.slice(0, count), evictable: { m1mac: 1 } };
  expect(asked('rollback', report, {}, runPlan({ step, failing })).before.isDrainedFirst ?? false).toBe(isDrained);
});
