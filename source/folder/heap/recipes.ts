import path from 'node:path';
import { readTextFile } from '../../config/read-file.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { upwards } from '../find-folder.ts';
import { type ListedFile, listFiles } from '../list-files.ts';

type Role = 'controlplane' | 'worker';

export interface PatchArgument {
  /** This is the end of the patch's path, and may contain `*`. */
  readonly pattern: string;
  /** The role comes from `--config-patch-control-plane` or `--config-patch-worker`. */
  readonly role: Role | null;
}

/** Describes a command that uses patches in a script, Makefile, Taskfile, justfile or README. These are never run. */
export interface PatchCall {
  readonly file: string;
  readonly line: number;
  readonly isGenerate: boolean;
  /** This is the role of the configuration that the command generates or patches, if it names only one. */
  readonly role: Role | null;
  /** These are the values of `--nodes`, except variables. */
  readonly nodes: readonly string[];
  readonly patches: readonly PatchArgument[];
}

/** This marker replaces a value that is only known when the script runs. */
const unknown = '\uFFFD';

const variable = /\$\$?\{(\w+)[^{}]*\}|\$\((\w+)\)|\$\$?(\w+)|\{\{-?\s*\.?(\w+)[^{}]*\}\}|\$?\{\{[^{}]*\}\}/g;
const definition = /^\s*(?:(?:export|local|readonly)\s+)?(\w+)(?:\s*[:?]?=\s*|: +)(.+)$/;
const loop = /\bfor (\w+) in ([^;]+)/;

type Variables = ReadonlyMap<string, string>;

/** A variable that is assigned several different values is treated as unknown. */
function variablesIn(lines: readonly string[]): Variables {
  const found = new Map<string, string>();
  for (const line of lines) {
    const [, name, written] = loop.exec(line) ?? definition.exec(line) ?? [];
    if (name === undefined || written === undefined) continue;
    const value = written.replace(/\$\(wildcard ([^()]*)\)/g, '$1').replace(/["']|\s#.*/g, '');
    const isKnown = !/`|\$\(\w+\s/.test(value) && value.length < 2000 && (found.get(name) ?? value) === value;
    found.set(name, isKnown ? value.trim() : unknown);
  }
  return found;
}

function expand(text: string, variables: Variables, depth = 3): string {
  return text.replace(variable, (_all, ...names: readonly unknown[]) => {
    const value = variables.get(String(names.slice(0, 4).find((name) => name !== undefined)));
    return value === undefined || depth === 0 ? unknown : expand(value, variables, depth - 1).slice(0, 2000);
  });
}

/** Expands loops such as `$(foreach patch,$(PATCHES),--config-patch @$(patch))`. */
const withoutLoops = (text: string, variables: Variables): string =>
  text.replace(/\$\(foreach (\w+), *([^,]*),([^,$]*)\$\(\1\)"?\)/g, (_all, _name, list: string, flag: string) =>
    expand(list.replace(/\$\(wildcard (.*)\)/, '$1'), variables)
      .split(/\s+/)
      .map((one) => flag + one)
      .join(' '),
  );

/** A command may continue after a backslash or, in YAML, on a line that starts with a flag. */
function commandsIn(text: string): readonly { readonly line: number; readonly text: string }[] {
  const commands: { line: number; text: string }[] = [];
  for (const [at, line] of text.split(/\r?\n/).entries()) {
    const last = commands.at(-1);
    if (/^\s*#/.test(line) || line.length > 4000) continue;
    if (last && (last.text.endsWith('\\') || /^\s*--\w/.test(line))) {
      last.text = `${last.text.replace(/\\$/, '')} ${line.trim()}`;
    } else commands.push({ line: at + 1, text: line.trimEnd() });
  }
  return commands;
}

const patchFlag = /(?:^|[\s(])(?:--config-patch(-control-plane|-worker)?|--patch(?:-file)?|-p)[= ]+@?([^\s;)`]+)/g;

/** Drops unknown directories from the path. Returns null if the file name is unknown, as in a loop over nodes. */
function toPathGlob(argument: string): string | null {
  const steps = argument.split('/');
  const known = steps.slice(steps.findLastIndex((step) => step.includes(unknown) || /^\.*$/.test(step)) + 1);
  return known.length === 0 || known[0]?.startsWith('*') ? null : known.join('/');
}

function roleIn(rest: string, isGenerate: boolean): Role | null {
  const named = isGenerate ? (/(?:--output-types|-t)[= ]+(\S+)/.exec(rest)?.[1] ?? '') : rest;
  const [isControlPlane, isWorker] = [/control-?plane/.test(named), /worker/.test(named)];
  if (isControlPlane === isWorker) return null;
  return isWorker ? 'worker' : 'controlplane';
}

export function patchCallsIn(file: string, text: string): readonly PatchCall[] {
  const commands = commandsIn(text);
  const variables = variablesIn(commands.map((one) => one.text));
  return commands.flatMap(({ line, text: written }): readonly PatchCall[] => {
    if (!/patch|talosctl/i.test(written) || /\bkubectl\b/.test(written)) return [];
    const command = expand(withoutLoops(written, variables), variables).replace(/["']/g, '');
    const patches = [...command.matchAll(patchFlag)].flatMap(([, flag, argument = '']): readonly PatchArgument[] => {
      const pattern = toPathGlob(argument);
      const role = flag === '-worker' ? 'worker' : 'controlplane';
      return pattern === null ? [] : [{ pattern, role: flag ? role : null }];
    });
    if (patches.length === 0) return [];
    const rest = command.replace(patchFlag, ' ');
    const isGenerate = /\bgen config\b/.test(rest);
    const named = /\s(?:--nodes|-n)[= ]+(\S+)/.exec(rest)?.[1]?.split(',') ?? [];
    const nodes = named.filter((one) => /^[\w.:-]+$/.test(one));
    return [{ file, line, isGenerate, role: roleIn(rest, isGenerate), nodes, patches }];
  });
}

const recipeFile = /^(?:(?:GNU)?makefile|justfile|.*taskfile.*\.ya?ml|.*\.(?:sh|bash|mk|just|md))$/i;
const taskFile = /\.(?:ya?ml|just)$/;

async function listed(folder: string, names: RegExp, signal: AbortSignal, levels?: number) {
  const list = await listFiles(folder, names, signal, levels).catch(() => null);
  return list && 'files' in list ? list.files : [];
}

/** Searches the folder and its parents in the repository. Scripts come first, because a README also has examples. */
export async function readPatchCalls(folder: string, signal: AbortSignal): Promise<readonly PatchCall[]> {
  const files: ListedFile[] = [...(await listed(folder, recipeFile, signal))];
  for (const above of await upwards(folder)) {
    files.push(
      ...(await listed(above, recipeFile, signal, 1)),
      ...(await listed(path.join(above, 'scripts'), recipeFile, signal, 2)),
      ...(await listed(path.join(above, '.taskfiles'), taskFile, signal, 2)),
    );
  }
  const isText = (file: string): number => Number(/\.md$/i.test(file));
  const calls: PatchCall[] = [];
  for (const file of [...new Set(files.map((one) => one.path))].sort((a, b) => isText(a) - isText(b))) {
    const found = await readTextFile(file);
    if (found && 'text' in found && /patch|talosctl/i.test(found.text))
      calls.push(...patchCallsIn(sanitizeLine(path.relative(folder, file)), found.text));
  }
  return calls;
}
