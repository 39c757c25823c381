import { expect, it } from 'vitest';
import { openLab, openLabWithKubernetes } from '../../helpers/lab.ts';

const listSamples = (text: string, name: string): readonly string[] =>
  text
    .split('\n')
    .filter((line) => line.startsWith(`talos_tui_${name}{`))
    .map((line) => line.slice(line.indexOf('{')).replace(/,?context="[^"]*"/, ''));

const listStates = (text: string, name: string) => listSamples(text, name).filter((line) => line.endsWith(' 1'));

it('prints a healthy cluster without problems, and does not run talosctl health', async () => {
  const lab = await openLabWithKubernetes();
  const { exitCode, stdout } = await lab.run('health', '--metrics');
  expect(exitCode).toBe(0);
  expect(listSamples(stdout, 'cluster_health')).toEqual([
    '{state="healthy"} 1',
    '{state="degraded"} 0',
    '{state="unhealthy"} 0',
    '{state="unknown"} 0',
  ]);
  expect(listStates(stdout, 'node_health')).toContain('{node="intel",address="192.168.1.102",state="healthy"} 1');
  expect(listSamples(stdout, 'problems')).toEqual([]);
  expect(listSamples(stdout, 'etcd_spare_members')).toEqual(['{} 1']);
  expect(Number(listSamples(stdout, 'reading_timestamp_seconds')[0]?.slice(3))).toBeCloseTo(Date.now() / 1000, -1);
  expect(lab.talosctl.calls().filter((call) => call.includes('health'))).toEqual([]);
});

it('names a dead control plane, and still exits with 0', async () => {
  const lab = await openLabWithKubernetes();
  lab.fault('node-down:intel');
  const { exitCode, stdout } = await lab.run('health', '--metrics');
  expect(exitCode).toBe(0);
  expect(listStates(stdout, 'cluster_health')).toEqual(['{state="unhealthy"} 1']);
  expect(listSamples(stdout, 'problems')).toEqual([
    expect.stringMatching(/subject="intel",severity="unhealthy",excuse="none"\} 1$/),
  ]);
  expect(listSamples(stdout, 'etcd_spare_members')).toEqual(['{} 0']);
});

it('counts -1 spare members without a quorum', async () => {
  const lab = await openLabWithKubernetes();
  lab.fault('quorum-lost');
  expect(listSamples((await lab.run('health', '--metrics')).stdout, 'etcd_spare_members')).toEqual(['{} -1']);
});

it('says nothing of etcd, and calls nothing healthy, if no node responds', async () => {
  const lab = openLab({ faults: ['ryzen', 'intel', 'm1mac'].map((name) => `node-down:${name}`) });
  const { exitCode, stdout } = await lab.run('health', '--metrics');
  expect(exitCode).toBe(0);
  expect(stdout).not.toMatch(/state="healthy".* 1$/m);
  expect(listStates(stdout, 'cluster_health')).toHaveLength(1);
  expect(listSamples(stdout, 'etcd_spare_members')).toEqual([]);
});

it('refuses --json beside it', async () => {
  expect((await openLab().run('health', '--metrics', '--json')).exitCode).toBe(64);
});

it('keeps news of releases out of output that goes to no terminal', async () => {
  const lab = await openLabWithKubernetes();
  const [nodes, doctor, checks] = await Promise.all([
    lab.run('nodes'),
    lab.run('doctor'),
    lab.run('doctor', '--checks'),
  ]);
  expect(checks.stdout).toMatch(/^notice: Talos/m);
  expect(nodes.stdout + doctor.stdout).not.toMatch(/^notice: Talos/m);
});
