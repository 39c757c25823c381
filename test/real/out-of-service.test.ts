import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findRunningMachineBlockers } from '../../source/domain/actions/dead-machine.ts';
import { findInServiceBlockers, findOutOfServiceBlockers } from '../../source/domain/actions/plan-out-of-service.ts';
import { withKubernetesClient } from '../../source/kubernetes/client/api.ts';
import { machineSchema, nodeSchema } from '../../source/kubernetes/client/node-object.ts';
import { noteWork } from '../../source/kubernetes/cluster/note-work.ts';
import { setOutOfService } from '../../source/kubernetes/drain/move-pods.ts';
import { toAccess } from '../helpers/api-access.ts';
import { nodeObject, requesting } from '../helpers/scheduling.ts';
import { podsOn, podsPath, reportPod } from './helpers/kubelet.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addObjects, unhurried } from './helpers/objects.ts';
import { lacksKubernetes } from './helpers/programs.ts';

let real: RealKubernetes;
const unreachable = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' };
const pathOf = (name: string) => `/api/v1/nodes/${name}`;
const withApi = (work: Parameters<typeof withKubernetesClient>[1]) =>
  withKubernetesClient(toAccess(real.kubeconfig, unhurried), work);
const readNode = async (name: string) => nodeSchema.parse(await real.must('GET', pathOf(name)));
const listPods = async (node: string) =>
  (await podsOn(real, node)).map(
    ({ metadata }) => `${metadata.name}${metadata.deletionTimestamp ? ' terminating' : ''}`,
  );

async function addNode(name: string) {
  await addObjects(real, [nodeObject(name)]);
  await real.must('PATCH', pathOf(name), { spec: { taints: null } });
}

const setReady = (name: string, status: string) =>
  real.must('PATCH', `${pathOf(name)}/status`, { status: { conditions: [{ type: 'Ready', status }] } });

describe.skipIf(lacksKubernetes)('a real Node', () => {
  beforeAll(async () => {
    real = await startKubernetes({ controllers: ['statefulset', 'podgc'], hasScheduler: true });
  });
  afterAll(() => real.stop());

  it("gives up a StatefulSet's pod only once it is out of service", async () => {
    await addNode('dead');
    const labels = { app: 'db' };
    await real.must('POST', '/apis/apps/v1/namespaces/default/statefulsets', {
      metadata: { name: 'db' },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: requesting({ cpu: '10m' }) },
      },
    });
    await expect.poll(() => listPods('dead')).toEqual(['db-0']);
    await reportPod(real, { namespace: 'default', name: 'db-0' });
    await addNode('spare');
    async function findBlockers() {
      const objects = [await readNode('dead')];
      const signs = findRunningMachineBlockers('dead', { node: null, objects }, 'taint');
      return [...signs, ...findOutOfServiceBlockers('dead', objects)];
    }
    expect(await findBlockers()).toEqual([expect.stringContaining('Ready')]);
    await setReady('dead', 'False');
    expect(await findBlockers()).toEqual([expect.stringContaining('still reports')]);

    // The node controller does all this when a kubelet falls silent, in six minutes.
    await setReady('dead', 'Unknown');
    await real.must('PATCH', pathOf('dead'), { spec: { taints: [unreachable] } });
    await real.must('DELETE', `${podsPath('default')}/db-0`);
    expect(await listPods('dead')).toEqual(['db-0 terminating']);
    expect([await listPods('spare'), await findBlockers()]).toEqual([[], []]);

    await withApi((api) => setOutOfService(api, 'dead', true));
    // The pod garbage collector looks every 20 seconds.
    await expect.poll(() => listPods('spare'), { timeout: 60_000 }).toEqual(['db-0']);
    expect([await listPods('dead'), findInServiceBlockers('dead', [await readNode('dead')])]).toEqual([[], []]);

    await withApi((api) => setOutOfService(api, 'dead', false));
    expect((await readNode('dead')).taints).toMatchObject([unreachable]);
  });

  it('keeps a note of work beside its other annotations', async () => {
    await addObjects(real, [nodeObject('noted', { spec: { unschedulable: true } })]);
    await real.must('PATCH', pathOf('noted'), { metadata: { annotations: { owner: 'storage' } } });
    const at = Date.parse('2027-01-08T10:00:00Z');
    const started = { by: 'ops@laptop', kind: 'shutdown', at, endedAt: null, end: 'unknown' } as const;
    const note = { ...started, restarts: true, waits: false };
    const ended = { ...note, endedAt: at + 5000, end: 'succeeded' } as const;
    for (const one of [note, ended]) await withApi((api) => noteWork(api, 'noted', one));
    const object = await real.must('GET', pathOf('noted'));
    expect(machineSchema.parse(object).notes).toEqual([{ ...ended, bootId: '' }]);
    expect(object).toMatchObject({ metadata: { annotations: { owner: 'storage' } } });
  });
});
