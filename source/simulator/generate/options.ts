/** Holds the parsed arguments of a command that contacts no node. */
export interface OfflineCommandOptions {
  readonly args: readonly string[];
  /** Returns all values of an option, in the order given. */
  readonly all: (name: string) => readonly string[];
  readonly last: (name: string) => string | null;
  readonly has: (name: string) => boolean;
}

/**
 * Parses the arguments as cobra does.
 * @param valued - the options that take a value, each with its short form or null
 * @param switches - the options that take no value other than `=true` or `=false`
 */
export function parseOfflineOptions(
  argv: readonly string[],
  valued: ShortFlagByLongFlag,
  switches: ShortFlagByLongFlag,
): OfflineCommandOptions | { readonly problem: string } {
  const state: ParserState = { args: [], values: new Map(), valued, switches };
  const end = argv.indexOf('--');
  const flags = end < 0 ? argv : argv.slice(0, end);
  for (let at = 0; at < flags.length;) {
    const consumed = consumeArgument(flags, at, state);
    if (typeof consumed === 'string') return { problem: consumed };
    at += consumed;
  }
  const { values } = state;
  // Anything after `--` is not an option, even if it starts with a dash.
  const args = end < 0 ? state.args : [...state.args, ...argv.slice(end + 1)];
  const last = (name: string) => values.get(name)?.at(-1) ?? null;
  return {
    args,
    all: (name) => values.get(name) ?? [],
    last,
    has: (name) => last(name) === 'true',
  };
}

interface ParserState {
  readonly args: string[];
  readonly values: Map<string, string[]>;
  readonly valued: ShortFlagByLongFlag;
  readonly switches: ShortFlagByLongFlag;
}

type ShortFlagByLongFlag = Readonly<Record<string, string | null>>;

/** Returns how many arguments were consumed from position `at`, or an error message. */
function consumeArgument(argv: readonly string[], at: number, state: ParserState): number | string {
  const { args, values, valued, switches } = state;
  const word = argv[at] ?? '';
  const [flag = '', ...rest] = word.startsWith('--') ? word.split('=') : [word];
  const choice = findLongFlag(flag, switches);
  const name = findLongFlag(flag, valued);
  if (choice !== null) values.set(choice, [rest[0] ?? 'true']);
  else if (name === null && word.startsWith('-') && word !== '-') return `unknown flag: ${flag}`;
  else if (name === null) args.push(word);
  if (name === null) return 1;
  const value = rest.length > 0 ? rest.join('=') : argv[at + 1];
  if (value === undefined) return `flag needs an argument: ${flag}`;
  values.getOrInsert(name, []).push(value);
  return rest.length > 0 ? 1 : 2;
}

function findLongFlag(flag: string, names: ShortFlagByLongFlag): string | null {
  return Object.entries(names).find(([long, short]) => flag === long || flag === short)?.[0] ?? null;
}
