import { globSync, readFileSync } from 'node:fs';

/** An array in the source that starts a talosctl command line. */
interface WrittenCommand {
  /** The command, its subcommands and its flags, as far as they are written there. */
  readonly words: readonly string[];
  /** No part is computed, so it can run as it stands. */
  readonly isWhole: boolean;
}

const arrayPattern = /(?<![\w\])>])(?=(\[\s*'[a-z][^[\]]*(?:\[[^[\]]*\][^[\]]*)*\]))/g;
const flagPattern = /(?<=['`])--?[a-zA-Z][\w-]*(?=['=])/g;
const leadingWordsPattern = /^\[(?:\s*'[^']*',?)+\s*/;
/** Other lists also start with "etcd" or "service". A command has a flag, or stands in such a line or function. */
const commandLinePattern = /command|Reader\(|Arguments\(|runOnNode\(|\b(?:act|call|run)\(/i;
const builderPattern = /^(?:export )?(?:function|const) build\w*(?:Args|Command)\b/;

/** @param names - the commands that talosctl has */
export function findWrittenCommands(source: string, names: readonly string[]): readonly WrittenCommand[] {
  return source.split(/^(?=\w)/m).flatMap((declaration) =>
    [...declaration.matchAll(arrayPattern)].flatMap(({ 1: array = '', index }) => {
      const leading = leadingWordsPattern.exec(array)?.[0] ?? '';
      const words = leading.split("'").filter((_, at) => at % 2 === 1);
      const flags = array.match(flagPattern) ?? [];
      const line = declaration.slice(declaration.lastIndexOf('\n', index) + 1, index);
      const isCommand = flags.length > 0 || commandLinePattern.test(line) || builderPattern.test(declaration);
      if (!isCommand || !names.includes(words[0] ?? '')) return [];
      const isWhole = array === `${leading}]` && words[0] !== 'gen';
      return { words: isWhole ? words : [...new Set([...words, ...flags])], isWhole };
    }),
  );
}

/** These only classify commands. The table of advice has other programs too, and examples of its own. */
const otherFiles = [
  'source/talosctl/commands.ts',
  'source/domain/cluster/history/history.ts',
  'source/domain/advice/actions.ts',
];

/** Also returns all flags in the files that have a command, because a builder may add them anywhere. */
export function readWrittenCommands(names: readonly string[]) {
  const files = globSync('source/{domain,folder,jump,program,state,talosctl}/**/*.ts')
    .filter((file) => !otherFiles.includes(file))
    .map((file) => readFileSync(file, 'utf8'))
    .map((text) => ({ commands: findWrittenCommands(text, names), flags: text.match(flagPattern) ?? [] }))
    .filter(({ commands }) => commands.length > 0);
  return { commands: files.flatMap(({ commands }) => commands), flags: files.flatMap(({ flags }) => flags) };
}
