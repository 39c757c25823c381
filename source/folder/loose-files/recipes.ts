import path from 'node:path';
import { readTextFile } from '../../config/read-file.ts';
import type { NodeRole } from '../../domain/cluster/nodes/node.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { listFoldersUpToRepoRoot } from '../find-folder.ts';
import { type ListedFile, listFiles } from '../list-files.ts';

export interface PatchArgument {
  /** The end of the patch's path, and may contain `*`. */
  readonly pattern: string;
  /** The role comes from `--config-patch-control-plane` or `--config-patch-worker`. */
  readonly role: NodeRole | null;
}

/** Describes a command with patches that was found in a script, Makefile, Taskfile, justfile or README. It is never run. */
export interface ScriptPatchCommand {
  readonly file: string;
  readonly line: number;
  readonly isGenerate: boolean;
  /** The role of the configuration that the command generates or patches, if it names only one. */
  readonly role: NodeRole | null;
  /** The values of `--nodes`, except variables. */
  readonly nodes: readonly string[];
  readonly patches: readonly PatchArgument[];
}

/** This marker replaces a value that is only known when the script runs. */
const unknownValueMarker = '\uFFFD';

const variableUsePattern = /\$\$?\{(\w+)[^{}]*\}|\$\((\w+)\)|\$\$?(\w+)|\{\{-?\s*\.?(\w+)[^{}]*\}\}|\$?\{\{[^{}]*\}\}/g;
const variableDefinitionPattern = /^\s*(?:(?:export|local|readonly)\s+)?(\w+)(?:\s*[:?]?=\s*|: +)(.+)$/;
const forLoopPattern = /\bfor (\w+) in ([^;]+)/;

type ScriptVariables = ReadonlyMap<string, string>;

/** A variable that is assigned several different values is treated as unknown. */
function collectVariables(lines: readonly string[]): ScriptVariables {
  const found = new Map<string, string>();
  for (const line of lines) {
    const [, name, written] = forLoopPattern.exec(line) ?? variableDefinitionPattern.exec(line) ?? [];
    if (name === undefined || written === undefined) continue;
    const value = written.replace(/\$\(wildcard ([^()]*)\)/g, '$1').replace(/["']|\s#.*/g, '');
    const isKnown = !/`|\$\(\w+\s/.test(value) && value.length < 2000 && (found.get(name) ?? value) === value;
    found.set(name, isKnown ? value.trim() : unknownValueMarker);
  }
  return found;
}

function expandVariables(text: string, variables: ScriptVariables, depth = 3): string {
  return text.replace(variableUsePattern, (_all, ...names: readonly unknown[]) => {
    const value = variables.get(String(names.slice(0, 4).find((name) => name !== undefined)));
    return value === undefined || depth === 0
      ? unknownValueMarker
      : expandVariables(value, variables, depth - 1).slice(0, 2000);
  });
}

/** Expands loops such as `$(foreach patch,$(PATCHES),--config-patch @$(patch))`. */
const expandMakeForeach = (text: string, variables: ScriptVariables): string =>
  text.replace(/\$\(foreach (\w+), *([^,]*),([^,$]*)\$\(\1\)"?\)/g, (_all, _name, list: string, flag: string) =>
    expandVariables(list.replace(/\$\(wildcard (.*)\)/, '$1'), variables)
      .split(/\s+/)
      .map((flagValue) => flag + flagValue)
      .join(' '),
  );

/** A command may continue after a backslash or, in YAML, on a line that starts with a flag. */
function splitCommands(text: string): readonly { readonly line: number; readonly text: string }[] {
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

const patchFlagPattern =
  /(?:^|[\s(])(?:--config-patch(-control-plane|-worker)?|--patch(?:-file)?|-p)[= ]+@?([^\s;)`]+)/g;

/** Drops unknown directories from the path. Returns null if the file name is unknown, as in a loop over nodes. */
function toPathGlob(argument: string): string | null {
  const steps = argument.split('/');
  const known = steps.slice(steps.findLastIndex((step) => step.includes(unknownValueMarker) || /^\.*$/.test(step)) + 1);
  return known.length === 0 || known[0]?.startsWith('*') ? null : known.join('/');
}

function findCommandRole(rest: string, isGenerate: boolean): NodeRole | null {
  const named = isGenerate ? (/(?:--output-types|-t)[= ]+(\S+)/.exec(rest)?.[1] ?? '') : rest;
  const isControlPlane = /control-?plane/.test(named);
  const isWorker = /worker/.test(named);
  if (isControlPlane === isWorker) return null;
  return isWorker ? 'worker' : 'controlplane';
}

export function parseScriptPatchCommands(file: string, text: string): readonly ScriptPatchCommand[] {
  const commands = splitCommands(text);
  const variables = collectVariables(commands.map((command) => command.text));
  return commands.flatMap(({ line, text: written }): readonly ScriptPatchCommand[] => {
    if (!/patch|talosctl/i.test(written) || /\bkubectl\b/.test(written)) return [];
    const command = expandVariables(expandMakeForeach(written, variables), variables).replace(/["']/g, '');
    const patches = [...command.matchAll(patchFlagPattern)].flatMap(
      ([, flag, argument = '']): readonly PatchArgument[] => {
        const pattern = toPathGlob(argument);
        const role = flag === '-worker' ? 'worker' : 'controlplane';
        return pattern === null ? [] : [{ pattern, role: flag ? role : null }];
      },
    );
    if (patches.length === 0) return [];
    const rest = command.replace(patchFlagPattern, ' ');
    const isGenerate = /\bgen config\b/.test(rest);
    const named = /\s(?:--nodes|-n)[= ]+(\S+)/.exec(rest)?.[1]?.split(',') ?? [];
    const nodes = named.filter((namedNode) => /^[\w.:-]+$/.test(namedNode));
    return [{ file, line, isGenerate, role: findCommandRole(rest, isGenerate), nodes, patches }];
  });
}

const recipeFilePattern = /^(?:(?:GNU)?makefile|justfile|.*taskfile.*\.ya?ml|.*\.(?:sh|bash|mk|just|md))$/i;
const taskFilePattern = /\.(?:ya?ml|just)$/;

async function listFilesOrEmpty(folder: string, names: RegExp, signal: AbortSignal, levels?: number) {
  const list = await listFiles(folder, names, signal, levels).catch(() => null);
  return list && 'files' in list ? list.files : [];
}

/** Finds patch commands in the folder and its parents. Scripts come before READMEs, which may only show examples. */
export async function findScriptPatchCommands(
  folder: string,
  signal: AbortSignal,
): Promise<readonly ScriptPatchCommand[]> {
  const files: ListedFile[] = [...(await listFilesOrEmpty(folder, recipeFilePattern, signal))];
  for (const above of await listFoldersUpToRepoRoot(folder)) {
    files.push(
      ...(await listFilesOrEmpty(above, recipeFilePattern, signal, 1)),
      ...(await listFilesOrEmpty(path.join(above, 'scripts'), recipeFilePattern, signal, 2)),
      ...(await listFilesOrEmpty(path.join(above, '.taskfiles'), taskFilePattern, signal, 2)),
    );
  }
  const readmeRank = (file: string): number => Number(/\.md$/i.test(file));
  const calls: ScriptPatchCommand[] = [];
  for (const file of [...new Set(files.map((listedFile) => listedFile.path))].sort(
    (a, b) => readmeRank(a) - readmeRank(b),
  )) {
    const found = await readTextFile(file);
    if (found && 'text' in found && /patch|talosctl/i.test(found.text))
      calls.push(...parseScriptPatchCommands(sanitizeLine(path.relative(folder, file)), found.text));
  }
  return calls;
}
