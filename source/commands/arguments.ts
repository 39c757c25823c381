import { jumpModes } from '../config/names.ts';
import type { SettingsFlags } from '../config/settings.ts';
import { type Demo, demoNames, type ProgramOptions } from '../program/program-options.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { commands } from './all.ts';
import { type AnyCommand, type HelpPage, type Values, withSubcommands } from './command.ts';
import { findFirstPositionalIndex, parseOptions, parseUnfinished, respell, type sharedOptions } from './options.ts';
import { aliasFor, commandHint, explainedBy } from './other-names.ts';
import { parseOptionChoice, pointingToHelp, splitCommaLists, usage } from './usage.ts';
import { view } from './view/command.ts';

type Shared = Values<typeof sharedOptions>;

export interface Arguments {
  readonly command: AnyCommand;
  /** The help page of the typed command, or null for the program's main help. */
  readonly page: HelpPage | null;
  /** The result of the command's own argument parsing. */
  readonly request: unknown;
  readonly program: ProgramOptions;
  /** Names the output to print instead of running the command. If it is null, the command runs. */
  readonly instead: 'help' | 'version' | null;
}

function parseDemoOption(name: string | undefined): Demo | null {
  if (name === undefined) return null;
  if (name.includes('/') || name.endsWith('.json')) return { snapshot: name };
  const known = demoNames.find((candidate) => candidate === name);
  if (known) return known;
  throw usage(
    `unknown practice cluster ${JSON.stringify(sanitizeLine(name))}; use ${demoNames.join(', ')} or FILE.json`,
  );
}

/** A higher redraw rate would not make the screen easier to read. */
const defaultFramesPerSecond = 2;

function parseFramesPerSecond(text: string | undefined): number {
  if (text === undefined) return defaultFramesPerSecond;
  const wanted = /^\d*\.?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (wanted >= 0.1 && wanted <= 30) return wanted;
  throw usage(`--fps takes a number from 0.1 to 30, not ${JSON.stringify(sanitizeLine(text))}`);
}

const names = commands.map(({ name }) => name);

function findCommand([name]: readonly string[]): AnyCommand {
  if (name === undefined) return view;
  const known = commands.find((one) => one.name === name);
  if (known) return known;
  throw usage(`unknown command ${JSON.stringify(sanitizeLine(name))}`, commandHint(name, names) ?? undefined);
}

/** Throws a usage error for an option that belongs only to other commands. */
function refuseOptionsOfOthers(command: AnyCommand, values: object): void {
  for (const option of Object.keys(values)) {
    const owners = commands.filter((one) => Object.hasOwn(one.options, option));
    if (owners.length > 0 && !Object.hasOwn(command.options, option)) {
      const alone = Object.hasOwn(view.options, option) ? 'without a command, or ' : '';
      const names = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(owners.map(({ name }) => name));
      throw usage(`--${option} works only ${alone}with the command ${names}`);
    }
  }
}

function refuseOnce({ name, refusesOnce = 'it always prints once and exits' }: AnyCommand): void {
  if (refusesOnce !== null) throw usage(`--once does not work with ${name}: ${refusesOnce}`);
}

function toConfigFlags(values: Shared, command: AnyCommand): SettingsFlags {
  return {
    config: values.config,
    talosconfig: values.talosconfig,
    context: values.context,
    nodes: command.checksAllNodes ? undefined : splitCommaLists(values.nodes),
    endpoints: splitCommaLists(values.endpoints),
    talosctl: values.talosctl,
    readOnly: values['read-only'],
    jump: values.jump,
    jumpMode: parseOptionChoice('jump-mode', values['jump-mode'], jumpModes) ?? undefined,
    folder: values.folder,
  };
}

function toProgramOptions(values: Shared, command: AnyCommand): ProgramOptions {
  const demo = parseDemoOption(values.demo);
  if (values.fault && !demo) throw usage('--fault works only with --demo');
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
function withoutAliases(argv: readonly string[]): readonly string[] {
  const at = findFirstPositionalIndex(argv);
  if (at === null) return argv;
  const typed = argv[at] ?? '';
  const meant = names.includes(typed) ? null : aliasFor(typed);
  if (meant === null) return argv;
  // Options go first, so that they also count before a `--`, and a later `--demo=NAME` wins.
  const options = meant.filter((word) => word.startsWith('-'));
  const words = meant.filter((word) => !word.startsWith('-'));
  return withoutAliases([...options, ...argv.toSpliced(at, 1, ...words)]);
}

const helpPages = commands.flatMap(withSubcommands);

function findHelpPage([first = '', second]: readonly string[]): HelpPage | null {
  const named = (name: string | null) => helpPages.find((page) => page.name === name);
  return named(`${first} ${second}`) ?? named(first) ?? named(explainedBy(first)) ?? null;
}

function read(argv: readonly string[], page: HelpPage | null): Arguments {
  const { values, words } = parseOptions(argv, (page ?? view).options);
  const instead = values.help ? 'help' : values.version ? 'version' : null;
  // Help is printed even if the rest of the line is wrong.
  if (instead !== null) {
    const command = commands.find((one) => one.name === words[0]) ?? view;
    return { command, page, request: null, program: toProgramOptions({}, view), instead };
  }
  const program = toProgramOptions(values, view);
  const command = findCommand(words);
  refuseOptionsOfOthers(command, values);
  if (values.once) refuseOnce(command);
  const request = command.read(values, words.slice(1));
  return { command, page, request, program: { ...program, flags: toConfigFlags(values, command) }, instead };
}

/** @throws AppError `configuration` for invalid usage (exit code 64) */
export function readArguments(typed: readonly string[]): Arguments {
  const argv = withoutAliases(respell(typed));
  const page = findHelpPage(parseUnfinished(argv).words);
  try {
    return read(argv, page);
  } catch (error) {
    throw error instanceof AppError ? pointingToHelp(error, page?.name ?? null) : error;
  }
}
