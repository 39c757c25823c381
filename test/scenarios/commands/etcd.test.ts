import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { pass } from '../../helpers/computer.ts';
import { inSource } from '../../helpers/in-source.ts';
import { type Lab, type LabOptions, openLab } from '../../helpers/lab.ts';
import { quit, selectNode, typeName, whenHealthy } from '../../helpers/live-view.ts';
import { runProgram } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

const size = { columns: 150, rows: 40 };

/** The page of etcd, with all members healthy. */
async function open(options: LabOptions = {}): Promise<{ readonly lab: Lab; readonly terminal: Terminal }> {
  const lab = openLab(options);
  const terminal = lab.view(size);
  await whenHealthy(terminal);
  terminal.write('e');
  await terminal.waitFor('✔ etcd: 3 of 3 members healthy, can lose 1');
  return { lab, terminal };
}

/** Waits until the question takes keys, and types the name. */
async function confirm(terminal: Terminal, name: string): Promise<void> {
  await terminal.waitFor(new RegExp(`Type ${name} to [\\s\\S]*Esc: not now`));
  await typeName(terminal, name);
}

/** Back to the nodes, and out. */
async function leave(terminal: Terminal): Promise<void> {
  terminal.write('q');
  await terminal.waitFor(/NODE +ADDRESS +ROLE +HEALTH/);
  await quit(terminal);
}

const callsOf = ({ talosctl }: Lab, words: string): readonly string[] =>
  talosctl.calls().filter((call) => call.includes(`etcd ${words}`));

describe('the etcd page', () => {
  it('defragments a member after its name is typed, and shows the smaller database', async () => {
    const { lab, terminal } = await open();
    await selectNode(terminal, 'intel');
    await terminal.waitFor(/▸ intel .* 59 MB .*\(36 %\)/);
    terminal.write('f');
    await confirm(terminal, 'intel');
    await terminal.waitFor('✔ Defragment etcd on intel: done.');
    expect(callsOf(lab, 'defrag')).toHaveLength(1);
    terminal.write('\r');
    await terminal.waitFor(/▸ intel .*● healthy +2\d MB/);
    await leave(terminal);
  });

  it('saves and verifies a snapshot, and refuses to overwrite it', async () => {
    const { lab, terminal } = await open();
    const file = path.join(lab.sandbox.workingDirectory, 'backup', 'etcd.db');
    const askFor = async (typed: string): Promise<void> => {
      terminal.write('s');
      await terminal.waitFor(/save etcd snapshot from ryzen to: .*etcd-homelab-/);
      terminal.write('\x15');
      await terminal.waitFor(/save etcd snapshot from ryzen to:.*never overwrites a file/);
      terminal.write(typed);
      await terminal.waitFor(new RegExp(`to: ${typed}`));
      terminal.write('\r');
    };
    await askFor('backup/etcd.db');
    await terminal.waitFor('✔ Saved the etcd snapshot to');
    const sha256 = createHash('sha256').update(readFileSync(file)).digest('hex');
    await terminal.waitFor(`SHA-256 ${sha256}`);
    await terminal.waitFor(/talosctl reports: hash [0-9a-f]{8}, revision 1199/);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readdirSync(path.dirname(file))).toEqual(['etcd.db']);

    await askFor('backup/etcd.db');
    await terminal.waitFor('✖ the file already exists');
    expect(callsOf(lab, 'snapshot')).toHaveLength(1);
    terminal.write('\x1b');
    await terminal.waitFor((now) => !now.text().includes('save etcd snapshot from'));
    expect(terminal.text()).toContain('✖ snapshot failed: the file already exists');
    await leave(terminal);
  });

  it('refuses to remove a healthy member, and removes a dead one after its name is typed', async () => {
    const { lab, terminal } = await open();
    await selectNode(terminal, 'm1mac');
    terminal.write('x');
    await terminal.waitFor('x: m1mac is healthy');
    expect(callsOf(lab, 'remove-member')).toEqual([]);

    lab.fault('node-down:m1mac');
    await terminal.waitFor(/▸ m1mac .*✖ not responding/);
    // One answer that was missed is not enough.
    await terminal.waitFor('x remove this dead member');
    terminal.write('x');
    await confirm(terminal, 'm1mac');
    await terminal.waitFor('✔ Remove etcd member m1mac: done.');
    expect(callsOf(lab, 'remove-member')).toHaveLength(1);
    // Asked of another than the dead one.
    expect(callsOf(lab, 'remove-member')[0]).not.toContain('192.168.1.103');
    terminal.write('\r');
    await terminal.waitFor('✔ etcd: 2 of 2 members healthy, none to spare');
    await terminal.waitFor(/m1mac .*✖ no longer an etcd member/);
    await leave(terminal);
  });
});

describe('talos-tui etcd', () => {
  it('prints members and alarms, and reflects etcd health in the exit code', async () => {
    const lab = openLab();
    const { exitCode, stdout, stderr } = await lab.run('etcd');
    expect([exitCode, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(/^etcd of homelab: 3 of 3 members healthy, can lose 1$/m);
    expect(stdout).toMatch(/^ryzen +192\.168\.1\.101 +leader +● healthy +59 MB +21 MB \(36 %\) +64 %/m);
    lab.fault('etcd-alarm:intel');
    const alarms = await lab.run('etcd', 'alarms');
    expect([alarms.exitCode, alarms.stderr]).toEqual([1, '']);
    expect(alarms.stdout).toMatch(/^[0-9a-f]{16} +intel +NOSPACE$/m);
    const json = await lab.run('etcd', 'status', '--json');
    expect(JSON.parse(json.stdout).etcd).toMatchObject({ healthy: 3, alarms: [{ alarm: 'NOSPACE' }] });
  });

  it('saves a complete snapshot, and never overwrites an existing file', async () => {
    const lab = openLab();
    const file = path.join(lab.sandbox.workingDirectory, 'etcd.db');
    const taken = await lab.run('etcd', 'snapshot', 'etcd.db', '--json');
    expect([taken.exitCode, taken.stderr]).toEqual([0, '']);
    const { snapshot } = JSON.parse(taken.stdout);
    expect(snapshot).toMatchObject({ path: file, bytes: statSync(file).size, etcd: { revision: 1199 } });
    expect(snapshot.sha256).toBe(createHash('sha256').update(readFileSync(file)).digest('hex'));
    writeFileSync(file, 'mine');
    const again = await lab.run('etcd', 'snapshot', 'etcd.db');
    expect([again.exitCode, again.stdout]).toEqual([1, '']);
    expect(again.stderr).toContain('the file already exists');
    expect(readFileSync(file, 'utf8')).toBe('mine');
  });

  it('generates snapshot names in a directory, and prunes old ones with --keep', async () => {
    const lab = openLab({ faults: ['snapshot-fails:ryzen'] });
    const folder = path.join(lab.sandbox.workingDirectory, 'backups');
    const save = () => lab.run('etcd', 'snapshot', 'backups', '--keep', '1', '--json');
    const first = await save();
    expect(first).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('from 192.168.1.101') });
    const [name = ''] = readdirSync(folder);
    expect(name).toMatch(/^etcd-homelab-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ-r1199-from-[\d.]+-\w{4}-[\da-f]{8}\.db$/);
    // One line, for a log.
    expect(first.stdout.trimEnd().split('\n')).toHaveLength(1);
    expect(JSON.parse(first.stdout).snapshot).toMatchObject({ path: path.join(folder, name), deleted: [] });
    const restore = await lab.run('etcd', 'restore', path.join('backups', name));
    expect(restore).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('etcd has quorum') });
    writeFileSync(path.join(folder, 'mine.db'), 'mine');
    // The revision has not changed, so only the time can give the next snapshot another name.
    await pass(1000);
    expect(JSON.parse((await save()).stdout).snapshot).toMatchObject({ deleted: [name] });
    expect(readdirSync(folder)).toHaveLength(2);
  });

  it('warns during a snapshot if the client certificate expires soon', async () => {
    const args = ['etcd', 'snapshot', 'backups/', '--demo', '--fault', 'certificate-ends-soon', '--json'];
    const { exitCode, stderr } = await runProgram(openSandbox(), args);
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('the client certificate expires in 12 days')]);
    expect(stderr).toContain('→ renew it with an os:admin talosconfig: talosctl config new');
    expect(stderr).not.toContain(inSource('another cluster'));
  });

  it('leaves no file if the snapshot fails on every member', async () => {
    const lab = openLab({ faults: ['snapshot-fails:ryzen', 'snapshot-fails:intel', 'snapshot-fails:m1mac'] });
    const { exitCode, stdout, stderr } = await lab.run('etcd', 'snapshot', 'new/etcd.db');
    expect([exitCode, stdout]).toEqual([1, '']);
    expect(stderr).toContain('could not take an etcd snapshot from 192.168.1.101');
    expect(stderr.match(/EOF/g)).toHaveLength(1);
    expect(stderr).toMatch(/103 failed in the same way\n.*nothing was saved.*\n.*→ try again.* doctor/);
    expect(readdirSync(path.join(lab.sandbox.workingDirectory, 'new'))).toEqual([]);
  });

  it('exits with 64 on wrong usage, and with 2 if no node responds', async () => {
    const lab = openLab({ faults: ['node-refused:ryzen', 'node-refused:intel', 'node-refused:m1mac'] });
    expect((await lab.run('etcd', 'defrag')).exitCode).toBe(64);
    expect((await lab.run('etcd')).exitCode).toBe(2);
    expect((await lab.run('etcd', 'snapshot', 'etcd.db')).exitCode).toBe(2);
  });
});

it('the page names a member that is near its quota, and the member that f defragments', async () => {
  const terminal = openLab({ faults: ['etcd-nearly-full:intel'] }).view(size);
  await terminal.waitFor(/NODE +ADDRESS +ROLE +HEALTH/);
  terminal.write('e');
  await terminal.waitFor('1.9 GB');
  expect(terminal.text()).not.toContain('✔ 3 of 3');
  await terminal.waitFor(/^ ▲ The etcd database of \w+ is close to its quota/m);
  expect(terminal.text()).toContain('of intel is close to its quota: 1.9 GB of 2.1 GB');
  expect(terminal.text()).not.toContain('f defragment');
  await selectNode(terminal, 'intel');
  await terminal.waitFor('f defragment intel');
  await leave(terminal);
});
