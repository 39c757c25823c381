import { expect, it } from 'vitest';
import { findStopOffer } from '../../../source/domain/actions/stop-offer.ts';
import { buildDisruptionReport } from '../../../source/domain/preflight/disruptions.ts';
import { decidePodStop, listAllStoppablePods, listStoppablePods } from '../../../source/domain/preflight/stop-pods.ts';
import type { KubernetesReport } from '../../../source/domain/preflight/survey.ts';
import { emptyStorageState } from '../../../source/domain/storage/systems/system.ts';
import { budgetSchema, podSchema } from '../../../source/kubernetes/client/schemas.ts';
import {
  claiming,
  controlledBy,
  nodeObject,
  podObject,
  readWithSurge,
  volumeObjects,
} from '../../helpers/scheduling.ts';

const owned = controlledBy('StatefulSet', 'db');
const database = (spec: object = claiming('data'), metadata: object = owned) => podObject('db-0', 'a', spec, metadata);
const hostData = { volumes: [{ name: 'data', hostPath: { path: '/var/mnt/db' } }] };
const scratch = { name: 'tmp', emptyDir: {} };

/** The budget wants all the ready pods of the app "db". */
async function listKeys(
  pods: readonly ReturnType<typeof podObject>[],
  more: Partial<KubernetesReport> = {},
  budgetNames = ['db'],
  ownerReferences: readonly object[] = [],
) {
  const currentHealthy = pods.filter(({ spec, metadata }) => spec.nodeName && metadata.labels.app === 'db').length;
  const budgets = budgetNames.map((name) =>
    budgetSchema.parse({
      metadata: { namespace: pods[0]?.metadata.namespace, name, ownerReferences },
      spec: { selector: { matchLabels: { app: 'db' } } },
      status: { currentHealthy, desiredHealthy: currentHealthy },
    }),
  );
  const report = buildDisruptionReport({ nodes: [], pods: pods.map((one) => podSchema.parse(one)), budgets });
  const placement = await readWithSurge([nodeObject('a'), nodeObject('b'), ...volumeObjects('data'), ...pods]);
  return listStoppablePods({ ...report, placement, ...more }, 'a').map(({ key }) => key);
}

it("offers to stop a workload's only pod under the workload's name, and one of several under its own", async () => {
  expect(await listKeys([database()])).toEqual(['stop-pod/default/db']);
  expect(await listKeys([database(), podObject('db-1', 'b', {}, owned)])).toEqual(['stop-pod/default/db-0']);
});

it('offers it for a pod with an emptyDir beside its claim', async () => {
  expect(await listKeys([database({ volumes: [scratch, ...claiming('data').volumes] })])).toHaveLength(1);
});

it('offers it for a pod that can only come back to its hostPath', async () => {
  expect(await listKeys([database({ ...hostData, nodeSelector: { 'kubernetes.io/hostname': 'a' } })])).toHaveLength(1);
});

it.each([
  ['has its data in an emptyDir', [database({ volumes: [scratch] })]],
  ['has an ephemeral volume', [database({ volumes: [{ name: 'data', ephemeral: {} }] })]],
  ['could leave its hostPath behind', [database(hostData)]],
  ['has no owner', [database({}, { ownerReferences: [] })]],
  ['waits for a replica that is not ready', [database(), podObject('db-1', null, {}, owned)]],
  [
    'has a standby that can take its role',
    [database(), podObject('db-1', 'b', {}, { ...owned, labels: { app: 'standby' } })],
  ],
  [
    'has a standby that is not ready yet',
    [database(), podObject('db-1', null, {}, { ...owned, labels: { app: 'standby' } })],
  ],
])('never offers it for a pod that %s', async (_, pods) => {
  expect(await listKeys(pods)).toEqual([]);
});

it('never offers it for a pod with two budgets, or while a storage system cannot be read', async () => {
  const storage = [{ id: 'longhorn', title: 'Longhorn', problem: 'timed out' }] as unknown as NonNullable<
    KubernetesReport['storage']
  >;
  expect([await listKeys([database()], {}, ['db', 'other']), await listKeys([database()], { storage })]).toEqual([
    [],
    [],
  ]);
});

it("never offers it for a storage system's daemon", async () => {
  const driver = podObject('csi-1', 'b', {
    volumes: [{ name: 'plugins', hostPath: { path: '/var/lib/kubelet/plugins_registry' } }],
  });
  const inStorage = (pod: typeof driver) => ({ ...pod, metadata: { ...pod.metadata, namespace: 'storage' } });
  expect([await listKeys([inStorage(database({}))]), await listKeys([database({}), driver].map(inStorage))]).toEqual([
    ['stop-pod/storage/db'],
    [],
  ]);
});

it('offers it while the pod of another workload is not ready', async () => {
  expect(await listKeys([database(), podObject('web-1', null, {}, { labels: { app: 'web' } })])).toHaveLength(1);
});

it.each([true, false])('never offers it if an operator owns the budget, as its controller: %s', async (controller) => {
  expect(await listKeys([database()], {}, ['db'], [{ kind: 'Elasticsearch', controller }])).toEqual([]);
});

const held = { node: 'a', pod: 'db/pg-1', budget: 'db/pg-primary', isPermanent: true } as const;

it('lets no pod stop whose data has not been read', () => {
  expect([decidePodStop(held), decidePodStop({ ...held, ownerKind: 'Cluster' })]).toEqual(['keep', 'wait']);
});

it('offers it if a known operator never lifts its budget, unless the pod has a second one', () => {
  const hazards = [{ ...held, key: 'one-instance', status: 'blocked', stoppablePod: held.pod, stopNote: 'waits' }];
  const storage = [{ state: { ...emptyStorageState, hazards } }];
  const reportOf = (eviction: object) => ({ blocked: [eviction], storage }) as unknown as KubernetesReport;
  expect(findStopOffer({}, reportOf({ ...held, ownerKind: 'Cluster' }), 'a')?.text).toContain('It waits.');
  expect(
    listAllStoppablePods(reportOf({ node: 'a', pod: held.pod, budget: 'db/pg-primary and db/mine' }), 'a'),
  ).toEqual([]);
});
