import { setTimeout as wait } from 'node:timers/promises';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { drive, expectNoDoubleUpgrade, expectNothingRuns } from '../../helpers/run-driver.ts';
import { closeRunPractices, openRunPractice } from '../../helpers/run-practice.ts';

afterEach(async () => {
  await closeRunPractices();
  closeJumpServers();
});

describe.skipIf(whyNoJumpServer !== null)(`an upgrade through a jump host ${whyNoJumpServer ?? ''}`, () => {
  it('continues while the connection is down, and is reattached afterwards', async () => {
    const jump = await openJumpServer();
    const lab = await openRunPractice({ pace: 0.2 });
    jump.install(lab.sandbox);
    const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel', '--jump', jump.destination];
    const run = drive(lab, lab.open(args));
    const { sees } = run;
    await run.begin();
    const goOn = lab.talosctl.hold('upgrade');
    await run.confirm('intel');
    await vi.waitFor(() => expect(lab.mutating()).toHaveLength(1), { timeout: 60_000 });
    jump.stop();
    await sees('jump host lost');
    expect(lab.mutating()).toHaveLength(1);
    goOn();
    await jump.start();
    // And again, whatever is under way just then.
    for (let cuts = 0; cuts < 3; cuts++) {
      await sees(/through jump/);
      await wait(Math.random() * 3000);
      jump.cut();
      await sees(/jump host lost|… jump host/);
    }
    await sees(/✔ intel .*verified: version, boot id/);
    await sees('✔ complete: 1 node upgraded');
    expect(lab.upgradeCalls()).toEqual({ '192.168.1.102': 1 });
    expectNoDoubleUpgrade(lab);
    await expectNothingRuns(lab);
    expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
    await vi.waitFor(() => expect(jump.left()).toEqual([]), { timeout: 60_000 });
  });

  it('delivers a stop that was chosen while the connection was down', async () => {
    const jump = await openJumpServer();
    const lab = await openRunPractice({ pace: 0.2 });
    jump.install(lab.sandbox);
    const run = drive(lab, lab.open(['upgrade', '--to', 'v1.13.3', '--nodes', 'intel', '--jump', jump.destination]));
    await run.begin();
    lab.talosctl.hold('upgrade');
    await run.confirm('intel');
    await vi.waitFor(() => expect(lab.mutating()).toHaveLength(1), { timeout: 60_000 });
    jump.stop();
    await run.sees('jump host lost');
    await run.choose('E', 'end');
    await run.sees('the stop is sent again');
    await jump.start();
    await vi.waitFor(() => expect(lab.mutating()).toEqual([]), { timeout: 60_000 });
    await run.quit();
    await vi.waitFor(() => expect(jump.left()).toEqual([]), { timeout: 60_000 });
  });

  it('survives a lost link and kill -9, and is reattached although the SSH key needs a passphrase', async () => {
    const jump = await openJumpServer();
    const lab = await openRunPractice({ pace: 0.2 });
    jump.install(lab.sandbox);
    jump.protectKey('open sesame');
    const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel', '--jump', jump.destination];
    const open = async () => {
      const terminal = lab.open(args);
      await terminal.waitFor(/Enter passphrase for key/);
      terminal.write('open sesame\r');
      return drive(lab, terminal);
    };
    const left = await open();
    await left.begin();
    const goOn = lab.talosctl.hold('upgrade');
    await left.confirm('intel');
    await vi.waitFor(() => expect(lab.mutating()).toHaveLength(1), { timeout: 60_000 });
    jump.cut();
    await left.sees('needs a new login');
    left.terminal.kill('SIGKILL');
    await left.terminal.waitForExit();
    expect(lab.mutating()).toHaveLength(1);
    goOn();
    const run = await open();
    await run.sees(/✔ intel .*verified: version, boot id/);
    expect(lab.upgradeCalls()).toEqual({ '192.168.1.102': 1 });
    await expectNothingRuns(lab);
    expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
    await vi.waitFor(() => expect(jump.left()).toEqual([]), { timeout: 60_000 });
  });
});
