import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { openProgram, runProgram, spawnProgram, whenEnded } from '../../helpers/program.ts';
import { openSandbox, type Sandbox } from '../../helpers/sandbox.ts';
import { readSnapshot } from '../../helpers/snapshot.ts';
import { installReplay, putTalosconfig } from '../../helpers/talosctl-programs.ts';

function replaying(place: string): Sandbox {
  const sandbox = openSandbox();
  installReplay(sandbox, place);
  putTalosconfig(sandbox);
  return sandbox;
}

/** The last column is counted from when the recording was made, and grows. */
const withoutUptime = (table: string) => table.replace(/ +(UP|–|<?\d+ (min|h|d))$/gm, '');

const withoutUnrecorded = (table: string) => table.replace(/^○ cannot read .*: replay: no recording .*\n/gm, '');

describe('--once', () => {
  it('prints healthy nodes as a table, and names what it could not read', async ({ expect }) => {
    const { exitCode, stdout, stderr } = await runProgram(replaying('v1.9.5/healthy'), ['--once']);
    expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: '' });
    expect(withoutUptime(withoutUnrecorded(stdout))).toMatchInlineSnapshot(`
      "homelab · 3 nodes · Talos v1.9.3 · Kubernetes v1.32.3 · via 127.0.0.1 · etcd 3/3, can lose 1 · ○ unknown

      NODE   ADDRESS        ROLE           HEALTH     STAGE    TALOS   KUBERNETES  IMAGE     SERVICES  ETCD    K8S    CPU SINCE BOOT   MEM
      ryzen  192.168.1.101  control plane  ● healthy  running  v1.9.3  v1.32.3     b8e8fbbe     11/11  leader  Ready             6 %  34 %
      intel  192.168.1.102  control plane  ● healthy  running  v1.9.3  v1.32.3     613e1592     11/11  member  Ready            11 %  35 %
      m1mac  192.168.1.103  control plane  ● healthy  running  v1.9.3  v1.32.3     ce4c9805     11/11  member  Ready            16 %  37 %

      ○ cannot read the Kubernetes API: the Kubernetes API at 127.0.0.1:6443 refused the connection

      The node list may be incomplete: Talos discovery lists no workers, and the Kubernetes nodes cannot be read.

      not checked: calls to pods and webhooks
      "
    `);
  });

  it('prints every problem in full below the table', async ({ expect }) => {
    const { exitCode, stdout, stderr } = await runProgram(replaying('v1.13.3/degraded'), ['--once']);
    expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: '' });
    expect(withoutUptime(withoutUnrecorded(stdout))).toMatchInlineSnapshot(`
      "homelab · 3 nodes · Talos v1.13.1 · Kubernetes v1.34.1 · via 127.0.0.1 · etcd 2/2 + 1 learner, can lose 0, alarm NOSPACE · ▲ 3 degraded

      NODE   ADDRESS        ROLE           HEALTH                STAGE    TALOS    KUBERNETES  IMAGE     SERVICES  ETCD            K8S              CPU SINCE BOOT   MEM
      ryzen  192.168.1.101  control plane  ▲ kubelet failed      running  v1.13.1  v1.34.1     b8e8fbbe     10/11  leader          Ready                       6 %  34 %
      intel  192.168.1.102  control plane  ▲ etcd alarm NOSPACE  running  v1.13.1  v1.34.1     613e1592     11/11  member NOSPACE  Ready, cordoned            11 %  35 %
      m1mac  192.168.1.103  control plane  ▲ etcd is a learner   running  v1.13.1  v1.34.1     ce4c9805     11/11  learner         Ready                      16 %  37 %

      etcd alarm NOSPACE on intel
      etcd member m1mac is a learner
      ryzen: kubelet failed: exit code 1
      ryzen: staticPods: kube-system/kube-apiserver-ryzen not ready, kube-system/kube-controller-manager-ryzen not ready, kube-system/kube-scheduler-ryzen not ready

      ○ cannot read the Kubernetes API: the Kubernetes API at 127.0.0.1:6443 refused the connection

      The node list may be incomplete: Talos discovery lists no workers, and the Kubernetes nodes cannot be read.

      not checked: calls to pods and webhooks
      "
    `);
  });

  it('prints no control characters, even in a terminal', async () => {
    const terminal = openProgram(replaying('v1.13.3/node-down'), ['--once'], { columns: 200 });
    expect(await terminal.waitForExit()).toEqual({ exitCode: 1, signal: 0 });
    expect(terminal.text()).toContain('m1mac: dial tcp 192.168.1.103:50000: connect: no route to host');
    expect(terminal.raw()).not.toMatch(/[^\r\n\x20-\uffff]/);
  });
});

describe('without a terminal', () => {
  it('prints the table once and exits', async () => {
    const { exitCode, stdout } = await runProgram(openSandbox(), ['--demo']);
    expect(exitCode).toBe(0);
    expect(stdout).toMatch(/^homelab · 3 nodes · .*● healthy\n\nNODE /);
  });
});

describe('a closed output pipe', () => {
  it.each([['--json'], ['--once']])('causes no error with %s', async (flag) => {
    const child = spawnProgram(openSandbox(), ['--demo', flag]);
    const closed = once(child.stdout as Readable, 'close');
    child.stdout?.destroy();
    await closed;
    expect(await whenEnded(child)).toEqual({ exitCode: 0, signal: null, stdout: '', stderr: '' });
  });
});

describe('warnings about an untrusted config.json', () => {
  it('go to stderr, so stdout stays valid JSON', async () => {
    const sandbox = replaying('v1.13.3/healthy');
    const schema = 'https://unpkg.com/talos-tui/config.schema.json';
    sandbox.put('work/config.json', {
      $schema: schema,
      nodes: ['192.0.2.1'],
      talosctl: { path: '/bin/false' },
    });
    const { exitCode, stdout, stderr } = await runProgram(sandbox, ['--json']);
    // The recordings have no Kubernetes API.
    expect(exitCode).toBe(1);
    expect(readSnapshot(stdout).nodes).toHaveLength(3);
    expect(stderr).toMatch(
      /^talos-tui: \S+\/work\/config\.json is not trusted, so these keys are ignored: nodes, talosctl\. .*\n$/,
    );
  });

  it('disappear once the folder is trusted, and the settings take effect', async () => {
    const sandbox = replaying('v1.13.3/healthy');
    const schema = 'https://unpkg.com/talos-tui/config.schema.json';
    sandbox.put('work/config.json', { $schema: schema, nodes: ['192.168.1.102'] });
    const trusted = await runProgram(sandbox, ['trust']);
    expect(trusted).toMatchObject({ exitCode: 0, stderr: '' });
    expect(trusted.stdout).toMatch(/^Trusted: \S+\/work\/config\.json, with its nodes\./);
    const { stdout, stderr } = await runProgram(sandbox, ['--json']);
    expect(stderr).toBe('');
    expect(readSnapshot(stdout).nodes.map(({ address, sources }) => [address, sources])).toEqual([
      ['192.168.1.102', ['configuration', 'members', 'etcd']],
    ]);
  });
});
