import { userInfo } from 'node:os';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { JumpHostSettings } from '../../../source/config/settings.ts';
import { withOwnLogin } from '../../../source/jump/jump-host.ts';
import { runRemoteCommand } from '../../../source/jump/session.ts';
import { prepareSshLink } from '../../../source/program/jump/jump-transport.ts';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { drive } from '../../helpers/run-driver.ts';
import { closeRunPractices, openRunPractice } from '../../helpers/run-practice.ts';

afterEach(async () => {
  vi.unstubAllEnvs();
  await closeRunPractices();
  closeJumpServers();
});

const prompt = /Enter passphrase for key[^\n]*\s*$/;

async function openLab(settings: readonly string[] = []) {
  const jump = await openJumpServer(settings);
  const lab = await openRunPractice({ pace: 0.2 });
  jump.install(lab.sandbox);
  return { jump, lab };
}

async function openWithPassphrase(...args: readonly string[]) {
  const { jump, lab } = await openLab();
  jump.protectKey('open sesame');
  const PAGER = lab.sandbox.put(
    'bin/pager',
    '#!/bin/sh\ntrap "echo interrupted" INT\necho paging\nuntil read line; do :; done\n',
    0o755,
  );
  const terminal = lab.open([...args, '--jump', jump.destination], { environment: { PAGER } });
  async function answer(asked = prompt) {
    await terminal.waitFor(asked);
    terminal.write('open sesame\r');
  }
  await answer();
  return { jump, lab, terminal, answer };
}

const secondPrompt = /Logging in to jump again.*\s+Enter passphrase/;

describe.skipIf(whyNoJumpServer !== null)(`logins to a jump host ${whyNoJumpServer ?? ''}`, () => {
  async function openLink(destination: string, settings: readonly string[], stateHome?: string) {
    const { jump, lab } = await openLab(['PasswordAuthentication yes', ...settings]);
    vi.stubEnv('PATH', `${lab.sandbox.environment.PATH}:${process.env.PATH}`);
    vi.stubEnv('XDG_STATE_HOME', stateHome ?? lab.sandbox.temporary);
    const link = prepareSshLink({ destination, port: null, mode: 'forward' } as JumpHostSettings);
    onTestFinished(link.close);
    return { jump, link };
  }

  it.each([
    ['one-hop', []],
    ['two-hops', []],
    ['by-command', []],
    ['one-hop', ['MaxSessions 0']],
  ])('through %s %j, a key works unattended, and no password is ever sent', async (destination, settings) => {
    const { jump, link } = await openLink(destination, settings);
    expect(await link.open(false)).toMatchObject({ kind: 'up' });
    jump.refuseKeys();
    jump.cut();
    await expect.poll(link.getState).toMatchObject({ kind: 'lost', retryInSeconds: null });
    expect(await runRemoteCommand(withOwnLogin(link.sshTarget), 'true')).toMatchObject({ exitCode: 255 });
    expect(jump.countWrongPasswords()).toBe(0);
  });

  it('a login may take longer than any timeout, at the host or at a hop', async () => {
    // The server waits for this command, as it does for a push approval. Only the first login of each server is slow.
    const approve = 'AuthorizedKeysCommand /bin/sh -c "mkdir $0.slow && sleep 17; cat $0" FOLDER/authorized';
    const slow = ['AuthorizedKeysFile none', approve, `AuthorizedKeysCommandUser ${userInfo().username}`];
    const logins = [];
    for (const destination of ['jump', 'one-hop']) logins.push((await openLink(destination, slow)).link.open(true));
    expect(await Promise.all(logins)).toMatchObject([{ kind: 'up' }, { kind: 'up' }]);
  });

  it('no hop is contacted if the program that refuses prompts cannot be written', async () => {
    const { jump, link } = await openLink('one-hop', [], '/dev/null');
    jump.refuseKeys();
    expect(await link.open(false)).toMatchObject({ kind: 'lost', retryInSeconds: null });
    expect(jump.countFailedLogins()).toBe(0);
  });

  it('r logs in again on the run page, and the run goes on', async () => {
    const { jump, lab, terminal, answer } = await openWithPassphrase('upgrade', '--to', 'v1.13.3', '--nodes', 'intel');
    const run = drive(lab, terminal);
    await run.begin();
    await run.confirm('intel');
    await expect.poll(lab.mutating).toHaveLength(1);
    jump.cut();
    await run.sees(/press r to/);
    terminal.write('r');
    await answer(secondPrompt);
    await run.sees(/✔ intel .*verified/);
    expect(lab.upgradeCalls()).toEqual({ '192.168.1.102': 1 });
    expect(terminal.raw()).not.toContain('open sesame');
  });

  it('Ctrl+C ends neither the connection in a pager, nor the screen at the prompt', async () => {
    const { jump, terminal } = await openWithPassphrase();
    await terminal.waitFor(/kubelet log · following/);
    terminal.write('l');
    await terminal.waitFor(/p pager/);
    terminal.write('p');
    await terminal.waitFor(/paging/);
    terminal.write('\x03');
    await terminal.waitFor(/interrupted/);
    terminal.write('\r');
    await terminal.waitFor(/through jump/);
    expect(jump.isUsed()).toBe(true);
    jump.cut();
    await terminal.waitFor(/press r to/);
    terminal.write('r');
    await terminal.waitFor(secondPrompt);
    terminal.write('\x03');
    await terminal.waitFor(/press r to/);
  });

  it('logs -f asks again by itself', async () => {
    const { jump, terminal, answer } = await openWithPassphrase('logs', 'ryzen', '-s', 'kubelet', '-f', '--tail', '1');
    await terminal.waitFor(/\d\d:\d\d:\d\d/);
    jump.cut();
    await answer(secondPrompt);
    await terminal.waitFor(/reconnected to the jump host/);
  });
});
