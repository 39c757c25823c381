import { afterAll, describe, expect, it } from 'vitest';
import { computer, eventually } from '../../helpers/computer.ts';
import {
  closeJumpLabs,
  openJumpLab,
  passphrase,
  promptPattern,
  secondPromptPattern,
  typePassphrase,
} from '../../helpers/jump-lab.ts';
import { type JumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { openInShell } from '../../helpers/program.ts';
import type { Terminal } from '../../helpers/pty.ts';

afterAll(closeJumpLabs);

const ctrlC = '\x03';
const ctrlBackslash = '\x1c';

const listSshProcesses = ({ sshConfigPath }: JumpServer) =>
  computer.findProcesses((words) => words.includes(sshConfigPath));

const prompts = {
  passphrase: { pattern: promptPattern, prepare: (jump: JumpServer) => jump.protectKey(passphrase) },
  password: { pattern: /password:\s*$/, prepare: (jump: JumpServer) => jump.refuseKeys() },
  'host key': { pattern: /continue connecting/, prepare: (jump: JumpServer) => jump.forgetHostKey() },
};

async function expectEcho(terminal: Terminal): Promise<void> {
  terminal.write('typed after the prompt');
  await terminal.waitFor('typed after the prompt');
}

describe.skipIf(whyNoJumpServer !== null).concurrent('a prompt of ssh', () => {
  it.each([
    ['passphrase', 'jump', 'Ctrl+C', ctrlC, 130],
    ['password', 'jump', 'Ctrl+C', ctrlC, 130],
    ['host key', 'jump', 'Ctrl+C', ctrlC, 130],
    ['password', 'two-hops', 'Ctrl+C', ctrlC, 130],
    ['passphrase', 'by-command', 'Ctrl+C', ctrlC, 130],
    ['password', 'one-hop', 'Ctrl+\\', ctrlBackslash, 131],
  ] as const)(
    'for a %s at %s ends with %s, and leaves no ssh and a terminal that echoes',
    async (prompt, destination, _, key, exitCode) => {
      const { jump, lab } = await openJumpLab({ serverSettings: ['PasswordAuthentication yes'] });
      prompts[prompt].prepare(jump);
      const terminal = openInShell(lab.sandbox, ['--jump', destination, '--talosconfig', lab.practice.talosconfigPath]);
      await terminal.waitFor(prompts[prompt].pattern);
      terminal.write(key);
      await terminal.waitFor(`exited with ${exitCode}`);
      await eventually(() => expect(listSshProcesses(jump)).toEqual([]));
      await expectEcho(terminal);
      expect(jump.countWrongPasswords()).toBeLessThanOrEqual(1);
    },
  );

  it.each(['remote', 'forward'])(
    'ends with Ctrl+C at a later login in %s mode, and the next login works',
    async (mode) => {
      const { jump, open } = await openJumpLab();
      jump.protectKey(passphrase);
      const terminal = open('--jump-mode', mode);
      await typePassphrase(terminal);
      await terminal.waitFor(/via jump.*\n [●○] .*healthy/);
      jump.cut();
      await terminal.waitFor(/press r to/);
      terminal.write('r');
      await terminal.waitFor(secondPromptPattern);
      terminal.write(ctrlC);
      await terminal.waitFor(/press r to/);
      await eventually(() => expect(listSshProcesses(jump)).toEqual([]));
      terminal.write('r');
      await typePassphrase(terminal, /(Logging in to jump again.*){2}Enter passphrase/s);
      await terminal.waitFor(/via jump.*\n [●○] .*healthy/);
    },
  );
});
