import type { ProgramOptions } from '../program/program-options.ts';
import type { Shutdown } from '../terminal/shutdown.ts';

export interface OptionSpec {
  readonly type: 'string' | 'boolean';
  readonly short?: string;
  readonly multiple?: boolean;
  /** The placeholder for the value in the help, e.g. `NODE,…`. */
  readonly value?: string;
  /** The allowed values, if there are only a few. Shell completion offers them. */
  readonly choices?: readonly string[];
  readonly help: string;
}

/** The `--override` option is for commands without an interactive page on which to override a blocker. */
export const overrideOption = {
  type: 'string',
  multiple: true,
  value: 'KEY',
  help: 'override the blocker with this key, as shown next to it; repeatable',
} as const satisfies OptionSpec;

export type OptionSpecs = Readonly<Record<string, OptionSpec>>;

type OptionValue<T extends OptionSpec> = T['type'] extends 'boolean'
  ? boolean
  : T['multiple'] extends true
    ? readonly string[]
    : string;

export type OptionValues<T extends OptionSpecs> = { readonly [K in keyof T]?: OptionValue<T[K]> | undefined };

export interface SharedValues {
  readonly nodes?: readonly string[] | undefined;
  readonly json?: boolean | undefined;
  readonly once?: boolean | undefined;
}

export type CommandGroup = 'cluster' | 'change' | 'machine' | 'setup';

/** The content of `--help` for one command. The examples are in examples.ts. */
export interface HelpPage<T extends OptionSpecs = OptionSpecs> {
  readonly name: string;
  /** The positional arguments in the usage line, e.g. `[NODE…]`. */
  readonly text?: string;
  readonly summary: string;
  readonly options: T;
  /** Extra paragraphs, one per line, that appear only in this command's own help. */
  readonly details?: string;
  /** The help pages of the subcommands, under full names such as `etcd snapshot`. `options` includes their options. */
  readonly subcommands?: readonly HelpPage[];
}

/**
 * Defines a command's name, options, help and behaviour. Each `command.ts` holds only what is needed to parse the
 * command line, and loads the code that runs the command on demand.
 */
export interface Command<T extends OptionSpecs, Request> extends HelpPage<T> {
  readonly group: CommandGroup;
  /** The positional arguments that shell completion offers. */
  readonly choices?: readonly string[];
  /** Why `--once` is rejected, or null to allow it. If omitted, it is rejected because the command always prints once. */
  readonly refusesOnce?: string | null;
  /** If true, `--nodes` selects only the nodes to change, and the whole cluster is still read and checked. */
  readonly checksAllNodes?: boolean;
  /** If true, `--context` may name several, or all. */
  readonly takesContexts?: boolean;
  /** If true, `--folder` may stand without a path. Its value is then empty. */
  readonly takesBareFolder?: boolean;
  /** If true, a positional argument may be empty. */
  readonly takesEmptyWords?: boolean;
  /**
   * @param words - the positional arguments after the command name
   * @throws AppError `configuration` for invalid usage
   */
  read(values: OptionValues<T> & SharedValues, words: readonly string[]): Request;
  /** Returns true if the command draws on the terminal, which must then be restored. The default is false. */
  draws?(request: Request): boolean;
  run(program: ProgramOptions, request: Request, shutdown: Shutdown): Promise<void>;
}

export type AnyCommand = Command<OptionSpecs, unknown>;

/** Type-checks a command against its own options, then erases those types. */
export function defineCommand<const T extends OptionSpecs, Request>(command: Command<T, Request>): AnyCommand {
  return command as unknown as AnyCommand;
}

export const withSubcommands = (page: HelpPage): readonly HelpPage[] => [page, ...(page.subcommands ?? [])];

export function getOwnOptions({ options, subcommands = [] }: HelpPage): OptionSpecs {
  const isOwn = (name: string): boolean => !subcommands.some((page) => Object.hasOwn(page.options, name));
  return Object.fromEntries(Object.entries(options).filter(([name]) => isOwn(name)));
}
