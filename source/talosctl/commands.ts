import { AppError } from '../text/errors.ts';
import type { Child, Target } from './runner.ts';

/**
 * Which talosctl commands only read. Commands that are not listed count as changes, so that an unknown one
 * needs exactly one explicit node and never goes to all.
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

/** Reads that work on one node a call only ("not supported with multiple nodes"), or carry a secret. */
const singleNodeCommands: readonly (readonly string[])[] = [['read'], ['kubeconfig'], ['health']];

function startsWith(command: readonly string[], words: readonly string[]): boolean {
  return words.every((word, index) => command[index] === word);
}

/** Whether a node only checks a new configuration. In any other mode, that ends the trial of somebody else. */
const isCheck = (command: readonly string[]): boolean =>
  command[0] === 'apply-config' && command.includes('--dry-run') && command.includes('try');

const isReadOfOne = (command: readonly string[]): boolean =>
  isCheck(command) || singleNodeCommands.some((words) => startsWith(command, words));

/**
 * True when the command changes nothing on a node.
 *
 * `service` alone lists; `service ID` shows one; a third word (start, stop, restart) acts.
 */
export function isReadOnly(command: readonly string[]): boolean {
  if (command[0] === 'service' || command[0] === 'services') {
    return command.slice(1).filter((word) => !word.startsWith('-')).length <= 1;
  }
  return readOnlyCommands.some((words) => startsWith(command, words));
}

/** True when the command must name exactly one node: it changes something, or talosctl asks for one. */
export function needsOneNode(command: readonly string[]): boolean {
  return !isReadOnly(command) || isReadOfOne(command);
}

/** True if the command may change something on a node, as any unlisted one may. */
export function isMutating(command: readonly string[]): boolean {
  return !(isReadOnly(command) || isLocal(command) || isReadOfOne(command));
}

/** True for the commands about the talosconfig itself, which talk to no node. */
export function isLocal(command: readonly string[]): boolean {
  return localCommands.some((words) => startsWith(command, words));
}

const localCommands: readonly (readonly string[])[] = [
  ['config', 'contexts'],
  ['config', 'info'],
  ['version', '--client'],
];

const listContainers = ['containers', 'logs', 'restart', 'stats'];

/** Whether the command is about the containers of Kubernetes, as `-k` says. */
export const isKubernetesCommand = ([name = '', ...words]: readonly string[]): boolean =>
  listContainers.includes(name) && words.includes('-k');

/** The same for talosctl 1.15 and newer, where `-k` is deprecated. */
export const withNamespace = (command: readonly string[]): readonly string[] =>
  command.flatMap((word) => (word === '-k' ? ['--namespace', 'cri'] : [word]));

/** Flags for the target and the credentials. They are added in only one place, never as part of a command. */
const reservedFlags = /^(-[nec]|--(nodes|endpoints|cluster|context|talosconfig|siderov1-keys-dir))/;

/** The first word of a command that would change its target behind the back of the checks; null when none. */
function reservedFlagIn(command: readonly string[]): string | null {
  return command.find((word) => reservedFlags.test(word)) ?? null;
}

/** How to start talosctl: the program, and arguments before its own (the simulator's script). */
export interface Program {
  readonly file: string;
  readonly leadingArguments: readonly string[];
  /** Added to the environment of every call. */
  readonly environment: Readonly<Record<string, string>>;
  /** Starts a call in a way that costs less than a process. */
  readonly start?: (args: readonly string[]) => Child;
}

/**
 * The talosconfig and context of every call. Always passed explicitly, so that the environment has no
 * influence.
 */
export interface Identity {
  readonly talosconfig: string;
  readonly context: string;
  /** For commands that are shown; missing without a jump host. */
  readonly jump?: {
    readonly mode: 'remote' | 'forward';
    /** The arguments of ssh that name the host. */
    readonly ssh: readonly string[];
    /** The file on this machine, if `talosconfig` is a temporary copy of it on the jump host. */
    readonly sentFrom?: string;
  };
}

/**
 * The arguments of one call. Refuses calls that talosctl would send to all nodes of the talosconfig or to any
 * endpoint: those without an explicit endpoint, and changes without exactly one node.
 *
 * @throws AppError of kind `configuration`; the call is then never made.
 */
export function buildArguments(command: readonly string[], target: Target, identity: Identity): readonly string[] {
  const shared = ['--talosconfig', identity.talosconfig, '--context', identity.context];
  const name = command.join(' ');
  const reserved = reservedFlagIn(command);
  if (reserved !== null) {
    throw new AppError('configuration', `refused: \`talosctl ${name}\` names its own target (${reserved})`);
  }
  if (isLocal(command)) return [...command, ...shared];
  if (needsOneNode(command) && target.nodes.length !== 1) {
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
  return [...command, '-e', target.endpoint, '-n', target.nodes.join(','), ...shared];
}
