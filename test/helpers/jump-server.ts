import { execFileSync, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Sandbox } from './sandbox.ts';

/** A jump host on this machine: an OpenSSH server of the test's own, on a loopback port, with keys of its own. */
export interface JumpServer {
  /**
   * The server waits, as it does for a push approval, because its `Banner FOLDER/banner` is a pipe. It would refuse an
   * AuthorizedKeysCommand in a user namespace, where no program belongs to root.
   */
  delayFirstLogin(seconds: number): void;
  /** What ssh connects to. */
  readonly destination: string;
  /** Every ssh that connects to it has this path among its arguments. */
  readonly sshConfigPath: string;
  /** Puts an `ssh` into the sandbox's PATH that knows the server, and no other: the machine's own settings do not matter. */
  install(sandbox: Sandbox): void;
  /** What talos-tui has in /tmp there, which is this machine's; other tests have theirs. */
  left(): readonly string[];
  /** Whether anybody is connected. */
  isUsed(): boolean;
  countFailedLogins(): number;
  /** Also counts empty ones, which the server logs as "none" the first time. */
  countWrongPasswords(): number;
  /** Ends all connections, as a network does that has gone; new ones are refused until `start`. */
  stop(): void;
  /** Ends all connections; new ones are taken. */
  cut(): void;
  start(): Promise<void>;
  /** Its connections stay open, but nothing goes through them any more; new ones are refused until `start`. */
  freeze(): void;
  /** The server shows another host key from now on. */
  replaceHostKey(): void;
  /** The user's ssh no longer knows the server's key. */
  forgetHostKey(): void;
  /** The user's key wants a passphrase from now on. */
  protectKey(passphrase: string): void;
  /** From the next `start` on, the shell there has words for whoever logs in, on both outputs. */
  greet(): void;
  /** From the next `start` on, this is run there, whatever is asked for. */
  force(command: string): void;
  /** From the next `start` on, it forwards connections, and does nothing else. */
  onlyForward(): void;
  /** The server takes nobody's key any more. */
  refuseKeys(): void;
  close(): void;
}

const server = '/usr/sbin/sshd';

/** Why no jump host can be had here; null when it can. */
export const whyNoJumpServer = existsSync(server) ? null : 'no OpenSSH server is installed (.ci/run installs it)';
if (whyNoJumpServer !== null && process.env.CI === 'true') throw new Error(`CI skips no tests, but ${whyNoJumpServer}`);

/** Below those that the system gives to whoever connects: a server that is started again gets its port back. */
const freePort = (): Promise<number> =>
  new Promise((resolve) => {
    const port = randomInt(20_000, 30_000);
    const probe = createServer()
      .on('error', () => resolve(freePort()))
      .listen(port, '127.0.0.1', () => probe.close(() => resolve(port)));
  });

const makeKey = (file: string): void => {
  rmSync(file, { force: true });
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file]);
};

const answers = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const socket = spawn('/usr/bin/ssh-keyscan', ['-t', 'ed25519', '-T', '2', '-p', String(port), '127.0.0.1'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    let reported = '';
    socket.stdout.setEncoding('utf8').on('data', (piece: string) => {
      reported += piece;
    });
    socket.on('close', () => resolve(reported !== ''));
  });

const open: JumpServer[] = [];

/** @param ownSettings - lines for sshd_config, in which FOLDER is the server's own */
export async function openJumpServer(ownSettings: readonly string[] = []): Promise<JumpServer> {
  const folder = mkdtempSync(join(tmpdir(), 'talos-tui-sshd-'));
  const at = (name: string): string => join(folder, name);
  const port = await freePort();
  makeKey(at('host'));
  makeKey(at('user'));
  // The server wants its own folder when it runs as root.
  if (process.getuid?.() === 0) mkdirSync('/run/sshd', { recursive: true });
  writeFileSync(at('authorized'), readFileSync(at('user.pub')));
  const settings = {
    Port: port,
    ListenAddress: '127.0.0.1',
    HostKey: at('host'),
    AuthorizedKeysFile: at('authorized'),
    PidFile: 'none',
    UsePAM: 'no',
    StrictModes: 'no',
    PermitRootLogin: 'yes',
    PasswordAuthentication: 'no',
    KbdInteractiveAuthentication: 'no',
    // The default key exchange and the user's own shell profile would take most of a login's time.
    KexAlgorithms: 'curve25519-sha256',
    SetEnv: `HOME=${folder}`,
  };
  const lines = Object.entries(settings).map(([key, value]) => `${key} ${value}`);
  writeFileSync(at('sshd_config'), `${[...ownSettings, ...lines].join('\n').replaceAll('FOLDER', folder)}\n`);
  const [type, key] = readFileSync(at('host.pub'), 'utf8').split(' ');
  writeFileSync(at('known'), `[127.0.0.1]:${port} ${type} ${key}\n`);
  const client = {
    HostName: '127.0.0.1',
    Port: port,
    IdentityFile: at('user'),
    IdentitiesOnly: 'yes',
    UserKnownHostsFile: at('known'),
    GlobalKnownHostsFile: '/dev/null',
    // A Host that was written for tunnels has these, and talos-tui must undo them.
    SessionType: 'none',
    StdinNull: 'yes',
    ForkAfterAuthentication: 'yes',
  };
  const options = Object.entries(client).map(([name, value]) => `  ${name} ${value}`);
  // These lead to the same server through itself.
  const hops = [
    'Host one-hop\n  ProxyJump hop',
    'Host two-hops\n  ProxyJump hop,hop2',
    `Host by-command\n  ProxyCommand /usr/bin/ssh -F ${at('ssh_config')} -W %h:%p hop 2>/dev/null`,
    'Host hop hop2\n  StdinNull no\n  ForkAfterAuthentication no',
  ];
  writeFileSync(
    at('ssh_config'),
    `${[...hops, 'Host jump hop hop2 one-hop two-hops by-command', ...options].join('\n')}\n`,
  );

  let child: ReturnType<typeof spawn> | null = null;
  const frozen: number[] = [];
  /** The processes of its connections, which lead no group of their own. */
  const connections = (): readonly number[] => {
    if (child?.pid === undefined) return [];
    const tell = (pid: number): readonly number[] => {
      try {
        const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
        return children.split(' ').filter(Boolean).map(Number);
      } catch {
        // It has just ended.
        return [];
      }
    };
    const first = tell(child.pid);
    return [...first, ...first.flatMap(tell).filter(isServer)];
  };
  const isServer = (pid: number): boolean => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('sshd');
    } catch {
      return false;
    }
  };
  const kill = (pids: readonly number[], signal: NodeJS.Signals = 'SIGKILL'): void => {
    for (const pid of pids) {
      try {
        process.kill(pid, signal);
      } catch {
        // It has ended since.
      }
    }
  };

  const own: JumpServer = {
    destination: 'jump',
    sshConfigPath: at('ssh_config'),
    install(sandbox) {
      const lines = [`echo "$*" >>'${at('asked')}'`, `exec /usr/bin/ssh -F ${at('ssh_config')} "$@"`];
      sandbox.put('bin/ssh', `#!/bin/sh\n${lines.join('\n')}\n`, 0o755);
    },
    left() {
      const asked = existsSync(at('asked')) ? readFileSync(at('asked'), 'utf8') : '';
      return [...new Set(asked.match(/\/tmp\/talos-tui-(step-[\w-]+|[0-9a-f]{16})/g))].filter((path) =>
        existsSync(path),
      );
    },
    async start() {
      // The port is free only once the one before has ended.
      do {
        if (child === null || child.exitCode !== null)
          child = spawn(server, ['-D', '-E', at('log'), '-f', at('sshd_config')], { stdio: 'ignore' });
      } while (!(await answers(port)));
    },
    isUsed: () => connections().length > 0,
    countFailedLogins: () => readFileSync(at('log'), 'utf8').match(/authenticating user.*preauth/g)?.length ?? 0,
    countWrongPasswords: () => readFileSync(at('log'), 'utf8').match(/Failed (password|none)/g)?.length ?? 0,
    cut: () => kill(connections()),
    freeze() {
      frozen.push(...connections());
      kill(frozen, 'SIGSTOP');
      child?.kill('SIGKILL');
      child = null;
    },
    stop() {
      const pids = [...frozen.splice(0), ...connections(), ...(child?.pid === undefined ? [] : [child.pid])];
      child = null;
      kill(pids);
    },
    replaceHostKey: () => makeKey(at('host')),
    forgetHostKey: () => writeFileSync(at('known'), ''),
    protectKey: (passphrase) => {
      execFileSync('ssh-keygen', ['-q', '-p', '-P', '', '-N', passphrase, '-f', at('user')]);
    },
    greet: () =>
      own.force(`echo "Permission denied to all but you"; echo mind the gap >&2; exec sh -c "$SSH_ORIGINAL_COMMAND"`),
    // The first line for a setting counts.
    force: (command) => writeFileSync(at('sshd_config'), `ForceCommand ${command}\n${readFileSync(at('sshd_config'))}`),
    onlyForward: () => appendFileSync(at('sshd_config'), 'MaxSessions 0\n'),
    delayFirstLogin(seconds) {
      execFileSync('mkfifo', [at('banner')]);
      const release = 'sleep "$1"; exec 3<>"$0"; rm "$0"';
      spawn('sh', ['-c', release, at('banner'), String(seconds)], { stdio: 'ignore' }).unref();
    },
    refuseKeys: () => writeFileSync(at('authorized'), ''),
    close() {
      own.stop();
      rmSync(folder, { recursive: true, force: true });
    },
  };
  open.push(own);
  await own.start();
  return own;
}

/** For `afterEach`. */
export function closeJumpServers(): void {
  for (const one of open.splice(0)) one.close();
}
