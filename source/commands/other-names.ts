import { findSimilarName } from '../config/names.ts';

/** Maps the names of read-only commands in talosctl and other tools to their equivalents here. */
const aliases: Readonly<Record<string, string>> = {
  help: '--help',
  version: '--version',
  demo: '--demo=homelab',
  dmesg: 'logs --dmesg',
  events: 'logs --events',
  ps: 'processes',
  top: 'processes',
  pods: 'containers',
  stats: 'containers',
  netstat: 'connections',
  memory: 'overview',
  time: 'overview',
  mounts: 'disks',
  ls: 'files',
  list: 'files',
  du: 'usage',
  machineconfig: 'config',
  mc: 'config',
  diff: 'drift',
  members: 'etcd members',
  status: 'nodes',
};

/** These commands write a file or change the cluster, so the user must type the real name. */
const recovery: Readonly<Record<string, readonly [name: string, word: string]>> = {
  backup: ['etcd snapshot', 'PATH'],
  snapshot: ['etcd snapshot', 'PATH'],
  restore: ['etcd restore', 'FILE'],
  recover: ['etcd restore', 'FILE'],
};

const nodeKey = (key: string): string => `start talos-tui, choose the node and press ${key}`;
const withTalosctl = (command: string): string => `not a talos-tui command; run talosctl ${command}`;
const withKubectl = (command: string): string => `not a talos-tui command; run kubectl ${command}`;
const ours = (words: string): string => `run: talos-tui ${words}`;

/** Maps commands that people know from talosctl, kubectl and k9s to advice on what to use instead. */
const elsewhere: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(recovery).map(([name, words]) => [name, ours(words.join(' '))])),
  fleet: ours('--demo=fleet'),
  aged: ours('--demo=aged'),
  storage: ours('--demo=storage'),
  bare: ours('--demo=bare'),
  dashboard: 'run talos-tui without a command',
  shutdown: nodeKey('X'),
  poweroff: nodeKey('X'),
  rollback: nodeKey('Z'),
  reset: nodeKey('W'),
  wipe: nodeKey('W'),
  start: 'start talos-tui, press Tab to go to the services, then U',
  stop: 'start talos-tui, press Tab to go to the services, then x',
  contexts: ours('--context NAME'),
  ...Object.fromEntries(
    [
      ...['apply-config', 'bootstrap', 'cgroups', 'cluster', 'copy', 'cp', 'debug', 'edit', 'gen', 'inject'],
      ...['inspect', 'meta', 'patch', 'pcap', 'read', 'rotate-ca', 'validate'],
    ].map((command) => [command, withTalosctl(command)]),
  ),
  ...Object.fromEntries(['delete', 'describe', 'exec'].map((command) => [command, withKubectl(command)])),
};

const getOwnValue = <T>(table: Readonly<Record<string, T>>, name: string): T | null =>
  Object.hasOwn(table, name) ? (table[name] ?? null) : null;

/** Returns the arguments that the word stands for, or null if it is not an alias. */
export const aliasFor = (word: string): readonly string[] | null => getOwnValue(aliases, word)?.split(' ') ?? null;

/** Returns the name of the command whose help covers this word, e.g. `etcd snapshot` for `backup`. */
export const explainedBy = (word: string): string | null => getOwnValue(recovery, word)?.[0] ?? null;

/** Returns null if no known name is similar. `commands` holds the names of the existing commands. */
export function commandHint(typed: string, commands: readonly string[]): string | null {
  const word = typed.toLowerCase();
  // The first of equally similar names wins, so talos-tui's own commands come first.
  const known = [...commands, ...Object.keys(aliases), ...Object.keys(elsewhere)];
  const meant = known.includes(word) ? word : findSimilarName(word, known);
  if (meant === null) return null;
  const advice = getOwnValue(elsewhere, meant);
  if (advice === null) return `did you mean talos-tui ${meant}?`;
  return meant === word ? advice : `${meant}: ${advice}`;
}
