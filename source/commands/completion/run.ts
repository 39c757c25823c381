import { getHostEnv } from '../../config/paths.ts';
import { builtInTalosServices } from '../../domain/logs/source.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { allCommands } from '../all.ts';
import type { AnyCommand, OptionSpec } from '../command.ts';
import { mergeOptions, parsePartialCommandLine, sharedOptions } from '../options.ts';
import { openStdoutPrinter } from '../shared/print.ts';
import { liveViewCommand } from '../view/command.ts';
import type { CompletionRequest } from './command.ts';

interface CompletionCandidate {
  readonly word: string;
  /** Empty if the word needs no explanation. */
  readonly help: string;
}

/** Provides context and node names from local files, without contacting the cluster. */
export interface CompletionNameSource {
  contexts(typed: Readonly<Record<string, unknown>>): Promise<readonly string[]>;
  nodes(typed: Readonly<Record<string, unknown>>): Promise<readonly string[]>;
}

/** Lists the names that fit a placeholder of the help, such as `NODE,…` or `[NODE…]`. */
async function listNamesForPlaceholder(
  placeholder: string,
  known: CompletionNameSource,
  typed: Readonly<Record<string, unknown>>,
): Promise<readonly string[]> {
  switch (/^\[?([A-Z]+)/.exec(placeholder)?.[1]) {
    case 'CONTEXT':
      return known.contexts(typed);
    case 'NODE':
      return known.nodes(typed);
    case 'SERVICE':
      return builtInTalosServices;
    default:
      return [];
  }
}

const toCandidates = (words: readonly string[]): readonly CompletionCandidate[] =>
  words.map((word) => ({ word, help: '' }));

/** Completes the last item of a comma-separated list, e.g. the third node in `-n a,b,`. */
function completeCommaList(names: readonly string[], current: string): readonly string[] {
  const before = current.slice(0, current.lastIndexOf(',') + 1);
  const given = before.split(',');
  return names.filter((name) => !given.includes(name)).map((name) => before + name);
}

const listOptionCandidates = (command: AnyCommand | undefined): readonly CompletionCandidate[] =>
  Object.entries<OptionSpec>({ ...(command ?? liveViewCommand).options, ...sharedOptions }).map(([name, { help }]) => ({
    word: `--${name}`,
    help,
  }));

/**
 * Lists the completions for a command line.
 * @param line - the words after `talos-tui`; the last one is incomplete, and may be empty
 * @returns an empty list if only a file name fits, because the shell completes those itself
 */
export async function listCompletions(
  line: readonly string[],
  known: CompletionNameSource,
): Promise<readonly CompletionCandidate[]> {
  const current = line.at(-1) ?? '';
  const { option, values, args } = parsePartialCommandLine(line, mergeOptions(allCommands));
  const command = allCommands.find(({ name }) => name === args[0]);
  const listAllCandidates = async (): Promise<readonly CompletionCandidate[]> => {
    if (current.startsWith('-') && !current.includes('=')) return listOptionCandidates(command);
    if (option !== null) {
      const inline = /^--[^=]+=/.exec(current)?.[0] ?? '';
      const names = option.choices ?? (await listNamesForPlaceholder(option.value ?? '', known, values));
      return toCandidates(completeCommaList(names, current.slice(inline.length)).map((name) => inline + name));
    }
    if (args.length <= 1) return allCommands.map(({ name, summary }) => ({ word: name, help: summary }));
    if (args.length === 2 && command?.choices) return toCandidates(command.choices);
    const { text: placeholders = '' } = command ?? {};
    // `NODE SERVICE` has a placeholder for each word, while `[NODE…]` covers all words.
    const placeholder = placeholders.split(' ')[args.length - 2] ?? placeholders;
    return toCandidates(completeCommaList(await listNamesForPlaceholder(placeholder, known, values), current));
  };
  return (await listAllCandidates()).filter(({ word }) => word.startsWith(current));
}

type Shell = Extract<CompletionRequest, { shell: string }>['shell'];

/**
 * Each script calls talos-tui, which prints one candidate and its description per line. If there are no candidates, the
 * shell offers file names.
 */
export const completionScriptByShell: Readonly<Record<Shell, string>> = {
  // bash replaces only the text after a word's last =, : or @ (passed as $2). This must run on macOS's bash 3.2.
  bash: `_talos_tui() {
  local line=\${COMP_LINE:0:COMP_POINT} word words before
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=('')
  before=\${words[\${#words[@]} - 1]%"$2"}
  COMPREPLY=()
  while IFS=$'\\t' read -r word _; do
    printf -v word %q "\${word#"$before"}"
    COMPREPLY+=("\${word//\\\\,/,}")
  done < <(talos-tui completion line -- "\${words[@]:1}" 2>/dev/null)
}
complete -o default -F _talos_tui talos-tui
`,
  zsh: `#compdef talos-tui
_talos_tui() {
  local line
  local -a found
  for line in "\${(@f)$(talos-tui completion line -- "\${(@Q)words[2,CURRENT]}" 2>/dev/null)}"; do
    [[ -n $line ]] && found+=("\${\${line%%$'\\t'*}//:/\\\\:}:\${line#*$'\\t'}")
  done
  if (( $#found )); then _describe talos-tui found; else _files; fi
}
if [[ \${funcstack[1]} == _talos_tui ]]; then _talos_tui; else compdef _talos_tui talos-tui; fi
`,
  fish: `function __talos_tui
    set -l words (commandline -opc) "$(commandline -ct)"
    set -l found (talos-tui completion line -- $words[2..] 2>/dev/null)
    if set -q found[1]
        printf '%s\\n' $found
    else
        __fish_complete_path "$(commandline -ct)"
    end
end
complete -c talos-tui -f -a '(__talos_tui)'
`,
};

type TypedOptionValues = Parameters<CompletionNameSource['nodes']>[0];

/** Picks the options that select other configuration files or another context. */
function toConfigFlags(typed: TypedOptionValues) {
  const text = (name: string) => (typeof typed[name] === 'string' ? typed[name] : undefined);
  return { config: text('config'), talosconfig: text('talosconfig'), context: text('context') };
}

/** The configuration code is imported on demand, because reading the configuration is the slowest part. */
const configNameSource: CompletionNameSource = {
  async contexts(typed) {
    const { loadContextNames } = await import('../../config/resolve.ts');
    return loadContextNames(getHostEnv(), toConfigFlags(typed));
  },
  async nodes(typed) {
    const { resolveSettings } = await import('../../config/resolve.ts');
    return (await resolveSettings({ ...getHostEnv(), flags: toConfigFlags(typed) })).nodes;
  },
};

/** Runs `talos-tui completion`, which prints a shell's script or the completions that the script requests. */
export async function runCompletion(request: CompletionRequest, shutdown: Shutdown): Promise<void> {
  const print = openStdoutPrinter(shutdown);
  if ('shell' in request) await print(completionScriptByShell[request.shell]);
  else {
    // Configuration errors are ignored here, because they are reported when the command runs.
    const candidates = await listCompletions(request.line, configNameSource).catch(() => []);
    await print(candidates.map(({ word, help }) => `${sanitizeLine(word)}\t${help}\n`).join(''));
  }
  shutdown.begin({ kind: 'quit', exitCode: 0, message: null });
}
