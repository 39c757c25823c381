import { expect, it } from 'vitest';
import { builtInReleases, findLatestKubernetesPatch } from '../../../source/domain/talos/releases.ts';
import { createFleetScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { drive } from '../../helpers/run-driver.ts';
import { openRunPractice } from '../../helpers/run-practice.ts';

it('the TUI upgrades Kubernetes, resumes after a kill, and finally updates the manifests', async () => {
  // Only a worker is left to upgrade.
  const version = findLatestKubernetesPatch(builtInReleases, '1.34') ?? '';
  const image = (part: string) => ({ image: `registry.k8s.io/${part}:${version}`, extraArgs: {} });
  const components = {
    apiServer: image('kube-apiserver'),
    controllerManager: image('kube-controller-manager'),
    scheduler: image('kube-scheduler'),
  };
  const servers = createHomelabScenario(Date.now()).nodes.slice(0, 1);
  const nodes = [
    ...servers.map((node) => ({ ...node, kubernetesVersion: version, components })),
    ...createFleetScenario(4, Date.now()).nodes.slice(3),
  ];
  const endpoints = servers.map(({ address }) => address);
  const lab = await openRunPractice({ scenario: { nodes, endpoints } });
  const first = drive(lab, lab.open([]));
  await first.sees('u upgrade');
  first.key(':upgrade-k8s');
  await first.sees('upgrade Kubernetes');
  first.key('\r');
  await first.sees(/▸ {3}Kubernetes v1\.34\.\d+ +1 step/);
  first.key('\r');
  await first.begin();
  await first.asked('y');
  first.terminal.kill('SIGKILL');
  await first.terminal.waitForExit();

  const { sees, key, confirm } = drive(lab, lab.open([]));
  await sees('u upgrade');
  key('u');
  await confirm('y');
  await sees(/m +update the manifests/);
  const calls = () => lab.talosctl.calls().filter((call) => call.includes('upgrade-k8s'));
  key('m');
  await sees('Preview the update of the manifests?');
  expect(calls()).toEqual([]);
  key('\r');
  await sees(/Delete 1 object[\s\S]*asks you to type delete/);
  key('n');
  await sees('This deletes nothing');
  key('\r');
  await sees('Type homelab to update the manifests:');
  key('homelab');
  await sees(/manifests: homelab/);
  key('\r');
  await sees('The manifests are updated.');
  expect(calls()).toEqual([expect.stringContaining('--dry-run'), expect.stringContaining('--manifests-no-prune')]);
});
