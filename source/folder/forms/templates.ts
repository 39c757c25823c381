import { isIP } from 'node:net';
import { getConfigurationFacts } from '../../domain/drift/facts-of.ts';
import { isOpenValue } from '../../domain/drift/open-values.ts';
import { type NamedValue, roleCalled } from './conditions.ts';
import { fillTemplate, type Names, parseVariables } from './fill.ts';
import {
  type FolderForm,
  type FormDefinition,
  type FormFiles,
  type FormNode,
  type FormProgram,
  nodePlaceholder,
} from './form.ts';
import { type Layer, parseLayer, wantedWith } from './layer.ts';

type Role = NonNullable<FormNode['role']>;

const mark = /^(?:mod\.just|\.?justfile|(?:GNU)?makefile)$/i;
const template = /\.ya?ml\.j2$/;
const ending = /\.ya?ml(?:\.j2)?$/;
/** The file's name becomes a command argument, so it must not look like an option or be special to a shell. */
const machine = /^(?:nodes|hosts|machines|control-?planes?|workers?)\/(?:.*\/)?\w[\w.:-]*\.ya?ml(?:\.j2)?$/;
const recipe = /^(render[\w-]*) +\w+ *:/m;

/** Templates with these names apply to all machines, in this order. */
const shared = ['cluster', 'machineconfig', 'base', 'common', 'all'];

const getFileStem = (file: string): string => file.replace(/^.*\//, '').replace(ending, '');
const isOfTalosText = (text: string): boolean => /^(?:machine:|cluster:|apiVersion: v1alpha1\b)/m.test(text);
/** Only a complete configuration has a token. A patch does not. */
const isWhole = (text = ''): boolean => /^version: /m.test(text) && /^ +token: /m.test(text);
const roleOfFile = (file: string): Role | null => roleCalled(getFileStem(file).replace(/[-_.]?config$/, ''));

/** Looks for a per-machine target such as `render-%`, or for a target that takes the machine as a variable. */
function makeCommand(text: string): readonly string[] | null {
  const each = /^(render[\w-]*[-/])%\s*:/m.exec(text)?.[1];
  if (each !== undefined) return ['make', '--silent', `${each}${nodePlaceholder}`];
  const [, name, recipe = ''] = /^(render[\w-]*)\s*:.*((?:\n\t.*)+)/m.exec(text) ?? [];
  const variable = /\$[({](node|host|machine)[)}]/i.exec(recipe)?.[1];
  return name && variable ? ['make', '--silent', name, `${variable}=${nodePlaceholder}`] : null;
}

/** The render recipe may be in a module, so it is called the same way that the recipes call each other. */
function justCommand(text: string): readonly string[] | null {
  const name = recipe.exec(text)?.[1];
  if (name === undefined) return null;
  const names = [...text.matchAll(/^([a-z][\w-]*)(?: [^:\n]*)?:(?!=)/gm)].map(([, one]) => one);
  const called = new RegExp(`\\bjust ((?:[\\w-]+ )*)(?:${names.join('|')})\\b`).exec(text)?.[1] ?? '';
  return ['just', ...called.split(' ').filter(Boolean), name, nodePlaceholder];
}

/** Resolves a variable named after the role, e.g. ENV.IS_CONTROLPLANE or machine_type, which recipes set per machine. */
function roleValue(name: string, role: Role): NamedValue | null {
  const word = name.replace(/^ENV\./, '');
  if (/^(?:machine|node)?_?(?:type|role)$/i.test(word)) return { role };
  const flag = roleCalled(word.replace(/^is_?|_?node$/gi, ''));
  return flag === null ? null : flag === role;
}

function namesFor(text: string, variables: Names, role: Role | null): Names {
  const used = [...text.matchAll(/\{%[\s\S]*?%\}/g)].flatMap(([one]) => one.match(/[\w.]+/g) ?? []);
  const ofRole = used.flatMap((name) => {
    const value = role && roleValue(name, role);
    return value === null ? [] : [[name, value] as const];
  });
  return new Map([...variables, ...ofRole]);
}

/** Holds the folder's files and the templates that do not belong to a single machine. */
interface Templates {
  readonly files: FormFiles;
  readonly variables: Names;
  readonly forAll: readonly string[];
  readonly forRoles: readonly string[];
  /** The names of these templates do not show which machines they apply to. */
  readonly unclear: readonly string[];
}

function layerAt({ files, variables }: Templates, file: string, role: Role | null): Layer {
  const text = files.get(file) ?? '';
  return parseLayer(file, fillTemplate(text, namesFor(text, variables, role)), text);
}

/** The machine's own template decides its role, or else its folder, its file name or a template for all machines. */
function statedRole(all: Templates, file: string): Role | null {
  const writtenIn = (name: string): Role | null => getConfigurationFacts(layerAt(all, name, null).documents).role;
  const folders = file.split('/').slice(0, -1).map(roleCalled);
  return [writtenIn(file), ...folders, roleOfFile(file), ...all.forAll.map(writtenIn)].find(Boolean) ?? null;
}

function nodeIn(all: Templates, file: string, stated = statedRole(all, file)): FormNode {
  const { files, forAll, forRoles, unclear } = all;
  const role = stated ?? (forRoles.some((one) => roleOfFile(one) === 'worker') ? null : 'controlplane');
  const names = [...new Set([...forAll, ...forRoles.filter((one) => role && roleOfFile(one) === role), file])];
  // A complete configuration is not merged onto another one.
  const wholes = names.filter((name) => isWhole(files.get(name)));
  const used = [...wholes.slice(-1), ...names.filter((name) => !wholes.includes(name))];
  const layers = [
    ...used.map((name) => layerAt(all, name, stated)),
    ...unclear.map((name) => parseLayer(name, null, files.get(name) ?? '')),
  ];
  const id = getFileStem(file);
  const { hostname, addresses } = getConfigurationFacts(layerAt(all, file, stated).documents);
  return {
    name: hostname === null || isOpenValue(hostname) ? id : hostname,
    id,
    addresses: isIP(id) === 0 ? addresses : [...new Set([id, ...addresses])],
    role,
    place: { file, line: 1 },
    wanted: wantedWith({ talos: null, kubernetes: null, schematic: null }, layers),
    layers,
    own: {},
  };
}

/** If there are no per-machine files, a complete template stands for all machines of a role. */
function nodesOfRoles(all: Templates): readonly FormNode[] {
  return (['controlplane', 'worker'] as const).flatMap((role) => {
    const names = [...all.forAll, ...all.forRoles.filter((one) => roleOfFile(one) === role)];
    const file = names.at(-1);
    if (!file || !names.some((name) => isWhole(all.files.get(name)))) return [];
    if ((statedRole(all, file) ?? role) !== role) return [];
    return [{ ...nodeIn(all, file, role), name: role, addresses: [], isForRole: true }];
  });
}

function findGeneratorCommand(files: FormFiles, nodes: readonly FormNode[]): FormProgram {
  const command = [...files]
    .filter(([file]) => mark.test(file))
    .map(([file, text]) => (/makefile$/i.test(file) ? makeCommand : justCommand)(text))
    .find((one) => one !== null);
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

function read(files: FormFiles): FolderForm | null {
  const textOf = (file: string): string => files.get(file) ?? '';
  const top = [...files.keys()].filter(
    (file) => !file.includes('/') && template.test(file) && isOfTalosText(textOf(file)),
  );
  const forRoles = top.filter((file) => roleOfFile(file) !== null);
  const named = shared.flatMap((name) => top.filter((file) => getFileStem(file) === name));
  const others = top.filter((file) => !forRoles.includes(file) && !named.includes(file));
  const own = others.filter((file) => /^\w[\w.:-]*$/.test(file) && /^ *hostname: *["']?\w/m.test(textOf(file)));
  const rest = others.filter((file) => !own.includes(file));
  const forAll = [...rest.filter((file) => rest.length === 1 && isWhole(textOf(file))), ...named];
  const variables = new Map(
    [...parseVariables(textOf('.env'))].flatMap(([name, { value }]) =>
      isOpenValue(value) ? [] : [[`ENV.${name}`, value] as const],
    ),
  );
  const all = { files, variables, forAll, forRoles, unclear: rest.filter((file) => !forAll.includes(file)) };
  const hasBase = top.some((file) => isWhole(textOf(file)));
  const machines = [...files.keys()].filter(
    (file) => machine.test(file) && (template.test(file) || (hasBase && isOfTalosText(textOf(file)))),
  );
  const single = [...machines, ...own].map((file) => nodeIn(all, file));
  const nodes = single.length > 0 ? single : nodesOfRoles(all);
  if (nodes.length === 0) return null;
  return {
    nodes,
    program: findGeneratorCommand(files, nodes),
    mistakes: [],
    notes: [],
    home: (node) => ({
      file: node?.place.file ?? forAll[0] ?? 'cluster.yaml.j2',
      where: 'merged into what is there',
      write: (text) => text,
    }),
  };
}

/** Jinja templates are either at the top of the folder, or only in nodes/ next to a justfile or Makefile. */
export const templates: readonly FormDefinition[] = [
  { marks: [template], read },
  { marks: [mark, /^nodes$/], read },
];
