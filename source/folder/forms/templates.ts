import { isIP } from 'node:net';
import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import { isValuePlaceholder } from '../../domain/drift/placeholder-values.ts';
import { parseRoleName, type TemplateValue } from './conditions.ts';
import { fillTemplate, parseVariables, type TemplateVariables } from './fill-template.ts';
import {
  type FolderFormatDefinition,
  type GeneratorCommand,
  nodePlaceholder,
  type ParsedToolFolder,
  type TextsByPath,
  type ToolFolderNode,
} from './form.ts';
import { type PatchLayer, parseLayer, resolveDesiredVersions } from './layer.ts';

type Role = NonNullable<ToolFolderNode['role']>;

const recipeFilePattern = /^(?:mod\.just|\.?justfile|(?:GNU)?makefile)$/i;
const jinjaFilePattern = /\.ya?ml\.j2$/;
const extensionPattern = /\.ya?ml(?:\.j2)?$/;
/** The file's name becomes a command argument, so it must not look like an option or be special to a shell. */
const machineFilePattern = /^(?:nodes|hosts|machines|control-?planes?|workers?)\/(?:.*\/)?\w[\w.:-]*\.ya?ml(?:\.j2)?$/;
const renderRecipePattern = /^(render[\w-]*) +\w+ *:/m;

/** Templates with these names apply to all machines, in this order. */
const sharedTemplateNames = ['cluster', 'machineconfig', 'base', 'common', 'all'];

const getFileStem = (file: string): string => file.replace(/^.*\//, '').replace(extensionPattern, '');
/** A secrets bundle has a `cluster` too. */
const isTalosConfigText = (text: string): boolean =>
  /^(?:machine:|cluster:|apiVersion: v1alpha1\b)/m.test(text) && !/^trustdinfo:/m.test(text);
/** Only a complete configuration has a token. A patch does not. */
const isCompleteConfig = (text = ''): boolean => /^version: /m.test(text) && /^ +token: /m.test(text);
const getRoleFromFileName = (file: string): Role | null =>
  parseRoleName(getFileStem(file).replace(/[-_.]?config$/, ''));

/** Looks for a per-machine target such as `render-%`, or for a target that takes the machine as a variable. */
function findMakeCommand(text: string): readonly string[] | null {
  const each = /^(render[\w-]*[-/])%\s*:/m.exec(text)?.[1];
  if (each !== undefined) return ['make', '--silent', `${each}${nodePlaceholder}`];
  const [, name, recipe = ''] = /^(render[\w-]*)\s*:.*((?:\n\t.*)+)/m.exec(text) ?? [];
  const variable = /\$[({](node|host|machine)[)}]/i.exec(recipe)?.[1];
  return name && variable ? ['make', '--silent', name, `${variable}=${nodePlaceholder}`] : null;
}

/** Builds the `just` command for the render recipe. Its module prefix is copied from how recipes call each other. */
function findJustCommand(text: string): readonly string[] | null {
  const name = renderRecipePattern.exec(text)?.[1];
  if (name === undefined) return null;
  const names = [...text.matchAll(/^([a-z][\w-]*)(?: [^:\n]*)?:(?!=)/gm)].map(([, item]) => item);
  const called = new RegExp(`\\bjust ((?:[\\w-]+ )*)(?:${names.join('|')})\\b`).exec(text)?.[1] ?? '';
  return ['just', ...called.split(' ').filter(Boolean), name, nodePlaceholder];
}

/** Resolves a variable named after the role, e.g. ENV.IS_CONTROLPLANE or machine_type, which recipes set per machine. */
function getRoleVariableValue(name: string, role: Role): TemplateValue | null {
  const word = name.replace(/^ENV\./, '');
  if (/^(?:machine|node)?_?(?:type|role)$/i.test(word)) return { role };
  const flag = parseRoleName(word.replace(/^is_?|_?node$/gi, ''));
  return flag === null ? null : flag === role;
}

function withRoleVariables(text: string, variables: TemplateVariables, role: Role | null): TemplateVariables {
  const used = [...text.matchAll(/\{%[\s\S]*?%\}/g)].flatMap(([block]) => block.match(/[\w.]+/g) ?? []);
  const roleVariables = used.flatMap((name) => {
    const value = role && getRoleVariableValue(name, role);
    return value === null ? [] : [[name, value] as const];
  });
  return new Map([...variables, ...roleVariables]);
}

/** Holds the folder's files and the templates that do not belong to a single machine. */
interface TemplateSet {
  readonly files: TextsByPath;
  readonly variables: TemplateVariables;
  readonly forAll: readonly string[];
  readonly forRoles: readonly string[];
  /** The names of these templates do not show which machines they apply to. */
  readonly unclear: readonly string[];
}

function readTemplateLayer({ files, variables }: TemplateSet, file: string, role: Role | null): PatchLayer {
  const text = files.get(file) ?? '';
  return parseLayer(file, fillTemplate(text, withRoleVariables(text, variables, role)), text);
}

/** Takes the role from the first that names one: the machine's template, its folder, its file name, a shared template. */
function findDeclaredRole(all: TemplateSet, file: string): Role | null {
  const readRole = (name: string): Role | null => getConfigFacts(readTemplateLayer(all, name, null).documents).role;
  const folders = file.split('/').slice(0, -1).map(parseRoleName);
  return [readRole(file), ...folders, getRoleFromFileName(file), ...all.forAll.map(readRole)].find(Boolean) ?? null;
}

function readNode(all: TemplateSet, file: string, stated = findDeclaredRole(all, file)): ToolFolderNode {
  const { files, forAll, forRoles, unclear } = all;
  const role =
    stated ?? (forRoles.some((candidate) => getRoleFromFileName(candidate) === 'worker') ? null : 'controlplane');
  const names = [
    ...new Set([...forAll, ...forRoles.filter((candidate) => role && getRoleFromFileName(candidate) === role), file]),
  ];
  // Only the last complete configuration is used as the base, because complete ones are not merged with each other.
  const completeFiles = names.filter((name) => isCompleteConfig(files.get(name)));
  const used = [...completeFiles.slice(-1), ...names.filter((name) => !completeFiles.includes(name))];
  const layers = [
    ...used.map((name) => readTemplateLayer(all, name, stated)),
    ...unclear.map((name) => parseLayer(name, null, files.get(name) ?? '')),
  ];
  const id = getFileStem(file);
  const { hostname, addresses } = getConfigFacts(readTemplateLayer(all, file, stated).documents);
  return {
    name: hostname === null || isValuePlaceholder(hostname) ? id : hostname,
    id,
    addresses: isIP(id) === 0 ? addresses : [...new Set([id, ...addresses])],
    role,
    place: { file, line: 1 },
    wanted: resolveDesiredVersions({ talos: null, kubernetes: null, schematic: null }, layers),
    layers,
    own: {},
  };
}

/** If there are no per-machine files, a complete template stands for all machines of a role. */
function listRoleTemplateEntries(all: TemplateSet): readonly ToolFolderNode[] {
  return (['controlplane', 'worker'] as const).flatMap((role) => {
    const names = [...all.forAll, ...all.forRoles.filter((candidate) => getRoleFromFileName(candidate) === role)];
    const file = names.at(-1);
    if (!file || !names.some((name) => isCompleteConfig(all.files.get(name)))) return [];
    if ((findDeclaredRole(all, file) ?? role) !== role) return [];
    return [{ ...readNode(all, file, role), name: role, addresses: [], isForRole: true }];
  });
}

function findGeneratorCommand(files: TextsByPath, nodes: readonly ToolFolderNode[]): GeneratorCommand {
  const command = [...files]
    .filter(([file]) => recipeFilePattern.test(file))
    .map(([file, text]) => (/makefile$/i.test(file) ? findMakeCommand : findJustCommand)(text))
    .find((commandWords) => commandWords !== null);
  if (command && !nodes[0]?.isForRole) {
    return { command, refusal: null, asksUser: [...files.values()].some((text) => text.includes('op://')) };
  }
  const refusal = {
    file: nodes[0]?.place.file ?? '',
    line: null,
    reason: 'no recipe here renders the templates, so only the values that are written in them are compared',
    next: 'Set a command that prints the configuration of a node: configCommand in config.json.',
  };
  return { command: [], refusal };
}

function readTemplateFolder(files: TextsByPath): ParsedToolFolder | null {
  const textOf = (file: string): string => files.get(file) ?? '';
  const top = [...files.keys()].filter(
    (file) => !file.includes('/') && jinjaFilePattern.test(file) && isTalosConfigText(textOf(file)),
  );
  const forRoles = top.filter((file) => getRoleFromFileName(file) !== null);
  const named = sharedTemplateNames.flatMap((name) => top.filter((file) => getFileStem(file) === name));
  const others = top.filter((file) => !forRoles.includes(file) && !named.includes(file));
  const own = others.filter((file) => /^\w[\w.:-]*$/.test(file) && /^ *hostname: *["']?\w/m.test(textOf(file)));
  const rest = others.filter((file) => !own.includes(file));
  const forAll = [...rest.filter((file) => rest.length === 1 && isCompleteConfig(textOf(file))), ...named];
  const variables = new Map(
    [...parseVariables(textOf('.env'))].flatMap(([name, { value }]) =>
      isValuePlaceholder(value) ? [] : [[`ENV.${name}`, value] as const],
    ),
  );
  const all = { files, variables, forAll, forRoles, unclear: rest.filter((file) => !forAll.includes(file)) };
  const hasBase = top.some((file) => isCompleteConfig(textOf(file)));
  const machines = [...files.keys()].filter(
    (file) =>
      machineFilePattern.test(file) && (jinjaFilePattern.test(file) || (hasBase && isTalosConfigText(textOf(file)))),
  );
  const single = [...machines, ...own].map((file) => readNode(all, file));
  const nodes = single.length > 0 ? single : listRoleTemplateEntries(all);
  if (nodes.length === 0) return null;
  return {
    nodes,
    program: findGeneratorCommand(files, nodes),
    fileErrors: [],
    notes: [],
    home: (node) => ({
      file: node?.place.file ?? forAll[0] ?? 'cluster.yaml.j2',
      where: 'merged into what is there',
      write: (text) => text,
    }),
  };
}

/** Jinja templates are either at the top of the folder, or only in nodes/ next to a justfile or Makefile. */
export const jinjaFormats: readonly FolderFormatDefinition[] = [
  { marks: [jinjaFilePattern], read: readTemplateFolder },
  { marks: [recipeFilePattern, /^nodes$/], read: readTemplateFolder },
];
