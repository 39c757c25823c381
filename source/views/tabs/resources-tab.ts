import { isPair, isScalar, isSeq, parseDocument, type Scalar, visit } from 'yaml';
import { pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { compareNames } from '../../domain/base/order.ts';
import { isSecretFieldName, isSecretFlag } from '../../domain/secrets/secret-names.ts';
import { containsSecret } from '../../domain/secrets/secret-values.ts';
import {
  isSafeGetArgument,
  isSensitiveTypeName,
  type ResourceType,
  type ResourceYaml,
} from '../../domain/tabs/resources.ts';
import { hiddenSecretText } from '../../domain/tabs/secrets.ts';
import type { Sheet, SheetColumn, SheetRow, SheetSection } from '../sheet.ts';
import { getReadingRequestKey, type ReadingRequest, readingRequest } from './reading-requests.ts';
import {
  isShownTypeSensitive,
  maskTableSecrets,
  resourceTableSheet,
  secretsMaskedNote,
  secretsVisibleNote,
} from './resource-table.ts';
import { resourceWatchSheet } from './resource-watch.ts';
import type { TabChoices, TabDefinition, TabInput } from './tab.ts';
import { yamlRows } from './yaml-rows.ts';

const typeColumns: readonly SheetColumn[] = [
  { title: 'TYPE', max: 50 },
  { title: 'NAMESPACE', dropOrder: 2 },
  { title: 'SECRET', dropOrder: 1 },
  { title: 'ALIASES', grows: true },
];

/** These types are listed first, in this order. Older nodes do not have all of them. */
const commonResourceTypes = [
  'machinestatuses.runtime.talos.dev',
  'members.cluster.talos.dev',
  'nodestatuses.kubernetes.talos.dev',
  'staticpodstatuses.kubernetes.talos.dev',
  'volumestatuses.block.talos.dev',
  'extensionstatuses.runtime.talos.dev',
  'timestatuses.v1alpha1.talos.dev',
  'kernelparamstatuses.runtime.talos.dev',
];

function resourceTypeRow({ name, title, aliases, namespace, isSensitive, columns: own }: ResourceType): SheetRow {
  return {
    key: name,
    cells: [name, namespace, isSensitive ? 'secret' : '', aliases.join(' ')],
    text: title,
    details: () => [
      { label: 'kind', text: title, isMinor: true },
      { label: 'columns', text: own.map((column) => column.title).join(', ') || 'none' },
      ...(isSensitive
        ? [
            {
              label: 'secret',
              text: `may contain secrets, so its values are hidden until you press ${keyLabel('secrets', 'v')}`,
            },
          ]
        : []),
    ],
  };
}

function resourceTypesSheet({ read }: TabInput): Sheet {
  const types = getLastValue(read('resourceTypes').loaded);
  const byName = new Map((types ?? []).map((type) => [type.name, type]));
  const first = commonResourceTypes.flatMap((name) => byName.get(name) ?? []);
  const others = [...byName.values()]
    .filter(({ name }) => !commonResourceTypes.includes(name))
    .toSorted((a, b) => compareNames(a.name, b.name));
  const section = (key: string, title: string, rows: readonly ResourceType[]): SheetSection => ({
    key,
    title,
    columns: typeColumns,
    rows: rows.map(resourceTypeRow),
    from: [getReadingRequestKey('resourceTypes')],
    none: 'no types',
  });
  return {
    summary: `${types === null ? '' : `${byName.size} `}resource types`,
    sections: [
      ...(first.length === 0 ? [] : [section('often', 'Common types', first)]),
      section('types', first.length === 0 ? 'All types' : 'All other types', others),
    ],
    notes: [],
  };
}

/** Returns true if the value at this path of keys must be hidden. */
type HidePredicate = (keys: readonly string[], value: unknown) => boolean;

/** Hides values that are secret by name or appearance, in resources of any type. */
export const shouldHideSecret: HidePredicate = (keys, value) =>
  keys.some(isSecretFieldName) || (typeof value === 'string' && containsSecret(value));

/** Hides every value of the spec except booleans. */
export const shouldHideSpecValue: HidePredicate = ([first], value) => first === 'spec' && typeof value !== 'boolean';

/** Returns true if the list item follows a flag such as `--token`. */
function isAfterSecretFlag(at: unknown, list: unknown): boolean {
  const before = isSeq(list) && typeof at === 'number' ? list.items[at - 1] : null;
  return isScalar(before) && isSecretFlag(before.value);
}

interface TextRange {
  readonly from: number;
  readonly to: number;
}

/** Returns null if the YAML is too unusual to be sure of finding every secret. */
function findRangesToHide(text: string, shouldHide: HidePredicate): readonly TextRange[] | null {
  // The log level must not be `silent`: several documents would then be no error, and only the first would be checked.
  const document = parseDocument(text, { logLevel: 'error', prettyErrors: false });
  const ranges: TextRange[] = [];
  let isCertain = document.errors.length === 0 && document.comment === null && document.commentBefore === null;
  visit(document, {
    // Aliases and comments make masking uncertain: an alias repeats a value under another key, and a comment may quote
    // it.
    Alias() {
      isCertain = false;
      return visit.BREAK;
    },
    Scalar(role, node: Scalar, path) {
      if (node.comment || node.commentBefore || node.anchor) isCertain = false;
      if (role === 'key' || node.value === null || node.value === '' || !node.range) return;
      const keys = path.flatMap((ancestor) =>
        isPair(ancestor) && isScalar(ancestor.key) ? [String(ancestor.key.value)] : [],
      );
      if (shouldHide(keys, node.value) || isAfterSecretFlag(role, path.at(-1)))
        ranges.push({ from: node.range[0], to: node.range[1] });
    },
    Collection(_, node) {
      if (node.comment || node.commentBefore || node.anchor) isCertain = false;
    },
  });
  return isCertain ? ranges : null;
}

function maskRanges(text: string, ranges: readonly TextRange[]): string {
  let masked = '';
  let at = 0;
  for (const { from, to } of ranges) {
    // The range of a multi-line value includes its final newline.
    masked += text.slice(at, from) + hiddenSecretText + (text.slice(from, to).endsWith('\n') ? '\n' : '');
    at = to;
  }
  return masked + text.slice(at);
}

/** Masks the secrets in a resource's YAML, or the whole spec if the YAML is not as expected. */
export function maskYamlValues(text: string, shouldHide: HidePredicate): string {
  let ranges: readonly TextRange[] | null = null;
  try {
    ranges = findRangesToHide(text, shouldHide);
  } catch {
    // The YAML is nested too deeply to parse.
  }
  if (ranges !== null) return maskRanges(text, ranges);
  const at = text.search(/^spec:/m);
  return at === -1 ? hiddenSecretText : `${text.slice(0, at)}spec: ${hiddenSecretText}`;
}

/** talosctl prints a text spec as a YAML block, so indent it the same way. */
const specIndent = '    ';

const getTextBeforeSpec = (text: string): string => text.slice(0, Math.max(0, text.search(/^spec:/m)));

const appendSpecBlock = (head: string, spec: string): string =>
  `${head}spec: |\n${spec.replaceAll(/^(?=.)/gm, specIndent)}`;

function maskResourceText({ text, hiddenSpecText }: ResourceYaml, isAllSecret: boolean): string {
  if (hiddenSpecText !== null)
    return appendSpecBlock(maskYamlValues(getTextBeforeSpec(text), shouldHideSecret), hiddenSpecText);
  return maskYamlValues(
    text,
    isAllSecret ? (keys, value) => shouldHideSpecValue(keys, value) || shouldHideSecret(keys, value) : shouldHideSecret,
  );
}

interface TextVariants {
  readonly hidden: string;
  readonly whole: string;
}

/** The variants are cached per resource, because parsing is expensive. */
const textVariantsCache = new WeakMap<ResourceYaml, Map<boolean, TextVariants>>();

function getTextVariants(resource: ResourceYaml, isAllSecret: boolean): TextVariants {
  const known = textVariantsCache.getOrInsertComputed(resource, () => new Map<boolean, TextVariants>());
  const { text, specText } = resource;
  return known.getOrInsertComputed(isAllSecret, () => ({
    hidden: maskResourceText(resource, isAllSecret),
    whole: specText === null ? text : appendSpecBlock(getTextBeforeSpec(text), specText),
  }));
}

function getVisibleLines(
  input: TabInput,
  resource: ResourceYaml,
): { readonly lines: readonly string[]; readonly hasSecrets: boolean } {
  const { hidden, whole } = getTextVariants(
    resource,
    isShownTypeSensitive(input, resource.type) && !resource.isRedacted,
  );
  const text = input.choices.resources.showsSecrets ? whole : hidden;
  return { lines: text.split('\n'), hasSecrets: hidden !== whole };
}

const redactedByTalosText = 'secrets are hidden by Talos; they need the role os:admin';

/** Shows the output of `get TYPE ID -o yaml`, one row per line. */
function resourceYamlSheet(input: TabInput, type: string, id: string): Sheet {
  const resource = getLastValue(input.read('resource', [type, id]).loaded);
  const { lines, hasSecrets } = resource === null ? { lines: [], hasSecrets: false } : getVisibleLines(input, resource);
  const note = input.choices.resources.showsSecrets ? secretsVisibleNote : secretsMaskedNote;
  return {
    summary: `${type} ${id}${resource === null ? '' : `: ${pluralize(lines.length, 'line')}`}`,
    sections: [
      {
        key: 'lines',
        columns: [{ title: '', grows: true }],
        rows: yamlRows(lines),
        from: [getReadingRequestKey('resource', type, id)],
        none: 'nothing',
      },
    ],
    notes: [
      ...(resource?.isRedacted ? [{ label: null, text: redactedByTalosText, tone: 'dim' } as const] : []),
      ...(hasSecrets ? [note] : []),
    ],
  };
}

/** A name that talosctl could mistake for a flag is never requested. */
const hasInvalidName = ({ type, id }: TabChoices['resources']): boolean =>
  [type, id].some((word) => word !== null && !isSafeGetArgument(word));

const invalidNameSheet: Sheet = {
  summary: 'resources',
  sections: [],
  notes: [{ label: null, text: '✖ this is not a valid name', tone: 'blocked' }],
};

function listRequiredReadings({ resources }: TabChoices): readonly ReadingRequest[] {
  const { type, id, isWatched } = resources;
  if (hasInvalidName(resources)) return [];
  if (type === null) return [readingRequest('resourceTypes')];
  if (id !== null) return [readingRequest('resource', type, id)];
  // Watching reads JSON, which has no column titles, so get them from the type's definition.
  return isWatched
    ? [readingRequest('resourceWatch', type), readingRequest('resourceTypes')]
    : [readingRequest('resourceTable', type)];
}

function buildSheet(input: TabInput): Sheet {
  const { type, id, isWatched } = input.choices.resources;
  if (hasInvalidName(input.choices.resources)) return invalidNameSheet;
  if (type === null) return resourceTypesSheet(input);
  if (id !== null) return resourceYamlSheet(input, type, id);
  return isWatched ? resourceWatchSheet(input, type) : resourceTableSheet(input, type);
}

/** The JSON has the same content as the screen, so hidden secrets are left out. */
function buildJson(input: TabInput): unknown {
  const { type, id } = input.choices.resources;
  if (hasInvalidName(input.choices.resources)) return null;
  if (type === null) return { types: getLastValue(input.read('resourceTypes').loaded) };
  if (id !== null) {
    const resource = getLastValue(input.read('resource', [type, id]).loaded);
    return { type, id, yaml: resource && getVisibleLines(input, resource).lines.join('\n') };
  }
  const table = getLastValue(input.read('resourceTable', [type]).loaded);
  const shown = table && maskTableSecrets(input, table);
  return { type, columns: shown?.columns ?? null, rows: shown?.rows ?? null };
}

/** This tab shows the list of Talos resource types, one type as a table or watch, or one resource as YAML. */
export const resourcesTab: TabDefinition = {
  everyMs: 30_000,
  // Data is discarded if it may be secret: a single resource, a watch, or the table of a sensitive type.
  shouldDiscard: ({ resources: { type, id, isWatched } }) =>
    type !== null && (id !== null || isWatched || isSensitiveTypeName(type)),
  facts: ['version'],
  readings: listRequiredReadings,
  sheet: buildSheet,
  json: buildJson,
};
