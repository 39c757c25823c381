import { describe, expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { quit, whenHealthy } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

/** What each tab shows of a healthy machine, once it was read; in their order. */
const tabs: readonly (readonly [name: string, told: RegExp])[] = [
  ['overview', /processor +AMD Ryzen 9 5950X/],
  ['services', /kubelet +● Running/],
  ['disks', /nvme0n1/],
  ['processes', /\d+ +S .* \d+\.\d % .*etcd/],
  ['containers', /kube-apiserver-ryzen/],
  ['etcd', /ryzen .*leader/],
  ['network', /192\.168\.1\.101\/24/],
  ['config', /token: ●●● hidden/],
  ['files', /lib\/ .* drwxr-xr-x/],
  ['images', /kube-apiserver/],
  ['diagnostics', /no problems found/i],
  ['resources', /members\.cluster\.talos\.dev/],
  ['events', /every|service|sequence/i],
  ['security', /What each role may do/],
];

/** Back to the nodes, and out. */
async function leave(terminal: Terminal): Promise<void> {
  terminal.write('q');
  await terminal.waitFor('SERVICES');
  await quit(terminal);
}

describe('the node screen', () => {
  it('shows every tab, and loads its data only while it is visible', async () => {
    const lab = openLab();
    const terminal = lab.view({ columns: 200, rows: 50 });
    await whenHealthy(terminal);
    terminal.write('\r');
    for (const [name, reported] of tabs) {
      await terminal.waitFor(new RegExp(`▸(\\d )?${name}`));
      await terminal.waitFor(reported);
      terminal.write('\t');
    }
    // Round again.
    await terminal.waitFor('▸1 overview');
    const asked = () => lab.talosctl.calls().filter((call) => call.startsWith('image list')).length;
    const before = asked();
    terminal.write('0');
    await terminal.waitFor('▸0 images');
    terminal.write('1');
    await terminal.waitFor('▸1 overview');
    expect(asked()).toBeLessThanOrEqual(before + 1);
    await leave(terminal);
  });

  it('shows why a node cannot be read, and recovers when it is back', async () => {
    const lab = openLab({ faults: ['node-down:ryzen'] });
    const terminal = lab.view({ columns: 150, rows: 40 });
    await terminal.waitFor(/ryzen .*not responding/);
    terminal.write('g\r4');
    await terminal.waitFor(/why +.*no route to host/);
    lab.practice.clearFaults();
    await terminal.waitFor(/\d+ processes/);
    await terminal.waitFor(/etcd --name ryzen|kube-apiserver/);
    await leave(terminal);
  });

  it('has CLI commands that match its tabs', async () => {
    const lab = openLab();
    const links = await lab.run('links', 'ryzen', '--json');
    expect(links.exitCode).toBe(0);
    const { nodes } = JSON.parse(links.stdout);
    expect(nodes).toEqual([expect.objectContaining({ hostname: 'ryzen', errors: [] })]);
    const config = await lab.run('config', 'ryzen');
    expect(config.stdout).toContain('token: ●●● hidden');
    const shown = await lab.run('config', 'ryzen', '--show-secrets');
    expect(shown.stdout).toContain('token: FAKE-SECRET-machine-token');
    const members = await lab.run('get', 'members', '-n', 'ryzen');
    expect(members.stdout).toContain('m1mac');
  });
});
