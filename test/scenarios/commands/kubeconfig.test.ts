import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { openProgram, runProgram } from '../../helpers/program.ts';
import { openSandbox, type Sandbox } from '../../helpers/sandbox.ts';
import { installReplay, putTalosconfig } from '../../helpers/talosctl-programs.ts';

const homeOf = ({ environment }: Sandbox): string => environment.HOME ?? '';
const modeOf = (file: string): number => statSync(file).mode & 0o777;

/** Every secret of a kubeconfig, and a piece from the midst of each: a screen breaks lines. */
function secretsOf(text: string): readonly string[] {
  const { users } = parse(text) as { readonly users: readonly { readonly user: Record<string, string> }[] };
  const secrets = users.flatMap(({ user }) =>
    ['client-key-data', 'client-certificate-data', 'token'].flatMap((field) => user[field] ?? []),
  );
  return secrets.flatMap((secret) => [secret, secret.slice(10, 30)]);
}

/** All files below it, whatever they are. */
function everythingIn(folder: string): string {
  if (!existsSync(folder)) return '';
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'))
    .join('\n');
}

/** A cluster as the real talosctl told it, whose kubeconfig has a certificate and a key. */
function recorded(place: string): Sandbox {
  const sandbox = openSandbox();
  installReplay(sandbox, place);
  putTalosconfig(sandbox);
  return sandbox;
}

describe('the kubeconfig page', () => {
  it('merges into ~/.kube/config without leaking secrets', async () => {
    const sandbox = recorded('v1.13.3/healthy');
    const config = join(homeOf(sandbox), '.kube', 'config');
    sandbox.put('home/.kube/config', '# mine\nclusters:\n- name: work\n  cluster: {server: s}\ncurrent-context: w\n');
    const terminal = openProgram(sandbox, [], { columns: 120, rows: 40 });
    await terminal.waitFor('intel');
    terminal.write('K');
    await terminal.waitFor('Write the kubeconfig?');
    expect(terminal.text()).toContain('the current context stays w');
    terminal.write('w');
    await terminal.waitFor('has the context admin@homelab');
    const text = readFileSync(config, 'utf8');
    expect(text).toContain('# mine');
    expect(parse(text).clusters.map(({ name }: { readonly name: string }) => name)).toEqual(['work', 'homelab']);
    expect(modeOf(config)).toBe(0o600);
    terminal.write('qq');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    const secrets = secretsOf(text);
    expect(secrets.length).toBeGreaterThan(3);
    const kept = everythingIn(sandbox.environment.XDG_STATE_HOME ?? '') + everythingIn(sandbox.temporary);
    for (const secret of secrets) {
      expect(terminal.raw()).not.toContain(secret);
      expect(kept).not.toContain(secret);
    }
    expect(readdirSync(join(homeOf(sandbox), '.kube'))).toEqual(['config']);
  });

  it("writes the practice cluster's kubeconfig to a chosen file, and replaces it after y", async () => {
    const sandbox = openSandbox();
    const file = join(homeOf(sandbox), 'kubeconfig');
    const terminal = openProgram(sandbox, ['--demo'], { columns: 120, rows: 40 });
    await terminal.waitFor('m1mac');
    terminal.write('K');
    await terminal.waitFor('Write the kubeconfig?');
    terminal.write('\r');
    await terminal.waitFor(/Write to +a separate file/);
    terminal.write('j\r');
    await terminal.waitFor(' File:');
    terminal.write(`\x15${file}`);
    await terminal.waitFor(file);
    terminal.write('\r');
    await terminal.waitFor('w write ');
    terminal.write('w');
    await terminal.waitFor('has the context admin@homelab');
    expect(modeOf(file)).toBe(0o600);
    terminal.write('G ');
    await terminal.waitFor('Write the kubeconfig? It replaces an entry.');
    terminal.write('w');
    await terminal.waitFor('Type y');
    terminal.write('y');
    await terminal.waitFor(/Type y to replace .* y/);
    terminal.write('\r');
    await terminal.waitFor(/the old file is \//);
    expect(readdirSync(homeOf(sandbox)).filter((name) => name.startsWith('kubeconfig.bak-'))).toEqual([]);
    terminal.write('qq');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    for (const secret of secretsOf(readFileSync(file, 'utf8'))) expect(terminal.raw()).not.toContain(secret);
  });
});

describe('talos-tui kubeconfig', () => {
  it('merges into ~/.kube/config, and overwrites entries only with --force', async () => {
    const sandbox = recorded('v1.13.3/healthy');
    const config = join(homeOf(sandbox), '.kube', 'config');
    const first = await runProgram(sandbox, ['kubeconfig']);
    expect([first.exitCode, first.stdout]).toEqual([0, expect.stringContaining('has the context admin@homelab')]);
    const text = readFileSync(config, 'utf8');
    for (const secret of secretsOf(text)) expect(first.stdout + first.stderr).not.toContain(secret);
    sandbox.put('home/.kube/config', text.replaceAll(/client-key-data: .*/g, 'client-key-data: b2xk'));
    const second = await runProgram(sandbox, ['kubeconfig']);
    expect(second.exitCode).toBe(1);
    expect(second.stderr).toContain('--force');
    const named = await runProgram(sandbox, ['kubeconfig', '--context-name', 'lab', '--json']);
    expect(JSON.parse(named.stdout).kubeconfig).toMatchObject({
      backup: null,
      entries: { context: { name: 'lab' } },
    });
    const forced = await runProgram(sandbox, ['kubeconfig', '--force']);
    expect([forced.exitCode, forced.stdout]).toEqual([0, expect.stringContaining('.bak-')]);
    expect(parse(readFileSync(config, 'utf8')).contexts).toHaveLength(2);
  });

  it('prints a valid kubeconfig with --print', async () => {
    const { exitCode, stdout } = await runProgram(recorded('v1.13.3/healthy'), ['kubeconfig', '--print']);
    expect(exitCode).toBe(0);
    expect(parse(stdout)['current-context']).toBe('admin@homelab');
  });

  it('works with an old talosctl that can only write files, and leaves no temporary files', async () => {
    const sandbox = openSandbox();
    const { exitCode } = await runProgram(sandbox, ['kubeconfig', '--demo=aged', 'k']);
    expect([exitCode, readdirSync(sandbox.workingDirectory)]).toEqual([0, ['k']]);
    expect(modeOf(join(sandbox.workingDirectory, 'k'))).toBe(0o600);
    expect(readdirSync(sandbox.temporary)).toEqual([]);
  });

  it('fails with a permission error for os:reader, and writes no file', async () => {
    const sandbox = recorded('v1.13.3/role-reader');
    const { exitCode, stdout, stderr } = await runProgram(sandbox, ['kubeconfig', 'k']);
    expect([exitCode, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/not authorized|needs os:admin/);
    expect(readdirSync(sandbox.workingDirectory)).toEqual([]);
  });
});
