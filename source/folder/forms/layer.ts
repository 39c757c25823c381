import { getConfigFacts } from '../../domain/drift/configuration-facts.ts';
import type { ConfigDifference, ConfigDocument } from '../../domain/drift/difference.ts';
import type { FolderFileError } from '../../domain/drift/drift-state.ts';
import { getDesiredVersions, type RunningVersions } from '../../domain/drift/node-drift.ts';
import { isValuePlaceholder } from '../../domain/drift/placeholder-values.ts';
import { parseImage } from '../../domain/talos/image-reference.ts';
import {
  formatFieldKey,
  getOldPlace,
  listNewPlaces,
  matchImages,
  matchPlaces,
  matchSettings,
  matchSettingsOrParents,
  settingByComponent,
} from '../../domain/talos/setting-places.ts';
import { type LineFinder, lazyLineFinder, parseConfigDocuments } from '../../talosctl/parse/configuration-documents.ts';
import { hasSopsMetadata, withoutSopsMetadata } from '../sops.ts';
import type { FilledTemplate } from './fill-template.ts';

/** Holds one of a folder's patches, as far as it can be read without the folder's tool. */
export interface PatchLayer {
  /** The path is relative to the folder. */
  readonly file: string;
  readonly documents: readonly ConfigDocument[];
  /** The names of fields with unknown values: the conditional ones, or all fields if the patch is unreadable. */
  readonly sets: ReadonlySet<string>;
  /** The patch as it is written. */
  readonly template: string;
  readonly isEncrypted: boolean;
  /** If set, only the folder's tool can read the patch. */
  readonly isUnread?: true;
  /** This explains why the patch cannot be read, if the reason is not that it is a template. */
  readonly unreadReason?: string;
  /** Each entry says whether that segment of the template certainly applies to the machine. */
  readonly certain?: readonly boolean[] | undefined;
  /** The first line inside a loop or inside a condition that cannot be evaluated. */
  readonly undecidedLine?: number;
  readonly lineOf: LineFinder;
  readonly fileError: FolderFileError | null;
}

/** Returns the steps of each path in a JSON patch. */
export const listJsonPatchPaths = (text: string): readonly (readonly string[])[] =>
  [...text.matchAll(/\bpath["']?\s*:\s*["']?\/([^\s"',}]*)/g)].map(([, path = '']) => path.split('/'));

/** Finds field names both in YAML keys and in the paths of a JSON patch. */
function extractFieldNames(text: string): ReadonlySet<string> {
  const fields = [...text.matchAll(/^[\s-]*["']?([^\s"':{}]+)["']?\s*:/gm)].map(([, name = '']) => name);
  return new Set([...fields, ...listJsonPatchPaths(text).flat()]);
}

/** A JSON patch is recognised by being a list (of operations). */
const isJsonPatch = (text: string): boolean => /^(?:\s|#.*(?:\n|$)|---)*(?:-\s|\[)/.test(text);

/** Wraps the text of a file that is not a template. */
export const asPlainTemplate = (text: string): FilledTemplate => ({ text, left: '' });

const emptyLayer = {
  documents: [],
  sets: new Set<string>(),
  isEncrypted: false,
  lineOf: () => null,
  fileError: null,
};

/** @param filled - null if the patch is a template that only its tool can read */
export function parseLayer(file: string, filled: FilledTemplate | null, original: string, firstLine = 1): PatchLayer {
  const toFileLine = (line: number): number => line + firstLine - 1;
  const unread = {
    ...emptyLayer,
    file,
    template: original,
    sets: extractFieldNames(original),
    isUnread: true,
  } as const;
  if (filled === null || isJsonPatch(filled.text)) return unread;
  const { text, left, certain } = filled;
  const read = parseConfigDocuments(text);
  if (!('documents' in read)) {
    // A template expression may expand to more than a value, so a parse error is not the file's fault.
    if (/\{\{|\{%/.test(original)) return unread;
    const line = read.line === null ? null : toFileLine(read.line);
    return { ...unread, fileError: { file, line, reason: read.reason } };
  }
  const find = lazyLineFinder(text);
  const undecided = left.split('\n').findIndex((line) => line.trim() !== '');
  return {
    ...emptyLayer,
    file,
    template: original,
    documents: withoutSopsMetadata(read.documents),
    sets: extractFieldNames(left),
    certain,
    ...(undecided !== -1 && { undecidedLine: toFileLine(undecided + 1) }),
    isEncrypted: hasSopsMetadata(read.documents),
    lineOf(...field) {
      const line = find(...field);
      return line === null ? null : toFileLine(line);
    },
  };
}

/** Adds the leading "v" if it is missing, as in "v1.13.3". */
export const withVersionPrefix = (version: string | null): string | null =>
  version === null ? null : version.replace(/^v?/, 'v');

type LayerContent = Pick<PatchLayer, 'documents' | 'sets'>;

/** A version is undefined if the patch does not set it, and null if only the folder's tool knows it. */
function getPatchVersions({ documents, sets }: LayerContent): Partial<RunningVersions> {
  const { installImage, kubeletImage } = getConfigFacts(documents);
  const { talos, schematic, kubernetes } = getDesiredVersions(documents);
  const isHidden = (image: string | null, holder: string): boolean =>
    image === null ? sets.has('image') && sets.has(holder) : isValuePlaceholder(image);
  const installer = isHidden(installImage, 'install') ? { talos: null, schematic: null } : { talos, schematic };
  const kubelet = { kubernetes: isHidden(kubeletImage, 'kubelet') ? null : kubernetes };
  return {
    ...(installImage === null && !isHidden(null, 'install') ? {} : installer),
    ...(kubeletImage === null && !isHidden(null, 'kubelet') ? {} : kubelet),
  };
}

/** Returns the versions that a machine should run. A patch may override the image that the tool sets. */
export const resolveDesiredVersions = (base: RunningVersions, layers: readonly LayerContent[]): RunningVersions =>
  Object.assign({}, base, ...layers.map(getPatchVersions)) as RunningVersions;

/** Tools have their own fields for these settings, so they need no patch. */
export type ToolSetting =
  | 'talos'
  | 'schematic'
  | 'kubernetes'
  | 'disk'
  | 'hostname'
  | 'network'
  | 'nameservers'
  | 'labels'
  | 'scheduling'
  | 'sans'
  | 'clusterName'
  | 'endpoint';

const settingPatterns: readonly (readonly [place: RegExp, subject: ToolSetting])[] = [
  [/^running Talos/, 'talos'],
  [/^running schematic/, 'schematic'],
  [/^running Kubernetes/, 'kubernetes'],
  [matchImages(...Object.values(settingByComponent)), 'kubernetes'],
  [matchSettings('installDisk'), 'disk'],
  [matchSettings('naming'), 'hostname'],
  [matchPlaces(getOldPlace('nameservers'), ...listNewPlaces('resolver')), 'nameservers'],
  [matchSettingsOrParents('interfaces', 'resolver', 'hosts', 'kubeSpan'), 'network'],
  [/^\w*RouteConfig/, 'network'],
  [matchSettings('nodeLabels'), 'labels'],
  [matchSettings('scheduling'), 'scheduling'],
  [matchSettings('talosApiNames', 'apiServerNames'), 'sans'],
  [matchSettings('clusterName'), 'clusterName'],
  [matchSettingsOrParents('endpoint'), 'endpoint'],
];

const installerPathPattern = matchSettings('installImage');

const getImageTag = (value: unknown): string | null =>
  typeof value === 'string' ? (parseImage(value)?.tag ?? null) : null;

/** Returns the tool setting that a difference concerns, or null if only a patch can set it. */
export function findToolSetting({ kind, path, folder, node }: ConfigDifference): ToolSetting | null {
  const fieldKey = formatFieldKey({ kind, path });
  if (installerPathPattern.test(fieldKey)) return getImageTag(folder) === getImageTag(node) ? 'schematic' : 'talos';
  return settingPatterns.find(([pattern]) => pattern.test(fieldKey))?.[1] ?? null;
}
