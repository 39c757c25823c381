import type { FolderNote } from '../../domain/drift/drift-state.ts';
import { vanillaSchematicId } from '../../domain/talos/image-reference.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import type { TemplateValue } from './conditions.ts';
import { fillTemplate, type TemplateVariables } from './fill-template.ts';
import {
  type FolderFormatDefinition,
  outputPlaceholder,
  type ParsedToolFolder,
  type TextsByPath,
  type ToolFolderNode,
} from './form.ts';
import { asPlainTemplate, type PatchLayer, parseLayer, resolveDesiredVersions, withVersionPrefix } from './layer.ts';
import { readMainFile, type ToolMainFile } from './main-file.ts';
import { computeSchematicId } from './schematic-id.ts';

const mainFilePattern = /^topf\.ya?ml$/;
const patchFilePattern = /\.ya?ml(?:\.tpl)?$/;
const isTemplate = (file: string): boolean => file.endsWith('.tpl');

/** Normalises a path to match the keys of `files`: no leading "./", and a trailing slash. */
const toFolderPrefix = (path: string): string => path.replace(/^\.(?:\/|$)/, '').replace(/([^/])$/, '$1/');

/** Sorts paths by name, keeping the contents of each folder together. */
const comparePaths = (first: string, other: string): number => {
  const [a, b] = [first, other].map((file) => file.replaceAll('/', '\0')) as [string, string];
  return a < b ? -1 : 1;
};

/** Returns a name such as ".Node.Data.disk" for each leaf of the value. */
function flattenVariables(prefix: string, value: unknown): readonly (readonly [string, TemplateValue])[] {
  if (typeof value !== 'object' || value === null) {
    return value === null || value === undefined ? [] : [[prefix, value as TemplateValue]];
  }
  return Object.entries(value).flatMap(([key, fieldValue]) => flattenVariables(`${prefix}.${key}`, fieldValue));
}

const listClasses = (main: ToolMainFile, index: number): readonly string[] =>
  main.list('nodes', index, 'classes').flatMap((_, at) => main.text('nodes', index, 'classes', at) ?? []);

const getPatchesPrefix = (main: ToolMainFile): string => toFolderPrefix(main.text('patchesDir') ?? '');

/** In the order in which topf merges them (`Load` in its internal/patches, 0.7.0). */
function listPatchFolders(main: ToolMainFile, index: number): readonly string[] {
  const [role, host] = ['role', 'host'].map((key) => main.text('nodes', index, key) ?? '');
  const classes = listClasses(main, index).map((name) => `class/${name}`);
  return ['all', role, ...classes, `node/${host}`].map((folder) => `${getPatchesPrefix(main)}${folder}/`);
}

function getNodeVariables(main: ToolMainFile, index: number): TemplateVariables {
  const [host, role, ip] = ['host', 'role', 'ip'].map((key) => main.at('nodes', index, key));
  return new Map([
    ...flattenVariables('.ClusterName', main.at('clusterName')),
    ...flattenVariables('.ClusterEndpoint', main.at('clusterEndpoint')),
    ...flattenVariables('.KubernetesVersion', main.at('kubernetesVersion')),
    ...flattenVariables('.TalosVersion', main.at('talosVersion')),
    ...flattenVariables('.Data', main.at('data')),
    ...flattenVariables('.Node.Host', host),
    ...flattenVariables('.Node.Role', role),
    ...flattenVariables('.Node.IP', ip),
    ['.Node.Classes', { list: listClasses(main, index) }],
    ...flattenVariables('.Node.Data', main.at('nodes', index, 'data')),
  ]);
}

function readFolderLayers(files: TextsByPath, folder: string, names: TemplateVariables): readonly PatchLayer[] {
  return [...files]
    .filter(([file]) => file.startsWith(folder) && patchFilePattern.test(file.slice(folder.length)))
    .toSorted(([firstPath], [other]) => comparePaths(firstPath, other))
    .map(([file, text]) =>
      parseLayer(file, isTemplate(file) ? fillTemplate(text, names) : asPlainTemplate(text), text),
    );
}

/** The value is either an ID or "@" followed by the path of a schematic file. */
function resolveSchematicId(files: TextsByPath, written: string | null, names: TemplateVariables): string | null {
  if (written === null) return vanillaSchematicId;
  if (!written.startsWith('@')) return written;
  const file = written.slice(1).replace(/^\.\//, '');
  const text = files.get(file) ?? '';
  const filled = isTemplate(file) ? fillTemplate(text, names) : asPlainTemplate(text);
  if (filled?.left.trim() !== '') return null;
  const read = parseConfigDocuments(filled.text);
  return 'documents' in read ? computeSchematicId(read.documents[0]?.value) : null;
}

function readNode(files: TextsByPath, main: ToolMainFile, index: number): ToolFolderNode | null {
  const path = ['nodes', index] as const;
  const name = main.text(...path, 'host');
  const role = main.text(...path, 'role');
  if (name === null) return null;
  const text = (key: string): string | null => main.text(...path, key) ?? main.text(key);
  const locate = (key: string) => main.place(...path, key) ?? main.place(key);
  const names = getNodeVariables(main, index);
  const layers = listPatchFolders(main, index).flatMap((folder) => readFolderLayers(files, folder, names));
  const base = {
    talos: withVersionPrefix(text('talosVersion')),
    kubernetes: withVersionPrefix(main.text('kubernetesVersion')),
    schematic: resolveSchematicId(files, text('schematicId'), names),
  };
  return {
    name,
    id: name,
    addresses: [main.text(...path, 'ip')].filter((ip) => ip !== null),
    role: role === 'worker' ? 'worker' : 'controlplane',
    place: main.place(...path) ?? { file: main.file, line: 1 },
    wanted: resolveDesiredVersions(base, layers),
    layers,
    own: {
      talos: locate('talosVersion'),
      kubernetes: main.place('kubernetesVersion'),
      schematic: locate('schematicId'),
      hostname: main.place(...path, 'host'),
      clusterName: main.place('clusterName'),
      endpoint: main.place('clusterEndpoint'),
    },
  };
}

/** Warns about editor backup files, which an older topf would apply. */
function listEditorBackupNotes(files: TextsByPath, main: ToolMainFile): readonly FolderNote[] {
  const folders = main.list('nodes').flatMap((_, index) => listPatchFolders(main, index));
  return [...files.keys()]
    .filter((file) => /\.ya?ml/.test(file) && !patchFilePattern.test(file))
    .filter((file) => folders.some((folder) => file.startsWith(folder)))
    .map((file) => ({
      file,
      line: null,
      reason: 'not compared, but topf before 0.7 reads this copy as a patch',
      next: 'Delete it, or move it out of the folder.',
    }));
}

/** A class may be empty, but topf fails if its folder is missing. */
const listEmptyClassNotes = (files: TextsByPath, main: ToolMainFile): readonly FolderNote[] =>
  main.list('nodes').flatMap((_, index) =>
    listClasses(main, index)
      .map((name) => `${getPatchesPrefix(main)}class/${name}/`)
      .filter((folder) => !folder.startsWith('/') && !folder.includes('../'))
      .filter((folder) => !files.keys().some((file) => file.startsWith(folder)))
      .map((folder) => ({
        file: main.file,
        line: main.place('nodes', index, 'classes')?.line ?? null,
        reason: `no patch was found in ${folder}`,
        next: 'Correct the name of the class: topf fails if that folder does not exist.',
      })),
  );

/** Without the secrets file, topf would generate new secrets and might store them in clear text. */
function findMissingSecretsNote(files: TextsByPath, main: ToolMainFile): FolderNote | null {
  const file = (main.text('secretsPath') ?? 'secrets.yaml').replace(/^\.\//, '');
  const isElsewhere = /^(?:\/|\.\.)/.test(file) || main.text('secretsProvider') !== null;
  if (isElsewhere || files.has(file)) return null;
  return {
    file,
    line: null,
    reason: 'missing: topf would generate new secrets for the whole cluster, so it is not run',
    next: 'Put the file back, e.g. from a backup or the history of the repository.',
  };
}

export const topfFormat: FolderFormatDefinition = {
  marks: [mainFilePattern],
  read(files): ParsedToolFolder | null {
    const file = [...files.keys()].find((name) => mainFilePattern.test(name));
    if (file === undefined) return null;
    const main = readMainFile(files, file, null);
    const nodes = main.list('nodes').flatMap((_, index) => readNode(files, main, index) ?? []);
    const top = getPatchesPrefix(main);
    return {
      nodes,
      program: {
        // Without --confirm, topf would store new secrets if it finds none.
        command: ['topf', '--confirm=true', 'render', '--output', outputPlaceholder],
        refusal: findMissingSecretsNote(files, main),
        addsNothing: true,
      },
      fileErrors: main.fileError ? [main.fileError] : [],
      notes: [...listEditorBackupNotes(files, main), ...listEmptyClassNotes(files, main)],
      home: (node) => ({
        file: `${top}${node ? `node/${node.name}` : 'all'}/90-from-the-cluster.yaml`,
        where: null,
        write: (text) => text,
      }),
    };
  },
};
