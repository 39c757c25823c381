import { getConfigurationFacts } from '../../domain/drift/facts-of.ts';
import { type FolderForm, type FormDefinition, type FormNode, filePlaceholder } from './form.ts';
import { parseLayer, plain, wantedWith, withV } from './layer.ts';
import { type MainFile, readMainFile } from './main-file.ts';

/** This is the first line of a machine's file. It distinguishes a talm folder from a Helm chart. */
const modeline = /^#\s*talm:.*\bnodes=\[([^\]]*)\]/m;
const ending = /\.ya?ml$/;

function nodeIn(file: string, text: string, main: MainFile): FormNode | null {
  const addresses = modeline.exec(text)?.[1];
  if (addresses === undefined) return null;
  // The machine's file is applied after the templates, so its values win.
  const layer = parseLayer(file, plain(text), text);
  const { hostname, role } = getConfigurationFacts(layer.documents);
  const id = file.replace(/^.*\//, '').replace(ending, '');
  const kubernetes = withV(main.text('templateOptions', 'kubernetesVersion'));
  return {
    name: hostname ?? id,
    id,
    addresses: [...addresses.matchAll(/"([^"]+)"/g)].map(([, one = '']) => one),
    role: role ?? (/templates=\[[^\]]*worker/.test(text) ? 'worker' : 'controlplane'),
    place: { file, line: 1 },
    wanted: wantedWith({ talos: null, schematic: null, kubernetes }, [layer]),
    layers: [layer],
    own: { kubernetes: main.place('templateOptions', 'kubernetesVersion'), clusterName: main.place('name') },
  };
}

export const talm: FormDefinition = {
  marks: [/^Chart\.yaml$/, /^nodes$/],
  read(files): FolderForm | null {
    const main = readMainFile(files, 'Chart.yaml', null);
    const nodes = [...files]
      .filter(([file]) => file.startsWith('nodes/') && ending.test(file))
      .flatMap(([file, text]) => nodeIn(file, text, main) ?? []);
    if (nodes.length === 0) return null;
    return {
      nodes,
      program: {
        // Never pass -I, because it overwrites the machines' files.
        command: ['talm', 'template', '--offline', '--full', '-f', filePlaceholder],
        refusal: null,
        lacksNodeFile: true,
        reveals: '--show-secrets',
      },
      mistakes: main.mistake ? [main.mistake] : [],
      notes: [],
      home: (node) =>
        node
          ? { file: node.place.file, where: 'merged into what is there', write: (text) => text }
          : { file: 'templates/', where: 'merged into the template of each type', write: (text) => text },
    };
  },
};
