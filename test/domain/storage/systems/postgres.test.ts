import { expect, it } from 'vitest';
import { apiObject, type DatabaseParts, kubeNode, kubePod, postgresCluster } from '../../../helpers/storage-objects.ts';
import { damagesIn, hazardsIn, stateOf } from './lab.ts';

const volume = (name: string, key: string, value: string) =>
  apiObject('v1', 'PersistentVolume', `pv-${name}`, {
    spec: {
      claimRef: { namespace: 'data', name },
      nodeAffinity: {
        required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values: [value] }] }] },
      },
    },
  });

it('a healthy database has no damage or hazard, and lifts the budget of its primary', () => {
  const pooler = kubePod('data/shop-pooler', 'ryzen', {
    'cnpg.io/cluster': 'shop',
    'cnpg.io/podRole': 'pooler',
  });
  const state = stateOf(postgresCluster(), pooler);
  expect(state).toMatchObject({
    damages: [],
    hazards: [],
    liftedBudgets: ['data/shop-primary'],
    healingBudgets: ['data/shop'],
  });
  expect(state.copies).toContainEqual({ node: 'intel', subject: 'data/shop', elsewhere: 2 });
});

const one = { nodes: ['ryzen'] };
const single = 'ryzen single warning down';
const fenced = { 'cnpg.io/fencedInstances': '["shop-2"]' };
const window = (reusePVC: boolean) => ({ nodeMaintenanceWindow: { inProgress: true, reusePVC } });

it.each<[string, DatabaseParts, string[], string[]]>([
  ['a primary that has moved', { status: { currentPrimary: 'shop-2', targetPrimary: 'shop-2' } }, [], []],
  ['a switchover', { status: { targetPrimary: 'shop-2' } }, ['switchover degraded'], []],
  ['a rolling update', { status: { phase: 'Upgrading cluster' } }, ['phase degraded'], []],
  ['a supervised update', { status: { phase: 'Waiting for user action' } }, ['resting notice'], []],
  ['a missing replica', { notReady: ['shop-3'] }, ['degraded degraded'], ['ryzen not-ready blocked drain']],
  [
    'a stale status',
    { notReady: ['shop-3'], status: { readyInstances: 3 } },
    ['degraded degraded'],
    ['ryzen not-ready blocked drain'],
  ],
  [
    'one ready instance left',
    { notReady: ['shop-2', 'shop-3'], spec: { enablePDB: false } },
    ['degraded degraded'],
    ['ryzen last-instance blocked down'],
  ],
  ['no ready instance', { ...one, notReady: ['shop-1'], spec: { enablePDB: false } }, ['down unavailable'], []],
  ['hibernation', { ...one, notReady: ['shop-1'], annotations: { 'cnpg.io/hibernation': 'on' } }, [], []],
  [
    'a fenced replica',
    { notReady: ['shop-2'], annotations: fenced },
    ['fenced notice'],
    ['ryzen fenced blocked drain', 'm1mac fenced blocked drain'],
  ],
  [
    'a paused operator',
    { annotations: { 'cnpg.io/reconciliationLoop': 'disabled' } },
    [],
    ['ryzen paused blocked drain'],
  ],
  ['one instance', one, [], ['ryzen one-instance blocked drain', single]],
  ['one instance without budgets', { ...one, spec: { enablePDB: false } }, [], [single]],
  ['one instance in a maintenance window', { ...one, spec: window(true) }, [], [single]],
  ['one instance and reusePVC off', { ...one, spec: window(false) }, [], ['ryzen one-instance blocked drain', single]],
  ['all instances on one node', { nodes: ['ryzen', 'ryzen'] }, [], ['ryzen same-node blocked drain', single]],
  ['two replicas on one node', { nodes: ['ryzen', 'intel', 'intel'] }, [], ['intel same-node blocked drain']],
])('assesses damage and hazards of a database with %s', (_, parts, damages, hazards) => {
  const state = stateOf(postgresCluster(parts));
  expect([damagesIn(state), hazardsIn(state)]).toEqual([damages, hazards]);
});

it('a single-instance database blocks the drain, and a remedy is suggested', () => {
  expect(stateOf(postgresCluster(one)).hazards[0]).toMatchObject({
    budget: 'data/shop-primary',
    message: 'CloudNativePG will block the drain of ryzen: the database data/shop has only one instance',
    remedy:
      'add a second instance, set spec.enablePDB to false, or override this: the drain then stops it gracefully. It refuses new clients at once, and waits up to 180 s for those that are connected',
    stoppablePod: 'data/shop-1',
  });
});

it('only a local volume ties a replica to its node', () => {
  const together = postgresCluster({ nodes: ['ryzen', 'intel', 'intel'] });
  const volumes = (key: string) => ['shop-2', 'shop-3'].map((name) => volume(name, key, 'intel'));
  expect(hazardsIn(stateOf(together, volumes('kubernetes.io/hostname')))).toEqual(['intel same-node blocked drain']);
  const zonal = stateOf(together, volumes('topology.kubernetes.io/zone'));
  expect([zonal.hazards, zonal.copies.map(({ node }) => node)]).toEqual([[], ['ryzen']]);
});

it('the primary cannot move to a cordoned node', () => {
  const state = stateOf(postgresCluster({ nodes: ['ryzen', 'intel'] }), kubeNode('intel', { cordoned: true }));
  expect(hazardsIn(state)).toEqual(['ryzen cordoned blocked drain']);
});

it('a running backup keeps the node of its instance busy', () => {
  const backup = (phase: string) =>
    apiObject('postgresql.cnpg.io/v1', 'Backup', `data/${phase}`, {
      spec: { cluster: { name: 'shop' } },
      status: { phase, instanceID: { podName: 'shop-2' } },
    });
  const { busy } = stateOf(postgresCluster(), backup('running'), backup('completed'));
  expect(busy).toMatchObject([{ node: 'intel', subject: 'data/shop' }]);
});

it.each([0, 20])("announces a single instance's own shutdown time of %i s", (smartShutdownTimeout) => {
  const [hazard] = stateOf(postgresCluster({ ...one, spec: { smartShutdownTimeout } })).hazards;
  expect(hazard?.stopNote).toContain(` ${smartShutdownTimeout} s`);
});
