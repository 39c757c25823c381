import * as YAML from 'yaml';

export const isMergeKey = ({ key }: YAML.Pair): boolean =>
  YAML.isScalar(key) && key.type === 'PLAIN' && key.value === '<<';

/** A map's own fields override merged ones, and earlier merged fields override later ones. */
function resolveMergeKeys(pairs: readonly YAML.Pair[]): YAML.Pair[] {
  const names = new Set(pairs.filter((pair) => !isMergeKey(pair)).map(({ key }) => String(key)));
  return pairs.flatMap((pair) => {
    if (!isMergeKey(pair)) return [pair];
    const maps = YAML.isSeq(pair.value) ? pair.value.items : [pair.value];
    return maps
      .flatMap((map) => (YAML.isMap(map) ? map.items : []))
      .filter(({ key }) => !names.has(String(key)) && names.add(String(key)));
  });
}

/** Aliases and merge keys are expanded and anchors dropped, because they do not work across documents. */
export function cloneWithoutAliases(node: unknown, document: YAML.Document): unknown {
  if (YAML.isPair(node))
    return new YAML.Pair(cloneWithoutAliases(node.key, document), cloneWithoutAliases(node.value, document));
  if (!YAML.isNode(node)) return node;
  const source = YAML.isAlias(node) ? node.resolve(document) : node;
  if (!source) return node;
  const copy = source.clone() as typeof source;
  delete copy.anchor;
  Object.assign(copy, { comment: node.comment, commentBefore: node.commentBefore });
  if (YAML.isCollection(source) && YAML.isCollection(copy)) {
    const items = source.items.map((item) => cloneWithoutAliases(item, document));
    copy.items = YAML.isMap(source) ? resolveMergeKeys(items as YAML.Pair[]) : items;
  }
  return copy;
}

/** Writes an alias's value on one line, so that it fits wherever the alias does. */
export function formatAliasInline(alias: YAML.Alias, document: YAML.Document): string {
  const format = (node: unknown): string => {
    if (YAML.isPair(node)) return `${format(node.key)}: ${format(node.value)}`;
    if (YAML.isMap(node)) return `{${node.items.map(format).join(', ')}}`;
    if (YAML.isSeq(node)) return `[${node.items.map(format).join(', ')}]`;
    if (!YAML.isScalar(node)) return 'null';
    const text = String(node.value);
    // Numbers and booleans must stay unquoted.
    const isPlain = node.type === 'PLAIN' && /^[\w.+/~-]*$/.test(text);
    return isPlain ? text || 'null' : JSON.stringify(text);
  };
  return format(cloneWithoutAliases(alias, document));
}
