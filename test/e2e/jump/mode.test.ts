import { afterEach, describe, expect, it } from 'vitest';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { runProgram } from '../../helpers/program.ts';
import { closeRunPractices, openRunPractice } from '../../helpers/run-practice.ts';

afterEach(async () => {
  await closeRunPractices();
  closeJumpServers();
});

/** Only this machine has talosctl in its PATH, but the jump host can run it by its full path. */
async function openLab() {
  const jump = await openJumpServer();
  jump.force('PATH=/usr/bin:/bin exec sh -c "$SSH_ORIGINAL_COMMAND"');
  jump.stop();
  await jump.start();
  const lab = await openRunPractice();
  jump.install(lab.sandbox);
  const places = ['--jump', jump.destination, '--talosconfig', lab.practice.talosconfigPath];
  const run = (...args: readonly string[]) => runProgram(lab.sandbox, ['etcd', 'members', ...places, ...args]);
  return { lab, run };
}

describe.skipIf(whyNoJumpServer !== null)(`with a jump host, talosctl runs ${whyNoJumpServer ?? ''}`, () => {
  it('locally if the jump host has none, unless --jump-mode remote is set', async () => {
    const { lab, run } = await openLab();
    const { stdout, stderr, exitCode } = await run();
    expect({ exitCode, stderr }).toEqual({
      exitCode: 0,
      stderr: expect.stringContaining('jump cannot run talosctl'),
    });
    expect(stdout).toContain('m1mac');
    const own = `--talosconfig ${lab.practice.talosconfigPath}`;
    expect(lab.talosctl.calls().filter((call) => !call.includes(own))).toEqual([]);
    const remote = await run('--jump-mode', 'remote');
    expect(remote.exitCode).toBe(2);
    expect(remote.stdout + remote.stderr).toContain('talosctl cannot be started on the jump host');
  });

  it('on the jump host if installed there, with a one-time notice about the copied talosconfig', async () => {
    const { lab, run } = await openLab();
    const first = await run('--talosctl', lab.talosctl.path);
    expect(first.stderr).toContain('your talosconfig is copied to jump:/tmp');
    expect(lab.talosctl.calls()[0]).toMatch(/--talosconfig \/tmp\/talos-tui-\w{16}\/talosconfig/);
    expect(await run('--talosctl', lab.talosctl.path)).toMatchObject({ exitCode: 0, stderr: '' });
  });
});
