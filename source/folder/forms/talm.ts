import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import { type FolderFormatDefinition, filePlaceholder, type ParsedToolFolder, type ToolFolderNode } from './form.ts';
import { asPlainTemplate, parseLayer, resolveDesiredVersions, withVersionPrefix } from './layer.ts';
import { readMainFile, type ToolMainFile } from './main-file.ts';

/** The first line of a machine's file. It distinguishes a talm folder from a Helm chart. */
const modelinePattern = /^#\s*talm:.*\bnodes=\[([^\]]*)\]/m;
const yamlExtensionPattern = /\.ya?ml$/;

function parseNodeFile(file: string, text: string, main: ToolMainFile): ToolFolderNode | null {
  const addresses = modelinePattern.exec(text)?.[1];
  if (addresses === undefined) return null;
  // The machine's file is applied after the templates, so its values win.
  const layer = parseLayer(file, asPlainTemplate(text), text);
  const { hostname, role } = getConfigFacts(layer.documents);
  const id = file.replace(/^.*\//, '').replace(yamlExtensionPattern, '');
  const kubernetes = withVersionPrefix(main.text('templateOptions', 'kubernetesVersion'));
  return {
    name: hostname ?? id,
    id,
    addresses: [...addresses.matchAll(/"([^"]+)"/g)].map(([, quoted = '']) => quoted),
    role: role ?? (/templates=\[[^\]]*worker/.test(text) ? 'worker' : 'controlplane'),
    place: { file, line: 1 },
    wanted: resolveDesiredVersions({ talos: null, schematic: null, kubernetes }, [layer]),
    layers: [layer],
    own: { kubernetes: main.place('templateOptions', 'kubernetesVersion'), clusterName: main.place('name') },
  };
}

export const talmFormat: FolderFormatDefinition = {
  marks: [/^Chart\.yaml$/, /^nodes$/],
  read(files): ParsedToolFolder | null {
    const main = readMainFile(files, 'Chart.yaml', null);
    const nodes = [...files]
      .filter(([file]) => file.startsWith('nodes/') && yamlExtensionPattern.test(file))
      .flatMap(([file, text]) => parseNodeFile(file, text, main) ?? []);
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
      fileErrors: main.fileError ? [main.fileError] : [],
      notes: [],
      home: (node) =>
        node
          ? { file: node.place.file, where: 'merged into what is there', write: (text) => text }
          : { file: 'templates/', where: 'merged into the template of each type', write: (text) => text },
    };
  },
};
