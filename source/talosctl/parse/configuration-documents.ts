import * as YAML from 'yaml';
import { isPlainObject } from '../../domain/base/plain-object.ts';
import type { ConfigDocument } from '../../domain/drift/difference.ts';
import { findPasteHint } from '../../text/decode.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { parseYamlDocuments } from '../../text/yaml.ts';
import { maxTalosMessageBytes } from '../runner.ts';

/** The reason never quotes the text, because a configuration contains secrets. */
export interface ConfigParseError {
  readonly reason: string;
  /** Lines count from 1. This is null if the error concerns the whole text. */
  readonly line: number | null;
}

export type ParseDocumentsResult = { readonly documents: readonly ConfigDocument[] } | ConfigParseError;

/** Writes the documents as YAML 1.1, which is how Talos reads them. */
export const stringifyDocuments = (values: readonly unknown[]): string =>
  values.map((value) => YAML.stringify(value, { version: '1.1', lineWidth: 0 })).join('---\n');

/** Talos reads file modes such as 0600 as octal, with or without an "o". */
const octalScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^0[0-7]+$/,
  resolve: (text: string) => Number.parseInt(text, 8),
} satisfies YAML.ScalarTag;

/** With these options, parse errors quote nothing from the configuration. */
export const configYamlOptions = {
  logLevel: 'silent',
  prettyErrors: false,
  customTags: (tags: YAML.Tags) => [octalScalarTag, ...tags],
} as const;

/** These messages replace the parser's own, which quote the text. */
const reasonsByErrorCode: Partial<Record<YAML.ErrorCode, string>> = {
  TAB_AS_INDENT: 'a tab is used where YAML needs spaces',
  DUPLICATE_KEY: 'duplicate field',
  BAD_INDENT: 'the indentation is wrong',
  MISSING_CHAR: 'a quote or a bracket is not closed',
};

function describeYamlError(text: string, { code, message, pos }: YAML.YAMLError): string {
  const hint = findPasteHint(text, pos[0]);
  if (/^Implicit \w* ?keys? need/.test(message)) return hint ?? 'a field has no colon';
  return reasonsByErrorCode[code] ?? hint ?? 'not valid YAML';
}

const toNonEmptyString = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' ? sanitizeLine(value) : null;

/** Talos reads the values of these maps as strings, so 010 and 1.10 are not numbers there. */
const stringMapFieldPattern = /^(?:node)?(?:labels|annotations|taints)$|^(?:sysctls|sysfs|env|extraArgs)$/i;

function preserveStringValues(document: YAML.Document.Parsed): void {
  YAML.visit(document, {
    Pair(_, { key, value }) {
      if (!YAML.isScalar(key) || !YAML.isMap(value) || !stringMapFieldPattern.test(String(key.value))) return;
      for (const { value: derivedScalar } of value.items) {
        if (YAML.isScalar(derivedScalar) && typeof derivedScalar.value === 'number')
          derivedScalar.value = derivedScalar.source;
      }
    },
  });
}

/** Aliases can make a small text expand without end. */
export const maxAliasCount = 100;

/** Returns the documents of a YAML text, or its first error. Empty documents are left out. */
export function parseConfigDocuments(text: string): ParseDocumentsResult {
  if (text.length > maxTalosMessageBytes)
    return { reason: `larger than ${maxTalosMessageBytes / 1024 / 1024} MiB, which Talos refuses`, line: null };
  const counter = new YAML.LineCounter();
  const documents: ConfigDocument[] = [];
  for (const parsed of parseYamlDocuments(text, { ...configYamlOptions, merge: true, lineCounter: counter })) {
    const [error] = parsed.errors;
    if (error) return { reason: describeYamlError(text, error), line: counter.linePos(error.pos[0]).line };
    const line = counter.linePos(parsed.range[0]).line;
    preserveStringValues(parsed);
    let value: unknown;
    try {
      value = parsed.toJS({ maxAliasCount });
    } catch {
      return { reason: `recursive aliases, or more than ${maxAliasCount} uses of them`, line };
    }
    if (value === null) continue;
    if (!isPlainObject(value)) return { reason: 'a document without fields', line };
    const kind = toNonEmptyString(value.kind);
    documents.push({ kind: kind ?? 'v1alpha1', name: kind === null ? null : toNonEmptyString(value.name), value });
  }
  return { documents };
}

/** A segment is a field name, a list index, or a text that identifies a list entry. */
export type DocumentPathSegment = string | number | { readonly text: string };

/** Finds the entry that equals this text or has it as a field value. Otherwise the text is used as an index. */
function findEntryIndex({ items }: YAML.YAMLSeq, text: string): number {
  const isMatch = (value: unknown): boolean => YAML.isScalar(value) && String(value.value) === text;
  const at = items.findIndex(
    (item) => isMatch(item) || (YAML.isMap(item) && item.items.some(({ value }) => isMatch(value))),
  );
  return at >= 0 ? at : Number(text);
}

/** Returns a field or list entry with its start offset. */
function findChild(
  parent: unknown,
  step: DocumentPathSegment,
): { readonly start: number; readonly value: unknown } | null {
  if (YAML.isSeq(parent)) {
    const entry = parent.items[typeof step === 'object' ? findEntryIndex(parent, step.text) : Number(step)];
    return YAML.isNode(entry) && entry.range ? { start: entry.range[0], value: entry } : null;
  }
  if (!YAML.isMap(parent)) return null;
  const pair = parent.items.find(({ key }) => YAML.isScalar(key) && String(key.value) === step);
  return pair && YAML.isNode(pair.key) && pair.key.range ? { start: pair.key.range[0], value: pair.value } : null;
}

/** Returns how many segments of the path exist, and the offset at which the last of them starts. */
function findDeepestMatch(contents: YAML.ParsedNode | null, path: readonly DocumentPathSegment[]) {
  let start: number = contents?.range[0] ?? 0;
  let value: unknown = contents;
  let depth: number = 0;
  for (const step of path) {
    const child = findChild(value, step);
    if (child === null) break;
    ({ start, value } = child);
    depth += 1;
  }
  return { start, depth };
}

/**
 * Finds the line (from 1) of a field, or of its innermost existing parent. `at` selects the document by kind and name,
 * and the result is null if there is no such document.
 */
export type LineFinder = (
  at: Pick<ConfigDocument, 'kind' | 'name'>,
  path: readonly DocumentPathSegment[],
) => number | null;

export function createLineFinder(text: string): LineFinder {
  const counter = new YAML.LineCounter();
  const documents = parseYamlDocuments(text, { ...configYamlOptions, merge: true, lineCounter: counter });
  return (at, path) => {
    const same = [...documents].filter((parsed) => {
      if (!YAML.isMap(parsed.contents)) return false;
      const kind = toNonEmptyString(parsed.get('kind')) ?? 'v1alpha1';
      const name = toNonEmptyString(parsed.get('name'));
      return kind === at.kind && (at.name === null || name === at.name);
    });
    // A patch may repeat a document, so the one that matches most of the path is used.
    const [best] = same.map(({ contents }) => findDeepestMatch(contents, path)).sort((a, b) => b.depth - a.depth);
    return best ? counter.linePos(best.start).line : null;
  };
}

/** Parses the text on the first lookup, and again if the parsed result has been garbage collected. */
export function lazyLineFinder(text: string): LineFinder {
  let known: WeakRef<LineFinder> | null = null;
  return (...field) => {
    const find = known?.deref() ?? createLineFinder(text);
    known = new WeakRef(find);
    return find(...field);
  };
}
