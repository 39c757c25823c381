import { stringify } from 'yaml';
import type { FolderNote } from '../../domain/drift/drift-state.ts';
import { isValuePlaceholder } from '../../domain/drift/placeholder-values.ts';
import { parseImage, parseInstallerName, vanillaSchematicId } from '../../domain/talos/image-reference.ts';
import { compareVersions } from '../../domain/talos/versions.ts';
import { fillTemplate } from './fill-template.ts';
import {
  type FolderFormatDefinition,
  outputPlaceholder,
  type ParsedToolFolder,
  type TextsByPath,
  type ToolFieldLocations,
  type ToolFolderNode,
} from './form.ts';
import { type PatchLayer, parseLayer, resolveDesiredVersions, withVersionPrefix } from './layer.ts';
import { readMainFile, type ToolMainFile } from './main-file.ts';
import { findStaleOutputFiles } from './old-output.ts';
import { computeSchematicId } from './schematic-id.ts';

const mainFilePattern = /^talconfig\.ya?ml$/;
const variableFileNames = ['talenv.yaml', 'talenv.sops.yaml', 'talenv.yml', 'talenv.sops.yml'];
const secretsFilePattern = /^talsecret(?:\.sops)?\.ya?ml$/;
const defaultOutputFolder = 'clusterconfig/';

/** No release of talhelper supports this Talos version or any newer one. */
const firstUnsupportedTalos = 'v1.14.0';

/** A patch is either inline text or "@" followed by a file path. */
function readPatch(files: TextsByPath, main: ToolMainFile, ...path: readonly (string | number)[]): PatchLayer {
  const written = main.at(...path);
  if (typeof written !== 'string' || !written.startsWith('@')) return main.patch(...path);
  const file = written.slice(1).replace(/^\.\//, '');
  const original = files.get(file);
  if (original !== undefined) return parseLayer(file, fillTemplate(main.fill(original), new Map()), original);
  const place = main.place(...path);
  const fileError = { file: main.file, line: place?.line ?? null, reason: `there is no ${file}` };
  return { ...parseLayer(file, null, ''), fileError };
}

/** Early talhelper versions had these patch fields. They count as unreadable, as it is unknown if and when they apply. */
function readDeprecatedPatches(main: ToolMainFile, ...path: readonly (string | number)[]): readonly PatchLayer[] {
  return ['inlinePatch', 'configPatches'].flatMap((name) => {
    const place = main.place(...path, name);
    if (!place) return [];
    const unreadReason = `talhelper has deprecated ${name}: move its content to patches first`;
    const unread = parseLayer(main.file, null, stringify(main.at(...path, name)));
    return { ...unread, unreadReason, lineOf: () => place.line };
  });
}

const readPatches = (
  files: TextsByPath,
  main: ToolMainFile,
  ...path: readonly (string | number)[]
): readonly PatchLayer[] => [
  ...readDeprecatedPatches(main, ...path),
  ...main.list(...path, 'patches').map((_, index) => readPatch(files, main, ...path, 'patches', index)),
];

/** Covers the talhelper fields that map to the same configuration path in every Talos version that it supports. */
function buildToolFieldsLayer({ main, field, isControlPlane }: NodeEntry): PatchLayer {
  const schedules = main.at('allowSchedulingOnControlPlanes') ?? main.at('allowSchedulingOnMasters');
  const value = {
    machine: {
      ...(field('installDisk') ? { install: { disk: field('installDisk') } } : {}),
      nodeLabels: field('nodeLabels') ?? {},
      nodeAnnotations: field('nodeAnnotations') ?? {},
    },
    ...(isControlPlane && schedules === true ? { cluster: { allowSchedulingOnControlPlanes: true } } : {}),
  };
  return { ...parseLayer(main.file, null, ''), documents: [{ kind: 'v1alpha1', name: null, value }] };
}

/** `field` looks in the machine's own fields first, then in those of its group. */
interface NodeEntry {
  readonly main: ToolMainFile;
  readonly path: readonly ['nodes', number];
  readonly isControlPlane: boolean;
  readonly group: 'controlPlane' | 'worker';
  field(name: string): unknown;
}

function readNodeEntry(main: ToolMainFile, index: number): NodeEntry {
  const path = ['nodes', index] as const;
  const isControlPlane = main.at(...path, 'controlPlane') === true;
  const group = isControlPlane ? 'controlPlane' : 'worker';
  return {
    main,
    path,
    isControlPlane,
    group,
    field: (name) => main.at(...path, name) ?? main.at(group, name),
  };
}

function listNodeLayers(files: TextsByPath, entry: NodeEntry): readonly PatchLayer[] {
  const { main, path, group } = entry;
  const talos = withVersionPrefix(main.text('talosVersion'));
  const isOld = talos !== null && compareVersions(talos, firstUnsupportedTalos) < 0;
  return [
    ...(isOld ? [buildToolFieldsLayer(entry)] : []),
    ...(main.at(...path, 'overridePatches') === true ? [] : readPatches(files, main, group)),
    ...readPatches(files, main, ...path),
    // Unlike in other tools, the patches for all nodes come last.
    ...readPatches(files, main),
  ];
}

function getNodeSchematicId({ field }: NodeEntry): string | null {
  const image = parseImage(String(field('talosImageURL') ?? ''));
  if (image) return parseInstallerName(image)?.schematic ?? null;
  const schematic = field('schematic');
  return schematic === undefined ? vanillaSchematicId : computeSchematicId(schematic);
}

function locateToolFields({ main, path, group }: NodeEntry): ToolFieldLocations {
  const locate = (...names: readonly string[]) =>
    names.map((name) => main.place(...path, name) ?? main.place(group, name)).find((place) => place);
  return {
    talos: main.place('talosVersion'),
    kubernetes: main.place('kubernetesVersion'),
    schematic: locate('schematic', 'talosImageURL'),
    disk: locate('installDisk', 'installDiskSelector'),
    hostname: locate('hostname'),
    network: locate('networkInterfaces'),
    nameservers: locate('nameservers'),
    labels: locate('nodeLabels'),
    scheduling: main.place('allowSchedulingOnControlPlanes') ?? main.place('allowSchedulingOnMasters'),
    sans: main.place('additionalApiServerCertSans'),
    clusterName: main.place('clusterName'),
    endpoint: main.place('endpoint'),
  };
}

/** A variable may hide the domain of a host name, or all of it. */
function getNodeName({ main, path }: NodeEntry): string {
  const [label] = String(main.at(...path, 'hostname') ?? '').split('.');
  const short = label && !isValuePlaceholder(label) ? label : null;
  return main.text(...path, 'hostname') ?? short ?? main.text(...path, 'ipAddress') ?? `node ${path[1] + 1}`;
}

function readNode(files: TextsByPath, main: ToolMainFile, index: number): ToolFolderNode {
  const entry = readNodeEntry(main, index);
  const { path, isControlPlane } = entry;
  const name = getNodeName(entry);
  const layers = listNodeLayers(files, entry);
  const base = {
    talos: withVersionPrefix(main.text('talosVersion')),
    kubernetes: withVersionPrefix(main.text('kubernetesVersion')),
    schematic: getNodeSchematicId(entry),
  };
  return {
    name,
    isNameHidden: main.text(...path, 'hostname') === null,
    id: name,
    addresses: (main.text(...path, 'ipAddress') ?? '').split(/[\s,]+/).filter(Boolean),
    role: isControlPlane ? 'controlplane' : 'worker',
    place: main.place(...path) ?? { file: main.file, line: 1 },
    wanted: resolveDesiredVersions(base, layers),
    layers,
    own: locateToolFields(entry),
  };
}

function collectFolderNotes(
  files: TextsByPath,
  main: ToolMainFile,
  nodes: readonly ToolFolderNode[],
): readonly FolderNote[] {
  const version = withVersionPrefix(main.text('talosVersion'));
  const isTooNew = version !== null && compareVersions(version, firstUnsupportedTalos) >= 0;
  const unsupportedNote: FolderNote = {
    ...(main.place('talosVersion') ?? { file: main.file, line: null }),
    reason: 'talhelper is no longer maintained, and its last version does not support Talos 1.14',
    next: 'Move the folder to topf or talstomize, which the authors of talhelper name as its successors.',
  };
  return [
    ...(isTooNew ? [unsupportedNote] : []),
    ...findStaleOutputFiles(files, defaultOutputFolder, main.file, nodes),
  ];
}

const missingSecretsNote: FolderNote = {
  file: 'talsecret.sops.yaml',
  line: null,
  reason: 'missing: talhelper would generate new secrets for the whole cluster, so it is not run',
  next: 'Put the file back, e.g. from a backup or the history of the repository.',
};

/** Patches in talhelper are strings in a list, with each dollar sign doubled. */
const formatPatchEntry = (patch: string): string =>
  [
    'patches:',
    '  - |-',
    ...patch
      .trimEnd()
      .replaceAll('$', '$$$$')
      .split('\n')
      .map((line) => `    ${line}`),
    '',
  ].join('\n');

export const talhelperFormat: FolderFormatDefinition = {
  marks: [mainFilePattern],
  read(files): ParsedToolFolder | null {
    const file = [...files.keys()].find((name) => mainFilePattern.test(name));
    if (file === undefined) return null;
    const main = readMainFile(files, file, variableFileNames);
    const nodes = main.list('nodes').map((_, index) => readNode(files, main, index));
    return {
      nodes,
      program: {
        command: ['talhelper', 'genconfig', '--offline-mode', '--no-gitignore', '--out-dir', outputPlaceholder],
        refusal: [...files.keys()].some((name) => secretsFilePattern.test(name)) ? null : missingSecretsNote,
      },
      fileErrors: main.fileError ? [main.fileError] : [],
      notes: collectFolderNotes(files, main, nodes),
      home: (node) => ({
        file,
        where: node ? `in the entry of ${node.name}` : 'at the top level',
        write: formatPatchEntry,
      }),
    };
  },
};
