import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { JumpHostSettings } from '../../../source/config/settings.ts';
import { withOwnLogin } from '../../../source/jump/jump-host.ts';
import { runRemoteCommand } from '../../../source/jump/session.ts';
import { prepareSshLink } from '../../../source/program/jump/jump-transport.ts';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { openSandbox, removeSandboxes } from '../../helpers/sandbox.ts';

afterEach(async () => {
  vi.unstubAllEnvs();
  removeSandboxes();
  closeJumpServers();
});

describe.skipIf(whyNoJumpServer !== null)(`logins to a jump host ${whyNoJumpServer ?? ''}`, () => {
  async function openLink(destination: string, settings: readonly string[], stateHome?: string) {
    const jump = await openJumpServer(['PasswordAuthentication yes', ...settings]);
    const sandbox = openSandbox();
    jump.install(sandbox);
    vi.stubEnv('PATH', `${sandbox.environment.PATH}:${process.env.PATH}`);
    vi.stubEnv('XDG_STATE_HOME', stateHome ?? sandbox.temporary);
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
    const logins = [];
    for (const destination of ['jump', 'one-hop']) {
      const { jump, link } = await openLink(destination, ['Banner FOLDER/banner']);
      jump.delayFirstLogin(17);
      logins.push(link.open(true));
    }
    expect(await Promise.all(logins)).toMatchObject([{ kind: 'up' }, { kind: 'up' }]);
  });

  it('no hop is contacted if the program that refuses prompts cannot be written', async () => {
    const { jump, link } = await openLink('one-hop', [], '/dev/null');
    jump.refuseKeys();
    expect(await link.open(false)).toMatchObject({ kind: 'lost', retryInSeconds: null });
    expect(jump.countFailedLogins()).toBe(0);
  });
});
