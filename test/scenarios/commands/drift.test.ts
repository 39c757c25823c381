import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { canary } from '../../helpers/canary.ts';
import { openLab } from '../../helpers/lab.ts';
import { openProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

describe('talos-tui drift', () => {
  it('prints the differences between the practice cluster and its configuration folder', async () => {
    const terminal = openProgram(openSandbox(), ['drift', '--demo'], { columns: 80, rows: 40 });
    expect((await terminal.waitForExit()).exitCode).toBe(1);
    const text = terminal.text();
    expect(text).toMatch(/^intel \(intel\.yaml\)\n {2}machine\.kubelet\.image\n {4}folder .*:v1\.33\.5$/m);
    expect(text).toMatch(/^m1mac .*\n {2}machine\.sysctls\["vm\.max_map_count"\]\n.* 262144\n.* 1048576$/m);
    expect(text).toContain('3 nodes: 1 in sync, 2 differ');
    expect(text).not.toMatch(canary);
  });

  it('finds the folder under the working directory, and never prints differing secrets', async () => {
    const { practice, sandbox, run } = openLab();
    const missing = await run('drift');
    expect(missing).toMatchObject({ exitCode: 2, stdout: '' });
    expect(missing.stderr).toContain('no folder with machine configurations found');

    const folder = join(sandbox.workingDirectory, 'talos');
    cpSync(join(practice.directory, 'configuration'), folder, { recursive: true });
    const inStep = await run('drift', 'ryzen', '--json');
    expect(inStep.exitCode).toBe(0);
    expect(JSON.parse(inStep.stdout)).toMatchObject({
      folder: { path: folder },
      nodes: [{ state: 'in step' }],
    });

    const change = (name: string, edit: (text: string) => string) =>
      writeFileSync(join(folder, name), edit(readFileSync(join(folder, name), 'utf8')));
    const original = readFileSync(join(folder, 'ryzen.yaml'), 'utf8');
    change('ryzen.yaml', (text) => text.replace(/FAKE-SECRET-machine\S*/, 'op://attic/talos/token'));
    const skipped = await run('drift', 'ryzen', '--json');
    expect([skipped.exitCode, JSON.parse(skipped.stdout).nodes]).toMatchObject([
      2,
      [{ state: 'in part', skipped: ['machine.token'] }],
    ]);
    expect((await run('drift', 'ryzen')).stdout).toContain(
      'ryzen: in part: placeholders are not compared: machine.token',
    );

    change('ryzen.yaml', () => original.replace('FAKE-SECRET-machine', 'FAKE-SECRET-other'));
    change('m1mac.yaml', (text) => text.replace('    kubelet:', '\tkubelet:'));
    const broken = await run('drift');
    expect(broken.exitCode).toBe(2);
    expect(broken.stdout).toMatch(/^ {2}machine\.token\n {4}folder +●●● hidden\n {4}node +●●● hidden$/m);
    expect(broken.stdout).toContain('m1mac: not compared: m1mac.yaml, line 12: a tab');
    expect(broken.stderr).toMatch(/^talos-tui: m1mac\.yaml:12: /m);
    for (const { stdout, stderr } of [inStep, broken]) expect(stdout + stderr).not.toMatch(canary);
  });
});
