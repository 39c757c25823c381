import { describe, expect, it, onTestFinished } from 'vitest';
import { forecastDrain } from '../../source/domain/forecast/forecast.ts';
import { readKubernetesReport } from '../../source/kubernetes/forecast/read-report.ts';
import { toAccess } from '../helpers/api-access.ts';
import { homelabNode } from '../helpers/nodes.ts';
import { drive } from '../helpers/run-driver.ts';
import { closeRunPractices, openRunPractice } from '../helpers/run-practice.ts';
import { apartFrom, appTerm, claiming, hostKey, nodeTerm, requesting, volumeObjects } from '../helpers/scheduling.ts';
import { type RealKubernetes, startKubernetes } from './helpers/kubernetes.ts';
import { addObjects, unhurried } from './helpers/objects.ts';
import { bridgePractice, listRunningPods } from './helpers/practice-bridge.ts';
import { lacksKubernetes } from './helpers/programs.ts';

function addApp({ must }: RealKubernetes, resource: string, name: string, replicas: number, spec: object = {}) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { ...requesting({ cpu: '100m' }), ...spec } };
  return must('POST', `/apis/apps/v1/namespaces/default/${resource}`, {
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
}

/** The nodes are upgraded in the order intel, m1mac, ryzen. The database has its volume on m1mac. */
async function openCluster(upgrade: object, taintKey?: string) {
  const controllers = ['deployment', 'replicaset', 'statefulset', 'nodelifecycle'];
  const real = await startKubernetes({ controllers, hasScheduler: true });
  onTestFinished(real.stop);
  onTestFinished(closeRunPractices);
  const lab = await openRunPractice({ pace: 0.05, config: { upgrade: { podWatchTime: 2, ...upgrade } } });
  const bridge = await bridgePractice(real, lab.practice.directory, taintKey);
  await addObjects(real, volumeObjects('data', nodeTerm(hostKey, 'In', 'm1mac')));
  await addApp(real, 'statefulsets', 'database', 1, claiming('data'));
  await addApp(real, 'deployments', 'web', 2, apartFrom(appTerm('web')));
  await addApp(real, 'deployments', 'wiki', 1);
  await expect.poll(() => listRunningPods(real), { interval: 250 }).toHaveLength(4);
  return { real, ...bridge, open: () => drive(lab, lab.open(['upgrade', '--to', 'v1.13.3', '--fps', '0.5'])) };
}

describe.skipIf(lacksKubernetes)('a whole upgrade under the real controllers', () => {
  it('completes, and a local database runs until its node has installed', async () => {
    const { real, open, leftToTalosctl, listReboots } = await openCluster({});
    await addApp(real, 'deployments', 'quorum', 3, apartFrom(appTerm('quorum')));
    await addApp(real, 'deployments', 'pinned', 1, { nodeName: 'm1mac' });
    await expect.poll(() => listRunningPods(real)).toHaveLength(8);
    const database = (await listRunningPods(real)).find(({ name }) => name === 'database-0');
    const { placement } = await readKubernetesReport(toAccess(real.kubeconfig, unhurried));
    expect(placement && forecastDrain(placement, 'm1mac').filter(({ reason }) => reason)).toMatchObject([
      { key: 'StatefulSet default/database', outcome: 'down', reason: 'local volume' },
      { key: 'Deployment default/pinned', outcome: 'down', reason: 'pinned to this node' },
      { key: 'Deployment default/quorum', outcome: 'keeps running', reason: 'anti-affinity' },
    ]);

    const run = open();
    await run.begin();
    for (const name of ['intel', 'm1mac', 'ryzen']) await run.confirm(name);
    await run.sees('✔ Complete: 3 of 3 nodes upgraded');
    expect(leftToTalosctl.get('m1mac')).toContainEqual(database);
    expect(listReboots()).toHaveLength(3);
    expect(await listRunningPods(real)).toHaveLength(8);
  });

  it('stops after one reboot if a taint stays on the upgraded node', async () => {
    const { real, open, listReboots } = await openCluster({ patience: 5 }, 'example.com/broken');
    const run = open();
    await run.begin();
    await run.confirm('intel');
    await run.sees(/Stopped: .* can no longer run on intel since v1.13.3/);
    await run.sees('new taint example.com/broken');
    expect(listReboots()).toEqual([homelabNode('intel').address]);
    expect(await listRunningPods(real)).toHaveLength(4);
  });
});
