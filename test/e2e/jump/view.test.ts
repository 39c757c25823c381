import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { closeJumpServers, openJumpServer, whyNoJumpServer } from '../../helpers/jump-server.ts';
import { isRunning, runProgram } from '../../helpers/program.ts';
import { closeRunPractices, openRunPractice } from '../../helpers/run-practice.ts';

/** Every reading is a session of ssh more, on two cores. */
const patience = { timeoutMs: 120_000 };

afterEach(async () => {
  await closeRunPractices();
  closeJumpServers();
});

async function openLab(config = {}) {
  const jump = await openJumpServer();
  const lab = await openRunPractice({ config });
  jump.install(lab.sandbox);
  const open = (...args: readonly string[]) => lab.open(['--jump', jump.destination, ...args]);
  const run = (...args: readonly string[]) => lab.run(...args, '--jump', jump.destination);
  return { jump, lab, open, run };
}

describe.skipIf(whyNoJumpServer !== null)(`the cluster view through a jump host ${whyNoJumpServer ?? ''}`, () => {
  it('stays visible while disconnected, reconnects, and cleans up on exit', async () => {
    const { jump, lab, open } = await openLab();
    const terminal = open();
    await terminal.waitFor(/3 nodes .*through jump.*● healthy/, patience);
    expect(jump.left()).toHaveLength(1);
    jump.stop();
    await terminal.waitFor(/✖ jump host lost .*○ unknown/, patience);
    await terminal.waitFor(/✖ .*jump host jump.*: retrying in \d+ s/, patience);
    expect(terminal.text()).toMatch(/m1mac .*○ as of .* ago/);
    lab.fault('service-failed:intel');
    await jump.start();
    await terminal.waitFor(/intel .* ▲ kubelet failed/, patience);
    expect(terminal.text()).toMatch(/through jump/);
    terminal.write('q');
    expect(await terminal.waitForExit(patience)).toEqual({ exitCode: 0, signal: 0 });
    await vi.waitFor(() => expect(jump.left()).toEqual([]), { timeout: 60_000 });
  });

  it('leaves no processes or files on either machine after kill -9', async () => {
    const { jump, lab, open } = await openLab();
    const terminal = open();
    await terminal.waitFor(/3 nodes .*through jump.*● healthy/, patience);
    const isListening = (): boolean => lab.talosctl.calls().some((call) => call.startsWith('events '));
    await vi.waitFor(() => expect(isListening()).toBe(true), { timeout: 60_000 });
    terminal.kill('SIGKILL');
    await terminal.waitForExit(patience);
    await vi.waitFor(
      () => {
        expect(lab.talosctl.pids().filter(isRunning)).toEqual([]);
        expect(jump.isUsed()).toBe(false);
        expect(jump.left()).toEqual([]);
        expect(readdirSync(lab.sandbox.temporary)).toEqual([]);
      },
      { timeout: 60_000 },
    );
  });

  it('supports switching contexts, and hands the terminal to ssh for the passphrase', async () => {
    const jump = await openJumpServer();
    const { destination } = jump;
    const lab = await openRunPractice({ config: { jumpHosts: { homelab: { destination } } } });
    jump.install(lab.sandbox);
    jump.protectKey('open sesame');
    const { talosconfigPath } = lab.practice;
    const before = readFileSync(talosconfigPath, 'utf8');
    writeFileSync(talosconfigPath, `${before}  near:\n    endpoints:\n      - 10.0.0.1\n`);
    const terminal = lab.open(['--context', 'near']);
    await terminal.waitFor(/near · 1 node/, patience);
    terminal.write('C');
    await terminal.waitFor(/▸ \* near/, patience);
    terminal.write('k');
    await terminal.waitFor(/▸ +homelab/, patience);
    terminal.write('\r');
    await terminal.waitFor(/Enter passphrase for key/, patience);
    terminal.write('open sesame\r');
    await terminal.waitFor(/homelab .*3 nodes .*through jump.*● healthy/, patience);
    terminal.write('C');
    await terminal.waitFor(/▸ \* homelab/, patience);
    terminal.write('j');
    await terminal.waitFor(/▸ +near/, patience);
    terminal.write('\r');
    await terminal.waitFor(/near · 1 node/, patience);
    expect(terminal.text()).not.toContain('through jump');
    await vi.waitFor(() => expect(jump.left()).toEqual([]), { timeout: 60_000 });
    terminal.write('q');
    await terminal.waitForExit(patience);
    expect(terminal.raw()).not.toContain('open sesame');
  });

  it('starts after the passphrase is entered, and cleans up if the prompt is cancelled', async () => {
    const { jump, lab, open } = await openLab();
    jump.protectKey('open sesame');
    const left = open();
    await left.waitFor(/Enter passphrase for key/, patience);
    left.write('\x03');
    await left.waitForExit(patience);
    expect(readdirSync(lab.sandbox.temporary)).toEqual([]);
    const terminal = open();
    await terminal.waitFor(/Enter passphrase for key/, patience);
    terminal.write('open sesame\r');
    await terminal.waitFor(/3 nodes .*through jump/, patience);
    expect(terminal.raw()).not.toContain('open sesame');
    terminal.write('q');
    expect((await terminal.waitForExit(patience)).exitCode).toBe(0);
  });

  it('explains a missing talosctl or a changed host key, with a remedy', async () => {
    const { jump, lab, run } = await openLab();
    const places = ['--talosconfig', lab.practice.talosconfigPath, '--talosctl', '~/no-such-talosctl'];
    const missing = await runProgram(lab.sandbox, ['--once', '--jump', jump.destination, ...places]);
    expect(missing.stdout).toContain('talosctl cannot be started on the jump host');
    jump.replaceHostKey();
    jump.stop();
    await jump.start();
    const changed = await run('--once');
    expect(changed.exitCode).toBe(2);
    expect(changed.stderr).toContain('the jump host jump has a different host key than before');
    expect(changed.stderr).toContain('ssh-keygen -R');
  });

  it('fails in remote mode if the account has no shell', async () => {
    const { jump, run } = await openLab();
    jump.force('echo This account is not available; exit 1');
    jump.stop();
    await jump.start();
    const { stderr, exitCode } = await run('--once', '--jump-mode', 'remote');
    expect(exitCode).toBe(2);
    expect(stderr).toContain('runs no commands: This account is not available');
  });

  it('reports a refused login and a refused connection', async () => {
    const { jump, run } = await openLab();
    jump.refuseKeys();
    const refused = await run('--once');
    expect(refused.exitCode).toBe(2);
    expect(refused.stderr).toContain('the jump host jump refuses the login');
    jump.stop();
    const away = await run('--once');
    expect(away.exitCode).toBe(2);
    expect(away.stderr).toContain('the jump host jump refuses the connection');
  });
});

describe.skipIf(whyNoJumpServer !== null)(
  `names with shell metacharacters through a jump host ${whyNoJumpServer ?? ''}`,
  () => {
    it('are passed verbatim and never executed', async () => {
      const { jump, lab } = await openLab();
      const name = `it's "$HOME"; touch ${lab.sandbox.temporary}/started & \`id\` \\ é`;
      const talosconfig = lab.sandbox.put(
        'home/hostile config',
        readFileSync(lab.practice.talosconfigPath, 'utf8').replaceAll('homelab', JSON.stringify(name)),
      );
      const places = ['--talosconfig', talosconfig, '--talosctl', lab.talosctl.path];
      const { stdout } = await runProgram(lab.sandbox, ['--once', '--jump', jump.destination, ...places]);
      expect(stdout).toContain('3 nodes');
      expect(lab.talosctl.calls().every((call) => call.includes(`--context ${name}`))).toBe(true);
      expect(existsSync(`${lab.sandbox.temporary}/started`)).toBe(false);
    });
  },
);

describe.skipIf(whyNoJumpServer !== null)(`a talosconfig on the jump host ${whyNoJumpServer ?? ''}`, () => {
  it('is used in place, with an error if it is missing', async () => {
    const { jump, lab } = await openLab();
    const jumpHost = {
      destination: 'jump',
      talosctlPath: lab.talosctl.path,
      talosconfig: lab.practice.talosconfigPath,
    };
    lab.sandbox.configure({ jumpHosts: { homelab: jumpHost }, context: 'homelab' });
    const { stdout, exitCode } = await runProgram(lab.sandbox, ['--once']);
    expect(stdout).toMatch(/through jump.*● healthy/);
    expect(exitCode).toBe(0);
    const calls = lab.talosctl.calls();
    expect(calls.every((call) => call.includes(`--talosconfig ${jumpHost.talosconfig}`))).toBe(true);
    expect(jump.left()).toEqual([]);
    lab.sandbox.configure({ jumpHost: { ...jumpHost, talosconfig: 'no/such/file' } });
    const missing = await runProgram(lab.sandbox, ['--once']);
    expect(missing.exitCode).toBe(64);
    expect(missing.stderr).toContain('could not be read on the jump host');
    expect(missing.stderr).toContain('No such file');
  });
});

describe.skipIf(whyNoJumpServer !== null)(`commands through a jump host ${whyNoJumpServer ?? ''}`, () => {
  it('download snapshots and kubeconfigs intact, even if the remote shell prints a greeting', async () => {
    const { jump, lab, run } = await openLab();
    jump.greet();
    jump.stop();
    await jump.start();
    const snapshot = `${lab.sandbox.temporary}/a snapshot's.db`;
    const taken = await run('etcd', 'snapshot', snapshot);
    expect(taken.stdout).toContain('Verified: ');
    const printed = await run('kubeconfig', '--print');
    expect(printed.stderr + printed.stdout).toContain('kind: Config');
  });
});
