import { parseArgs } from 'node:util';
import { findSimilarName, jumpModes } from '../config/names.ts';
import { hasEmptyEntry } from '../domain/cluster/inventory/selection.ts';
import { demoNames } from '../program/program-options.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import type { AnyCommand, OptionSpec, OptionSpecs, OptionValues } from './command.ts';
import { emptyWordHint, usageError } from './usage.ts';

export const sharedOptions = {
  nodes: {
    type: 'string',
    short: 'n',
    multiple: true,
    value: 'NODE,…',
    help: 'only these nodes: names, addresses, or a label selector such as pool=gpu',
  },
  selector: {
    type: 'string',
    short: 'l',
    multiple: true,
    value: 'SELECTOR',
    help: 'only the nodes with these labels, written as for kubectl; in logs, it chooses pods',
  },
  endpoints: {
    type: 'string',
    short: 'e',
    multiple: true,
    value: 'ADDRESS,…',
    help: 'send requests to these control planes',
  },
  context: {
    type: 'string',
    value: 'CONTEXT',
    help: 'the talosconfig context to use; the live view and nodes also take several (a,b), or all',
  },
  talosconfig: {
    type: 'string',
    value: 'PATH',
    help: 'the talosconfig; default: $TALOSCONFIG or ~/.talos/config',
  },
  ca: {
    type: 'string',
    value: 'FINGERPRINT',
    help: 'fail unless the cluster’s CA has this fingerprint; suggested commands have it',
  },
  talosctl: { type: 'string', value: 'PATH', help: 'the talosctl program; default: from $PATH' },
  config: {
    type: 'string',
    value: 'PATH',
    help: 'the settings file; default: $TALOS_TUI_CONFIG, ~/.config/talos-tui/config.json or ./config.json',
  },
  folder: {
    type: 'string',
    value: 'PATH',
    help: 'the directory with your machine configuration files; default: configDirectory in config.json, or talos or infrastructure/talos in this directory or a parent',
  },
  jump: {
    type: 'string',
    short: 'J',
    value: 'HOST',
    help: 'connect through an SSH jump host, as user@host[:port]; none connects directly',
  },
  'jump-mode': {
    type: 'string',
    value: 'MODE',
    choices: jumpModes,
    help: 'where talosctl runs: remote (on the jump host, with a temporary copy of your talosconfig), forward (here), or auto (default: remote if the jump host has talosctl)',
  },
  'read-only': { type: 'boolean', help: 'disable everything that changes a node' },
  fps: {
    type: 'string',
    value: 'N',
    help: 'refresh the screen at most N times a second, 0.1 to 30; default: 2',
  },
  once: { type: 'boolean', help: 'print the node table once and exit' },
  json: { type: 'boolean', help: 'print JSON and exit (talos-tui docs json)' },
  demo: {
    type: 'string',
    value: '[=NAME]',
    choices: demoNames,
    help: 'use a simulated practice cluster: homelab (3 nodes), storage (Longhorn, Ceph and a database), pools (12 nodes in three pools), fleet (500 nodes), aged (Talos v1.6.4), 1.14 (Talos v1.14), bare (machines without a cluster), or a FILE.json saved from talos-tui --json',
  },
  fault: {
    type: 'string',
    multiple: true,
    value: 'NAME[:NODE]',
    help: 'simulate a fault in the practice cluster; repeatable',
  },
  debug: { type: 'boolean', help: 'print stack traces of internal errors' },
  help: { type: 'boolean', short: 'h', help: 'show help' },
  version: { type: 'boolean', short: 'v', help: 'print the version of talos-tui' },
} as const satisfies OptionSpecs;

/** An option may come before its command, so the parser must know the options of all commands. */
export const mergeOptions = (commands: readonly AnyCommand[]): OptionSpecs =>
  Object.assign({}, ...commands.map((command) => command.options), sharedOptions);

/** The values of these options may start with a minus, which people use to mean "ago", as in -10m. */
const timeOptionNames: readonly string[] = ['--since', '--until'];

/** Stands for the value of a bare `--folder`. No argument can hold this character, so it differs from an empty one. */
export const missingValue = '\0';

/** These options are also valid without a value. */
const bareOptionExpansions: Readonly<Record<string, string>> = {
  '--demo': '--demo=homelab',
  '--folder': `--folder=${missingValue}`,
};

const isBareOption = (word: string, next: string | undefined): boolean =>
  word === '--demo' || (word === '--folder' && (next === undefined || next.startsWith('-')));

/** Returns true if `word` is the value of the preceding option but parseArgs would not recognise it as one. */
const isDetachedValue = (option: string, word: string): boolean =>
  timeOptionNames.includes(option) ? /^-\d/.test(word) : option === '--demo' && demoNames.some((name) => name === word);

/**
 * Rewrites the forms that parseArgs cannot express: `--demo` with an optional value, `--folder` without a value, and
 * times that start with a minus.
 */
export function normalizeArgv(argv: readonly string[]): readonly string[] {
  const end = argv.indexOf('--');
  const words: string[] = [];
  argv.forEach((word, index) => {
    const before = argv[index - 1] ?? '';
    const isOption = end < 0 || index < end;
    if (isOption && isDetachedValue(before, word)) words.splice(-1, 1, `${before}=${word}`);
    else words.push(isOption && isBareOption(word, argv[index + 1]) ? (bareOptionExpansions[word] ?? word) : word);
  });
  return words;
}

/** Suggests "--level" for `-l` or `--levle`. It lists several options if any of them could be meant. */
function similarOptionHint(name: string, own: OptionSpecs): string {
  const names = Object.keys({ ...own, ...sharedOptions });
  const suggestions =
    name.length === 1 ? names.filter((candidate) => candidate.startsWith(name)) : [findSimilarName(name, names)];
  const known = suggestions.flatMap((suggestion) => (suggestion === null ? [] : `--${suggestion}`));
  return known.length === 0 ? '' : `: did you mean ${known.join(' or ')}?`;
}

interface OptionToken {
  readonly name: string;
  /** The option as it was typed, e.g. `-l` or `--level`. */
  readonly rawName: string;
  readonly value?: string | undefined;
  /** True for the forms `--name=value` and `-nvalue`. */
  readonly inlineValue?: boolean | undefined;
}

/** These options take a list, although their help does not show its commas. */
const otherListOptions: readonly string[] = ['context', 'selector'];

/** An unset shell variable leaves an empty value, which must not mean "all" or "the default". */
function findEmptyValueError(name: string, value: string, allOptions: OptionSpecs): string | null {
  // As with grep, an empty pattern matches every line.
  if (name === 'grep') return null;
  if (value.trim() === '') return `--${name} is empty; ${emptyWordHint}`;
  const isList = otherListOptions.includes(name) || allOptions[name]?.value?.endsWith(',…');
  return isList && hasEmptyEntry(value) ? `--${name} has an empty entry; ${emptyWordHint}` : null;
}

/** Returns a message for an invalid option that is clearer than the one from parseArgs, or null if it is valid. */
function findOptionError(
  { name, rawName, value, inlineValue }: OptionToken,
  own: OptionSpecs,
  allOptions: OptionSpecs,
): string | null {
  const type = Object.hasOwn(allOptions, name) ? allOptions[name]?.type : undefined;
  if (type === undefined) return `unknown option ${sanitizeLine(rawName)}${similarOptionHint(name, own)}`;
  if (type === 'boolean') return value === undefined ? null : `--${name} does not take a value`;
  if (value === undefined && name === 'yes')
    return own.yes
      ? '--yes needs a value: the name that you would type to confirm'
      : 'this command has no option --yes';
  if (value === undefined) return `--${name} needs a value`;
  const isLikeOption = !inlineValue && value.length > 1 && value.startsWith('-');
  if (!isLikeOption) return findEmptyValueError(name, value, allOptions);
  return `--${name} needs a value; if it starts with -, write --${name}=${sanitizeLine(value)}`;
}

export interface ParsedOptions {
  /** The values by option name, covering the options of all commands. */
  readonly values: OptionValues<OptionSpecs> & OptionValues<typeof sharedOptions>;
  readonly args: readonly string[];
}

/** A command line whose last word is incomplete, as in shell completion. */
interface PartialCommandLine {
  /** The option that takes the last word as its value, or null if the last word is not a value. */
  readonly option: OptionSpec | null;
  /** The values of the other options. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The positional arguments. */
  readonly args: readonly string[];
}

export function parsePartialCommandLine(argv: readonly string[], allOptions: OptionSpecs): PartialCommandLine {
  const config = {
    args: [...normalizeArgv(argv)],
    options: allOptions,
    allowPositionals: true,
    strict: false,
  } as const;
  const { tokens, values, positionals } = parseArgs({ ...config, tokens: true });
  const last = tokens.at(-1);
  if (last?.kind !== 'option') return { option: null, values, args: positionals };
  const { [last.name]: _, ...others } = values;
  const option = last.value === undefined ? null : (allOptions[last.name] ?? null);
  return { option, values: others, args: positionals };
}

export const hasOption = (argv: readonly string[], name: string, allOptions: OptionSpecs): boolean =>
  Object.hasOwn(parseArgs({ args: [...argv], options: allOptions, strict: false }).values, name);

/** Returns null if there is no positional argument. `argv` must have passed through `normalizeArgv`. */
export function findFirstPositionalIndex(argv: readonly string[], allOptions: OptionSpecs): number | null {
  const { tokens } = parseArgs({ args: [...argv], options: allOptions, strict: false, tokens: true });
  return tokens.find(({ kind }) => kind === 'positional')?.index ?? null;
}

/**
 * @param argv - the result of `normalizeArgv`
 * @param own - the command's own options, which are suggested for a misspelt option
 * @throws AppError `configuration` for an unknown option or an invalid value
 */
export function parseOptions(argv: readonly string[], own: OptionSpecs, allOptions: OptionSpecs): ParsedOptions {
  const config = { args: [...argv], options: allOptions, allowPositionals: true } as const;
  const { tokens } = parseArgs({ ...config, strict: false, tokens: true });
  for (const token of tokens) {
    const problem = token.kind === 'option' ? findOptionError(token, own, allOptions) : null;
    if (problem !== null) throw usageError(problem);
  }
  const { values, positionals } = parseArgs({ ...config, strict: true });
  return { values: values as ParsedOptions['values'], args: positionals };
}
