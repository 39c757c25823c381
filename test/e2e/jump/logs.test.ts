import { afterEach, describe, expect, it, vi } from 'vitest';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { closeLabs, openLab } from '../../helpers/lab.ts';
import { spawnProgram, whenEnded } from '../../helpers/program.ts';

afterEach(async () => {
  await closeLabs();
  closeJumpServers();
});

describe.skipIf(whyNoJumpServer !== null)(`logs through a jump host ${whyNoJumpServer ?? ''}`, () => {
  it('resume without lost or duplicate lines after the connection drops', async () => {
    const jump = await openJumpServer();
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    jump.install(lab.sandbox);
    const places = ['--talosconfig', lab.practice.talosconfigPath, '--talosctl', lab.talosctl.path];
    const logs = ['logs', 'ryzen', '-s', 'kubelet', '--raw', '--jump', jump.destination, ...places];
    const following = spawnProgram(lab.sandbox, [...logs, '-f', '--tail', '20']);
    const ended = whenEnded(following);
    let text = '';
    following.stdout?.on('data', (piece) => {
      text += piece;
    });
    const lines = () => text.split('\n').filter(Boolean);
    for (let cuts = 0; cuts < 3; cuts++) {
      const before = lines().length;
      await vi.waitFor(() => expect(lines().length).toBeGreaterThan(before), { timeout: 90_000 });
      jump.cut();
    }
    const before = lines().length;
    await vi.waitFor(() => expect(lines().length).toBeGreaterThan(before), { timeout: 90_000 });
    following.kill('SIGTERM');
    await ended;
    const whole = await whenEnded(spawnProgram(lab.sandbox, [...logs, '--tail', '2000']));
    const known = whole.stdout.split('\n').filter(Boolean);
    const seen = lines();
    const from = known.indexOf(seen[0] ?? '');
    expect(from).toBeGreaterThanOrEqual(0);
    expect(seen).toEqual(known.slice(from, from + seen.length));
  });

  it('resume after the connection stalls without closing, which the screen says within 30 s', async () => {
    const jump = await openJumpServer();
    const lab = openLab({ scenario: { hasVaryingLoad: true } });
    jump.install(lab.sandbox);
    const args = ['--jump', jump.destination, '--talosctl', lab.talosctl.path];
    const terminal = lab.view({ args, columns: 200, rows: 40 });
    const patience = { timeoutMs: 120_000 };
    await terminal.waitFor(/kubelet log · following/, patience);
    await terminal.waitFor(/through jump.*● healthy/, patience);
    jump.freeze();
    await terminal.waitFor(/✖ jump host lost +data .* old +etcd \?\/3.*○ unknown[\s\S]*m1mac .*○ as of .* ago/, {
      timeoutMs: 30_000,
    });
    await terminal.waitFor(/through jump.*● healthy/, patience);
    await terminal.waitFor(/kubelet log · following/, patience);
    terminal.write('q');
    expect((await terminal.waitForExit(patience)).exitCode).toBe(0);
  });
});
