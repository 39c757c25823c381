import { parseDocument } from 'yaml';
import * as z from 'zod';
import {
  applyWatchEvents,
  emptyResourceWatch,
  isSafeGetArgument,
  isSensitiveTypeName,
  type ResourceField,
  type ResourceTable,
  type ResourceType,
  type ResourceTypeColumn,
  type ResourceWatch,
  type ResourceYaml,
  type WatchEvent,
} from '../../domain/tabs/resources.ts';
import { redactedAnnotation, replaceRedactedMarkers } from '../../domain/tabs/secrets.ts';
import { sanitizeLine, sanitizeText } from '../../text/sanitize.ts';
import { groupByNode, type OutputParser } from '../parsers.ts';
import { unquoteConfigSpec, withoutConfigurationSecrets } from './configuration-text.ts';
import { parseJsonStream } from './json-stream.ts';
import { listOrEmpty, type ResourceReader, textListSchema, textOrEmptySchema, textSchema } from './resources.ts';
import { parseTableCells } from './table.ts';

/* This file parses resources of any type for the tab and `talos-tui get`: types, tables, YAML and watches. */

/**
 * Parses `get TYPE` with whatever columns talosctl prints. For a node without such a resource, talosctl prints nothing,
 * not even a header, so that node's table is empty.
 */
export const parseResourceTable: OutputParser<ResourceTable> = (stdout, requested, answered) => {
  const table = parseTableCells(stdout, ['NODE', 'NAMESPACE']);
  const hasNode = table?.columns[0] === 'NODE';
  const columns = (table?.columns ?? []).slice(hasNode ? 1 : 0).map(sanitizeLine);
  const entries = (table?.rows ?? []).map((cells) => ({
    node: hasNode ? cells[0] : null,
    value: cells.slice(hasNode ? 1 : 0).map(sanitizeLine),
  }));
  const { byNode, unnamed, garbage } = groupByNode(entries, requested);
  const isNoTable = table === null && stdout.trim() !== '';
  const isCut = stdout !== '' && !stdout.endsWith('\n');
  const values = new Map<string, ResourceTable>();
  for (const node of requested) {
    const rows = byNode.get(node);
    // If the output is cut off within a line, there is no way to know which node's rows are missing.
    if (isCut || isNoTable || (rows === undefined && (garbage || unnamed || !answered(node)))) continue;
    values.set(node, { columns, rows: rows ?? [] });
  }
  return { values, unreadable: new Map(), unnamed, garbage: garbage || isNoTable || isCut };
};

const resourceDefinitionSchema = z.object({
  aliases: textListSchema,
  defaultNamespace: textOrEmptySchema,
  displayType: textSchema,
  printColumns: listOrEmpty(z.object({ name: textSchema, jsonPath: z.string() })),
  sensitivity: z.string().nullish(),
});

/** Only simple paths such as `{.status.ready}` and `{@}` are supported. */
const simpleJsonPathPattern = /^\{(?:@|\.([\w.]+))\}$/;

function toPrintColumn({ name, jsonPath }: { readonly name: string; readonly jsonPath: string }): ResourceTypeColumn {
  const match = simpleJsonPathPattern.exec(jsonPath);
  return { title: name.toUpperCase(), path: match ? (match[1] ?? '') : null };
}

/** Reads a node's resource types from `get rd -o json`, leaving out names that cannot be requested. */
export const readResourceTypes: ResourceReader<readonly ResourceType[]> = (resources) =>
  resources.flatMap(({ metadata, spec }): readonly ResourceType[] => {
    const name = String(metadata.id);
    if (!isSafeGetArgument(name)) return [];
    const { aliases, defaultNamespace, displayType, printColumns, sensitivity } = resourceDefinitionSchema.parse(spec);
    return [
      {
        name,
        title: displayType,
        aliases,
        namespace: defaultNamespace,
        isSensitive: sensitivity === 'sensitive' || isSensitiveTypeName(name),
        columns: printColumns.map(toPrintColumn),
      },
    ];
  });

function toRecord(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};
}

const isMachineConfigType = (type: string | null): boolean => type?.startsWith('machineconfigs.') ?? false;

const unparsedResourceFields = { type: null, isRedacted: false, specText: null, hiddenSpecText: null } as const;

/** Parses `get TYPE ID -o yaml`. A machine configuration's spec is one quoted line, so it is extracted. */
export function parseResourceText(printed: string): ResourceYaml {
  const text = sanitizeText(printed).trimEnd();
  let type: string | null;
  let isRedacted: boolean;
  let parsed: unknown;
  try {
    const document = parseDocument(text, { logLevel: 'error', prettyErrors: false });
    if (document.errors.length > 0) return { text, ...unparsedResourceFields };
    // Aliases are not followed, because a few lines of them can expand to billions.
    const whole = toRecord(document.toJS({ maxAliasCount: 0 }));
    const { type: name, annotations } = toRecord(whole.metadata);
    isRedacted = redactedAnnotation in toRecord(annotations);
    type = typeof name === 'string' ? sanitizeLine(name).toLowerCase() : null;
    parsed = isMachineConfigType(type) ? unquoteConfigSpec(whole.spec) : whole.spec;
  } catch {
    return { text, ...unparsedResourceFields };
  }
  const spec = typeof parsed === 'string' && parsed.includes('\n') ? parsed : null;
  const hidden = spec !== null && isMachineConfigType(type) ? withoutConfigurationSecrets(spec) : null;
  return {
    text: isRedacted ? replaceRedactedMarkers(text) : text,
    type,
    isRedacted,
    specText: spec && sanitizeText(spec).trimEnd(),
    hiddenSpecText: hidden && sanitizeText(hidden).trimEnd(),
  };
}

/** Holds the events so far, and in `rest` the start of an object that is not complete yet. */
export interface WatchParserState {
  readonly watch: ResourceWatch;
  readonly rest: string;
  /** Set once talosctl prints something other than an event. That text may hold secrets, so it is dropped. */
  readonly hasGaps?: true;
}

export const initialWatchParserState: WatchParserState = { watch: emptyResourceWatch, rest: '' };

/** An unfinished object with more characters than this is discarded. */
const maxPendingLength = 4_000_000;
const maxFields = 500;
const maxFieldLength = 2000;
const maxFieldDepth = 20;

const watchEventSchema = z.object({
  event: z.enum(['created', 'updated', 'destroyed']),
  metadata: z.object({
    id: z.union([textSchema, z.number().transform(String)]),
    namespace: textOrEmptySchema,
    version: z.union([textSchema, z.number().transform(String)]),
    phase: textOrEmptySchema,
    updated: z.string().nullish(),
    annotations: z.record(z.string(), z.unknown()).nullish(),
  }),
  spec: z.unknown(),
});

const isPrimitive = (value: unknown): boolean => typeof value !== 'object' || value === null;

const isLeafValue = (value: unknown): boolean =>
  isPrimitive(value) || (Array.isArray(value) && value.every(isPrimitive));

const formatFieldValue = (value: unknown): string =>
  sanitizeLine(String(typeof value === 'string' ? value : JSON.stringify(value)).slice(0, maxFieldLength));

function joinFieldPath(path: string, key: string, isList: boolean): string {
  const name = sanitizeLine(key).slice(0, maxFieldLength);
  if (isList) return `${path}[${name}]`;
  return path === '' ? name : `${path}.${name}`;
}

function flattenSpec(spec: unknown): readonly ResourceField[] {
  const fields: ResourceField[] = [];
  function add(path: string, value: unknown, depth: number): void {
    if (fields.length >= maxFields || value === null || value === undefined) return;
    if (isLeafValue(value) || depth >= maxFieldDepth) fields.push({ path, text: formatFieldValue(value) });
    else {
      for (const [key, inner] of Object.entries(value)) {
        add(joinFieldPath(path, key, Array.isArray(value)), inner, depth + 1);
      }
    }
  }
  add('', spec, 0);
  return fields;
}

function parseWatchEvent(object: unknown): WatchEvent | null {
  const parsed = watchEventSchema.safeParse(object);
  if (!parsed.success) return null;
  const { event, metadata, spec } = parsed.data;
  const { updated, annotations, ...resource } = metadata;
  const at = Date.parse(updated ?? '');
  const isRedacted = redactedAnnotation in (annotations ?? {});
  const fields = flattenSpec(spec).map(({ path, text: own }) => ({
    path,
    text: isRedacted ? replaceRedactedMarkers(own) : own,
  }));
  return { event, at: Number.isNaN(at) ? null : at, resource: { ...resource, fields } };
}

/** Parses one node's `get TYPE --watch -o json`, which starts with an event for each existing resource. */
export function parseWatchChunk({ watch, rest, hasGaps }: WatchParserState, chunk: string): WatchParserState {
  const all = rest + chunk;
  // talosctl indents its objects, so an object ends at a closing brace at the start of a line.
  const end = all.lastIndexOf('\n}\n');
  const gaps = (isNew: boolean) => (hasGaps || isNew ? ({ hasGaps: true } as const) : {});
  if (end === -1) return { watch, rest: all.length > maxPendingLength ? '' : all, ...gaps(/^\s*[^\s{]/.test(all)) };
  const { objects, broken } = parseJsonStream(all.slice(0, end + 3));
  const events = objects.map(parseWatchEvent).filter((event) => event !== null);
  return {
    watch: applyWatchEvents(watch, events),
    rest: all.slice(end + 3),
    ...gaps(broken || events.length < objects.length),
  };
}
