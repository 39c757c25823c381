import { describe, expect, it } from 'vitest';
import { openLab, openLabWithKubernetes } from '../../helpers/lab.ts';
import { runProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';
import { installReplay, putTalosconfig } from '../../helpers/talosctl-programs.ts';

function replayed(place: string, ...args: readonly string[]) {
  const sandbox = openSandbox();
  installReplay(sandbox, place);
  putTalosconfig(sandbox);
  return runProgram(sandbox, args);
}

describe('talos-tui health', () => {
  it.each(['v1.6.4', 'v1.9.5', 'v1.13.3'])(
    'prints the checks of a degraded %s cluster, and marks the failed step',
    async (version) => {
      const { exitCode, stdout } = await replayed(`${version}/degraded`, 'health');
      expect(exitCode).toBe(1);
      expect(stdout).toMatch(/^✖ failed +services are up$/m);
      expect(stdout).toMatch(/^✔ passed +apid is ready$/m);
      expect(stdout).toMatch(/^✖ failed +kubelets are healthy$/m);
      expect(stdout).toContain('→ talos-tui logs ryzen -s kubelet');
    },
  );

  it('does not run talosctl health with --talos', async () => {
    const lab = await openLabWithKubernetes();
    const { exitCode, stdout } = await lab.run('health', '--talos', '--json');
    expect(exitCode).toBe(0);
    // When the certificate of this talosconfig ends cannot be told.
    expect(JSON.parse(stdout)).toMatchObject({ schema: 1, verdict: 'warning', talosctl: null });
    expect(lab.talosctl.calls().filter((call) => call.includes('health'))).toEqual([]);
  });

  it('prints a single object with --json', async () => {
    const lab = await openLabWithKubernetes();
    const { exitCode, stdout } = await lab.run('health', '--json');
    expect(exitCode).toBe(0);
    const { talos, talosctl } = JSON.parse(stdout);
    expect([talos.length, talosctl.steps.length]).toEqual([9, 16]);
  });

  it('fails like the doctor without a Kubernetes API, and names it', async () => {
    const lab = openLab();
    const [health, doctor] = await Promise.all([lab.run('health', '--talos'), lab.run('doctor')]);
    expect(health.stdout).toMatch(/^✖ failed +everything could be read\n +cannot read the Kubernetes API: /m);
    expect(health.exitCode).toBe(1);
    expect(doctor.exitCode).toBe(1);
  });

  it('lists a muted problem and fails for it, like the other reports', async () => {
    const sandbox = openSandbox();
    sandbox.configure({ doctor: { muted: ['etcd-space'] } });
    const run = (...args: string[]) => runProgram(sandbox, [...args, '--demo', '--fault', 'etcd-nearly-full']);
    for (const { exitCode, stdout } of await Promise.all([run('health', '--talos'), run('--once'), run('doctor')])) {
      expect(stdout).toContain('close to its quota');
      expect(exitCode).toBe(1);
    }
  });

  it('exits with 2 and reports checks as not run if the certificate has expired', async () => {
    const { exitCode, stdout } = await openLab({ faults: ['certificate-expired'] }).run('health');
    expect(exitCode).toBe(2);
    expect(stdout).toContain('✖ did not run: ');
  });
});

describe('talos-tui nodes, services and disks', () => {
  it('print their data as a table or as JSON', async () => {
    const lab = await openLabWithKubernetes();
    const [nodes, services, disks] = await Promise.all([
      lab.run('nodes'),
      lab.run('services', 'm1mac', '--json'),
      lab.run('disks', 'ryzen'),
    ]);
    expect([nodes, services, disks].map(({ exitCode, stderr }) => [exitCode, stderr])).toEqual([
      [0, ''],
      [0, ''],
      [0, ''],
    ]);
    expect(nodes.stdout).toContain('homelab · 3 nodes');
    expect(JSON.parse(services.stdout).nodes).toMatchObject([{ hostname: 'm1mac' }]);
    expect(disks.stdout).toMatch(/^ryzen +nvme0n1 +1\.0 TB +nvme, system /m);
    expect(disks.stdout).toMatch(/^ryzen +\/var +50 % +998 GB +500 GB +\/dev\/nvme0n1p4$/m);
  });

  it('reject an unknown node', async () => {
    const { exitCode, stderr } = await openLab().run('disks', 'nope');
    expect(exitCode).toBe(64);
    expect(stderr).toContain('no node "nope"; nodes: ryzen');
  });
});
