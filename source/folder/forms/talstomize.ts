import { parseImage, parseInstallerName } from '../../domain/talos/image-reference.ts';
import {
  type FolderFormatDefinition,
  outputPlaceholder,
  type ParsedToolFolder,
  type TextsByPath,
  type ToolFolderNode,
} from './form.ts';
import { asPlainTemplate, type PatchLayer, parseLayer, resolveDesiredVersions, withVersionPrefix } from './layer.ts';
import { readMainFile, type ToolMainFile } from './main-file.ts';
import { findStaleOutputFiles } from './old-output.ts';
import { computeSchematicId } from './schematic-id.ts';

const mainFilePattern = /^talstomize\.yaml$/;

/** A patch is a file path, a URL or inline YAML. */
function readPatch(files: TextsByPath, main: ToolMainFile, ...path: readonly (string | number)[]): PatchLayer {
  const written = main.at(...path);
  if (typeof written !== 'string') return main.patch(...path);
  const file = written.replace(/^\.\//, '');
  const text = files.get(file);
  if (text !== undefined) return parseLayer(file, asPlainTemplate(main.fill(text)), text);
  const unread = parseLayer(file, null, '');
  if (/^https?:/.test(file)) return unread;
  const line = main.place(...path)?.line ?? null;
  return { ...unread, fileError: { file: main.file, line, reason: `there is no ${file}` } };
}

const readPatches = (
  files: TextsByPath,
  main: ToolMainFile,
  ...path: readonly (string | number)[]
): readonly PatchLayer[] => main.list(...path).map((_, index) => readPatch(files, main, ...path, index));

function readNode(files: TextsByPath, main: ToolMainFile, name: string): ToolFolderNode {
  const path = ['nodes', name] as const;
  const isWorker = main.text(...path, 'kind') === 'worker';
  // The installer of the node replaces the shared one.
  const installerParent = main.at(...path, 'installer') === undefined ? [] : path;
  const image = parseImage(main.text(...installerParent, 'installer', 'image') ?? '');
  // Since talstomize 1.0, `talosVersion` is at the top level.
  const talosVersion = main.at('talosVersion') === undefined ? ['installer', 'talosVersion'] : ['talosVersion'];
  const schematic = main.at(...installerParent, 'installer', 'schematic');
  const layers = [
    ...readPatches(files, main, 'patches'),
    ...readPatches(files, main, isWorker ? 'workerPatches' : 'controlplanePatches'),
    ...readPatches(files, main, ...path, 'patches'),
  ];
  const base = {
    talos: image?.tag ?? (schematic === undefined ? null : withVersionPrefix(main.text(...talosVersion))),
    kubernetes: withVersionPrefix(main.text('kubernetesVersion')),
    schematic: (image && parseInstallerName(image)?.schematic) ?? computeSchematicId(schematic),
  };
  const imageLocation = main.place(...installerParent, 'installer', 'image');
  return {
    name,
    id: name,
    addresses: [main.text(...path, 'ip')].filter((ip) => ip !== null),
    role: isWorker ? 'worker' : 'controlplane',
    place: main.place(...path) ?? { file: main.file, line: 1 },
    wanted: resolveDesiredVersions(base, layers),
    layers,
    own: {
      talos: imageLocation ?? main.place(...talosVersion),
      kubernetes: main.place('kubernetesVersion'),
      schematic: imageLocation ?? main.place(...installerParent, 'installer', 'schematic'),
      hostname: main.place(...path),
      sans: main.place('additionalSubjectAltNames'),
      clusterName: main.place('clusterName'),
      endpoint: main.place('controlPlaneEndpoint'),
    },
  };
}

/** Patches in talstomize are inline YAML in a list. */
const formatPatchEntry = (patch: string): string =>
  [
    'patches:',
    ...patch
      .trimEnd()
      .split('\n')
      .map((line, index) => `${index === 0 ? '  - ' : '    '}${line}`),
    '',
  ].join('\n');

export const talstomizeFormat: FolderFormatDefinition = {
  marks: [mainFilePattern],
  read(files): ParsedToolFolder | null {
    const file = [...files.keys()].find((name) => mainFilePattern.test(name));
    if (file === undefined) return null;
    const main = readMainFile(files, file, ['.env']);
    const nodes = Object.keys(main.at('nodes') ?? {}).map((name) => readNode(files, main, name));
    return {
      nodes,
      program: {
        command: ['talstomize', 'build', '.', '--output', outputPlaceholder],
        refusal: null,
        addsNothing: true,
        isUnchecked: true,
      },
      fileErrors: main.fileError ? [main.fileError] : [],
      notes: findStaleOutputFiles(files, '_out/', file, nodes),
      home: (node) => ({
        file,
        where: node ? `in the entry of ${node.name}` : 'at the top level',
        write: formatPatchEntry,
      }),
    };
  },
};
