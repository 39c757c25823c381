import type { FolderNote } from '../../domain/drift/drift-state.ts';
import { emptySchematic } from '../../domain/image-reference.ts';
import { readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import type { NamedValue } from './conditions.ts';
import { fillTemplate, type Names } from './fill.ts';
import { type FolderForm, type FormDefinition, type FormFiles, type FormNode, outputPlaceholder } from './form.ts';
import { type Layer, parseLayer, plain, wantedWith, withV } from './layer.ts';
import { type MainFile, readMainFile } from './main-file.ts';
import { schematicId } from './schematic-id.ts';

const mark = /^topf\.ya?ml$/;
/** topf reads every file whose name contains this, not only those that end with it. */
const patch = /\.ya?ml/;
const isTemplate = (file: string): boolean => file.endsWith('.tpl');

/** Normalises a path to match the keys of `files`: no leading "./", and a trailing slash. */
const below = (path: string): string => path.replace(/^\.\/?/, '').replace(/([^/])$/, '$1/');

/** Sorts folders by name, each together with everything inside it. */
const byPath = (one: string, other: string): number => {
  const [a, b] = [one, other].map((file) => file.replaceAll('/', '\0')) as [string, string];
  return a < b ? -1 : 1;
};

/** Returns a name such as ".Node.Data.disk" for each leaf of the value. */
function namesFor(prefix: string, value: unknown): readonly (readonly [string, NamedValue])[] {
  if (typeof value !== 'object' || value === null) {
    return value === null || value === undefined ? [] : [[prefix, value as NamedValue]];
  }
  return Object.entries(value).flatMap(([key, one]) => namesFor(`${prefix}.${key}`, one));
}

function getNodeVariables(main: MainFile, index: number): Names {
  const [host, role, ip] = ['host', 'role', 'ip'].map((key) => main.at('nodes', index, key));
  return new Map([
    ...namesFor('.ClusterName', main.at('clusterName')),
    ...namesFor('.ClusterEndpoint', main.at('clusterEndpoint')),
    ...namesFor('.KubernetesVersion', main.at('kubernetesVersion')),
    ...namesFor('.TalosVersion', main.at('talosVersion')),
    ...namesFor('.Data', main.at('data')),
    ...namesFor('.Node.Host', host),
    ...namesFor('.Node.Role', role),
    ...namesFor('.Node.IP', ip),
    ...namesFor('.Node.Data', main.at('nodes', index, 'data')),
  ]);
}

function layersIn(files: FormFiles, folder: string, names: Names): readonly Layer[] {
  return [...files]
    .filter(([file]) => file.startsWith(folder) && patch.test(file.slice(folder.length)))
    .toSorted(([one], [other]) => byPath(one, other))
    .map(([file, text]) => parseLayer(file, isTemplate(file) ? fillTemplate(text, names) : plain(text), text));
}

/** The value is either an ID or "@" followed by the path of a schematic file. */
function resolveSchematicId(files: FormFiles, written: string | null, names: Names): string | null {
  if (written === null) return emptySchematic;
  if (!written.startsWith('@')) return written;
  const file = written.slice(1).replace(/^\.\//, '');
  const text = files.get(file) ?? '';
  const filled = isTemplate(file) ? fillTemplate(text, names) : plain(text);
  if (filled?.left.trim() !== '') return null;
  const read = readDocuments(filled.text);
  return 'documents' in read ? schematicId(read.documents[0]?.value) : null;
}

function nodeAt(files: FormFiles, main: MainFile, index: number): FormNode | null {
  const path = ['nodes', index] as const;
  const name = main.text(...path, 'host');
  const role = main.text(...path, 'role');
  if (name === null) return null;
  const text = (key: string): string | null => main.text(...path, key) ?? main.text(key);
  const locate = (key: string) => main.place(...path, key) ?? main.place(key);
  const names = getNodeVariables(main, index);
  const top = below(main.text('patchesDir') ?? '');
  const layers = ['all', role ?? '', `node/${name}`].flatMap((at) => layersIn(files, `${top}${at}/`, names));
  const base = {
    talos: withV(text('talosVersion')),
    kubernetes: withV(main.text('kubernetesVersion')),
    schematic: resolveSchematicId(files, text('schematicId'), names),
  };
  return {
    name,
    id: name,
    addresses: [main.text(...path, 'ip')].filter((one) => one !== null),
    role: role === 'worker' ? 'worker' : 'controlplane',
    place: main.place(...path) ?? { file: main.file, line: 1 },
    wanted: wantedWith(base, layers),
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

/** topf reads the backup copies that editors leave behind as patches. */
const copies = (nodes: readonly FormNode[]): readonly FolderNote[] =>
  nodes
    .flatMap(({ layers }) => layers.map(({ file }) => file))
    .filter((file) => !/\.ya?ml(?:\.tpl)?$/.test(file))
    .map((file) => ({
      file,
      line: null,
      reason: 'topf reads this copy as a patch, too',
      next: 'Delete it, or move it out of the folder.',
    }));

/** Without the secrets file, topf would generate new secrets and might store them in clear text. */
function findMissingSecretsNote(files: FormFiles, main: MainFile): FolderNote | null {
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

export const topf: FormDefinition = {
  marks: [mark],
  read(files): FolderForm | null {
    const file = [...files.keys()].find((name) => mark.test(name));
    if (file === undefined) return null;
    const main = readMainFile(files, file, null);
    const nodes = main.list('nodes').flatMap((_, index) => nodeAt(files, main, index) ?? []);
    const top = below(main.text('patchesDir') ?? '');
    return {
      nodes,
      program: {
        // Without --confirm, topf would store new secrets if it finds none.
        command: ['topf', '--confirm=true', 'render', '--output', outputPlaceholder],
        refusal: findMissingSecretsNote(files, main),
        addsNothing: true,
      },
      mistakes: main.mistake ? [main.mistake] : [],
      notes: copies(nodes),
      home: (node) => ({
        file: `${top}${node ? `node/${node.name}` : 'all'}/90-from-the-cluster.yaml`,
        where: null,
        write: (text) => text,
      }),
    };
  },
};
