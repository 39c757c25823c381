import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { createActionReader } from '../../../source/simulator/practice/practice-folder.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { eventually, until } from '../../helpers/computer.ts';
import { closeJumpLabs, openJumpLab, passphrase, secondPromptPattern, typePassphrase } from '../../helpers/jump-lab.ts';
import { whyNoJumpServer } from '../../helpers/jump-server.ts';
import { drive, expectNothingRuns } from '../../helpers/run-driver.ts';

afterAll(closeJumpLabs);

const intel = '192.168.1.102';
const upgrade = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'];

/** The note for colleagues does not delay a change, so it may come before or after it. */
const listChanges = (directory: string) => createActionReader(directory)().filter((action) => !('workNotes' in action));

describe.skipIf(whyNoJumpServer !== null).concurrent('a change through a jump host', () => {
  it('is stopped once the link is back, and an upgrade goes on while the link is down', async () => {
    const { jump, lab, open } = await openJumpLab();
    const run = drive(lab, open(...upgrade));
    async function startAndLoseLink(): Promise<void> {
      await run.confirm('intel');
      await eventually(() => expect(lab.mutating()).toHaveLength(1));
      jump.stop();
      await run.sees('jump host lost');
    }
    await run.begin();
    const goOn = lab.talosctl.hold('upgrade');
    await startAndLoseLink();
    await run.choose('E', 'end');
    await run.sees('the stop is sent again');
    await jump.start();
    await eventually(() => expect(lab.mutating()).toEqual([]));

    await run.sees(/W stop waiting|r (try|check)/);
    if (!run.terminal.text().includes('─ what now')) run.key('W');
    await run.sees(/r (try|check)/);
    run.key('r');
    await startAndLoseLink();
    expect(lab.mutating()).toHaveLength(1);
    goOn();
    await until(() => lab.installs()[intel]);
    await jump.start();
    await run.sees(/intel +✔ upgraded/);
    await run.sees('✔ Complete: 1 node upgraded');
    expect([lab.upgradeCalls(), lab.installs()]).toEqual([{ [intel]: 2 }, { [intel]: 1 }]);
    await expectNothingRuns(lab);
    expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
    await eventually(() => expect(jump.left()).toEqual([]));
  });

  it('is followed again after a new login with a passphrase, also after kill -9', async () => {
    const { jump, lab, open } = await openJumpLab();
    jump.protectKey(passphrase);
    const killed = drive(lab, open(...upgrade));
    await typePassphrase(killed.terminal);
    await killed.begin();
    const goOn = lab.talosctl.hold('upgrade');
    await killed.confirm('intel');
    await eventually(() => expect(lab.mutating()).toHaveLength(1));
    jump.cut();
    await killed.sees('press r to log in');
    killed.terminal.kill('SIGKILL');
    await killed.terminal.waitForExit();

    const run = drive(lab, open(...upgrade));
    await typePassphrase(run.terminal);
    await run.sees('while you were away:');
    jump.cut();
    await run.sees(/press r to/);
    expect(lab.mutating()).toHaveLength(1);
    goOn();
    run.key('r');
    await typePassphrase(run.terminal, secondPromptPattern);
    await run.sees(/intel +✔ upgraded/);
    expect(lab.upgradeCalls()).toEqual({ [intel]: 1 });
    expect(run.terminal.raw()).not.toContain(passphrase);
    await expectNothingRuns(lab);
    expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
    await eventually(() => expect(jump.left()).toEqual([]));
  });

  it.each([
    ['without a passphrase', false],
    ['with a passphrase', true],
  ])('uncordons the node after its reboot if the terminal hangs up, for a key %s', async (_, hasPassphrase) => {
    const { jump, lab, open } = await openJumpLab({ talosctl: '1.13.9' });
    if (hasPassphrase) jump.protectKey(passphrase);
    const run = drive(lab, open(...upgrade));
    if (hasPassphrase) await typePassphrase(run.terminal);
    await run.begin();
    const goOn = lab.talosctl.hold('reboot');
    await run.confirm('intel');
    await until(() => lab.talosctl.calls().some((call) => /(^| )reboot /.test(call)));
    run.terminal.hangUp();
    // A shell passes the signal on to the whole job, which includes ssh.
    process.kill(-run.terminal.pid, 'SIGHUP');
    goOn();
    expect(await run.terminal.waitForExit()).toEqual({ exitCode: 129, signal: 0 });
    expect(listChanges(lab.practice.directory).slice(-2)).toMatchObject([
      { node: intel, reboot: 'well' },
      { node: intel, clear: 'cordoned' },
    ]);
    await expectNothingRuns(lab);
    await eventually(() => expect(jump.left()).toEqual([]));
  });

  it.each([
    ['remote', 'jump'],
    ['forward', 'jump'],
    ['remote', 'one-hop'],
  ])('uncordons the node after Ctrl+C, in %s mode through %s with a passphrase', async (mode, destination) => {
    const { jump, lab } = await openJumpLab({ talosctl: '1.13.9' });
    jump.protectKey(passphrase);
    const run = drive(lab, lab.open([...upgrade, '--jump', destination, '--jump-mode', mode]));
    await typePassphrase(run.terminal);
    if (destination === 'one-hop') await typePassphrase(run.terminal, /Enter passphrase.*Enter passphrase/s);
    await run.begin();
    const goOn = lab.talosctl.hold('reboot');
    await run.confirm('intel');
    await until(() => lab.talosctl.calls().some((call) => /(^| )reboot /.test(call)));
    // Outside raw mode, as with --plain, the terminal sends this to the whole job.
    process.kill(-run.terminal.pid, 'SIGINT');
    await run.terminal.waitFor('Press Ctrl+C to leave now.');
    goOn();
    expect(await run.terminal.waitForExit()).toEqual({ exitCode: 130, signal: 0 });
    expect(listChanges(lab.practice.directory).slice(-2)).toMatchObject([
      { node: intel, reboot: 'well' },
      { node: intel, clear: 'cordoned' },
    ]);
    await expectNothingRuns(lab);
    await eventually(() => expect(jump.isUsed()).toBe(false));
  });

  it('goes back to the version from before an upgrade', async () => {
    const { lab, open } = await openJumpLab();
    for (const [to, end] of [
      ['v1.13.3', 'upgraded'],
      ['v1.13.1', 'downgraded'],
    ] as const) {
      const run = drive(lab, open('upgrade', '--to', to, '--nodes', 'intel'));
      await run.begin();
      await run.confirm('intel');
      await run.sees(`✔ Complete: 1 node ${end}`);
      await run.sees('read the report');
      await run.quit();
    }
    expect(lab.installs()).toEqual({ [intel]: 1 });
  });

  it('applies a configuration, and leaves no copy there', async () => {
    const { jump, lab, open } = await openJumpLab();
    const folder = join(lab.practice.directory, 'configuration');
    const terminal = open('apply', 'm1mac', '--folder', folder);
    const apply = /Type m1mac to apply its new configuration/;
    const keep = /Type m1mac to keep its new configuration/;
    await answerPlainly(terminal, /Type "start"/, 'start', apply);
    await answerPlainly(terminal, apply, 'm1mac', keep);
    await answerPlainly(terminal, keep, 'm1mac', /the run is complete/);
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    expect(await lab.run('drift', 'm1mac', '--folder', folder)).toMatchObject({ exitCode: 0 });
    await eventually(() => expect(jump.left()).toEqual([]));
  });
});
