import * as YAML from 'yaml';
import type { ValueChange } from '../../domain/apply/differences.ts';

/** Parse errors must not quote the text, because a configuration is full of secrets. */
const quiet = { logLevel: 'silent', prettyErrors: false } as const;
/** Scalars such as 0600 stay exactly as they are written. */
const asWritten = { ...quiet, schema: 'failsafe', uniqueKeys: false } as const;
const written = { indent: 4, lineWidth: 0 } as const;

/** Strings that look like another type are quoted, so that Talos reads them as strings. */
const toYamlText = (value: unknown): string =>
  YAML.stringify(value, { ...quiet, ...written, compat: 'yaml-1.1', aliasDuplicateObjects: false });

const toYamlNode = (value: unknown): unknown => YAML.parseDocument(toYamlText(value), asWritten).contents;

/** The new node inherits the comments of the one that it replaces. */
function createReplacementNode(old: unknown, value: unknown): unknown {
  const node = toYamlNode(value);
  if (!YAML.isNode(node) || !YAML.isNode(old)) return node;
  const { comment, commentBefore, spaceBefore } = old;
  return Object.assign(node, { comment, commentBefore, spaceBefore });
}

/** Aliases are expanded so that a change in one place does not affect another. */
function withoutAliases(document: YAML.Document): void {
  YAML.visit(document, { Alias: (_, alias) => (alias.resolve(document)?.clone() as YAML.Node) ?? undefined });
  YAML.visit(document, {
    Value(_, node) {
      delete node.anchor;
    },
  });
}

const isTargetDocument = (document: YAML.Document, { kind, name }: Pick<ValueChange, 'kind' | 'name'>): boolean => {
  if (!YAML.isMap(document.contents)) return false;
  const [own = 'v1alpha1', called = null] = ['kind', 'name'].map((key) => document.get(key) ?? undefined);
  return own === kind && (kind === 'v1alpha1' || called === name);
};

/** Talos treats an empty section as set, so emptied sections are removed unless the folder has them too. */
function remove(document: YAML.Document, path: readonly string[], kept: number): void {
  if (!document.hasIn(path)) return;
  document.deleteIn(path);
  const above = path.slice(0, -1);
  const section = above.length > kept ? document.getIn(above) : null;
  if (YAML.isMap(section) && section.items.length === 0) remove(document, above, kept);
}

function change(document: YAML.Document, { path, value, kept = path.length }: ValueChange): void {
  if (value === undefined) {
    remove(document, path, kept);
    return;
  }
  const isMap = (length: number): boolean => YAML.isMap(document.getIn(path.slice(0, length), true));
  // A parent field that exists without a value cannot hold children, so the nearest map above it is used.
  let held = path.length - 1;
  while (held > 0 && !isMap(held)) held--;
  const inner = path.slice(held + 1).reduceRight<unknown>((one, key) => ({ [key]: one }), value);
  const place = path.slice(0, held + 1);
  document.setIn(place, createReplacementNode(document.getIn(place, true), inner));
}

/**
 * Changes values in the text of a node's machine configuration. Comments are preserved, and documents without a change
 * stay as they are.
 */
export function changedConfiguration(text: string, changes: readonly ValueChange[]): string {
  const documents = [...YAML.parseAllDocuments(text, asWritten)].filter(({ contents }) => contents !== null);
  const parts = documents.flatMap((document): readonly string[] => {
    const own = changes.filter((one) => isTargetDocument(document, one));
    const [from, , to] = document.range;
    if (own.length === 0) return [text.slice(from, to).replace(/^---[^\S\n]*\n/, '')];
    const whole = own.find(({ path }) => path.length === 0);
    if (whole) return whole.value === undefined ? [] : [toYamlText(whole.value)];
    withoutAliases(document);
    for (const one of own) change(document, one);
    if (document.directives) document.directives.docStart = null;
    return [document.toString(written)];
  });
  const added = changes.flatMap((one) =>
    one.path.length === 0 && one.value !== undefined && !documents.some((document) => isTargetDocument(document, one))
      ? [toYamlText(one.value)]
      : [],
  );
  return [...parts, ...added].map((part) => `${part.trimEnd()}\n`).join('---\n');
}
