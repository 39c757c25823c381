import { parseImage, parseInstallerName } from '../../domain/image-reference.ts';
import { type FolderForm, type FormDefinition, type FormFiles, type FormNode, outputPlaceholder } from './form.ts';
import { type Layer, parseLayer, plain, wantedWith, withV } from './layer.ts';
import { type MainFile, readMainFile } from './main-file.ts';
import { oldOutput } from './old-output.ts';
import { schematicId } from './schematic-id.ts';

const mark = /^talstomize\.yaml$/;

/** A patch is a file path, a URL or inline YAML. */
function patchAt(files: FormFiles, main: MainFile, ...path: readonly (string | number)[]): Layer {
  const written = main.at(...path);
  if (typeof written !== 'string') return main.patch(...path);
  const file = written.replace(/^\.\//, '');
  const text = files.get(file);
  if (text !== undefined) return parseLayer(file, plain(main.fill(text)), text);
  const unread = parseLayer(file, null, '');
  if (/^https?:/.test(file)) return unread;
  const line = main.place(...path)?.line ?? null;
  return { ...unread, mistake: { file: main.file, line, reason: `there is no ${file}` } };
}

const patchesAt = (files: FormFiles, main: MainFile, ...path: readonly (string | number)[]): readonly Layer[] =>
  main.list(...path).map((_, index) => patchAt(files, main, ...path, index));

function readNode(files: FormFiles, main: MainFile, name: string): FormNode {
  const path = ['nodes', name] as const;
  const isWorker = main.text(...path, 'kind') === 'worker';
  // The installer of the node replaces the shared one.
  const from = main.at(...path, 'installer') === undefined ? [] : path;
  const image = parseImage(main.text(...from, 'installer', 'image') ?? '');
  // Since talstomize 1.0, `talosVersion` is at the top level.
  const talosVersion = main.at('talosVersion') === undefined ? ['installer', 'talosVersion'] : ['talosVersion'];
  const schematic = main.at(...from, 'installer', 'schematic');
  const layers = [
    ...patchesAt(files, main, 'patches'),
    ...patchesAt(files, main, isWorker ? 'workerPatches' : 'controlplanePatches'),
    ...patchesAt(files, main, ...path, 'patches'),
  ];
  const base = {
    talos: image?.tag ?? (schematic === undefined ? null : withV(main.text(...talosVersion))),
    kubernetes: withV(main.text('kubernetesVersion')),
    schematic: (image && parseInstallerName(image)?.schematic) ?? schematicId(schematic),
  };
  const imagePlace = main.place(...from, 'installer', 'image');
  return {
    name,
    id: name,
    addresses: [main.text(...path, 'ip')].filter((one) => one !== null),
    role: isWorker ? 'worker' : 'controlplane',
    place: main.place(...path) ?? { file: main.file, line: 1 },
    wanted: wantedWith(base, layers),
    layers,
    own: {
      talos: imagePlace ?? main.place(...talosVersion),
      kubernetes: main.place('kubernetesVersion'),
      schematic: imagePlace ?? main.place(...from, 'installer', 'schematic'),
      hostname: main.place(...path),
      sans: main.place('additionalSubjectAltNames'),
      clusterName: main.place('clusterName'),
      endpoint: main.place('controlPlaneEndpoint'),
    },
  };
}

/** Patches in talstomize are inline YAML in a list. */
const asEntry = (patch: string): string =>
  [
    'patches:',
    ...patch
      .trimEnd()
      .split('\n')
      .map((line, index) => `${index === 0 ? '  - ' : '    '}${line}`),
    '',
  ].join('\n');

export const talstomize: FormDefinition = {
  marks: [mark],
  read(files): FolderForm | null {
    const file = [...files.keys()].find((name) => mark.test(name));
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
      mistakes: main.mistake ? [main.mistake] : [],
      notes: oldOutput(files, '_out/', file, nodes),
      home: (node) => ({
        file,
        where: node ? `in the entry of ${node.name}` : 'at the top level',
        write: asEntry,
      }),
    };
  },
};
