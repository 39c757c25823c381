import { jumpModes } from '../config/names.ts';
import type { SettingsFlags } from '../config/settings.ts';
import { isNodeSelector, splitSelection, toSelectorWord } from '../domain/cluster/inventory/selection.ts';
import { type DemoChoice, demoNames, type ProgramOptions } from '../program/program-options.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { expandAlias, findHelpPageForSynonym, unknownCommandHint } from './aliases.ts';
import { type AnyCommand, type HelpPage, type OptionValues, withSubcommands } from './command.ts';
import {
  findFirstPositionalIndex,
  hasOption,
  mergeOptions,
  missingValue,
  normalizeArgv,
  type ParsedOptions,
  parseOptions,
  parsePartialCommandLine,
  type sharedOptions,
} from './options.ts';
import { emptyWordHint, parseOptionChoice, splitCommaLists, usageError, withCommandHelpHint } from './usage.ts';
import { liveViewCommand } from './view/command.ts';

type SharedOptionValues = OptionValues<typeof sharedOptions>;

export interface ParsedArguments {
  readonly command: AnyCommand;
  /** The help page of the typed command, or null for the program's main help. */
  readonly page: HelpPage | null;
  readonly request: unknown;
  readonly program: ProgramOptions;
  /** Names the output to print instead of running the command. If it is null, the command runs. */
  readonly infoRequest: 'help' | 'all help' | 'version' | null;
}

function parseDemoOption(name: string | undefined): DemoChoice | null {
  if (name === undefined) return null;
  if (name.includes('/') || name.endsWith('.json')) return { snapshot: name };
  const known = demoNames.find((candidate) => candidate === name);
  if (known) return known;
  throw usageError(
    `unknown practice cluster ${JSON.stringify(sanitizeLine(name))}; use ${demoNames.join(', ')} or FILE.json`,
  );
}

/** Redrawing more often than this would not make the screen easier to read. */
const defaultFramesPerSecond = 2;

function parseFramesPerSecond(text: string | undefined): number {
  if (text === undefined) return defaultFramesPerSecond;
  const requested = /^\d*\.?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (requested >= 0.1 && requested <= 30) return requested;
  throw usageError(`--fps takes a number from 0.1 to 30, not ${JSON.stringify(sanitizeLine(text))}`);
}

type Commands = readonly AnyCommand[];

const listNames = (commands: Commands): readonly string[] => commands.map(({ name }) => name);

function findCommand([name]: readonly string[], allCommands: Commands): AnyCommand {
  if (name === undefined) return liveViewCommand;
  const known = allCommands.find((command) => command.name === name);
  if (known) return known;
  throw usageError(
    `unknown command ${JSON.stringify(sanitizeLine(name))}`,
    unknownCommandHint(name, listNames(allCommands)) ?? undefined,
  );
}

/** Throws a usage error for an option that belongs only to other commands. */
function rejectOtherCommandsOptions(command: AnyCommand, values: object, allCommands: Commands): void {
  for (const option of Object.keys(values)) {
    const owners = allCommands.filter((candidate) => Object.hasOwn(candidate.options, option));
    if (owners.length > 0 && !Object.hasOwn(command.options, option)) {
      const alone = Object.hasOwn(liveViewCommand.options, option) ? 'without a command, or ' : '';
      const names = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(owners.map(({ name }) => name));
      throw usageError(`--${option} works only ${alone}with the command ${names}`);
    }
  }
}

function rejectOnceOption({ name, refusesOnce = 'it always prints once and exits' }: AnyCommand): void {
  if (refusesOnce !== null) throw usageError(`--once does not work with ${name}: ${refusesOnce}`);
}

function rejectMissingInput(command: AnyCommand, { folder }: SharedOptionValues, words: readonly string[]): void {
  if (folder === missingValue && !command.takesBareFolder) throw usageError('--folder needs a value');
  if (!command.takesEmptyWords && words.some((word) => word.trim() === ''))
    throw usageError(`an argument of ${command.name} is empty; ${emptyWordHint}`);
}

function toConfigFlags(values: SharedOptionValues, command: AnyCommand): SettingsFlags {
  return {
    config: values.config,
    talosconfig: values.talosconfig,
    context: values.context,
    ca: values.ca,
    nodes: command.checksAllNodes ? undefined : values.nodes && splitSelection(values.nodes),
    endpoints: splitCommaLists(values.endpoints),
    talosctl: values.talosctl,
    readOnly: values['read-only'],
    jump: values.jump,
    jumpMode: parseOptionChoice('jump-mode', values['jump-mode'], jumpModes) ?? undefined,
    folder: values.folder === missingValue ? '' : values.folder,
  };
}

function toProgramOptions(values: SharedOptionValues, command: AnyCommand): ProgramOptions {
  const demo = parseDemoOption(values.demo);
  if (values.fault && !demo) throw usageError('--fault works only with --demo');
  return {
    flags: toConfigFlags(values, command),
    framesPerSecond: parseFramesPerSecond(values.fps),
    once: values.once === true || values.json === true,
    json: values.json === true,
    demo,
    faults: values.fault ?? [],
    debug: values.debug === true,
  };
}

/** Expands aliases recursively, because there can be several, as in `help dmesg`. */
function expandAliases(argv: readonly string[], allCommands: Commands): readonly string[] {
  const allOptions = mergeOptions(allCommands);
  const at = findFirstPositionalIndex(argv, allOptions);
  if (at === null) return argv;
  const typed = argv[at] ?? '';
  // With nodes, `version` asks for their versions, as in talosctl.
  if (typed === 'version' && hasOption(argv, 'nodes', allOptions)) return argv.with(at, 'nodes');
  const expansion = listNames(allCommands).includes(typed) ? null : expandAlias(typed);
  if (expansion === null) return argv;
  // The alias's options go first, so that they precede any `--` and the user's own `--demo=NAME` overrides them.
  const options = expansion.filter((word) => word.startsWith('-'));
  const words = expansion.filter((word) => !word.startsWith('-'));
  return expandAliases([...options, ...argv.toSpliced(at, 1, ...words)], allCommands);
}

function findHelpPage([first = '', second]: readonly string[], allCommands: Commands): HelpPage | null {
  const helpPages = allCommands.flatMap(withSubcommands);
  const named = (name: string | null) => helpPages.find((page) => page.name === name);
  return named(`${first} ${second}`) ?? named(first) ?? named(findHelpPageForSynonym(first)) ?? null;
}

/** Turns `-l` into a word of `--nodes`, unless the command has its own use for it. */
function withSelectorAsNodes(values: ParsedOptions['values'], command: AnyCommand): ParsedOptions['values'] {
  const { selector, ...others } = values;
  if (!selector || Object.hasOwn(command.options, 'selector')) return values;
  if (values.nodes) throw usageError('give either --nodes or --selector');
  return { ...others, nodes: [toSelectorWord(selector.join(','))] } as unknown as ParsedOptions['values'];
}

/**
 * A command that only looks takes nodes after its name, or with `--nodes`. Only the latter is resolved by label, and
 * neither may hide the other.
 */
function joinSelections(flags: SettingsFlags, request: unknown, command: AnyCommand): [SettingsFlags, unknown] {
  const { nodes = [] } = (request ?? {}) as { readonly nodes?: readonly string[] };
  const isJoined = nodes.some(isNodeSelector) || (nodes.length > 0 && flags.nodes !== undefined);
  if (command.checksAllNodes || !isJoined) return [flags, request];
  return [
    { ...flags, nodes: [...nodes, ...(flags.nodes ?? [])] },
    { ...(request as object), nodes: [] },
  ];
}

function parseCommandLine(argv: readonly string[], page: HelpPage | null, allCommands: Commands): ParsedArguments {
  const { values, args } = parseOptions(argv, (page ?? liveViewCommand).options, mergeOptions(allCommands));
  const helpRequest = args[0] === 'all' ? 'all help' : 'help';
  const infoRequest = values.help ? helpRequest : values.version ? 'version' : null;
  // Help is printed even if the rest of the line is wrong.
  if (infoRequest !== null) {
    const command = allCommands.find((candidate) => candidate.name === args[0]) ?? liveViewCommand;
    return { command, page, request: null, program: toProgramOptions({}, liveViewCommand), infoRequest };
  }
  const program = toProgramOptions(values, liveViewCommand);
  const command = findCommand(args, allCommands);
  rejectMissingInput(command, values, args);
  const chosen = withSelectorAsNodes(values, command);
  rejectOtherCommandsOptions(command, chosen, allCommands);
  if (values.once) rejectOnceOption(command);
  const read = command.read(chosen, args.slice(1));
  const [flags, request] = joinSelections(toConfigFlags(chosen, command), read, command);
  return { command, page, request, program: { ...program, flags }, infoRequest };
}

/**
 * Parses the line as if there were no other commands than these.
 * @throws AppError `configuration` for invalid usage (exit code 64)
 */
export function parseArguments(typed: readonly string[], allCommands: Commands): ParsedArguments {
  const argv = expandAliases(normalizeArgv(typed), allCommands);
  const page = findHelpPage(parsePartialCommandLine(argv, mergeOptions(allCommands)).args, allCommands);
  try {
    return parseCommandLine(argv, page, allCommands);
  } catch (error) {
    throw error instanceof AppError ? withCommandHelpHint(error, page?.name ?? null) : error;
  }
}
