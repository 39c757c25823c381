import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openLab } from '../../helpers/lab.ts';
import { loopbackMachines } from '../../helpers/machines.ts';
import { openProgram } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { serveImageFactory } from '../../helpers/release-server.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

const size = { columns: 120, rows: 40 };

/** Types the name that is asked for. */
async function confirm(terminal: Terminal, question: string, name: string): Promise<void> {
  await terminal.waitFor(question);
  await terminal.waitFor('on it:');
  terminal.write(name);
  await terminal.waitFor(`on it: ${name}`);
  terminal.write('\r');
}

async function toFolder(terminal: Terminal): Promise<void> {
  await terminal.waitFor('↵ continue');
  terminal.write('c');
  await terminal.waitFor('These choices are ready to use');
}

async function writeFolder(terminal: Terminal): Promise<void> {
  terminal.write('c');
  await terminal.waitFor('↵ write the files');
  terminal.write('w');
}

/** All files below it. */
const everythingIn = (folder: string): string =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n');

describe('talos-tui deploy', () => {
  it('takes a homelab from the ISO to a healthy view and a kubeconfig', async () => {
    const sandbox = openSandbox();
    const terminal = openProgram(sandbox, ['--demo=bare'], size);
    await terminal.waitFor('d deploy a cluster');
    terminal.write('d');
    await terminal.waitFor('a add addresses');
    terminal.write('a');
    await terminal.waitFor('addresses:');
    terminal.write('192.168.1.101-103\r');
    await toFolder(terminal);
    // The first machine gets another name.
    terminal.write('jjjjj\r\x15ryzen\r');
    await terminal.waitFor(/192\.168\.1\.101 +ryzen/);
    await writeFolder(terminal);
    await confirm(terminal, 'ryzen gets its configuration', 'ryzen');
    await confirm(terminal, 'control-2 gets its configuration', 'control-2');
    await confirm(terminal, 'control-3 gets its configuration', 'control-3');
    await confirm(terminal, 'ryzen starts etcd', 'ryzen');
    await terminal.waitFor('The cluster is running');
    terminal.write('\r');
    await terminal.waitFor('● healthy');
    await terminal.waitFor('control-3');
    terminal.write('K');
    await terminal.waitFor('Write the kubeconfig?');
    terminal.write('w');
    await terminal.waitFor(/has\s+the\s+context\s+admin@homelab/);
  });

  it('resumes after kill -9 at each step, and leaks no secrets', async () => {
    const { sandbox, talosctl } = openLab({
      scenario: loopbackMachines(1),
    });
    sandbox.configure({
      talosctl: { path: talosctl.path },
      upgrade: { imageFactory: await serveImageFactory() },
    });
    let terminal = openProgram(sandbox, ['deploy', '127.0.0.101-102'], size);
    const restart = async (): Promise<void> => {
      terminal.kill('SIGKILL');
      await terminal.waitForExit();
      terminal = openProgram(sandbox, ['deploy'], size);
    };
    const generate = talosctl.hold('gen secrets');
    await toFolder(terminal);
    await writeFolder(terminal);
    await terminal.waitFor('writing the folder');
    terminal.kill('SIGKILL');
    await terminal.waitForExit();
    generate();
    terminal = openProgram(sandbox, ['deploy', '127.0.0.101-102'], size);
    await toFolder(terminal);
    await writeFolder(terminal);
    await terminal.waitFor('on it:');
    await restart();
    const send = talosctl.hold('apply-config');
    await confirm(terminal, 'control-1 gets its configuration', 'control-1');
    // While the configuration is made, or sent: whoever goes on finds out which.
    await terminal.waitFor('sending control-1');
    await restart();
    send();
    await terminal.waitFor(/control-1 gets its configuration|control-1 .* (installing|in this cluster)/);
    if (terminal.text().includes('control-1 gets its')) {
      await confirm(terminal, 'control-1 gets its configuration', 'control-1');
    }
    await confirm(terminal, 'worker-1 gets its configuration', 'worker-1');
    await terminal.waitFor(/worker-1 .* (installing|in this cluster)/);
    await restart();
    await confirm(terminal, 'control-1 starts etcd', 'control-1');
    await terminal.waitFor(/etcd is starting|The cluster is running/i);
    await restart();
    await terminal.waitFor('The cluster is running');
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);

    const folder = join(sandbox.workingDirectory, 'talos');
    expect(statSync(join(folder, 'secrets.yaml')).mode & 0o777).toBe(0o600);
    expect(readFileSync(join(folder, '.gitignore'), 'utf8')).toContain('secrets.yaml\n');
    // Every secret of the practice talosctl begins with this, or has it in base64.
    const canary = /FAKE-SECRET|RkFLRS1TRUNSRVQt/;
    expect(readFileSync(join(folder, 'secrets.yaml'), 'utf8')).toMatch(canary);
    expect(talosctl.calls().join('\n')).not.toMatch(canary);
    expect(everythingIn(sandbox.environment.XDG_STATE_HOME ?? '')).not.toMatch(canary);
    expect(readdirSync(sandbox.temporary).filter((name) => name.startsWith('talos-tui-'))).toEqual([]);
  });

  async function configureOn(version: '1.14.9' | '1.15.0', ...faults: string[]) {
    const scenario = loopbackMachines(1);
    const bare = (scenario.bare ?? []).map((machine) => ({
      ...machine,
      node: { ...machine.node, talosVersion: `v${version}` },
    }));
    const { sandbox, talosctl } = openLab({ faults, scenario: { ...scenario, bare, talosctlVersion: version } });
    sandbox.configure({ talosctl: { path: talosctl.path }, upgrade: { imageFactory: await serveImageFactory() } });
    const terminal = openProgram(sandbox, ['deploy', '127.0.0.101'], { columns: 80, rows: 24 });
    await toFolder(terminal);
    await writeFolder(terminal);
    await confirm(terminal, 'control-1 gets its configuration', 'control-1');
    return { terminal, talosctl };
  }

  it.each(['1.14.9', '1.15.0'] as const)('installs and bootstraps Talos %s', async (version) => {
    const { terminal, talosctl } = await configureOn(version);
    await terminal.waitFor(
      () => talosctl.calls().filter((call) => call.includes('unattendedinstallstatus')).length > 1,
    );
    expect(terminal.text()).toMatch(/control plane +installing/);
    expect(terminal.text()).not.toContain('✔ install Talos');
    await confirm(terminal, 'control-1 starts etcd', 'control-1');
    await terminal.waitFor('The cluster is running');
  });

  it.each([
    ['1.14.9', 'install-fails', 'failed to run installer'],
    ['1.15.0', 'install-fails', 'failed to run installer'],
    ['1.15.0', 'install-disk-gone', 'no disk matched the selector'],
  ] as const)('names the failed installation of Talos %s with %s', async (version, fault, cause) => {
    const { terminal } = await configureOn(version, `${fault}:127.0.0.101`);
    await terminal.waitFor(cause);
    expect(terminal.text()).toContain('control-1 needs attention');
    expect(terminal.text()).toContain('installation failed');
  });

  it('continues if someone else has already bootstrapped the cluster', async () => {
    const args = ['deploy', '--demo=bare', '--fault', 'bootstrapped-before', '192.168.1.101'];
    const terminal = openProgram(openSandbox(), args, size);
    await toFolder(terminal);
    await writeFolder(terminal);
    await confirm(terminal, 'control-1 gets its configuration', 'control-1');
    await confirm(terminal, 'control-1 starts etcd', 'control-1');
    await terminal.waitFor('The cluster is running');
  });
});
