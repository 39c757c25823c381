import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { getHostEnv, getStateFolder } from '../../config/paths.ts';
import type { JumpHostSettings, Settings } from '../../config/settings.ts';
import { withBusyLogsApart } from '../../jump/busy-logs.ts';
import { dialViaJumpHost } from '../../jump/dial.ts';
import { openForwarder, withForwarder } from '../../jump/forwarder.ts';
import { getControlSocketPath, type JumpStepRequest, makeControlFolder, type SshTarget } from '../../jump/jump-host.ts';
import { createSshLink, type SshLink } from '../../jump/link.ts';
import { withFileTransfer, withReconnect } from '../../jump/link-runner.ts';
import { isLoginRefused, recordLoginRefusal } from '../../jump/logins.ts';
import { withoutProxyUrl } from '../../jump/one-context.ts';
import { createRemoteRunner } from '../../jump/remote-runner.ts';
import { inspectSshConfig } from '../../jump/ssh-config.ts';
import { getStepInputPath, getStepTalosconfigPath } from '../../jump/step-scripts.ts';
import { removeOnExit } from '../../talosctl/cleanup-guard.ts';
import { buildTalosctlArguments } from '../../talosctl/commands.ts';
import { privateFileChildPath } from '../../talosctl/private-file.ts';
import { createProcessRunner } from '../../talosctl/process-runner.ts';
import type { TalosctlRunner } from '../../talosctl/runner.ts';
import { getStepInputOption, getTalosctlEnvironment, getTalosIdentity, type Transport } from '../transport.ts';

/** On a Mac, a socket path may have 103 bytes, of which ssh needs 17 and our own names need 28. */
const maxSocketFolderBytes = 58;

/** Returns the parent of the folder that will hold the SSH control socket. */
function findSocketFolder(): string {
  const runtime = process.env.XDG_RUNTIME_DIR;
  const folders = [...(runtime && path.isAbsolute(runtime) ? [runtime] : []), tmpdir()];
  return folders.find((folder) => Buffer.byteLength(folder) <= maxSocketFolderBytes) ?? '/tmp';
}

/** Creates the connection to the jump host without opening it. */
export function prepareSshLink({ destination, port, mode, mayForward }: JumpHostSettings): SshLink {
  const host = { destination, port };
  const folder = makeControlFolder(findSocketFolder(), host);
  removeOnExit(folder);
  // Steps still need it after the socket's folder is gone.
  const askpassPath = path.join(getStateFolder(getHostEnv()), 'refuse-prompt');
  const sshTarget = { host, askpassPath, controlPath: getControlSocketPath(folder), ...inspectSshConfig(host, folder) };
  const link = createSshLink(sshTarget, mode === 'remote' && !mayForward);
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  // Ctrl+C at the password prompt ends the program before there is anything to close.
  process.on('exit', remove);
  return {
    ...link,
    async close() {
      await link.close();
      // A running step is not affected, because it uses the open connection and not the socket's path.
      remove();
      process.off('exit', remove);
    },
  };
}

/** The supervisor runs this script in place of talosctl. An unbuilt checkout uses its source file. */
function getStepRelayPath(): string {
  const name = import.meta.url.endsWith('.ts') ? '../../jump/carry-step.ts' : './carry-step.js';
  return fileURLToPath(new URL(name, import.meta.url));
}

const buildRelayCommand = (carried: JumpStepRequest) => ({
  file: process.execPath,
  arguments: [getStepRelayPath(), JSON.stringify(carried)],
  environment: {},
  isElsewhere: carried.mode === 'remote',
  ...(carried.hasInput && { hasInput: true }),
});

const createStepId = (): string => randomBytes(8).toString('hex');

/** Runs talosctl on the jump host. Unless `isConfigRemote`, the context is copied there until we exit. */
function createRemoteTransport(settings: Settings, link: SshLink, isConfigRemote: boolean): Transport {
  const { sshTarget } = link;
  const jump = { mode: 'remote', ssh: buildSshArguments(sshTarget) } as const;
  const own = { ...getTalosIdentity(settings), jump };
  const sent = { talosconfig: `${link.folder}/talosconfig`, jump: { ...jump, sentFrom: own.talosconfig } };
  const identity = isConfigRemote ? own : { ...own, ...sent };
  return {
    file: 'ssh',
    identity,
    open(file) {
      const runner = createRemoteRunner(link.sessions, ({ command, endpoint, nodes }) => [
        file,
        ...buildTalosctlArguments(command, { endpoint, nodes }, identity),
      ]);
      return withFileTransfer(withReconnect(runner, link), link);
    },
    step(program, command, target) {
      const step = createStepId();
      const stepIdentity = isConfigRemote ? own : { ...own, talosconfig: getStepTalosconfigPath(step) };
      const { hasInput = false } = getStepInputOption(command);
      const words = command.map((word) => (word === privateFileChildPath ? getStepInputPath(step) : word));
      return buildRelayCommand({
        mode: 'remote',
        sshTarget,
        step,
        isCrowded: link.sessions.hasMetLimit(),
        program,
        arguments: buildTalosctlArguments(words, target, stepIdentity),
        talosconfig: isConfigRemote ? null : own.talosconfig,
        context: own.context,
        hasInput,
      });
    },
    dial: (to) => dialViaJumpHost(sshTarget, to),
    link,
  };
}

/** Returns the port and destination as a user would type them. */
const buildSshArguments = ({ host: { destination, port } }: SshTarget): readonly string[] => [
  ...(port === null ? [] : ['-p', String(port)]),
  destination,
];

/** Runs talosctl on this machine and tunnels its connections through the jump host. */
async function createForwardTransport(settings: Settings, link: SshLink): Promise<Transport> {
  const { sshTarget } = link;
  const identity = {
    ...getTalosIdentity(settings),
    jump: { mode: 'forward', ssh: buildSshArguments(sshTarget) },
  } as const;
  const forwarder = await openForwarder((to) => dialViaJumpHost(sshTarget, to));
  return {
    file: settings.talosctlPath,
    identity,
    open(file) {
      const program = {
        file,
        leadingArguments: [],
        environment: { ...getTalosctlEnvironment(settings), ...forwarder.environment },
      };
      return withReconnect(
        withForwarder(
          createProcessRunner(program, {
            ...identity,
            talosconfig: withoutProxyUrl(identity.talosconfig, identity.context),
          }),
          forwarder,
          settings.endpoints,
        ),
        link,
      );
    },
    step: (program, command, target) =>
      buildRelayCommand({
        mode: 'forward',
        sshTarget,
        program,
        arguments: buildTalosctlArguments(command, target, identity),
        context: identity.context,
        ...getStepInputOption(command),
      }),
    dial: (to) => dialViaJumpHost(sshTarget, to),
    link: {
      ...link,
      close() {
        forwarder.close();
        return link.close();
      },
    },
  };
}

async function createModeTransport(
  settings: Settings,
  { mode, talosconfig }: JumpHostSettings,
  link: SshLink,
): Promise<Transport> {
  return mode === 'remote'
    ? createRemoteTransport(settings, link, talosconfig !== null)
    : createForwardTransport(settings, link);
}

/** The connection for busy logs is opened when it is first needed, and never prompts. */
function createSecondConnection(settings: Settings, jumpHost: JumpHostSettings, first: SshLink) {
  let link: SshLink | undefined;
  let transport: Transport | null = null;
  let hasWorked = false;
  let opening: Promise<void> | undefined;

  async function open(): Promise<void> {
    link = prepareSshLink(jumpHost);
    // The talosconfig is already in the first connection's folder.
    transport = await createModeTransport(settings, jumpHost, { ...link, folder: first.folder });
    const state = await link.open(false);
    if (state.kind === 'lost' && state.retryInSeconds === null) recordLoginRefusal(first.sshTarget);
  }

  return {
    async get(): Promise<Transport | null> {
      if (isLoginRefused(first.sshTarget)) return null;
      // Without a folder or a port for it, the logs take turns on the first connection.
      opening ??= open().catch(() => {});
      await opening;
      const state = link?.getState();
      hasWorked ||= state?.kind === 'up';
      const needsUser = state?.kind === 'lost' && state.retryInSeconds === null;
      return hasWorked && !needsUser ? transport : null;
    },
    close: () => (transport?.link ?? link)?.close(),
  };
}

/** The link may still be connecting. @throws the Node.js error if the proxy cannot listen on 127.0.0.1 */
export async function createJumpTransport(
  settings: Settings,
  jumpHost: JumpHostSettings,
  link: SshLink,
): Promise<Transport> {
  const first = await createModeTransport(settings, jumpHost, link);
  const second = createSecondConnection(settings, jumpHost, link);
  return {
    ...first,
    open(file) {
      let runner: TalosctlRunner | undefined;
      return withBusyLogsApart(first.open(file), link, async () => {
        const transport = await second.get();
        if (!transport) return null;
        runner ??= transport.open(file);
        return runner;
      });
    },
    link: { ...link, close: async () => void (await Promise.all([first.link?.close(), second.close()])) },
  };
}
