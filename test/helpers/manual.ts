import { globSync, readFileSync } from 'node:fs';

/** What users read: everything but the pages for contributors. */
export const manualFiles: readonly string[] = ['README.md', ...globSync('docs/*.md').toSorted()];

export const fences = /^ *```(\w*)\n(.*?)^ *```/gms;

/** A call of talos-tui in the manual. */
export interface ManualCommand {
  readonly file: string;
  readonly args: readonly string[];
  /** True in a block for the shell; false in a sentence, a crontab or a unit file. */
  readonly isInShellBlock: boolean;
}

/** The program's name where a shell would run it, and its words up to a comment, a pipe or a redirection. */
const call = /(?:^ *|&& |<\(|\* (?:\w+ )?|ExecStart=\S*\/)talos-tui((?: +(?:'[^']*'|[^\s'#|&>)\\]+))*)/gm;

const callsIn = (text: string): readonly (readonly string[])[] =>
  [...text.matchAll(call)].map(([, words = '']) =>
    (words.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", '')),
  );

/** Every call, in the order of its page. */
export const manualCommands: readonly ManualCommand[] = manualFiles.flatMap((file) => {
  const page = readFileSync(file, 'utf8');
  const inBlocks = [...page.matchAll(fences)].flatMap(([, language, block = '']) =>
    callsIn(block).map((args) => ({ file, args, isInShellBlock: language === 'sh' })),
  );
  const inText = [...page.replace(fences, '').matchAll(/`([^`]+)`/g)].flatMap(([, code = '']) =>
    callsIn(code).map((args) => ({ file, args, isInShellBlock: false })),
  );
  return [...inBlocks, ...inText];
});
