import * as YAML from 'yaml';
import { isPlainObject } from '../../domain/base/plain-object.ts';
import { type DocumentContent, type FieldPath, MovedValue } from '../../domain/convert/old-form.ts';
import type { NewDocument } from '../../domain/convert/subsystem.ts';

/** Every value is read as the string that was written, so that nothing is reformatted. */
export const verbatimYamlOptions = { schema: 'failsafe', logLevel: 'silent', prettyErrors: false } as const;

export interface YamlStyle {
  readonly indent: number;
  readonly indentSeq: boolean;
  /** If true, lists are written as `[ a ]` instead of `[a]`. */
  readonly flowCollectionPadding: boolean;
}

/** A string is quoted if YAML 1.1 or 1.2 would read it as anything else. */
function toYamlScalar(value: string | number | boolean): YAML.Scalar {
  const scalar = new YAML.Scalar(String(value));
  const isPlain =
    typeof value !== 'string' ||
    ['1.1', '1.2'].every((version) => {
      try {
        return YAML.parse(value, { version: version as '1.1', logLevel: 'silent' }) === value;
      } catch {
        return false;
      }
    });
  if (typeof value === 'string' && value.includes('\n')) scalar.type = 'BLOCK_LITERAL';
  else if (!isPlain) scalar.type = /^[ -&(-~]*"[ -&(-~]*$/.test(value) ? 'QUOTE_SINGLE' : 'QUOTE_DOUBLE';
  return scalar;
}

/** Returns the key and value at this path, or undefined if there are none. */
export function findYamlPair(root: unknown, path: FieldPath): YAML.Pair | undefined {
  const parent = path.slice(0, -1).reduce<unknown>((node, step) => {
    if (YAML.isSeq(node)) return node.items[Number(step)];
    return YAML.isMap(node) ? node.items.find(({ key }) => String(key) === String(step))?.value : undefined;
  }, root);
  if (YAML.isSeq(parent)) return new YAML.Pair(null, parent.items[Number(path.at(-1))]);
  return YAML.isMap(parent) ? parent.items.find(({ key }) => String(key) === String(path.at(-1))) : undefined;
}

/** Builds the YAML node for some content. For a moved value, `above` is the comment above its old key. */
function buildYamlNode(
  content: DocumentContent,
  old: unknown,
): { readonly node: unknown; readonly above: string | null | undefined } {
  if (content instanceof MovedValue) {
    const pair = findYamlPair(old, content.path);
    const above = YAML.isScalar(pair?.key) ? pair.key.commentBefore : null;
    return { node: pair?.value, above };
  }
  if (Array.isArray(content)) {
    const list = new YAML.YAMLSeq();
    list.items = content.map((document: DocumentContent) => buildYamlNode(document, old).node);
    return { node: list, above: null };
  }
  return isPlainObject(content)
    ? { node: buildYamlMap(content as Readonly<Record<string, DocumentContent | undefined>>, old), above: null }
    : { node: toYamlScalar(content as string | number | boolean), above: null };
}

function buildYamlMap(fields: Readonly<Record<string, DocumentContent | undefined>>, old: unknown): YAML.YAMLMap {
  const map = new YAML.YAMLMap();
  for (const [name, content] of Object.entries(fields)) {
    if (content === undefined) continue;
    const { node, above } = buildYamlNode(content, old);
    const key = toYamlScalar(name);
    if (above) key.commentBefore = above;
    map.items.push(new YAML.Pair(key, node));
  }
  // An empty map is written as {}.
  map.flow = map.items.length === 0;
  return map;
}

const stringifyMap = (map: YAML.YAMLMap, style: YamlStyle): string => {
  const document = new YAML.Document(null, verbatimYamlOptions);
  document.contents = map as unknown as typeof document.contents;
  return document.toString({ ...style, lineWidth: 0 });
};

export const formatFields = ({ content }: NewDocument, old: unknown, style: YamlStyle): string =>
  stringifyMap(buildYamlMap(content, old), style);

/** Formats a new document without the leading `---` line. */
export function formatNewDocument(document: NewDocument, old: unknown, style: YamlStyle): string {
  const { kind, name, content } = document;
  return stringifyMap(
    buildYamlMap({ apiVersion: 'v1alpha1', kind, ...(name !== null && { name }), ...content }, old),
    style,
  );
}
