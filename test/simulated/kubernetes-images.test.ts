import { expect, it } from 'vitest';
import { attendRun } from '../helpers/attended-run.ts';

const task = { kind: 'apply', source: 'upgrade', trial: 300, kubernetes: true, upgrade: { to: 'v1.35.8' } } as const;
const names = ['ryzen', 'intel', 'm1mac'];

it('pulls every image into its namespace before the first step', async () => {
  const run = await attendRun(task, names);
  await run.until(({ isPrepared }) => isPrepared);
  for (const name of names) {
    const pulled = run.lab.runner.world().pulled.filter(({ node }) => node === run.getNode(name).node.address);
    expect([...new Set(pulled.map(({ namespace, image }) => `${namespace} ${image}`))]).toEqual([
      'cri registry.k8s.io/kube-apiserver:v1.35.8',
      'cri registry.k8s.io/kube-controller-manager:v1.35.8',
      'cri registry.k8s.io/kube-scheduler:v1.35.8',
      'system ghcr.io/siderolabs/kubelet:v1.35.8',
    ]);
  }
  expect(run.started()).toEqual([]);
});

it('changes nothing until the last node can pull its images too', async () => {
  const run = await attendRun(task, names, { faults: ['kubernetes-unpublished:ryzen'] });
  await run.stop();
  expect(run.state().reasons[0]?.text).toMatch(/^ryzen cannot pull .*Check that this version exists/);
  expect(run.started()).toEqual([]);
  run.lab.runner.clear('kubernetes-unpublished', run.getNode('ryzen').node.address);
  run.resume();
  await run.until(() => run.started().length > 0);
});

it('misses the images of a patch whose number begins with that of the running one', async () => {
  const patch = { ...task, upgrade: { to: 'v1.34.12' } };
  const run = await attendRun(patch, names, { faults: ['kubernetes-unpublished:ryzen'] });
  expect(run.getNode('ryzen').node.kubernetesVersion).toMatch(/1\.34\.1$/);
  await run.stop();
  expect(run.state().reasons[0]?.text).toMatch(/^ryzen cannot pull \S+:v1\.34\.12/);
});
