import { describe, expect, it } from 'vitest';
import type { RunPlanNode } from '../../../../../source/domain/run/types.ts';
import type { KubernetesUpgrade } from '../../../../../source/domain/upgrade-k8s/images.ts';
import type { KubernetesPart } from '../../../../../source/domain/upgrade-k8s/pods.ts';
import { findImageUpgradeBlockers } from '../../../../../source/state/run/handlers/kubernetes-step-blockers.ts';
import { before } from '../../../../domain/run/run-lab.ts';
import { clusterOf, homelabNodes } from '../../../../helpers/cluster.ts';
import { homelabNode } from '../../../../helpers/nodes.ts';
import { failedKubelet } from '../../../../helpers/states.ts';
import {
  applyTask,
  failing,
  finish,
  intel,
  m1mac,
  runOf,
  signal,
  staticPod,
  stubHandlers,
  worker,
} from './handler-stubs.ts';

const to = 'v1.35.1';
const replacement = { method: 'trial', from: 'old', to: 'new' } as const;
const images = `version: v1alpha1\nmachine:\n  kubelet:\n    image: example.com/kubelet:${to}\ncluster:\n  apiServer:\n    image: example.com/kube-apiserver:${to}\n`;
const kubeletDown = homelabNode('m1mac', { services: failedKubelet.services });
const upgradeOf = (part: KubernetesPart, drain = false): KubernetesUpgrade => ({ to, part, drain });

/** The new configuration of m1mac differs at this path. */
function open(path = 'machine.sysctls.a', upgrade?: KubernetesUpgrade) {
  const lab = stubHandlers();
  const difference = { kind: 'v1alpha1', name: null, path: path.split('.'), folder: 1, node: 2, isSecret: false };
  const status = {
    kind: 'ready',
    change: { differences: [difference], lines: [], notes: [], method: 'trial' },
  } as const;
  lab.surveyStore.setState({ changes: { [m1mac.address]: status }, upgradeFindings: [] });
  lab.configurations.prepare.mockResolvedValue({ status, replacement });
  lab.configurations.textFor.mockReturnValue(images);
  lab.responses.staticPods = [staticPod('kube-apiserver')];
  const plan = { task: applyTask(upgrade) };
  const onTrial = runOf([{ before: { ...before, configuration: replacement } }], {}, plan);
  return {
    ...lab,
    onTrial,
    apply: () => finish(lab.handlers.check(runOf([{}], {}, plan), m1mac, 'apply', lab.report, signal)),
    keep: (run = onTrial) => finish(lab.handlers.check(run, m1mac, 'keep', lab.report, signal)),
    breakServerOf: ({ address }: RunPlanNode) =>
      lab.requestReadyz.mockImplementation(async (_, { host }) =>
        host === address ? { kind: 'failing', checks: [] } : { kind: 'serving' },
      ),
  };
}

describe('before a configuration is applied', () => {
  it('the node validates it, and no pod is read for a change that restarts none', async () => {
    const { apply, client, handlers, readsOf } = open();
    expect(handlers.changedPaths(m1mac)).toEqual([]);
    const { blocked, found } = await apply();
    expect([blocked, found?.warnings, found?.before.configuration, readsOf('staticPods')]).toEqual([
      [],
      [],
      replacement,
      [],
    ]);
    expect(client.checkConfiguration).toHaveBeenCalledWith(m1mac.address, images, expect.objectContaining({ signal }));
    expect(handlers.changedPaths(m1mac)).toEqual([expect.stringContaining('sysctls')]);
    client.checkConfiguration.mockResolvedValue('unknown key');
    expect((await apply()).blocked).toEqual([expect.stringContaining('m1mac refuses it: unknown key')]);
  });

  it.each([
    [{ kind: 'reading' }, 'still reading'],
    [{ kind: 'left out', reason: 'in sync' }, 'in sync'],
    [{ kind: 'blocked', reason: 'no secrets', remedy: 'add them' }, 'no secrets: add them'],
  ])('it must be ready: %j', async (status, text) => {
    const { apply, configurations } = open();
    configurations.prepare.mockResolvedValue(status);
    expect((await apply()).blocked).toEqual([`m1mac: ${text}`]);
  });

  it('a blocked node is not sent it', async () => {
    const { apply, client, cluster } = open();
    cluster.setState({ roles: ['os:reader'] });
    expect((await apply()).blocked).not.toEqual([]);
    expect(client.checkConfiguration).not.toHaveBeenCalled();
  });

  it.each([
    [
      'cluster.apiServer.extraArgs',
      'control plane',
      intel,
      [expect.stringContaining('the one on intel is not serving')],
    ],
    ['cluster.apiServer.extraArgs', 'control plane', worker, []],
    ['machine.pods', 'own', intel, []],
  ])(
    'a change of %s names its pods, and warns if it needs an API server that is down',
    async (path, group, broken, warnings) => {
      const { apply, breakServerOf } = open(path);
      breakServerOf(broken);
      expect(await apply()).toMatchObject({
        blocked: [],
        found: { warnings, before: { configuration: { pods: [group] } } },
      });
    },
  );

  it.each([
    ['kubelet', true, 'system'],
    ['kube-apiserver', false, 'cri'],
  ] as const)('the new image of %s is pulled', async (part, drain, namespace) => {
    const { apply, readsOf, responses, configurations } = open('cluster.apiServer.image', upgradeOf(part, drain));
    const { blocked, found } = await apply();
    expect([blocked, found?.warnings, found?.before.configuration]).toEqual([[], [], replacement]);
    expect(found?.does.some((one) => one.includes('evicted first'))).toBe(drain);
    expect(readsOf('pull')).toMatchObject([{ args: [`example.com/${part}:${to}`, namespace], timeoutMs: 900_000 }]);
    responses.pull = failing();
    expect((await apply()).blocked).toEqual([expect.stringContaining(`${to}: timed out`)]);
    configurations.textFor.mockReturnValue(null);
    expect((await apply()).blocked).toEqual([`the new image of ${part} is unknown`]);
  });

  it.each([
    ['kubelet', 'v1.35.2', 'kubelet', 0],
    ['kubelet', to, 'kubelet', 1],
    ['kube-apiserver', 'v1.35.2', 'kubelet', 1],
    ['kubelet', to, 'ext-ups', 0],
  ] as const)(
    'a new %s, with a kubelet at %s and %s down, has %i blockers',
    async (part, kubernetesVersion, id, count) => {
      const { options, planes, setNode, report } = open();
      setNode(
        homelabNode('m1mac', {
          kubernetesVersion,
          services: [failedKubelet.services[0], { ...failedKubelet.services[1], id }],
        }),
      );
      const all = await planes.readAll(signal);
      expect(
        await findImageUpgradeBlockers(
          options,
          upgradeOf(part),
          { state: runOf([{}]), node: m1mac, all },
          report,
          signal,
        ),
      ).toHaveLength(count);
    },
  );
});

describe('before a trial is kept', () => {
  it('its effects are shown', async () => {
    const { apply, keep, client } = open();
    await apply();
    expect(await keep()).toMatchObject({
      blocked: [],
      checks: [],
      found: { does: ['Talos reports no resulting change.'], meanwhile: [], warnings: [] },
    });
    client.readDerived.mockResolvedValue(new Map([['kernelparamstatus a', '1']]));
    expect((await keep()).found?.does).toEqual(['in effect: kernelparamstatus a: none → 1']);
  });

  it.each([0, 1, 2, null])('its effects are unknown if reading %s fails', async (failed) => {
    const { apply, keep, client } = open();
    client.readDerived.mockImplementation(async () =>
      client.readDerived.mock.calls.length - 1 === failed ? { problem: 'timed out' } : new Map(),
    );
    if (failed !== null) await apply();
    expect((await keep()).found?.does).toEqual([expect.stringContaining('could not be compared')]);
  });

  it('only new problems are warnings', async () => {
    const { apply, keep, responses } = open();
    responses.services = failedKubelet.services;
    await apply();
    expect((await keep()).found?.warnings).toEqual([]);
    responses.etcdStatus = failing();
    expect(await keep()).toMatchObject({ blocked: [], found: { warnings: [expect.stringContaining('etcd')] } });
  });

  it('a problem blocks a new image, as nobody is asked', async () => {
    const { keep, setNode } = open('cluster.apiServer.image', upgradeOf('kube-apiserver'));
    expect((await keep()).blocked).toEqual([]);
    setNode(kubeletDown);
    expect((await keep()).blocked).toEqual([expect.stringContaining('its kubelet is not healthy')]);
  });

  it('it must be known, active and within reach', async () => {
    const { keep, configurations, cluster, responses } = open();
    expect((await keep(runOf())).blocked).toEqual(['it is unknown what is on trial']);
    configurations.takeActive.mockResolvedValueOnce('reverted');
    expect((await keep()).blocked).toEqual(['reverted']);
    responses.machineStatus = failing();
    cluster.setState(clusterOf(homelabNodes.slice(0, 2)));
    expect((await keep()).blocked).toEqual(['no endpoint reaches m1mac']);
  });

  it.each([
    ['new', false],
    ['foreign', true],
  ])('the active configuration "%s" counts as changed: %s', async (active, isChanged) => {
    const { handlers, configurations, onTrial } = open();
    configurations.digests.mockResolvedValue({ active, disk: 'old' });
    expect(await handlers.isTrialChanged(onTrial, m1mac, signal)).toBe(isChanged);
    expect((await handlers.findConfigMismatch(onTrial, m1mac, 'keep', signal)) !== null).toBe(isChanged);
    expect(await handlers.isTrialChanged(runOf(), m1mac, signal)).toBeNull();
  });
});
