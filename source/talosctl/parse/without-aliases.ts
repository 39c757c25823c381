import * as YAML from 'yaml';

export const isMergeKey = ({ key }: YAML.Pair): boolean =>
  YAML.isScalar(key) && key.type === 'PLAIN' && key.value === '<<';

/** Fields that a map has itself win over merged ones, and earlier merged ones over later ones. */
function mergedFields(pairs: readonly YAML.Pair[]): YAML.Pair[] {
  const names = new Set(pairs.filter((pair) => !isMergeKey(pair)).map(({ key }) => String(key)));
  return pairs.flatMap((pair) => {
    if (!isMergeKey(pair)) return [pair];
    const maps = YAML.isSeq(pair.value) ? pair.value.items : [pair.value];
    return maps
      .flatMap((map) => (YAML.isMap(map) ? map.items : []))
      .filter(({ key }) => !names.has(String(key)) && names.add(String(key)));
  });
}

/** A copy with aliases and merge keys written out, and without anchors: these do not reach into another document. */
export function withoutAliases(node: unknown, document: YAML.Document): unknown {
  if (YAML.isPair(node)) return new YAML.Pair(withoutAliases(node.key, document), withoutAliases(node.value, document));
  if (!YAML.isNode(node)) return node;
  const source = YAML.isAlias(node) ? node.resolve(document) : node;
  if (!source) return node;
  const copy = source.clone() as typeof source;
  delete copy.anchor;
  Object.assign(copy, { comment: node.comment, commentBefore: node.commentBefore });
  if (YAML.isCollection(source) && YAML.isCollection(copy)) {
    const items = source.items.map((item) => withoutAliases(item, document));
    copy.items = YAML.isMap(source) ? mergedFields(items as YAML.Pair[]) : items;
  }
  return copy;
}

/** The value of an alias in one line, which fits wherever the alias does. */
export function aliasText(alias: YAML.Alias, document: YAML.Document): string {
  const textOf = (node: unknown): string => {
    if (YAML.isPair(node)) return `${textOf(node.key)}: ${textOf(node.value)}`;
    if (YAML.isMap(node)) return `{${node.items.map(textOf).join(', ')}}`;
    if (YAML.isSeq(node)) return `[${node.items.map(textOf).join(', ')}]`;
    if (!YAML.isScalar(node)) return 'null';
    const text = String(node.value);
    // Numbers and switches must stay without quotes.
    const isPlain = node.type === 'PLAIN' && /^[\w.+/~-]*$/.test(text);
    return isPlain ? text || 'null' : JSON.stringify(text);
  };
  return textOf(withoutAliases(alias, document));
}
