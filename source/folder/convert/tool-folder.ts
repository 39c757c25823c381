import { isDeletionDirective } from '../../domain/convert/old-form.ts';
import type { MachineToConvert } from '../../domain/convert/plan.ts';
import { listLeafValues, type UnanalysableSettings } from '../../domain/convert/uncertainties.ts';
import { getDocumentValue } from '../../domain/drift/configuration-facts.ts';
import type { ConfigDocuments } from '../../domain/drift/difference.ts';
import { placeholderMarker } from '../../domain/drift/placeholder-values.ts';
import { hasFeature } from '../../domain/talos/talos-features.ts';
import { parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import type { ValidationTools } from '../../talosctl/validate-configuration.ts';
import { AppError } from '../../text/errors.ts';
import { isTalosDocument } from '../complete-configs.ts';
import type { ParsedToolFolder, TextsByPath, ToolFolderNode } from '../forms/form.ts';
import { listJsonPatchPaths, type PatchLayer, type ToolSetting } from '../forms/layer.ts';
import { withoutSopsMetadata } from '../sops.ts';
import { listTemplatePaths, type TemplatePaths, withoutConditions } from './conditions.ts';
import { generateBaseSources, lastLegacyContract } from './generated-base.ts';
import { maskTemplate } from './masked.ts';
import type { ReportedMachineInfo, SourceFile, SourceFolder } from './source-folder.ts';

const dependsOnTemplate = 'a condition, loop or variable in the template decides what it contains';

const listMainDocumentValues = (documents: ConfigDocuments) =>
  listLeafValues(documents.find(({ kind }) => kind === 'v1alpha1')?.value);

const toUncertainties = ({ places, deleted }: TemplatePaths, reason: string): readonly UnanalysableSettings[] => [
  { places, reason },
  { places: deleted, reason, isDeletion: true },
];

/** Parses a file that is a single patch, as written. Returns null for other files, such as the tool's main file. */
function parsePatchTemplate(
  original: string,
  { fixed, escapesDollars }: { readonly fixed: string; readonly escapesDollars: boolean },
  certain: readonly boolean[],
): Pick<SourceFile, 'text' | 'documents' | 'uncertainties' | 'fixed'> | null {
  const { text, ...conditional } = withoutConditions(original, certain);
  const masked = maskTemplate(escapesDollars ? text.replaceAll('$$', '$') : text);
  const read = masked && parseConfigDocuments(masked.text);
  if (!read || !('documents' in read) || !read.documents.every(isTalosDocument)) return null;
  const hasDecided = text !== withoutConditions(original).text;
  return {
    text,
    documents: withoutSopsMetadata(read.documents),
    uncertainties: toUncertainties(conditional, dependsOnTemplate),
    fixed: hasDecided ? `${fixed} (put the condition of a setting around its new document too)` : fixed,
  };
}

/** Lists the paths with unknown values in a patch that was filled in for one machine or could not be read. */
function listUnknownPaths({ documents, sets, isUnread, template, certain }: PatchLayer): TemplatePaths {
  const open = listMainDocumentValues(documents).filter(
    (entry) => sets.size > 0 || JSON.stringify(entry).includes(placeholderMarker),
  );
  const { places = [], deleted = [] } = Object.groupBy(open, ([, value]) =>
    isDeletionDirective(value) ? 'deleted' : 'places',
  );
  const all = [
    { places: places.map(([path]) => path), deleted: deleted.map(([path]) => path) },
    withoutConditions(template, certain),
    ...(isUnread ? [listTemplatePaths(template)] : []),
  ];
  return {
    places: all.flatMap((paths) => paths.places).filter(isConfigPath),
    deleted: all.flatMap((paths) => paths.deleted).filter(isConfigPath),
  };
}

const explainUnknownLayer = ({ isUnread, unreadReason }: PatchLayer): string =>
  unreadReason ?? (isUnread ? 'it is unclear what the template sets for which machine' : dependsOnTemplate);

const getProgramName = ({ program }: ParsedToolFolder): string => program.command[0] ?? 'Jinja';

const describeRenderingProgram = (program: string): string =>
  `${program || 'another program'} renders this file${program === 'talhelper' ? ' (update it to 3.1.17 first)' : ''}`;

/** Returns, for each segment of a template, whether it applies to all machines that use the file. */
function getCertainSegments(file: string, { nodes }: ParsedToolFolder): readonly boolean[] {
  const all = nodes.flatMap(({ layers }) => layers.filter((layer) => layer.file === file));
  return all[0]?.certain?.map((_, at) => all.every(({ certain }) => certain?.[at])) ?? [];
}

/** A layer is one of the tool's patches. It is either a file of its own or text within another file. */
function layerToSource(
  layer: PatchLayer,
  files: TextsByPath,
  form: ParsedToolFolder,
  node: ToolFolderNode,
): SourceFile {
  const program = getProgramName(form);
  const { file, documents, isEncrypted, isUnread, lineOf, sets } = layer;
  const hidden = { path: null, text: null, isByHand: false, documents };
  if (layer.fileError) return { ...hidden, file, isUnread: true };
  if (isUnread && documents.length > 0) {
    const fixed = `${program} generates this from the fields of ${file}, in the old form`;
    return { ...hidden, file: `the fields of ${node.name}`, isGenerated: true, fixed };
  }
  const escapesDollars = program === 'talhelper';
  const fixed = isEncrypted ? 'the file is encrypted with SOPS' : describeRenderingProgram(program);
  const own = { ...hidden, isByHand: true, fixed, escapesDollars };
  if (isUnread && sets.has('op') && sets.has('path')) {
    const places = listJsonPatchPaths(layer.template).map((steps) => steps.join('.'));
    return { ...own, file: `${file}, JSON patch`, ...buildJsonPatchSourceFields(places) };
  }
  const original = files.get(file);
  const certain = getCertainSegments(file, form);
  const written = original === undefined || isUnread ? null : parsePatchTemplate(original, own, certain);
  if (written) return { ...own, file, ...written };
  const line = lineOf({ kind: documents[0]?.kind ?? 'v1alpha1', name: documents[0]?.name ?? null }, []);
  const uncertainties = toUncertainties(listUnknownPaths(layer), explainUnknownLayer(layer));
  return { ...own, file: line === null ? file : `${file}, line ${line}`, uncertainties };
}

const isConfigPath = (path: string): boolean => /^(?:$|machine\b|cluster\b|[A-Z])/.test(path);

/** A JSON patch's operations may depend on the old form, and only their paths are known. */
export const buildJsonPatchSourceFields = (places: readonly string[]) =>
  ({
    isJsonPatch: true,
    fixed: 'talosctl cannot apply a JSON patch to several documents',
    uncertainties: [{ places, reason: 'a JSON patch changes it' }],
  }) as const;

/** Merges patches with the same name. Values that differ between machines are marked as unknown. */
function mergeSources(known: SourceFile | undefined, file: SourceFile): SourceFile {
  if (!known) return file;
  const [here, there] = [known, file].map(({ documents }) => listMainDocumentValues(documents));
  const texts = [here, there].map((values = []) => new Set(values.map((value) => JSON.stringify(value))));
  const places = [...(here ?? []), ...(there ?? [])]
    .filter((value) => !texts.every((all) => all.has(JSON.stringify(value))))
    .map(([path]) => path);
  return {
    ...known,
    uncertainties: [
      ...(known.uncertainties ?? []),
      ...(file.uncertainties ?? []),
      { places, reason: dependsOnTemplate },
    ],
  };
}

/** The output that talhelper generates for these node fields depends on its version. */
const talhelperFieldPaths: readonly (readonly [ToolSetting, string])[] = [
  ['hostname', 'machine.network.hostname'],
  ['nameservers', 'machine.network.nameservers'],
  ['network', 'machine.network.interfaces'],
];

function buildTalhelperSource({ name, own }: ToolFolderNode): SourceFile {
  const warning: UnanalysableSettings = {
    places: talhelperFieldPaths.filter(([subject]) => own[subject]).map(([, path]) => path),
    reason: 'talhelper also sets this, from the fields of the node',
  };
  const hidden = { path: null, text: null, isByHand: false, isGenerated: true, documents: [] } as const;
  return { ...hidden, file: `the network of ${name}`, uncertainties: [warning] };
}

/** A patch may also set the machine type, but only a complete configuration has the machine token. */
const isCompleteConfig = ({ documents, uncertainties = [] }: SourceFile): boolean =>
  getDocumentValue(documents, 'v1alpha1', 'machine', 'token') !== undefined ||
  uncertainties.some(({ places }) => places.includes('machine.token'));

/** A tool's folder is never written to, so the user makes all changes in it by hand. */
export async function readToolFolderSources(
  form: ParsedToolFolder,
  files: TextsByPath,
  getReported: (node: ToolFolderNode) => ReportedMachineInfo,
  tools: ValidationTools,
): Promise<SourceFolder> {
  const program = getProgramName(form);
  const sources = new Map<string, SourceFile>();
  const bases = new Map<string, ReturnType<typeof generateBaseSources>>();
  const guesses = new Set<string>();

  async function getBase({ role, wanted }: ToolFolderNode): Promise<SourceFile> {
    const isOldOnly = program === 'talhelper' && hasFeature('allDocuments', wanted.talos) !== false;
    const contract = isOldOnly ? lastLegacyContract : (wanted.talos ?? lastLegacyContract);
    if (isOldOnly) guesses.add(`talhelper generates the old form, as for Talos ${contract}`);
    else if (wanted.talos === null)
      guesses.add(
        `${program} generates the old form, as for Talos ${contract}: no version could be read in the folder`,
      );
    const base = bases.getOrInsertComputed(contract, () => generateBaseSources(contract, null, tools));
    return (await base)[role ?? 'controlplane'];
  }

  const machines: MachineToConvert[] = [];
  for (const node of form.nodes) {
    const layers = node.layers.map((layer) => layerToSource(layer, files, form, node));
    const own = [
      ...(layers.some(isCompleteConfig) ? [] : [await getBase(node)]),
      ...(program === 'talhelper' ? [buildTalhelperSource(node)] : []),
      ...layers,
    ];
    for (const file of own) sources.set(file.file, mergeSources(sources.get(file.file), file));
    const names = [...new Set(own.map(({ file }) => file))];
    machines.push({ name: node.name, role: node.role, ...getReported(node), files: names, program });
  }
  const layerErrors = form.nodes.flatMap(({ layers }) => layers.flatMap(({ fileError }) => fileError ?? []));
  if (machines.length + form.fileErrors.length === 0)
    throw new AppError('configuration', `No machine was found in this folder of ${program}, so nothing was examined.`);
  return {
    files: [...sources.values()],
    machines,
    fileErrors: [...form.fileErrors, ...layerErrors],
    guesses: [...guesses],
  };
}
