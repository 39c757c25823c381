import type { ProgramOptions } from '../program/program-options.ts';
import type { Shutdown } from '../terminal/shutdown.ts';

/** One option, with its line in the help. */
export interface Option {
  readonly type: 'string' | 'boolean';
  readonly short?: string;
  readonly multiple?: boolean;
  /** What the help calls its value, e.g. `NODE,…`. */
  readonly value?: string;
  /** All values, if they are few: the shell offers them. */
  readonly choices?: readonly string[];
  readonly help: string;
}

/** For the commands that have no page on which to override a blocker. */
export const overrideOption = {
  type: 'string',
  multiple: true,
  value: 'KEY',
  help: 'override the blocker with this key, as shown next to it; repeatable',
} as const satisfies Option;

export type Options = Readonly<Record<string, Option>>;

type ValueOf<T extends Option> = T['type'] extends 'boolean'
  ? boolean
  : T['multiple'] extends true
    ? readonly string[]
    : string;

/** What was typed for each option. */
export type Values<T extends Options> = { readonly [K in keyof T]?: ValueOf<T[K]> | undefined };

/** The shared options that every command may read. */
export interface SharedValues {
  readonly nodes?: readonly string[] | undefined;
  readonly json?: boolean | undefined;
  readonly once?: boolean | undefined;
}

/** The headings of the help. */
export type CommandGroup = 'cluster' | 'change' | 'machine' | 'setup';

/** What `--help` says of a command. Its examples are in examples.ts. */
export interface HelpPage<T extends Options = Options> {
  readonly name: string;
  /** What may follow the name, e.g. `[NODE…]`. */
  readonly words?: string;
  readonly summary: string;
  readonly options: T;
  /** Paragraphs for the help of this command alone, one on each line. */
  readonly details?: string;
  /** Each has its own page, under its full name, e.g. `etcd snapshot`. Their options are among those of the command. */
  readonly subcommands?: readonly HelpPage[];
}

/**
 * A command: its name, its options with their help, and what it does. Its `command.ts` has everything that
 * the command line needs; the code that runs it is loaded only when needed.
 */
export interface Command<T extends Options, Request> extends HelpPage<T> {
  readonly group: CommandGroup;
  /** Words that may follow the name: the shell offers them. */
  readonly choices?: readonly string[];
  /** Why `--once` is wrong here; by default because the command prints once anyway. Null: it is allowed. */
  readonly refusesOnce?: string | null;
  /** True if `--nodes` names what it changes: the whole cluster is read and checked all the same. */
  readonly checksAllNodes?: boolean;
  /**
   * @param words - the words after the name.
   * @throws AppError `configuration` for wrong usage.
   */
  read(values: Values<T> & SharedValues, words: readonly string[]): Request;
  /** Whether it draws on the terminal, which must then be restored. By default it prints lines. */
  draws?(request: Request): boolean;
  run(program: ProgramOptions, request: Request, shutdown: Shutdown): Promise<void>;
}

/** A command whose options and request only it knows. */
export type AnyCommand = Command<Options, unknown>;

/** Checks a command against the types of its own options. */
export function defineCommand<const T extends Options, Request>(command: Command<T, Request>): AnyCommand {
  return command as unknown as AnyCommand;
}

/** The page of a command, then those of its subcommands. */
export const withSubcommands = (page: HelpPage): readonly HelpPage[] => [page, ...(page.subcommands ?? [])];

/** Its options, except those that belong to a subcommand. */
export function ownOptions({ options, subcommands = [] }: HelpPage): Options {
  const isOwn = (name: string): boolean => !subcommands.some((one) => Object.hasOwn(one.options, name));
  return Object.fromEntries(Object.entries(options).filter(([name]) => isOwn(name)));
}
