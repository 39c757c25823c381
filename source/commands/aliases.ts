import { findSimilarName } from '../config/names.ts';

/** Maps the names of read-only commands in talosctl and other tools to their equivalents here. */
const expansionByAlias: Readonly<Record<string, string>> = {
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

/** These synonyms are only suggested, never run, because the commands write a file or change the cluster. */
const etcdCommandBySynonym: Readonly<Record<string, readonly [name: string, word: string]>> = {
  backup: ['etcd snapshot', 'PATH'],
  snapshot: ['etcd snapshot', 'PATH'],
  restore: ['etcd restore', 'FILE'],
  recover: ['etcd restore', 'FILE'],
};

const formatPressKeyHint = (key: string): string => `start talos-tui, choose the node and press ${key}`;
const formatTalosctlHint = (command: string): string => `not a talos-tui command; run talosctl ${command}`;
const formatKubectlHint = (command: string): string => `not a talos-tui command; run kubectl ${command}`;
const formatCommandHint = (text: string): string => `run: talos-tui ${text}`;

/** Maps commands that people know from talosctl, kubectl and k9s to advice on what to use instead. */
const hintByForeignCommand: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    Object.entries(etcdCommandBySynonym).map(([name, words]) => [name, formatCommandHint(words.join(' '))]),
  ),
  fleet: formatCommandHint('--demo=fleet'),
  aged: formatCommandHint('--demo=aged'),
  storage: formatCommandHint('--demo=storage'),
  bare: formatCommandHint('--demo=bare'),
  dashboard: 'run talos-tui without a command',
  shutdown: formatPressKeyHint('X'),
  poweroff: formatPressKeyHint('X'),
  rollback: formatPressKeyHint('Z'),
  bootstrap: formatCommandHint('fix bootstrap NODE'),
  reset: formatPressKeyHint('W'),
  wipe: formatPressKeyHint('W'),
  start: 'start talos-tui, press Tab to go to the services, then U',
  stop: 'start talos-tui, press Tab to go to the services, then x',
  contexts: formatCommandHint('--context NAME'),
  ...Object.fromEntries(
    [
      ...['apply-config', 'cgroups', 'cluster', 'copy', 'cp', 'debug', 'edit', 'gen', 'inject'],
      ...['inspect', 'meta', 'patch', 'pcap', 'read', 'rotate-ca', 'validate'],
    ].map((command) => [command, formatTalosctlHint(command)]),
  ),
  ...Object.fromEntries(['delete', 'describe', 'exec'].map((command) => [command, formatKubectlHint(command)])),
};

const getOwnValue = <T>(table: Readonly<Record<string, T>>, name: string): T | null =>
  Object.hasOwn(table, name) ? (table[name] ?? null) : null;

/** Returns the arguments that the word stands for, or null if it is not an alias. */
export const expandAlias = (word: string): readonly string[] | null =>
  getOwnValue(expansionByAlias, word)?.split(' ') ?? null;

/** Returns the name of the command whose help covers this word, e.g. `etcd snapshot` for `backup`. */
export const findHelpPageForSynonym = (word: string): string | null =>
  getOwnValue(etcdCommandBySynonym, word)?.[0] ?? null;

/** Suggests what to run instead of an unknown command. Returns null if no command or alias has a similar name. */
export function unknownCommandHint(typed: string, commands: readonly string[]): string | null {
  const word = typed.toLowerCase();
  // The first of equally similar names wins, so talos-tui's own commands come first.
  const known = [...commands, ...Object.keys(expansionByAlias), ...Object.keys(hintByForeignCommand)];
  const suggestion = known.includes(word) ? word : findSimilarName(word, known);
  if (suggestion === null) return null;
  const advice = getOwnValue(hintByForeignCommand, suggestion);
  if (advice === null) return `did you mean talos-tui ${suggestion}?`;
  return suggestion === word ? advice : `${suggestion}: ${advice}`;
}
