import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { eventually, isRunning, until } from '../../helpers/computer.ts';
import {
  closeJumpLabs,
  openJumpLab,
  passphrase,
  promptPattern,
  secondPromptPattern,
  typePassphrase,
} from '../../helpers/jump-lab.ts';
import { whyNoJumpServer } from '../../helpers/jump-server.ts';

afterAll(closeJumpLabs);

describe.skipIf(whyNoJumpServer !== null).concurrent('the live view through a jump host', () => {
  it.each([
    ['y', true],
    ['n', false],
  ])('asks once before it copies the talosconfig, and keeps to the answer %s', async (answer, isCopied) => {
    const { lab, open, run } = await openJumpLab({ isNew: true });
    const terminal = open();
    await answerPlainly(
      terminal,
      /Copy the context to \S+ now and in future\?\s+Type y or n\./,
      'maybe',
      /maybe\s+Type y or n\./,
    );
    expect(lab.talosctl.calls()).toEqual([]);
    terminal.write(`${answer}\r`);
    await terminal.waitFor(/via jump/);
    await until(() => lab.talosctl.calls().length > 0);
    terminal.write('q');
    expect((await terminal.waitForExit()).exitCode).toBe(0);
    await run('etcd', 'members');
    const calls = lab.talosctl.calls().filter((call) => call.includes('--talosconfig'));
    expect(new Set(calls.map((call) => /--talosconfig \/tmp\/talos-tui-\w{16}\//.test(call)))).toEqual(
      new Set([isCopied]),
    );
  });

  it('copies nothing for a yes that was typed before the question', async () => {
    const { jump, lab } = await openJumpLab({ isNew: true });
    const terminal = lab.open(['etcd', 'members', '--jump', jump.destination]);
    terminal.write('y\r');
    await terminal.waitFor('Dropped "y": it came before the question.');
    terminal.write('\u0003');
    await terminal.waitForExit();
    expect(lab.talosctl.calls()).toEqual([]);
  });

  it('leaves nothing on either machine after kill -9, and outlasts a link that breaks or stalls', async () => {
    const { jump, lab } = await openJumpLab();
    async function open() {
      const opened = lab.open(['--jump', jump.destination], { columns: 200 });
      await opened.waitFor(/via jump.*nodes 3\/3.*\n [●○] .*healthy/);
      expect(jump.left()).toHaveLength(1);
      return opened;
    }
    const killed = await open();
    await until(() => lab.talosctl.calls().some((call) => call.startsWith('events ')));
    killed.kill('SIGKILL');
    await eventually(() => {
      expect(lab.talosctl.pids().filter(isRunning)).toEqual([]);
      expect([jump.isUsed(), jump.left(), readdirSync(lab.sandbox.temporary)]).toEqual([false, [], []]);
    });

    const terminal = await open();
    jump.stop();
    await terminal.waitFor(/nodes \?\/3.*\n ✖ jump host lost/);
    await terminal.waitFor(/retrying in \d+ s[\s\S]*error .*jump host jump[\s\S]*its SSH server is running/);
    expect(terminal.text()).toMatch(/m1mac .*○ was healthy/);
    lab.fault('cordoned:intel');
    await jump.start();
    await terminal.waitFor(/via jump.*\n [●○] .*healthy[\s\S]*intel .*cordoned/);
    await terminal.waitFor(/kubelet log · following/);

    jump.freeze();
    const lostPattern = /etcd \?\/3 *\n ✖ jump host lost, data .* old[\s\S]*m1mac .*○ was healthy/;
    // The manual promises this time.
    await terminal.waitFor(lostPattern, { timeoutMs: 30_000 });
    await jump.start();
    await terminal.waitFor(/via jump.*\n [●○] .*healthy/);
    await terminal.waitFor(/kubelet log · following/);
    terminal.write('q');
    expect(await terminal.waitForExit()).toEqual({ exitCode: 0, signal: 0 });
    // The server notices the dead connection.
    jump.stop();
    await eventually(() => expect(jump.left()).toEqual([]));
  });

  it('says so if ssh is missing', async () => {
    const { lab, open } = await openJumpLab();
    rmSync(`${lab.sandbox.environment.PATH}/ssh`);
    await open().waitFor(/ssh cannot be started on this machine/);
  });

  it('lends the terminal to ssh for a passphrase: at the start, for another context and after a lost link', async () => {
    const { jump, lab } = await openJumpLab({ config: { jumpHosts: { homelab: { destination: 'jump' } } } });
    jump.protectKey(passphrase);
    const { talosconfigPath } = lab.practice;
    writeFileSync(
      talosconfigPath,
      `${readFileSync(talosconfigPath, 'utf8')}  near:\n    endpoints:\n      - 10.0.0.1\n`,
    );
    const cancelled = lab.open([]);
    await cancelled.waitFor(promptPattern);
    cancelled.write('\x03');
    await cancelled.waitForExit();
    expect(readdirSync(lab.sandbox.temporary)).toEqual([]);

    const pager = '#!/bin/sh\ntrap "echo interrupted" INT\necho paging\nuntil read line; do :; done\n';
    const terminal = lab.open([], { environment: { PAGER: lab.sandbox.put('bin/pager', pager, 0o755) } });
    async function press(keys: string, shown: RegExp): Promise<void> {
      terminal.write(keys);
      await terminal.waitFor(shown);
    }
    await typePassphrase(terminal);
    await terminal.waitFor(/homelab .*via jump.*nodes 3\/3.*\n [●○] .*healthy/);
    await press('C', /▸ \* homelab/);
    await press('j', /▸ +near/);
    await press('\r', /near .*nodes .\/1/);
    expect(terminal.text()).not.toContain('via jump');
    await eventually(() => expect(jump.left()).toEqual([]));
    await press('C', /▸ \* near/);
    await press('k', /▸ +homelab/);
    terminal.write('\r');
    await typePassphrase(terminal, /Enter passphrase.*Enter passphrase/s);
    await terminal.waitFor(/via jump.*\n [●○] .*healthy[\s\S]*kubelet log · following/);

    // Ctrl+C ends neither the connection in a pager, nor the screen at the prompt.
    await press('l', /p pager/);
    await press('p', /paging/);
    await press('\x03', /interrupted/);
    await press('\r', /via jump/);
    expect(jump.isUsed()).toBe(true);
    jump.cut();
    await terminal.waitFor(/press r to/);
    await press('r', secondPromptPattern);
    await press('\x03', /press r to/);
    expect(terminal.raw()).not.toContain(passphrase);
  });
});
