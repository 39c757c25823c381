import { describe, expect, it } from 'vitest';
import { openLab, openLabWithKubernetes } from '../../helpers/lab.ts';
import { readSnapshot } from '../../helpers/snapshot.ts';

describe('a node name passed with -n', () => {
  it("is resolved to an address using the cluster's members", async () => {
    const lab = await openLabWithKubernetes();
    const { exitCode, stdout } = await lab.run('--json', '-n', 'INTEL,m1mac.home.lan');
    expect(readSnapshot(stdout).nodes.map(({ address, hostname }) => [address, hostname])).toEqual([
      ['192.168.1.102', 'intel'],
      ['192.168.1.103', 'm1mac'],
    ]);
    expect(exitCode).toBe(0);
  });

  it('is never passed to talosctl, which would need DNS to resolve it', async () => {
    const lab = openLab();
    const commands = [
      ['--once'],
      ['health'],
      ['logs', '--service', 'kubelet', '--tail', '1'],
      ['get', 'hostname'],
      ['files', '/etc'],
      ['usage', '/var'],
    ];
    for (const command of commands) {
      const { stdout, stderr } = await lab.run(...command, '-n', 'INTEL');
      expect(stdout.trim(), `${command}: ${stderr}`).not.toBe('');
    }
    // The names of static pods contain their node's.
    const calls = lab.talosctl.calls().map((call) => call.replace(/^logs -k \S+/, ''));
    expect(calls.filter((call) => /intel/i.test(call))).toEqual([]);
  });

  it('gets a "did you mean" suggestion if it is misspelled', async () => {
    const { stderr } = await openLab().run('get', 'hostname', '-n', 'intle');
    expect(stderr).toContain('the cluster has no node "intle"; did you mean intel?');
  });
});
