import { stringify } from 'yaml';
import type { FolderNote } from '../../domain/drift/drift-state.ts';
import { isOpenValue } from '../../domain/drift/open-values.ts';
import { emptySchematic, parseImage, parseInstallerName } from '../../domain/image-reference.ts';
import { compareVersions } from '../../domain/versions.ts';
import { fillTemplate } from './fill.ts';
import {
  type FolderForm,
  type FormDefinition,
  type FormFiles,
  type FormNode,
  type OwnPlaces,
  outputPlaceholder,
} from './form.ts';
import { type Layer, parseLayer, wantedWith, withV } from './layer.ts';
import { type MainFile, readMainFile } from './main-file.ts';
import { oldOutput } from './old-output.ts';
import { schematicId } from './schematic-id.ts';

const mark = /^talconfig\.ya?ml$/;
const variables = ['talenv.yaml', 'talenv.sops.yaml', 'talenv.yml', 'talenv.sops.yml'];
const secrets = /^talsecret(?:\.sops)?\.ya?ml$/;
const output = 'clusterconfig/';

/** The last release of talhelper does not support this Talos version. */
const endedWith = 'v1.14.0';

/** A patch is either inline text or "@" followed by a file path. */
function patchAt(files: FormFiles, main: MainFile, ...path: readonly (string | number)[]): Layer {
  const written = main.at(...path);
  if (typeof written !== 'string' || !written.startsWith('@')) return main.patch(...path);
  const file = written.slice(1).replace(/^\.\//, '');
  const original = files.get(file);
  if (original !== undefined) return parseLayer(file, fillTemplate(main.fill(original), new Map()), original);
  const place = main.place(...path);
  const mistake = { file: main.file, line: place?.line ?? null, reason: `there is no ${file}` };
  return { ...parseLayer(file, null, ''), mistake };
}

/** Early talhelper versions had these patch fields. Only the tool knows if it still applies them, and in what order. */
function deprecatedAt(main: MainFile, ...path: readonly (string | number)[]): readonly Layer[] {
  return ['inlinePatch', 'configPatches'].flatMap((name) => {
    const place = main.place(...path, name);
    if (!place) return [];
    const unreadReason = `talhelper has deprecated ${name}: move its content to patches first`;
    const unread = parseLayer(main.file, null, stringify(main.at(...path, name)));
    return { ...unread, unreadReason, lineOf: () => place.line };
  });
}

const patchesAt = (files: FormFiles, main: MainFile, ...path: readonly (string | number)[]): readonly Layer[] => [
  ...deprecatedAt(main, ...path),
  ...main.list(...path, 'patches').map((_, index) => patchAt(files, main, ...path, 'patches', index)),
];

/** Covers the talhelper fields that map to the same configuration path in every Talos version that it supports. */
function ownLayer({ main, field, isControlPlane }: Entry): Layer {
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
interface Entry {
  readonly main: MainFile;
  readonly path: readonly ['nodes', number];
  readonly isControlPlane: boolean;
  readonly group: 'controlPlane' | 'worker';
  field(name: string): unknown;
}

function entryAt(main: MainFile, index: number): Entry {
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

function listNodeLayers(files: FormFiles, entry: Entry): readonly Layer[] {
  const { main, path, group } = entry;
  const talos = withV(main.text('talosVersion'));
  const isOld = talos !== null && compareVersions(talos, endedWith) < 0;
  return [
    ...(isOld ? [ownLayer(entry)] : []),
    ...(main.at(...path, 'overridePatches') === true ? [] : patchesAt(files, main, group)),
    ...patchesAt(files, main, ...path),
    // Unlike in other tools, the patches for all nodes come last.
    ...patchesAt(files, main),
  ];
}

function getNodeSchematicId({ field }: Entry): string | null {
  const image = parseImage(String(field('talosImageURL') ?? ''));
  if (image) return parseInstallerName(image)?.schematic ?? null;
  const schematic = field('schematic');
  return schematic === undefined ? emptySchematic : schematicId(schematic);
}

function locateToolFields({ main, path, group }: Entry): OwnPlaces {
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
function getNodeName({ main, path }: Entry): string {
  const [label] = String(main.at(...path, 'hostname') ?? '').split('.');
  const short = label && !isOpenValue(label) ? label : null;
  return main.text(...path, 'hostname') ?? short ?? main.text(...path, 'ipAddress') ?? `node ${path[1] + 1}`;
}

function nodeAt(files: FormFiles, main: MainFile, index: number): FormNode {
  const entry = entryAt(main, index);
  const { path, isControlPlane } = entry;
  const name = getNodeName(entry);
  const layers = listNodeLayers(files, entry);
  const base = {
    talos: withV(main.text('talosVersion')),
    kubernetes: withV(main.text('kubernetesVersion')),
    schematic: getNodeSchematicId(entry),
  };
  return {
    name,
    isNameHidden: main.text(...path, 'hostname') === null,
    id: name,
    addresses: (main.text(...path, 'ipAddress') ?? '').split(/[\s,]+/).filter(Boolean),
    role: isControlPlane ? 'controlplane' : 'worker',
    place: main.place(...path) ?? { file: main.file, line: 1 },
    wanted: wantedWith(base, layers),
    layers,
    own: locateToolFields(entry),
  };
}

function notesOn(files: FormFiles, main: MainFile, nodes: readonly FormNode[]): readonly FolderNote[] {
  const version = withV(main.text('talosVersion'));
  const isTooNew = version !== null && compareVersions(version, endedWith) >= 0;
  const ended: FolderNote = {
    ...(main.place('talosVersion') ?? { file: main.file, line: null }),
    reason: 'talhelper is no longer maintained, and its last version does not support Talos 1.14',
    next: 'Move the folder to topf or talstomize, which the authors of talhelper name as its successors.',
  };
  return [...(isTooNew ? [ended] : []), ...oldOutput(files, output, main.file, nodes)];
}

const refusal: FolderNote = {
  file: 'talsecret.sops.yaml',
  line: null,
  reason: 'missing: talhelper would generate new secrets for the whole cluster, so it is not run',
  next: 'Put the file back, e.g. from a backup or the history of the repository.',
};

/** Patches in talhelper are strings in a list, with each dollar sign doubled. */
const asEntry = (patch: string): string =>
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

export const talhelper: FormDefinition = {
  marks: [mark],
  read(files): FolderForm | null {
    const file = [...files.keys()].find((name) => mark.test(name));
    if (file === undefined) return null;
    const main = readMainFile(files, file, variables);
    const nodes = main.list('nodes').map((_, index) => nodeAt(files, main, index));
    return {
      nodes,
      program: {
        command: ['talhelper', 'genconfig', '--offline-mode', '--no-gitignore', '--out-dir', outputPlaceholder],
        refusal: [...files.keys()].some((name) => secrets.test(name)) ? null : refusal,
      },
      mistakes: main.mistake ? [main.mistake] : [],
      notes: notesOn(files, main, nodes),
      home: (node) => ({
        file,
        where: node ? `in the entry of ${node.name}` : 'at the top level',
        write: asEntry,
      }),
    };
  },
};
