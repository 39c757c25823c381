import { isIpAddress, toCanonicalHost } from '../domain/base/address.ts';
import { AppError } from '../text/errors.ts';
import type { CallTarget, RunningChild } from './runner.ts';

/**
 * Any command that is not listed here counts as a change, so an unknown command needs exactly one explicit node and
 * never goes to all of them.
 */
const readOnlyCommands: readonly (readonly string[])[] = [
  ['config', 'contexts'],
  ['config', 'info'],
  ['containers'],
  ['disks'],
  ['dmesg'],
  ['etcd', 'alarm', 'list'],
  ['etcd', 'members'],
  ['etcd', 'status'],
  ['events'],
  ['get'],
  ['health'],
  ['image', 'list'],
  ['list'],
  ['logs'],
  ['memory'],
  ['mounts'],
  ['netstat'],
  ['processes'],
  ['stats'],
  ['time'],
  ['usage'],
  ['version'],
];

/** These reads take only one node per call ("not supported with multiple nodes"), or return a secret. */
const singleNodeCommands: readonly (readonly string[])[] = [['read'], ['kubeconfig'], ['health']];

function hasPrefix(command: readonly string[], words: readonly string[]): boolean {
  return words.every((word, index) => command[index] === word);
}

/** Only a dry run in try mode is harmless. In other modes it would interrupt a change that someone else is trying. */
const isConfigDryRun = (command: readonly string[]): boolean =>
  command[0] === 'apply-config' && command.includes('--dry-run') && command.includes('try');

const isSingleNodeRead = (command: readonly string[]): boolean =>
  isConfigDryRun(command) || singleNodeCommands.some((words) => hasPrefix(command, words));

/** `service` alone lists services and `service ID` shows one, but a third word (start, stop, restart) changes something. */
export function isReadOnlyCommand(command: readonly string[]): boolean {
  if (command[0] === 'service' || command[0] === 'services') {
    return command.slice(1).filter((word) => !word.startsWith('-')).length <= 1;
  }
  return readOnlyCommands.some((words) => hasPrefix(command, words));
}

/** Other commands, such as `version`, also print without a connection. */
export const printsOnlyNodeOutput = ([name = '']: readonly string[]): boolean =>
  ['logs', 'dmesg', 'events'].includes(name);

/** A command must name exactly one node if it changes something, or if talosctl requires that. */
export function isSingleNodeCommand(command: readonly string[]): boolean {
  return !isReadOnlyCommand(command) || isSingleNodeRead(command);
}

/** Returns true if the command may change something on a node. Unknown commands are assumed to do so. */
export function isMutatingCommand(command: readonly string[]): boolean {
  return !(isReadOnlyCommand(command) || isLocalCommand(command) || isSingleNodeRead(command));
}

/** These write a file or a cache, and interrupt nothing. */
const undisruptiveCommands: readonly (readonly string[])[] = [
  ['etcd', 'snapshot'],
  ['image', 'pull'],
  ['support'],
  ['config', 'new'],
];

/** Whether the command must pass the gate. A new cluster's `bootstrap` cannot, as there is no Kubernetes yet. */
export const isDisruptiveCommand = (command: readonly string[]): boolean =>
  isMutatingCommand(command) &&
  command.join() !== 'bootstrap' &&
  !undisruptiveCommands.some((words) => hasPrefix(command, words));

/** Local commands, such as those about the talosconfig, contact no node. */
export function isLocalCommand(command: readonly string[]): boolean {
  return localCommands.some((words) => hasPrefix(command, words));
}

const localCommands: readonly (readonly string[])[] = [
  ['config', 'contexts'],
  ['config', 'info'],
  ['version', '--client'],
];

const containerCommands = ['containers', 'logs', 'restart', 'stats'];

export const hasKubernetesFlag = ([name = '', ...words]: readonly string[]): boolean =>
  containerCommands.includes(name) && words.includes('-k');

/** Replaces `-k`, which is deprecated in talosctl 1.15 and newer. */
export const withCriNamespaceFlag = (command: readonly string[]): readonly string[] =>
  command.flatMap((word) => (word === '-k' ? ['--namespace', 'cri'] : [word]));

/** These flags set the target and the credentials. Only one place adds them, and no command may contain them. */
const reservedFlagPattern = /^(-[nec]|--(nodes|endpoints|cluster|context|talosconfig|siderov1-keys-dir))/;

/** Finds an argument that would change the command's target and so bypass the checks. */
function findReservedFlag(command: readonly string[]): string | null {
  return command.find((word) => reservedFlagPattern.test(word)) ?? null;
}

/** Describes how to start talosctl. `leadingArguments`, such as the simulator's script, precede all other arguments. */
export interface TalosctlExecutable {
  readonly file: string;
  readonly leadingArguments: readonly string[];
  /** These variables are added to the environment of every call. */
  readonly environment: Readonly<Record<string, string>>;
  /** Starts a call more cheaply than by spawning a process. */
  readonly start?: (args: readonly string[]) => RunningChild;
}

/** Returns the program, arguments and environment that run talosctl with these arguments. */
export function toTalosctlProcess(
  { file, leadingArguments, environment }: TalosctlExecutable,
  args: readonly string[],
) {
  return { file, arguments: [...leadingArguments, ...args], environment };
}

/** The talosconfig and context are passed explicitly to every call, so that the environment has no influence on them. */
export interface TalosctlIdentity {
  readonly talosconfig: string;
  readonly context: string;
  /** Used for displaying commands, and is absent without a jump host. */
  readonly jump?: {
    readonly mode: 'remote' | 'forward';
    /** The ssh arguments that name the host. */
    readonly ssh: readonly string[];
    /** The local file, if `talosconfig` is a temporary copy of it on the jump host. */
    readonly sentFrom?: string;
  };
}

/**
 * Refuses calls that talosctl would send to all nodes of the talosconfig or to any endpoint: those without an explicit
 * endpoint, and changes without exactly one node.
 * @throws AppError of kind `configuration`, in which case the call is never made
 */
export function buildTalosctlArguments(
  command: readonly string[],
  target: CallTarget,
  identity: TalosctlIdentity,
): readonly string[] {
  const shared = ['--talosconfig', identity.talosconfig, '--context', identity.context];
  const name = command.join(' ');
  const reserved = findReservedFlag(command);
  if (reserved !== null) {
    throw new AppError('configuration', `refused: \`talosctl ${name}\` names its own target (${reserved})`);
  }
  if (isLocalCommand(command)) return [...command, ...shared];
  if (isSingleNodeCommand(command) && target.nodes.length !== 1) {
    throw new AppError(
      'configuration',
      `refused: \`talosctl ${name}\` needs exactly one node, got ${target.nodes.length}`,
    );
  }
  if (!target.endpoint) throw new AppError('configuration', `refused: \`talosctl ${name}\` without an endpoint`);
  if (target.nodes.length === 0) throw new AppError('configuration', `refused: \`talosctl ${name}\` without a node`);
  for (const value of [target.endpoint, ...target.nodes]) {
    if (value === '' || value.startsWith('-') || /[\s,\u0000-\u001f]/.test(value)) {
      throw new AppError('configuration', `refused: ${JSON.stringify(value)} is not an address`);
    }
  }
  return [...command, '-e', formatEndpoint(target.endpoint, identity), '-n', target.nodes.join(','), ...shared];
}

/**
 * talosctl resolves a single endpoint itself, but leaves the names in a list to its proxy (`getTarget` in
 * pkg/machinery/client/connection.go). A name is therefore given twice if the jump host should resolve it.
 */
function formatEndpoint(endpoint: string, { jump }: TalosctlIdentity): string {
  if (jump?.mode !== 'forward' || endpoint.includes('://')) return endpoint;
  const host = toCanonicalHost(endpoint);
  return isIpAddress(host) || host === 'localhost' ? endpoint : `${endpoint},${endpoint}`;
}
