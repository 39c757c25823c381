import { afterAll, describe, expect, it } from 'vitest';
import { until } from '../../helpers/computer.ts';
import { closeJumpLabs, openJumpLab, passphrase, secondPromptPattern, typePassphrase } from '../../helpers/jump-lab.ts';
import { whyNoJumpServer } from '../../helpers/jump-server.ts';
import { spawnProgram, whenEnded } from '../../helpers/program.ts';

afterAll(closeJumpLabs);

describe.skipIf(whyNoJumpServer !== null).concurrent('logs -f through a jump host', () => {
  it('loses and repeats no line when the link drops, and asks again for a passphrase', async () => {
    const { jump, lab, open, run } = await openJumpLab({ scenario: { hasVaryingLoad: true } });
    const places = ['--talosconfig', lab.practice.talosconfigPath, '--talosctl', lab.talosctl.path];
    const logs = ['logs', 'ryzen', '-s', 'kubelet', '--raw'];
    const following = spawnProgram(lab.sandbox, [...logs, '-f', '--tail', '20', '--jump', jump.destination, ...places]);
    const ended = whenEnded(following);
    let text = '';
    following.stdout?.on('data', (piece) => {
      text += piece;
    });
    const lines = () => text.split('\n').filter(Boolean);
    for (let cuts = 0; cuts <= 2; cuts++) {
      const before = lines().length;
      if (cuts > 0) jump.cut();
      await until(() => lines().length > before);
    }
    following.kill('SIGTERM');
    await ended;
    const known = (await run(...logs, '--tail', '2000')).stdout.split('\n');
    const from = known.indexOf(lines()[0] ?? '');
    expect(from).toBeGreaterThanOrEqual(0);
    expect(lines()).toEqual(known.slice(from, from + lines().length));

    jump.protectKey(passphrase);
    const terminal = open('logs', 'ryzen', '-s', 'kubelet', '-f', '--tail', '1');
    await typePassphrase(terminal);
    await terminal.waitFor(/\d\d:\d\d:\d\d/);
    jump.cut();
    await typePassphrase(terminal, secondPromptPattern);
    await terminal.waitFor(/reconnected to the jump host/);
  });
});
