import * as YAML from 'yaml';
import type { ValueChange } from '../../domain/apply/differences.ts';

/** Parse errors must not quote the text, because a configuration is full of secrets. */
const silentYamlOptions = { logLevel: 'silent', prettyErrors: false } as const;
/** Scalars such as 0600 stay exactly as they are written. */
const verbatimYamlOptions = { ...silentYamlOptions, schema: 'failsafe', uniqueKeys: false } as const;
const yamlOutputOptions = { indent: 4, lineWidth: 0 } as const;

/** Strings that look like another type are quoted, so that Talos reads them as strings. */
const toYamlText = (value: unknown): string =>
  YAML.stringify(value, {
    ...silentYamlOptions,
    ...yamlOutputOptions,
    compat: 'yaml-1.1',
    aliasDuplicateObjects: false,
  });

const toYamlNode = (value: unknown): unknown => YAML.parseDocument(toYamlText(value), verbatimYamlOptions).contents;

/** The new node inherits the comments of the one that it replaces. */
function createReplacementNode(old: unknown, value: unknown): unknown {
  const node = toYamlNode(value);
  if (!YAML.isNode(node) || !YAML.isNode(old)) return node;
  const { comment, commentBefore, spaceBefore } = old;
  return Object.assign(node, { comment, commentBefore, spaceBefore });
}

/** Aliases are expanded so that a change in one place does not affect another. */
function expandAliases(document: YAML.Document): void {
  YAML.visit(document, { Alias: (_, alias) => (alias.resolve(document)?.clone() as YAML.Node) ?? undefined });
  YAML.visit(document, {
    Value(_, node) {
      delete node.anchor;
    },
  });
}

const isTargetDocument = (document: YAML.Document, { kind, name }: Pick<ValueChange, 'kind' | 'name'>): boolean => {
  if (!YAML.isMap(document.contents)) return false;
  const [own = 'v1alpha1', documentName = null] = ['kind', 'name'].map((key) => document.get(key) ?? undefined);
  return own === kind && (kind === 'v1alpha1' || documentName === name);
};

/** Talos treats an empty section as set, so emptied parents are removed too, except the first `kept` path segments. */
function removeField(document: YAML.Document, path: readonly string[], kept: number): void {
  if (!document.hasIn(path)) return;
  document.deleteIn(path);
  const parentPath = path.slice(0, -1);
  const section = parentPath.length > kept ? document.getIn(parentPath) : null;
  if (YAML.isMap(section) && section.items.length === 0) removeField(document, parentPath, kept);
}

function applyValueChange(document: YAML.Document, { path, value, kept = path.length }: ValueChange): void {
  if (value === undefined) {
    removeField(document, path, kept);
    return;
  }
  const isMap = (length: number): boolean => YAML.isMap(document.getIn(path.slice(0, length), true));
  // A parent field that exists without a value cannot hold children, so the nearest map above it is used.
  let depth = path.length - 1;
  while (depth > 0 && !isMap(depth)) depth--;
  const inner = path.slice(depth + 1).reduceRight<unknown>((nested, key) => ({ [key]: nested }), value);
  const targetPath = path.slice(0, depth + 1);
  document.setIn(targetPath, createReplacementNode(document.getIn(targetPath, true), inner));
}

/**
 * Changes values in the text of a node's machine configuration. Comments are preserved, and documents without a change
 * stay as they are.
 */
export function applyConfigurationChanges(text: string, changes: readonly ValueChange[]): string {
  const documents = [...YAML.parseAllDocuments(text, verbatimYamlOptions)].filter(({ contents }) => contents !== null);
  const parts = documents.flatMap((document): readonly string[] => {
    const own = changes.filter((change) => isTargetDocument(document, change));
    const [from, , to] = document.range;
    if (own.length === 0) return [text.slice(from, to).replace(/^---[^\S\n]*\n/, '')];
    const whole = own.find(({ path }) => path.length === 0);
    if (whole) return whole.value === undefined ? [] : [toYamlText(whole.value)];
    expandAliases(document);
    for (const change of own) applyValueChange(document, change);
    if (document.directives) document.directives.docStart = null;
    return [document.toString(yamlOutputOptions)];
  });
  const added = changes.flatMap((change) =>
    change.path.length === 0 &&
    change.value !== undefined &&
    !documents.some((document) => isTargetDocument(document, change))
      ? [toYamlText(change.value)]
      : [],
  );
  return [...parts, ...added].map((part) => `${part.trimEnd()}\n`).join('---\n');
}
