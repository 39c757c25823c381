import { type Doubt, placesNamed, valuesByPlace } from '../../domain/convert/doubts.ts';
import type { ConvertedMachine } from '../../domain/convert/plan.ts';
import type { ConfigurationDocument } from '../../domain/drift/difference.ts';
import { valueAt } from '../../domain/drift/facts-of.ts';
import { openText } from '../../domain/drift/open-values.ts';
import { readDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { AppError } from '../../text/errors.ts';
import type { FolderForm, FormFiles, FormNode } from '../forms/form.ts';
import type { Layer, Subject } from '../forms/layer.ts';
import type { RenderTools } from '../render-machine.ts';
import { withoutSignature } from '../sops.ts';
import { isOfTalos } from '../whole.ts';
import { withoutConditions } from './conditions.ts';
import { basesFor, lastOldContract } from './generated-base.ts';
import { mask } from './masked.ts';
import type { Reported, SourceFile, SourceFolder } from './source-folder.ts';

type Documents = readonly ConfigurationDocument[];

const inTemplate = 'a condition, loop or variable in the template decides what it contains';

const mainValues = (documents: Documents) => valuesByPlace(documents.find(({ kind }) => kind === 'v1alpha1')?.value);

/** Parses a file that is a single patch, as written. Returns null for other files, such as the tool's main file. */
function asWritten(
  original: string,
  { fixed, hasTwoDollars }: { readonly fixed: string; readonly hasTwoDollars: boolean },
  certain: readonly boolean[],
): Pick<SourceFile, 'text' | 'documents' | 'doubts' | 'fixed'> | null {
  const { text, places } = withoutConditions(original, certain);
  const masked = mask(hasTwoDollars ? text.replaceAll('$$', '$') : text);
  const read = masked && readDocuments(masked.text);
  if (!read || !('documents' in read) || !read.documents.every(isOfTalos)) return null;
  const hasDecided = text !== withoutConditions(original).text;
  return {
    text,
    documents: withoutSignature(read.documents),
    doubts: [{ places, reason: inTemplate }],
    fixed: hasDecided ? `${fixed} (put the condition of a setting around its new document too)` : fixed,
  };
}

/** Lists the paths with unknown values in a patch that was filled in for one machine or could not be read. */
function unknownIn({ documents, sets, isUnread }: Layer): readonly string[] {
  const isConditional = sets.size > 0 && !isUnread;
  const open = mainValues(documents).filter((one) => isConditional || JSON.stringify(one).includes(openText));
  return [...placesNamed(sets), ...open.map(([place]) => place)];
}

const explainUnknownLayer = ({ isUnread, unreadReason }: Layer): string =>
  unreadReason ?? (isUnread ? 'it is unclear what the template sets for which machine' : inTemplate);

const getProgramName = ({ program }: FolderForm): string => program.command[0] ?? 'Jinja';

const renderedBy = (program: string): string =>
  `${program || 'another program'} renders this file${program === 'talhelper' ? ' (update it to 3.1.17 first)' : ''}`;

/** Returns, for each segment of a template, whether it applies to all machines that use the file. */
function certainIn(file: string, { nodes }: FolderForm): readonly boolean[] {
  const all = nodes.flatMap(({ layers }) => layers.filter((layer) => layer.file === file));
  return all[0]?.certain?.map((_, at) => all.every(({ certain }) => certain?.[at])) ?? [];
}

/** A layer is one of the tool's patches. It is either a file of its own or text within another file. */
function layerSource(layer: Layer, files: FormFiles, form: FolderForm, node: FormNode): SourceFile {
  const program = getProgramName(form);
  const { file, documents, isEncrypted, isUnread, lineOf, sets } = layer;
  const hidden = { path: null, text: null, isByHand: false, documents };
  if (layer.mistake) return { ...hidden, file, isUnread: true };
  if (isUnread && documents.length > 0) {
    const fixed = `${program} generates this from the fields of ${file}, in the old form`;
    return { ...hidden, file: `the fields of ${node.name}`, isGenerated: true, fixed };
  }
  const hasTwoDollars = program === 'talhelper';
  const fixed = isEncrypted ? 'the file is encrypted with SOPS' : renderedBy(program);
  const own = { ...hidden, isByHand: true, fixed, hasTwoDollars };
  if (isUnread && sets.has('op') && sets.has('path'))
    return { ...own, file: `${file}, JSON patch`, ...asJsonPatch(placesNamed(sets)) };
  const original = files.get(file);
  const certain = certainIn(file, form);
  const written = original === undefined || isUnread ? null : asWritten(original, own, certain);
  if (written) return { ...own, file, ...written };
  const line = lineOf({ kind: documents[0]?.kind ?? 'v1alpha1', name: documents[0]?.name ?? null }, []);
  const conditional = original === undefined ? [] : withoutConditions(original, certain).places;
  const reason = explainUnknownLayer(layer);
  const doubts = [{ places: [...unknownIn(layer), ...conditional.filter(isPlace)], reason }];
  return { ...own, file: line === null ? file : `${file}, line ${line}`, doubts };
}

const isPlace = (place: string): boolean => /^(?:$|machine\b|cluster\b|[A-Z])/.test(place);

/** A JSON patch's operations may depend on the old form, and only their paths are known. */
export const asJsonPatch = (places: readonly string[]) =>
  ({
    isJsonPatch: true,
    fixed: 'talosctl cannot apply a JSON patch to several documents',
    doubts: [{ places, reason: 'a JSON patch changes it' }],
  }) as const;

/** Merges patches with the same name. Values that differ between machines are marked as unknown. */
function joinedSource(known: SourceFile | undefined, one: SourceFile): SourceFile {
  if (!known) return one;
  const [here, there] = [known, one].map(({ documents }) => mainValues(documents));
  const texts = [here, there].map((values = []) => new Set(values.map((value) => JSON.stringify(value))));
  const places = [...(here ?? []), ...(there ?? [])]
    .filter((value) => !texts.every((all) => all.has(JSON.stringify(value))))
    .map(([place]) => place);
  return {
    ...known,
    doubts: [...(known.doubts ?? []), ...(one.doubts ?? []), { places, reason: inTemplate }],
  };
}

/** The output that talhelper generates for these node fields depends on its version. */
const talhelperFields: readonly (readonly [Subject, string])[] = [
  ['hostname', 'machine.network.hostname'],
  ['nameservers', 'machine.network.nameservers'],
  ['network', 'machine.network.interfaces'],
];

function talhelperSource({ name, own }: FormNode): SourceFile {
  const doubt: Doubt = {
    places: talhelperFields.filter(([subject]) => own[subject]).map(([, place]) => place),
    reason: 'talhelper also sets this, from the fields of the node',
  };
  const hidden = { path: null, text: null, isByHand: false, isGenerated: true, documents: [] } as const;
  return { ...hidden, file: `the network of ${name}`, doubts: [doubt] };
}

/** A patch may also set the machine type, but only a complete configuration has the machine token. */
const isWhole = ({ documents, doubts = [] }: SourceFile): boolean =>
  valueAt(documents, 'v1alpha1', 'machine', 'token') !== undefined ||
  doubts.some(({ places }) => places.includes('machine.token'));

/** A tool's folder is never written to, so the user makes all changes in it by hand. */
export async function readTool(
  form: FolderForm,
  files: FormFiles,
  reportedBy: (node: FormNode) => Reported,
  tools: RenderTools,
): Promise<SourceFolder> {
  const program = getProgramName(form);
  const sources = new Map<string, SourceFile>();
  const bases = new Map<string, ReturnType<typeof basesFor>>();

  async function getBase({ role, wanted }: FormNode): Promise<SourceFile> {
    // If the folder names no version, use the base that rules out the most documents.
    const contract = wanted.talos ?? lastOldContract;
    const base = bases.get(contract) ?? basesFor(contract, null, tools);
    bases.set(contract, base);
    return (await base)[role ?? 'controlplane'];
  }

  const machines: ConvertedMachine[] = [];
  for (const node of form.nodes) {
    const layers = node.layers.map((layer) => layerSource(layer, files, form, node));
    const own = [
      ...(layers.some(isWhole) ? [] : [await getBase(node)]),
      ...(program === 'talhelper' ? [talhelperSource(node)] : []),
      ...layers,
    ];
    for (const one of own) sources.set(one.file, joinedSource(sources.get(one.file), one));
    const names = [...new Set(own.map(({ file }) => file))];
    machines.push({ name: node.name, role: node.role, ...reportedBy(node), files: names, program });
  }
  const mistakes = form.nodes.flatMap(({ layers }) => layers.flatMap(({ mistake }) => mistake ?? []));
  if (machines.length + form.mistakes.length === 0)
    throw new AppError('configuration', `No machine was found in this folder of ${program}, so nothing was examined.`);
  return { files: [...sources.values()], machines, mistakes: [...form.mistakes, ...mistakes] };
}
