import { existsSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { eventually } from '../../helpers/computer.ts';
import { closeJumpLabs, openJumpLab } from '../../helpers/jump-lab.ts';
import { whyNoJumpServer } from '../../helpers/jump-server.ts';
import { runProgram } from '../../helpers/program.ts';

afterAll(closeJumpLabs);

describe.skipIf(whyNoJumpServer !== null).concurrent('commands through a jump host', () => {
  it('run talosctl there with any names and either talosconfig, and download files despite a greeting', async () => {
    const { jump, lab, run, restart, allowCopy } = await openJumpLab({ isNew: true });
    const { sandbox, talosctl, practice } = lab;
    const copyPattern = /--talosconfig \/tmp\/talos-tui-\w{16}\/talosconfig/;
    expect((await run('etcd', 'members', '--jump-mode', 'remote')).stderr).toContain('key is copied to jump:/tmp');
    expect(talosctl.calls()[0]).toMatch(copyPattern);
    // Nobody can be asked, and the mode of the last command was no yes.
    await run('etcd', 'members');
    expect(talosctl.calls().at(-1)).not.toMatch(copyPattern);
    allowCopy();
    expect(await run('etcd', 'members')).toMatchObject({ exitCode: 0, stderr: '' });

    /** Runs `--once`, expects this in every call of talosctl, and returns the output. */
    async function expectInEveryCall(text: string, ...args: readonly string[]): Promise<string> {
      const before = talosctl.calls().length;
      const { stdout } = await runProgram(sandbox, ['--once', ...args]);
      const calls = talosctl.calls().slice(before);
      expect(calls.filter((call) => !call.includes(text))).toEqual([]);
      expect(calls).not.toEqual([]);
      return stdout;
    }
    const name = `it's "$HOME"; touch ${sandbox.temporary}/started & \`id\` \\ é`;
    const renamed = readFileSync(practice.talosconfigPath, 'utf8').replaceAll('homelab', JSON.stringify(name));
    const places = ['--talosconfig', sandbox.put('home/odd config', renamed), '--talosctl', talosctl.path];
    await expectInEveryCall(`--context ${name}`, '--jump', jump.destination, ...places);
    expect(existsSync(`${sandbox.temporary}/started`)).toBe(false);

    const jumpHost = { destination: 'jump', talosctlPath: talosctl.path, talosconfig: practice.talosconfigPath };
    sandbox.configure({ jumpHosts: { homelab: jumpHost }, context: 'homelab' });
    expect(await expectInEveryCall(`--talosconfig ${jumpHost.talosconfig}`)).toMatch(/through jump.*● healthy/);
    await eventually(() => expect(jump.left()).toEqual([]));
    sandbox.configure({ jumpHost: { ...jumpHost, talosconfig: 'no/such/file' } });
    const { exitCode, stderr } = await runProgram(sandbox, ['--once']);
    expect([exitCode, stderr]).toEqual([
      64,
      expect.stringMatching(/could not be read on the jump host.*No such file/s),
    ]);

    sandbox.configure({});
    jump.greet();
    await restart();
    expect((await run('etcd', 'snapshot', `${sandbox.temporary}/a snapshot's.db`)).stdout).toContain('Verified: ');
    expect((await run('kubeconfig', '--print')).stdout).toContain('kind: Config');
  });

  it('fall back to the local talosctl, and explain what the jump host refuses', async () => {
    const { jump, lab, run, restart } = await openJumpLab();
    // Only this machine has talosctl in its PATH.
    jump.force('PATH=/usr/bin:/bin exec sh -c "$SSH_ORIGINAL_COMMAND"');
    await restart();
    const own = ['--talosconfig', lab.practice.talosconfigPath];
    const listMembers = (...args: readonly string[]) =>
      runProgram(lab.sandbox, ['etcd', 'members', '--jump', jump.destination, ...own, ...args]);
    expect(await listMembers()).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('m1mac'),
      stderr: expect.stringContaining('jump cannot run talosctl'),
    });
    expect(lab.talosctl.calls().filter((call) => !call.includes(own.join(' ')))).toEqual([]);
    for (const args of [
      ['--jump-mode', 'remote'],
      ['--talosctl', '~/no-such-talosctl'],
    ]) {
      const { exitCode, stdout, stderr } = await listMembers(...args);
      expect([exitCode, stdout + stderr]).toEqual([
        2,
        expect.stringContaining('talosctl cannot be started on the jump host'),
      ]);
    }

    async function expectRefusal(pattern: RegExp, ...args: readonly string[]): Promise<void> {
      expect(await run('--once', ...args)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(pattern) });
    }
    jump.force('echo This account is not available; exit 1');
    await restart();
    await expectRefusal(/runs no commands: This account is not available/, '--jump-mode', 'remote');
    jump.refuseKeys();
    await expectRefusal(/the jump host jump refuses the login/);
    jump.replaceHostKey();
    await restart();
    await expectRefusal(/the jump host jump has a different host key than before.*ssh-keygen -R/s);
    jump.stop();
    await expectRefusal(/the jump host jump refuses the connection/);
  });
});
